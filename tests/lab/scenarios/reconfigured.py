"""The parameters of a running resource are changed, with and without its node's daemon."""
from lab.harness import Cluster, expect, wait_for

OLD, NEW, OTHER = "10.77.0.100", "10.77.0.101", "10.77.0.102"
# Like many agents, it checks its parameters before every action. /srv/code is its answer to bad ones.
CHECKING = """#!/bin/sh
[ "$1" = meta-data ] || [ -e "$OCF_RESKEY_file" ] || exit "$(cat /srv/code)"
exec /usr/lib/systole/agents/pacemaker/Dummy "$@"
"""
# The file STATE.monitor holds the exit code of a monitor that goes wrong.
CONFUSED = """#!/bin/sh
[ "$1" = monitor ] && [ -e "$OCF_RESKEY_state.monitor" ] && exit "$(cat "$OCF_RESKEY_state.monitor")"
exec /usr/lib/systole/agents/pacemaker/Dummy "$@"
"""


def address(cluster, name, value):
    cluster.crm("n1", "configure", "primitive", name, "ocf:systole:IPaddr2", "params", f"ip={value}", "op", "monitor",
                "interval=5s")


def only_on_one(cluster, *addresses):
    """Each of `addresses` on one node, and no other of ours anywhere."""
    wait_for(lambda: all(len(cluster.holders(a)) == (1 if a in addresses else 0) for a in (OLD, NEW, OTHER)), 10,
             f"{' and '.join(addresses) or 'none'} on one node, the others on none",
             last=lambda: str({a: cluster.holders(a) for a in (OLD, NEW, OTHER)}))


def wait_blocked(cluster):
    wait_for(lambda: "(blocked)" in cluster.text("n1"), 20, "app blocked", last=lambda: cluster.text("n1"))


def move_file_and_clean_up(cluster, old, new):
    cluster.lab.exec("n1", "mv", old, new, check=True)
    cluster.lab.exec("n1", "crm_resource", "--force", "-r", "app", "-p", "file", "-v", new, check=True)
    wait_blocked(cluster)
    cluster.crm("n1", "resource", "cleanup", "app")
    cluster.idle("n1")


def while_it_runs(suite):
    with suite.laboratory(2) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.crm("n1", "configure", "property", "stonith-enabled=false", "no-quorum-policy=ignore")
        with suite.step("an address is changed while it is up: the old one goes"):
            address(cluster, "vip", OLD)
            only_on_one(cluster, OLD)
            cluster.crm("n1", "resource", "param", "vip", "set", "ip", NEW)
            only_on_one(cluster, NEW)
        with suite.step("a resource is deleted while it runs: its address goes"):
            lab.exec("n1", "cibadmin", "--delete", "--xml-text", '<primitive id="vip"/>', check=True)
            only_on_one(cluster)
        with suite.step("a file moves, and the stop with its old name fails: a cleanup finds the service under the new one"):
            lab.exec("n1", "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/checking", input=CHECKING, check=True)
            lab.write("n1", "/srv/old", "")
            lab.write("n1", "/srv/code", "6")
            cluster.load("n1", "primitive app ocf:test:checking params file=/srv/old")
            cluster.wait_running("app", "n1")
            move_file_and_clean_up(cluster, "/srv/old", "/srv/new")
            cluster.wait_running("app", "n1")
        with suite.step("after a generic error the old name stays in use, until a refresh in maintenance"):
            lab.write("n1", "/srv/code", "1")
            move_file_and_clean_up(cluster, "/srv/new", "/srv/newer")
            wait_blocked(cluster)
            cluster.crm("n1", "resource", "maintenance", "app", "on")
            cluster.crm("n1", "resource", "refresh", "app")
            cluster.wait_running("app", "n1")


def while_the_daemon_is_away(suite):
    with suite.laboratory(2) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names)
        cluster.crm("n1", "configure", "property", "stonith-enabled=false", "no-quorum-policy=ignore")
        with suite.step("two addresses run on n2, whose daemon is stopped in maintenance mode"):
            cluster.crm("n1", "node", "standby", "n1")
            address(cluster, "vip", OLD)
            address(cluster, "other", OTHER)
            only_on_one(cluster, OLD, OTHER)
            cluster.idle("n1")
            cluster.crm("n1", "configure", "property", "maintenance-mode=true")
            lab.stop("n2")
            expect(cluster.holders(OLD) == ["n2"] and cluster.holders(OTHER) == ["n2"], "they did not stay")
        with suite.step("one is changed, the other deleted meanwhile: both old addresses go once it is back"):
            cluster.crm("n1", "resource", "param", "vip", "set", "ip", NEW)
            lab.exec("n1", "cibadmin", "--delete", "--xml-text", '<primitive id="other"/>', check=True)
            lab.start("n2")
            cluster.wait_online(*lab.names)
            cluster.crm("n1", "configure", "property", "maintenance-mode=false")
            only_on_one(cluster, NEW)
        with suite.step("an address that was changed by hand as configured is found after a crash, and starts nowhere else"):
            cluster.crm("n1", "configure", "property", "maintenance-mode=true")
            cluster.crm("n1", "resource", "param", "vip", "set", "ip", OLD)
            lab.exec("n2", "sh", "-ec", f"ip addr del {NEW}/24 dev eth0; ip addr add {OLD}/24 dev eth0", check=True)
            lab.kill_daemon("n2")
            lab.start("n2")
            cluster.wait_online(*lab.names)
            cluster.idle("n1")
            cluster.crm("n1", "node", "online", "n1")
            cluster.crm("n1", "node", "standby", "n2")
            cluster.crm("n1", "configure", "property", "maintenance-mode=false")
            cluster.wait_running("vip", "n1")
            only_on_one(cluster, OLD)
        for node in lab.names:
            lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/confused", input=CONFUSED, check=True)
        for app, codes in (("new-fails", (7, 1)), ("old-fails", (1, 0))):
            with suite.step(f"after a crash, probes with the old and the new parameters return {codes}: both copies are stopped"):
                both_are_stopped(cluster, app, *codes)


def both_are_stopped(cluster, app, old_code, new_code):
    lab, old, new = cluster.lab, f"/run/{app}.old", f"/run/{app}.new"
    cluster.load("n1", f"primitive {app} ocf:test:confused params state={old}")
    cluster.wait_running(app, "n1")
    cluster.crm("n1", "configure", "property", "maintenance-mode=true")
    cluster.crm("n1", "resource", "param", app, "set", "state", new)
    lab.exec("n1", "sh", "-ec", f"touch {new}; echo {old_code} >{old}.monitor; echo {new_code} >{new}.monitor", check=True)
    lab.kill_daemon("n1")
    lab.start("n1")
    wait_for(lambda: f"{app} probe on n1" in cluster.text("n2"), 30, "the failed probe", last=lambda: cluster.text("n2"))
    cluster.crm("n2", "resource", "param", app, "set", "state", old)
    cluster.crm("n2", "resource", "meta", app, "set", "target-role", "Stopped")
    cluster.crm("n2", "configure", "property", "maintenance-mode=false")
    wait_for(lambda: not lab.exec("n1", "ls", old, new).stdout, 10, "the end of both copies",
             last=lambda: lab.exec("n1", "ls", old, new).stdout)
