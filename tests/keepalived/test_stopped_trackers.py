#!/usr/bin/env python3
"""An imported pair whose tracker is restarted, banned or stopped. What-if must name the node that then holds the address."""
import re

from lab.harness import expect, main
from tracked_pair import tracked_pair

RESTART = "crm resource restart chk-clone"
STOP, START = "crm -w resource stop chk-clone", "crm -w resource start chk-clone"
BAN, CLEAR = "crm -w resource ban chk-clone {}", "crm -w resource clear chk-clone"


def broken_node(suite, pair):
    """The check of n1, which is preferred, fails."""
    with suite.step("neither a restart, nor a ban and its end, gives the address to the broken node"):
        pair.fail("n1")
        pair.rests_on("n2")
        pair.do(RESTART, "n2")
        pair.do(BAN.format("n1"), "n2")
        expect("stopped on n1" in pair.stopped_tracker(), pair.stopped_tracker())
        pair.do(CLEAR, "n2", predicts=False)  # What-if says that it expects a tracker that starts to pass.
        expect(not pair.stopped_tracker(), pair.stopped_tracker())
    with suite.step("a tracker that is stopped on all nodes counts nowhere, and health says so"):
        pair.do(STOP, "n1")
        expect("stopped on all nodes" in pair.stopped_tracker(), pair.stopped_tracker())
    with suite.step("a node that starts meanwhile does not wait for it"):
        pair.do("crm -w node standby n1", "n2")
        pair.do("crm -w node online n1", "n1")
        pair.shell(START)
        pair.rests_on("n2")
    with suite.step("a node without a verdict takes over if the holder leaves"):
        pair.do(BAN.format("n1"), "n2")
        pair.do("crm -w node standby n2", "n1")


def healthy_nodes(suite, pair):
    with suite.step("while both checks pass, a restart, a stop and a start move nothing"):
        for command in (RESTART, STOP, START):
            pair.do(command, "n1")
    with suite.step("a holder without a verdict yields, and takes over again when the other node is lost"):
        pair.do(BAN.format("n1"), "n2")
        expect(re.search(r"ip-\S+ +moves +n2 -> n1", said := pair.shell("crm whatif n2 dies")), said)
        pair.lab.kill("n2")
        pair.rests_on("n1")


def scenario(name, steps, tracker, more=""):
    def play(suite):
        with tracked_pair(suite, tracker, more) as pair:
            steps(suite, pair)
    play.__name__ = name
    return play


def sticky_holder(suite, pair):
    with suite.step("with nopreempt, the holder yields to a good verdict, and not to a bad one"):
        pair.do(BAN.format("n1"), "n2")
        pair.do(CLEAR, "n2")
        pair.fail("n1")
        pair.rests_on("n2")
        pair.do(BAN.format("n2"), "n2")


def tracked_file(suite):
    with tracked_pair(suite, "", "track_file {\nchk weight -60\n}", head="track_file chk {\nfile /srv/number\n}\n") as pair:
        healthy_nodes(suite, pair)


def earlier_import(suite):
    """With a negative weight, release 0.4.0 wrote the same text without the tracker's colocation."""
    with tracked_pair(suite, "weight -60") as pair:
        with suite.step("health notes an import of release 0.4.0"):
            pair.do("crm -w configure delete site-with-chk-clone", "n1")
            expect([each["grade"] for each in pair.findings("outdated-import")] == ["note"], pair.findings("outdated-import"))
        with suite.step("its holder stays without a verdict, but a broken backup gains nothing by losing its own"):
            pair.do(BAN.format("n1"), "n1")
            pair.do(CLEAR, "n1")
            pair.fail("n1")
            pair.rests_on("n2")
            pair.do(RESTART, "n2")
            pair.do(BAN.format("n1"), "n2")
            pair.do(CLEAR, "n2", predicts=False)
        with suite.step("a new import moves nothing, and ends the note"):
            pair.do(f"crm import {pair.FILES} >/srv/new.crm && crm -w configure load update /srv/new.crm", "n2", predicts=False)
            expect(not pair.findings("outdated-import"), pair.findings("outdated-import"))


if __name__ == "__main__":
    main("stopped-trackers", scenario("negative_weight", broken_node, "weight -60"), scenario("no_weight", broken_node, ""),
         scenario("positive_weight", healthy_nodes, "weight 60"), scenario("nopreempt", sticky_holder, "", "nopreempt"),
         scenario("preempt_delay", healthy_nodes, "", "preempt_delay 2"), tracked_file, earlier_import)
