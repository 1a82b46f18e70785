#!/usr/bin/env python3
"""The rules of the SELinux module, linked with Debian 13's whole policy and with stand-ins for Red Hat's types. None is loaded."""
import os
import pathlib

import shipped
from lab import packages
from lab.harness import expect, main
from selinux_guests import RED_HAT_TYPES, in_root

PREPARE = """
cd /root; [ ! -d modules ] || exit 0
apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends bzip2 policycoreutils secilc setools
apt-get download selinux-policy-default; dpkg --extract selinux-policy-default_*.deb policy
mkdir -p converted
for module in policy/usr/share/selinux/default/*.pp.bz2; do
  bzcat $module | /usr/libexec/selinux/hll/pp >converted/$(basename $module .pp.bz2).cil
done
mv converted modules
"""
# What a program needs to follow a link in /run/systole/sbin, and to reach the socket.
LINK = {"cluster_var_run_t:dir": "search", "cluster_var_run_t:lnk_file": "read"}
SOCKET = {"cluster_var_run_t:dir": "search", "cluster_var_run_t:sock_file": "write", "cluster_t:unix_stream_socket": "connectto"}


class Policy:
    """Debian's modules but those in `without`, the CIL text `added`, and our module."""

    def __init__(self, root, without=(), added=""):
        self.root = root
        module = (shipped.ROOT / "packaging/selinux/systole.cil.in").read_text().replace("@PROGRAMS@", "/usr/lib/systole/bin")
        (root / "root/systole.cil").write_text(module.replace("@LOCALSTATEDIR@", "/var"))
        (root / "root/added.cil").write_text(added)
        # These are semodule's settings on Debian.
        in_root(root, "cd /root; secilc --multiple-decls --disable-neverallow -o linked -f contexts added.cil systole.cil "
                      f"$(ls modules/* | grep -vE '/({'|'.join(without)})[.]cil')")

    def labels(self, path, name):
        lines = (self.root / "root/contexts").read_text().splitlines()
        return any(line.startswith(f"{path}\t") and f":{name}:" in line for line in lines)

    def lacks(self, domain, needed):
        """Those of the `needed` permissions that no rule gives unconditionally."""
        lines = in_root(self.root, f"sesearch -A -s {domain} /root/linked").stdout.splitlines()
        found = [line.removesuffix(";").split() for line in lines if line.endswith(";")]
        return {target for target, right in needed.items() if not any(rule[2] == target and right in rule for rule in found)}


def rules(suite):
    if os.geteuid() != 0:
        return suite.skip("the SELinux module", "its Debian needs root")
    root, daemon = pathlib.Path(packages.cache_directory()).with_name("selinux-tools-root"), "/usr/lib/systole/bin/systoled"
    in_root(root, PREPARE)
    with suite.step("with Debian's policy, the daemon gets a domain of its own"):
        expect(Policy(root).labels(daemon, "systole_exec_t"), "the block for the reference policy was dropped")
    with suite.step("with Red Hat's types, DRBD can follow our links and reach the socket, also without the type of DLM"):
        policy = Policy(root, ["pacemaker"], RED_HAT_TYPES)
        expect(policy.labels(daemon, "cluster_exec_t"), "the block for Red Hat's policy was dropped")
        expect(not (lacking := policy.lacks("drbd_t", LINK | SOCKET)), lacking)
    with suite.step("a web server gets none of that"):
        expect((lacking := policy.lacks("httpd_t", LINK | SOCKET)) == set(LINK | SOCKET), lacking)
    with suite.step("DLM can reach the socket, also without the type of DRBD"):
        policy = Policy(root, ["pacemaker", "drbd"], RED_HAT_TYPES + "(type dlm_controld_t)")
        expect(policy.labels(daemon, "cluster_exec_t"), "the block for Red Hat's policy was dropped")
        expect(not (lacking := policy.lacks("dlm_controld_t", SOCKET)), lacking)


if __name__ == "__main__":
    main("selinux-module", rules, needs_programs=False)
