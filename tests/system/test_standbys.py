#!/usr/bin/env python3
"""The examination of standbys: what it finds on real nodes, what it leaves out, and who uses the result."""
import json
import os
import time

from lab.cluster_view import FENCING, wait_for
from lab.harness import expect, main
from lab.roll.bed import ADDRESS, bed

# It ends at once without its configuration, and makes its own files.
PROGRAM = """#!/srv/shell
grep -q good "$2" || exit 1
mkdir -p "$6"; echo $$ >"$4"; uname -n >/srv/shop/made.txt
exec sleep 1000
"""
ARGUMENTS = "-f /srv/shop/app.cfg --pidfile /srv/shop/app.pid --data /srv/shop/rows /srv/shop/made.txt main.py /srv/logs/app.log"
APP = (f'primitive app ocf:systole:Process params command=/srv/shop/run arguments="{ARGUMENTS}" user=shop '
       "directory=/srv/shop start_wait=300ms op monitor interval=5s")
INSTALL = """echo shop:x:4001:4001::/:/bin/false >>/etc/passwd; ln -s /bin/sh /srv/shell; install -d -o shop /srv/logs /srv/queue
cd /srv/shop; chown shop .; touch main.py library.py /srv/shop.pem
mkdir /srv/sites; echo certificate /srv/shop.pem >/srv/site; ln -s ../site /srv/sites/a.conf; uname -n >/srv/sites/off
printf 'good\\ninclude /srv/sites/*.conf\\ndir /srv/queue\\n' >app.cfg"""
AGENT = """#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="Picky"><parameters><parameter name="config"><content type="string"/></parameter>
  <parameter name="key" private="1"><content type="string"/></parameter>
  </parameters><actions><action name="start"/><action name="validate-all"/></actions></resource-agent>' ;;
start) touch $state; [ -e "$OCF_RESKEY_config" ] || uname -n >"$OCF_RESKEY_config" ;;
stop) rm -f $state ;;
monitor) [ -e $state ] || exit 7 ;;
validate-all) echo $OCF_RESOURCE_INSTANCE >>/srv/validated
  [ -e /srv/unlicensed ] || exit 0
  printf 'ocf-exit-reason:the licence %s has ended\\nline 1: hunter2\\n' "$OCF_RESKEY_key" >&2; exit 5 ;;
esac
"""


def health(site, node="n1", *options):
    said = site.lab.exec(node, "crm", "cluster", "health", "--output-as=json", *options).stdout
    return [(each["grade"], each["kind"], each["text"]) for each in json.loads(said)["findings"]
            if each["kind"] in ("not-ready", "file-differs")]


def verdicts(site, *resources):
    said = site.lab.exec("n1", "crm", "cluster", "examine", "--output-as=json", *resources).stdout
    return {(each["resource"], each["node"]): each["verdict"] for each in json.loads(said)["standbys"]}


def files(suite, site):
    says = site.says
    with suite.step("what a service makes itself gives no finding"):
        expect(health(site) == [], f"health has {health(site)}")
        says("n2", "crm cluster examine", "address on n2: ready", "validate-all is not run without address")
        says("n1", "crm cluster health --ignore=poor-link,slow-token,disk-full || true", "nothing was found missing on n2, n3")
    with suite.step("each missing thing makes the node not ready, and its return ends that at once"):
        for harm, cure, said in (
                ("mv /srv/shop/app.cfg /srv/away", "mv /srv/away /srv/shop/app.cfg", "/srv/shop/app.cfg is missing"),
                ("mv /srv/shop/run /srv/away", "mv /srv/away /srv/shop/run", "/srv/shop/run is missing"),
                ("chmod 744 /srv/shop/run", "chmod 755 /srv/shop/run", "/srv/shop/run is not executable for its user"),
                ("mv /srv/shell /srv/away", "mv /srv/away /srv/shell", "/srv/shell is missing"),
                ("mv /srv/shop/main.py /srv/away", "mv /srv/away /srv/shop/main.py", "/srv/shop/main.py is missing"),
                ("mv /srv/shop.pem /srv/away", "mv /srv/away /srv/shop.pem", "/srv/shop.pem is missing"),
                ("mount --bind -o ro /srv/queue /srv/queue", "umount /srv/queue",
                 "/srv/queue is on a file system that is read-only"),
                ("mv /srv/logs /srv/away", "mv /srv/away /srv/logs", "/srv/logs is missing"),
                ("cp /etc/passwd /srv; grep -v ^shop: /srv/passwd >/etc/passwd", "cat /srv/passwd >/etc/passwd",
                 "the user shop is missing")):
            says("n2", harm)
            expect(("note", "not-ready", f"app has a standby that is not ready: on n2, {said}") in health(site, "n3"),
                   f"after {harm}: {site.lab.exec('n1', 'crm', 'cluster', 'examine').stdout}")
            says("n2", cure)
            expect(health(site) == [], f"health has {health(site)}")
    with suite.step("another content, owner or mode is a note and a doubt, and shows nothing of the file"):
        for harm, said in (("echo good hunter2 >", "has another content than on n1"),
                           ("chown shop", "belongs to shop:root, and on n1 to root:root"),
                           ("chmod 600", "has the mode 0600, and on n1 0644")):
            says("n2", f"{harm} /srv/shop/app.cfg")
            expect(health(site) == [("note", "file-differs", f"app may work differently on n2: /srv/shop/app.cfg {said}")],
                   f"health has {health(site)}")
            says("n1", "crm whatif n1 dies", f"app works on n2, although /srv/shop/app.cfg {said}", "runs again")
            expect("hunter2" not in says("n1", "crm cluster examine", "diff '/srv/shop/app.cfg'"), "it is shown")
            says("n1", "crm cluster copy /srv/shop/app.cfg n2")
    with suite.step("so are the code in its directory, and what its configuration mentions"):
        says("n3", "echo 1 | tee /srv/shop/library.py /srv/shop.pem; chown root /srv/queue; echo >>/srv/site")
        says("n1", "crm cluster examine app", "library.py has another content", "shop.pem has another content",
             "/srv/queue belongs to root:root, and on n1 to shop:root", "with chown", "a.conf has another content")
        says("n3", ": | tee /srv/shop/library.py /srv/shop.pem; chown shop /srv/queue; sed -i 2d /srv/site")
        says("n1", "crm cluster copy /srv/shop.pem n1", "name another one", code=1)
    with suite.step("examine-files adds a directory, and exempts a part of it"):
        says("n1", "mkdir /srv/conf.d; cd /srv/conf.d; echo 1 >a.conf; echo 1 >local-1.conf; crm cluster copy /srv/conf.d")
        says("n1", "cd /srv/conf.d; echo 2 | tee local-1.conf b.conf a.conf~; "
                   "crm resource meta app set examine-files '/srv/conf.d !/srv/conf.d/local-* oops'")
        expect([text for _, _, text in health(site)] ==
               [f"app may work differently on {node}: /srv/conf.d/b.conf is missing" for node in ("n2", "n3")], f"{health(site)}")
        says("n1", "crm cluster examine app", "examine-files has oops, which is no absolute path")
        says("n1", "crm resource meta app delete examine-files")


def predictions(suite, site):
    says = site.says
    with suite.step("what-if and a move know that the start will fail, and that the service then goes on to a ready node"):
        says("n2", "mv /srv/shop/app.cfg /srv/away")
        says("n1", "crm whatif n1 dies", "app cannot start on n2", "n1 -> n3", "runs again")
        says("n1", "crm cluster roll --check --ignore=poor-link,slow-token,disk-full", "app will fail to start on n2", code=1)
    with suite.step("health fails when no node is ready, and the daemon finds that unasked"):
        says("n3", "mv /srv/shop/run /srv/away; crm resource meta app set priority 1")
        wait_for(lambda: [grade for grade, _, _ in health(site, "n2", "--skip=failover")] == ["wrong"] * 2, 40, "two findings", 1)
        says("n1", "crm whatif n1 dies", "does not survive")
    with suite.step("the property switches it off"):
        says("n1", "crm configure property examine-standbys=false")
        expect(health(site) == [], f"health has {health(site)}")
        says("n1", "crm cluster examine", "switched off", code=1)
        says("n1", "crm configure property examine-standbys=true")
    with suite.step("a standby is warned of what has broken a moment ago, and the prediction comes true"):
        says("n3", "mv /srv/away /srv/shop/run")
        expect(verdicts(site, "app")["app", "n3"] == "partly examined", f"{verdicts(site)}")
        says("n3", "mv /srv/shop/run /srv/away")
        says("n1", "crm node standby n1", "app will fail to start on n3: /srv/shop/run is missing",
             "app will be stopped by this change: the start of app is expected to fail on n2, n3")
        site.wait("n1", lambda view: len(view.failures) == 2, 60, "two failed starts")
        says("n1", "crm node online n1")
        site.wait_running("app", "n1", seconds=60)
        says("n1", "crm -w resource stop front")


def validation(suite, site):
    says = site.says
    for node in site.lab.names:
        site.lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/lab/Picky", input=AGENT, check=True)
    site.load("n1", "primitive picky ocf:lab:Picky params key=hunter2 config=/srv/identity",
              "location picky-home picky 100: n1", "location witness picky -inf: n3",
              "primitive disk ocf:heartbeat:Filesystem params device=none fstype=tmpfs directory=/srv/disk",
              "primitive user ocf:lab:Picky params config=/srv/disk/app.conf", "group stored disk user",
              "colocation together inf: stored picky")
    site.wait_running("user", "n1", seconds=60)
    with suite.step("a banned node is no standby, and nothing is validated or missed behind the cluster's storage"):
        says("n1", "echo good >/srv/disk/app.conf")
        site.idle("n1")
        found = verdicts(site, "picky", "stored")
        expect(found["picky", "n2"] == found["user", "n2"] == "partly examined" and len(found) == 3, f"{found}")
        expect("user" not in says("n2", "cat /srv/validated"), "it was validated without its storage")
        says("n3", "test ! -e /srv/validated")
    with suite.step("a file that the agent has made at its first start stays its own"):
        says("n1", "crm resource restart picky")
        says("n1", "crm cluster examine picky", "/srv/identity is missing, but the service may create it")
    with suite.step("a failed validation counts only if it passes where the service runs"):
        says("n2", "touch /srv/unlicensed")
        said = says("n1", "crm cluster examine picky", "validate-all fails: the licence ", "has ended", code=1)
        expect("hunter2" not in said, "the agent's output is shown")
        says("n1", "touch /srv/unlicensed; crm cluster examine picky", "has not passed on n1 either")
    with suite.step("a resource in maintenance is not validated, and neither is one that has not changed"):
        says("n1", "rm /srv/unlicensed")
        says("n2", "rm /srv/unlicensed; crm cluster examine picky; : >/srv/validated; crm cluster health >/dev/null; "
                   "crm resource maintenance picky on; crm cluster examine picky", "in maintenance")
        time.sleep(3)
        expect(says("n2", "cat /srv/validated") == "", "it was validated")


def standbys(suite):
    with bed(suite, 3) as site:
        for node in site.lab.names:
            site.says(node, "mkdir /srv/shop")
            site.lab.write(node, "/srv/shop/run", PROGRAM, 0o755)
            site.says(node, INSTALL)
        site.load("n1", FENCING.format(nodes="n1 n2 n3"), APP, "group front address app",
                  f"primitive address ocf:systole:IPaddr2 params ip={ADDRESS} cidr_netmask=24",
                  "location first front 100: n1", "location second front 50: n2")
        site.wait_running("app", "n1", seconds=60)
        site.idle("n1")
        files(suite, site)
        predictions(suite, site)
        validation(suite, site)


def without_root(suite):
    suite.skip("standbys", "sshd needs root")


if __name__ == "__main__":
    main("standbys", *((standbys,) if os.geteuid() == 0 else (without_root,)))
