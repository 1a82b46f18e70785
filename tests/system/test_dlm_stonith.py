#!/usr/bin/env python3
"""What dlm_stonith answers over Corosync, asked as dlm_controld asks. The tests with the kernel's DLM are in tests/storage."""
import concurrent.futures
import re
import time

from lab.client import COROSYNC
from lab.harness import FENCING, Cluster, expect, main, rewrite, switched_off, wait_for


def ask(lab, node, seconds=60):
    return lab.exec("n1", "dlm_stonith", input=f"node={node[1:]}\nfail_time={int(time.time())}\n", timeout=seconds)


def answers(suite):
    with suite.laboratory(4, provider="corosync", token=1000, boot_delay=600_000) as lab:
        cluster = Cluster(lab, every=0.2)
        cluster.wait_online(*lab.names)
        with suite.step("a lost node that no device can fence is not reported as down, until it is confirmed"):
            cluster.load("n1", FENCING.format(nodes="n1 n2 n3"))
            cluster.idle("n1")
            lab.cut("n4")
            cluster.wait("n1", lambda view: "n4" not in view.online, 30, "the loss of n4")
            expect(ask(lab, "n4").returncode != 0, "it succeeded")
            lab.exec("n1", "stonith_admin", "--confirm", "n4", check=True)
            expect((done := ask(lab, "n4")).returncode == 0, done.stderr)
            lab.heal()
            lab.kill("n4")
            lab.start("n4")
            cluster.wait_online(*lab.names)
        with suite.step("a node on which only Corosync ran is fenced on DLM's behalf, once, and only after it is lost"):
            lab.stop("n3")
            cluster.wait_online("n1", "n2", "n4")
            lab.exec("n3", "sh", "-c", f"setsid {' '.join(COROSYNC)} >/dev/null 2>&1 &", check=True)
            wait_for(lambda: "Total votes:      4" in lab.exec("n1", "corosync-quorumtool", "-s").stdout, 30, "n3's vote")
            with concurrent.futures.ThreadPoolExecutor() as pool:
                answer = pool.submit(ask, lab, "n3")
                time.sleep(7)  # Longer than it waits for the DC.
                expect(not answer.done() and "n3" not in switched_off(lab), "it did not wait for a member of Corosync")
                lab.cut("n3")
                wait_for(answer.done, 40, "an answer", every=0.2)
            expect(answer.result().returncode == 0, answer.result().stderr)
            expect(ask(lab, "n3").returncode == 0 and switched_off(lab).count("n3") == 1, lab.events())
        with suite.step("a lost node can still be confirmed after it was taken out of corosync.conf"):
            lab.heal()
            lab.start("n3")
            cluster.wait_online(*lab.names)
            lab.cut("n4")
            cluster.wait("n1", lambda view: "n4" not in view.online, 30, "the loss of n4")
            rewrite(lab, lambda text: re.sub(r"  node \{[^}]*name: n4[^}]*\}\n", "", text))
            lab.exec("n1", "crm", "cluster", "reload", check=True)
            expect("--confirm" in (done := ask(lab, "n4")).stderr and done.returncode != 0, done.stderr)
            lab.exec("n1", "stonith_admin", "--confirm", "n4", check=True)
            wait_for(lambda: ask(lab, "n4").returncode == 0, 10, "a success")


if __name__ == "__main__":
    main("dlm-stonith", answers)
