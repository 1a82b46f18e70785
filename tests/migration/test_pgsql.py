#!/usr/bin/env python3
"""Debian's pgsql agent, set up as people do it: after each fault there is one primary at most, with every acknowledged row."""
import os
import time

from lab.harness import Cluster, deadline, expect, main
from pgsql_lab import ADDRESS, FAILING, JAM, PATIENCE, PREPARE, as_in_the_tutorial, database

WAL_SENDER_TIMEOUT = 60  # Seconds; PostgreSQL's default.


def failed_address(suite):
    with database(suite) as (lab, client):
        with suite.step("the address vanishes from n1: the promoted role and the addresses move to n2"):
            lab.exec("n1", "ip", "address", "flush", "to", ADDRESS, check=True)
            client.expect_service_on("n2")


def is_blocked(view, name):
    return view.resource(name) is not None and view.resource(name).get("blocked") == "true"


def blocked_stop(suite):
    with database(suite) as (lab, client):
        cluster = Cluster(lab)
        with suite.step("the address fails to stop and is blocked: n1 goes on serving"):
            lab.exec("n1", "touch", JAM, check=True)
            cluster.crm("n3", "resource", "stop", "address")
            client.wait(lambda: is_blocked(cluster.view("n3"), "address"), "the address blocked")
            cluster.crm("n3", "resource", "start", "address")
            cluster.idle("n3", PATIENCE)
            client.expect_service_on("n1")
        with suite.step("the promoted role is banned from n1, which cannot be demoted: n2 is not promoted"):
            cluster.load("n3", "location leave-n1 pg-clone role=Promoted -inf: n1")
            cluster.idle("n3", PATIENCE)
            client.expect_service_on("n1")
        with suite.step("after the repair and a cleanup, the promoted role and the addresses move to n2"):
            lab.exec("n1", "rm", JAM, check=True)
            cluster.crm("n3", "resource", "cleanup", "address")
            client.expect_service_on("n2")


def lost_primary(suite):
    with database(suite, as_in_the_tutorial()) as (lab, client):
        cluster = Cluster(lab)
        with suite.step("n1 loses power: it is fenced, and n2 takes over"):
            lab.kill("n1")
            client.expect_service_on("n2")
        with suite.step("n1 returns with the data of a primary, and does not become one"):
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            client.wait(lambda: "pg_start_0" in cluster.view("n3").failures, "the agent's refusal to start on n1")
            cluster.idle("n3", PATIENCE)
            client.expect_service_on("n2")
            expect(not client.is_primary("n1"), "n1 is a primary")


def switchover(suite):
    with database(suite, as_in_the_tutorial()) as (lab, client):
        with suite.step("a standby of n1 moves the primary, and its shutdown does not wait for the replica's timeout"):
            Cluster(lab).crm("n3", "node", "standby", "n1")
            client.expect_service_on("n2")
            deadline(client.longest_outage(), 15, "the client could not write for")
            expect(client.longest_outage() < WAL_SENDER_TIMEOUT - 10, "the primary has waited for its replica")


def fenced_nodes(lab):
    return {line.split()[2] for line in Cluster(lab).crm("n3", "fencing", "history").stdout.splitlines() if " successful" in line}


def failed_demotion(suite):
    for failing, fenced in (("demote", set()), ("demote stop", {"n1"})):
        with database(suite, as_in_the_tutorial("ocf:test:pgsql")) as (lab, client):
            with suite.step(f"n1 goes into standby, and these actions fail there: {failing}. n2 takes over"):
                lab.exec("n1", "tee", FAILING, input=failing, check=True)
                Cluster(lab).crm("n3", "node", "standby", "n1")
                client.expect_service_on("n2")
                print(f"     the client could not write for {client.longest_outage():.1f} s", flush=True)
                expect(fenced_nodes(lab) == fenced, f"fenced: {fenced_nodes(lab)}")


def data_status(lab, node):
    return lab.exec("n3", "crm_attribute", "-N", node, "-l", "forever", "-n", "pg-data-status", "-Gq").stdout.strip()


def stale_replica(suite):
    with database(suite, as_in_the_tutorial()) as (lab, client):
        cluster = Cluster(lab)
        with suite.step("after a backup, n2 goes into standby, n1 takes writes alone, and then n1 loses power"):
            cluster.crm("n3", "configure", "save", "/run/good.crm")
            cluster.crm("n3", "node", "standby", "n2")
            client.wait(lambda: data_status(lab, "n2") == "DISCONNECT", "the agent's mark on n2")
            client.expect_service_on("n1")
            lab.kill("n1")
            cluster.wait_online(*lab.names, seconds=PATIENCE)
            client.wait(lambda: "pg_start_0" in cluster.view("n3").failures, "the agent's refusal to start on n1")
        with suite.step("undo, load and apply end the standby, and n2 is not promoted"):
            said = [cluster.crm("n3", "-F", "configure", *command.split()) for command in
                    ("undo", "load replace /run/good.crm", "load update /run/good.crm", "apply --prune /run/good.crm")]
            client.wait(lambda: cluster.view("n3").running_on("pg") == ["n2"], "the replica on n2")
            time.sleep(30)  # The agent offers a replica for promotion after four monitors.
            expect(not client.is_primary("n2") and data_status(lab, "n2") == "DISCONNECT", cluster.text("n3"))
            expect("via crm node standby at" in said[0].stdout, said[0].stdout)
            expect(all("pg-data-status of node n2 stays as it is now" in each.stderr for each in said[1:]), said)
        with suite.step("without its lock n1 is the primary again, with every row"):
            lab.exec("n1", "sh", "-ec", f"{PREPARE}; rm /srv/pg/tmp/PGSQL.lock", check=True)
            cluster.crm("n3", "resource", "cleanup", "pg")
            client.expect_service_on("n1")


def as_other_user(suite):
    suite.skip("pgsql", "its agent needs su, and each node its own port: run as root")


if __name__ == "__main__":
    SCENARIOS = [failed_address, blocked_stop, lost_primary, switchover, failed_demotion, stale_replica]
    main("pgsql", *(SCENARIOS if os.geteuid() == 0 else [as_other_user]))
