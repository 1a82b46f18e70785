#!/usr/bin/env python3
"""`systole agent test` finds planted bugs, passes good agents, and says only what is true of Debian's."""
import concurrent.futures
import json
import os
import pathlib
import re

from lab.harness import expect, main
from lab.paths import ROOT

INPUTS = ROOT / "tests/inputs/agents"
PATIENCE = 240
CRASH = "start succeeds after a crash without a stop"
# The check that must be the first to complain of each bug of planted-agent.
PLANTED = {
    "good": None,
    "p_good": None,
    "badxml": "failed: the metadata is well-formed XML",
    "badtype": "failed: the parameters are declared correctly",
    "mon1": "failed: a probe reports a stopped resource",
    "stop7": "failed: stop succeeds when the resource is already stopped",
    "needshome": "failed: start succeeds",
    "early": "failed: monitor reports a running resource right after start",
    "twice": "failed: no process is left after stop",
    "leak": "failed: no process is left after stop",
    "stopearly": "failed: stop waits until the service has ended",
    "nobinary": "failed: a probe works without /srv/slow-server",
    "pidonly": "failed: monitor notices that the service was killed",
    "stalestop": "failed: stop succeeds after a crash",
    "stalestart": f"failed: {CRASH}",
    "p_no8": "failed: monitor reports the promoted role",
    "p_noscore": "warning: a running instance has a promotion score",
}
# Our other agents are in test_agent_tools.py, or need a kernel's modules or a database.
OWN = {
    "Dummy": "",
    "Process": "command=sleep arguments=600 start_wait=100ms",
    "ping": "host_list=127.0.0.1 attempts=1",
    "IPaddr2": "ip=10.77.0.100",
    "LVSRealServer": "ip=10.77.0.101",
    "Route": "destination=10.99.0.0/24 device=eth0",
    "vrrp-track": "name=up script=/srv/check",
    "vrrp-preempt": "name=late delay=1",
    "vrrp-notify": "notify=/srv/check",
}
NGINX = "pid /run/nginx.pid; error_log /run/nginx.log; events {} http { access_log off; server { listen 127.0.0.1:8080; } }"


def install(lab, name, text):
    path = pathlib.Path(lab.disk("n1", f"/srv/{name}"))
    path.write_text(text, encoding="utf-8")
    path.chmod(0o755)


class Report:
    """One run of the tester, from a shell that has a variable which the daemon lacks."""

    def __init__(self, lab, agent, parameters=""):
        options = [word for parameter in parameters.split() for word in ("-o", parameter)]
        done = lab.exec("n1", "env", "APP_HOME=/srv", "systole", "agent", "test", agent, "--output-as=json", "--force",
                        "--name", re.split("[:/]", agent)[-1], *options, timeout=PATIENCE)
        expect(done.stdout.startswith("{"), f"{agent}: {done.stdout}{done.stderr}")
        checks = json.loads(done.stdout)["checks"]
        expect(done.returncode == any(check["result"] == "failed" for check in checks), f"{agent} exited with {done.returncode}")
        self.passed = [check["check"] for check in checks if check["result"] == "passed"]
        # On a busy machine, any agent may be slow.
        wrong = [check for check in checks if check["result"] in ("failed", "warning") and "half of their" not in check["check"]]
        self.complaints = [f"{check['result']}: {check['check']}" for check in wrong]
        self.text = f"{agent}: {wrong}"


def agents_under_test(suite):
    with suite.laboratory(1, start=False) as lab, concurrent.futures.ThreadPoolExecutor(32) as pool:
        if lab.loopback or not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/nginx"):
            suite.skip("the agent tester", "it needs a node with its own /srv, and resource-agents")
            return
        install(lab, "slow-server", (INPUTS / "slow-server").read_text())
        template = (INPUTS / "planted-agent").read_text()
        for bug in PLANTED:
            install(lab, bug, template.replace("BUG=@BUG@", f"BUG={bug}"))
        install(lab, "respawn", template.replace("BUG=@BUG@", "BUG=stopearly").replace('name="$BUG"', 'name="respawn"')
                .replace("monitor) mon", "monitor) [ ! -f $P ] || start; mon"))
        install(lab, "check", "#!/bin/sh\n")
        install(lab, "nginx.conf", NGINX)
        install(lab, "link", re.search(r"```python\n(.*?)```", (ROOT / "docs/guide/writing-agents.md").read_text(), re.S)[1])
        # They mostly wait. Running together, they also show that each kills and hides nothing of the others'.
        planted = {bug: pool.submit(Report, lab, f"/srv/{bug}") for bug in PLANTED}
        own = [pool.submit(Report, lab, f"ocf:systole:{name}", parameters) for name, parameters in OWN.items()]
        python = pool.submit(Report, lab, "/srv/link", "link=/srv/job target=/etc/hostname")
        dummy = pool.submit(Report, lab, "ocf:heartbeat:Dummy", "state=/run/debian-dummy")
        nginx = pool.submit(Report, lab, "ocf:heartbeat:nginx", "configfile=/srv/nginx.conf status10url=http://127.0.0.1:8080/")
        respawn = pool.submit(Report, lab, "/srv/respawn")
        for bug, check in PLANTED.items():
            with suite.step(f"planted-agent as {bug}: {check or 'no complaint'}"):
                report = planted[bug].result()
                expect(report.complaints[:1] == ([check] if check else []), report.text)
                expect(check or CRASH in report.passed, f"it was not killed: {report.passed}")
        with suite.step("our agents, the guide's in Python and Debian's Dummy pass"):
            for report in (future.result() for future in (*own, python, dummy)):
                expect(not report.complaints and "no process is left after stop" in report.passed, report.text)
        with suite.step("an agent whose monitor replaces the killed process is only warned"):
            report = respawn.result()
            expect(report.complaints == ["warning: monitor notices that the service was killed",
                                         "warning: stop waits until the service has ended"], report.text)
        with suite.step("Debian's nginx agent recovers from a crash"):
            report = nginx.result()
            expect(CRASH in report.passed and not report.complaints, report.text)
        with suite.step("no program stays hidden"):
            said = lab.exec("n1", "sh", "-c", "ls /srv/slow-server /usr/sbin/nginx && ! grep ' /usr/sbin' /proc/mounts")
            expect(said.returncode == 0, said.stdout + said.stderr)


def tracing_by_hand(suite):
    with suite.laboratory(1, start=False) as lab:
        if lab.loopback or not os.path.exists("/usr/lib/ocf/resource.d/heartbeat/Dummy"):
            suite.skip("tracing", "it needs a node with its own /srv, and resource-agents")
            return

        def run(*words):
            return lab.exec("n1", "env", "CIB_file=/srv/cib.xml", *words)

        lab.exec("n1", "sh", "-c", "cibadmin --empty >/srv/cib.xml", check=True)
        run("crm", "-F", "configure", "primitive", "d", "ocf:heartbeat:Dummy", "params", "state=/srv/d", "password=hunter99")
        with suite.step("crm_resource shows the agent's commands with -VV, without a password, and not with -V"):
            said = run("crm_resource", "-r", "d", "--force-start", "-VV")
            expect(said.returncode == 0 and said.stdout == "Operation force-start for d (ocf:heartbeat:Dummy) returned 0 (ok)\n",
                   said.stdout + said.stderr)
            expect("+ touch /srv/d\n" in said.stderr and "hunter99" not in said.stderr, said.stderr)
            said = run("crm_resource", "-r", "d", "--force-stop", "-V")
            expect(said.returncode == 0 and "+ " not in said.stderr, said.stderr)
        with suite.step("the trace is not taken for an exit reason"):
            said = run("crm_resource", "-r", "d", "--force-start", "-VV", "--output-as=xml")
            expect(said.returncode == 0 and "+ exit 0" in said.stdout and "reason=" not in said.stdout, said.stdout)
        with suite.step("systole agent test refuses on a node that cannot ask its cluster"):
            said = run("systole", "agent", "test", "ocf:heartbeat:Dummy")
            expect(said.returncode != 0 and "cannot ask whether the resource runs elsewhere" in said.stderr, said.stderr)
        with suite.step("with --force it runs, and shows the commands too"):
            said = run("systole", "agent", "test", "ocf:heartbeat:Dummy", "--force", "-VV", "-o", "state=/srv/t")
            expect(said.returncode == 0 and "+ touch /srv/t\n" in said.stderr, said.stdout + said.stderr)


if __name__ == "__main__":
    main("agent-tester", agents_under_test, tracing_by_hand)
