"""Plays the same losses on Systole and on Debian's Pacemaker while a client writes numbered rows, and compares the outcomes."""
import concurrent.futures
import contextlib
import dataclasses
import itertools
import os
import pathlib
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from xml.etree import ElementTree

from image import write_image
from lab import packages
from lab.clusters.remote_site import PODMAN_SETTINGS
from lab.harness import Cluster, Lab, LabError, Suite, WaitError, accounts, binaries, expect, wait_for
from lab.peer_results import LAB, PeerResults
from lab.products import PEER, SYSTOLE, Manager
from lab.write_judge import longest_gap, lost
from lab.writer import Writer
from services import Service

PATIENCE = 300
ROWS = 10  # So many rows must be acknowledged after each loss.
TOKEN = 10000  # Milliseconds, as OpenStack sets it.
# The lab keeps only a few folders through a loss of power, so each boot sets up the others before it runs its arguments.
BOOT = ["sh", "-ec", """until [ -e /run/lab/ready ]; do sleep 0.1; done
. /run/lab/prepare
install -D -m 640 -g haclient "$PCMK_authkey_location" /etc/pacemaker/authkey
exec "$@"
""", "boot"]
# All hosts read one copy of the image, and each keeps its containers on its own disk.
STORAGE = """cat >/etc/containers/storage.conf <<END
[storage]
driver="overlay"
graphroot="/srv/containers"
runroot="/run/containers"
[storage.options]
additionalimagestores=["/run/lab/images"]
END"""
IMPORT = "podman --root /run/lab/images --runroot /run/import --tmpdir /run/import --storage-driver overlay import -q"


@dataclasses.dataclass(frozen=True)
class Layout:
    members: int
    remotes: int
    hosts: tuple[str, ...]  # Of the replicas. The first primary is on the first.
    bundle: bool


@dataclasses.dataclass(frozen=True)
class Loss:
    what: str
    cause: Callable[["Trial"], None]


@dataclasses.dataclass
class Outcome:
    acknowledged: int = 0
    lost: int = 0  # Rows that this loss took from any server.
    outage: float = 0  # The longest time between two acknowledgements.
    serves: bool = False
    replicates: bool = False  # Every replica that can return has returned, and has the new rows.
    fenced: tuple[str, ...] = ()  # Hosts that were fenced although they had not been lost.
    refusals: Sequence[str] = ()
    played: bool = True  # False if the set-up or the loss itself failed. That excuses nothing.
    evidence: str = ""


def accounts_with(user: str) -> dict[str, bytes]:
    texts = accounts.for_node()
    if f"\n{user}:".encode() not in texts["passwd"]:
        texts["passwd"] += f"{user}:x:64900:64900::/:/bin/false\n".encode()
        texts["group"] += f"{user}:x:64900:\n".encode()
    return texts


def configuration(service: Service, layout: Layout) -> list[str]:
    members, remotes = [f"n{i + 1}" for i in range(layout.members)], [f"r{i + 1}" for i in range(layout.remotes)]
    lines = [f'primitive fencing stonith:fence_bench params pcmk_host_list="{" ".join(members + remotes)}" pcmk_early_query=true',
             "op_defaults timeout=120s", "rsc_defaults resource-stickiness=100"]
    for node, holder in zip(remotes, itertools.cycle(reversed(members))):
        lines += [f"primitive {node} ocf:pacemaker:remote params reconnect_interval=20s op monitor interval=10s timeout=20s",
                  f"location {node}-holder {node} 10: {holder}"]
    hosts, parent = layout.hosts, f"{service.name}-{'bundle' if layout.bundle else 'clone'}"
    primaries = len(hosts) if service.every_replica_writes else 1
    nodes = [f"{parent}-{number}" for number in range(len(hosts))] if layout.bundle else hosts
    primitive, *others = service.resources(hosts, nodes, parent)
    if layout.bundle:
        if service.uses_host_attributes:
            primitive = primitive.replace(" meta ", " meta container-attribute-target=host ")
        mappings = " ".join(f"storage-mapping id={parent}-{name} source-dir=/srv/{name} target-dir={path} options=rw"
                            for name, path in service.folders.items())
        wrapper = (f"bundle {parent} podman image=localhost/{service.name} replicas={len(hosts)} promoted-max={primaries} "
                   f"network=host network control-port=3123 storage {mappings} primitive {service.name}")
    else:
        meta = primitive.split(" meta ")[1].split(" op ")[0]
        wrapper = f"clone {parent} {service.name} meta promotable=true clone-max={len(hosts)} {meta}"
    return [*lines, primitive, wrapper, *others,
            f"location {parent}-hosts {parent} resource-discovery=exclusive rule 0: {service.name}-role eq true"]


class Trial:
    def __init__(self, product: Manager, lab: Lab, service: Service, layout: Layout, layers: Sequence[str]) -> None:
        self.product, self.lab, self.service, self.layout, self.layers = product, lab, service, layout, layers
        self.cluster = Cluster(lab, every=1)
        self.store = service.store(lab)
        self.client = Writer(self.store, layout.hosts, pause=0.4)
        self.alive = list(layout.hosts)  # The hosts whose replicas are expected to run.
        self.killed: list[str] = []
        self.lost: set[int] = set()

    def member(self) -> str:
        return next(name for name in self.lab.names if name not in self.killed)

    def prepare_hosts(self) -> None:
        lab, service = self.lab, self.service
        for host in self.layout.hosts:
            for name, text in accounts_with(service.user).items():
                lab.exec(host, "tee", f"/etc/{name}", input=text.decode(), check=True)
            lab.exec(host, "install", "-d", "-o", service.user, *(f"/srv/{name}" for name in service.folders), check=True)
            for name, text in service.settings(host, self.layout.hosts).items():
                lab.write(host, f"/srv/{name}", text)
        service.make_data(lab, self.layout.hosts)
        if self.layout.bundle:
            write_image(lab.shared("image.tar"), service.files, self.layers, accounts_with(service.user))
            lab.exec("n1", "sh", "-ec", f"{PODMAN_SETTINGS}\n{IMPORT} /run/lab/image.tar localhost/{service.name}", check=True,
                     timeout=PATIENCE)
            script = f"{PODMAN_SETTINGS}\n{STORAGE}\n"
        else:
            script = "".join(f"mkdir -p /srv/{name} {path}; mount --bind /srv/{name} {path}\n"
                             for name, path in service.folders.items())
        pathlib.Path(lab.shared("prepare")).write_text(script)
        self.product.prepare(lab)
        pathlib.Path(lab.shared("ready")).touch()

    def set_up(self) -> None:
        lab, service, (first, *others) = self.lab, self.service, self.layout.hosts
        self.prepare_hosts()
        self.cluster.wait_online(*lab.names, seconds=PATIENCE)
        self.product.load(lab, configuration(service, self.layout))
        self.cluster.wait("n1", lambda view: set(lab.remotes) <= set(view.online), PATIENCE, "the remote nodes")
        for batch in ([first], others) if service.starts_alone else (self.layout.hosts,):
            for host in batch:
                lab.exec("n1", "crm_attribute", "--node", host, "--name", f"{service.name}-role", "--update", "true", check=True)
            self.cluster.wait("n1", lambda view: view.root.find(".//resource[@role='Promoted']") is not None, PATIENCE, "a primary")
        self.settle()
        host = self.promoted_hosts()[0]
        inside = ["podman", "exec", self.container_on(host)] if self.layout.bundle else []
        service.create_table(lambda script: lab.exec(host, *inside, "sh", "-ec", script, check=True))
        self.client.start()

    def container_on(self, host: str) -> str:
        return str(self.lab.exec(host, "podman", "ps", "--format", "{{.Names}}", check=True).stdout.strip())

    def promoted_hosts(self) -> list[str]:
        """As the cluster believes."""
        view = self.cluster.view(self.member())
        nodes = [node.get("name") for resource in view.root.iterfind(".//resource[@role='Promoted'][@failed='false']")
                 if not resource.get("pending") for node in resource.iterfind("node")]
        if self.layout.bundle:
            return [host for node in nodes for host in view.running_on(node.replace("-bundle-", "-bundle-podman-"))]
        return nodes

    def settle(self) -> None:
        """Until the cluster has all its hosts and as many primaries as it should, and has nothing left to do."""
        wanted = len(self.alive) if self.service.every_replica_writes else 1
        everyone = {*self.lab.names, *self.lab.remotes}
        self.cluster.wait(self.member(), lambda view: everyone <= set(view.online), PATIENCE, "all hosts")
        wait_for(lambda: len(self.promoted_hosts()) == wanted, PATIENCE, f"{wanted} promoted", every=2)
        self.cluster.idle(self.member(), PATIENCE)

    def lose_host(self, host: str) -> None:
        self.killed.append(host)
        self.lab.kill(host)

    def lose_replica(self, whole_host: bool) -> None:
        """Of the primary that the client writes to."""
        host = self.client.writes[-1].node
        if not self.service.rejoins:
            self.alive.remove(host)
        if whole_host:
            self.lose_host(host)
        else:
            self.lab.exec(host, "podman", "kill", self.container_on(host), check=True)

    def lose_holder(self) -> None:
        (holder,) = self.cluster.view("n1").running_on(self.lab.remotes[0])
        expect(holder not in self.layout.hosts, f"{holder} holds the connection, but also has a replica")
        self.lose_host(holder)

    def more_rows(self) -> None:
        wanted = len(self.client.writes) + ROWS
        wait_for(lambda: len(self.client.writes) >= wanted, PATIENCE, f"{ROWS} more acknowledged rows", every=0.5)

    def replicating(self) -> None:
        """By the service's own account there are as many primaries as there should be, and each feeds all other servers."""
        def agreed() -> bool:
            copies = [self.store.copies(host) for host in self.alive]
            primaries = len(copies) if self.service.every_replica_writes else 1
            return sorted(copies) == [0] * (len(copies) - primaries) + [len(copies)] * primaries
        wait_for(agreed, PATIENCE, f"replication between {' '.join(self.alive)}", every=2)

    def count_rows(self, outcome: Outcome) -> None:
        """A row is lost if a server that answers still lacks it after a while."""
        self.client.check()
        writes = [write for write in list(self.client.writes) if write.number not in self.lost]
        for _ in range(10):
            answers = [self.store.rows(host) for host in self.alive]
            missing = {write.number for rows in answers if rows is not None for write in lost(writes, rows)}
            if not missing and None not in answers:
                break
            time.sleep(1)
        self.lost |= missing
        outcome.lost = len(missing)
        outcome.replicates &= None not in answers

    def suffer(self, loss: Loss) -> Outcome:
        outcome, began, rows, events = Outcome(), time.monotonic(), len(self.client.writes), len(self.lab.events())
        self.killed = []
        try:
            loss.cause(self)
            self.more_rows()
            outcome.serves = True
            for host in self.killed:
                wait_for(lambda: self.lab.status()["daemons"].get(host), PATIENCE, f"the fencing and the boot of {host}", every=1)
            self.replicating()
            self.settle()
            self.replicating()
            outcome.serves = False
            self.more_rows()
            outcome.serves = outcome.replicates = True
        except WaitError as error:
            outcome.evidence = f"{error}\n"
        self.count_rows(outcome)
        outcome.acknowledged = len(self.client.writes) - rows
        outcome.outage = longest_gap(self.client.writes[rows:], began, *([] if outcome.serves else [time.monotonic()]))
        outcome.fenced = tuple(event["node"] for event in self.lab.events()[events:]
                               if event["what"] == "off" and event["node"] not in self.killed)
        outcome.refusals = self.product.refusals(self.lab, self.member())
        outcome.evidence += self.evidence()
        return outcome

    def evidence(self) -> str:
        said = [self.cluster.text(self.member())]
        for node in self.lab.names + self.lab.remotes:
            said += [f"---- {node}'s log", *self.lab.log(node, self.product.log).splitlines()[-15:]]
        return "\n".join(said)


START = Loss("nothing", lambda trial: trial.replicating())
CONTAINER = Loss("the primary's container", lambda trial: trial.lose_replica(whole_host=False))
HOST = Loss("the primary's host", lambda trial: trial.lose_replica(whole_host=True))
HOLDER = Loss("the connection's holder", Trial.lose_holder)


@contextlib.contextmanager
def trial_of(product: Manager, service: Service, layout: Layout) -> Iterator[Trial]:
    with tempfile.TemporaryDirectory() as adapted:
        if product is PEER:
            service.adapt_to_pacemaker(adapted)
        layers = [adapted, *service.layers]
        with product.up(layout.members, f"{service.name}-{product.name.lower()}-{os.getpid()}", layers, mode="root",
                        provider="ring", token=TOKEN, two_node=layout.members == 2, remotes=layout.remotes, boot_delay=5000,
                        daemon=[*BOOT, *product.daemon()], remote_daemon=[*BOOT, product.remote_daemon()]) as lab:
            trial = Trial(product, lab, service, layout, layers)
            with contextlib.closing(trial.client):
                yield trial


def play(product: Manager, service: Service, layout: Layout, losses: Sequence[Loss]) -> list[Outcome]:
    """Ends at the first loss from which the service does not recover."""
    with trial_of(product, service, layout) as trial:
        outcomes = []
        try:
            trial.set_up()
            for loss in losses:
                outcomes.append(trial.suffer(loss))
                if not outcomes[-1].replicates:
                    break
        except LabError as error:
            outcomes.append(Outcome(played=False, evidence=f"{error}\n{trial.evidence()}"))
        return outcomes


def as_xml(lines: Sequence[str]) -> bytes:
    """What our shell makes of the lines. Pacemaker gets its configuration in this way, so it is one of its inputs."""
    with tempfile.NamedTemporaryFile() as cib:
        subprocess.run([f"{binaries()}/cibadmin", "--empty"], stdout=cib, check=True)
        done = subprocess.run([f"{binaries()}/crm", "-F", "configure", "load", "update", "-"], input="\n".join(lines) + "\n",
                              env={**os.environ, "CIB_file": cib.name}, text=True, capture_output=True, check=False)
        expect(done.returncode == 0, done.stderr)
        return ElementTree.tostring(ElementTree.parse(cib.name).find("configuration"))


def play_both(service: Service, layout: Layout, losses: Sequence[Loss]) -> tuple[list[Outcome], list[Outcome], bool]:
    """Our outcomes, Pacemaker's, and whether those are from an earlier run.

    A flaw of Pacemaker's excuses one of ours, and may be chance. So only outcomes without any flaw are kept.
    """
    def is_flawless(outcomes: list[Outcome]) -> bool:
        return len(outcomes) == len(losses) and all(each.replicates and not each.lost and not each.fenced for each in outcomes)

    roots = [*map(packages.unpacked, ("pacemaker", "pacemaker-remote")), *service.layers]
    kept = PeerResults("replicas", [*roots, LAB, pathlib.Path(__file__).parent])
    question = layout, [loss.what for loss in losses], as_xml(configuration(service, layout))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        ours = pool.submit(play, SYSTOLE, service, layout, losses)
        theirs = pool.submit(kept.get, question, lambda: play(PEER, service, layout, losses), is_flawless)
    kept.report()
    if not is_flawless(ours.result()):
        kept.forget()
    return ours.result(), theirs.result(), bool(kept.reused)


def print_table(title: str, losses: Sequence[Loss], results: dict[str, list[Outcome]]) -> None:
    row = "{:24} {:10} {:>12} {:>5} {:>9}  {}".format
    print(f"{title}\n" + row("loss of", "product", "acknowledged", "lost", "outage, s", "afterwards"))
    for number, loss in enumerate(losses):
        for name, outcomes in results.items():
            for each in outcomes[number:number + 1]:
                state = "replicates" if each.replicates else "does not replicate" if each.serves else "is down"
                print(row(loss.what, name, each.acknowledged, each.lost, f"{each.outage:.1f}",
                          state + "".join(f"; {host} was fenced" for host in each.fenced)), flush=True)


def compare(suite: Suite, title: str, service: Service, layout: Layout, *losses: Loss) -> None:
    """Systole may fail only where Pacemaker fails in the same way. Where Pacemaker did not get so far, it may not fail."""
    losses = (START, *losses)
    PEER.fetch()
    ours, theirs, reused = play_both(service, layout, losses)
    print_table(title, losses, {"Systole": ours, "Pacemaker": [] if reused else theirs})  # Outages are compared in one run.
    with suite.step(f"{title}: it replicates under Pacemaker, so the configuration is sound"):
        expect(theirs[0].replicates and theirs[-1].played, theirs[-1].evidence)
    flawless = itertools.repeat(Outcome(serves=True, replicates=True))
    for loss, our, their in zip(losses, ours, itertools.chain(theirs, flawless)):
        when = "at first" if loss is START else f"after the loss of {loss.what}"
        with suite.step(f"{title}: {when} it has every acknowledged row, and replicates"):
            expect(not our.lost or their.lost, f"{our.lost} acknowledged rows are lost\n{our.evidence}")
            expect(our.played and our.serves >= their.serves and our.replicates >= their.replicates, our.evidence)
            expect(set(our.fenced) <= set(their.fenced), f"{' '.join(our.fenced)} was fenced\n{our.evidence}")
            expect(not our.refusals, "\n".join(our.refusals))
    for loss in losses[len(ours):]:
        suite.skip(f"{title}: the loss of {loss.what}", "neither product recovered from the loss before it")
