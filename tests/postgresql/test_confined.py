#!/usr/bin/env python3
"""PostgreSQL's programs lose the descriptors that SELinux would take from them."""
import os

from lab.confinement import confined, silenced
from lab.harness import expect, main, wait_for
from lab.postgresql.installation import Installation
from lab.postgresql.site import PATIENCE, Site

WRAPPERS = "/srv/confined"
PROGRAMS = ("postgres", "psql", "pg_ctl", "pg_isready", "pg_controldata", "pg_rewind", "pg_basebackup")


def confined_programs(suite):
    if os.geteuid() != 0:
        return suite.skip("PostgreSQL", "it runs as a user of its own: run as root")
    with Site.up(f"confined-{os.getpid()}", 2, Installation(debian=False, segment=1), token=1000) as site:
        suite.lab = lab = site.lab

        def wrap(node, program, wrapper):
            lab.write(node, f"{WRAPPERS}/{program}", wrapper(f"{site.installation.bin}/{program}"), 0o755)

        for node in site.nodes:
            os.mkdir(lab.disk(node, WRAPPERS))
            for program in PROGRAMS:
                wrap(node, program, confined)
        with suite.step("if the output of postgres is lost, the start fails and says so"):
            wrap("n1", "postgres", silenced)
            site.configure(bin_directory=WRAPPERS)
            wait_for(lambda: "postgres -C printed nothing" in site.cluster.text("n1"), PATIENCE, "the reason", 0.5, site.state)
        with suite.step("with confined programs, one node is promoted and the other gets its copy"):
            wrap("n1", "postgres", confined)
            site.cluster.crm("n1", "resource", "cleanup", "db")
            expect(site.wait_ready() == "n1", site.state())
            expect(site.query("n1", "insert into numbers values (1)") == [], site.state())
        with suite.step("the replica takes over with the row, and the old primary follows it"):
            site.power_off("n1")
            wait_for(lambda: site.query("n2", "select pg_is_in_recovery()") == [["f"]], PATIENCE, "the promotion", 0.5, site.state)
            site.power_on("n1")
            expect(site.wait_ready() == "n2" and site.query("n1", "select id from numbers") == [["1"]], site.state())


if __name__ == "__main__":
    main("postgresql-confined", confined_programs)
