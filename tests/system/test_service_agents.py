#!/usr/bin/env python3
"""Changed parameters (reload, maintenance), ocf:pacemaker:ping, and an address that several nodes serve."""
import collections

from lab.harness import Cluster, expect, main, wait_for

ADDRESS, GATEWAY = "10.77.0.100", "10.77.0.200"
SERVER = """
import socket
server = socket.create_server(("", 8000))
print(flush=True)
while True:
    with server.accept()[0] as connection:
        connection.sendall(socket.gethostname().encode())
"""
CLIENT = f"""
import socket
for _ in range(30):
    with socket.create_connection(("{ADDRESS}", 8000), 10) as connection:
        print(connection.recv(99).decode())
"""


def reload_agent(suite, lab, cluster):
    def runs(action):
        return lab.log("n1").count(f"{action} of job on n1")

    cluster.load("n1", "primitive job ocf:pacemaker:Dummy params fake=a op monitor interval=5s", "location here job inf: n1")
    cluster.wait_running("job", "n1")
    with suite.step("a reloadable parameter is applied without a restart"):
        cluster.crm("n1", "resource", "param", "job", "set", "fake", "b")
        wait_for(lambda: runs("reload-agent") == 1, 20, "a reload")
        cluster.idle("n1")
        expect((runs("start"), runs("stop"), runs("reload-agent")) == (1, 0, 1), "job was restarted")
    with suite.step("another parameter restarts the resource, once"):
        cluster.crm("n1", "resource", "param", "job", "set", "state", "/run/job.state")
        wait_for(lambda: runs("start") == 2, 20, "a restart")
        cluster.idle("n1")
        expect((runs("start"), runs("stop"), runs("reload-agent")) == (2, 1, 1), "not exactly one restart")


def parameters_in_maintenance(suite, lab, cluster):
    def change(name, value, enter, leave, refresh=True):
        """Returns how often the resource is restarted for it."""
        stops = lab.log("n1").count("stop of app on n1")
        for command in (enter, f"resource param app set {name} {value}", *["resource refresh app"] * refresh, leave):
            cluster.crm("n1", "-F", *command.split())
            cluster.idle("n1")
        expect(cluster.view("n1").running_on("app") == ["n1"], cluster.text("n1"))
        return lab.log("n1").count("stop of app on n1") - stops

    ways = [("resource maintenance app on", "resource maintenance app off"), ("resource unmanage app", "resource manage app"),
            ("configure property maintenance-mode=true", "configure property maintenance-mode=false"),
            ("node maintenance n1", "node ready n1")]
    cluster.load("n1", "primitive app ocf:pacemaker:Dummy params state=/run/app note=old op monitor interval=5s",
                 "location app-here app inf: n1")
    cluster.wait_running("app", "n1")
    for number, (enter, leave) in enumerate(ways):
        with suite.step(f"after '{enter}', a refresh accepts a changed parameter without a restart"):
            expect(change("note", f"new{number}", enter, leave) == 0, "app was restarted")
    with suite.step("without the refresh the resource is restarted"):
        expect(change("note", "last", *ways[0], refresh=False) == 1, "not exactly one restart")
    with suite.step("so it is if it does not run with the new parameter, and it is stopped with the old one"):
        expect(change("state", "/run/app2", *ways[0]) == 1, "not exactly one restart")
        expect(lab.exec("n1", "test", "-e", "/run/app").returncode != 0, "the old state file is left")


def ping(suite, lab, cluster):
    def scores():
        return lab.exec("n1", "cibadmin", "-Q", "-o", "status").stdout.count('name="pingd" value="100"')

    with suite.step("a waiting value can be read, and a later deletion wins"):
        lab.exec("n1", "attrd_updater", "-n", "late", "-U", "1", "-d", "1h", check=True)
        wait_for(lambda: 'value="1"' in lab.exec("n2", "attrd_updater", "-n", "late", "-Q", "-A").stdout, 10, "the value")
        expect('name="late"' not in lab.exec("n1", "cibadmin", "-Q").stdout, "it was written at once")
        lab.exec("n1", "attrd_updater", "-n", "late", "-D", check=True)
        lab.exec("n1", "attrd_updater", "-n", "late", "-Y", "-d", "0", check=True)
        expect(lab.exec("n1", "attrd_updater", "-n", "late", "-Q").returncode != 0, "it is still set")
    with suite.step("an attribute that the cluster has known is empty where it has no value"):
        lab.exec("n1", "attrd_updater", "-n", "ready", "-U", "1", check=True)
        wait_for(lambda: lab.exec("n2", "attrd_updater", "-n", "ready").stdout == 'name="ready" host="n2" value=""\n', 10,
                 "n2's line")
        lab.exec("n1", "attrd_updater", "-n", "ready", "-D", check=True)
        wait_for(lambda: lab.exec("n2", "attrd_updater", "-n", "ready", "-A").stdout == 'name="ready" host="n1" value=""\n', 10,
                 "the deleted value")
    with suite.step("a resource leaves the node that cannot reach the gateway"):
        cluster.load("n1", f"primitive gateway ocf:pacemaker:ping params host_list={GATEWAY} multiplier=100 dampen=1s attempts=1 "
                     "timeout=1 op monitor interval=500ms timeout=20s", "clone gateways gateway")
        wait_for(lambda: scores() == 2, 30, "a score on both nodes")
        cluster.load("n1", "primitive web ocf:pacemaker:Dummy", "location near web 10: n1",
                     "location connected web rule -inf: not_defined pingd or pingd lte 0")
        cluster.wait_running("web", "n1")
        lab.exec("n1", "ip", "route", "add", "blackhole", GATEWAY, check=True)
        cluster.wait_running("web", "n2")
        lab.exec("n1", "ip", "route", "del", "blackhole", GATEWAY, check=True)


def shared_address(suite, lab, cluster):
    def answers():
        return collections.Counter(lab.exec("host", "python3", "-c", CLIENT, check=True).stdout.split())

    servers = [lab.spawn(node, "python3", "-c", SERVER, stdout=-1) for node in lab.names]
    try:
        for server in servers:
            server.stdout.readline()
        with suite.step("two nodes share an address, and each connection is served once"):
            cluster.load("n1", f"primitive ip ocf:systole:IPaddr2 params ip={ADDRESS} op monitor interval=5s",
                         "clone ips ip meta globally-unique=true clone-max=2 clone-node-max=2")
            wait_for(lambda: cluster.holders(ADDRESS) == ["n1", "n2"], 30, "the address on both nodes")
            expect(sorted(served := answers()) == ["n1", "n2"], f"served by {served}")
        with suite.step("the remaining node takes all connections"):
            cluster.crm("n1", "node", "standby", "n1")
            wait_for(lambda: cluster.holders(ADDRESS) == ["n2"], 30, "the address on n2 alone")
            cluster.idle("n1")
            expect((served := answers()) == {"n2": 30}, f"served by {served}")
            expect(not cluster.view("n1").failures, cluster.text("n1"))
        with suite.step("deleting the clone leaves no address, rule or multicast address"):
            cluster.crm("n1", "-F", "configure", "delete", "ips", "ip")
            wait_for(lambda: not lab.exec("n2", "nft", "list", "tables", check=True).stdout, 30, "no table on n2")
            cluster.idle("n1")
            for node in lab.names:
                left = lab.exec(node, "sh", "-c", "ip address; ip maddress; nft list tables", check=True).stdout
                expect(not any(text in left for text in (ADDRESS, "03:53:", "systole")), left)
    finally:
        for server in servers:
            lab.end_of(server)


def service_agents(suite):
    with suite.laboratory(2) as lab:
        cluster = Cluster(lab)
        cluster.wait_online("n1", "n2", seconds=90)
        cluster.crm("n1", "configure", "property", "stonith-enabled=false")
        reload_agent(suite, lab, cluster)
        parameters_in_maintenance(suite, lab, cluster)
        if lab.loopback:
            return suite.skip("ping and a shared address", "this host permits no network namespaces")
        ping(suite, lab, cluster)
        shared_address(suite, lab, cluster)


if __name__ == "__main__":
    main("service-agents", service_agents)
