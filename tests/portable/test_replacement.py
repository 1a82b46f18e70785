#!/usr/bin/env python3
"""The packages replace Pacemaker's, and take nothing with them that the cluster or its tools need.

No RPM distribution is at hand, so dnf and zypper run on Debian 12. Stand-ins have the dependencies of RHEL 9's packages, and empty
files in the places of theirs.
"""
import shutil

import shipped
from lab.guests.debian_root import INSTALL, Debian
from lab.harness import expect, main

AGENTS, ALERTS = "/usr/lib/ocf/resource.d", "/usr/share/pacemaker/alerts"
UNITS = "/usr/lib/systemd/system"
SHIPPED = ("ClusterMon", "HealthIOWait", "HealthSMART", "ifspeed")
PCS = ("Requires: pcmk-cluster-manager {0}, pacemaker-cli {0}, (corosync >= 3.0 if pacemaker), "
       "(libknet1-plugins-all if corosync)")
# Name and version -> its dependencies, and its files.
STAND_INS = {
    "corosync 3.1.8": ("", ["/usr/sbin/corosync-quorumtool", "/usr/sbin/corosync-notifyd", f"{UNITS}/corosync.service"]),
    "pacemaker 2.1.7": ("Requires: pacemaker-cli = 2.1.7, corosync >= 3.1.1, resource-agents\n"
                        "Provides: pcmk-cluster-manager = 2.1.7, pacemaker-ticket-support = 2.0", [f"{UNITS}/pacemaker.service"]),
    "pacemaker-cli 2.1.7": ("Requires: pacemaker-libs = 2.1.7",
                            ["/usr/sbin/crm_mon", f"{ALERTS}/alert_snmp.sh.sample", f"{ALERTS}/alert_file.sh.sample",
                             "/usr/share/snmp/mibs/PCMK-MIB.txt", *(f"{AGENTS}/pacemaker/{name}" for name in (*SHIPPED, "o2cb"))]),
    "pacemaker-libs 2.1.7": ("Requires: pacemaker-schemas = 2.1.7\nProvides: libcib.so.27()(64bit)", []),
    "pacemaker-schemas 2.1.7": ("", ["/usr/share/pacemaker/pacemaker-3.9.rng"]),
    "ldirectord 4.10": ("", ["/usr/sbin/ldirectord", f"{AGENTS}/heartbeat/ldirectord", f"{UNITS}/ldirectord.service"]),
    "resource-agents 4.10": ("", []),
    "libknet1-plugins-all 1.28": ("", []),
    "pcs 0.11.7": (PCS.format(">= 2.1.0") + ", pacemaker-cli < 3.0.0", []),
    "pcs-next 0.12.0": (PCS.format(">= 3.0.0"), []),
    "sbd 1.5.2": ("Requires: libcib.so.27()(64bit)", []),
    "fence-agents-sbd 4.10": ("Requires: sbd", []),
    "fence-agents-all 4.10": ("Requires: fence-agents-sbd", []),
    "booth-site 1.1": ("Requires: pacemaker >= 1.1.8, pacemaker-ticket-support >= 2.0, resource-agents", []),
}
WANTED = "pcs fence-agents-all booth-site ldirectord pacemaker"
STAYING = "pcs sbd fence-agents-sbd fence-agents-all booth-site resource-agents pacemaker-libs pacemaker-schemas"
OCF = '<primitive id="{0}" class="ocf" provider="{1}" type="{0}">{2}</primitive>'
PARAMETER = '<instance_attributes id="set"><nvpair id="pair" name="{}" value="{}"/></instance_attributes>'
CIB = f"""<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources>
{"".join(OCF.format(name, "pacemaker", "") for name in (*SHIPPED, "o2cb"))}{OCF.format("ldirectord", "heartbeat", "")}
{OCF.format("Process", "systole", PARAMETER.format("command", "/usr/sbin/corosync-notifyd"))}
<primitive id="director" class="systemd" type="ldirectord"/></resources><constraints/>
<alerts><alert id="traps" path="{ALERTS}/alert_snmp.sh.sample"/></alerts></configuration><status/></cib>"""
KEPT = f"{ALERTS}/alert_snmp.sh.sample /usr/share/snmp/mibs/PCMK-MIB.txt {UNITS}/ldirectord.service"
FUNCTIONS = """dnf() { command dnf -qy --releasever=9 "$@"; }
zypper() { command zypper -qn --no-gpg-checks "$@"; }
mkdir -p /var/lib/pacemaker/cib; cp /cib.xml /var/lib/pacemaker/cib/
"""
REPLACE = {"dnf": "dnf install --allowerasing", "zypper": "zypper install --force-resolution"}
# The root has no running systemd. This one says that the daemon runs, and records what it is asked.
SYSTEMD = """mkdir -p /run/systemd/system /run/bin; cp /usr/bin/systemctl /run/bin/
printf '#!/bin/sh\\necho "$*" >>/run/asked\\n' >/run/bin/recorder; chmod +x /run/bin/recorder
mount --bind /run/bin/recorder /usr/bin/systemctl
"""


def spec(title, dependencies, files):
    name, version = title.split()
    made = "".join(f"install -D /dev/null %{{buildroot}}{path}\n" for path in files)
    return (f"Name: {name}\nVersion: {version}\nRelease: 1\nSummary: stand-in\nLicense: none\n{dependencies}\n%description\n"
            f"%install\n{made}%files\n" + "\n".join(files) + "\n")


def root_with_packages(suite, name):
    system = Debian(suite, name, "bookworm")
    shutil.copytree(shipped.DIRECTORY, system.root / "packages", dirs_exist_ok=True)
    (system.root / "cib.xml").write_text(CIB)
    return system


def prepare_rpm(system):
    """`base` stands for the libraries that Debian has installed."""
    system.run(f"{INSTALL} dnf zypper rpm file createrepo-c systemd curl libnl-genl-3-200")
    needs = system.run("rpm -qp --requires /packages/*.rpm | grep -E '^(/|systemd|rtld|ld-|lib)' | sort -u").splitlines()
    stand_ins = {**STAND_INS, "base 1": ("\n".join(f"Provides: {need}" for need in needs), [])}
    (system.root / "specs").mkdir(exist_ok=True)
    for title, (dependencies, files) in stand_ins.items():
        (system.root / f"specs/{title.split()[0]}.spec").write_text(spec(title, dependencies, files))
    system.run("""rm -rf /var/cache/{dnf,zypp}
        mkdir -p /etc/rpm /etc/yum.repos.d /etc/zypp/repos.d; echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.test
        rpmbuild --quiet -bb --define '_rpmdir /packages' /specs/*.spec; createrepo_c --quiet /packages
        rpm --install --force-debian --replacepkgs /packages/*/base-*.rpm
        printf '[all]\\nname=all\\nbaseurl=file:///packages\\ngpgcheck=0\\n' >/etc/yum.repos.d/all.repo
        cp /etc/yum.repos.d/all.repo /etc/zypp/repos.d/""")


def replace_with(suite, system, tool, package):
    def run(script):
        return system.run(FUNCTIONS + script)

    with suite.step(f"{tool}: beside Pacemaker, the dry run names each file that its removal concerns, and no other"):
        run(f"rpm -qa | grep -v ^base- | xargs -r rpm --erase --force-debian; rm -f {KEPT} {AGENTS}/pacemaker/*\n"
            f"{tool} install {WANTED}; {tool} install systole")
        said = run("touch /usr/bin/check_mk_agent; systole crm import pacemaker --dry-run /cib.xml || true\n"
                   "rm /usr/bin/check_mk_agent")
        for line in ("Kept when the package pacemaker-cli is removed: the agent of alert traps",
                     "Missing for a moment when the package pacemaker-cli is removed: the agent of o2cb",
                     "Missing for a moment when the package ldirectord is removed: the agent of director",
                     "Lost when the package corosync is removed: the file in a parameter of Process",
                     "crm resource restart ClusterMon", "so ldirectord has to restart once", "Checkmk's agent"):
            expect(line in said, f"{line} is not in: {said}")
        expect(said.count(" is removed: ") == 4, said)
    with suite.step(f"{tool}: {package} replaces Pacemaker, and pcs, sbd, the fence agents and booth stay"):
        corosync = "rpm -q corosync" if package == "systole-pacemaker" else "! rpm -q corosync"
        run(f"{REPLACE[tool]} {package}; rpm -q {package} {STAYING}; test -L /run/crm/cib_ro\n"
            f"rpm -q pacemaker pacemaker-cli ldirectord | grep -c 'not installed' | grep -x 3; {corosync} || exit 1")
    with suite.step(f"{tool}: every agent of the configuration is still there, and an unused file is not"):
        run(f"ls {KEPT} {AGENTS}/pacemaker/o2cb; test ! -e {ALERTS}/alert_file.sh.sample; test ! -e {AGENTS}/pacemaker/ifspeed\n"
            f"for agent in heartbeat:ldirectord pacemaker:{{{','.join(SHIPPED)}}}; do\n"
            "crm_resource --show-metadata ocf:$agent | grep -c '<parameter '; done")
    with suite.step(f"{tool}: pcs 0.12 can be installed too"):
        run(f"{tool} install pcs-next; rpm -q {package}")


def upgrade_changes_nothing(suite, system, package):
    """A reinstallation runs the scripts as an upgrade does."""
    for switch, state in (("enable", "enabled"), ("disable", "disabled")):
        with suite.step(f"an upgrade with {package} leaves the daemon running and {state}"):
            asked = system.run(f"""{FUNCTIONS}systemctl --quiet --root=/ {switch} systole; {SYSTEMD}
                dnf reinstall systole {package} >/dev/null; readlink {UNITS}/pacemaker.service | grep -qx systole.service
                /run/bin/systemctl --root=/ is-enabled systole | grep -qx {state}; cat /run/asked""").splitlines()
            verbs = {"stop", "restart", "try-restart", "enable", "disable", "preset"}
            changes = [line for line in asked if verbs & {*line.split()}]
            expect(changes == ["try-restart systole-web.service"], asked)


def with_rpm(suite):
    system = root_with_packages(suite, "rpm-replacement")
    prepare_rpm(system)
    for tool, package in (("zypper", "systole-compat"), ("dnf", "systole-pacemaker"), ("dnf", "systole-compat")):
        replace_with(suite, system, tool, package)
        if tool == "dnf":
            upgrade_changes_nothing(suite, system, package)
    with suite.step("Pacemaker can return over the kept files, and Systole leaves no copies"):
        system.run(f"""{FUNCTIONS}dnf install --allowerasing pacemaker-2.1.7 corosync-3.1.8; rpm -q pcs sbd; rpm -V pacemaker-cli
            dnf remove systole; test ! -e /var/lib/systole-kept""")


def with_apt(suite):
    """Debian's own Pacemaker, which is not started."""
    system = root_with_packages(suite, "apt-replacement")
    apt = FUNCTIONS + "apt() { DEBIAN_FRONTEND=noninteractive apt-get -qqy --no-install-recommends \"$@\" >/dev/null; }\n"
    with suite.step("apt: beside Pacemaker, the dry run names the sample alert agent"):
        system.run(f"printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d\n"
                   f"{INSTALL} systemd pacemaker pacemaker-cli-utils sbd ldirectord; {apt}apt install /packages/systole_*.deb")
        said = system.run("systole crm import pacemaker --dry-run /cib.xml || true")
        expect("Kept when the package pacemaker-common is removed: the agent of alert traps" in said, said)
    with suite.step("apt: systole-compat replaces Pacemaker, and the files that the configuration uses stay"):
        system.run(f"""{apt}apt install /packages/systole-compat_*.deb; test ! -e /usr/lib/pacemaker/pacemaker-execd
            test -L /run/crm/cib_ro
            ls {KEPT} /usr/sbin/sbd /etc/sos/extras.d/systole; test -x {ALERTS}/alert_snmp.sh.sample
            test ! -e {ALERTS}/alert_file.sh.sample; test ! -L /etc/systemd/system/ldirectord.service""")
    with suite.step("apt: a purge of the removed packages spares the configuration, the keys and the daemon's directories"):
        system.run(f"""{apt}install -d -m 750 -g haclient /etc/pacemaker
            install -m 640 -g haclient /dev/null /etc/pacemaker/authkey
            files="/etc/corosync/corosync.conf /etc/pacemaker/authkey /etc/default/pacemaker /etc/ha.d/ldirectord.cf"
            for file in $files; do echo '# ours' >>$file; done; sha256sum $files >/sums
            modes() {{ stat -c '%n %a %U %G' $files /etc/pacemaker /var/lib/pacemaker/cib /var/lib/pacemaker/pengine; }}
            systemd-tmpfiles --create systole.conf; touch /var/lib/pacemaker/pengine/pe-input-0.bz2  # As a running daemon has.
            modes >/modes; apt purge '~c'; test ! -e /etc/init.d/corosync; grep systoled /etc/logrotate.d/corosync
            sha256sum --check /sums; modes | diff /modes -; test ! -e /var/lib/systole-kept/purge""")
    with suite.step("apt: an interrupted purge loses no file, nor does one of a linked file, and a full disk stops it"):
        system.run(f"""{apt}keep=/usr/lib/systole/bin/systole-keep-files
            again() {{ apt -o Dpkg::Options::=--force-confold install corosync; apt remove corosync; }}
            again; $keep before-purge; rm -r /etc/pacemaker; apt purge corosync; sha256sum --check /sums
            again; mv /etc/corosync/corosync.conf /srv/; ln -s /srv/corosync.conf /etc/corosync/
            mount -t tmpfs -o size=4k tmpfs /var/lib/systole-kept; apt purge corosync && exit 1; umount /var/lib/systole-kept
            (cd /root; dpkg --purge corosync); sha256sum --check /sums
            cp --remove-destination /srv/corosync.conf /etc/corosync/""")
    with suite.step("apt: Debian's packages return over those files, and Systole leaves no copies"):
        system.run(f"""{apt}apt -o Dpkg::Options::=--force-confold install pacemaker corosync ldirectord; sha256sum --check /sums
            grep corosync-cfgtool /etc/logrotate.d/corosync
            apt purge systole systole-compat; test ! -e /var/lib/systole-kept; test ! -e /etc/dpkg/dpkg.cfg.d/systole""")
    with suite.step("apt: on a remote node, a purge of Pacemaker spares the key"):
        system.run(f"""{apt}apt install /packages/systole-remote_*.deb; apt purge pacemaker-common
            grep authkey /sums | sha256sum --check; test ! -e /var/lib/systole-kept""")


if __name__ == "__main__":
    main("replacement", with_rpm, with_apt, needs_programs=False)
