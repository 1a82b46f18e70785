"""Starts a lab's nodes from another cluster manager's files, with the commands of docs/guide/importing.md."""
import pathlib

from lab.harness import Cluster, wait_for

PATIENCE = 120
ADDRESS = "10.77.0.100"


def import_and_start(lab, *arguments):
    """The files are on n1."""
    imported = lab.exec("n1", "crm", "--force", "import", *arguments, "--corosync-conf", "/etc/corosync/corosync.conf", check=True)
    conf = pathlib.Path(lab.disk("n1", "/etc/corosync/corosync.conf")).read_text()
    for node in lab.names:
        lab.write(node, "/etc/corosync/corosync.conf", conf)
        lab.start(node)
    cluster = Cluster(lab)
    cluster.wait_online(*lab.names, seconds=PATIENCE)
    lab.exec("n1", "crm", "configure", "load", "update", "-", input=imported.stdout, check=True)
    return cluster


def wait_holder(cluster, *nodes):
    wait_for(lambda: cluster.holders(ADDRESS) == list(nodes), PATIENCE, f"{ADDRESS} on {nodes}", every=0.3,
             last=lambda: f"it is on {cluster.holders(ADDRESS)}")


def wait_page(lab, text):
    def page():
        return lab.exec("host", "curl", "--silent", "--noproxy", "*", "--max-time", "2", f"http://{ADDRESS}/").stdout
    wait_for(lambda: text in page(), PATIENCE, f"a page with {text}", every=0.3, last=page)
