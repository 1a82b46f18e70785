#!/usr/bin/env python3
"""Health checks, made by `ldirectord --dry-run` on loopback in a network namespace of its own.

Real servers: nginx (HTTP, HTTPS, proxy), dnsmasq, slapd, PostgreSQL, MariaDB, vsftpd, and the kernel (connect, ping).
Scripted servers: SMTP, POP, IMAP, NNTP, SIP, RADIUS, simpletcp, UDP, and all that misbehave.
"""
import contextlib
import glob
import hashlib
import hmac
import json
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, f"{TESTS}/system")
from harness import binaries, deadline, expect, main  # noqa: E402

PACKAGES = "nginx-light dnsmasq-base slapd postgresql mariadb-server-core vsftpd openssl".split()
CLOSED = 9


def until(condition, what, seconds=90):
    end = time.monotonic() + seconds
    while not (value := condition()):
        expect(time.monotonic() < end, f"{what}: not within {seconds} s")
        time.sleep(0.2)
    return value


def listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Bed(contextlib.ExitStack):
    """A directory, servers, and a director."""

    def __init__(self):
        super().__init__()
        self.dir = self.enter_context(tempfile.TemporaryDirectory())
        os.chmod(self.dir, 0o777)
        self.env = os.environ | {"SYSTOLE_LVS_DIR": self.dir, "http_proxy": f"http://127.0.0.1:{CLOSED}"}

    def write(self, name, text):
        with open(f"{self.dir}/{name}", "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(file.name, 0o755)
        return file.name

    def run(self, *command, **options):
        return subprocess.run(command, check=True, capture_output=True, text=True, cwd=self.dir, env=self.env, **options).stdout

    def start(self, *command, port=None, **options):
        log = self.enter_context(open(f"{self.dir}/{os.path.basename(command[0])}.log", "a+", encoding="utf-8"))
        process = subprocess.Popen(command, stdout=log, stderr=log, cwd=self.dir, env=self.env, **options)
        self.callback(process.wait)
        self.callback(process.terminate)
        process.output = lambda: log.seek(0) or log.read()[-3000:]
        if port:
            until(lambda: process.poll() is not None or listening(port), command[0])
            expect(process.poll() is None, process.output())
        return process

    def certificate(self):
        self.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                 "-keyout", "key.pem", "-out", "cert.pem")
        return f"{self.dir}/cert.pem", f"{self.dir}/key.pem"

    def tcp(self, talk, tls=None):
        listener = self.enter_context(socket.create_server(("127.0.0.1", 0), backlog=512))

        def serve(connection):
            with contextlib.suppress(OSError), (tls.wrap_socket(connection, server_side=True) if tls else connection) as peer:
                talk(peer)

        def accept():
            with contextlib.suppress(OSError):
                while True:
                    threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()
        threading.Thread(target=accept, daemon=True).start()
        return listener.getsockname()[1]

    def udp(self, answer):
        server = self.enter_context(socket.socket(type=socket.SOCK_DGRAM))
        server.bind(("127.0.0.1", 0))

        def serve():
            with contextlib.suppress(OSError):
                while True:
                    request, peer = server.recvfrom(4096)
                    server.sendto(answer(request), peer)
        threading.Thread(target=serve, daemon=True).start()
        return server.getsockname()[1]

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


def dialogue(greeting, replies):
    def talk(peer):
        peer.sendall(greeting)
        for line in peer.makefile("rb"):
            peer.sendall(next((reply for start, reply in replies.items() if line.startswith(start)), b""))
    return talk


def answer(text, forever=b"", pause=0.0):
    def talk(peer):
        peer.recv(4096)
        peer.sendall(text)
        while forever:
            peer.sendall(forever)
            time.sleep(pause)
    return talk


def hang(peer):
    while peer.recv(4096):
        pass


def radius(request):
    signed = request[:22] + bytes(16) + request[38:]
    at = 38 + request[39] + 2
    password = bytes(a ^ b for a, b in zip(request[at:at + 16], hashlib.md5(b"shared" + request[4:20]).digest())).rstrip(b"\0")
    good = password == b"secret" and hmac.digest(b"shared", signed, "md5") == request[22:38]
    head = bytes([2 if good else 3, request[1], 0, 20])
    return head + hashlib.md5(head + request[4:20] + b"shared").digest()


def start_nginx(bed):
    certificate, key = bed.certificate()
    bed.write("big", "x" * 32760 + "a needle across two pieces" + "y" * 300_000)
    bed.start("/usr/sbin/nginx", "-e", "stderr", "-c", bed.write("nginx.conf", f"""
        daemon off; master_process off; pid {bed.dir}/nginx.pid;
        events {{}} http {{ access_log off; server {{ listen 80; listen 443 ssl; root {bed.dir};
        ssl_certificate {certificate}; ssl_certificate_key {key};
        location = /ok {{ return 200 "hello $host sni=$ssl_server_name from=$remote_addr"; }}
        location = /plain {{ return 200 "hello"; }} location = /moved {{ return 302 /ok; }}
        location = /loop {{ return 302 /loop; }} location = /away {{ return 302 http://127.0.0.2/ok; }} }} }}"""), port=443)


def start_dnsmasq(bed):
    bed.start("/usr/sbin/dnsmasq", "-d", "-C", "/dev/null", "--no-resolv", "--no-hosts", "--local=/test/",
              "--host-record=www.test,192.0.2.7", port=53)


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
            ("virtual host", True, "200", 80, http + '"/moved"; receive="hello v.test"; virtualhost="v.test"'),
            ("loop", False, "redirects", 80, http + '"/loop"'),
            ("other host", False, "302", 80, http + '"/away"'),
            ("absolute", True, "200", CLOSED, http + '"http://127.0.0.1/ok"'),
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


def keepalived_checks(suite):
    with Bed() as bed:
        start_nginx(bed)
        start_dnsmasq(bed)
        echo, smtp = bed.udp(lambda request: request), bed.tcp(dialogue(b"220 hi\r\n", {b"HELO me": b"250 ok\r\n"}))
        head = "".join(f"track_file f{value} {{\nfile {bed.write(f'f{value}', str(value))}\n}}\n" for value in (0, 3))
        exit12 = bed.write("exit12", '#!/bin/sh\nid -un\nexit 12\n')
        servers = bed.judge(suite, [
            ("dynamic", True, "nobody", 80, f"MISC_CHECK {{ misc_path {exit12}; misc_dynamic; user nobody }}"),
            ("file weight", True, "holds 3", 80, "FILE_CHECK { track_file f3; dynamic; weight 2 }"),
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


def databases_directories_and_files(suite):
    with Bed() as bed:
        postgres = sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1]
        bed.run(f"{postgres}/initdb", "-N", "-D", "pg", "-U", "u", "-A", "scram-sha-256", f"--pwfile={bed.write('pw', 'secret')}",
                user="nobody")
        bed.start(f"{postgres}/postgres", "-D", "pg", "-k", bed.dir, port=5432, user="nobody")
        until(lambda: subprocess.run([f"{postgres}/pg_isready", "-qh", "127.0.0.1"], check=False).returncode == 0, "PostgreSQL")
        os.makedirs(f"{bed.dir}/my/d")
        bed.start("/usr/sbin/mariadbd", "--no-defaults", "--user=root", f"--datadir={bed.dir}/my", f"--socket={bed.dir}/my.sock",
                  "--skip-grant-tables", "--skip-innodb", "--default-storage-engine=MyISAM", port=3306)
        certificate, key = bed.certificate()
        bed.start("/usr/sbin/slapd", "-d", "0", "-h", "ldap://127.0.0.1 ldaps://127.0.0.1", "-f", bed.write("slapd.conf", f"""
include /etc/ldap/schema/core.schema\nTLSCertificateFile {certificate}\nTLSCertificateKeyFile {key}
database monitor\nrootdn cn=u,cn=Monitor\nrootpw secret\n"""), port=636)
        os.mkdir(f"{bed.dir}/ftp", 0o755)
        bed.write("ftp/file", "alive\n" * 50_000 + "end\n")
        bed.write("vsftpd.conf", f"listen=YES\nanonymous_enable=YES\nanon_root={bed.dir}/ftp\nftp_username=daemon\n"
                  f"secure_chroot_dir={bed.dir}/ftp\nseccomp_sandbox=NO\nisolate=NO\nisolate_network=NO\n")
        bed.start("/usr/sbin/vsftpd", f"{bed.dir}/vsftpd.conf", port=21)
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
            ("no file", False, "RETR failed: 550", 21, 'service=ftp; request="none"'),
            ("ftp login", True, "Login", 21, "service=ftp"),
        ])
        bed.stop(suite)


def scripted_protocols(suite):
    with Bed() as bed:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(*bed.certificate())
        pop = dialogue(b"+OK\r\n", {b"USER u": b"+OK\r\n", b"PASS secret": b"+OK\r\n", b"PASS": b"-ERR denied\r\n"})
        imap = dialogue(b"* OK\r\n", {b'a LOGIN "u" "secret"': b"* CAPABILITY x\r\na OK\r\n", b"a LOGIN": b"a NO denied\r\n"})
        good, bad = 'login="u"; passwd="secret"; service=', 'login="u"; passwd="wrong"; service='
        script = bed.write("check.pl", 'print "@ARGV\\n"; exit 0;')
        bed.judge(suite, [
            ("pop", True, "Login", bed.tcp(pop), good + "pop"),
            ("pops", True, "Login", bed.tcp(pop, tls), good + "pops"),
            ("pop password", False, "denied", bed.tcp(pop), bad + "pop"),
            ("imap", True, "Login", bed.tcp(imap), good + "imap"),
            ("imaps password", False, "denied", bed.tcp(imap, tls), bad + "imaps"),
            ("smtp", True, "HELO", bed.tcp(dialogue(b"220-a\r\n220 b\r\n", {b"HELO": b"250 ok\r\n"})), "service=submission"),
            ("busy smtp", False, "421 ?[2J", bed.tcp(dialogue(b"421 \x1b[2J\r\n", {})), "service=smtp"),
            ("nntp", True, "Greeting", bed.tcp(dialogue(b"201 hi\r\n", {})), "service=nntp"),
            ("sip", True, "200", bed.tcp(answer(b"SIP/2.0 100 Trying\r\n\r\nSIP/2.0 200 OK\r\n\r\n")), "service=sip"),
            ("sip by UDP", False, "503", bed.udp(lambda _: b"SIP/2.0 503 No\r\n\r\n"), "service=sip; protocol=udp"),
            ("radius", True, "accepted", bed.udp(radius), good + 'radius; secret="shared"; protocol=udp'),
            ("radius password", False, "rejected", bed.udp(radius), bad + 'radius; secret="shared"; protocol=udp'),
            ("radius secret", False, "secret", bed.udp(radius), good + 'radius; secret="other"; protocol=udp'),
            ("simpletcp", True, "matches", bed.tcp(dialogue(b"hi\n", {b"ping\n": b"pong\n"})),
             r'service=simpletcp; request="ping\n"; receive="^pong$"'),
            ("chunks", True, "200", bed.tcp(answer(b"HTTP/1.1 103 Hint\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                                                   b"1\r\no\r\n1\r\nk\r\n0\r\n\r\n")), 'service=http; receive="^ok$"'),
            ("bare LF", True, "200", bed.tcp(answer(b"HTTP/1.0 200 OK\nA: b\n\nok")), 'service=http; receive="ok"'),
            ("cut short", False, "closed", bed.tcp(answer(b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok")), "service=http"),
            ("perl", True, "192.0.2.1 1017 127.0.0.1", 80, f'checktype=external-perl; checkcommand="{script}"'),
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
            ("trickle", False, "Timed out", bed.tcp(answer(ok, b"x", 0.1)), quick + "http"),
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
        subprocess.run([f"{TESTS}/testbeds/install-packages", *PACKAGES], check=True)
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv], os.environ | {"CHECKS_NAMESPACE": "1"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    main("checks", web_and_names, keepalived_checks, databases_directories_and_files, scripted_protocols, misbehaving_servers,
         schedule_and_crm)
