#!/usr/bin/env python3
"""Health checks change a real table: from a resource's parameters, an ldirectord.cf and a keepalived.conf."""
import contextlib
import re

from lab.harness import expect, main
from lab.lvs.balancer_lab import LOG, VIP, balancer_lab, equal, eventually, scenarios_in

REAL1, REAL2, LOCAL = "10.77.0.21", "10.77.0.22", "127.0.0.1"
LDIRECTORD_CF = f"""checktimeout=3
checkinterval=1
autoreload=yes
quiescent=yes
virtual={VIP}:80
\treal={REAL1}:80 gate 100
\treal={REAL2}:80 gate 300
\tfallback=127.0.0.1:80 gate
\tservice=http
\trequest=".healthcheck.html"
\treceive="GOOD"
\tscheduler=wlc
\tprotocol=tcp
\tchecktype=negotiate
"""
KEEPALIVED_CONF = f"""virtual_server {VIP} 80 {{
    delay_loop 1
    lb_algo wrr
    lb_kind DR
    protocol TCP
    real_server {REAL1} 80 {{
        weight 2
        TCP_CHECK {{
            connect_port 90
            connect_timeout 3
        }}
    }}
    real_server {REAL2} 80 {{
        weight 1
        MISC_CHECK {{
            misc_path "/bin/sh /run/load"
            misc_timeout 3
            misc_dynamic
        }}
    }}
}}
"""


@contextlib.contextmanager
def from_file(director, text):
    director.write("/run/balancer.conf", text)
    try:
        director.agent("ldirectord", "start", configfile="/run/balancer.conf", logfile=LOG)
        yield
    finally:
        director.agent("ldirectord", "stop")


def parameters(suite, lab):
    director, client = lab.guests["director"], lab.namespaces["client"]
    with director.balancing(ip=VIP, port=3306, scheduler="wrr", real_servers=f"{REAL1},weight=2 {REAL2},weight=5", check="http",
                            check_port=80, check_interval="1s", check_failures=3):
        with suite.step("a server leaves after three failures and returns with its weight"):
            eventually(director.weights, {REAL1: 2, REAL2: 5})
            earlier = len(director.output(f"cat {LOG}").splitlines())
            lab.servers["real2"].stop(80)
            eventually(director.weights, {REAL1: 2})
            equal(client.ask(3, port=3306), {"real1": 3})
            lab.servers["real2"].start()
            eventually(director.weights, {REAL1: 2, REAL2: 5})
            equal(client.ask(7, port=3306), {"real1": 2, "real2": 5})
        with suite.step("the log has a dated line for each change"):
            lines = [line for line in director.output(f"cat {LOG}").splitlines()[earlier:] if REAL2 in line]
            expect(len(lines) >= 2 and all(re.search(r"\d\d:\d\d:\d\d", line) for line in lines), f"it has {lines}")


def ldirectord_file(suite, lab):
    director, client = lab.guests["director"], lab.namespaces["client"]
    lab.serve_in("director")
    with from_file(director, LDIRECTORD_CF):
        with suite.step("ldirectord.cf: a page without the expected word gives weight 0"):
            eventually(director.weights, {REAL1: 100, REAL2: 300})
            lab.servers["real2"].page = "BAD"
            eventually(director.weights, {REAL1: 100, REAL2: 0})
            equal(client.ask(3), {"real1": 3})
        with suite.step("with all servers dead, the director's own server answers"):
            lab.servers["real1"].page = "BAD"
            eventually(director.weights, {REAL1: 0, REAL2: 0, LOCAL: 1})
            equal(client.ask(2), {"director": 2})
        with suite.step("the servers return, and an edit is loaded by itself"):
            lab.servers["real1"].page = lab.servers["real2"].page = "GOOD"
            director.shell("sed -i 's/gate 300/gate 50/' /run/balancer.conf")
            eventually(director.weights, {REAL1: 100, REAL2: 50})
    with suite.step("stop leaves an empty table"):
        equal(director.table(), [])


def keepalived_file(suite, lab):
    director, client = lab.guests["director"], lab.namespaces["client"]
    director.write("/run/load", "exit 0")
    with from_file(director, KEEPALIVED_CONF):
        with suite.step("keepalived.conf: health follows port 90, traffic port 80"):
            equal(client.ask(3), {"real1": 2, "real2": 1})
            lab.servers["real1"].stop(90)
            eventually(director.weights, {REAL2: 1})
            lab.servers["real1"].start()
        with suite.step("a dynamic check's exit code sets the weight; 1 and a timeout fail"):
            for script, weights in (("exit 9", {REAL2: 7}), ("exit 1", {}), ("exit 0", {REAL2: 1}), ("sleep 60", {})):
                director.write("/run/load", script)
                eventually(director.weights, {REAL1: 2} | weights)


def one_director(suite):
    with balancer_lab("director") as lab:
        lab.guests["director"].shell(f"ip addr add {VIP}/24 dev eth0")
        lab.namespace("client", 50, 0)
        lab.direct_servers()
        scenarios_in(suite, lab, parameters, ldirectord_file, keepalived_file)


if __name__ == "__main__":
    main("lvs-health", one_director)
