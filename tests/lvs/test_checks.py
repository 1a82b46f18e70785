#!/usr/bin/env python3
"""Health checks, made by `ldirectord --dry-run` on loopback in a network namespace of its own.

Real servers: those of debian_servers.py, and the kernel (connect, ping).
Scripted servers: NNTP, SIP, simpletcp, UDP, and all that misbehave.
"""
import hashlib
import json
import os
import socket
import subprocess
import sys
import time

from debian_servers import (install_servers, start_dnsmasq, start_dovecot, start_exim, start_freeradius, start_mariadb, start_nginx,
                            start_postgresql, start_slapd, start_vsftpd)
from lab.harness import binaries, deadline, expect, main
from scripted_servers import SIP, WEB
from server_bed import ServerBed, answer, dialogue, hang, until

CLOSED = 9


class Bed(ServerBed):
    """Servers, and a director."""

    def __init__(self):
        super().__init__()
        self.env |= {"SYSTOLE_LVS_DIR": self.dir, "http_proxy": f"http://127.0.0.1:{CLOSED}"}

    def direct(self, text):
        self.director = self.start(f"{binaries()}/ldirectord", "-d", "--dry-run", self.write("test.cf", text), "start")

    def servers(self):
        """The status of each service's first server, by the service's port."""
        expect(self.director.poll() is None, self.director.output())
        with socket.socket(socket.AF_UNIX) as status:
            if status.connect_ex(f"{self.dir}/ldirectord.test.cf.sock") != 0:
                return {}
            services = json.load(status.makefile())["services"]
        return {int(service["service"].rsplit(":", 1)[1]): service["servers"][0] for service in services}

    def judge(self, suite, cases, head="checkinterval=1\nnegotiatetimeout=60\n", section=None):
        """Each case is (name, healthy, part of the reason, port, settings)."""
        self.direct(head + "".join((section or ldirectord_section)(1000 + i, *case[3:]) for i, case in enumerate(cases)))
        until(lambda: (now := self.servers()) and all(server["checked"] for server in now.values()), "a result of every check")
        servers = self.servers()
        wrong = [f"{name}: {servers[1000 + i]}" for i, (name, healthy, reason, *_) in enumerate(cases)
                 if servers[1000 + i]["healthy"] != healthy or reason not in servers[1000 + i]["reason"]]
        with suite.step(f"{len(cases)} checks give the right result and reason"):
            expect(not wrong, "\n     ".join(wrong))
        return servers

    def stop(self, suite):
        with suite.step("the director stops cleanly with checks in progress"):
            self.director.terminate()
            expect(self.director.wait(30) == 0, self.director.output())


def ldirectord_section(virtual, port, settings):
    lines = [f"real=127.0.0.1:{virtual} gate", f"checkport={port}", *settings.split("; ")]
    return f"virtual=192.0.2.1:{virtual}\n" + "".join(f"\t{line}\n" for line in lines)


def keepalived_section(virtual, port, check):
    return (f"virtual_server 192.0.2.1 {virtual} {{\ndelay_loop 1\nretry 0\nprotocol TCP\n"
            f"real_server 127.0.0.1 {port} {{\nweight 5\n"
            + check.replace("; ", "\n").replace("{ ", "{\n").replace(" }", "\n}") + "\n}\n}\n")


def web_and_names(suite):
    with Bed() as bed:
        start_nginx(bed)
        start_dnsmasq(bed)
        http, dns = 'service=http; request=', 'service=dns; protocol=udp; request='
        bed.judge(suite, [
            ("match", True, "200", 80, http + '"ok"; receive="hel+o"'),
            ("mismatch", False, "does not match", 80, http + '"/ok"; receive="HELLO"'),
            ("404", False, "404", 80, http + '"/none"'),
            ("HEAD", True, "200", 80, http + '"/big"; httpmethod=HEAD'),
            ("long body", True, "200", 80, http + '"/big"; receive="(?<=x)a needle.*pieces.*"'),
            ("anchor", False, "does not match", 80, http + '"/big"; receive="^y"'),
            ("virtual host", True, "200", 80, http + '"/ok"; receive="hello v.test"; virtualhost="v.test"'),
            ("redirect to a name", True, "200", 80, http + '"/moved"; receive="hello localhost"; virtualhost="localhost"'),
            ("loop", False, "redirects", 80, http + '"/loop"'),
            ("other host", False, "refused", 80, http + '"/away"'),
            ("URL in the section", False, "refused", CLOSED, http + '"http://127.0.0.1/ok"'),
            ("refused", False, "refused", CLOSED, http + '"/ok"'),
            ("https", True, "200", 443, 'service=https; request="/ok"; receive="sni=v.test"; virtualhost="v.test"'),
            ("no TLS", False, "", 80, 'service=https; request="/ok"'),
            ("proxy", True, "200", 80, 'service=http_proxy; request="http://far.test/ok"; receive="far.test"'),
            ("A", True, "192.0.2.7", 53, dns + '"www.test"; receive="192.0.2.7"'),
            ("wrong A", False, "192.0.2.7", 53, dns + '"www.test"; receive="192.0.2.8"'),
            ("PTR", True, "www.test", 53, dns + '"192.0.2.7"; receive="www.test"'),
            ("no name", False, "not found", 53, dns + '"none.test"'),
            ("DNS by TCP", True, "192.0.2.7", 53, 'service=dns; request="www.test"'),
            ("no DNS", False, "", CLOSED, dns + '"www.test"'),
            ("connect", True, "Connected", 80, "checktype=connect"),
            ("no connect", False, "refused", CLOSED, "checktype=connect"),
            ("ping", True, "Ping", 80, "checktype=ping"),
        ])
        bed.stop(suite)


def silent_name_server(suite):
    with Bed() as bed, socket.socket(type=socket.SOCK_DGRAM) as name_server:
        name_server.bind(("127.0.0.1", 53))
        name_server.settimeout(30)
        bed.env["RES_OPTIONS"] = "timeout:20 attempts:1"
        port = bed.tcp(answer(b"HTTP/1.1 302 Found\r\nLocation: http://far.test/\r\nContent-Length: 0\r\n\r\n"))
        text = "checkinterval=1\nnegotiatetimeout=1\n" + ldirectord_section(1000, port, 'service=http; request="/"')
        resolv_conf = bed.write("resolv.conf", "nameserver 127.0.0.1\n")
        bed.director = bed.start("unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"', resolv_conf,
                                 f"{binaries()}/ldirectord", "-d", "--dry-run", bed.write("test.cf", text), "start")
        with suite.step("a name lookup that hangs fails its check, and the director goes on before the lookup ends"):
            name_server.recv(512)
            began, askers = time.monotonic(), set()
            while len(askers) < 4:  # Each lookup has a socket of its own.
                askers.add(name_server.recvfrom(512)[1])
            expect(time.monotonic() - began < 20, "a check waited for the lookup of the one before it")
            expect(bed.servers()[1000]["checked"] and not bed.servers()[1000]["healthy"], bed.servers())
        with suite.step("when the lookups end, nothing of them is left"):
            name_server.close()
            until(lambda: len(os.listdir(f"/proc/{bed.director.pid}/task")) <= 2, "the end of the lookups' threads")
            until(lambda: len(os.listdir(f"/proc/{bed.director.pid}/fd")) <= 14, "the end of the lookups' sockets")
        bed.stop(suite)


def keepalived_checks(suite):
    with Bed() as bed:
        start_nginx(bed)
        start_dnsmasq(bed)
        echo = bed.udp(lambda request: request)
        smtp = bed.tcp(dialogue(b"220 hi\r\n", {b"HELO me": b"250 ok\r\n", b"QUIT": b"221 bye\r\n"}))
        head = "".join(f"track_file f{value} {{\nfile {bed.write(f'f{value}', str(value))}\n}}\n" for value in (0, 3))
        exit12 = bed.write("exit12", '#!/bin/sh\nid -un\nexit 12\n')
        servers = bed.judge(suite, [
            ("dynamic", True, "nobody", 80, f"MISC_CHECK {{ misc_path {exit12}; misc_dynamic; user nobody }}"),
            ("file weight", True, "holds 3", 80, "FILE_CHECK { track_file f3; weight 2 }"),
            ("file", False, "holds 3", 80, "FILE_CHECK { track_file f3; weight 0 }"),
            ("file 0", True, "holds 0", 80, "FILE_CHECK { track_file f0; weight 0 }"),
            ("static", False, "12", 80, f"MISC_CHECK {{ misc_path {exit12} }}"),
            ("missing", False, "Could not run", 80, f"MISC_CHECK {{ misc_path {bed.dir}/none; misc_dynamic }}"),
            ("digest", True, "200", 80, f"HTTP_GET {{ url {{ path /plain; digest {hashlib.md5(b'hello').hexdigest()} }} }}"),
            ("wrong digest", False, "digest", 80, f"HTTP_GET {{ url {{ path /plain; digest {'0' * 32} }} }}"),
            ("codes", True, "404", 80,
             "HTTP_GET { url { path /moved; status_code 302 }; url { path /none; status_code 400-499 } }"),
            ("no_match", False, "matches", 80,
             "HTTP_GET { url { path /ok; regex HELLO; regex_options caseless; regex_no_match } }"),
            ("offset", False, "not match", 80, "HTTP_GET { url { path /big; regex needle; regex_min_offset 40000 } }"),
            ("source", True, "200", 443, "SSL_GET { bindto 127.0.0.5; url { path /ok; regex from=127.0.0.5 } }"),
            ("TCP", True, "Connected", CLOSED, "TCP_CHECK { connect_port 80 }"),
            ("SMTP", True, "HELO", smtp, "SMTP_CHECK { helo_name me }"),
            ("DNS", True, "Answered", 53, "DNS_CHECK { type A; name www.test }"),
            ("ping", True, "Ping", 80, "PING_CHECK { connect_ip ::1 }"),
            ("UDP", True, "Reply", echo, "UDP_CHECK { payload ab12; require_reply aX12 }"),
            ("wrong UDP", False, "offset 1", echo, "UDP_CHECK { payload ab12; require_reply ab13 }"),
            ("no UDP", False, "refused", CLOSED, "UDP_CHECK { payload 00 }"),
        ], head, keepalived_section)
        with suite.step("a script and a file set weights"):
            expect([servers[1000]["weight"], servers[1001]["weight"]] == [10, 11], f"{servers[1000]} {servers[1001]}")


def resource_checks(suite):
    """A resource's own parameters follow neither original where that would keep a dead server."""
    with Bed() as bed:
        start_nginx(bed)
        cases = [("URL", "up", 80, {"check_request": "http://www.test/ok", "check_receive": "hello www.test"}),
                 ("URL of a healthy server", "down", CLOSED, {"check_request": "http://127.0.0.1/ok"}),
                 ("redirect", "up", 80, {"check_request": "/moved", "check_host": "v.test", "check_receive": "v.test"}),
                 ("redirect to another host", "down", 80, {"check_request": "/away"}),
                 ("SIP after a provisional response", "up", bed.tcp(SIP["trying first"]), {"check": "sip"}),
                 *((name, state, bed.tcp(WEB[name]), {}) for name, state in (
                     ("status script", "up"), ("no colon", "up"), ("short body", "up"), ("no header", "down"),
                     ("silent in the body", "down")))]
        for name, state, port, parameters in cases:
            with suite.step(f"{name}: {state}"):
                parameters = {"ip": "192.0.2.1", "port": 80, "real_servers": "127.0.0.1", "check": "http", "check_port": port,
                              "check_timeout": "3s", **parameters}
                bed.env = {key: value for key, value in bed.env.items() if not key.startswith("OCF_")}
                bed.env |= {f"OCF_RESKEY_{key}": str(value) for key, value in parameters.items()}
                bed.director = bed.start(f"{binaries()}/ldirectord", "-d", "--dry-run", "--resource", "ldirectord.test.cf", "start")
                server = until(lambda: (now := bed.servers()) and now[80]["checked"] and now[80], "a result")
                bed.director.terminate()
                bed.director.wait()
                expect(server["state"] == state, server)


def databases_directories_and_files(suite):
    with Bed() as bed:
        for start in (start_postgresql, start_mariadb, start_slapd, start_vsftpd):
            start(bed)
        pg, my = 'service=pgsql; login="u"; database="postgres"; ', 'service=mysql; login="u"; database="d"; request='
        ldap = 'request="cn=Monitor"; login="cn=u,cn=Monitor"; '
        bed.judge(suite, [
            ("pgsql", True, "rows", 5432, pg + 'passwd="secret"; request="SELECT generate_series(1, 9999)"'),
            ("pgsql empty", False, "no rows", 5432, pg + 'passwd="secret"; request="SELECT 1 WHERE false"'),
            ("pgsql error", False, "nothing", 5432, pg + 'passwd="secret"; request="SELECT * FROM nothing"'),
            ("pgsql password", False, "password", 5432, pg + 'passwd="wrong"; request="SELECT 1"'),
            ("mysql", True, "rows", 3306, my + '"SELECT * FROM seq_1_to_9999"'),
            ("mysql empty", False, "no rows", 3306, my + '"SELECT 1 FROM dual WHERE false"'),
            ("mysql error", False, "nothing", 3306, my + '"SELECT * FROM nothing"'),
            ("mysql slow", False, "Timed out", 3306, my + '"SELECT SLEEP(5)"; negotiatetimeout=2'),
            ("mysql endless", False, "16 MiB", 3306, my + '"SELECT REPEAT(seq, 999) FROM seq_1_to_99999999"; checkinterval=600'),
            ("no mysql", False, "connect", CLOSED, my + '"SELECT 1"'),
            ("ldap", True, "found", 389, ldap + 'service=ldap; passwd="secret"; receive="^cn=Monitor$"'),
            ("ldaps", True, "found", 636, ldap + 'service=ldaps; passwd="secret"'),
            ("ldap password", False, "Invalid credentials", 389, ldap + 'service=ldap; passwd="wrong"'),
            ("no entry", False, "No such", 389, 'service=ldap; request="cn=none,cn=Monitor"'),
            ("ftp", True, "retrieved", 21, 'service=ftp; request="file"; receive="^end$"'),
            ("ftp mismatch", False, "not match", 21, 'service=ftp; request="file"; receive="dead"'),
            ("no file", False, "RETR failed: 550", 21, 'service=ftp; request="none"; receive="alive"'),
            ("ftp login", True, "Login", 21, "service=ftp"),
        ])
        bed.stop(suite)


def mail_and_radius(suite):
    with Bed() as bed:
        for start in (start_exim, start_dovecot, start_freeradius):
            start(bed)
        bed.env["HOSTNAME"] = "lb1"
        good, bad = 'login="u"; passwd="secret"; service=', 'login="v"; passwd="wrong"; service='
        ports = {"pop": 110, "pops": 995, "imap": 143, "imaps": 993}
        bed.judge(suite, [
            *((name, True, "Login", port, good + name) for name, port in ports.items()),
            *((f"{name} password", False, "Authentication failed", port, bad + name) for name, port in ports.items()),
            *((f"{name} greeting", True, "Greeting", port, "service=" + name) for name, port in ports.items()),
            ("smtp, which demands a full name", True, "HELO", 25, "service=smtp"),
            ("submission", True, "HELO", 587, "service=submission"),
            ("radius", True, "accepted", 1812, good + 'radius; secret="shared"; protocol=udp'),
            ("radius password", False, "rejected", 1812, bad + 'radius; secret="shared"; protocol=udp'),
            ("radius secret", False, "Timed out", 1812, good + 'radius; secret="other"; protocol=udp; negotiatetimeout=3'),
        ], "checkinterval=600\nnegotiatetimeout=60\n")
        bed.stop(suite)


def scripted_protocols(suite):
    with Bed() as bed:
        script = bed.write("check.pl", 'print "@ARGV\\n"; exit 0;')
        bed.judge(suite, [
            ("smtp", True, "HELO", bed.tcp(dialogue(b"220-a\r\n220 b\r\n", {b"EHLO": b"250 ok\r\n"})), "service=submission"),
            ("busy smtp", False, "421 ?[2J", bed.tcp(dialogue(b"421 \x1b[2J\r\n", {})), "service=smtp"),
            ("nntp", True, "Greeting", bed.tcp(dialogue(b"201 hi\r\n", {})), "service=nntp"),
            ("sip", True, "200", bed.tcp(SIP["healthy"]), "service=sip"),
            ("sip by UDP", False, "503", bed.udp(lambda _: b"SIP/2.0 503 No\r\n\r\n"), "service=sip; protocol=udp"),
            ("radius secret", False, "secret", bed.udp(lambda request: b"\2" + request[1:2] + b"\0\x14" + bytes(16)),
             'service=radius; login="u"; passwd="secret"; secret="shared"; protocol=udp'),
            ("simpletcp", True, "matches", bed.tcp(dialogue(b"hi\n", {b"ping\n": b"pong\n"})),
             r'service=simpletcp; request="ping\n"; receive="^pong$"'),
            ("chunks", True, "200", bed.tcp(answer(b"HTTP/1.1 103 Hint\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                                                   b"1\r\no\r\n1\r\nk\r\n0\r\n\r\n")), 'service=http; receive="^ok$"'),
            ("bare LF", True, "200", bed.tcp(answer(b"HTTP/1.0 200 OK\nA: b\n\nok")), 'service=http; receive="ok"'),
            ("cut short", True, "200", bed.tcp(answer(b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok")), "service=http"),
            ("perl", True, "192.0.2.1 1010 127.0.0.1 1010", 80, f'checktype=external-perl; checkcommand="{script}"'),
            ("external", False, "status 1", 80, 'checktype=external; checkcommand="/bin/false"'),
        ])
        bed.stop(suite)


def misbehaving_servers(suite):
    with Bed() as bed:
        silent, ok = bed.tcp(hang), b"HTTP/1.1 200 OK\r\n\r\n"
        quick = 'negotiatetimeout=2; login="u"; database="d"; request="SELECT 1"; service='
        once = "checkinterval=600; service="
        sleeper = bed.write("sleeper", f'#!/bin/sh\ntrap "" TERM\nsleep 600 &\necho $! > {bed.dir}/pid\nwait\n')
        data = bed.tcp(lambda peer: peer.sendall(b"alive"))
        ftp = bed.tcp(dialogue(b"220 hi\r\n", {
            b"USER": b"230 in\r\n", b"TYPE": b"200 ok\r\n",
            b"EPSV": b"229 (|||%d|)\r\n" % data, b"RETR": b"150 ok\r\n"}))
        bed.judge(suite, [
            *((f"silent {name}", False, "Timed out", silent, quick + name)
              for name in "https ftp ldap ldaps mysql pgsql imaps".split()),
            *((f"silent {n}", False, "Timed out", silent, f'negotiatetimeout=2; service=http; request="/{n}"') for n in range(100)),
            ("no reply to QUIT", True, "Login", ftp, "service=ftp"),
            ("no end of download", False, "Timed out", ftp, 'negotiatetimeout=2; service=ftp; request="f"; receive="alive"'),
            ("trickle", False, "Timed out", bed.tcp(answer(ok, b"x", 0.1)), quick + 'http; receive="y"'),
            ("endless", False, "16 MiB", bed.tcp(answer(ok, b"x" * 65536)), once + 'http; receive="y"'),
            ("endless header", False, "", bed.tcp(answer(ok[:-2], b"A: b\r\n" * 9999)), once + "http"),
            ("costly", False, "too much", bed.tcp(answer(ok + b"a" * 20_000 + b"!b")), once + 'http; receive="(a+)+b"'),
            ("script", False, "Timed out", 80, f'checkinterval=600; checktimeout=3; checktype=external; checkcommand="{sleeper}"'),
        ])
        with suite.step("a script that ignores SIGTERM is ended with its children"):
            pid = bed.run("cat", "pid").strip()
            ps = ["ps", "-o", "stat=", pid]
            until(lambda: subprocess.run(ps, capture_output=True, check=False).stdout[:1] in (b"", b"Z"), "its end")
        bed.stop(suite)


def schedule_and_crm(suite):
    with Bed() as bed:
        requests, healthy = [], [True]

        def count(peer):
            requests.append(peer.recv(4096)[:3])
            peer.sendall(b"HTTP/1.0 200 OK\r\n\r\n" if healthy[0] else b"HTTP/1.0 503 No\r\n\r\n")
        port, silent = bed.tcp(count), bed.tcp(hang)
        bed.direct("checkinterval=1\n" + "".join(ldirectord_section(n, port, "service=http; checktype=2") for n in (80, 81))
                   + "".join(ldirectord_section(100 + n, silent, f'service=http; request="/{n}"') for n in range(100)))
        with suite.step("equal checks are made once; a numeric checktype mixes connects in"):
            until(lambda: len(requests) >= 4, "four runs")
            expect(requests[:4] == [b"GET", b"", b"", b"GET"], requests)
        with suite.step("a failure is noticed while 100 servers hang"):
            healthy[0], began = False, time.monotonic()
            until(lambda: bed.servers()[81]["state"] == "down", "the failure")
            deadline(time.monotonic() - began, 4, "noticed after")

        bed.env["CIB_file"] = bed.write("cib.xml", f"""<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
            <configuration><crm_config/><nodes/><resources><primitive id="ldirectord.test.cf" class="ocf" provider="systole"
            type="ldirectord"><instance_attributes id="a"><nvpair id="b" name="configfile" value="{bed.dir}/test.cf"/>
            <nvpair id="c" name="mistyped" value="1"/>
            </instance_attributes></primitive></resources><constraints/></configuration><status/></cib>""")

        def lvs(*words):
            done = subprocess.run([f"{binaries()}/crm", "lvs", *words], env=bed.env, capture_output=True, text=True, check=False)
            return done.stdout if done.returncode == 0 and words[0] == "status" else f"{done.returncode} {done.stdout}{done.stderr}"

        def status():
            return json.loads(lvs("status", "--output-as=json"))["directors"][0]
        with suite.step("crm lvs status shows the last result"):
            expect("s ago: HTTP status 503" in lvs("status") and status()["live"], lvs("status"))
        bed.stop(suite)
        with suite.step("crm lvs drain and undrain edit the CIB, and refuse an unknown server"):
            expect("0 INFO: Draining" in (said := lvs("drain", "127.0.0.1:81")), said)
            expect([s["servers"][0]["state"] for s in status()["services"][:2]] == ["unknown", "drained"], lvs("status"))
            expect("not running" in lvs("status"), lvs("status"))
            expect((said := lvs("drain", "127.0.0.2")).startswith("1 ") and "No load balancer" in said, said)
            expect((said := lvs("undrain", "127.0.0.1")).startswith("0 ") and status()["drained"] == [], said)


if __name__ == "__main__":
    if os.geteuid() != 0:
        print("skipped: health checks: a network namespace needs root\n0 passed, 0 failed, 1 skipped")
        sys.exit(0)
    if "CHECKS_NAMESPACE" not in os.environ:
        install_servers()
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv], os.environ | {"CHECKS_NAMESPACE": "1"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    main("checks", web_and_names, silent_name_server, keepalived_checks, resource_checks, databases_directories_and_files,
         mail_and_radius, scripted_protocols, misbehaving_servers, schedule_and_crm)
