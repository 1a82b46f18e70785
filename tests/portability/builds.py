#!/usr/bin/env python3
"""Builds of the last commit as others make them. Each scenario is a part of ./dev test, and compiles everything anew.

A Debian root stays in ~/.cache/systole/roots until the next run, so that a failure can be examined with
tests/testbeds/debian-root. With SYSTOLE_KEEP_ROOT=1 the next run continues in it, and is then no test of a bare system.
"""
import re

from lab.guests.debian_root import INSTALL, Debian
from lab.harness import expect, main
from lab.paths import ROOT
from tools.results import WARNING

PACKAGES = ["systole", "systole-compat", "systole-pacemaker", "systole-qnetd", "systole-remote"]
# Feature -> the packages that only it needs.
OPTIONAL = {"COROSYNC": "libcfg-dev libcmap-dev libcpg-dev libquorum-dev libvotequorum-dev", "LDAP": "libldap-dev",
            "MYSQL": "libmariadb-dev", "PGSQL": "libpq-dev", "SNMP": "libsnmp-dev", "WEB": "esbuild libpam0g-dev"}


def required(*groups):
    rows = [line.split() for line in (ROOT / "packaging" / "requirements.txt").read_text().splitlines()]
    return [row[1] for row in rows if row and row[0] in groups]


def without_warnings(output):
    """./dev test does not see the warnings of what an earlier command has compiled."""
    expect(not WARNING.search(output), "the compiler has warned")
    return output


def first_commands(suite, system):
    """The steps' times are the manual's figures, so the demo and the tests each start with nothing compiled."""
    with suite.step("./dev demo installs what it needs, builds, and shows a recovery"):
        without_warnings(system.run("./dev demo"))
    system.run("rm -r build; ccache --clear")
    with suite.step("./dev test passes, with the README's scenario from the packages"):
        for part, why in re.findall(r"^skipped: (.*?): (.*)", system.run("./dev test"), re.M):
            suite.skip(part, why)
    with suite.step("./dev package writes five packages"):
        said = without_warnings(system.run("./dev package"))
        expect(sorted(re.findall(r"packages/([a-z-]+)_.*\.deb$", said, re.M)) == PACKAGES, "other packages")


def debian12(suite):
    first_commands(suite, Debian(suite, "debian12", "bookworm").lend_toolchain())


def debian13(suite):
    first_commands(suite, Debian(suite, "debian13", "trixie").lend_toolchain())


def source_package(suite):
    """With GNU ld."""
    system = Debian(suite, "source-package", "trixie").lend_toolchain()
    with suite.step("dpkg-buildpackage builds the source package with its declared dependencies"):
        log = system.run("""./dev package --source; rm -rf /packages; mkdir /packages; cd /packages
            dpkg-source -x /src/build/packages/*.dsc source; cd source
            DEBIAN_FRONTEND=noninteractive apt-get build-dep -y -qq --no-install-recommends . >/dev/null
            dpkg-buildpackage --no-sign""")
    with suite.step("every source was compiled with the distribution's flags, and warnings were not errors"):
        commands = [line.split() for line in log.splitlines() if "/c++ " in line and " -c " in line]
        expect(commands, "the log has no compiler command")
        for words in commands:
            expect({"-O2", "-fstack-protector-strong", "-D_FORTIFY_SOURCE=2"} <= {*words}, words)
            expect(not {"-O1", "-Werror"} & {*words}, words)
    with suite.step("the packages install and run, and lintian finds no error"):
        system.run(f"""{INSTALL} lintian; cd /packages; lintian --fail-on error ./*.changes
            rm systole-pacemaker_*.deb systole-remote*.deb  # They take the place of systole-compat and systole.
            DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends ./*.deb >/dev/null
            readelf -d /usr/sbin/systoled | grep BIND_NOW; zgrep -c . /usr/share/man/man8/crm_mon.8.gz
            crm ra info ocf:systole:IPaddr2 | grep cidr_netmask""")


def rpm(suite):
    """With GNU ld and make."""
    system = Debian(suite, "rpm", "bookworm").lend_toolchain()
    with suite.step("rpmbuild builds the spec"):
        system.run("./dev package --rpm")
    with suite.step("the packages bring the lent compiler's C++ library, and do not require the system's"):
        required = system.run("rpm -qpR build/packages/*.$(uname -m).rpm")
        expect("libc.so" in required and "libstdc++" not in required, required)
    with suite.step("systole-pacemaker has Pacemaker's names and none of Corosync's"):
        listed = system.run("rpm -qlp build/packages/systole-pacemaker-*.rpm; rm build/packages/systole-pacemaker-*.rpm")
        expect("/usr/sbin/crm_mon" in listed and "corosync" not in listed, listed)
    with suite.step("systole-remote has the remote node's daemon and not the member's"):
        listed = system.run("rpm -qlp build/packages/systole-remote-[0-9]*.rpm; rm build/packages/systole-remote-*.rpm")
        expect("/usr/sbin/systole-remote" in listed and "systoled" not in listed, listed)
    with suite.step("the packages install, make their users, and run from libexec"):
        # With this file the root passes for Red Hat's. SUSE's PAM file would include common-auth, as Debian's does.
        system.run("touch /etc/pam.d/password-auth; rm -f /etc/pam.d/systole-web")
        system.run(f"""{INSTALL} systemd; rpm --install --force-debian --replacepkgs --nodeps build/packages/*.$(uname -m).rpm
            id hacluster systole-qnetd; test -d /var/lib/systole; zgrep -c . /usr/share/man/man8/crm_mon.8*
            crm ra info ocf:systole:IPaddr2 | grep cidr_netmask
            grep -x ExecStart=/usr/libexec/systole/bin/systoled /usr/lib/systemd/system/systole.service""")
    with suite.step("nothing in them names Debian's environment files or PAM stacks"):
        system.run("grep -x EnvironmentFile=-/etc/sysconfig/systole /usr/lib/systemd/system/systole.service")
        system.run("grep -rlE '/etc/default|common-auth' /usr/libexec/systole /usr/lib/systemd/system/systole* "
                   "/etc/pam.d/systole-web", 1)
    with suite.step("the manual pages name the packages' own directories"):
        system.run("zgrep -q /usr/libexec/systole/agents /usr/share/man/man7/systole-agents.7*")
        system.run("zgrep -E '/etc/default|/usr/lib/systole' /usr/share/man/man?/systole*", 1)


COROSYNC_CONF = """totem {\nversion: 2\ncluster_name: test\n}\nsystole {\nprovider: corosync\n}
nodelist {\nnode {\nname: n1\nnodeid: 1\nring0_addr: 127.0.0.1\n}\n}"""
DIRECTOR_CONF = 'virtual=127.0.0.1:80\n\treal=127.0.0.2:80 gate\n\tchecktype=negotiate\n\tservice={}\n\tlogin="a"\n\trequest="b"\n'


def minimal(suite):
    """With clang, GNU ld and make."""
    system = Debian(suite, "minimal", "trixie").lend_toolchain()
    unwanted = " ".join([*OPTIONAL.values(), "g++ cmake ccache mold ninja-build"]).split()
    system.run(f"{INSTALL} clang-22 make {' '.join(name for name in required('build') if name not in unwanted)}")
    with suite.step("a missing library is named with the option that does without it"):
        expect("-DSYSTOLE_WITH_COROSYNC=OFF" in system.run("CXX=clang++-22 cmake -B /tmp/refused", 1), "no option is named")
    with suite.step("plain CMake builds without any optional library, with the flags and directories that it is given"):
        system.run(f"""export CXX=clang++-22 CXXFLAGS='-O1 -frecord-command-line' LDFLAGS=-Wl,-z,now
            cmake -B build {' '.join(f'-DSYSTOLE_WITH_{name}=OFF' for name in OPTIONAL)} -DCMAKE_INSTALL_PREFIX=/srv/ha \
              -DCMAKE_INSTALL_SBINDIR=bin -DCMAKE_INSTALL_LIBEXECDIR=libexec -DCMAKE_INSTALL_MANDIR=/srv/man \
              -DCMAKE_INSTALL_SYSCONFDIR=etc
            cmake --build build -j "$(nproc)"
            cmake --install build >/dev/null; cmake --install build --component compat >/dev/null
            readelf -p .GCC.command.line /srv/ha/bin/systoled | grep -ce -O1; readelf -d /srv/ha/bin/systoled | grep BIND_NOW
            test -s /srv/man/man8/crm_mon.8; test -z "$(find /srv -xtype l)" """)
    requests = {
        "COROSYNC": f"mkdir -p /srv/ha/etc/corosync; echo '{COROSYNC_CONF}' >/srv/ha/etc/corosync/corosync.conf; "
                    "! SYSTOLE_NODE_NAME=n1 timeout 20 systoled",
        "SNMP": "! systole-fence-pdu -a 127.0.0.1 -n 1 -o validate-all", "WEB": "! systole-web",
        **{name: f"echo '{DIRECTOR_CONF.format(name.lower())}' >/tmp/web.cf; ! ldirectord /tmp/web.cf validate"
           for name in ("LDAP", "MYSQL", "PGSQL")}}
    for name, request in requests.items():
        with suite.step(f"a request for {name} is refused, and names the option"):
            said = system.run(f"PATH=/srv/ha/libexec/systole/bin:$PATH; {request}")
            expect("was built without" in said and f"-DSYSTOLE_WITH_{name}=ON" in said, said)


# Tests start programs of their own build, so the kernel must hand those to QEMU. Since Linux 6.7 a user namespace can have
# such a rule without changing this machine. unshare mounts a /proc for it, which takes a PID namespace. The shell reaps orphans.
EMULATED = """unshare --user --map-users=all --map-groups=all --pid --fork \
    --load-interp="$(cat /usr/share/qemu/binfmt.d/qemu-aarch64.conf)" bash -c '"$@"; exit' bash"""
SAME_ON_ALL_ARCHITECTURES = {"dpkg-dev", "libcli11-dev", "nlohmann-json3-dev"}


def arm64(suite):
    system = Debian(suite, "arm64", "trixie").lend_toolchain()
    libraries = [name if name in SAME_ON_ALL_ARCHITECTURES else f"{name}:arm64"
                 for name in required("build", "suites") if name.endswith("-dev")]
    with suite.step("a cross build for arm64 succeeds"):
        system.run(f"""dpkg --add-architecture arm64; apt-get update -qq
            {INSTALL} clang-22 g++-aarch64-linux-gnu qemu-user ninja-build protobuf-compiler esbuild pkgconf:arm64 \
              iproute2 iputils-ping nftables procps python3 resource-agents {' '.join(libraries)}
            cmake -B build/arm64 -G Ninja --toolchain cmake/arm64.cmake -DCMAKE_INSTALL_PREFIX=/usr -DBUILD_TESTING=ON \
              -DSYSTOLE_QUICK_BUILD=ON -DCMAKE_CXX_FLAGS=-O1
            cmake --build build/arm64 -j "$(nproc)" --target programs suites""")
    with suite.step("it installs, with its manual pages, where its programs cannot run"):
        system.run("""mount --bind /dev/null /usr/bin/qemu-aarch64; DESTDIR=/tmp/arm64 cmake --install build/arm64 >/dev/null
            aarch64-linux-gnu-readelf -h /tmp/arm64/usr/sbin/systoled | grep AArch64
            test -s /tmp/arm64/usr/share/man/man8/systoled.8""")
    with suite.step("the unit suites pass under QEMU; they open the journals that x86-64 wrote in tests/fixtures"):
        system.run(f"{EMULATED} python3 tests/run.py built arm64")


if __name__ == "__main__":
    main("builds", debian12, debian13, source_package, rpm, minimal, arm64, needs_programs=False)
