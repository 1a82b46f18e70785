#!/usr/bin/env python3
"""Who may use systole-web, and what it refuses: real PAM, a real daemon with ACLs, TLS, and malformed requests."""
import os
import pathlib
import socket
import ssl

from lab.harness import expect, main, wait_for
from lab.web_console.console_lab import PATIENCE, Client, console_lab, refused

READING = ["overview", "lvs", "resource?id=app", "explanation?resource=app", "constraints?resource=app", "whatif", "agents",
           "agent?name=ocf:pacemaker:Dummy", "configuration", "availability", "history?kind=all", "health", "incidents",
           "settings", "tasks", "scenario?events=app+fails"]
SECRET = "hunter22"


def process_status(pid):
    lines = pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()
    return {name: value.split() for name, _, value in (line.partition(":") for line in lines)}


def logins(suite):
    with console_lab(suite, 1) as console:
        console.cluster.load("n1", "primitive app ocf:pacemaker:Dummy")
        stranger = console.client()
        with suite.step("nothing about the cluster is served without a login, and the token opens only the metrics"):
            token = {"Authorization": f"Bearer {console.token}"}
            for path in (*READING, "events", "session", "history/change?entry=1"):
                refused(stranger.request("GET", f"/api/v1/{path}", headers=token), 401, "unauthenticated")
            refused(stranger.request("GET", "/metrics"), 401, "unauthenticated")
            expect("systole_up 1" in console.metrics().text, console.metrics().text)
        with suite.step("a wrong password, an unknown user and a user outside haclient get the same answer"):
            answers = [stranger.log_in(*each) for each in (("alice", "wrong"), ("nobody2", "x"), ("mallory", console.password))]
            refused(answers[0], 401, "login_failed")
            expect(len({answer.text for answer in answers}) == 1, answers)
            log = console.log("n1")
            expect("mallory is not a member of haclient" in log and "nobody2" not in log, log)
        with suite.step("a member logs in by PAM, and the cookie is worthless after the logout"):
            alice = console.login("alice")
            expect(alice.get("/api/v1/overview")["user"]["name"] == "alice", "another user")
            page = alice.events()
            alice.post("/api/v1/logout", {})
            page.until("end")
            refused(alice.request("GET", "/api/v1/overview"), 401, "unauthenticated")
        with suite.step("a change from another site, or without the CSRF token, is refused"):
            alice, stop = console.login("alice"), {"action": "stop", "resource": "app"}
            stop["token"] = alice.post("/api/v1/preview", stop)["token"]
            for headers in ({"Origin": "http://other.example"}, {"Sec-Fetch-Site": "cross-site"}, {"X-CSRF-Token": ""}):
                refused(alice.request("POST", "/api/v1/confirm", stop, headers), 403, "cross_site")
            refused(alice.request("POST", "/api/v1/confirm", stop, {"Content-Type": "text/plain"}), 415, "invalid")
            refused(alice.request("POST", "/api/v1/confirm", stop, {"Host": "other.example"}), 421, "wrong_host")
            expect("Stopped" not in console.cluster.crm("n1", "configure", "show").stdout, "app was stopped")
        with suite.step("after five wrong passwords the right one is refused too"):
            for _ in range(5):
                refused(stranger.log_in("bob", "wrong"), 401, "login_failed")
            answer = stranger.log_in("bob", console.password)
            refused(answer, 429, "rate_limited")
            expect(0 < int(answer.headers["Retry-After"]) <= 60, answer.headers)
        with suite.step("a session ends at its timeout"):
            console.start("n1", "--session-timeout", "3")
            alice = console.login("alice")
            wait_for(lambda: alice.request("GET", "/api/v1/session").status == 401, PATIENCE, "the session's end", every=0.2)
        if os.geteuid() != 0:
            suite.skip("the server drops root's rights", "the lab has one user only")
            return
        with suite.step("neither process is root or has a capability, and only the login helper may read /etc/shadow"):
            server, helper = (process_status(pid) for pid in console.pids("n1")[:2])
            for status in (server, helper):
                expect("0" not in status["Uid"] + status["Gid"] and int(status["CapPrm"][0], 16) == 0, status)
            shadow = str(os.stat("/etc/shadow").st_gid)
            expect(shadow in helper["Groups"] and shadow not in server["Groups"], (server["Groups"], helper["Groups"]))


def acls(suite):
    with console_lab(suite, 1) as console:
        cluster = console.cluster
        cluster.load("n1", f"primitive app ocf:pacemaker:Dummy params passwd={SECRET}", "primitive payroll ocf:pacemaker:Dummy")
        console.enable_acls()
        cluster.idle("n1")
        alice, bob = console.login("alice"), console.login("bob")
        with suite.step("no answer holds a password"):
            for path in READING:
                answer = alice.request("GET", f"/api/v1/{path}")
                expect(answer.status == 200 and SECRET not in answer.text, f"{path}: {answer.status} {answer.text}")
        with suite.step("a read-only user can neither preview nor confirm, even with another user's preview"):
            for action in ({"action": "stop", "resource": "app"}, {"action": "cleanup"}, {"action": "fence", "node": "n1"}):
                refused(bob.request("POST", "/api/v1/preview", action), 403, "forbidden")
                token = alice.post("/api/v1/preview", action)["token"]
                refused(bob.request("POST", "/api/v1/confirm", action | {"token": token}), 403, "forbidden")
        with suite.step("a resource that a user may not read is in none of that user's answers"):
            cluster.load("n1", "role observer read xpath:/cib deny ref:payroll "
                         "deny xpath:\"//lrm_resource[@id='payroll']\" deny xpath:/cib/configuration/acls")
            for path in READING:
                answer = bob.request("GET", f"/api/v1/{path}")
                expect(answer.status == 200 and "payroll" not in answer.text, f"{path}: {answer.status} {answer.text}")
            expect("payroll" not in bob.request("GET", "/metrics").text, "the metrics show it")
            refused(bob.request("GET", "/api/v1/resource?id=payroll"), 404, "not_found")
        with suite.step("a change is recorded with the user as its author"):
            stop = {"action": "stop", "resource": "app"}
            alice.post("/api/v1/confirm", stop | {"token": alice.post("/api/v1/preview", stop)["token"]})
            history = cluster.crm("n1", "history", "log").stdout
            expect("alice@n1 via systole-web" in history, history)


def send(console, data):
    connection = socket.create_connection(("127.0.0.1", console.port("n1")), timeout=PATIENCE)
    connection.sendall(data.encode())
    return connection


def status_of(connection):
    with connection, connection.makefile("rb") as lines:
        return int(lines.readline().split()[1])


def bad_requests(suite):
    with console_lab(suite, 1) as console:
        alice = console.login("alice")
        post = "POST /api/v1/{} HTTP/1.1\r\nHost: localhost:" + f"{console.port('n1')}\r\nContent-Type: application/json\r\n"
        preview = post.format("preview") + f"Cookie: {alice.cookie}\r\nX-CSRF-Token: {alice.csrf}\r\n"
        slow = [send(console, "GET / HTTP/1.1\r\nHost: localhost\r\n") for _ in range(20)]
        slow.append(send(console, post.format("login") + "Content-Length: 100\r\n\r\n{"))
        with suite.step("oversized and malformed requests are refused before their bodies are read"):
            for text, status in (("nonsense\r\n\r\n", 400), ("GET / HTTP/1.1\r\n\r\n", 400),
                                 ("GET /?a=%zz HTTP/1.1\r\nHost: localhost\r\n\r\n", 400),
                                 ("GET /../../etc/passwd HTTP/1.1\r\nHost: localhost\r\n\r\n", 404),
                                 ("DELETE /api/v1/overview HTTP/1.1\r\nHost: localhost\r\n\r\n", 405),
                                 (f"GET / HTTP/1.1\r\nHost: localhost\r\nX: {'x' * 17_000}\r\n\r\n", 431),
                                 (post.format("login") + "Content-Length: 4097\r\n\r\n", 413),
                                 (post.format("login") + "Content-Length: -1\r\n\r\n", 400),
                                 (post.format("login") + "Transfer-Encoding: chunked\r\n\r\n", 411),
                                 (post.format("preview") + "Content-Length: 1000\r\n\r\n", 401),
                                 (preview + f"Content-Length: {(4 << 20) + 1}\r\n\r\n", 413)):
                answered = status_of(send(console, text))
                expect(answered == status, f"{answered}, not {status}, for {text[:200]!r}")
        with suite.step("a body that is not the expected JSON is refused"):
            for body in (b"", b"{", b"[]", b"\xff\xfe", b"[" * 1_000_000, b"[" * 200_000 + b"]" * 200_000, b'{"action": 1}'):
                refused(alice.request("POST", "/api/v1/preview", body), 400, "invalid")
                refused(alice.request("POST", "/api/v1/login", body[:4000]), 400, "invalid")
        with suite.step("requests that never finish have delayed no other, and get 408"):
            expect(alice.get("/api/v1/overview")["view"]["node"] == "n1", "no overview")
            expect({status_of(connection) for connection in slow} == {408}, "another status")
        with suite.step("the page may load nothing from elsewhere and run no inline code"):
            policy = alice.request("GET", "/").headers["Content-Security-Policy"]
            expect(policy.startswith("default-src 'none'; script-src 'self';") and "unsafe" not in policy, policy)


def tls(suite):
    with console_lab(suite, 1, serving=()) as console:
        lab, certificate, key = console.lab, "/etc/corosync/web.crt", "/etc/corosync/web.key"
        options = ["--listen", "0.0.0.0", "--certificate", certificate, "--key", key]
        lab.exec("n1", "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                 "-subj", "/CN=n1", "-addext", "subjectAltName=IP:127.0.0.1,DNS:console.example", "-out", certificate,
                 "-keyout", key, check=True)
        with suite.step("it does not listen on the network without TLS, or with a key that all may read"):
            lab.exec("n1", "chmod", "644", key, check=True)
            for given, reason in ((options[:2], "without TLS"), (options, "open to all users")):
                done = lab.exec("n1", "systole-web", *given)
                expect(done.returncode == 78 and reason in done.stderr, f"{done.returncode} {done.stderr}")
        with suite.step("with TLS a user logs in, gets a secure cookie and a live page"):
            lab.exec("n1", "chmod", "600", key, check=True)
            console.start("n1", *options)
            alice = Client(console.port("n1"), ssl.create_default_context(cafile=lab.disk("n1", certificate)))
            cookie = alice.log_in("alice", console.password).headers["Set-Cookie"]
            expect(cookie.startswith("__Host-") and {"Secure", "HttpOnly", "SameSite=Strict"} <= set(cookie.split("; ")), cookie)
            alice.events().until("overview")
            expect(alice.request("GET", "/", headers={"Host": "console.example"}).status == 200, "its own name is refused")
        with suite.step("plain HTTP on that port is told to use https"):
            answer = console.client().request("GET", "/")
            expect(answer.status == 400 and "https://" in answer.text, answer)


if __name__ == "__main__":
    main("web-access", logins, acls, bad_requests, tls)
