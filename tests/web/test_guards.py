#!/usr/bin/env python3
"""The guards of the console and the local API, each against a real daemon: identity, locks, tokens, secrets, limits, nginx."""
import bz2
import concurrent.futures
import contextlib
import io
import json
import os
import pathlib
import re
import resource
import socket
import ssl
import subprocess
import tarfile
import tempfile

from lab.files import LAB_BIN
from lab.harness import expect, main, wait_for
from lab.paths import ROOT
from lab.web_console.console_lab import PATIENCE, Client, console_lab, refused

APP = "primitive app ocf:pacemaker:Dummy"
STOP = {"action": "stop", "resource": "app"}


def needs_root(suite, what):
    if os.geteuid() != 0:
        suite.skip(what, "the lab has one user only")
    return os.geteuid() != 0


def as_user(name):
    return ["setpriv", "--reuid", name, "--regid", "65534", "--init-groups"]


def edit(path, old, new):
    """In place, because the node has the file mounted."""
    text = pathlib.Path(path).read_text()
    expect(old in text, f"{path} lacks {old}")
    pathlib.Path(path).write_text(text.replace(old, new))


def add_directory_account(console):
    """grace and her group come from libnss-extrausers, as they would from LDAP."""
    lab = console.lab
    password = pathlib.Path(lab.disk("n1", "/etc/corosync/shadow")).read_text().split(":")[1]
    files = {"passwd": "grace:x:62001:65534::/nonexistent:/bin/sh", "group": "outside:x:62500:grace",
             "shadow": f"grace:{password}:19000:0:99999:7:::",
             "nsswitch.conf": "\n".join(f"{name}: files extrausers" for name in ("passwd", "group", "shadow"))}
    lab.exec("n1", "mkdir", "-p", "/etc/corosync/directory", "/var/lib/extrausers", check=True)
    for name, text in files.items():
        lab.write("n1", f"/etc/corosync/directory/{name}", text + "\n")
    lab.exec("n1", "sh", "-ec", "cd /etc/corosync/directory; mount -n --bind . /var/lib/extrausers; "
             "mount -n --bind nsswitch.conf /etc/nsswitch.conf", check=True)
    edit(f"{lab.directory}/nodes/n1/group", "alice,bob", "alice,bob,grace")
    console.start("n1")


def directory_account(suite):
    if needs_root(suite, "a directory account has one identity"):
        return
    subprocess.run([ROOT / "tests/testbeds/install-packages", "libnss-extrausers"], check=True)
    with console_lab(suite, 1) as console:
        lab = console.lab
        add_directory_account(console)
        console.enable_acls()
        console.cluster.load("n1", APP, "primitive billing ocf:pacemaker:Dummy", "role hands-off deny ref:billing")
        for xml in ('<acl_target id="g" name="uid 62001"><role id="administrator"/></acl_target>',
                    '<acl_group id="o" name="gid 62500"><role id="hands-off"/></acl_group>'):
            lab.exec("n1", "cibadmin", "-C", "-o", "acls", "-X", xml, check=True)
        with suite.step("a directory account has its grants and denials in the shell, in the console and under CIB_user"):
            grace = console.login("grace")
            texts = [lab.exec("n1", *how, "crm", "configure", "show", check=True).stdout
                     for how in (as_user("grace"), ["env", "CIB_user=grace"])]
            for text in (*texts, grace.get("/api/v1/configuration")["text"]):
                expect("primitive app" in text and "primitive billing" not in text, text)
            refused(grace.request("POST", "/api/v1/preview", STOP | {"resource": "billing"}), 422, "rejected")
            grace.act(STOP)


def locked_account(suite):
    with console_lab(suite, 1) as console:
        shadow, bob = console.lab.disk("n1", "/etc/corosync/shadow"), console.login("bob")
        for change, new in (("a lock", "alice:!$6$"), ("a new password", "alice:$6$x")):
            with suite.step(f"{change} ends the sessions of that account alone"):
                alice = console.login("alice")
                page = alice.events()
                edit(shadow, "alice:$6$", new)
                page.until("end")
                edit(shadow, new, "alice:$6$")
                refused(alice.request("GET", "/api/v1/overview"), 401, "unauthenticated")
                bob.get("/api/v1/overview")


def api_tokens(suite):
    with console_lab(suite, 1) as console:
        lab = console.lab
        console.cluster.load("n1", APP)
        console.enable_acls()

        def script_of(user):
            client = console.client()
            client.token = lab.exec("n1", "systole-web", "--create-token", f"of-{user}", "--user", user, check=True).stdout.strip()
            return client

        with suite.step("a token acts under its account's ACLs, and only its digest is stored"):
            alice, bob = script_of("alice"), script_of("bob")
            alice.act(STOP)
            expect(bob.get("/api/v1/history?kind=change")["events"][0]["user"] == "alice", "another author")
            refused(bob.request("POST", "/api/v1/preview", STOP), 403, "forbidden")
            stored = lab.exec("n1", "sh", "-ec", "systole-web --list-tokens; cat /etc/corosync/web-tokens/*", check=True).stdout
            expect("of-alice\talice\t" in stored and alice.token[-32:] not in stored, stored)
        with suite.step("no token is made for an outsider, under a used name or under a path, and none is accepted in part"):
            for name, user in (("x", "mallory"), ("of-bob", "alice"), ("../x", "alice")):
                done = lab.exec("n1", "systole-web", "--create-token", name, "--user", user)
                expect(done.returncode != 0 and done.stderr and not done.stdout, done)
            for token in ("of-alice", alice.token[:-1], bob.token.replace("bob", "alice")):
                answer = bob.request("GET", "/api/v1/overview", headers={"Authorization": f"Bearer {token}"})
                refused(answer, 401, "unauthenticated")
        with suite.step("a stray file is named, and the tokens are listed all the same"):
            lab.exec("n1", "sh", "-ec", "cd /etc/corosync/web-tokens; cp of-bob of-bob~", check=True)
            done = lab.exec("n1", "systole-web", "--list-tokens", check=True)
            expect(re.findall(r"^\S+", done.stdout, re.M) == ["of-alice", "of-bob"] and "of-bob~" in done.stderr, done)
        with suite.step("an aged password stops a login, but not a token, and an expired account stops both"):
            shadow = lab.disk("n1", "/etc/corosync/shadow")
            entry = re.search("^bob:.*", pathlib.Path(shadow).read_text(), re.M)[0]
            aged = ":".join(entry.split(":")[:2]) + ":1:0:30:7:::"
            edit(shadow, entry, aged)
            bob.get("/api/v1/overview")
            expect(console.client().log_in("bob", console.password).status == 401, "a login")
            edit(shadow, aged, aged[:-1] + "2:")
            refused(bob.request("GET", "/api/v1/overview"), 401, "unauthenticated")
            edit(shadow, aged[:-1] + "2:", entry)
        with suite.step("a new account with the name of a deleted one does not get its token"):
            passwd = f"/proc/{lab.pid('n1')}/root/etc/passwd"
            account = re.search(r"^bob:x:\d+:", pathlib.Path(passwd).read_text(), re.M)[0]
            edit(passwd, account, "bob:x:4711:")
            refused(bob.request("GET", "/api/v1/overview"), 401, "unauthenticated")
            edit(passwd, "bob:x:4711:", account)
        with suite.step("a token outlives a restart, but neither its revocation nor a lock of its account"):
            console.start("n1")
            lab.exec("n1", "systole-web", "--revoke-token", "of-alice", check=True)
            refused(alice.request("GET", "/api/v1/overview"), 401, "unauthenticated")
            bob.get("/api/v1/overview")
            edit(lab.disk("n1", "/etc/corosync/shadow"), "bob:", "bob:!")
            refused(bob.request("GET", "/api/v1/overview"), 401, "unauthenticated")


def restricted_view(suite):
    with console_lab(suite) as console:
        console.enable_acls()
        console.cluster.load("n1", APP, "primitive payroll ocf:pacemaker:Stateful", "clone payrolls payroll meta promotable=true",
                             "role observer write ref:app read xpath:/cib/status read xpath:/cib/configuration/nodes")
        node, bob = console.cluster.wait_running("app"), console.login("bob")
        with suite.step("a restricted user's preview says what then happens, and no answer has a hidden or an invented state"):
            console.cluster.idle("n1")
            # The role may read the status section, and with it the node attribute master-payroll.
            for path in ("/api/v1/overview", "/api/v1/health", "/api/v1/whatif", "/api/v1/explanation?resource=app", "/metrics"):
                answer = bob.request("GET", path)
                wrong = re.search('(?<!master-)payroll|orphaned"(:|} 1)|not started', answer.text)
                expect(answer.status == 200 and not wrong, answer.text)
            steps = bob.act({"action": "restart", "resource": "app"})["transition"]
            own = [(step["action"], step["from"] or step["to"]) for step in steps if step["resource"] == "app"]
            expect(own == [("Restart", node)], steps)
            console.cluster.wait_running("app", node)


def documented_operator(suite):
    role = re.search(r"crm configure role operator (.*?)\n +crm", (ROOT / "docs/guide/access-control.md").read_text(), re.S)[1]
    secret = " ".join(f"{name}=MARKED" for name in ("password", "snmp_priv_passwd", "check_password", "community", "api_key"))
    with console_lab(suite) as console:
        lab = console.lab
        console.enable_acls()
        console.cluster.load("n1", "role observer " + role)
        lab.exec("n1", "sh", "-c", f"crm -F -w configure {APP} params {secret}", check=True)
        alice, bob = console.login("alice"), console.login("bob")
        with suite.step("the guide's operator reads no secret, and only its owner can read a saved CIB"):
            seen = lab.exec("n1", "env", "CIB_user=bob", "cibadmin", "-Q", check=True).stdout
            expect('id="app"' in seen and not leaks(seen), seen)
            saved = lab.exec("n1", "sh", "-ec", "cd /var/log; crm_simulate -LRQ -I in.xml >&2; stat -c %a in.xml", check=True)
            expect(saved.stdout == "600\n", saved)
        with suite.step("stopping the only fencing device has a warning for her too, and deleting it is refused"):
            warnings = bob.post("/api/v1/preview", {"action": "stop", "resource": "fencing"})["warnings"]
            expect(re.search("no device can fence|cannot be fenced", str(warnings)), warnings)
            answer = alice.request("POST", "/api/v1/preview", {"action": "delete", "resource": "fencing", "stop": True})
            expect(answer.status == 422 and "no fencing device" in answer.text, answer.text)


def restarts(suite):
    with console_lab(suite) as console:
        cluster, alice, restart = console.cluster, console.login("alice"), {"action": "restart", "resource": "app"}
        cluster.load("n1", APP + " params state=/var/log/app/state", "location home app inf: n1",
                     "location not-2 app -inf: n2", "location not-3 app -inf: n3")
        cluster.idle("n1")
        cluster.wait_running("app", "n1")
        with suite.step("a restart whose start fails is not called done"):
            console.lab.exec("n1", "sh", "-ec", "rm -r /var/log/app; touch /var/log/app", check=True)
            token = alice.post("/api/v1/preview", restart)["token"]
            answer = alice.request("POST", "/api/v1/confirm", restart | {"token": token})
            expect(answer.status == 422 and "has not come back" in answer.text, answer.text)
        with suite.step("a restart does not wait for the slow start of what depends on it"):
            console.lab.exec("n1", "sh", "-ec", "rm /var/log/app; crm -w resource cleanup app", check=True)
            cluster.load("n1", "primitive slow ocf:heartbeat:Delay params startdelay=15 mondelay=0 stopdelay=0 op start timeout=60",
                         "order after Mandatory: app slow")
            cluster.idle("n1")
            alice.act(restart)
            states = {row["id"]: row["state"] for row in alice.get("/api/v1/overview")["resources"]}
            expect(states["app"] == "started" and states["slow"] != "started", states)
        with suite.step("a restart is refused while its start would wait for a fencing"):
            cluster.crm("n1", "-w", "resource", "param", "fencing", "set", "command", "/bin/false")
            console.lab.kill("n3")
            alice.events().until("overview", lambda each: any(event["state"] == "failed" for event in each["fencing"]))
            answer = alice.request("POST", "/api/v1/preview", restart)
            expect(answer.status == 422 and "n3 is lost and not fenced" in answer.text, answer.text)


# Its metadata comes after the end of its first probe.
TALKER = """#!/bin/sh
case $1 in
  meta-data) sleep 0.3; echo '<resource-agent name="Talker"><parameters><parameter name="password"/><parameter name="url"/>
    <parameter name="pin" private="1"/><parameter name="host"/></parameters><actions/></resource-agent>'; exit ;;
  stop) exit ;;
esac
echo "ocf-exit-reason:no login at $OCF_RESKEY_host: $OCF_RESKEY_password $OCF_RESKEY_pin $OCF_RESKEY_url" >&2
env | grep '^OCF_RESKEY_[a-z]'
exit 1
"""
FENCE_TALKER = """#!/bin/sh
given="$* $(cat)"
case $given in
  *metadata*) echo '<resource-agent name="fence_talker"><parameters><parameter name="code" private="1"/>
    <parameter name="community"/></parameters><actions><action name="off"/><action name="on"/></actions></resource-agent>' ;;
  *) echo refused $given >&2; exit 1 ;;
esac
"""
PLANTED = ('primitive talker ocf:test:Talker params host=db.example password=MARKED1 pin=MARKED2 '
           'url="pg://app:MARKED/3@127.0.0.1/?token=MARKED4&api_key=MARKED5"',
           "primitive switch stonith:fence_talker params code=MARKED6 community=MARKED7 pcmk_host_list=n2",
           "primitive bmc stonith:ipmi params ip=127.0.0.1 username=a password=MARKED8 hexadecimal_kg=MARKED9 pcmk_host_list=n1 "
           "meta target-role=Stopped", "fencing_topology n2: switch", "alert env /etc/corosync/alert")


def leaks(text):
    return re.findall(r".{0,80}MARKED.{0,20}", text)


def secrets(suite):
    with console_lab(suite, 2, daemon=["env", "SYSTOLE_FENCE_DIR=/etc/corosync", f"{LAB_BIN}/systoled"]) as console:
        lab, cluster = console.lab, console.cluster
        for node in lab.names:
            lab.exec(node, "sh", "-ec", "mount -n -t tmpfs tmpfs $0; install -D /dev/stdin $0/test/Talker",
                     "/usr/lib/ocf/resource.d", input=TALKER, check=True)
            lab.write(node, "/etc/corosync/fence_talker", FENCE_TALKER, 0o755)
            lab.write(node, "/etc/corosync/alert", "#!/bin/sh\nenv >>/var/lib/systole/alerts\n", 0o755)
        with suite.step("agents that print their secrets fail, and the rest of what they said is kept"):
            cluster.load("n1", *PLANTED)
            cluster.idle("n1")
            said = lab.exec("n1", "stonith_admin", "--fence", "n2", "--timeout", "5")
            expect("refused" in said.stderr and "no login at db.example" in cluster.text("n1"), (said, cluster.text("n1")))
            wait_for(lambda: "no login" in lab.exec("n1", "cat", "/var/lib/systole/alerts").stdout, PATIENCE, "an alert")
            for name in ("password", "pin"):  # A mask that is made from the present values would miss the earlier ones.
                cluster.crm("n1", "resource", "param", "talker", "set", name, f"MARKED-new-{name}")
        with suite.step("no tool's output and no report holds one"):
            for command in ("crm status full", "crm_mon -1 --output-as=xml", "cibadmin -Q -o status", "crm explain talker",
                            "crm cluster health", "crm fencing history", "crm fencing check", "crm availability talker",
                            "crm explain talker --at now", "crm report /var/log/report && tar -xOf /var/log/report.*"):
                done = lab.exec("n1", "sh", "-c", command)
                expect(done.stdout and not leaks(done.stdout + done.stderr), (command, done.stderr, leaks(done.stdout)))
        with suite.step("no answer of the console holds one"):
            alice = console.login("alice")
            newest = alice.get("/api/v1/history?kind=change&limit=3")["events"]
            changes = [f"history/change?entry={each['entry']}" for each in newest]
            for path in ("overview", "health", "configuration", "settings", "resource?id=talker", "resource?id=switch", "incidents",
                         "explanation?resource=talker", "history?kind=all", "availability", "whatif", "scenario?events=n2+dies",
                         "decision?at=9999999999&resource=talker", *changes):
                expect(not leaks(text := json.dumps(alice.get(f"/api/v1/{path}"))), (path, leaks(text)))
            expect(not leaks(console.metrics().text), "the metrics")
        with suite.step("only the files that store the configuration hold one, and only their owner can read them"):
            holders = []
            for path in pathlib.Path(lab.directory, "nodes").rglob("*"):
                with contextlib.suppress(FileNotFoundError):
                    content = path.read_bytes() if path.is_file() and not path.is_symlink() else b""
                    if b"MARKED" in (bz2.decompress(content) if path.suffix == ".bz2" else content):
                        holders.append((path.name, path.stat().st_mode & 0o77))
            stores = r"journal\.|cib\.xml|cib-\d+\.raw|pe-.*bz2|.*\.started"
            expect(holders and all(re.match(stores, name) and not mode for name, mode in holders), holders)
        with suite.step("a terminal shows none of a parameter, unless it is asked to"):
            for words, shown in (("", False), ("obscure:none", True)):
                text = lab.exec("n1", "script", "-qec", f"crm configure show switch {words}", "/dev/null", check=True).stdout
                expect(bool(leaks(text)) == shown, text)


def text_edit(lines):
    return {"action": "text", "base": {}, "text": "\n".join(lines)}


def large_requests(suite):
    with console_lab(suite, 1) as console:
        console.enable_acls()
        alice, bob, server = console.login("alice"), console.login("bob"), console.pids("n1")[0]
        # The kernel ends the server at either cap.
        owner = re.search(r"Uid:\s(\d+).*\nGid:\s(\d+)", pathlib.Path(f"/proc/{server}/status").read_text())
        subprocess.run(["prlimit", f"--pid={server}", "--cpu=120", f"--data={768 << 20}"], user=int(owner[1]), group=int(owner[2]),
                       check=True)
        create = {"action": "create", "resource": "x", "agent": "ocf:pacemaker:Dummy"}
        pairs = " ".join(f"p{n}=1" for n in range(990))
        with suite.step("the body of a user who may change nothing is not parsed"):
            refused(bob.request("POST", "/api/v1/preview", b"not JSON"), 403, "forbidden")
        with suite.step("bodies beyond a limit are refused, and the answer names the limit"):
            for body, limit in ((create | {"operations": [{}] * 1_000_000}, "50000 values"),
                                (create | {"parameters": {f"p{n}": "" for n in range(40_000)}}, "200 items"),
                                (text_edit(f"primitive p{n} Dummy" for n in range(160_000)), "524288 bytes"),
                                (text_edit(f"primitive p{n} Dummy" for n in range(5001)), "5000 statements"),
                                (text_edit([f"primitive p Dummy params {pairs} meta {pairs}"]), "1000 words")):
                answer = alice.request("POST", "/api/v1/preview", body)
                expect(answer.status == 400 and limit in answer.text, answer.text[:300])
        with suite.step("the largest bodies within the limits are answered, and so are others meanwhile"):
            largest = (text_edit(f"primitive p{n} ocf:pacemaker:Dummy" for n in range(5000)),
                       text_edit(f"primitive p{n} ocf:pacemaker:Dummy meta {pairs}" for n in range(70)),
                       create | {"operations": [{"name": "monitor", "interval": f"{n + 1}s"} for n in range(200)]})
            with concurrent.futures.ThreadPoolExecutor() as pool:
                pending = [pool.submit(alice.request, "POST", "/api/v1/preview", body) for body in largest]
                served_meanwhile = 0
                while not pending[0].done():
                    bob.get("/api/v1/overview")
                    expect("systole_up 1" in console.metrics().text, "no metrics")
                    served_meanwhile += 1
                    concurrent.futures.wait(pending[:1], 0.1)
                # One round can come before the previews, and one behind them.
                expect(served_meanwhile > 2, served_meanwhile)
                for answer in map(concurrent.futures.Future.result, pending):
                    expect(answer.status == 200, answer.text[:300])


HOLD = """
import socket, sys
held = [socket.create_connection(("127.0.0.1", 7630)) for _ in range(600)]
last = socket.create_connection(("127.0.0.1", 7630))
last.sendall(f"GET /metrics HTTP/1.0\\r\\nHost: localhost\\r\\nAuthorization: Bearer {sys.argv[1]}\\r\\n\\r\\n".encode())
print(last.recv(100))
"""


def idle_connections(suite):
    with console_lab(suite, 1) as console, suite.step("connections that send nothing do not keep a scrape out"):
        done = console.lab.exec("n1", "python3", "-c", HOLD, console.token)
        expect("200 OK" in done.stdout, done)


LEAK = """
import resource, socket, sys
resource.setrlimit(resource.RLIMIT_NOFILE, (10_100, 10_100))
held = [socket.socket(socket.AF_UNIX) for _ in range(10_001)]
for each in held:
    each.connect("/run/systole/ipc")
print(held[-1].recv(200), flush=True)
sys.stdin.read()
"""


def local_socket(suite):
    sentence = "a user who leaks connections to the local API keeps neither root nor other users out"
    if resource.getrlimit(resource.RLIMIT_NOFILE)[1] < 10_100:
        suite.skip(sentence, "a process may not open 10,100 files here")
    elif not needs_root(suite, sentence):
        with console_lab(suite, 1, serving=()) as console, suite.step(sentence), console.lab.spawn(
                "n1", *as_user("bob"), "/usr/bin/python3", "-c", LEAK, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as leaking:
            expect(b"too many connections" in leaking.stdout.readline(), "bob was not refused")
            for how in ([], as_user("alice")):
                console.lab.exec("n1", *how, "cibadmin", "-Q", check=True)


@contextlib.contextmanager
def documented_nginx(console):
    """Yields the port and the TLS context for the manual's block, which gets other ports and files only."""
    manual = (ROOT / "docs/reference/systole-web.md").read_text()
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        subprocess.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 "
                       "-keyout console.key -out console.crt".split(), cwd=folder, check=True, capture_output=True)
        block = re.search(r"```nginx\n(.*?)```", manual, re.S)[1].replace("listen 443", f"listen 127.0.0.1:{port}")
        block = block.replace("/etc/nginx", folder).replace(":7630", f":{console.port('n1')}")
        paths = "".join(f"{kind}_temp_path {folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        whole = f"daemon off; pid {folder}/pid; events {{}} http {{ access_log off; {paths} {block} }}"
        pathlib.Path(folder, "conf").write_text(whole)
        with subprocess.Popen(["/usr/sbin/nginx", "-e", "stderr", "-c", f"{folder}/conf"]) as server:
            try:
                wait_for(pathlib.Path(folder, "pid").exists, PATIENCE, "the start of nginx")
                yield port, ssl.create_default_context(cafile=f"{folder}/console.crt")
            finally:
                server.terminate()


HELD_FENCING = """#!/bin/sh
until [ -e /etc/corosync/released ]; do sleep 0.1; done
exec /run/lab/power "$@"
"""


def behind_nginx(suite):
    with console_lab(suite) as console, documented_nginx(console) as (port, tls):
        alice, stranger = Client(port, tls, "127.0.0.2"), Client(port, tls, "127.0.0.3")
        origin = {"Origin": f"https://127.0.0.1:{port}"}
        with suite.step("behind nginx, one client's bad logins lock out nobody else, whatever address it claims"):
            console.start("n1", "--trusted-proxies", "127.0.0.1")
            for status in (401, 401, 401, 401, 401, 429):
                answer = stranger.request("POST", "/api/v1/login", {"user": "alice", "password": "wrong"},
                                          origin | {"X-Forwarded-For": "127.0.0.2"})
                expect(answer.status == status, answer.text)
            expect(alice.log_in("alice", console.password).status == 200, "alice is locked out")
            expect("Refused a login from 127.0.0.3" in console.log("n1"), console.log("n1"))
        with suite.step("a large body gets through, and a changed Host is named"):
            refused(alice.request("POST", "/api/v1/preview", b" " * (4 << 20)), 400, "invalid")
            answer = alice.request("POST", "/api/v1/preview", STOP, origin | {"Host": "127.0.0.1"})
            expect(f"Origin https://127.0.0.1:{port} and Host 127.0.0.1" in answer.text, answer.text)
        with suite.step("a slow fencing is answered before it ends, and the event stream follows it"):
            for node in ("n1", "n2"):
                console.lab.write(node, "/etc/corosync/held", HELD_FENCING, 0o755)
            console.cluster.crm("n1", "-w", "resource", "param", "fencing", "set", "command", "/etc/corosync/held %a %n")
            page = alice.events()
            alice.act({"action": "fence", "node": "n3"}, wait=False)
            expect(alice.get("/api/v1/tasks")["tasks"][0]["state"] == "running", "it has ended already")
            for node in ("n1", "n2"):
                console.lab.write(node, "/etc/corosync/released", "")
            overview = page.until("overview", lambda each: [task["state"] for task in each["tasks"]] == ["succeeded"])
            expect(overview["fencing"][0]["origin"] == "systole-web by alice on n1", overview["fencing"])
            page.close()


def report(suite):
    with console_lab(suite) as console:
        console.cluster.load("n1", f"{APP} params passwd=hunter2-planted")
        console.enable_acls()
        with suite.step("a user who may read the whole CIB gets a report without secrets, and one who may not gets none"):
            with tarfile.open(fileobj=io.BytesIO(console.login("bob").download("/api/v1/report"))) as archive:
                files = {each.name: archive.extractfile(each).read() for each in archive if each.isfile()}
            expect(b"primitive app" in files["report/cib.txt"] and b"Kernel: Linux" in files["report/versions.txt"], list(files))
            expect(not any(b"hunter2" in content for content in files.values()), "it has the password")
            console.cluster.load("n1", "role observer deny ref:app read xpath:/cib")
            refused(console.login("bob").request("GET", "/api/v1/report"), 403, "forbidden")


if __name__ == "__main__":
    main("web-guards", directory_account, locked_account, api_tokens, restricted_view, documented_operator, restarts, secrets,
         large_requests, idle_connections, local_socket, behind_nginx, report)
