#!/usr/bin/env python3
"""Systole as an administrator gets it: packages built from a clone, installed on virtual servers with systemd.

The packages of a commit are built once, and stay in build/commit-packages for the other scripts that install them.
SYSTOLE_PACKAGES=DIRECTORY uses the packages in that directory instead.
"""
import json
import os
import re
import shlex

from lab.examination import EXAMINE, expect_no_finding
from lab.guests.installation import build_packages, files_of, follow_readme, needs_root, page, scratch_directory
from lab.guests.servers import NETWORK, PATIENCE, run, servers
from lab.harness import expect, main, wait_for
from lab.paths import ROOT, TESTBEDS
from lab.scenarios.redis import promoted
from tools import doc_links


def installed_with(*wanted):
    """What apt would install on an empty system."""
    plan = run("apt-get", "install", "--simulate", "--install-recommends", "-o", "Dir::State::status=/dev/null",
               "-o", "Dir::Cache::pkgcache=", *wanted).stdout
    return set(re.findall(r"^Inst (\S+)", plan, re.M))


def packages(suite):
    with suite.step("the README's build command writes five packages"):
        built = build_packages()
    with suite.step("lintian finds no error"):
        run(TESTBEDS / "install-packages", "lintian", timeout=None)
        run("lintian", "--fail-on", "error", *built.values(), timeout=None)
    with suite.step("only systole-compat and systole-pacemaker take names that Pacemaker, Corosync or crmsh can have"):
        foreign = [path for name in ("systole", "systole-qnetd", "systole-remote") for path in files_of(built[name])
                   if "systole" not in path]
        expect(not foreign, f"not in Systole's own places: {foreign}")
        wanted = {f"/usr/sbin/{tool}" for tool in ("crm", "crm_mon", "cibadmin", "corosync-quorumtool", "corosync-keygen")}
        expect(wanted <= files_of(built["systole-compat"]), f"systole-compat lacks one of {wanted}")
        whole, part = ({path for path in files_of(built[name]) if "/sbin/" in path}
                       for name in ("systole-compat", "systole-pacemaker"))
        expect(part == {path for path in whole if "corosync" not in path}, f"systole-pacemaker has {part}")
    with suite.step("on an empty system, the packages and Debian's agents bring neither Pacemaker nor Corosync"):
        installed = installed_with(built["systole"], "resource-agents", "fence-agents")
        expect({"systole", "resource-agents", "fence-agents"} <= installed, installed)
        expect(not [name for name in installed if name.startswith(("pacemaker", "corosync", "crmsh"))], installed)
    with suite.step("Pacemaker's names can be installed beside Corosync, DLM, a quorum device and booth"):
        for name, others in (("systole-pacemaker", {"corosync", "corosync-qdevice", "dlm-controld", "booth-pacemaker"}),
                             ("systole-compat", {"booth-pacemaker"})):
            installed = installed_with(built["systole"], built[name], *others)
            expect({name, *others} <= installed and "pacemaker" not in installed, installed)
    with suite.step("the copyright file names one licence"):
        root = scratch_directory()
        run("dpkg-deb", "--extract", built["systole"], root)
        text = (root / "usr/share/doc/systole/copyright").read_text()
        expect(set(re.findall(r"^License: (.*)", text, re.M)) == {"Apache-2.0"}, text)
    with suite.step("packaging has renamed or compressed no file that the manual links to"):
        links = [(page, name) for page in (root / "usr/share/doc/systole").rglob("*.md")
                 for name, _ in doc_links.LINK.findall(page.read_text()) if name]
        dangling = [f"{page.name}: {name}" for page, name in links if not (page.parent / name).exists()]
        expect(links and not dangling, dangling)


def another_prefix(suite):
    with suite.step("cmake --install with a prefix and DESTDIR gives an installation that finds its own agents"):
        root = scratch_directory()
        run("cmake", "--install", ROOT / "build" / "release", "--prefix", "/opt/ha", env=os.environ | {"DESTDIR": str(root)})
        expect(os.listdir(root) == ["opt"], f"files outside the prefix: {os.listdir(root)}")
        prefix = root / "opt" / "ha"
        info = run(prefix / "sbin" / "systole", "crm", "ra", "info", "ocf:systole:IPaddr2", env={"OCF_ROOT": str(root)}).stdout
        expect("cidr_netmask" in info, info)
        unit = (prefix / "lib/systemd/system/systole.service").read_text()
        expect("\nExecStart=/opt/ha/lib/systole/bin/systoled\n" in unit, unit)
        expect(not (prefix / "sbin" / "crm_mon").exists(), "Pacemaker's names were installed unasked")
        broken = [path for path in prefix.rglob("*") if not path.exists()]
        expect(not broken, f"broken links: {broken}")


def readme_web_server(suite):
    with servers(suite, 2, build_packages().values()) as lab:
        follow_readme(suite, lab)
        with suite.step("a client gets the page from one node, and nginx does not run on the other"):
            lab.shell("n1", f"crm_resource --wait --timeout={PATIENCE}s")
            view = lab.wait("n1", lambda v: v.online == lab.names and v.running_on("nginx") == v.running_on("address") != [],
                            "the group runs")
            holder = view.running_on("nginx")[0]
            survivor = lab.other(holder)
            wait_for(lambda: page(lab) == holder, PATIENCE, f"the page of {holder}", every=0.5)
            expect(lab.unit(survivor, "nginx", "ActiveState") == "inactive", f"nginx is not stopped on {survivor}")
            expect(not view.failures and not lab.power_requests(), f"failed: {view.failures}; fenced: {lab.power_requests()}")
        with suite.step("the examination of standbys finds nothing"):
            expect_no_finding(lab.shell("n1", EXAMINE, check=False), "address", "nginx")
        with suite.step("the holder is cut off and fenced by IPMI, and only then the other node serves the page"):
            lab.vmlab("cut", holder)
            wait_for(lambda: page(lab) == survivor, PATIENCE, f"the page of {survivor}", every=0.2)
            requests = lab.power_requests()
            expect((holder, "off") in requests, f"{holder} was not switched off: {requests}")
            expect(all(node == holder for node, _ in requests), f"{survivor} was fenced: {requests}")


def rebooted_nodes(suite):
    with servers(suite, 2, build_packages().values(), options=("--root-disk", "512M")) as lab:
        def serving(asked):
            view = lab.wait(asked, lambda v: v.online == lab.names and v.running_on("nginx"), "both are online, and nginx runs")
            wait_for(lambda: [page(lab)] == view.running_on("nginx"), PATIENCE, "the page", every=0.5)
            expect(not view.failures, f"failed: {view.failures}")
            return view.running_on("nginx")[0]

        follow_readme(suite, lab)
        with suite.step("a node that reboots hands its service over, is not fenced, and rejoins by itself"):
            lab.shell("n1", f"crm configure rsc_defaults resource-stickiness=100; crm_resource --wait --timeout={PATIENCE}s")
            holder = serving("n1")
            lab.shell(holder, "touch /run/first-boot")
            lab.shell(holder, "systemctl reboot", check=False)
            wait_for(lambda: lab.succeeds(holder, "test ! -e /run/first-boot"), PATIENCE, f"the boot of {holder}", every=1)
            expect(serving(holder) == lab.other(holder), "the service did not move")
            expect(not lab.power_requests(), f"fenced: {lab.power_requests()}")
        with suite.step("after a power cut of both, the cluster serves again, with the change that it acknowledged last"):
            lab.on_each(lab.names, "sync")  # For the page and the packages; the change must do without it.
            lab.shell("n1", "crm_attribute --name last-change --update kept")
            for action in ("kill", "start"):
                for name in lab.names:
                    lab.vmlab(action, name)
            serving("n1")
            expect(lab.output("n2", "crm_attribute --name last-change --query --quiet") == "kept", "the change is lost")


def remote_host(suite):
    with servers(suite, 2, [build_packages()[name] for name in ("systole", "systole-remote")]) as lab:
        with suite.step("add-remote sets up a host that has only the package systole-remote, and can be repeated"):
            lab.shell("n2", "dpkg -i systole-remote_*.deb")
            lab.shell("n1", "dpkg -i systole_*.deb; systole crm cluster init -y")
            lab.shell("n1", "systole crm configure property stonith-enabled=false")
            for _ in range(2):
                expect("n2 is online" in (said := lab.output("n1", "systole crm cluster add-remote -y n2")), said)
            expect(lab.unit("n2", "systole-remote", "UnitFileState") == "enabled", "the unit is not enabled")
        with suite.step("it runs a systemd unit and a primary"):
            lab.shell("n1", "systole crm configure load update - <<'END'\n"
                            "primitive web systemd:nginx op start timeout=100s\nlocation there web 100: n2\n"
                            "primitive db ocf:pacemaker:Stateful op start timeout=100s\nclone dbs db meta promotable=true\n"
                            "location lead dbs role=Promoted 100: n2\nEND")
            lab.wait("n1", lambda v: v.running_on("web") == ["n2"] == promoted(v), "both run on n2")
            expect(lab.unit("n2", "nginx", "ActiveState") == "active", "nginx does not run on n2")
        with suite.step("removing the package hands them over first"):
            lab.shell("n2", "dpkg -r systole-remote")
            expect(lab.unit("n2", "nginx", "ActiveState") == "inactive", "nginx still runs on n2")
            lab.wait("n1", lambda v: v.running_on("web") == ["n1"] == promoted(v), "both run on n1")


REDIS_CONF = "bind 0.0.0.0\nprotected-mode no\ndir /var/lib/redis\nlogfile /var/log/redis/cluster.log\n"
REDIS_CLUSTER = """
primitive fence-n1 stonith:fence_ipmilan params ip={n1} username=admin password=secret lanplus=1 cipher=3 pcmk_host_list=n1
primitive fence-n2 stonith:fence_ipmilan params ip={n2} username=admin password=secret lanplus=1 cipher=3 pcmk_host_list=n2
primitive redis ocf:heartbeat:redis op start timeout=120s op stop timeout=120s op promote timeout=120s op demote timeout=120s \
  op notify timeout=90s op monitor interval=15s timeout=120s op monitor interval=16s timeout=120s role=Promoted
clone redis-clone redis meta promotable=true notify=true
"""


def redis_without_pacemakers_tools(suite):
    with servers(suite, 2, [build_packages()["systole"]]) as lab:
        with suite.step("a cluster forms with the package systole alone"):
            lab.on_each(lab.names, "dpkg -i systole_*.deb; systemctl disable redis-server")
            # The guests start with this machine's files, and a log or dump of its redis would get in the way.
            lab.on_each(lab.names, f"rm -rf /var/log/redis/* /var/lib/redis/*; echo '{REDIS_CONF}' >/etc/redis/redis.conf")
            expect(not lab.succeeds("n1", "type crm_attribute || type crm_master || type crm_mon"), "Pacemaker's tools are there")
            lab.shell("n1", "systole crm cluster init -y -n data")
            lab.shell("n2", "systole crm cluster join -y -c n1")
        with suite.step("Debian's redis agent promotes one node, and the other replicates what is written there"):
            configuration = REDIS_CLUSTER.format(n1=lab.bmc("n1"), n2=lab.bmc("n2"))
            lab.shell("n1", f"systole crm configure load update - <<'END'\n{configuration}\nEND")
            primary = promoted(lab.wait("n1", promoted, "redis is promoted"))[0]
            replica = lab.other(primary)
            expect(lab.output(primary, "redis-cli set written before-failover") == "OK", "the primary refused the write")
            wait_for(lambda: lab.shell(replica, "redis-cli get written", check=False).stdout.strip() == "before-failover",
                     PATIENCE, f"the value on {replica}", every=1)
        with suite.step("after the primary has lost power, the new primary has the value and takes writes"):
            lab.vmlab("cut", primary)
            lab.vmlab("kill", primary)
            lab.wait(replica, lambda view: promoted(view) == [replica], f"redis is promoted on {replica}")
            expect(lab.output(replica, "redis-cli get written") == "before-failover", "the value is lost")
            expect(lab.output(replica, "redis-cli set written after-failover") == "OK", "the new primary refused the write")


SINGLE_NODE = """
sed -e '/two_node/d' -e 's/192.0.2./10.77.0./' /usr/share/doc/systole/examples/corosync.conf |
  perl -0pe 's/node \\{\\s+name: n2.*?\\}//s' >/etc/corosync/corosync.conf
systole-keygen
systemctl enable --now systole
systole crm cluster wait_for_startup 200s
mkdir /srv/data
systole crm configure load update - <<'END'
property stonith-enabled=false
primitive data ocf:heartbeat:Filesystem params device=data directory=/srv/data fstype=tmpfs \
  op start timeout=120s op stop timeout=120s
primitive worker ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options=3600 pidfile=/run/worker.pid \
  op start timeout=120s op stop timeout=120s
END
"""


def both_run(view):
    return view.running_on("data") == view.running_on("worker") == ["n1"]


def package_life_cycle(suite):
    built = build_packages()
    with servers(suite, 1, built.values(), keep_corosync=True) as lab:
        with suite.step("systole and systole-qnetd install beside Corosync, and neither is started or enabled"):
            lab.shell("n1", "dpkg -i systole_*.deb systole-qnetd_*.deb; dpkg --verify corosync; id systole-qnetd")
            for unit in ("systole", "systole-qnetd"):
                state = lab.unit("n1", unit, "ActiveState"), lab.unit("n1", unit, "UnitFileState")
                expect(state == ("inactive", "disabled"), f"{unit} is {state}")
        with suite.step("the arbitrator runs as its own user once it has certificates"):
            expect(not lab.succeeds("n1", "systemctl start systole-qnetd"), "it started without certificates")
            lab.shell("n1", "systole-qnetd --init; systemctl start systole-qnetd")
            wait_for(lambda: lab.succeeds("n1", "systole-qnetd-tool -s"), PATIENCE, "the arbitrator answers", every=0.5,
                     last=lambda: lab.log("n1", "systole-qnetd"))
            user = lab.output("n1", f"stat -c %U /proc/{lab.unit('n1', 'systole-qnetd', 'MainPID')}/")
            expect(user == "systole-qnetd", f"it runs as {user}")
        with suite.step("Systole does not start while a unit named pacemaker is active"):
            lab.shell("n1", "systemd-run --unit=pacemaker sleep 3600")
            expect(not lab.succeeds("n1", "systemctl start systole"), "it started")
            wait_for(lambda: "Pacemaker is running" in lab.log("n1", "systole"), PATIENCE, "the reason in the journal", every=0.5)
            lab.shell("n1", "systemctl stop systole; systemctl stop pacemaker; systemctl reset-failed")
        with suite.step("with the example configuration, agents below the unit mount for the whole host and start a daemon"):
            lab.shell("n1", SINGLE_NODE)
            lab.wait("n1", both_run, "both resources run")
            lab.shell("n1", "mountpoint /srv/data")
            daemon, worker = lab.unit("n1", "systole", "MainPID"), lab.output("n1", "cat /run/worker.pid")
        with suite.step("an upgrade restarts nothing, and says so"):
            said = lab.output("n1", "dpkg -i systole_*.deb")
            expect("was not restarted" in said, said)
            expect(lab.unit("n1", "systole", "MainPID") == daemon, "systoled was restarted")
        with suite.step("a killed systoled is restarted, and the agent's daemon survives"):
            lab.shell("n1", f"kill -9 {daemon}")
            wait_for(lambda: lab.unit("n1", "systole", "MainPID") not in (daemon, "0"), PATIENCE, "a new systoled", every=0.5)
            lab.wait("n1", both_run, "both resources are found running")
            expect(lab.output("n1", f"kill -0 {worker}; cat /run/worker.pid") == worker, "the agent's daemon was restarted")
        with suite.step("removal stops the resources and keeps the configuration for a new installation"):
            lab.shell("n1", "dpkg --remove systole systole-qnetd")
            expect(not lab.succeeds("n1", f"mountpoint /srv/data || kill -0 {worker}"), "a resource still runs")
            expect(lab.unit("n1", "systole-qnetd", "ActiveState") == "inactive", "the arbitrator still runs")
            lab.shell("n1", "dpkg -i systole_*.deb; systemctl start systole")
            lab.wait("n1", both_run, "both resources run again")
        with suite.step("purging deletes the CIB and leaves /etc/corosync"):
            lab.shell("n1", "dpkg --purge systole; test ! -e /var/lib/systole; test -s /etc/corosync/authkey")


CONSOLE = """
useradd --groups haclient alice
echo alice:right | chpasswd
install -d /etc/systole
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=n1 -addext subjectAltName=IP:10.77.0.11 \
  -out /etc/systole/web.crt -keyout /etc/systole/web.key
(umask 077; openssl rand -hex 32 >/etc/systole/metrics.token)
sed -i 's/^#SYSTOLE_WEB_OPTIONS/SYSTOLE_WEB_OPTIONS/' /etc/default/systole-web
systemctl enable --now systole-web
"""
CURL = "curl --silent --noproxy '*' --cacert /etc/systole/web.crt --cookie jar --cookie-jar jar"


def web_console_as_a_unit(suite):
    with servers(suite, 1, [build_packages()["systole"]]) as lab:
        def ask(path, *options):
            return lab.shell("n1", f"{CURL} {' '.join(options)} https://{NETWORK}11:7630/{path}", check=False).stdout

        def post(path, body, csrf=""):
            return json.loads(ask(f"api/v1/{path}", f"-H 'X-CSRF-Token: {csrf}'", "--json", shlex.quote(json.dumps(body))))

        with suite.step("the web console is off after the installation"):
            lab.shell("n1", "dpkg -i systole_*.deb; mkdir -p /etc/corosync")
            state = lab.unit("n1", "systole-web", "ActiveState"), lab.unit("n1", "systole-web", "UnitFileState")
            expect(state == ("inactive", "disabled"), state)
            lab.shell("n1", SINGLE_NODE)
        with suite.step("with the example options it serves TLS as hacluster, and checks a system password"):
            lab.shell("n1", CONSOLE)
            wait_for(lambda: "<html" in ask(""), PATIENCE, "the page", every=0.5, last=lambda: lab.log("n1", "systole-web"))
            user = lab.output("n1", f"ps -o user= -p {lab.unit('n1', 'systole-web', 'MainPID')}")
            expect(user == "hacluster", f"it runs as {user}")
            expect("error" in post("login", {"user": "alice", "password": "wrong"}), "a wrong password was accepted")
            session = post("login", {"user": "alice", "password": "right"})
            expect(session.get("user") == "alice", f"{session}\n{lab.log('n1', 'systole-web')}")
        with suite.step("inside the unit's sandbox it reads agents' metadata, creates a resource and serves metrics"):
            expect("cidr_netmask" in (agent := ask("api/v1/agent?name=ocf:heartbeat:IPaddr2")), agent)
            expect("lanplus" in (agent := ask("api/v1/agent?name=stonith:fence_ipmilan")), agent)
            create = {"action": "create", "resource": "app", "agent": "ocf:heartbeat:Dummy"}
            preview = post("preview", create, session["csrf"])
            expect("token" in preview, preview)
            post("confirm", create | {"token": preview["token"]}, session["csrf"])
            lab.wait("n1", lambda view: view.running_on("app") == ["n1"], "app runs")
            metrics = ask("metrics", '-H "Authorization: Bearer $(cat /etc/systole/metrics.token)"')
            expect("systole_up 1" in metrics, metrics)


if __name__ == "__main__":
    if os.geteuid() != 0:
        main("servers", needs_root)
    main("servers", packages, another_prefix, readme_web_server, rebooted_nodes, redis_without_pacemakers_tools,
         remote_host, package_life_cycle, web_console_as_a_unit, needs_programs=False)
