#!/usr/bin/env python3
"""Pacemaker's and Corosync's unit names and host settings, mostly under a real systemd, with Debian's packages and ours.

SYSTOLE_PACKAGES=DIRECTORY uses the packages in that directory instead of building them.
"""
import os
import pathlib
import subprocess

from lab.guests.installation import COROSYNC_CONF, build_packages, needs_root, scratch_directory
from lab.guests.servers import PATIENCE, servers
from lab.harness import expect, main, wait_for
from lab.packages import downloaded
from lab.paths import ROOT

ALIAS = "/usr/lib/systole/bin/systole-unit-alias"
DROP_INS = "/etc/systemd/system/pacemaker.service.d"
AT_BOOT = "/etc/systemd/system/multi-user.target.wants/pacemaker.service"
ORDER = "/run/vmlab/share/order"
PREPARE = f"""
mkdir -p /etc/corosync {DROP_INS} /usr/lib/ocf/resource.d/site
printf '%s' '{COROSYNC_CONF}' >/etc/corosync/corosync.conf
cat >/usr/lib/ocf/resource.d/site/Slow <<'END'
#!/bin/sh
case $1 in
  start) echo "start $SITE" >>{ORDER} ;;
  stop) sleep 4; echo stop >>{ORDER} ;;
esac
exec /usr/lib/ocf/resource.d/heartbeat/Dummy "$@"
END
chmod +x /usr/lib/ocf/resource.d/site/Slow
for name in container storage; do
  printf '[Service]\\nType=oneshot\\nRemainAfterExit=yes\\nExecStart=/bin/true\\nExecStop=/bin/sh -c "echo %%N >>{ORDER}"\\n' \\
    >/etc/systemd/system/$name.service
done
printf '[Unit]\\nBefore=pacemaker.service\\n' >>/etc/systemd/system/container.service
printf '[Unit]\\nWants=storage.service\\nAfter=storage.service\\n' >{DROP_INS}/order.conf
systemctl daemon-reload
systemctl start container storage
"""
CONFIGURE = """systole crm --force configure load update - <<END
property stonith-enabled=false
primitive app ocf:site:Slow
%s
END"""
SETTINGS = r"printf 'PCMK_node_start_state=standby\nPCMK_fail_fast=yes\nSITE=north\n' >>/etc/default/pacemaker"

REMOTE_UNITS = """(cd /etc/systemd/system; mkdir -p pacemaker_remote.service.d
printf '[Unit]\\nAfter=storage.service\\n[Service]\\nLimitNOFILE=4321\\n' >pacemaker_remote.service.d/site.conf
printf '[Unit]\\nBefore=pacemaker_remote.service\\n[Service]\\nExecStart=/bin/true\\n' >container.service)
"""
# A host that has only the files of the package systole-remote, and no running systemd. Its scripts are the functions.
BARE_HOST = f"""for directory in /run /etc/systemd/system /usr/lib/systemd/system /usr/local/lib; do
  mount -t tmpfs -o mode=755 tmpfs $directory
done
mkdir /run/bin; cp {ROOT}/packaging/steps/systole-unit-alias /run/bin/
sed 's|@PROGRAMS@/systole-remote|/bin/true|; s|@ENVIRONMENT@|/run|' {ROOT}/packaging/systemd/systole-remote.service.in \\
  >/usr/lib/systemd/system/systole-remote.service
script() {{
  file={ROOT}/debian/systole-remote.$1; shift
  sed 's|/usr/lib/systole/bin|/run/bin|; s|/usr/share/.*/selinux/module|true|' $file | sh -s "$@"
}}
install() {{ script preinst install "$@"; script postinst configure "$@"; }}
upgrade() {{ script preinst upgrade 0.5.0; script postinst configure 0.5.0; }}
alias=/usr/lib/systemd/system/pacemaker_remote.service
{REMOTE_UNITS}"""


class Host:
    def __init__(self, lab):
        self.lab, self.daemon = lab, None
        self.order = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), lab.name, "share", "order")

    def run(self, script):
        return self.lab.output("n1", script)

    def wait_for_app(self):
        self.lab.wait("n1", lambda view: view.running_on("app") == ["n1"], "app runs")
        self.run("systole crm_resource --wait")
        self.daemon = self.state()
        expect("ActiveState=active" in self.daemon[0] and "UnitFileState=enabled" in self.daemon[0], self.daemon)

    def state(self):
        return self.run("systemctl show -p ActiveState,MainPID,UnitFileState,KillMode,Restart systole"), self.order.read_text()

    def undisturbed(self, script, named):
        """Runs the script beside the cluster, and checks whether pacemaker.service is ours afterwards."""
        said = self.run(f"{script}\nsystemctl daemon-reload")
        expect(self.state() == self.daemon, f"before: {self.daemon}\nnow: {self.state()}\n{said}")
        expect((self.lab.unit("n1", "pacemaker.service", "Id") == "systole.service") == named, said)
        return said


def there_and_back(suite):
    built = build_packages()
    debian = downloaded(["corosync", "pacemaker", "pacemaker-cli-utils"], str(scratch_directory()))
    with servers(suite, 1, [built["systole"], built["systole-compat"], *debian], keep_corosync=True) as lab:
        host = Host(lab)
        with suite.step("beside a running Pacemaker, Systole refuses to start"):
            host.run(f"mkdir ours; mv systole*.deb ours/\n{PREPARE}\n"
                     f"dpkg -i --force-confold ./*.deb ours/systole_*.deb\n{SETTINGS}\n"
                     "corosync-keygen; systemctl enable --now pacemaker")
            expect(not lab.succeeds("n1", "systemctl start systole"), "it has started")
            host.run("systemctl stop systole; systemctl is-active pacemaker")
        with suite.step("the dry run lists each setting"):
            host.run("cibadmin --empty >cib.xml; export CIB_file=cib.xml\n"
                     + CONFIGURE % "alert traps /usr/share/pacemaker/alerts/alert_snmp.sh.sample to 127.0.0.1")
            said = host.run("systole crm import pacemaker --dry-run cib.xml")
            for line in ("Carried over: PCMK_node_start_state=standby", "Carried over: SITE:", "Lost: PCMK_fail_fast=yes",
                         f"is installed: After=storage.service in {DROP_INS}/order.conf",
                         "is installed: Before=pacemaker.service of container.service", "the agent of alert traps"):
                expect(line in said, f"{line} is not in: {said}")
            host.run(f"printf '[Service]\\nKillMode=mixed\\nRestart=no\\nExecStart=\\nExecStart=/bin/true' >{DROP_INS}/bad.conf")
            said = host.run("systole crm import pacemaker --dry-run cib.xml")
            expect(said.count("bad.conf was written for Pacemaker") == 4 and "is installed:" not in said, said)
            said = host.run(f"printf '[Service]\\nExecStartPre=/bin/true\\nExecStartPost=/bin/true\\nExecStartPost=-/bin/true\\n' "
                            f">{DROP_INS}/hooks.conf; {ALIAS} check | grep hooks.conf | cut -d= -f1; rm {DROP_INS}/hooks.conf")
            expect(said.splitlines() == ["blocks ExecStartPre", "blocks ExecStartPost", "keeps ExecStartPost"], said)
        with suite.step("Systole takes the start state and the agents' variables from Pacemaker's file, and logs what is lost"):
            said = host.run("systemctl stop pacemaker corosync; systemctl enable systole; systole crm cluster start")
            expect("n1 joins in standby" in said, said)
            lab.wait("n1", lambda view: view.root.find("nodes/node[@standby='true']") is not None, "n1 in standby")
            host.run(CONFIGURE % "" + "\nsystole crm node online n1")
            host.wait_for_app()
            expect(host.order.read_text() == "start north\n", host.order.read_text())
            host.run("journalctl -u systole | grep 'PCMK_fail_fast=yes has no effect'")
        with suite.step("systole-compat replaces Pacemaker, and does not take the name while a drop-in is harmful"):
            expect("bad.conf" in (said := host.undisturbed("apt-get install ./ours/systole-compat_*.deb", named=False)), said)
        with suite.step("nor while the unit is masked, or would start sbd"):
            said = host.undisturbed(f"rm {DROP_INS}/bad.conf; systemctl mask pacemaker; {ALIAS} add && exit 1", named=False)
            expect("is masked" in said, said)
            said = host.undisturbed("systemctl unmask pacemaker; cd /etc/systemd/system; mkdir pacemaker.service.requires\n"
                                    f"ln -s /lib/systemd/system/sbd.service pacemaker.service.requires/; {ALIAS} add && exit 1\n"
                                    "rm -r pacemaker.service.requires", named=False)
            expect("would start sbd.service" in said, said)
        with suite.step("it takes the name, and deletes the link that started Pacemaker at boot"):
            host.undisturbed(f"test -L {AT_BOOT}; dpkg-reconfigure systole-compat; test ! -L {AT_BOOT}", named=True)
        with suite.step("the name comes and goes again, because each new systemd reloads its units in another order"):
            for _ in range(4):
                host.undisturbed(f"{ALIAS} remove; systemctl daemon-reexec; {ALIAS} add", named=True)
        with suite.step("the name stops and starts the cluster, and SBD_DELAY_START holds the node back"):
            host.run("systemctl stop pacemaker; systemctl is-active systole && exit 1\n"
                     "printf 'PCMK_node_start_state=default\\nSBD_DELAY_START=%d\\n' $(($(cut -d. -f1 /proc/uptime) + 40)) "
                     ">>/etc/default/systole\nsystemctl start pacemaker")
            expect("SBD_DELAY_START" in (said := lab.shell("n1", "crm_mon -1", check=False).stdout), said)
            expect(lab.shell("n1", "crm_mon -s", check=False).returncode == 2, "that is not critical")
            expect("cluster started" in (said := host.run("crm cluster start")), said)
            host.wait_for_app()
        with suite.step("removing systole-compat frees the name"):
            host.undisturbed("dpkg --remove systole-compat", named=False)
            host.undisturbed("dpkg -i ours/systole-compat_*.deb", named=True)
        with suite.step("after the return, the name is Pacemaker's again"):
            host.run("systemctl disable --now systole; systemctl mask --runtime pacemaker\n"
                     "apt-get install -o Dpkg::Options::=--force-confold ./*.deb; pidof pacemakerd && exit 1\n"
                     "systemctl unmask --runtime pacemaker\n"
                     "systemctl enable --now corosync pacemaker; ! systemctl is-active systole")
            expect(lab.unit("n1", "pacemaker", "Id") == "pacemaker.service", "the name is still ours")
            host.run("systemctl is-active pacemaker; pidof pacemakerd; ! pidof systoled")


def upgrade_and_shutdown(suite):
    built = build_packages()
    with servers(suite, 1, [built["systole"], built["systole-compat"]]) as lab:
        host = Host(lab)
        with suite.step("a cluster runs with the hand-made link, and dpkg takes its packages for those of release 0.2.0"):
            host.run(f"{PREPARE}\ndpkg -i ./*.deb; {ALIAS} remove; systole-keygen\n"
                     "ln -s /lib/systemd/system/systole.service /etc/systemd/system/pacemaker.service; systemctl daemon-reload\n"
                     r"sed -i '/^Package: systole/,/^$/{s/^Version: .*/Version: 0.2.0/;s/systole (>= [^)]*)/systole/}' "
                     "/var/lib/dpkg/status; systemctl enable --now systole")
            lab.wait("n1", lambda view: view.online == ["n1"], "n1 online")
            host.run(CONFIGURE % "")
            host.wait_for_app()
        with suite.step("the upgrade replaces the link, and does not wake a forgotten setting"):
            said = host.undisturbed(f"{SETTINGS}\ndpkg -i ./*.deb; test ! -L /etc/systemd/system/pacemaker.service", named=True)
            expect("stay without effect" in said, said)
            host.run("systemctl restart systole")
            host.wait_for_app()
            said = host.run("cibadmin -Q >cib.xml; crm import pacemaker --dry-run cib.xml")
            expect("Lost: PCMK_node_start_state in /etc/default/pacemaker: delete" in said, said)
        with suite.step("an upgrade does not wake drop-ins that had no effect"):
            said = host.undisturbed(f"{ALIAS} remove; echo Wants=pacemaker.service >>/etc/systemd/system/container.service\n"
                                    "systemctl daemon-reload; dpkg -i systole-compat_*.deb", named=False)
            expect("Wants=pacemaker.service of container.service" in said, said)
            expect("would begin to apply" in said and "After=storage.service" in said, said)
        with suite.step("a purge of systole-compat and a new installation leave the cluster alone"):
            host.undisturbed("dpkg --purge systole-compat", named=False)
            host.undisturbed("dpkg -i systole-compat_*.deb", named=True)
        with suite.step("at a shutdown, the cluster's service stops before the units that Pacemaker's had to follow"):
            host.order.write_text("")
            lab.shell("n1", "systemctl poweroff", check=False)
            wait_for(lambda: len(host.order.read_text().split()) == 3, PATIENCE, "three stops", 0.5, host.order.read_text)
            expect(host.order.read_text().startswith("stop\n"), host.order.read_text())


def corosyncs_name(suite):
    built = build_packages()
    debian = downloaded(["corosync"], str(scratch_directory()))
    packages = [built["systole"], built["systole-compat"], built["systole-pacemaker"], *debian]
    drop_ins = DROP_INS.replace("pacemaker", "corosync")
    with servers(suite, 1, packages, keep_corosync=True) as lab:
        host = Host(lab)

        def undisturbed(script, named):
            said = host.undisturbed(script, named=True)
            expect((lab.unit("n1", "corosync.service", "Id") == "systole.service") == named, said)
            return said

        with suite.step("beside Corosync, the name stays Corosync's, and the dry run judges its drop-ins"):
            said = host.run(f"{PREPARE}\nsystemctl enable corosync; mkdir {drop_ins}\n"
                            f"printf '[Service]\\nRestart=always\\nTimeoutStopSec=5\\n' >{drop_ins}/bad.conf\n"
                            "dpkg -i systole_*.deb systole-pacemaker_*.deb; systole-keygen; systemctl enable --now systole")
            expect("was not made a name" not in said, said)
            lab.wait("n1", lambda view: view.online == ["n1"], "n1 online")
            host.run(CONFIGURE % "")
            host.wait_for_app()
            said = undisturbed("cibadmin -Q >cib.xml; crm import pacemaker --dry-run cib.xml", named=False)
            expect(said.count("corosync.service cannot become a name") == 2, said)
        with suite.step("systole-compat replaces Corosync, and does not take the name while a drop-in is harmful"):
            said = undisturbed("apt-get install ./systole-compat_*.deb", named=False)
            expect(said.count("bad.conf was written for Corosync") == 2, said)
        with suite.step("nor while a drop-in would hide one of Pacemaker's, or an ordering would become a cycle"):
            said = undisturbed(f"rm {drop_ins}/bad.conf; echo '[Unit]' >{drop_ins}/order.conf; {ALIAS} add && exit 1", named=False)
            expect("would read only one of them" in said, said)
            said = undisturbed(f"rm {drop_ins}/order.conf; cd /etc/systemd/system\n"
                               "echo After=corosync.service >>container.service\n"
                               f"systemctl daemon-reload; {ALIAS} add && exit 1; sed -i '$d' container.service", named=False)
            expect("container.service is ordered after corosync.service and before the cluster" in said, said)
        with suite.step("an upgrade takes the name, and Corosync's link does not make a disabled Systole start at boot"):
            said = host.run("systemctl disable systole; test -L /etc/systemd/system/multi-user.target.wants/corosync.service\n"
                            "dpkg -i systole_*.deb systole-compat_*.deb")
            expect("systole.service" not in lab.unit("n1", "multi-user.target", "Wants"), said)
            expect(lab.unit("n1", "systole", "UnitFileState") == "disabled", said)
            undisturbed("systemctl enable corosync", named=True)
        with suite.step("a further upgrade leaves it enabled, also if only a link with Pacemaker's name started it"):
            undisturbed("dpkg -i systole_*.deb systole-compat_*.deb", named=True)
            undisturbed(f"systemctl disable systole; ln -s /lib/systemd/system/pacemaker.service {AT_BOOT}\n"
                        "dpkg -i systole-compat_*.deb", named=True)
        with suite.step("disabling both names keeps them, and a purge of Corosync leaves the cluster alone"):
            host.run("systemctl disable corosync pacemaker; systemctl is-enabled systole && exit 1; systemctl is-active corosync")
            undisturbed("systemctl enable corosync pacemaker; dpkg --purge corosync; test -s /etc/corosync/corosync.conf",
                        named=True)
        with suite.step("health notes an sbd that was enabled for these names"):
            said = undisturbed("systemctl enable sbd; crm cluster health || true; systemctl disable sbd", named=True)
            expect("sbd.service was enabled for Pacemaker" in said, said)
        with suite.step("a Systole that requires sbd gives the name up, because sbd would stop with it"):
            said = undisturbed("systemctl add-requires systole.service sbd.service; crm cluster health || true", named=True)
            expect("sbd.service stops whenever" in said, said)
            said = undisturbed(f"{ALIAS} add; crm cluster health || true", named=False)
            expect("sbd.service would then stop" in said and "sbd.service stops whenever" not in said, said)
            undisturbed(f"rm /etc/systemd/system/systole.service.requires/sbd.service; {ALIAS} add", named=True)
        with suite.step("a later Corosync gets its name back, and its installation does not restart Systole"):
            undisturbed("apt-get install -o Dpkg::Options::=--force-confold ./corosync_*.deb ./systole-pacemaker_*.deb\n"
                        "systemctl stop corosync", named=False)


def remote_scripts(suite):
    def run(script):
        done = subprocess.run(["unshare", "--mount", "sh", "-ec", BARE_HOST + script], text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"})
        expect(done.returncode == 0, f"{script}\n{done.stdout}")
        return done.stdout

    with suite.step("after the installation of systole-remote, systemd applies the old unit's drop-ins and orderings to ours"):
        said = run("install; SYSTEMD_LOG_LEVEL=debug systemd-analyze verify --man=no container.service systole-remote.service || :")
        ours = said.partition("-> Unit systole-remote.service:")[2].partition("-> Unit ")[0]
        for line in ("After: storage.service", "After: container.service", "LimitNOFILE: 4321"):
            expect(line in ours, f"{line} is not in: {ours or said}")
    with suite.step("an upgrade keeps the name, a removal frees it, and a new installation takes it again"):
        run("install; upgrade; script prerm upgrade 0.6.0; test -L $alias; script prerm remove; test ! -L $alias\n"
            "install 0.5.0; test -L $alias")
    with suite.step("the link that started the old unit at boot is deleted"):
        run("wants=/etc/systemd/system/multi-user.target.wants; mkdir $wants; ln -s $alias $wants/; install; rmdir $wants")
    with suite.step("an upgrade does not wake drop-ins that had no effect, and says how to"):
        said = run("upgrade; test ! -L $alias; /run/bin/systole-unit-alias add remote; test -L $alias")
        expect("After=storage.service" in said and "systole-unit-alias add remote" in said and "pcs" not in said, said)
    with suite.step("the unit of a pacemaker-remote that is still installed outlasts the installation and the removal"):
        said = run("echo '[Unit]' >$alias; install; script prerm remove; test -f $alias; test ! -L $alias")
        expect("pacemaker-remote is installed: remove it" in said, said)
    for obstacle, reason in (
            ("printf '[Service]\\nKillMode=mixed' >$old.d/bad.conf", "move it to systole-remote.service.d"),
            ("mkdir $old.requires; ln -s /lib/systemd/system/sbd_remote.service $old.requires/", "would start sbd_remote.service"),
            ("cp -r $old.d systole-remote.service.d", "would read only one of them"),
            ("ln -s /dev/null $old", "is masked")):
        with suite.step(f"the name is left out with the reason: {reason}"):
            said = run(f"cd /etc/systemd/system; old=pacemaker_remote.service; {obstacle}; install; test ! -L $alias")
            expect(reason in said, said)
    with suite.step("files that use Debian's second name are listed"):
        said = run("cd /etc/systemd/system; cp -r pacemaker_remote.service.d pacemaker-remote.service.d\n"
                   "echo After=pacemaker-remote.service >>container.service; install; test -L $alias")
        expect("pacemaker-remote.service.d/site.conf" in said and "container.service" in said, said)


def remote_name(suite):
    debian = downloaded(["pacemaker-remote"], str(scratch_directory()))
    with servers(suite, 1, [build_packages()["systole-remote"], *debian]) as lab:
        with suite.step("systole-remote replaces pacemaker-remote, and gets its drop-ins and orderings"):
            lab.shell("n1", f"mkdir ours; mv systole*.deb ours/; dpkg -i --force-confold ./*.deb\n{REMOTE_UNITS}")
            lab.shell("n1", "systemctl disable --now pacemaker_remote\n"
                            "apt-get install ./ours/systole-remote_*.deb pacemaker-remote-; systemctl start container")
            expect(lab.unit("n1", "pacemaker_remote", "Id") == "systole-remote.service", "the name is not ours")
            expect(lab.unit("n1", "systole-remote", "LimitNOFILE") == "4321", "the drop-in does not apply")
            expect("systole-remote.service" in lab.unit("n1", "container", "Before"), "the ordering does not apply")
        with suite.step("its removal frees the name, and a new installation takes it again"):
            lab.shell("n1", "dpkg --remove systole-remote; test ! -L /lib/systemd/system/pacemaker_remote.service\n"
                            "dpkg -i ours/systole-remote_*.deb")
            expect(lab.unit("n1", "pacemaker_remote", "Id") == "systole-remote.service", "the name is not ours")


if __name__ == "__main__":
    if os.geteuid() != 0:
        main("pacemaker-unit", needs_root)
    main("pacemaker-unit", there_and_back, upgrade_and_shutdown, corosyncs_name, remote_scripts, remote_name)
