#!/usr/bin/env python3
"""A cman cluster, imported and run in namespaces: failover domains, recovery by relocation, and fence methods."""
import subprocess

from lab.clusters.imported import ADDRESS, PATIENCE, import_and_start, wait_holder, wait_page
from lab.harness import expect, main, web
from lab.paths import TESTS

NODE = """<clusternode name="n{number}" nodeid="{number}"><fence>
    <method name="first"><device name="broken"/></method>
    <method name="second"><device name="switch" port="n{number}"/></method>
  </fence></clusternode>"""
CLUSTER_CONF = f"""<?xml version="1.0"?>
<cluster name="shop" config_version="4">
  <totem token="4000"/>
  <clusternodes>{"".join(NODE.format(number=number) for number in (1, 2, 3))}</clusternodes>
  <fencedevices>
    <fencedevice name="broken" agent="fence_test" command="/bin/false"/>
    <fencedevice name="switch" agent="fence_test" command="/run/lab/power %a %n" status_command="/run/lab/power status %n"/>
  </fencedevices>
  <rm>
    <failoverdomains>
      <failoverdomain name="front" ordered="1" restricted="1">
        <failoverdomainnode name="n1" priority="2"/>
        <failoverdomainnode name="n2" priority="1"/>
      </failoverdomain>
    </failoverdomains>
    <resources><ip address="{ADDRESS}/24" monitor_link="on"/></resources>
    <service name="web site" domain="front" recovery="relocate">
      <script name="server" file="/etc/init.d/httpd"><action name="status" interval="2"/></script>
      <ip ref="{ADDRESS}/24"/>
    </service>
    <service name="spare" autostart="0"><ip address="10.77.0.101/24"/></service>
  </rm>
</cluster>
"""


def web_service(suite):
    with suite.laboratory(3, start=False) as lab:
        with suite.step("the service starts on the node with the lowest priority, and one without autostart does not"):
            web.install(lab)
            lab.write("n1", "/srv/cluster.conf", CLUSTER_CONF)
            cluster = import_and_start(lab, "cman", "/srv/cluster.conf")
            wait_page(lab, "n2")
            cluster.idle("n1")
            expect(cluster.holders("10.77.0.101") == [], cluster.text("n1"))
        with suite.step("the server dies: the service is relocated, and returns after a cleanup"):
            lab.exec("n2", "/etc/init.d/httpd", "stop", check=True)
            wait_page(lab, "n1")
            wait_holder(cluster, "n1")
            cluster.crm("n1", "resource", "cleanup", "server")
            wait_page(lab, "n2")
        with suite.step("n2 is cut off: the first method fails, the second fences it, and n1 serves"):
            lab.cut("n2")
            wait_page(lab, "n1")
            history = lab.exec("n1", "stonith_admin", "--history", "n2", "--verbose", check=True).stdout
            expect("of n2 successful" in history and "broken" in history, history)
        with suite.step("n2 returns: the service fails back"):
            lab.heal()
            lab.start("n2")
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            wait_page(lab, "n2")
        with suite.step("with both nodes of the restricted domain in standby, n3 does not take the service"):
            cluster.crm("n3", "node", "standby", "n1", "n2")
            wait_holder(cluster)
            cluster.idle("n3")
            expect(cluster.holders(ADDRESS) == [], cluster.text("n3"))


def exclusive_service(suite):
    services = f"""<rm><service name="db" exclusive="1"><ip address="{ADDRESS}/24"/></service>
      <service name="web"><ip address="10.77.0.101/24"/></service>
      <service name="archive" exclusive="1"><ip address="10.77.0.102/24"/></service></rm></cluster>"""
    with suite.laboratory(3, start=False) as lab:
        with suite.step("two exclusive services and another one get a node each"):
            lab.write("n1", "/srv/cluster.conf", CLUSTER_CONF[:CLUSTER_CONF.index("<rm>")] + services)
            cluster = import_and_start(lab, "cman", "/srv/cluster.conf")
            wait_holder(cluster, "n1")
            cluster.idle("n1")
            expect((cluster.holders("10.77.0.102"), cluster.holders("10.77.0.101")) == (["n2"], ["n3"]), cluster.text("n1"))
        with suite.step("the other service's node goes into standby: it stays down, and the exclusive ones keep their nodes"):
            cluster.crm("n1", "node", "standby", "n3")
            cluster.idle("n1")
            holders = [cluster.holders(address) for address in (ADDRESS, "10.77.0.102", "10.77.0.101")]
            expect(holders == [["n1"], ["n2"], []], cluster.text("n1"))


if __name__ == "__main__":
    subprocess.run([TESTS / "testbeds" / "install-packages", "nginx-light", "curl"], check=True)
    main("cman", web_service, exclusive_service)
