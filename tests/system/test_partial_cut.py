#!/usr/bin/env python3
"""Five nodes are split into two pairs and a lone node, and the network between the pairs heals except for one path."""
from lab.harness import FENCING, Cluster, expect, main, own_ring, wait_for


@own_ring("the merges")
def two_pairs(suite):
    with suite.laboratory(5, token=2000) as lab:
        if lab.loopback:
            return suite.skip("a partial cut", "it needs namespaces")
        cluster = Cluster(lab, every=0.2)

        def wait_view(*members, quorate):
            for node in members:
                wait_for(lambda n=node: cluster.views(n)[-1][1:] == (list(members), quorate), 40,
                         f"a view of {' '.join(members)} on {node}", every=0.2)

        def switched_off():
            return {event["node"] for event in lab.events() if event["what"] == "off"}

        with suite.step("the pairs n1 n3 and n2 n4 have no quorum, and n5 is alone"):
            cluster.wait_online(*lab.names)
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive app ocf:pacemaker:Dummy",
                         "location home app 100: n4")
            cluster.wait_running("app", "n4")
            cluster.idle("n1")
            passing = [lab.cut(*path) for path in (("n1", "n4"), ("n3", "n2"), ("n3", "n4"))]
            lab.cut("n1", "n2")
            isolation = lab.cut("n5")
            wait_view("n1", "n3", quorate=False)
            wait_view("n2", "n4", quorate=False)
        with suite.step("only n1 and n2 stay apart: n1, n3 and n4 get quorum, fence the others and run the service"):
            for cut in passing:
                lab.heal(cut)
            wait_view("n1", "n3", "n4", quorate=True)
            cluster.wait_online("n1", "n3", "n4")
            cluster.wait_running("app", "n4", asking="n3", seconds=60)
            expect(switched_off() == {"n2", "n5"}, f"switched off: {switched_off()}")
        with suite.step("n5 returns and joins them, and n4 is not fenced"):
            lab.heal(isolation)
            cluster.wait_online("n1", "n3", "n4", "n5", seconds=60)
            cluster.idle("n3")
            expect(switched_off() == {"n2", "n5"}, f"switched off: {switched_off()}")
            expect(cluster.view("n3").running_on("app") == ["n4"], cluster.text("n3"))
    return None


if __name__ == "__main__":
    main("partial-cut", two_pairs)
