"""Follows a page of docs/tutorials on virtual servers, and writes to the database that it has set up."""
import concurrent.futures
import contextlib

from lab.examination import EXAMINE, expect_no_finding
from lab.harness import expect, wait_for
from lab.paths import TESTBEDS
from lab.stores import Psql
from lab.write_judge import lost
from lab.writer import Writer

from .installation import README_NETWORK, build_packages
from .servers import NETWORK, PATIENCE, run, servers
from .tutorial_pages import sections_of

PACKAGE = "/run/vmlab/share/systole_*.deb"  # The guests may be set to install no documentation.
LONG = 4 * PATIENCE  # A failover is dozens of agent calls in a row.
# The guests' driver drops larger frames, which slows replication to 170 KB/s.
# MariaDB's defaults exceed their disks and address space.
PREPARE = """
printf '[Service]\\nType=oneshot\\nExecStart=ip link set eth0 gso_max_segs 1\\n[Install]\\nWantedBy=multi-user.target\\n' \
  >/etc/systemd/system/small-frames.service
systemctl enable --now small-frames
mkdir -p /etc/mysql/conf.d
printf '[mysqld]\\ninnodb_log_file_size=8M\\nloose_innodb_buffer_pool_size_max=128M\\n' >/etc/mysql/conf.d/small.cnf
"""
# The guests share the host's PostgreSQL, whose service is disabled. A new installation runs, and has a database of its own.
NEW_POSTGRESQL = """
[ ! -e /etc/postgresql/15/main ] || pg_dropcluster 15 main
pg_createcluster 15 main
systemctl enable postgresql
systemctl start postgresql postgresql@15-main
"""


def for_the_lab(text):
    return text.replace(README_NETWORK, NETWORK).replace("/dev/sdb", "/dev/ubda")


class Reader:
    """Follows pages. The client is a third guest, if there is one, and otherwise the host's end of the guests' network."""

    def __init__(self, suite, lab):
        self.suite, self.lab = suite, lab
        self.client = "n3" if "n3" in lab.names else "host"

    def type(self, host, text, check):
        return self.lab.vmlab("exec", self.client if host == "client" else host, "--", "bash", "-c",
                              f"export no_proxy='*'\n{for_the_lab(text)}", check=check, timeout=LONG).stdout

    def carry_out(self, host, command):
        if not command.output:
            self.type(host, command.text, check=command.text != "systemctl reboot")  # Which may cut the connection.
            return
        said = [""]

        def shown():
            said[0] = self.type(host, command.text, check=False)
            return all(any(got.rstrip().endswith(line) for got in said[0].splitlines()) for line in command.output)

        wait_for(shown, LONG, f"{command.output} from {command.text}", every=5,
                 last=lambda: said[0] + self.type("n2", "crm status", check=False))

    def follow(self, page, first=None, last=None):
        sections = sections_of(page)
        headings = list(sections)
        for heading in headings[headings.index(first or headings[0]):headings.index(last or headings[-1]) + 1]:
            with self.suite.step(f"{page}: {heading}"), concurrent.futures.ThreadPoolExecutor() as pool:
                for command in sections[heading]:
                    if " node fence " in command.text:  # A reader takes longer than the kernel does to write files out.
                        self.lab.on_each(["n1", "n2"], "sync --file-system /")
                    list(pool.map(self.carry_out, command.hosts, [command] * len(command.hosts)))

    def examine(self, *resources):
        with self.suite.step("the examination of standbys finds nothing"):
            self.type("n2", "crm_resource --wait", check=True)
            expect_no_finding(self.lab.shell("n2", EXAMINE, check=False, timeout=LONG), *resources)

    def check_the_end(self, page, fenced):
        self.examine()
        with self.suite.step(f"only {fenced} was fenced, and the installed example is what the page has built"):
            expect({node for node, _ in self.lab.power_requests()} == {fenced}, self.lab.power_requests())
            name = f"/usr/share/doc/systole/examples/{page}.crm"
            example = self.type("n2", f"dpkg-deb --fsys-tarfile {PACKAGE} | tar -xO .{name} | grep -v '^#'", check=True)
            expect("primitive" in example, example)
            before = self.type("n2", "crm configure show", check=True)
            self.type("n2", f"crm configure load update - <<'END'\n{example}END", check=True)
            after = self.type("n2", "crm configure show", check=True)
            expect(after == before, f"the page:\n{before}\nthe example:\n{after}")
            expect(example.count("primitive ") == before.count("primitive "), f"the example lacks a resource:\n{before}")


@contextlib.contextmanager
def fenced_cluster(suite, *packages, guests=2):
    run(TESTBEDS / "install-packages", *packages, timeout=None)
    with servers(suite, guests, build_packages().values(), options=("--root-disk", "1G", "--local-disk", "192M")) as lab:
        lab.on_each(lab.names, PREPARE)
        reader = Reader(suite, lab)
        reader.follow("first-cluster", last="Set up fencing")
        yield reader


class Database(Psql):
    """As the page's client reaches it. The limits end a call whose server has lost the address."""
    ADDRESS, table = "192.0.2.102", "numbers"

    def __init__(self, reader):
        self.reader = reader

    def query(self, server, statement):
        database = f"postgresql://app:secret@{server}/postgres?connect_timeout=5&tcp_user_timeout=5000"
        said = self.reader.type("client", f"timeout 20 psql '{database}' -XqAtc '{statement}' && echo done", check=False).strip()
        return said.removesuffix("done") if said.endswith("done") else None


def new_writer(reader):
    database = Database(reader)
    expect(database.query(Database.ADDRESS, "create table numbers (id integer primary key)") is not None, "no table was created")
    return Writer(database, [Database.ADDRESS], pause=0.5)


def wait_for_writes(writer):
    count = len(writer.writes)
    wait_for(lambda: len(writer.writes) >= count + 3, LONG, "writes through the address", every=1)


def expect_every_row(writer):
    expect((rows := writer.store.rows(Database.ADDRESS)) is not None, "the rows cannot be read")
    expect(not (gone := lost(writer.writes, rows)), f"acknowledged rows are lost: {[write.number for write in gone]}")
