"""A failover under Debian's redis agent, on nodes without Pacemaker's tools."""
import os

from lab.harness import FENCING, Cluster, expect, wait_for

NEEDED = ("/usr/lib/ocf/resource.d/heartbeat/redis", "/usr/bin/redis-server", "/usr/bin/redis-cli")
CONFIG = "bind 0.0.0.0\nprotected-mode no\ndir /run/redis\nrepl-diskless-sync-delay 0\n"
RESOURCES = ("primitive redis ocf:heartbeat:redis params config=/srv/redis.conf user=root "
             "op start timeout=120s op stop timeout=120s op promote timeout=120s op demote timeout=120s op notify timeout=120s "
             "op monitor interval=10s timeout=60s op monitor interval=11s timeout=60s role=Promoted",
             "clone redis-clone redis meta promotable=true notify=true")
# Where the host has Pacemaker, its tools become empty files for this node.
HIDE_PACEMAKER = ('for tool in /usr/sbin/crm* /usr/sbin/cibadmin /usr/sbin/attrd_updater; do '
                  '[ ! -e "$tool" ] || mount --bind /dev/null "$tool"; done')
PATIENCE = 120


def promoted(view):
    return [node.get("name") for resource in view.root.iter("resource")
            if resource.get("role") == "Promoted" and not resource.get("pending") for node in resource.findall("node")]


def failover_keeps_the_data(suite, cluster, redis, power_off):
    """`redis(node, *words)` returns the output of redis-cli on a node."""
    names = cluster.lab.names
    with suite.step("one node is promoted, and the others replicate what is written there"):
        primary = promoted(cluster.wait(names[0], promoted, PATIENCE, "redis promoted"))[0]
        replicas = [name for name in names if name != primary]
        expect(redis(primary, "incrby", "counter", "64") == "64", "the primary refused the write")
        for replica in replicas:
            wait_for(lambda: redis(replica, "get", "counter") == "64", PATIENCE, f"the counter on {replica}", every=0.2,
                     last=lambda: redis(replica, "info", "replication"))
    with suite.step("the primary loses power, and the new primary counts on"):
        power_off(primary)
        view = cluster.wait(replicas[0], lambda v: set(promoted(v)) & set(replicas), PATIENCE, "a replica promoted")
        counter = redis(promoted(view)[0], "incr", "counter")
        expect(counter == "65", f"the counter went from 64 to {counter}")


def redis_without_pacemakers_tools(suite, beforehand=None):
    if missing := [path for path in NEEDED if not os.path.exists(path)]:
        suite.skip("redis", f"{missing[0]} is missing: apt-get install resource-agents redis-server")
        return
    with suite.laboratory(3, token=5000, start=False) as lab:
        if lab.lab["mode"] != "root":
            suite.skip("redis", "its agent needs su, and each node its own port: run as root")
            return
        cluster = Cluster(lab)
        with suite.step("three nodes without Pacemaker's tools form a cluster"):
            for node in lab.names:
                lab.exec(node, "sh", "-ec", HIDE_PACEMAKER, check=True)
                lab.write(node, "/srv/redis.conf", CONFIG)
                lab.start(node)
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), *RESOURCES)

        def redis(node, *words):
            return lab.exec(node, "redis-cli", *words).stdout.strip()

        if beforehand:
            beforehand(suite, cluster, redis)
        failover_keeps_the_data(suite, cluster, redis, lab.kill)
        with suite.step("the agent's messages are in the log"):
            expect(any("start of redis, stderr: " in lab.log(node) for node in lab.names), "no line from the agent")
