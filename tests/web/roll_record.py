"""The record of a roll, without the roll."""
import time
import urllib.parse


def words(**fields):
    return " ".join(f"{name.replace('_', '-')}={urllib.parse.quote(str(value), safe=',')}"
                    for name, value in ({"format": 1, "id": "lab"} | fields).items())


def set_roll(cluster, **fields):
    """No node has a job, so nothing acts on this record."""
    record = words(**{"nodes": "n3,n2,n1", "turn": 1, "since": int(time.time()), "limit": 3600, "runs_command": 1} | fields)
    cluster.lab.exec("n1", "crm_attribute", "--set-name", "systole-roll", "--id", "systole-roll-progress", "--name",
                     "systole-roll-progress", "--update", record, check=True)
