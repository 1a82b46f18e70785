#!/usr/bin/env python3
"""The portable packages in bare Debian roots: apt, dnf and zypper install and upgrade them from signed repositories.

The repositories are served on loopback. No RPM distribution is at hand, so dnf and zypper run on Debian 12, where an empty
package stands for the libraries that Debian has installed.
"""
import atexit
import contextlib
import functools
import http.server
import json
import os
import pathlib
import re
import shutil
import tempfile
import threading

import shipped
from lab.guests.debian_root import INSTALL, Debian
from lab.guests.servers import run
from lab.harness import expect, main

MANUAL = (shipped.ROOT / "docs/guide/install.md").read_text()
MANUAL_URL = "https://packages.example.org/systole"
# Every program is loaded with all its symbols, and each library that is missing is named.
PROGRAMS_RUN = """for program in $(find {0}/systole -type f -perm -u+x); do
      if ldd -r $program 2>&1 | grep -E 'not found|undefined|no version'; then exit 1; fi
    done
    systoled --version; id hacluster; crm ra info ocf:systole:IPaddr2 | grep -c cidr_netmask"""
DIRECTOR_CONF = 'virtual=127.0.0.1:80\n\treal=127.0.0.2:80 gate\n\tchecktype=negotiate\n\tservice={}\n\tlogin="a"\n\trequest="b"\n'
ON_DEMAND = {"libpq5": f"echo '{DIRECTOR_CONF.format('pgsql')}' >/tmp/web.cf; ldirectord /tmp/web.cf validate",
             "libmariadb3": f"echo '{DIRECTOR_CONF.format('mysql')}' >/tmp/web.cf; ldirectord /tmp/web.cf validate",
             "libsnmp40": "/usr/lib/systole/bin/systole-fence-pdu -a 127.0.0.1 -n 1 -o validate-all"}
# What the packages may ask of an RPM system. docs/design/dependencies.md has the packages that provide it there.
BASE_SYSTEM = re.compile(r"/bin/(ba)?sh|/usr/bin/env|systemd|corosync >= 3.1|rtld\(GNU_HASH\)|(ld-linux-x86-64|libc|libm|libgcc_s|"
                         r"libcrypto|libssl|libpam|libsystemd|libz|libnl-3|libnl-genl-3|libcurl)\.so\.\d+\(.*\)\(64bit\)")
STAND_IN = "Name: {}\nVersion: {}\nRelease: 1\nSummary: stand-in\nLicense: none\n%description\n"
PACEMAKER_FILES = """%install
install -D -m 644 /dev/null %{buildroot}/etc/sysconfig/pacemaker
install -D -m 644 /dev/null %{buildroot}/usr/lib/systemd/system/pacemaker.service
%files
%config(noreplace) /etc/sysconfig/pacemaker
/usr/lib/systemd/system/pacemaker.service
"""


@functools.cache
def scratch():
    directory = pathlib.Path(tempfile.mkdtemp(prefix="systole-repository-"))
    atexit.register(shutil.rmtree, directory, ignore_errors=True)
    (directory / "gnupg").mkdir(mode=0o700)
    os.environ["GNUPGHOME"] = str(directory / "gnupg")
    run(shipped.ROOT / "tests/testbeds/install-packages", "gpg", "gpg-agent", timeout=None)
    atexit.register(run, "gpgconf", "--kill", "gpg-agent")
    for name in ("packager", "stranger"):
        run("gpg", "--batch", "--passphrase", "", "--quick-generate-key", f"{name}@example.org", "rsa3072", "sign", "never")
    return directory


def publish(repository, packages=shipped.DIRECTORY, key="packager@example.org", check=True):
    return run(shipped.ROOT / "dev", "repository", "--key", key, "--packages", packages, repository, check=check, timeout=None)


@functools.cache
def next_revision():
    directory = scratch() / "revision"
    run(shipped.ROOT / "dev", "package", "--portable", "--no-build", "--revision", "2", "--output", directory, timeout=None)
    return directory


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def send_head(self):
        del self.headers["If-Modified-Since"]  # The test changes files within a second.
        return super().send_head()


@contextlib.contextmanager
def served(name):
    """A new repository of the packages, and its URL."""
    repository = scratch() / name
    publish(repository)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Quiet, directory=repository)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield repository, f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@contextlib.contextmanager
def altered(path, change):
    original = path.read_bytes()
    path.write_bytes(change(original))
    try:
        yield
    finally:
        path.write_bytes(original)


def manual_commands(tool, url):
    """The block of the manual that ends by installing with `tool`."""
    [block] = [block for block in re.findall(r"(?:^    .*\n)+", MANUAL, re.M) if f"{tool} install systole " in block]
    return re.sub(r"^    ", "", block, flags=re.M).replace(MANUAL_URL, url)


def refusals(suite):
    with served("refusals") as (repository, _):
        def files():
            return {path: path.read_bytes() for path in repository.rglob("*") if path.is_file()}

        before = files()
        other_build = scratch() / "other-build"
        shutil.copytree(shipped.DIRECTORY, other_build)
        shutil.copy(shipped.package("systole-qnetd_*.deb"), other_build / shipped.package("systole_*.deb").name)
        for what, words, options in (("an unknown key", "no secret key", {"key": "nobody@example.org"}),
                                     ("a name of two keys", "several keys", {"key": "example.org"}),
                                     ("another key", "its users trust", {"key": "stranger@example.org"}),
                                     ("a directory without packages", "--portable", {"packages": scratch() / "gnupg"}),
                                     ("another build with the same version", "--revision", {"packages": other_build})):
            with suite.step(f"{what} is refused, and the repository stays as it was"):
                result = publish(repository, check=False, **options)
                expect(result.returncode == 1 and words in result.stdout and files() == before, result.stdout)
        with suite.step("publishing the same packages again leaves them as they are"):
            publish(repository)
            expect(all(path.read_bytes() == old for path, old in before.items() if path.suffix in (".deb", ".rpm")), "changed")


def with_apt(suite, release):
    system = Debian(suite, f"portable-{release}", release)
    system.run(f"""{INSTALL} curl systemd; echo 'APT::Get::Assume-Yes "1"; APT::Install-Recommends "0"; quiet "2";' \
        >/etc/apt/apt.conf.d/90test""")
    with served(release) as (repository, url):
        with suite.step("the manual's commands install the packages, and every program finds its libraries"):
            system.run(manual_commands("apt", url) + PROGRAMS_RUN.format("/usr/lib"))
        with suite.step("the notices and the bill of materials are installed"):
            documents = system.root / "usr/share/doc/systole"
            notices = (documents / "THIRD-PARTY-NOTICES").read_text()
            names = [each["name"] for each in json.loads((documents / "bom.cdx.json").read_text())["components"]]
            expect({"protobuf", "SQLite"} <= set(names) and all(f"==== {name} " in notices for name in names), names)
        with suite.step("a director that lacks a library is not installed, which bars it from this node only"):
            said = system.run("OCF_RESOURCE_INSTANCE=lb OCF_RESKEY_ip=127.0.0.1 OCF_RESKEY_port=80 OCF_RESKEY_check=pgsql "
                              "OCF_RESKEY_real_servers=127.0.0.2 OCF_RESKEY_check_login=a OCF_RESKEY_check_request=b "
                              "/usr/lib/systole/agents/systole/LVS validate-all", 5)
            expect("libpq5" in said, said)
        for library, command in ON_DEMAND.items():
            with suite.step(f"a missing {library} is named, and installing it helps"):
                said = system.run(command.replace("; ", "; ! ") if "; " in command else f"! {command}")
                expect(f"Install the package {library} on Debian" in said, said)
                system.run(f"apt-get install {library} >/dev/null; {command}")
        publish(repository, next_revision())
        with suite.step("apt refuses an index that was changed after it was signed"):
            with altered(repository / "apt/InRelease", lambda text: text.replace(b"Label: Systole", b"Label: Systoll")):
                expect("ignature" in system.run("apt-get update --error-on=any", 100), "another error")
        with suite.step("apt upgrades to the next revision, and can still fetch the earlier one"):
            system.run("apt-get update; apt-get install --only-upgrade systole systole-compat >/dev/null\n"
                       "dpkg-query -W systole systole-compat | grep -c '+2$' | grep -x 2\n"
                       "apt-cache madison systole | wc -l | grep -x 2\n" + PROGRAMS_RUN.format("/usr/lib"))
    system.run("apt-get purge systole systole-compat >/dev/null; cd /etc/apt; rm sources.list.d/systole.list apt.conf.d/90test")
    with suite.step("two servers of this system run the README's cluster from the packages, and it fails over"):
        shutil.copytree(shipped.DIRECTORY, system.root / "packages", dirs_exist_ok=True)
        said = system.run(f"{INSTALL} python3; SYSTOLE_PACKAGES=/packages tests/servers/test_real_servers.py --only readme")
        expect(re.search(r"^[1-9]\d* passed, 0 failed, 0 skipped", said, re.M), "a step was skipped")


def debian12(suite):
    with_apt(suite, "bookworm")


def debian13(suite):
    with_apt(suite, "trixie")


def dnf_and_zypper(suite):
    with suite.step("the RPM packages require only what the base systems have"):
        listed = run("rpm", "--query", "--package", "--requires", *shipped.DIRECTORY.glob("*.rpm")).stdout.splitlines()
        needs = sorted({need for need in listed if not need.startswith(("rpmlib(", "config(systole", "systole ="))})
        expect(needs and all(map(BASE_SYSTEM.fullmatch, needs)), [need for need in needs if not BASE_SYSTEM.fullmatch(need)])
    system = Debian(suite, "portable-rpm", "bookworm")
    (system.root / "base.spec").write_text("Name: base\nVersion: 1\nRelease: 1\nSummary: base\nLicense: none\n" + "".join(
        f"Provides: {need}\n" for need in needs if "corosync" not in need) + "%description\n%files\n")
    system.run(f"""{INSTALL} dnf zypper rpm systemd curl libnl-genl-3-200
        mkdir -p /etc/rpm; echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros.test; rpmbuild --quiet -bb /base.spec
        rpm --force-debian --replacepkgs --install /root/rpmbuild/RPMS/*/base-*.rpm
        mkdir -p /etc/yum.repos.d""")
    unasked = """dnf() { command dnf -qy --releasever=9 --setopt=skip_if_unavailable=0 "$@"; }
        zypper() { command zypper -qn --gpg-auto-import-keys "$@"; }\n"""
    for tool, stack, refresh, upgrade in (("dnf", "password-auth", "dnf clean all; dnf makecache", "dnf upgrade --refresh"),
                                          ("zypper", "common-auth", "zypper refresh --force", "zypper refresh; zypper update")):
        system.run(f"rm -f /etc/pam.d/password-auth /etc/pam.d/systole-web; touch /etc/pam.d/{stack}")
        with served(tool) as (repository, url):
            with suite.step(f"the manual's commands for {tool} install the packages, which use this system's paths and PAM stack"):
                system.run(unasked + manual_commands(tool, url) + PROGRAMS_RUN.format("/usr/libexec") + f"""
                    grep -w {stack} /etc/pam.d/systole-web; rpm --query --list systole | grep bom.cdx.json
                    grep -x EnvironmentFile=-/etc/sysconfig/systole /usr/lib/systemd/system/systole.service
                    rpm --query --info systole | grep 'Signature.*RSA/SHA256'""")
            publish(repository, next_revision())
            with suite.step(f"{tool} refuses an index that was changed after it was signed"):
                with altered(repository / "rpm/repodata/repomd.xml", lambda text: text + b"\n"):
                    expect("ignature" in system.run(f"{unasked}! ({refresh})"), "another error")
            with suite.step(f"{tool} upgrades to the next revision, which keeps a changed PAM file, and removes the packages"):
                system.run(f"""{unasked}echo '# changed' >>/etc/pam.d/systole-web; {upgrade}
                    rpm --query systole systole-compat | grep -c '+2-1' | grep -x 2; grep changed /etc/pam.d/systole-web
                    {PROGRAMS_RUN.format("/usr/libexec")}
                    {tool} remove systole systole-compat; test ! -e /usr/libexec/systole""")
    after_others(suite, system, unasked)


def after_others(suite, system, unasked):
    """Empty packages stand for Pacemaker and for release 0.2.0."""
    shutil.copytree(shipped.DIRECTORY, system.root / "packages", dirs_exist_ok=True)
    (system.root / "pacemaker.spec").write_text(STAND_IN.format("pacemaker", "2.1.7") + PACEMAKER_FILES)
    (system.root / "earlier.spec").write_text(STAND_IN.format("systole", "0.2.0") + "%files\n")
    system.run("rm /etc/yum.repos.d/systole.repo; rpmbuild --quiet -bb /pacemaker.spec /earlier.spec")
    drop_in = "/etc/systemd/system/systole.service.d/00-without-pacemaker-environment.conf"
    with suite.step("systole-compat replaces Pacemaker, and keeps its variables, its unit's name and its drop-ins"):
        system.run(f"""{unasked}dnf install /root/rpmbuild/RPMS/*/pacemaker-*.rpm
            echo PCMK_node_start_state=standby >>/etc/sysconfig/pacemaker
            cd /etc/systemd/system; mkdir -p pacemaker.service.d; printf '[Unit]\\nAfter=a.service\\n' >pacemaker.service.d/a.conf
            dnf install --allowerasing /packages/systole-[0-9]*.rpm /packages/systole-compat-*.rpm
            grep standby /etc/sysconfig/pacemaker; test ! -e {drop_in}
            readlink /usr/lib/systemd/system/pacemaker.service | grep -x systole.service""")
    with suite.step("an upgrade from release 0.2.0 keeps Pacemaker's file unread"):
        system.run(f"""{unasked}dnf remove systole systole-compat; dnf install /root/rpmbuild/RPMS/*/systole-0.2.0-*.rpm
            dnf upgrade /packages/systole-[0-9]*.rpm; rm {drop_in}; dnf remove systole""")


if __name__ == "__main__":
    main("repositories", refusals, dnf_and_zypper, debian12, debian13, needs_programs=False)
