"""The changes that keep a ring busy while its links or its file change."""
import statistics
import time

from lab.harness import deadline, expect


def work(lab, seconds, slowest=1.0):
    """Every node changes the configuration in turn; each change is acknowledged in good time. How many, the slowest."""
    taken, end, number = [], time.monotonic() + seconds, 0
    while time.monotonic() < end:
        node = lab.names[number % len(lab.names)]
        number += 1
        began = time.monotonic()
        lab.exec(node, "crm_attribute", "-t", "crm_config", "-n", "links-test", "-v", str(number), check=True)
        taken.append(time.monotonic() - began)
    deadline(max(taken), slowest, "the slowest change took")
    print(f"     {len(taken)} changes, median {statistics.median(taken) * 1000:.0f} ms")
    values = {n: lab.exec(n, "crm_attribute", "-t", "crm_config", "-n", "links-test", "-G", "-q").stdout.strip()
              for n in lab.names}
    expect(set(values.values()) == {str(number)}, f"the nodes differ: {values}, {number} was last")
