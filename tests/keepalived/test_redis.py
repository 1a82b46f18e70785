#!/usr/bin/env python3
"""A Redis pair whose notify script copies from the other node in BACKUP, and stops copying in MASTER, under both products.

In each round the preferred node's Redis is stopped, keys are written to the address, and that Redis is started again. Its
node must copy those keys before it becomes MASTER, or else the other node copies its old data.
"""
import concurrent.futures
import contextlib
import time

from lab.benchmarks.address_products import FILE, KEEPALIVED, SYSTOLE
from lab.clusters.imported import ADDRESS, PATIENCE, import_and_start, wait_holder
from lab.harness import Cluster, expect, main, wait_for
from lab.paths import TESTS
from lab.stores import Redis
from pairs import laboratory

INPUTS = TESTS / "inputs" / "keepalived"
ROUNDS, KEYS = 10, 100
CHECK = '#!/bin/sh\n[ "$(redis-cli ping)" = PONG ]\n'
SERVER = ("redis-server --daemonize yes --dir /srv --logfile /var/log/redis.log --appendonly yes --repl-diskless-sync-delay 0 "
          "--protected-mode no")


class RedisPair:
    def __init__(self, lab, product):
        self.lab, self.product, self.cluster, self.redis = lab, product, Cluster(lab), Redis(lab, "redis-cli")

    def start(self):
        for node in self.lab.names:
            conf = (INPUTS / f"pair-{node}.conf").read_text()
            self.lab.write(node, FILE, conf)
            self.lab.write("n1", f"/srv/{node}.conf", conf)
            self.lab.write(node, "/srv/check", CHECK, 0o755)
            self.lab.write(node, "/srv/notify", (INPUTS / "redis-notify").read_text(), 0o755)
            self.lab.exec(node, *SERVER.split(), check=True)
        if self.product is SYSTOLE:
            import_and_start(self.lab, "keepalived", "/srv/n1.conf", "/srv/n2.conf", "--nodes", "n1=10.77.0.1,n2=10.77.0.2")
        else:
            for node in self.lab.names:
                self.lab.start(node)
        self.wait_master("n1", copies=2)

    def wait_master(self, node, copies):
        wait_holder(self.cluster, node)
        wait_for(lambda: self.redis.copies(node) == copies, PATIENCE, f"{copies} copies on {self.product.name}'s {node}",
                 every=0.3, last=lambda: self.redis.query(node, "info replication"))

    def lost_keys(self, number):
        """Plays a round. Returns the number of its acknowledged keys that a node lacks afterwards."""
        keys = set(range(number * KEYS, (number + 1) * KEYS))
        self.lab.exec("n1", "redis-cli", "shutdown", check=True)
        self.wait_master("n2", copies=1)
        # The client may still know the former holder's hardware address.
        wait_for(lambda: self.redis.copies(ADDRESS), PATIENCE, "an answer from the address", every=0.3)
        answers = self.redis.query(ADDRESS, "\n".join(f"sadd orders {key}" for key in keys)).split()
        expect(answers == ["1"] * KEYS, f"{self.product.name}'s Redis answered {answers}")
        self.lab.exec("n1", *SERVER.split(), check=True)
        self.wait_master("n1", copies=2)
        time.sleep(1)  # The replica loads what it has received.
        rows = [self.redis.rows(node) for node in self.lab.names]
        expect(None not in rows, f"a Redis of {self.product.name} does not answer")
        return len(keys - set.intersection(*rows))


def recoveries(suite):
    with contextlib.ExitStack() as stack:
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor())
        pairs = [RedisPair(stack.enter_context(laboratory(product, "redis")), product) for product in (KEEPALIVED, SYSTOLE)]
        suite.lab = pairs[1].lab
        with suite.step("n1 is MASTER and n2 copies from it, under both products"):
            list(pool.map(RedisPair.start, pairs))
        numbers, compared = iter(range(ROUNDS + 3)), 0
        while compared < ROUNDS:
            with suite.step("a recovery loses no key, unless it does under keepalived"):
                number = next(numbers, None)
                expect(number is not None, f"keepalived has kept its keys in only {compared} rounds")
                theirs, ours = pool.map(RedisPair.lost_keys, pairs, [number] * 2)
                print(f"     Of {KEYS} keys, keepalived lost {theirs} and Systole {ours}.", flush=True)
                expect(theirs or not ours, f"{ours} acknowledged keys are lost")
                compared += not theirs


if __name__ == "__main__":
    main("keepalived-redis", recoveries)
