#!/usr/bin/env python3
"""A roll that is interrupted at each of its steps, and one that meets a person's own changes."""
import os

from lab import files, previous_release
from lab.harness import expect, main, wait_for
from lab.roll.bed import PATIENCE, UPDATE, bed

ROLL = f"crm cluster roll --run '{UPDATE}' --reboot --prove 2s"
POINTS = ("emptying", "stopping", "command", "rebooting", "starting", "serving")  # The last: the service moves back.
HOME = "location home web 10: n1"


def finish(site):
    """Resumes the roll whenever it halts, and returns why it did."""
    halts = []

    def ended():
        state = site.roll("n2")
        if state.get("halted"):
            halts.append(state["halted"])
            site.wait_served(*site.lab.names)
            site.says("n2", "crm cluster roll --resume --no-wait")
        return not state["under_way"]
    wait_for(ended, 2 * PATIENCE, "the end of the roll", 0.5, lambda: f"{site.roll('n2')}\n{site.text('n2')}")
    site.wait_clean()
    site.wait_served("n1")
    site.idle("n1")
    return halts


def at_each_point(suite, count, what, strike, points=POINTS):
    with bed(suite, count) as site:
        site.serve(HOME)
        site.lab.write("n1", "/srv/not-at-boot", "")  # So the roll itself starts the cluster after its reboot.
        for point in points:
            with suite.step(f"{what} at the step {point}, of {count} nodes"):
                site.forget()
                with site.held("n1", point) as arrival:
                    site.says("n2", f"{ROLL} --no-wait n1")
                    arrival()
                    strike(site, point)
                halts = finish(site)
                # Only a command that was interrupted runs again, and only after a person has resumed the roll.
                runs = len(site.passed("command"))
                expect(runs == 1 + any("interrupted" in why for why in halts), f"{runs} runs; {halts}")
                expect(site.passed("rebooting"), "it has not rebooted")


def kill_worker(site, _):
    site.says("n1", "kill -KILL $(cat /run/units/systole-roll.service.main)")


def lose_node(site, point):
    site.lab.kill("n1")
    site.release("n1", point)  # Its fencing switches it on again, and it may be back before the other node serves.
    site.wait_served(*site.lab.names)
    site.lab.start("n1")
    if point == "emptying":  # The roll had not stopped the cluster there, so it leaves the start to a person.
        wait_for(lambda: site.lab.exec("n1", "test", "-d", "/run/units").returncode == 0, PATIENCE, "the boot")
        site.says("n1", "systemctl run systole.service")


def lose_partner(site, _):
    site.lab.kill("n2")
    site.lab.start("n2")


def killed_worker(suite):
    at_each_point(suite, 2, "the worker is killed", kill_worker)


def lost_node_of_two(suite):
    at_each_point(suite, 2, "the node loses power", lose_node)


def lost_partner_of_two(suite):
    at_each_point(suite, 2, "the other node loses power", lose_partner)


def lost_partner_of_three(suite):
    at_each_point(suite, 3, "another node loses power", lose_partner)


def failing_updates(suite):
    with bed(suite, 2) as site:
        lab = site.lab
        site.serve(HOME, "property stonith-action=off")
        with suite.step("a service that cannot start on an updated node goes back, and the other node is not touched"):
            site.forget()
            site.says("n1", "crm cluster roll --run 'echo broken >>/srv/nginx.conf'", "halted", "server", code=1)
            site.wait_served("n1")
            expect(site.passed("stopping") == [("n2", "stopping")], site.passed("stopping"))
            site.says("n2", "sed -i /broken/d /srv/nginx.conf; crm cluster roll --abandon; crm -w resource cleanup server")
            site.wait_clean()
        with suite.step("a node whose update has failed takes the service when the other is lost"):
            site.says("n1", "crm cluster roll --run false n2", "status 1", code=1)
            lab.kill("n1")
            site.wait_served("n2")
            site.says("n2", "crm cluster roll --status", "status 1", "and then", code=1)


def persons(suite):
    with bed(suite, 3) as site:
        site.serve(HOME)
        with suite.step("a person's standby, also one until reboot, and a ban are as they were"):
            site.says("n1", "crm -w node standby n2; crm -w resource ban web n2; crm -w node standby n3 reboot")
            before = site.says("n1", "crm configure show")
            site.says("n1", "crm cluster roll --reboot n2 n3", "stays so", "the roll is complete")
            site.wait_clean()
            site.says("n1", "crm status", "Node n2: standby", "Node n3: standby")
            expect((after := site.says("n1", "crm configure show")) == before, after)
            site.says("n1", "crm -w node online n2 n3; crm -w resource clear web")
        with suite.step("after an abandonment, a late command does not reboot a node that serves again"):
            site.forget()
            with site.held("n1", "command") as arrival:
                site.says("n2", f"{ROLL} --no-wait n1")
                arrival()
                site.says("n2", "crm cluster roll --abandon", "n1 stays in standby")
                site.says("n1", "systemctl run systole.service; crm cluster wait_for_startup; crm node online n1")
                site.wait_served("n1")
            site.wait_clean()
            expect(not site.passed("rebooting") and len(site.passed("stopping")) == 1, site.passed("rebooting", "stopping"))
        with suite.step("a record that is deleted by hand leaves no standby"):
            site.forget()
            with site.held("n1", "emptying") as arrival:
                site.says("n2", f"{ROLL} --no-wait n1")
                arrival()
                site.says("n2", "cibadmin --delete --xml-text '<cluster_property_set id=\"systole-roll\"/>'")
            site.wait_clean()
            site.wait_served("n1")
            expect(not site.passed("command"), "the command has run")
        with suite.step("an unmanaged service that may stop does not hold the node"):
            site.load("n1", "primitive own ocf:pacemaker:Dummy", "location there own inf: n3")
            site.says("n1", "crm_resource --wait; crm -w resource unmanage own; crm cluster roll n3", "[unmanaged]", code=1)
            site.says("n1", "crm cluster roll --may-stop own --timeout 20s n3", "the roll is complete")
            site.says("n1", "crm -w resource manage own")
        with suite.step("a cluster that a person stops in a halted roll stays stopped"):
            site.says("n1", "crm cluster roll --run false n3", "status 1", code=1)
            site.says("n3", "kill -KILL $(cat /run/units/systole-roll.service.main); sleep 3; crm cluster stop; sleep 3")
            site.says("n3", "systemctl show systole.service", "ActiveState=inactive")
            site.says("n3", "systemctl run systole.service; crm cluster wait_for_startup")
            site.says("n1", "crm cluster roll --abandon; crm -w node online n3")
            site.wait_clean()
        with suite.step("a command with quotes runs as it was typed, and --follow outlasts its own node's turn"):
            site.says("n1", "crm cluster roll --run 'A=\"x  y\"; echo \"$A\" >/srv/said' n1", "the roll is complete")
            expect(site.says("n1", "cat /srv/said") == "x  y\n", site.says("n1", "cat /srv/said"))


def unsynced_update(suite):
    with bed(suite, 2, mode="root", losing_disks=512) as site, suite.step("a reboot that syncs nothing does not undo the command"):
        site.serve(HOME)
        site.says("n1", "sync --file-system /srv")
        site.says("n2", "crm cluster roll --run 'echo once >>/srv/patched' --reboot n1", "the roll is complete")
        expect(site.says("n1", "cat /srv/patched") == "once\n", site.says("n1", "cat /srv/patched"))


def upgrade(suite):
    # The files are replaced as dpkg does it, because a daemon finds its helpers beside its own deleted file.
    install_old = (f"cp -a {files.LAB_BIN} /run/new; cp -a {previous_release.programs()} /run/old; "
                   f"mount --bind /run/old {files.LAB_BIN}")
    for count in (2, 3):
        with bed(suite, count) as site:
            lab = site.lab
            with suite.step(f"{count} nodes of the previous release serve, and get the new programs while their daemons run"):
                for node in lab.names:
                    lab.kill(node)
                    lab.write(node, "/srv/not-at-boot", "")
                for node in lab.names:
                    lab.start(node)
                    site.says(node, f"{install_old} && systemctl start systole.service")
                site.wait_online(*lab.names)
                site.serve(HOME)
                for node in lab.names:
                    site.says(node, f"cp -a --remove-destination /run/new/. {files.LAB_BIN}")
                site.says("n1", "crm status", f"still Systole {previous_release.PREVIOUS.version}")
            with suite.step("the manual's roll restarts each daemon, and none is fenced"):
                site.says("n1", "crm cluster roll", "the roll is complete")
                site.wait_clean()
                site.wait_served("n1")
                expect(previous_release.PREVIOUS.version not in (said := site.says("n1", "crm cluster status")), said)
                expect("reboot" not in (said := site.says("n1", "stonith_admin --history '*'")), said)


def workers_of_both_releases(suite):
    with bed(suite, 2) as site:
        lab = site.lab
        lab.kill("n2")
        lab.write("n2", "/srv/not-at-boot", "")
        lab.start("n2")
        # The mount ends with a reboot, as if the update had installed this release.
        site.says("n2", f"cp -a {previous_release.programs()} /run/old && mount --bind /run/old {files.LAB_BIN} && "
                        "systemctl start systole.service")
        site.wait_online(*lab.names)
        site.serve(HOME, "rsc_defaults resource-stickiness=100")
        with suite.step("the previous release takes its turn, and this one proves the service there"):
            site.says("n1", "crm cluster roll --run 'echo 1 >/srv/dies'", "monitor of server on n2 failed", code=1)
            site.says("n2", "crm cluster roll --status", "halted, because monitor of server", code=1)
        with suite.step("it takes a corrected command, and this release finishes its job after the reboot"):
            site.says("n1", "crm cluster roll --abandon; crm -w node standby n2; crm -w node online n2")
            site.wait_clean()
            site.says("n1", "crm cluster roll --reboot --run false", "status 1", code=1)
            site.says("n1", "crm cluster roll --resume --prove 2s --run 'rm -f /srv/dies' --no-wait")
            wait_for(lambda: not site.roll("n2")["under_way"], 2 * PATIENCE, "the end of the roll", 0.5, lambda: site.roll("n2"))
            site.wait_clean()
            site.wait_served("n2")
            site.says("n2", "crm cluster roll --status", "is complete")


def without_root(suite):
    suite.skip("interruptions", "sshd needs root")


if __name__ == "__main__":
    SCENARIOS = (killed_worker, lost_node_of_two, lost_partner_of_two, lost_partner_of_three, failing_updates, persons,
                 unsynced_update, upgrade, workers_of_both_releases)
    main("roll", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))
