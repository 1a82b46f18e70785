#!/usr/bin/env python3
"""A process helper that hangs while its daemon runs."""
import os

from lab.harness import FENCING, Cluster, expect, main, wait_for

SERVICE = """#!/bin/sh
case $1 in
  start) touch /run/app.up ;;
  stop) rm -f /run/app.up ;;
  status) [ -e /run/app.up ] || exit 3 ;;
esac
"""


def stuck_executor(suite):
    with suite.laboratory(3, token=4000) as lab:
        for node in lab.names:
            lab.write(node, "/etc/init.d/app", SERVICE, 0o755)
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names, seconds=60)
        cluster.load("n2", FENCING.format(nodes=" ".join(lab.names)).replace("params", "params pcmk_delay_base=20s"),
                     "primitive app lsb:app op monitor interval=1s timeout=5s", "location home app 100: n1")
        cluster.wait_running("app", "n1")
        cluster.idle("n2")
        helper = lab.exec("n1", "pgrep", "-ox", "systole-execd", check=True).stdout.strip()
        with suite.step("the log names a helper that hangs, and health does not wait for it"):
            lab.exec("n1", "sh", "-ec", f"kill -STOP {helper}; rm /run/app.up", check=True)
            health = cluster.crm("n1", "cluster", "health", check=False).stdout
            # The helper checks the key of Systole's own ring for health. Over Corosync, only the monitor needs it.
            over_corosync = os.environ.get("SYSTOLE_LAB_PROVIDER") == "corosync"
            of_files = "key are not compared" if over_corosync else "could not be checked"
            expect(of_files in health and lab.status()["daemons"].get("n1"), health)
            wait_for(lambda: "systole-execd has not answered" in lab.log("n1"), 20 if over_corosync else 0, "the warning")
        with suite.step("the daemon ends after the monitor's timeout, with a status for which systemd restarts it"):
            wait_for(lambda: not lab.status()["daemons"].get("n1"), 60, "the end of the daemon")
            expect((state := lab.ask("daemon", node="n1"))["exit"] == 1, state)
        with suite.step("the next daemon recovers the dead service, the old helper is ended, and no node is fenced"):
            lab.start("n1")
            wait_for(lambda: lab.exec("n1", "test", "-e", "/run/app.up", "-a", "!", "-e", f"/proc/{helper}").returncode == 0,
                     60, "the recovery", every=0.2)
            cluster.idle("n2")
            expect(not [event for event in lab.events() if event["what"] == "off"], lab.events())


if __name__ == "__main__":
    main("stuck-executor", stuck_executor)
