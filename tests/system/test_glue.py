#!/usr/bin/env python3
"""cluster-glue's fencing plugins are listed, described and run (docs/guide/fencing.md)."""
import os

from lab.harness import Cluster, expect, main, wait_for


def meatware(suite):
    if not os.access("/usr/sbin/meatclient", os.X_OK):
        suite.skip("cluster-glue's plugins", "the package cluster-glue is not installed")
        return
    with suite.laboratory(3) as lab:
        cluster = Cluster(lab)
        cluster.wait_online(*lab.names, seconds=90)
        with suite.step("the shell and stonith_admin list and describe them"):
            for command, wanted in (("crm ra list stonith", "external/nut"), ("stonith_admin -I", "apcsmart"),
                                    ("crm ra info stonith:external/nut", "statusvar"),
                                    ("stonith_admin -M -a meatware", "hostlist")):
                said = lab.exec("n1", *command.split(), check=True).stdout
                expect(wanted in said, f"{command}: {said[:500]}")
        with suite.step("with meatware, a lost node's service moves only after meatclient has confirmed the reset"):
            cluster.load("n1", 'primitive operator stonith:meatware params hostlist="n1 n2 n3" op monitor interval=60s',
                         "primitive web ocf:pacemaker:Dummy", "location prefer web 100: n3")
            cluster.wait_running("web", "n3", seconds=60)
            lab.kill("n3")
            wait_for(lambda: lab.exec("n1", "test", "-p", "/run/meatware.n3").returncode == 0, 60, "meatware waits", every=0.2)
            expect(cluster.view("n1").running_on("web") in ([], ["n3"]), "the service has moved already")
            lab.exec("n1", "meatclient", "-c", "n3", input="y\n", check=True)
            cluster.wait("n1", lambda view: view.running_on("web") in (["n1"], ["n2"]), 60, "the service has moved")


if __name__ == "__main__":
    main("glue", meatware)
