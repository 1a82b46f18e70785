#!/usr/bin/env python3
"""A bundle with a promotable resource, run by podman from an image that has nothing of Systole."""
import json
import re

from lab.clusters.remote_site import PATIENCE, Observer, Site, hosts, promoted
from lab.harness import FENCING, expect, main, wait_for

BUNDLE = ('bundle box podman image=localhost/tiny replicas=2 promoted-max=1 network=host network control-port=3122 '
          'storage storage-mapping source-dir=/run/lab target-dir=/run/lab '
          'storage-mapping source-dir=/run/lab/init.env target-dir=/etc/pacemaker/pcmk-init.env '
          'primitive db meta container-attribute-target=host')


def bundle(suite):
    with suite.laboratory(2, token=3000, two_node=True, remotes=1) as lab, Observer(lab) as observer:
        site = Site(lab, podman=True)
        cluster = site.cluster

        def inside(host, replica, command):
            return lab.exec(host, "env", "PODMAN_IGNORE_CGROUPSV1_WARNING=1", "podman", "exec", f"box-podman-{replica[-1]}",
                            "sh", "-c", f"PATH=/opt/systole-bundle/bin:$PATH; {command}")

        with suite.step("its replicas run on a member and on a remote node, and one is promoted"):
            site.start_remote("r1")
            site.shell("n1", "echo 'GREETING=\"good day\"' >/run/lab/init.env")
            cluster.load("n1", FENCING.format(nodes="n1 n2 r1"), "op_defaults timeout=60s", "primitive r1 ocf:pacemaker:remote",
                         "primitive db ocf:trial:Primary op monitor interval=1s role=Promoted op monitor interval=2s", BUNDLE,
                         "location off box -inf: n1")
            cluster.wait("n1", promoted, PATIENCE, "a primary")
            cluster.wait("n1", lambda v: hosts(v, "db") == ["box-0", "box-1"], PATIENCE, "both replicas")
            cluster.idle("n1")
            view, (leader,) = cluster.view("n1"), observer.now()
            on = {view.running_on(f"box-podman-{number}")[0]: f"box-{number}" for number in (0, 1)}
            host = next(name for name in on if on[name] == leader)
            expect(sorted(on) == ["n2", "r1"] and promoted(view) == [leader] and not view.failures, cluster.text("n1"))
        with suite.step("a container has a key of its own, and may set its host's attributes but not the cluster's"):
            expect(site.shell("n1", "crm_attribute -l reboot -N n2 -n master-db -G -q") == "10\n", cluster.text("n1"))
            said = inside("n2", on["n2"], "head -1 /etc/pacemaker/authkey; crm_node -n; attrd_updater -N n2 -n rack -U 7")
            expect(said.returncode == 0 and said.stdout == f"systole-remote-key 1\n{on['n2']}\n", said)
            said = inside("n2", on["n2"], "crm_attribute -t crm_config -s redis_replication -n db_REPL_INFO -v n2 &&"
                                          "crm_attribute -N r1 -l reboot -n db-bootstrap -v true &&"
                                          "crm_attribute -N n2 -l forever -n last-known-db -v rabbit@n2")
            expect(said.returncode == 0 and not said.stderr, said)
            for command in ("-N n2 -n terminate -U true", "-N n2 -n master-other -U 1", "-N n1 -n rack -U 7"):
                said = inside("n2", on["n2"], f"attrd_updater {command}")
                expect(said.returncode != 0 and f"the remote node {on['n2']} may not" in said.stderr, said)
        with suite.step("its agents get the variables of pcmk-init.env, and orphans do not stay as zombies"):
            expect("GREETING=good day\0" in (said := inside(host, leader, "cat /proc/$(pidof sleep)/environ")).stdout, said)
            orphan = int(inside(host, leader, "usleep 100000 >/dev/null 2>&1 & echo $!").stdout)
            wait_for(lambda: inside(host, leader, f"test ! -e /proc/{orphan}").returncode == 0, PATIENCE, "the orphan's end")
        with suite.step("health, explain and what-if know its nodes"):
            expect("WRONG" not in (said := cluster.crm("n1", "cluster", "health", check=False).stdout), said)
            said = cluster.crm("n1", "explain", "box").stdout
            expect(f"Why promoted on {leader}" in said and "the node belongs to box:" in said, said)
            expect(sorted(site.shell("n1", "crm_resource -Q --locate -r db").split()) == ["box-0", "box-1"], cluster.text("n1"))
            for name, nodes, primary in (("db", ["box-0", "box-1"], leader), ("box", ["n2", "r1"], host)):
                said = cluster.crm("n1", "resource", "status", name).stdout
                expect(re.findall(r"on: (\S+)", said) == nodes and re.findall(r"(\S+) Promoted", said) == [primary], said)
            said = cluster.crm("n1", "whatif", f"{leader} dies").stdout
            expect(re.search("db +(restarts|moves)", said) and "Every service that ran runs again" in said, said)
            predicted = json.loads(cluster.crm("n1", "whatif", f"{host} dies", "--output-as=json").stdout)
            expect(any(service.get("promoted-after") not in (None, "", leader) for service in predicted["service"]), predicted)
        with suite.step("a container that dies is restarted, and there is one primary again"):
            site.shell(host, f"podman kill box-podman-{leader[-1]}")
            wait_for(lambda: observer.seen[-2:-1] == [[]], PATIENCE, "the next primary")
            cluster.wait("n1", lambda v: len(hosts(v, "db")) == 2 and promoted(v), PATIENCE, "both replicas")
            cluster.idle("n1")
            expect(not site.times_fenced(host), cluster.text("n1"))
            observer.check()
        with suite.step("the primary can be moved to a host, and availability has a row for it"):
            other = next(name for name in on if cluster.view("n1").running_on(f"box-podman-{observer.now()[0][-1]}") != [name])
            said = cluster.crm("n1", "resource", "move", "db", check=False)
            expect(said.returncode != 0 and "name the bundle" in said.stderr + said.stdout, said)
            site.shell("n1", f"crm_resource -r box --move --promoted -N {other}; crm_resource --wait")
            expect(cluster.view("n1").running_on(f"box-podman-{observer.now()[0][-1]}") == [other], cluster.text("n1"))
            site.shell("n1", f"crm resource clear box; crm_resource -r box --ban --promoted -N {other}; crm_resource --wait")
            expect(cluster.view("n1").running_on(f"box-podman-{observer.now()[0][-1]}") != [other], cluster.text("n1"))
            site.shell("n1", "crm resource clear box; crm resource promote box; crm_verify -L; crm_resource --wait")
            wait_for(lambda: re.search(r"^db +up", site.shell("n1", "crm availability"), re.M), PATIENCE, "the primary on record")
        with suite.step("with one replica less there is a primary again, and nothing is left to fence"):
            site.shell("n1", "crm configure show box | sed s/replicas=2/replicas=1/ | crm configure load update -\n"
                             "crm_resource --wait")
            expect(observer.now() == ["box-0"] and "UNCLEAN" not in cluster.text("n1"), cluster.text("n1"))
            observer.check()
        with suite.step("health finds an image that lacks the agent"):
            cluster.load("n1", "primitive absent ocf:trial:Service", "location away bare -inf: r1",
                         "bundle bare podman image=localhost/tiny network=host network control-port=3123 primitive absent")
            cluster.idle("n1")
            said = cluster.crm("n1", "cluster", "health", check=False)
            expect(said.returncode == 1 and "absent is down" in said.stdout, said.stdout)
            site.shell("n1", "crm resource stop bare")
        with suite.step("stopping the bundle leaves no container"):
            site.shell("n1", "crm resource stop box; crm_resource --wait")
            expect(not observer.now() and not any(site.shell(name, "podman ps -aq") for name in on), cluster.text("n1"))


if __name__ == "__main__":
    main("bundles", bundle)
