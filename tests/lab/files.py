"""A node's disk: the folders that survive its power loss, and the configuration written into them."""
import hashlib
import os
import shutil

from . import accounts

LAB_BIN, LAB_AGENTS = "/usr/lib/systole/bin", "/usr/lib/systole/agents"
LAB_ALERTS, LAB_LIBRARIES = "/usr/share/systole/alerts", "/usr/lib/systole/lib"

# Folder of the node's disk -> where the node sees it.
DISK = {"corosync": "/etc/corosync", "init.d": "/etc/init.d", "ha.d": "/etc/ha.d", "systole": "/var/lib/systole",
        "corosync-state": "/var/lib/corosync", "pacemaker": "/var/lib/pacemaker", "log": "/var/log", "nginx": "/var/lib/nginx", "srv": "/srv"}
STATE = ("systole", "corosync-state", "pacemaker")  # These share one small file system in a lab with a state_size.
LOSING = (*STATE, "srv")  # These lose unsynced writes in a lab with losing_disks.
# This host's folders that a node may write as if they were its own, until its power is lost; and what must exist in each
# although this host may lack it. All else of this host it can only read.
OVERLAYS = {"/etc": ["corosync", "init.d", "ha.d"], "/var/lib": ["systole", "corosync", "pacemaker", "nginx"],
            "/usr/lib": ["systole/bin", "systole/agents", "systole/lib"], "/usr/local": [], "/var/cache": [], "/var/spool": [],
            "/usr/share": ["systole/alerts"], "/opt": [], "/root": []}


def write(path, text, mode=0o644):
    data = text if isinstance(text, bytes) else text.encode()
    descriptor = os.open(path + ".new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "wb") as file:
        file.write(data)
    os.chmod(path + ".new", mode)
    os.replace(path + ".new", path)


def corosync_conf(lab):
    """corosync.conf for all nodes of `lab` (its description, see client.describe)."""
    totem = {"version": "2", "cluster_name": lab["name"], "crypto_cipher": "aes256", "crypto_hash": "sha256"}
    if lab.get("token"):
        totem["token"] = str(lab["token"])
    quorum = {"provider": "corosync_votequorum"}
    if lab.get("two_node"):
        quorum["two_node"] = "1"
    systole = {"provider": "corosync"} if lab["provider"] == "corosync" else {}
    for option, value in lab.get("options", {}).items():
        section, _, name = option.partition(".")
        {"totem": totem, "quorum": quorum, "systole": systole}[section][name] = value
    block = lambda title, body: title + " {\n" + "".join(f"  {line}\n" for line in body) + "}\n"
    pairs = lambda values: [f"{name}: {value}" for name, value in values.items()]
    text = block("totem", pairs(totem)) + block("quorum", pairs(quorum))
    text += block("logging", ["to_stderr: yes", "to_logfile: no", "to_syslog: no", "timestamp: hires"])
    nodes = []
    for node in (each for each in lab["nodes"] if "remote" not in each):
        nodes.append("node {")
        nodes += [f"  ring{k}_addr: {node['addresses'][net]}" for k, net in enumerate(lab["links"])]
        nodes += [f"  name: {node['name']}", f"  nodeid: {node['id']}", "}"]
    if systole:
        text += block("systole", pairs(systole))
    return text + block("nodelist", nodes)


def has_remotes(lab):
    return any("remote" in node for node in lab["nodes"])


def make_disk(directory, lab, node, key):
    """Creates a node's disk, with the lab's configuration and key on it. What is there already stays."""
    for name in DISK:
        os.makedirs(f"{directory}/{name}", exist_ok=True)
    for name in ("log/nginx", "log/cluster", "log/pacemaker", "log/crmsh", "pacemaker/cib", "pacemaker/pengine",
                 "pacemaker/cores", "corosync/uidgid.d"):
        os.makedirs(f"{directory}/{name}", exist_ok=True)
    os.makedirs(f"{directory}/memory", exist_ok=True)
    texts = accounts.for_node()
    for name, text in texts.items():
        write(f"{directory}/{name}", text)
    accounts.give(accounts.cluster_user(texts), [
        f"{directory}/{name}" for name in ("systole", "pacemaker", "pacemaker/cib", "pacemaker/pengine", "pacemaker/cores",
                                           "log/pacemaker")])
    for folder in ("init.d", "ha.d"):
        for name in os.listdir(f"/etc/{folder}") if os.path.isdir(f"/etc/{folder}") else []:
            if os.path.isfile(f"/etc/{folder}/{name}") and os.access(f"/etc/{folder}/{name}", os.R_OK):
                shutil.copy(f"/etc/{folder}/{name}", f"{directory}/{folder}/{name}")
    hosts = "127.0.0.1 localhost\n" + "".join(f"{n['addresses'][0]} {n['name']}\n" for n in lab["nodes"])
    write(f"{directory}/hosts", hosts)
    write(f"{directory}/srv/index.html", f"<h1>{node['name']}</h1>\n")
    if has_remotes(lab):
        write(f"{directory}/corosync/remote-key", hashlib.sha256(key).digest())
    if "remote" in node:
        return
    write(f"{directory}/corosync/corosync.conf", corosync_conf(lab))
    write(f"{directory}/corosync/authkey", key, 0o400)
