#!/usr/bin/env python3
"""ldirectord without IPVS: the printed table, errors, and a dry run against a web server on loopback."""
import http.server
import json
import os
import pathlib
import select
import signal
import socket
import subprocess
import tempfile
import threading

from lab.cluster_view import wait_for
from lab.harness import binaries, expect, main
from lab.leases import writers_held

CONFIGURATION = """logfile="{directory}/log"
checkinterval=1
quiescent=yes
virtual=192.0.2.1:80
\treal=127.0.0.1:{port} masq 3
\trequest="health"
\treceive="GOOD"
"""


class Page(http.server.BaseHTTPRequestHandler):
    text = b"GOOD"

    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + Page.text)


def dry_run(suite):
    with tempfile.TemporaryDirectory() as directory, http.server.HTTPServer(("127.0.0.1", 0), Page) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        file = pathlib.Path(directory, "web.cf")
        good = CONFIGURATION.format(directory=directory, port=server.server_port)

        def ldirectord(code, *words):
            result = subprocess.run([f"{binaries()}/ldirectord", file, *words], capture_output=True, text=True,
                                    env=os.environ | {"SYSTOLE_LVS_DIR": directory}, timeout=120)
            expect(result.returncode == code, f"{words} exited with {result.returncode}:\n{result.stdout}{result.stderr}")
            return result.stdout + result.stderr

        def weight():
            with socket.socket(socket.AF_UNIX) as connection:
                connection.connect(f"{directory}/ldirectord.web.cf.sock")
                return json.load(connection.makefile())["services"][0]["servers"][0]["weight"]

        file.write_text(good)
        with suite.step("--print-table prints ipvsadm's rules"):
            table = ldirectord(0, "--print-table")
            expect(table == f"-A -t 192.0.2.1:80 -s wrr\n-a -t 192.0.2.1:80 -r 127.0.0.1:{server.server_port} -m -w 3\n", table)
        with suite.step("an oracle check is refused by name"):
            file.write_text(good + "\tservice=oracle\n")
            text = ldirectord(2, "--dry-run", "start")
            expect(f"{file}:5: " in text and "oracle" in text.lower(), text)
        with suite.step("validate names the line of a wrong expression, and a service without servers"):
            file.write_text(good.replace("GOOD", "(GOOD"))
            expect(f"{file}:7: Invalid regular expression" in ldirectord(2, "validate"), "another line is named")
            file.write_text(good + "virtual=192.0.2.1:443\n")
            expect(f"{file}:8: tcp 192.0.2.1:443 has no real server" in ldirectord(0, "validate"), "there is no warning")
            file.write_text(good)
        try:
            if os.geteuid() == 0 and not os.path.exists("/proc/net/ip_vs") and not os.path.exists("/proc/modules"):
                with suite.step("a kernel without IPVS is \"not installed\""):
                    expect("IPVS" in ldirectord(5, "start"), "the message does not name IPVS")
                    ldirectord(3, "status")
            else:
                suite.skip("a kernel without IPVS", "this kernel may have it, or this is not root", by_design=os.geteuid() == 0)
            with suite.step("the weight follows the server's page"):
                ldirectord(0, "--dry-run", "start")
                expect("running" in ldirectord(0, "status"), "status does not say so")
                wait_for(lambda: weight() == 3, 60, "weight 3")
                Page.text = b"BAD"
                wait_for(lambda: weight() == 0, 60, "weight 0")
                Page.text = b"GOOD"
                wait_for(lambda: weight() == 3, 60, "weight 3 again")
            with suite.step("a reload names the wrong line and keeps the table; a good one applies at once"):
                file.write_text(good + "\tschedular=rr\n")
                text = ldirectord(2, "reload")
                expect(f"{file}:8: " in text and "did you mean scheduler?" in text and weight() == 3, text)
                file.write_text(good.replace("masq 3", "masq 8"))
                ldirectord(0, "reload")
                expect(weight() == 8, "the weight is not 8")
        finally:
            ldirectord(0, "stop")
            server.shutdown()
        with suite.step("after stop it is stopped, and has said so"):
            ldirectord(3, "status")
            log = pathlib.Path(directory, "log").read_text()
            expect(log.count(" is down: ") == 1 and "Stopped" in log, log)
        with suite.step("if a start is killed before its director has the lock, the director does not outlive a stop"):
            with writers_held(f"{directory}/ldirectord.web.cf.pid") as is_waiting:
                with subprocess.Popen([f"{binaries()}/ldirectord", file, "--dry-run", "start"],
                                      env=os.environ | {"SYSTOLE_LVS_DIR": directory}) as start:
                    wait_for(is_waiting, 60, "the director at its pid file")
                    director = os.pidfd_open(int(subprocess.check_output(["pgrep", "-P", str(start.pid)])))
                    start.kill()
                ldirectord(0, "stop")
            ended = select.select([director], [], [], 30)[0]
            if not ended:
                signal.pidfd_send_signal(director, signal.SIGKILL)
            expect(ended, "the director runs on")
            ldirectord(3, "status")


if __name__ == "__main__":
    main("ldirectord", dry_run)
