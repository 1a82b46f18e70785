#!/usr/bin/env python3
"""external/nut through systole-fence-glue, against NUT's upsd and dummy driver in a lab's own network."""
import pathlib
import re

from lab.guests.servers import run
from lab.harness import Cluster, expect, main, wait_for
from lab.paths import TESTBEDS

SERVER = "/run/lab/nut"
FILES = {
    "ups.conf": "[ups2]\ndriver = dummy-ups\nport = ups2.dev\n",
    "ups2.dev": "ups.status: OL\n",
    "upsd.conf": "LISTEN 127.0.0.1\n",
    "upsd.users": "[cluster]\npassword = secret\ninstcmds = ALL\n",
}
DEVICE = "primitive ups stonith:external/nut params hostname=n2 ups=ups2@127.0.0.1 username=cluster password={} reset=load.off"


def unpack_server(directory):
    """nut-server is unpacked, not installed: it would bring udev into every guest of vmlab."""
    run(TESTBEDS / "install-packages", "cluster-glue", "nut-client")
    pathlib.Path(directory).mkdir()
    run("sh", "-c", "apt-get download -qq nut-server && dpkg -x nut-server_*.deb .", cwd=directory)
    for name, text in FILES.items():
        pathlib.Path(directory, name).write_text(text)


def nut(suite):
    with suite.laboratory(2) as lab:
        def device_ran():
            return re.search("instcmd.*load.off", lab.exec("n1", "cat", "/run/nut.log").stdout)

        unpack_server(lab.shared("nut"))
        cluster = Cluster(lab)
        cluster.wait_online("n1", "n2", seconds=90)
        with suite.step("the device starts when the UPS is on line"):
            lab.exec("n1", "sh", "-c", f"export NUT_CONFPATH={SERVER} NUT_STATEPATH=/run NUT_ALTPIDPATH=/run\n"
                     f"setsid {SERVER}/lib/nut/dummy-ups -u root -a ups2 -DD >/run/nut.log 2>&1 &\n"
                     f"sleep 1; setsid {SERVER}/lib/nut/upsd -u root -F >/dev/null 2>&1 &", check=True)
            wait_for(lambda: "OL" in lab.exec("n1", "upsc", "ups2@127.0.0.1").stdout, 60, "upsd answers", every=0.3)
            cluster.load("n1", DEVICE.format("wrong"), "location only-n1 ups -inf: n2")
            cluster.wait_running("ups", "n1", seconds=60)
        with suite.step("a wrong password is a failure"):
            result = lab.exec("n1", "stonith_admin", "--reboot", "n2", timeout=120)
            expect(result.returncode != 0 and not device_ran(), result.stdout + result.stderr)
        with suite.step("with the right one the command reaches the driver"):
            cluster.load("n1", DEVICE.format("secret"))
            cluster.idle("n1")
            lab.exec("n1", "stonith_admin", "--reboot", "n2", timeout=120, check=True)
            wait_for(device_ran, 30, "the driver logs load.off", every=0.3,
                     last=lambda: lab.exec("n1", "cat", "/run/nut.log").stdout)


if __name__ == "__main__":
    main("nut", nut)
