"""Replicated MariaDB, Galera and Redis on three nodes, set up by the commands of their pages in docs/tutorials.

    with recipes.running(recipes.REDIS, suite) as site, site.writer() as writer:
        site.ask(site.primary(), "client kill type replica")
        site.follow("Switch over")

The nodes have no systemd, no apt and no ssh, so stand-ins do what those would do on a server.
"""
import concurrent.futures
import contextlib
import dataclasses
import json
import os
import pathlib
import re
from collections.abc import Callable, Iterator
from typing import Any

from lab import packages, stores
from lab.client import HOST, Lab
from lab.cluster_view import Cluster, wait_for
from lab.guests.tutorial_pages import Command, sections_of
from lab.harness import Suite, expect
from lab.products import SYSTOLE, Manager
from lab.writer import Writer

PATIENCE = 300
TOKEN = 10000  # Milliseconds. Three databases that start at once can starve a small machine.
PAGE_NETWORK, LAB_NETWORK = "192.0.2.", "10.77.0."
PASSWORD = "secret"
PREPARE, CONFIGURE, USE = "Prepare the servers", "Configure the cluster", "Use it"
FENCING = 'primitive fencing stonith:fence_bench params pcmk_host_list="n1 n2 n3"'
# The lab keeps only a few folders through a loss of power, so each boot mounts the others from /srv.
# A lab node would be back from a fencing before the failover has begun, so it takes as long as a quick server.
BOOT = ["sh", "-ec", """until [ -e /run/lab/ready ]; do sleep 0.1; done
[ ! -e /srv/booted ] || [ -e /run/booted ] || sleep 30
touch /srv/booted /run/booted
. /run/lab/mounts
exec "$@"
""", "boot"]
MOUNT = "mkdir -p /srv{0} {0}; mountpoint -q {0} || mount --bind /srv{0} {0}\n"

# What Debian's package leaves behind is a new database, whose server runs. The small settings spare the machine.
INSTALL_MARIADB = """
printf '[mysqld]\\ninnodb_buffer_pool_size=16M\\ninnodb_log_file_size=8M\\ninnodb_use_native_aio=0\\n%s\\n' \
  loose_wsrep_provider_options=gcache.size=8M >/etc/mysql/conf.d/small.cnf
install -d -o mysql -g mysql /var/lib/mysql /run/mysqld
mariadb-install-db --user=mysql --skip-test-db
setsid --fork mariadbd --user=mysql </dev/null >/dev/null 2>&1
until mariadb-admin ping; do sleep 0.5; done
"""
STOP_MARIADB = "mariadb-admin shutdown; while pidof mariadbd; do sleep 0.2; done"
INSTALL_REDIS = "install -d -o redis -g redis /var/lib/redis /var/log/redis"


class MariaDBClient(stores.Sql):
    table = "shop.orders"

    def query(self, server: str, statement: str) -> str | None:
        return self.run("--no-defaults", "--connect-timeout=1", "-uapp", f"-p{PASSWORD}", "-h", server, "-Ne", statement)

    def copies(self, server: str) -> int:
        said = self.query(server, "show status like 'Rpl_semi_sync_master_clients'")
        return 1 + int(said.split()[1]) if said else 0


class GaleraClient(MariaDBClient):
    before_reading, copies = stores.Galera.before_reading, stores.Galera.copies


class RedisClient(stores.Redis):
    def run(self, *arguments: str, text: str = "") -> str | None:
        return super().run("--no-auth-warning", "-a", PASSWORD, *arguments, text=text)


@dataclasses.dataclass(frozen=True)
class Recipe:
    page: str
    primitive: str
    clone: str  # The resource of its address is CLONE-address.
    address: str
    user: str  # Also the name of its folders in /etc and /var/lib.
    install: str
    stop: str
    package_set: str | None
    client: str
    store: Callable[[Lab, str, float], stores.Shell]
    query: tuple[str, ...]  # Runs the statement on its standard input, on a node and with all rights.


MARIADB = Recipe("mariadb-replication", "mariadb", "db", f"{LAB_NETWORK}103", "mysql", INSTALL_MARIADB, STOP_MARIADB,
                 "galera", "mariadb", MariaDBClient, ("mariadb",))
GALERA = dataclasses.replace(MARIADB, page="galera", primitive="galera", store=GaleraClient)
REDIS = Recipe("redis", "redis", "cache", f"{LAB_NETWORK}104", "redis", INSTALL_REDIS, "true",
               None, "redis-cli", RedisClient, ("env", f"REDISCLI_AUTH={PASSWORD}", "redis-cli"))


class Site:
    """Under MariaDB's recipe, commits wait while no replica receives them."""

    def __init__(self, recipe: Recipe, lab: Lab, product: Manager) -> None:
        self.recipe, self.lab, self.product, self.cluster = recipe, lab, product, Cluster(lab, every=1)
        self.programs = f"{packages.unpacked(recipe.package_set) if recipe.package_set else ''}/usr/bin"  # For the client.
        self.store = recipe.store(lab, f"{self.programs}/{recipe.client}", 3)

    def boot(self) -> None:
        """Three members with fencing, on which the database's package is not installed yet."""
        lab, user = self.lab, self.recipe.user
        mounts = "".join(MOUNT.format(f"{parent}/{user}") for parent in ("/etc", "/var/lib"))
        pathlib.Path(lab.shared("mounts")).write_text(mounts)
        for node in lab.names:
            lab.exec(node, "sh", "-ec", f"""mkdir /srv/etc; cp -a /etc/{user} /srv/etc
                id {user} || {{ echo {user}:x:64900:64900::/:/bin/false >>/etc/passwd; echo {user}:x:64900: >>/etc/group; }}""",
                     check=True)
        self.product.prepare(lab)
        pathlib.Path(lab.shared("ready")).touch()
        self.cluster.wait_online(*lab.names, seconds=PATIENCE)
        self.cluster.load("n1", FENCING)

    def set_up(self, edit: Callable[[str], str] = str) -> None:
        for heading in (PREPARE, CONFIGURE, USE):
            self.follow(heading, edit)
        self.wait_replicating()

    def findings(self) -> list[dict[str, Any]]:
        """Those of health."""
        said = self.cluster.crm(self.members()[0], "cluster", "health", "--output-as=json", check=False)
        return list(json.loads(said.stdout)["findings"])

    def members(self) -> list[str]:
        """The nodes that are switched on."""
        machines = self.lab.status()["machines"]
        return [node for node in self.lab.names if machines[node]["on"]]

    def primary(self) -> str:
        """The node that has the address. Waits until there is one."""
        return str(wait_for(lambda: self.cluster.holders(self.recipe.address), PATIENCE, "a node with the address", every=1,
                            last=lambda: self.cluster.text(self.members()[0]))[0])

    def replicas(self) -> list[str]:
        primary = self.primary()
        return [node for node in self.lab.names if node != primary]

    def ask(self, node: str, statement: str) -> str:
        """What the node's server answers to its administrator."""
        return str(self.lab.exec(node, *self.recipe.query, input=statement + "\n", check=True).stdout.strip())

    def writer(self, pause: float = 0.2) -> Writer:
        """It writes through the address."""
        return Writer(self.store, [self.recipe.address], pause=pause)

    def wait_replicating(self) -> None:
        """Until the server behind the address feeds both others, and the cluster has nothing left to do."""
        wait_for(lambda: self.store.copies(self.recipe.address) == 3, PATIENCE, "three copies", every=1,
                 last=lambda: self.cluster.text(self.members()[0]))
        self.cluster.idle(self.primary(), PATIENCE)

    def follow(self, heading: str, edit: Callable[[str], str] = str, names: list[str] | None = None) -> None:
        """Types the commands of a section, and repeats each until it shows the page's output. `edit` changes their text.

        `names` are the nodes for the page's n1, n2 and n3. Once the database is configured, they begin with the primary.
        """
        nodes = names or (self.lab.names if heading in (PREPARE, CONFIGURE) else [self.primary(), *self.replicas()])

        def for_the_lab(text: str) -> str:
            return re.sub(r"\bn([123])\b", lambda name: nodes[int(name[1]) - 1], text).replace(PAGE_NETWORK, LAB_NETWORK)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            for typed in sections_of(self.recipe.page)[heading]:
                command = Command(list(map(for_the_lab, typed.hosts)), for_the_lab(edit(typed.text)),
                                  list(map(for_the_lab, typed.output)))
                list(pool.map(self._carry_out, command.hosts, [command] * len(command.hosts)))

    def _type(self, host: str, text: str) -> tuple[int, str]:
        if remote := re.fullmatch(r"ssh (n\d) (.*?) \| (.*)", text):
            status, said = self._type(remote[1], f"{remote[2]} >/run/lab/pipe")
            return (status, said) if status else self._type(host, f"{remote[3]} </run/lab/pipe")
        text = {"apt": self.recipe.install, "systemctl": self.recipe.stop}.get(text.split()[0], text)
        if host == "client":
            host, text = HOST, f"PATH={self.programs}:$PATH; {text}"
        elif host not in self.members():
            return 1, f"{host} is off"
        done = self.lab.exec(host, "bash", "-ec", text, timeout=PATIENCE)
        return done.returncode, done.stdout + done.stderr

    def _carry_out(self, host: str, command: Command) -> None:
        if not command.output:
            status, said = self._type(host, command.text)
            expect(status == 0, f"{host}: {command.text} exited with {status}:\n{said}")
            return
        answers = [""]

        def shown() -> bool:
            answers[0] = self._type(host, command.text)[1]
            return all(any(got.rstrip().endswith(line) for got in answers[0].splitlines()) for line in command.output)

        wait_for(shown, PATIENCE, f"{command.output} from {command.text} on {host}", every=2,
                 last=lambda: answers[0] + self.cluster.text(self.members()[0]))


@contextlib.contextmanager
def empty(recipe: Recipe, suite: Suite | None = None, product: Manager = SYSTOLE) -> Iterator[Site]:
    """The cluster with which the page begins. It needs root. A step of `suite` that fails shows the nodes' logs."""
    layers = [packages.unpacked(recipe.package_set)] if recipe.package_set else []
    with product.up(3, f"{recipe.primitive}-{product.name.lower()}-{os.getpid()}", layers, mode="root", token=TOKEN,
                    daemon=[*BOOT, *product.daemon()]) as lab:
        if suite:
            suite.lab = lab
        site = Site(recipe, lab, product)
        site.boot()
        yield site


@contextlib.contextmanager
def running(recipe: Recipe, suite: Suite | None = None, product: Manager = SYSTOLE,
            edit: Callable[[str], str] = str) -> Iterator[Site]:
    """The same after the page's section "Use it", with three copies. `edit` changes the text of each command."""
    with empty(recipe, suite, product) as site:
        site.set_up(edit)
        yield site
