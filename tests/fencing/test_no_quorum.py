#!/usr/bin/env python3
"""no-quorum-policy=suicide with real daemons."""
from lab.harness import FENCING, Cluster, expect, main, wait_for


def suicide(suite):
    def switched_off():
        return [event["node"] for event in lab.events() if event["what"] == "off"]

    with suite.laboratory(3, token=3000) as lab:
        cluster = Cluster(lab)
        with suite.step("three nodes run with no-quorum-policy=suicide"):
            cluster.wait_online(*lab.names, seconds=60)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "property no-quorum-policy=suicide")
            cluster.wait_running("fencing", seconds=60)
            cluster.idle("n1", 60)
        with suite.step("n1 fences itself when the others have left"):
            lab.stop("n3")
            lab.stop("n2")
            wait_for(switched_off, 60, "n1 fencing itself", last=lambda: lab.log("n1")[-2000:])
            expect(switched_off() == ["n1"], f"switched off: {switched_off()}")
        with suite.step("it boots alone, has never had quorum, and stays up"):
            wait_for(lambda: "DC of a partition without quorum" in "".join(lab.log("n1").split("runs as")[2:]), 90,
                     "n1 as DC again")
            cluster.idle("n1", 60)
            expect(switched_off() == ["n1"], f"switched off: {switched_off()}")


if __name__ == "__main__":
    main("no-quorum", suicide)
