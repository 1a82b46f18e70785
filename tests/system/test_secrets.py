#!/usr/bin/env python3
"""A member that joins gets the secrets and the key for remote nodes, with real daemons."""
import hashlib
import shutil

from lab.fencing.switch_lab import PASSWORD, SECRETS, switch_lab
from lab.harness import expect, files, main, wait_for

KEY = "/etc/corosync/keys/remote"
DAEMON = ["/usr/bin/env", f"PCMK_authkey_location={KEY}", f"{files.LAB_BIN}/systoled"]


def shell(site, node, command):
    return site.lab.exec(node, "sh", "-ec", command, check=True).stdout


def plant(site, node, resource, value):
    """As Pacemaker's cibsecret writes it."""
    folder = f"{SECRETS}/{resource}"
    shell(site, node, f"umask 077; mkdir -p {folder}; echo '{value}' >{folder}/fake; "
                      f"echo {hashlib.md5(value.encode()).hexdigest()} >{folder}/fake.sign")


def rejoin(site, node):
    site.lab.start(node)
    site.wait_online(*site.lab.names, seconds=60)
    site.idle("n1")


def joining_members(suite):
    with switch_lab(suite, daemon=DAEMON, token=4000) as site:
        lab = site.lab
        with suite.step("secrets without a history and the key reach a member when the configuration begins to use them"):
            site.install_guarded()
            for node in ("n1", "n2"):
                shell(site, node, f"install -d /etc/corosync/keys; echo 0123456789abcdef-ours >{KEY}")
                for resource in ("app", "gone"):
                    plant(site, node, resource, "first-value")
            site.load("n1", "property stonith-enabled=false",
                      "primitive app ocf:test:guarded params fake=lrm:// meta target-role=Stopped",
                      "primitive gone ocf:test:guarded params fake=lrm:// meta target-role=Stopped",
                      "primitive far ocf:pacemaker:remote params server=127.0.0.1 meta target-role=Stopped",
                      "location on-n3 app resource-discovery=exclusive inf: n3")
            wait_for(lambda: lab.log("n3").count("from another member") == 3, 30, "two secrets and the key on n3")
            expect(shell(site, "n3", f"cat {SECRETS}/gone/fake {KEY}") == "first-value\n0123456789abcdef-ours\n", "other values")
        with suite.step("a resource that could not start for lack of its secret starts when that arrives"):
            site.load("n1", "primitive late ocf:test:guarded params fake=lrm://",
                      "location late-n3 late resource-discovery=exclusive inf: n3")
            site.idle("n1")
            expect(not site.view("n1").running_on("late"), site.text("n1"))
            lab.stop("n2")
            for node in ("n1", "n2"):
                plant(site, node, "late", PASSWORD)
            rejoin(site, "n2")
            site.wait_running("late", "n3")
        with suite.step("a member that was down gets the new value before its first start, and loses a deleted secret"):
            lab.stop("n3")
            site.crm("n1", "resource", "secret", "app", "set", "fake", PASSWORD)
            site.crm("n1", "resource", "secret", "gone", "delete", "fake")
            site.crm("n1", "resource", "start", "app")
            rejoin(site, "n3")
            site.wait_running("app", "n3")
            expect("is bad" not in lab.log("n3"), "app was started with the old value")
            expect(lab.exec("n3", "grep", "-r", "first-value", SECRETS).returncode == 1, "n3 still has an old value")
        with suite.step("the secret and the key of a reused host give way to the cluster's, and are kept"):
            lab.stop("n2")
            shell(site, "n2", f"rm -r {SECRETS}; echo 0123456789abcdef-theirs >{KEY}")
            plant(site, "n2", "app", "their-value")
            rejoin(site, "n2")
            found = shell(site, "n2", f"cat {SECRETS}/app/fake {SECRETS}/.set-aside/app/fake {KEY} {KEY}.set-aside")
            expect(found == f"{PASSWORD}\ntheir-value\n0123456789abcdef-ours\n0123456789abcdef-theirs\n", found)
            said = site.run("n2", "crm", "cluster", "health")[1]
            expect("ok     secrets" in said and "ok     keys" in said, said)
        with suite.step("no value and no hash of one is in a journal, a log or a saved input"):
            marks = [field.split("=")[0] for field in shell(site, "n3", f"cat {SECRETS}/.replaced/*/fake").split() if "=" in field]
            expect(len(marks) == 2, marks)
            for text in (PASSWORD, "first-value", "abcdef-ours", hashlib.md5(PASSWORD.encode()).hexdigest(), *marks):
                expect(not site.traces(text), f"{text} is in {site.traces(text)}")
        with suite.step("of two values that may both be right none is chosen, and health names the command that ends that"):
            plant(site, "n1", "app", "by-hand")
            lab.stop("n2")
            rejoin(site, "n2")
            code, said = site.run("n2", "crm", "cluster", "health")
            expect(code == 1 and "crm resource secret app set fake" in said, said)
            expect([shell(site, node, f"cat {SECRETS}/app/fake") for node in ("n1", "n3")] == ["by-hand\n", PASSWORD + "\n"],
                   "changed")
        with suite.step("a mistyped name gets a warning"):
            said = site.run("n1", "crm", "resource", "secret", "gone", "set", "faek", "x")[1]
            expect("WARNING" in said and "faek" in said, said)


def unencrypted_corosync(suite):
    if not shutil.which("corosync", path="/usr/sbin:/usr/bin"):
        suite.skip("secrets over a Corosync that does not encrypt", "the package corosync is not installed")
        return
    with switch_lab(suite, count=2, daemon=DAEMON, token=4000, provider="corosync",
                    options={"totem.crypto_cipher": "none"}) as site:
        with suite.step("no secret is sent over a Corosync that does not encrypt, and health names the command that copies it"):
            site.install_guarded()
            plant(site, "n1", "app", PASSWORD)
            site.load("n1", "property stonith-enabled=false", "primitive app ocf:test:guarded params fake=lrm://")
            site.wait_running("app", "n1")
            site.lab.stop("n2")
            rejoin(site, "n2")
            code, said = site.run("n2", "crm", "cluster", "health")
            expect(code == 1 and "WRONG  secrets  n2" in said and "| ssh n2 tar -xP" in said, said)


if __name__ == "__main__":
    main("secrets", joining_members, unencrypted_corosync)
