#!/usr/bin/env python3
"""Three nodes, fencing on: whoever dies, and however, the service answers from another node, and only there."""
from lab.harness import Cluster, expect, main, wait_for
from lab.scenarios.failover import daemon_killed, deaths, device_fails


def warnings_in_the_log(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        with suite.step("the DC's log names an operation that failed on another node, with the agent's reason"):
            cluster.wait_online(*lab.names)
            cluster.load("n1", "property stonith-enabled=false", "primitive app ocf:pacemaker:Dummy params fail_start_on=n3",
                         "location here app 100: n3")
            cluster.wait_running("app", "n1", "n2")
            expect("warning: Resource app failed on n3 (start: error): start fails on n3" in lab.log("n1"), lab.log("n1"))
        with suite.step("the loss of quorum is a warning"):
            lab.kill("n2")
            lab.kill("n3")
            wait_for(lambda: "warning: This partition has lost quorum: it has 1 of 3 votes and needs 2" in lab.log("n1"), 60,
                     "the warning", last=lambda: lab.log("n1"))


def capacity_runs_out(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        with suite.step("when capacity runs out in a failover, the idle cluster has no work left"):
            cluster.wait_online(*lab.names)
            for node in lab.names:
                cluster.crm("n1", "node", "utilization", node, "set", "cpu", "4")
            needing = "primitive {} ocf:pacemaker:Dummy utilization cpu={}".format
            cluster.load("n1", "property stonith-enabled=false placement-strategy=balanced", "rsc_defaults resource-stickiness=100",
                         needing("fs", 1), needing("app", 2), "group web fs app", needing("batch", 3), needing("report", 3),
                         "location web-on-n2 web 1: n2")
            cluster.wait_running("app", "n2")
            lab.kill("n2")
            cluster.wait_running("fs", "n1", "n3", asking="n1")
            cluster.idle("n1")
            expect(cluster.view("n1").running_on("app"), cluster.text("n1"))
            plan = lab.exec("n1", "crm_simulate", "--live-check", "--run", check=True).stdout
            expect(not plan.partition("Transition Summary:")[2].strip(), plan)


SCENARIOS = (deaths, daemon_killed, device_fails, capacity_runs_out, warnings_in_the_log)


if __name__ == "__main__":
    main("failover", *SCENARIOS)
