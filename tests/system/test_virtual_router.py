#!/usr/bin/env python3
"""An imported keepalived.conf with use_vmac, preempt_delay and garp_master_refresh. tests/migration has the hard cases."""
import time

from harness import Cluster, expect, main, wait_for
from lab.neighbour import neighbour_of

ADDRESS, MAC, DELAY, PATIENCE = "10.77.0.100", "00:00:5e:00:01:07", 3, 60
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


if __name__ == "__main__":
    main("virtual-router", virtual_router)
