"""The scenario in which a member with PCMK_node_start_state is fenced and returns."""
import os
import pathlib

from lab import previous_release
from lab.cluster_view import View
from lab.harness import FENCING, Cluster, expect, wait_for

from .remote_site import SERVICE

PATIENCE = 120
AGENT = "/usr/lib/ocf/resource.d/site/Service"


def install_agent(lab):
    for node in lab.names + lab.remotes:
        lab.exec(node, "sh", "-c", f"mkdir -p {os.path.dirname(AGENT)} && cat >{AGENT} && chmod 755 {AGENT}", input=SERVICE,
                 check=True)


def starts(lab):
    path = pathlib.Path(lab.shared("app.starts"))
    return path.read_text().split() if path.exists() else []


def wait_for_standby(lab, *nodes, tools=""):
    """Until exactly these nodes are connected and in a standby that is permanent and not transient."""
    def seen():
        view = View(lab.exec("n1", "sh", "-c", f"{tools}crm_mon --output-as=xml").stdout)
        cib = View(lab.exec("n1", "sh", "-c", f"{tools}cibadmin -Q").stdout).root
        shown = [node.get("name") for node in view.root.findall("nodes/node[@standby='true'][@online='true']")]
        stored = [node.get("uname") for node in cib.findall("configuration/nodes/node")
                  if node.find("*/nvpair[@name='standby'][@value='on']") is not None]
        return sorted(shown), sorted(stored), cib.findall("status//nvpair[@name='standby']")
    wait_for(lambda: seen() == (list(nodes), list(nodes), []), PATIENCE, f"the standby of {nodes}", 0.3, lambda: str(seen()))
    lab.exec("n1", "sh", "-c", f"{tools}crm_resource --wait", check=True, timeout=PATIENCE)


def fenced_member(suite, old=()):
    daemon = ["/bin/sh", "-c", '[ "$(hostname)" != n3 ] || export PCMK_node_start_state=standby; exec "$@"', "-",
              *previous_release.DAEMON]
    with suite.laboratory(3, token=3000, start=False, daemon=daemon) as lab:
        cluster = Cluster(lab, every=0.2)
        with suite.step(f"n3 joins in standby, and takes the service once it is set online (previous release: {list(old)})"):
            for node in old:
                previous_release.install(lab, node)
            for node in lab.names:
                lab.start(node)
            install_agent(lab)
            wait_for_standby(lab, "n3")
            cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), "primitive app ocf:site:Service",
                         "location first app 100: n3", "location second app 50: n1")
            cluster.wait_running("app", "n1", seconds=PATIENCE)
            cluster.crm("n1", "node", "online", "n3")
            cluster.wait_running("app", "n3", seconds=PATIENCE)
            cluster.idle("n1")
        with suite.step("the restart after a crash of its daemon moves nothing"):
            lab.kill_daemon("n3")
            lab.start("n3")
            cluster.idle("n1")
            wait_for(lambda: "n3" in cluster.view("n3").online, PATIENCE, "n3 back", 0.2)
            wait_for_standby(lab)
            expect(starts(lab) == ["n1", "n3"], starts(lab))
        with suite.step("after it was fenced, it returns in standby and starts nothing"):
            lab.exec("n1", "stonith_admin", "--fence", "n3", check=True, timeout=PATIENCE)
            cluster.wait_running("app", "n1", seconds=PATIENCE, asking="n1")
            lab.start("n3", daemon=False)
            install_agent(lab)
            lab.start("n3")
            wait_for_standby(lab, "n3")
            expect(starts(lab) == ["n1", "n3", "n1"], starts(lab))
