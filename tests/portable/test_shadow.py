#!/usr/bin/env python3
"""Logins to the console where /etc/shadow has the mode 000, as on RHEL: a virtual machine with real PAM and the real unit."""
import json
import os
import pathlib
import re
import shutil
import subprocess

from lab.harness import LabError, binaries, expect, main, wait_for
from lab.paths import ROOT

PATIENCE = 240  # Seconds. Guests are slow, and slower on a busy machine.
SHARE = "/run/vmlab/share"
PASSWORD = "right-password"
READ_SEARCH = 1 << 2  # CAP_DAC_READ_SEARCH
REFUSED = {"locked": "the account of locked is locked", "expired": "PAM refused the account of expired",
           "aged": "PAM refused the account of aged", "outsider": "outsider is not a member of haclient"}
PREPARE = f"""
mount --make-rshared /  # systemd leaves this out if it finds the marks of a container in the root.
install -D {SHARE}/systole-web /opt/bin/systole-web
cp {SHARE}/systole-web.service /etc/systemd/system/
cp {SHARE}/redhat /etc/pam.d/systole-web
getent group haclient || groupadd --system haclient
getent passwd hacluster || useradd --system --gid haclient hacluster
hash=$(openssl passwd -6 {PASSWORD})
for name in alice locked expired aged; do useradd --groups haclient --password "$hash" $name; done
useradd --password "$hash" outsider
passwd --lock locked; chage --expiredate 1 expired; chage --lastday 1 --maxdays 1 aged
chown root:root /etc/shadow /usr/sbin/unix_chkpwd; chmod 0 /etc/shadow; chmod 4755 /usr/sbin/unix_chkpwd
install -d /run/faillock
systemctl daemon-reload
"""
STACKS = {
    "pam_unix between pam_faillock's rules": """
auth     required    pam_env.so
auth     required    pam_faillock.so preauth silent
auth     sufficient  pam_unix.so nullok
auth     required    pam_faillock.so authfail
auth     required    pam_deny.so
account  required    pam_faillock.so
account  required    pam_unix.so
""",
    # Some releases of pam_unix never read the file themselves. Debian 12's does, so this runs its program in the same way.
    "unix_chkpwd": """
auth required pam_exec.so expose_authtok /bin/sh -c [{ cat; printf '\\0'; } | /usr/sbin/unix_chkpwd "$PAM_USER" nonull]
account required pam_unix.so
""",
}


class Guest:
    def __init__(self):
        name = f"shadow{os.getpid()}"
        self.command = [str(ROOT / "tests" / "testbeds" / "vmlab"), "--lab", name]
        self.share = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), name, "share")

    def vmlab(self, *words):
        result = subprocess.run([*self.command, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True, timeout=2 * PATIENCE)
        if result.returncode != 0:
            raise LabError(f"{words[-1]}\nexited with {result.returncode}:\n{result.stdout[-3000:]}")
        return result.stdout.strip()

    def shell(self, script):
        return self.vmlab("exec", "n1", "--", "bash", "-ec", script)

    def boot(self):
        self.vmlab("up", "1", "--systemd", "--mem", "512M", "--timeout", str(PATIENCE))
        unit = (ROOT / "packaging/systemd/systole-web.service.in").read_text()
        for name, value in (("PROGRAMS", "/opt/bin"), ("ENVIRONMENT", "/etc/sysconfig"), ("LOCALSTATEDIR", "/var")):
            unit = unit.replace(f"@{name}@", value)
        (self.share / "systole-web.service").write_text(unit)
        shutil.copy(f"{binaries()}/systole-web", self.share)
        shutil.copy(ROOT / "packaging/pam/redhat", self.share)
        self.shell(PREPARE)

    def restart(self):
        self.shell("systemctl restart systole-web")
        wait_for(lambda: "Listening on" in self.log(), PATIENCE, "the console", every=0.5, last=self.log)

    def log(self):
        return self.shell("journalctl --sync; journalctl -o cat "
                          "_SYSTEMD_INVOCATION_ID=$(systemctl show --value --property=InvocationID systole-web)")

    def status(self, path, options=""):
        url = f"http://127.0.0.1:7630/api/v1/{path}"
        return int(self.shell(f"curl -s --noproxy '*' -o /dev/null -w '%{{http_code}}' {options} {url}"))

    def log_in(self, user, password=PASSWORD):
        body = json.dumps({"user": user, "password": password})
        return self.status("login", f"-c /run/cookie.{user} -H 'Content-Type: application/json' -d '{body}'")

    def processes(self):
        """The lines of /proc/PID/status: of the server, and of its login helper."""
        server = self.shell("systemctl show --value --property=MainPID systole-web")
        helper = self.shell(f"pgrep --parent {server}")
        return [dict(re.findall(r"^(\w+):\s*(.*)$", self.shell(f"cat /proc/{pid}/status"), re.M)) for pid in (server, helper)]


def capabilities(status):
    return [int(status[name], 16) for name in ("CapEff", "CapPrm", "CapInh", "CapAmb")]


def logins(suite, guest):
    for stack, rules in STACKS.items():
        guest.shell(f"cat >/etc/pam.d/password-auth <<'END'{rules}END")
        with suite.step(f"with {stack}, the right password is accepted and a wrong one is not"):
            guest.restart()
            expect(guest.log_in("alice", "wrong") == 401, guest.log())
            expect(guest.log_in("alice") == 200 and "cannot log in" not in guest.log(), guest.log())
        with suite.step("a locked account, an expired one, an expired password and an account outside haclient are refused"):
            for user, reason in REFUSED.items():
                expect(guest.log_in(user) == 401 and reason in guest.log(), f"{user}: {guest.log()}")
    with suite.step("under the unit's filter, the server has no capability, and its helper only the one to read"):
        server, helper = guest.processes()
        for status in (server, helper):
            expect("0" not in f"{status['Uid']} {status['Gid']} {status['Groups']}".split(), status)
            expect((status["NoNewPrivs"], status["Seccomp"]) == ("1", "2"), status)
        expect(capabilities(server) == [0] * 4 and capabilities(helper) == [READ_SEARCH] * 4, (server, helper))
    with suite.step("a session ends when its account is locked"):
        expect(guest.status("session", "-b /run/cookie.alice") == 200, "there is no session")
        guest.shell("passwd --lock alice; [ $(stat -c %a /etc/shadow) = 0 ]")
        wait_for(lambda: guest.status("session", "-b /run/cookie.alice") == 401, 30, "the session's end", every=0.5)
        guest.shell("passwd --unlock alice")
    with suite.step("where a group may read the file, the helper has no capability either"):
        guest.shell("chgrp shadow /etc/shadow; chmod 640 /etc/shadow")
        guest.restart()
        expect(all(capabilities(status) == [0] * 4 for status in guest.processes()), guest.processes())
        expect(guest.log_in("alice") == 200, guest.log())
    with suite.step("a unit that withholds the capability gets a warning, and refuses the login"):
        guest.shell("chgrp root /etc/shadow; chmod 0 /etc/shadow\n"
                    "sed -i 's/ CAP_DAC_READ_SEARCH$//' /etc/systemd/system/systole-web.service; systemctl daemon-reload")
        guest.restart()
        expect(guest.log_in("alice") == 401 and "Local accounts cannot log in" in guest.log(), guest.log())


def unreadable_shadow(suite):
    if os.geteuid() != 0:
        return suite.skip("logins with an /etc/shadow of mode 000", "virtual machines need root")
    guest = Guest()
    try:
        guest.boot()
        logins(suite, guest)
    finally:
        guest.vmlab("down")


if __name__ == "__main__":
    main("shadow", unreadable_shadow)
