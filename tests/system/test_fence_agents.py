#!/usr/bin/env python3
"""A device as Pacemaker's users configure it, and the warning about sbd's disk. tests/fencing/test_agent_input.py has more."""
from lab.fencing import agent_calls
from lab.fencing.agent_cases import LISTING, one
from lab.harness import expect, main

CLOUD = one("a cloud", agent=LISTING + "_status", action="off", fail="monitor:1", pcmk_host_map=r"n3:VM\ three",
            pcmk_host_check="dynamic-list", count=1500)
SBD = '<primitive id="pill" class="stonith" type="fence_sbd"/>'


def session(suite):
    with agent_calls.systole([CLOUD]) as fencer:
        lab = suite.lab = fencer.lab
        with suite.step("a device starts at its second try, is found through a long list, and leaves 'VM three' off"):
            outcome = fencer.run(CLOUD)
            found = agent_calls.summary(CLOUD, outcome)
            target = "(nodename=n3 port=VM three)"
            expect(found == f"list() | a: monitor() monitor() off{target} status{target} => started, fenced", found)
            agent_calls.expect_environment(outcome)
        with suite.step("a commit says that an action which fences nothing is ignored"):
            done = fencer.cluster.crm("n1", *f"configure primitive lamp stonith:{CLOUD.devices[0].agent} params action=on".split())
            expect("action=on is ignored" in done.stdout + done.stderr, done.stdout + done.stderr)

        def warns(disks):
            lab.exec("n1", "sh", "-c", "cat >/etc/default/sbd", input=f'SBD_DEVICE="{disks}"\n', check=True)
            return "is a single point of failure" in lab.exec("n1", "crm", "cluster", "health").stdout

        with suite.step("health warns of one sbd disk that is in use, and not of three"):
            expect(not warns("/dev/a"), "it warns although sbd is not used")
            lab.exec("n1", "cibadmin", "--create", "--scope", "resources", "--xml-text", SBD, check=True)
            expect(warns("/dev/a"), "it does not warn of one disk")
            expect(not warns("/dev/a;/dev/b;/dev/c"), "it warns of three disks")


if __name__ == "__main__":
    main("fence-agents", session)
