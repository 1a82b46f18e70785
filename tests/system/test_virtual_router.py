#!/usr/bin/env python3
"""An imported keepalived.conf with use_vmac, preempt_delay and garp_master_refresh. tests/migration has the hard cases."""
import re
import time

from lab.clusters.cib_file import PATIENCE, cib_file
from lab.harness import FENCING, Cluster, expect, main, wait_for
from lab.neighbour import neighbour_of

ADDRESS, MAC, DELAY = "10.77.0.100", "00:00:5e:00:01:07", 3
CONF = f"""vrrp_instance gateway {{
    interface eth0
    virtual_router_id 7
    priority 150
    use_vmac
    preempt_delay {DELAY}
    garp_master_refresh 1
    virtual_ipaddress {{
        {ADDRESS}/24
    }}
}}
"""


def serve(suite, lab, client):
    cluster = Cluster(lab)

    def wait_answer(node):
        wait_for(lambda: client.ask(ADDRESS, 1) == node, PATIENCE, f"an answer of {node}", 0.2, lambda: cluster.text("n2"))
    with suite.step("a client with a fixed ARP entry is served, and the address is announced again and again"):
        cluster.wait_online(*lab.names)
        lab.write("n1", "/srv/keepalived.conf", CONF)
        cluster.load("n1", cluster.crm("n1", "import", "keepalived", "/srv/keepalived.conf", "--nodes", "n1,n2").stdout)
        client.pin(ADDRESS, MAC)
        wait_answer("n1")
        wait_for(lambda: client.announcements(ADDRESS) >= 8, PATIENCE, "more announcements than the five of a start", 0.2)
    with suite.step("the hardware address moves with the address, and its interface is removed"):
        cluster.crm("n2", "-w", "node", "standby", "n1")
        wait_answer("n2")
        expect(MAC not in lab.exec("n1", "ip", "link", check=True).stdout, "n1 still has it")
    with suite.step("the address returns, but not before the delay has passed"):
        began = time.monotonic()
        cluster.crm("n2", "node", "online", "n1")
        wait_answer("n1")
        expect(time.monotonic() - began >= DELAY, "it returned early")
    with suite.step("the client is served after a power loss, and has never heard of another hardware address"):
        lab.kill("n1")
        wait_answer("n2")
        expect({claim.mac for claim in client.claims(ADDRESS)} == {MAC}, client.claims(ADDRESS))


def virtual_router(suite):
    with suite.laboratory(2, two_node=True) as lab:
        if lab.loopback or lab.exec("host", *"ip link add link eth0 name trial type macvlan".split()).returncode != 0:
            return suite.skip("virtual_router", "the nodes have no namespaces of their own, or the kernel has no macvlan")
        with neighbour_of(lab) as client:
            return serve(suite, lab, client)


def answers_on_file(suite):
    back, away = (f"ip-{ADDRESS} +moves +{way}" for way in ("n2 -> n1", "n1 -> n2"))
    with cib_file() as cib:
        with suite.step("what-if predicts the move to a node that returns"):
            conf = "vrrp_script chk {\nscript /bin/true\n}\n" + CONF.replace("use_vmac", "track_script {\nchk\n}")
            cib.load(cib.translate(conf))
            cib.simulate("--node-up", "n2", "--node-down", "n1")
            cib.publish("n2", "track-chk", "1")
            cib.publish("n2", "vrrp-gateway", "1")
            cib.simulate()
            cib.publish("n2", "preempts-gateway", "1")
            cib.run("crm", "whatif", "n1 returns", says=[back, "gateway-delay sets preempts-gateway to 1 on n1, after its delay"])
            cib.run("crm", "node", "standby", "n1")
            cib.simulate("--node-up", "n1")
            cib.run("crm", "whatif", "n1 online", says=[back, "chk sets track-chk to 1 on n1"])
        with suite.step("explain names the tracker that keeps the address away, and what-if does not take it to recover"):
            cib.run("crm", "node", "online", "n1")
            cib.simulate()
            cib.run("crm", "whatif", "n2 dies", says=[back, "chk sets track-chk to 1 on n1, because it finds no fault"])
            cib.publish("n1", "track-chk", "0")
            cib.run("crm", "explain", "gateway", says=["is to stay there", "track-chk, which chk sets, is 0"])
            cib.run("crm", "whatif", "n2 dies", says=[f"ip-{ADDRESS} +stops"])
        with suite.step("during the delay, explain tells of the move, and the loss of the holder still counts"):
            cib.publish("n1", "track-chk", "1")
            cib.publish("n1", "vrrp-gateway", "1")
            cib.simulate()
            cib.run("crm_attribute", "-N", "n2", "-l", "reboot", "-n", "preempts-gateway", "-D")
            cib.run("crm", "explain", "gateway", says=["is to move to n1 after the delay of gateway-delay", "the delay off"])
            cib.run("crm", "whatif", "n2 dies", says=[back])
        with suite.step("a tracker that fails for good moves an address that needs it, and one that restarts keeps its verdict"):
            cib.run("crm", "configure", "location", "strict", "gateway", "rule", "-inf:", "not_defined", "track-chk")
            cib.publish("n1", "preempts-gateway", "1")
            cib.simulate()
            cib.run("crm", "explain", "gateway", says=["runs on n1, and is to stay there"])
            cib.run("crm", "whatif", "chk fails for good on n1", says=[away])
            expect(ADDRESS not in cib.run("crm", "whatif", "chk fails on n1", says=["chk +restarts"]), "the address moves")
            expect(ADDRESS not in cib.run("crm", "whatif", "chk fails for good on n2"), "the holder is not concerned")
        with suite.step("the survey follows the tracker's attribute too"):
            cib.publish("n2", "track-chk", "0")
            cib.run("crm", "whatif", "--all-single", says=[f"chk fails for good .*ip-{ADDRESS}"])


def shared_mac_on_file(suite):
    for title, nic, more, error in (("in one group", "eth0", "group g a b", ""), ("on two nics", "eth1", "", ""),
                                    ("without a group", "eth0:1", "", "b: has the same virtual_mac on eth0 as a"),
                                    ("in two groups", "eth0", "group g a\ngroup h b", "same virtual_mac"),
                                    ("in a clone", "eth0", "group g a b\nclone c g", "cannot be used in a clone")):
        with suite.step(f"one MAC address {title} is {'refused' if error else 'accepted'}"), cib_file() as cib:
            text = (f"primitive a ocf:systole:IPaddr2 params ip=192.0.2.1 nic=eth0 virtual_mac={MAC}\n"
                    f"primitive b ocf:systole:IPaddr2 params ip=192.0.2.2 nic={nic} virtual_mac=00-00-5E-00-01-07\n"
                    f"property stonith-enabled=false\n{more}\n")
            cib.load(text, says=[error], fails=bool(error))
            cib.load(text, "--force")
            cib.run("crm", "configure", "verify", says=[error], fails=bool(error))


def import_on_file(suite):
    for line, fails, message in (("use_vmac eth0", True, "name of its parent"), ("use_vmac a/b", True, "not a valid interface"),
                                 ("preempt_delay 1 20", False, "WARNING.*takes one value"),
                                 ("garp_master_refresh 100000", False, "WARNING.*100000 becomes 86400")):
        with suite.step(f"the import reports {line}"), cib_file() as cib:
            cib.translate(re.sub(line.split()[0] + ".*", line, CONF), says=[message], fails=fails)
    with suite.step("a new import leaves the fencing on that was added after the first"), cib_file() as cib:
        cib.load(cib.translate(CONF, says=["stonith-enabled=false"]))
        cib.load(FENCING.format(nodes="n1 n2") + "\nproperty stonith-enabled=true", "--force")
        cib.load(cib.translate(CONF, says=["has fencing"]))
        cib.run("crm_attribute", "--query", "--name", "stonith-enabled", says=["value=true"])


if __name__ == "__main__":
    main("virtual-router", virtual_router, answers_on_file, shared_mac_on_file, import_on_file)
