#!/usr/bin/env python3
"""keepalived pairs, imported and run in namespaces: track scripts, notify scripts, mail, and a blocked heartbeat."""
import pathlib
import subprocess
import time

from lab.clusters.imported import ADDRESS, PATIENCE, import_and_start, wait_holder, wait_page
from lab.harness import expect, main, wait_for, web
from lab.paths import TESTS

INSTANCE = """vrrp_instance SITE {{
    state {state}
    interface eth0
    virtual_router_id 7
    priority {priority}
    authentication {{
        auth_type PASS
        auth_pass {state}
    }}
    virtual_ipaddress {{
        {address}/24
    }}
    {more}
}}
"""
# Tries to start the server again, as many such scripts do, and reports whether it runs.
CHECK_WEB = "#!/bin/sh\n/etc/init.d/httpd status || { [ ! -e /srv/broken ] && /etc/init.d/httpd start; }\n"
WEB_SCRIPT = 'vrrp_script web {\n script "/srv/check-web"\n interval 3\n timeout 20\n}\n'
WEIGHTED = """global_defs {
    notification_email {
        ops@example.org
    }
    notification_email_from cluster@example.org
    smtp_server 127.0.0.1 2525
}
vrrp_script proxy {
    script "/srv/check-proxy"
    interval 1
    timeout 20
    weight -2
    fall 2
}
vrrp_script maintenance {
    script "[[ -e /srv/maintenance ]] && exit 1 || exit 0"
    timeout 20
}
"""
# Fails once for each line of /srv/failures.
CHECK_PROXY = "#!/bin/sh\n[ ! -e /srv/down ] || exit 1\n[ -s /srv/failures ] || exit 0\nsed -i 1d /srv/failures; exit 1\n"
MAIL_SERVER = """
import socketserver
class Session(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 here\\r\\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 go on\\r\\n")
                with open("/run/lab/mail", "ab") as box:
                    box.write(b"".join(iter(self.rfile.readline, b".\\r\\n")))
            self.wfile.write(b"221 bye\\r\\n" if line.startswith(b"QUIT") else b"250 fine\\r\\n")
socketserver.ThreadingTCPServer(("127.0.0.1", 2525), Session).serve_forever()
"""
FAST = """global_defs {
    vrrp_version 3
}
vrrp_instance gateway {
    state BACKUP
    interface eth0
    virtual_router_id 7
    priority 100
    advert_int 0.1
    virtual_ipaddress {
        10.77.0.100/24
    }
}
"""
BLOCK_RING = ("add table inet block; add chain inet block out { type filter hook output priority 0; }; "
              "add rule inet block out udp dport 5405 drop")


def start_pair(lab, head, more, priorities):
    for node, state, priority in zip(lab.names, ("MASTER", "BACKUP"), priorities):
        lab.write("n1", f"/srv/{node}.conf", head + INSTANCE.format(state=state, priority=priority, address=ADDRESS, more=more))
    return import_and_start(lab, "keepalived", "/srv/n1.conf", "/srv/n2.conf", "--nodes", "n1,n2")


def nginx_pair(suite):
    with suite.laboratory(2, start=False) as lab:
        web.install(lab)
        with suite.step("the address is on the node with priority 100"):
            for node in lab.names:
                lab.write(node, "/srv/check-web", CHECK_WEB, 0o755)
            cluster = start_pair(lab, WEB_SCRIPT, "track_script {\n web\n }", (100, 90))
            wait_holder(cluster, "n1")
            wait_page(lab, "n1")
        with suite.step("nginx is stopped: the script starts it again"):
            lab.exec("n1", "/etc/init.d/httpd", "stop", check=True)
            wait_page(lab, "n1")
        with suite.step("nginx cannot start: the address moves, and returns after the repair"):
            lab.exec("n1", "sh", "-c", "touch /srv/broken; /etc/init.d/httpd stop", check=True)
            wait_page(lab, "n2")
            lab.exec("n1", "rm", "/srv/broken", check=True)
            wait_page(lab, "n1")
        with suite.step("the master's heartbeats are blocked: the address keeps one holder"):
            lab.exec("n1", "nft", BLOCK_RING, check=True)
            wait_for(lambda: "is already in use" in lab.log("n2"), PATIENCE, "n2 to refuse the address", every=0.3)
            expect(cluster.holders(ADDRESS) == ["n1"], f"it is on {cluster.holders(ADDRESS)}")
            lab.exec("n1", "nft", "delete table inet block", check=True)
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
        with suite.step("the master stops: the address moves. It starts: the address returns"):
            lab.stop("n1")
            wait_holder(cluster, "n2")
            wait_page(lab, "n2")
            lab.start("n1")
            wait_holder(cluster, "n1")
        with suite.step("the master's cable is pulled at the host: the address moves"):
            lab.exec("n1", "ip", "link", "set", "eth0", "down", check=True)
            wait_page(lab, "n2")


def weights_and_notifications(suite):
    with suite.laboratory(2, start=False) as lab:
        def read(path):
            return pathlib.Path(path).read_text() if pathlib.Path(path).exists() else ""

        def wait_state(node, state):
            path = lab.disk(node, "/srv/states")
            wait_for(lambda: read(path).endswith(f"a b|INSTANCE|SITE|{state}\n"), PATIENCE, f"{state} on {node}",
                     last=lambda: read(path))
        servers = [lab.spawn(node, "python3", "-c", MAIL_SERVER) for node in lab.names]
        try:
            with suite.step("the notify script learns MASTER and BACKUP"):
                for node in lab.names:
                    lab.write(node, "/srv/check-proxy", CHECK_PROXY, 0o755)
                    lab.write(node, "/srv/notify", '#!/bin/sh\necho "$1|$2|$3|$4" >>/srv/states\n', 0o755)
                more = "smtp_alert\nnotify \"/srv/notify 'a b'\"\ntrack_script {\nproxy\nmaintenance\n}"
                cluster = start_pair(lab, WEIGHTED, more, (100, 99))
                wait_state("n1", "MASTER")
                wait_state("n2", "BACKUP")
            with suite.step("one failed check changes nothing"):
                lab.write("n1", "/srv/failures", "1\n")
                wait_for(lambda: not read(lab.disk("n1", "/srv/failures")), PATIENCE, "the check")
                cluster.idle("n1")
                expect("track-proxy changes" not in lab.log("n1") and cluster.holders(ADDRESS) == ["n1"], lab.log("n1"))
            with suite.step("two lower the priority by 2: the address moves, and a mail says so; a success brings it back"):
                pathlib.Path(lab.shared("mail")).write_text("")
                lab.write("n1", "/srv/down", "")
                wait_state("n2", "MASTER")
                wait_state("n1", "BACKUP")
                wait_for(lambda: f"ip-{ADDRESS}" in read(lab.shared("mail")), PATIENCE, "a mail")
                expect("To: ops@example.org" in read(lab.shared("mail")), read(lab.shared("mail")))
                lab.exec("n1", "rm", "/srv/down", check=True)
                wait_state("n1", "MASTER")
            with suite.step("a file puts n1 into maintenance: it is in FAULT, and n2 serves"):
                lab.write("n1", "/srv/maintenance", "")
                wait_state("n1", "FAULT")
                wait_holder(cluster, "n2")
        finally:
            for server in servers:
                lab.end_of(server)


def fast_timers(suite):
    with suite.laboratory(2, start=False, provider="ring") as lab:
        def served_by(node):
            wait_holder(cluster, node)
            wait_page(lab, node)

        def refusals():
            return lab.log("n1").count("is already in use")

        def stall_holder():
            cluster.idle("n1")
            served_by("n2")
            earlier = refusals()
            lab.freeze("n2")
            wait_for(lambda: refusals() > earlier, PATIENCE, "n1 to refuse the address")
        resource = f"ip-{ADDRESS}"
        web.install(lab)
        with suite.step("advert_int 0.1 gives the daemons a token of 250 ms"):
            for node in lab.names:
                lab.exec(node, "/etc/init.d/httpd", "start", check=True)
            lab.write("n1", "/srv/fast.conf", FAST)
            cluster = import_and_start(lab, "keepalived", "/srv/fast.conf", "--nodes", "n1,n2")
            served_by("n2")
            token = lab.exec("n2", "corosync-cmapctl", "-g", "runtime.config.totem.token", check=True).stdout
            expect(token.split()[-1] == "250", token)
        with suite.step("the holder is cut off: the other node serves, and afterwards the client finds the holder again"):
            lab.cut("n2")
            wait_page(lab, "n1")
            lab.heal()
            served_by("n2")
        with suite.step("the holder's daemon is away for longer than the token: the address stays"):
            cluster.idle("n1")
            starts = lab.log("n1").count(f"start of ip-{ADDRESS}")
            lab.kill_daemon("n2")
            time.sleep(1)
            lab.start("n2")
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
            cluster.idle("n1")
            expect(lab.log("n1").count(f"start of ip-{ADDRESS}") == starts, lab.log("n1"))
            served_by("n2")
        with suite.step("the holder's processes stall: the address keeps one holder, and the health check reports it"):
            # From here on, only the agent's watch can end a failure.
            expect("conflict_watch=12" in lab.exec("n1", "crm", "configure", "show", check=True).stdout, "no watch is imported")
            lab.exec("n1", "crm", "resource", "meta", resource, "delete", "failure-timeout", check=True)
            lab.exec("n1", "crm", "resource", "param", resource, "set", "conflict_watch", "60", check=True)
            stall_holder()
            cluster.idle("n1")
            before = refusals()
            time.sleep(2)
            health = lab.exec("n1", "crm", "cluster", "health").stdout
            expect(any("WRONG" in line and resource in line for line in health.splitlines()), health)
            expect(refusals() == before, lab.log("n1"))
            expect(cluster.holders(ADDRESS) == ["n2"], f"it is on {cluster.holders(ADDRESS)}")
        with suite.step("it resumes and is then stopped: the refused start is tried again"):
            lab.thaw("n2")
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
            lab.stop("n2")
            served_by("n1")
            lab.start("n2")
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
        with suite.step("it stalls and misses the probes: both hold the address until it resumes"):
            stall_holder()
            lab.cut("n2")
            wait_for(lambda: cluster.holders(ADDRESS) == ["n1", "n2"], PATIENCE, "two holders")
            lab.heal()
            lab.thaw("n2")
            cluster.wait_online("n1", "n2", seconds=PATIENCE)
            served_by("n2")
        with suite.step("it stalls and then loses power: the refused start is tried again"):
            stall_holder()
            lab.kill("n2")
            served_by("n1")


if __name__ == "__main__":
    subprocess.run([TESTS / "testbeds" / "install-packages", "nginx-light", "curl", "nftables"], check=True)
    main("keepalived", nginx_pair, weights_and_notifications, fast_timers)
