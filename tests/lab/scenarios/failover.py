"""A node or its daemon dies, or a fencing device fails, and the service answers from one other node."""
import time

from lab.harness import FENCING, Cluster, Watch, deadline, expect, wait_for

VIP = "10.77.0.100"


def configure(lab, cluster):
    cluster.wait_online(*lab.names)
    cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)),
                 f"primitive vip ocf:systole:IPaddr2 params ip={VIP} op monitor interval=5s",
                 "primitive app ocf:pacemaker:Dummy op monitor interval=5s", "group service vip app",
                 "rsc_defaults resource-stickiness=100")
    cluster.wait_running("app")
    cluster.idle("n1")
    wait_for(lambda: len(cluster.holders(VIP)) == 1, 5, "the address on one node")


def settle_on(cluster, node):
    """Moves the service to `node`, without leaving a preference behind."""
    asking = next(n for n in cluster.lab.names if n != node)
    cluster.crm(asking, "configure", "location", "here", "service", "inf:", node)
    cluster.wait_running("app", node, asking=asking)
    cluster.crm(asking, "configure", "delete", "here")
    cluster.idle(asking)


def survive(suite, lab, cluster, ping, victim, what, hurt):
    """`hurt(victim)` while it holds the service: fenced, recovered elsewhere, and back after its boot."""
    survivors = [n for n in lab.names if n != victim]
    with suite.step(f"{what}: it is fenced and the address answers from another node"):
        settle_on(cluster, victim)
        wait_for(lambda: cluster.holders(VIP) == [victim], 5, f"the address on {victim}")
        fenced = len([e for e in lab.events() if e["what"] == "off"])
        began = ping.answers[-1][0]
        hurt(victim)
        where = cluster.wait_running("app", *survivors, asking=survivors[0], seconds=30)
        wait_for(lambda: ping.answered_since(began + 0.3), 10, "the address answering again")
        outage = ping.outage(began)
        deadline(outage[0], 10, f"now on {where}; the address was silent for")
        offs = [e for e in lab.events() if e["what"] == "off"][fenced:]
        expect([e["node"] for e in offs] == [victim], f"switched off: {[e['node'] for e in offs]}")
        expect(cluster.holders(VIP) == [where], f"the address is on {cluster.holders(VIP)}")
    with suite.step(f"{what}: it boots, rejoins, and nothing moves"):
        lab.heal()
        cluster.wait_online(*lab.names, seconds=40)
        cluster.idle(where)
        expect(cluster.view(where).running_on("app") == [where], cluster.text(where))


def deaths(suite):
    with suite.laboratory(3, token=1000) as lab, Watch(lab, VIP) as ping:
        cluster = Cluster(lab)
        with suite.step("three nodes, a fencing device, and a group with an address"):
            configure(lab, cluster)
            expect(lab.exec("n1", "crm_verify", "-L", "-V").returncode == 0, "crm_verify complains")
        dc = cluster.view("n1").dc
        other = next(n for n in reversed(lab.names) if n != dc)
        survive(suite, lab, cluster, ping, other, "power loss of a node that is not the DC", lab.kill)
        survive(suite, lab, cluster, ping, cluster.view("n1").dc, "power loss of the DC", lab.kill)
        survive(suite, lab, cluster, ping, "n2", "a node that freezes", lab.freeze)
        survive(suite, lab, cluster, ping, "n3", "a node cut from the network", lab.cut)
        with suite.step("the history of fencing is known on every node"):
            for node in lab.names:
                text = lab.exec(node, "stonith_admin", "--history", "*").stdout
                expect("n2" in text and "n3" in text, f"{node}: {text}")


def expect_no_fencing(lab, cluster, since):
    offs = [e["node"] for e in lab.events() if e["what"] == "off" and e["time"] >= since]
    expect(not offs, f"switched off: {offs}")
    status = cluster.text("n2")
    expect("Failed Fencing" not in status and " cancelled" not in status, status)


def daemon_killed(suite):
    with suite.laboratory(3, token=1000) as lab, Watch(lab, VIP) as ping:
        cluster = Cluster(lab)
        with suite.step("three nodes for a daemon's death"):
            configure(lab, cluster)
        with suite.step("the DC's daemon crashes and is restarted: it keeps its power, its services and its attributes"):
            settle_on(cluster, "n1")
            lab.exec("n1", "crm_attribute", "--lifetime", "reboot", "--name", "kept", "--update", "yes", check=True)
            began = time.time()
            lab.kill_daemon("n1")
            time.sleep(1)  # RestartSec
            lab.start("n1")
            cluster.wait_online(*lab.names)
            cluster.idle("n1")
            last = lab.exec("n2", "cibadmin", "-Q", "--xpath", "//node_state[@uname='n1']//lrm_rsc_op[@id='app_last_0']").stdout
            expect('operation="monitor"' in last, f"the service was not just found running: {last}")
            expect(cluster.view("n2").running_on("app") == ["n1"] and cluster.holders(VIP) == ["n1"], cluster.text("n2"))
            expect(lab.exec("n2", "crm_attribute", "-N", "n1", "-l", "reboot", "-n", "kept", "-Gq").stdout.strip() == "yes",
                   "the transient attribute is lost")
            expect_no_fencing(lab, cluster, began)
        survive(suite, lab, cluster, ping, "n3", "a daemon killed by SIGKILL and not restarted", lab.kill_daemon)
        with suite.step("after a stop of all nodes, one that starts 6 s after the others keeps its power"):
            began = time.time()
            for node in reversed(lab.names):
                lab.stop(node)
            lab.start("n1")
            lab.start("n2")
            wait_for(lambda: "for n3 to boot" in lab.log("n1"), 20, "the wait for n3", last=lambda: lab.log("n1"))
            time.sleep(6)
            expect(not cluster.holders(VIP), "the address was started while n3 was awaited")
            lab.start("n3")
            cluster.wait_online(*lab.names)
            cluster.wait_running("app")
            expect_no_fencing(lab, cluster, began)


def device_fails(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        with suite.step("while the fencing device fails nothing is recovered, and status says why"):
            cluster.wait_online(*lab.names)
            cluster.load("n1", 'primitive fencing stonith:fence_test params command="/bin/false %a %n" '
                         'pcmk_host_list="n1 n2 n3"', "primitive app ocf:pacemaker:Dummy")
            cluster.wait_running("app")
            settle_app(cluster)
            lab.kill("n3")
            cluster.wait("n1", lambda v: v.online == ["n1", "n2"], 20, "n3 gone")
            wait_for(lambda: "fencing" in cluster.text("n1").lower() and "failed" in cluster.text("n1").lower(), 20,
                     "a failed fencing in crm status", last=lambda: cluster.text("n1"))
            expect(cluster.view("n1").running_on("app") != ["n1"] and cluster.view("n1").running_on("app") != ["n2"],
                   "recovered without fencing:\n" + cluster.text("n1"))
            expect("UNCLEAN" in cluster.text("n1"), cluster.text("n1"))
        with suite.step("a person's confirmation that the node is off lets it be recovered"):
            lab.exec("n1", "stonith_admin", "--confirm", "n3", check=True)
            cluster.wait_running("app", "n1", "n2", asking="n1", seconds=20)
        with suite.step("the DC's log tells who left and why, what moved, and how long the recovery took"):
            wait_for(lambda: "The cluster is idle again, " in lab.log("n1"), 120, "the recovery's end in the log")
            for words in ("Node n3 left the membership: ", "n3 is confirmed down", "n3 -> n"):
                expect(words in lab.log("n1"), f"not in the log: {words}")


def settle_app(cluster):
    cluster.crm("n1", "configure", "location", "here", "app", "inf:", "n3")
    cluster.wait_running("app", "n3", asking="n1")
    cluster.crm("n1", "configure", "delete", "here")
    cluster.idle("n1")
