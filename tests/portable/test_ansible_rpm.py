#!/usr/bin/env python3
"""The Ansible role with the RPM packages: n1 has dnf, and n2 has zypper.

Both servers are Debian 12, where an empty package stands for the libraries that Debian has installed.
"""
import shutil

import shipped
from lab.guests.ansible import CURRENT, OLDEST, Control, daemons
from lab.guests.installation import HOST_PACKAGES, scratch_directory
from lab.guests.servers import NETWORK, run, servers
from lab.harness import expect, main
from lab.paths import TESTBEDS

MANAGERS = {"n1": "dnf", "n2": "zypper"}
CONFIGURATION = f"""
primitive fence-n1 stonith:ipmi params pcmk_host_list=n1 ip={NETWORK}201 username=admin password=secret op start timeout=120s
primitive fence-n2 stonith:ipmi params pcmk_host_list=n2 ip={NETWORK}202 username=admin password=secret op start timeout=120s
primitive app ocf:systole:Dummy
rsc_defaults resource-stickiness=100
"""
REPOSITORY = "/run/vmlab/share/repository"
PREPARE = f"""
mkdir -p /etc/rpm /etc/yum.repos.d /etc/dnf/vars /etc/zypp/repos.d
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.test
rpm --force-debian --install base-*.rpm
echo 9 >/etc/dnf/vars/releasever
printf '[test]\\nname=test\\nbaseurl=file://{REPOSITORY}\\ngpgcheck=0\\nenabled=1\\n' >/etc/yum.repos.d/test.repo
cp /etc/yum.repos.d/test.repo /etc/zypp/repos.d/
"""


def make_package(directory, name, version="1", head="", body="%files"):
    work = scratch_directory()
    (work / "spec").write_text(f"Name: {name}\nVersion: {version}\nRelease: 1\nSummary: test\nLicense: none\nAutoReqProv: no\n"
                               f"{head}\n%description\n{body}\n")
    run("rpmbuild", "-bb", "--define", f"_topdir {work}", "--define", "_binary_payload w0.ufdio",
        "--define", "_build_id_links none", "--define", "__os_install_post %{nil}", work / "spec")
    return shutil.copy(next(work.glob("RPMS/*/*.rpm")), directory)


def with_version(package, directory, version):
    """The package's files under another version."""
    name = run("rpm", "--query", "--package", "--queryformat", "%{NAME}", package).stdout
    return make_package(directory, name, version, body=f"%install\ncd %{{buildroot}}; rpm2cpio {package} | cpio -id\n"
                                                       "find . ! -type d -printf '\"/%%P\"\\n' >%{_builddir}/list\n%files -f list")


def stand_in(packages):
    listed = run("rpm", "--query", "--package", "--requires", *packages).stdout.splitlines()
    needs = {need for need in listed if not need.startswith(("rpmlib(", "config(systole", "systole ="))}
    needs.add("system-release(releasever) = 9")
    return make_package(scratch_directory(), "base", head="".join(f"Provides: {need}\n" for need in needs))


def dnf_and_zypper(suite):
    run(TESTBEDS / "install-packages", *HOST_PACKAGES, "cpio", "createrepo-c", "dnf", "rpm", "zypper", timeout=None)
    packages = [shipped.package("systole-[0-9]*.rpm"), shipped.package("systole-compat-*.rpm")]
    # A guest's files are in its memory, and an upgrade needs room for both versions and for the uncompressed package.
    with servers(suite, 2, [], options=["--mem", "1G"]) as lab:
        control = Control(lab)
        repository = control.key.parent / "repository"
        repository.mkdir()
        shutil.copy(stand_in(packages), control.key.parent)
        make_package(repository, "agents")
        run("createrepo_c", repository)
        lab.on_each(lab.names, f"cd {REPOSITORY}/..\n{PREPARE}")
        (control.directory / "host_vars").mkdir()
        for name, manager in MANAGERS.items():
            (control.directory / "host_vars" / name).write_text(f"systole_package_manager: {manager}\n")

        def play(release, **variables):
            return control.play(release, systole_extra_packages=["agents"], systole_disabled_units=[],
                                systole_update_package_lists=True, systole_configuration=CONFIGURATION, **variables)

        def expect_no_change(release, **variables):
            changed, said = play(release, **variables)
            expect(changed == dict.fromkeys(lab.names, 0), said)

        with suite.step("one run installs the packages of a directory and one of a repository, and makes a cluster"):
            for package in shipped.DIRECTORY.glob("*.rpm"):
                shutil.copy(package, control.directory)
            play(CURRENT)
            lab.wait("n1", lambda view: view.online == lab.names and view.running_on("app"), "app runs")
            lab.on_each(lab.names, "rpm --query systole systole-compat agents; test -x /usr/libexec/systole/bin/systoled")
        with suite.step("a second run changes nothing"):
            expect_no_change(OLDEST)
        with suite.step("newer packages in a repository are installed, and each node is restarted"):
            for package in packages:
                with_version(package, repository, "99")
            run("createrepo_c", repository)
            before = daemons(lab)
            lab.shell("n1", "echo PCMK_node_start_state=standby >/etc/sysconfig/pacemaker")
            play(OLDEST, systole_package_directory="")
            expect("standby" not in (status := lab.output("n1", "crm_mon -1")), status)
            lab.on_each(lab.names, "rpm --query systole-99 systole-compat-99")
            expect(all(old != new for old, new in zip(before, daemons(lab))), "a daemon was not restarted")
        with suite.step("the next run changes nothing"):
            expect_no_change(CURRENT, systole_package_directory="")
        with suite.step("older files, which zypper declines, fail the run before a node is restarted"):
            before = daemons(lab)
            _, said = control.play(CURRENT, "--limit=n2", fails=True, systole_extra_packages=[], systole_disabled_units=[])
            expect("zypper has not installed the wanted version" in said and daemons(lab) == before, said)


if __name__ == "__main__":
    main("ansible-rpm", dnf_and_zypper, needs_programs=False)
