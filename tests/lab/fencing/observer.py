"""A service that writes to shared storage, and an observer outside the cluster that reads what it wrote."""
import itertools

# Each start is a new copy, which appends its name 50 times a second.
WRITER = """#!/bin/sh
### BEGIN INIT INFO
# Provides: writer
### END INIT INFO
running() { [ -s /run/writer.pid ] && kill -0 "$(cat /run/writer.pid)" 2>/dev/null; }
case $1 in
  start) running && exit 0
         setsid python3 -S -c 'if True:
    import os, time
    copy = f"{os.uname().nodename} {time.time()}\\n".encode()
    disk = os.open("/run/lab/writes", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    while os.write(disk, copy):
        time.sleep(0.02)' </dev/null >/dev/null 2>&1 &
         echo $! >/run/writer.pid ;;
  stop) ! running || kill -KILL "$(cat /run/writer.pid)"; rm -f /run/writer.pid ;;
  status) running || exit 3 ;;
esac
"""
RESOURCE = "primitive writer lsb:writer op monitor interval=10s meta resource-stickiness=100"


class Observer:
    def __init__(self, lab):
        self.path = lab.shared("writes")
        open(self.path, "w", encoding="utf-8").close()
        for node in lab.names:
            lab.write(node, "/etc/init.d/writer", WRITER, 0o755)

    def writes(self):
        with open(self.path, encoding="utf-8") as file:
            return [line for line in file if line.endswith("\n")]

    def writer(self):
        """The node that wrote last."""
        writes = self.writes()
        return writes[-1].split()[0] if writes else None

    def starts(self):
        """(node, wall-clock second) of each copy that has written, the oldest first."""
        return [(node, float(began)) for node, began in map(str.split, dict.fromkeys(self.writes()))]

    def overlaps(self):
        """The nodes whose copy wrote again after another copy had written."""
        turns = [copy for copy, _ in itertools.groupby(self.writes())]
        return sorted({copy.split()[0] for copy in turns if turns.count(copy) > 1})
