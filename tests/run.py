#!/usr/bin/env python3
"""./dev test [PART... | all | changed [REV]]: runs tests, and ends with one line that counts the test cases.

Without a name it runs the default parts, which compile the code once. docs/design/testing.md describes each part.
  default parts   layout sim unit conformance differential-few system remote browser readme chaos-few sbd-few
  CI adds         fmt lint
  further parts   system-long sim-long unit-long models servers fencing lvs clients migration storage corosync web replicas
                  differential asan-core asan tsan deadlines mutants fuzz tutorials roll upgrade portable routed
  other builds    debian12 debian13 source-package rpm minimal arm64
  all             every part
  chaos           random faults against real daemons; by itself it takes options: ./dev test chaos --help
  postgresql      random faults against PostgreSQL under our agent; it takes options too: ./dev test postgresql --help
  keepalived      random faults against an imported pair, beside Debian's keepalived: ./dev test keepalived --help
  sbd             random faults against virtual machines that fence through shared disks: ./dev test sbd --help
  changed [REV]   what the difference from REV (default: main) touches, with sanitizers and lint
  release         the test before a release, with a record of what has passed: ./dev test release --help
  built NAME      the unit suites that are built in build/NAME, as by a cross build

With --build-only before them, the parts are built and not run. The output of each job is kept in build/test-logs/.
"""
import os
import shutil
import subprocess
import sys
from typing import Callable, Iterable, Optional

from tools import history, results, suites
from tools.jobs import CORES, ROOT, Job, Runner, Stage, exit_on_signals
from tools.scenarios import VARIANTS, job_of, jobs_of, scenarios_of
from tools.touched import SUBJECTS, Scripts

DEFAULT = ["layout", "sim", "unit", "conformance", "differential-few", "system", "remote", "browser", "readme", "chaos-few",
           "sbd-few"]
LINT = ["fmt", "lint"]
BUILDS = ["debian12", "debian13", "source-package", "rpm", "minimal", "arm64"]
NAMED = [*LINT, "system-long", "sim-long", "models", "asan-core", "unit-long", "servers", "fencing", "lvs", "clients",
         "migration", "storage", "corosync", "web", "replicas", "differential", "routed", "tutorials", "roll", "chaos",
         "postgresql", "keepalived", "sbd", "upgrade", "portable", "asan", "tsan", "deadlines", "mutants", "fuzz", *BUILDS]
# What has threads, and so can have races: layout.py keeps threads out of all other folders but the clients'. These suites,
# and what tests/system/races.py needs.
THREADED = ["agents_test", "base_test", "cib_test", "crm_shell_test", "daemon_parts_test", "ipc_test", "membership_test",
            "qdevice_test"]
RACES = ["mkqdisk", "systole", "systole-bench-ipc", "systole-execd", "systoled"]
# Suites that spend their time in simulations. They begin first, in halves, so that both cores have work to the end.
# Only the part "asan" runs them with sanitizers.
LONG = ["sim_ring_test", "sim_cluster_test", "sim_predictions_test", "sim_health_test", "qdevice_test", "pengine_test"]
SEEDED = ["sim_ring_test", "sim_predictions_test"]  # They play fewer seeds in "unit" than in "unit-long".
# These scripts have no namespaces for a Corosync, choose their own software, or test only Systole's own ring.
# tests/storage has the watchdog and sbd over Corosync.
WITHOUT_PROVIDER = ("test_agent_input.py", "test_loopback.py", "test_patience.py", "test_watchdog.py", "test_two_node_bench.py",
                    "test_release.py", "test_corosync_provider.py", "test_dlm_stonith.py", "test_installation.py",
                    "test_programs.py", "test_tools.py", "test_early_query.py", "test_quorum_devices.py", "test_peer_results.py",
                    "test_lab_writer.py", "test_direct_routing.py", "test_demo.py")
OVER_COROSYNC = "tests/system/test_corosync_provider.py"  # It also runs some scenarios of other scripts over Corosync.
LABS_AT_ONCE = 2 * CORES  # Tests with real daemons in namespaces mostly wait.
FEW_SEEDS = {"SYSTOLE_FEW_SEEDS": "1"}  # sim/testing/seeds.h
REMOTE_SEEDS = ["664100122", "664100169", "664100654"]  # Seeds of the profile "remote" that once failed.
LARGE_SEED = "2837"  # Of the simulator: 33 nodes, which few seeds have.
# Seeds that once failed. What a seed draws changes with the simulator, so each of these faults has a test of its own too.
MENDED_SEEDS = ["2921", "5036", "798564767", "883100064", "883100136", "883101265", "895566604", "895567340", "895567929",
                "123181217", "123181157", "798961255", "798962237", "798962431", "798962656",
                "1150750884", "1160301114"]
# Seeds that still fail, for a fault in docs/known-faults.md: (seed, options, checker, name of the fault).
KNOWN_FAULTS = [("1190109464", ["--profile", "device", "--nodes", "2"], "S20 one survivor", "late-order-of-dead-node")]
RESTLESS = ROOT / "build" / "restless"  # The scheduler inputs of the simulated clusters that never rest.
FEW_CLUSTERS, MORE_CLUSTERS = "1-12", "13-600"  # Seeds of the comparison with Pacemaker.
FEW_ROUNDS = ["16", "1044"]  # Seeds of the chaos test that fail on release 0.2.0: a full disk, and a crash inside a stop.
FOREIGN_HOST = ["--past", "reused", "--seed", "843"]  # A round of the chaos test that fails on release 0.3.0.
BAD_UPDATE = ["--chores", "dying-update", "--seed", "61"]  # Another one: that release rolls the update to both nodes.
HUNG_SERVER = ["--drawn", "hung-server", "--seed", "4"]  # It fails if an outage is dated from its last failed check.

Filter = Callable[[str], bool]


def scripts_in(directory: str) -> list[str]:
    return sorted(os.path.relpath(path, ROOT) for path in (ROOT / "tests" / directory).glob("test_*.py"))


def system_jobs(parts: list[str]) -> list[Job]:
    """The parts "system" and "system-long" together run each scenario of tests/system once."""
    jobs = []
    for path in scripts_in("system"):
        variants = VARIANTS.get(os.path.basename(path), [])
        if "system" in parts:
            jobs += jobs_of(path, "", variants)
        if "system-long" in parts:
            jobs += [job_of(path, "", name) for name in variants]
    return jobs


def has_deadlines(path: str) -> bool:
    """The scenarios that a system test shares with other scripts count as its own."""
    sources = {ROOT / path, ROOT / path.replace("tests/system/test_", "tests/lab/scenarios/")}
    return (os.path.basename(path).startswith("test_") and
            any(source.exists() and "deadline(" in source.read_text() for source in sources))


def suite_jobs(preset: str, wanted: Filter, **environment: str) -> Iterable[Job]:
    sanitized = preset != "release"
    # Debian 12's sanitizers need a fixed address-space layout on newer kernels. Properties (RapidCheck) are tried a hundred
    # times in the release build, and twenty times in the slow ones. They are seeded, so that a run can be repeated.
    prefix = ["setarch", "-R", "env", "RC_PARAMS=seed=2 max_success=20"] if sanitized else ["env", "RC_PARAMS=seed=1"]
    for suite in sorted(suites.suites_of(preset), key=lambda suite: suite.name not in LONG):
        if not wanted(suite.name):
            continue
        name, command = f"{preset}-{suite.name}" if sanitized else suite.name, prefix + list(suite.command)
        if suite.name not in LONG:
            yield Job(name, command, results.of_gtest)
            continue
        for half in (0, 1):
            yield Job(f"{name}.{half + 1}", command, results.of_gtest, 3 * 3600 if sanitized else 3600,
                      {"GTEST_TOTAL_SHARDS": "2", "GTEST_SHARD_INDEX": str(half), **environment})


def targets_of(preset: str) -> list[str]:
    """The suites that are programs of their own."""
    subprocess.run(["./dev", "configure", preset], cwd=ROOT, check=True)
    return [suite.name for suite in suites.declared(preset) if suite.name.endswith(("_test", "_smoke"))]


class Plan:
    """The stages of one run. Methods are called in the order in which their stages are to run."""

    def __init__(self) -> None:
        self.stages: list[Stage] = []
        self.last_build: dict[str, Stage] = {}

    def add(self, name: str, jobs: list[Job], *needs: Stage, at_once: int = CORES, background: bool = False) -> Stage:
        self.stages.append(Stage(name, lambda: jobs, needs, at_once, background))
        return self.stages[-1]

    def build(self, name: str, preset: str, targets: list[str], background: bool = True) -> Stage:
        job = Job(f"build-{name}", ["./dev", "build", preset, *targets], results.of_build, 2 * 3600)
        earlier = [self.last_build[preset]] if preset in self.last_build else []  # One build at a time in a directory.
        self.last_build[preset] = self.add(job.name, [job], *earlier, background=background)
        return self.last_build[preset]

    def sources(self, parts: list[str]) -> None:
        for name, command in (("layout", [sys.executable, "tests/layout.py"]), ("fmt", ["./dev", "fmt", "--check"])):
            if name in parts:
                self.add(name, [Job(name, command)], background=name == "fmt")
        if "layout" in parts:
            self.add("links", [Job("links", [sys.executable, "tests/tools/doc_links.py"])])

    def lint(self, files: Iterable[str] = ()) -> None:
        self.add("lint", [Job("lint", [sys.executable, "-m", "tools.lint_new", *files], results.of_script,
                              environment={"PYTHONPATH": "tests"})], background=True)

    def programs(self) -> Stage:
        for stage in self.stages:
            if stage.name == "build-programs":
                return stage
        return self.build("programs", "release", ["programs", "systole-sim"], background=False)

    def real(self, name: str, paths: list[str], prefix: str = "", **environment: str) -> None:
        """Tests with real daemons."""
        if paths:
            jobs = [job for path in paths for job in jobs_of(path, prefix, (), **environment)]
            self.add(name, jobs, self.programs(), at_once=1)

    def labs(self, parts: list[str]) -> None:
        """These parts share a stage, so that none of them waits for the last job of another."""
        paths = scripts_in("conformance") if "conformance" in parts else []
        if "remote" in parts:
            paths += scripts_in("remote")
            if "system" not in parts:
                paths += ["tests/system/test_bundles.py", "tests/system/test_remote_nodes.py"]
        if jobs := [job for path in paths for job in jobs_of(path)] + system_jobs(parts):
            name = ", ".join(filter(parts.__contains__, ("conformance", "remote", "system", "system-long")))
            self.add(name, jobs, self.programs(), at_once=LABS_AT_ONCE)

    def corosync(self, parts: list[str]) -> None:
        """Each scenario runs once over Corosync. The parts "system" and "system-long" have those of OVER_COROSYNC."""
        planned = system_jobs(parts)
        jobs = [job for job in jobs_of(OVER_COROSYNC) if job not in planned]
        borrowed = [name.split(".") for name in scenarios_of(OVER_COROSYNC) if "." in name]
        for path in scripts_in("system") + scripts_in("fencing"):
            if os.path.basename(path) not in WITHOUT_PROVIDER:
                without = [name for module, name in borrowed if path == f"tests/system/test_{module}.py"]
                jobs += jobs_of(path, "corosync-", without, SYSTOLE_LAB_PROVIDER="corosync")
        self.add("corosync", jobs, self.programs(), at_once=CORES + 1)

    def sim(self, part: str) -> None:
        """The part "sim" plays the first half of each campaign and the single seeds, and "sim-long" the second half."""
        program, seeds = "build/release/bin/systole-sim", int(os.environ.get("SYSTOLE_SIM_SEEDS", "120"))
        saved = RESTLESS / part
        shutil.rmtree(saved, ignore_errors=True)
        saved.mkdir(parents=True)
        twice = [program, "--twice", "--save-restless", str(saved)]

        def campaign(name: str, command: list[str], count: int) -> Job:
            half = count // 2
            first, played = (1, half) if part == "sim" else (1 + half, count - half)
            return Job(f"{part}-{name}", [*command, "--first", str(first), "--seeds", str(played)])

        jobs = [campaign("seeds", twice, seeds),
                *(campaign(profile, [*twice, "--profile", profile], seeds // 4) for profile in ("remote", "past", "sbd")),
                campaign("health", [program, "--health"], seeds // 6),
                campaign("sick", [program, "--profile", "sick", "--health"], seeds // 6),
                Job(f"{part}-restless", [*twice, "--scenario", "never-rests", "--seeds", "1"])]
        if part == "sim":
            jobs += [Job("sim-large", [program, "--seed", LARGE_SEED]),
                     *(Job(f"sim-{seed}", [program, "--seed", seed]) for seed in MENDED_SEEDS),
                     *(Job(f"sim-{seed}", [program, "--profile", "remote", "--seed", seed]) for seed in REMOTE_SEEDS),
                     *(Job(f"sim-known-{fault}", [sys.executable, "tests/tools/known_fault.py", checker,
                                                  program, *options, "--seed", seed])
                       for seed, options, checker, fault in KNOWN_FAULTS)]
        campaigns = self.add(part, jobs, self.programs(), background=True)
        inputs = ["tests/inputs/restless", str(saved)]
        judge = Job(f"restless-{part}", [sys.executable, "tests/differential/restless.py", *inputs], results.of_script)
        self.add(judge.name, [judge], campaigns, background=True)

    def differential(self, name: str, seeds: str) -> None:
        jobs = [Job(name, [sys.executable, "tests/differential/main.py", seeds], results.of_script, 2 * 3600),
                Job(f"{name}-sets", [sys.executable, "tests/differential/attribute_sets.py", seeds], results.of_script, 3600)]
        self.add(name, jobs, self.programs(), background=True)

    def chaos(self, parts: list[str]) -> None:
        campaign = [sys.executable, "tests/chaos/main.py"]
        if "chaos-few" in parts:
            rounds = Job("chaos-few", [*campaign, "--seed", *FEW_ROUNDS], results.of_script)
            past = Job("chaos-few-past", [*campaign, *FOREIGN_HOST], results.of_script)
            chores = Job("chaos-few-chores", [*campaign, *BAD_UPDATE], results.of_script)
            drawn = Job("chaos-few-drawn", [*campaign, *HUNG_SERVER], results.of_script)
            judges = [job_of(f"tests/chaos/test_{name}.py", "chaos-") for name in ("judge", "views")]
            self.add(rounds.name, [rounds, past, chores, drawn, *judges], self.programs(),
                     at_once=max(CORES, 4))  # The rounds mostly wait.
        if "chaos" in parts:
            self.add("chaos", [Job("chaos", campaign, results.of_script),
                               Job("chaos-sick", [*campaign, "--sick"], results.of_script),
                               Job("chaos-restarts", [*campaign, "--restarts"], results.of_script),
                               Job("chaos-chores", [*campaign, "--chores"], results.of_script),
                               Job("chaos-drawn", [*campaign, "--drawn"], results.of_script),
                               Job("chaos-past", [*campaign, "--past"], results.of_script)], self.programs(), at_once=1)

    def postgresql(self) -> None:
        campaign = [sys.executable, "tests/postgresql/main.py"]
        self.programs()
        mutant = self.build("postgresql-mutant", "release", ["postgresql-mutant"], background=False)
        jobs = [*(job for path in scripts_in("postgresql") for job in jobs_of(path, "postgresql-")),
                *(Job(f"postgresql-{name}", [*campaign, "--mutant", name, "--first", "1"], results.of_script)
                  for name in ("stale-unrecorded", "old-record-trusted", "archive-forgotten", "identity-in-data")),
                Job("postgresql", campaign, results.of_script, 2 * 3600),
                Job("postgresql-administrator", [*campaign, "--administrator"], results.of_script, 2 * 3600)]
        self.add("postgresql", jobs, mutant, at_once=1)

    def keepalived(self) -> None:
        campaign = [sys.executable, "tests/keepalived/main.py"]
        jobs = [*(job_of(path, "keepalived-") for path in scripts_in("keepalived")),
                *(Job(f"keepalived-{name}", [*campaign, "--mutant", name, "--first", "1"], results.of_script)
                  for name in ("no-backup", "no-listening")),
                Job("keepalived", campaign, results.of_script)]
        self.add("keepalived", jobs, self.programs(), at_once=1)

    def sbd(self, whole: bool) -> None:
        script = "tests/sbd/test_disks.py"
        jobs = jobs_of(script, "sbd-") if whole else [job_of(script, "sbd-", "outage_and_fencing")]
        if whole:
            jobs.append(Job("sbd", [sys.executable, "tests/sbd/main.py"], results.of_script, 2 * 3600))
        self.add("sbd", jobs, self.programs(), at_once=1)

    def portable(self) -> None:
        package = Job("build-portable", ["./dev", "package", "--portable"], results.of_build, 2 * 3600)
        packages = self.add(package.name, [package], self.programs())
        self.add("portable", [job_of(path, "portable-") for path in scripts_in("portable")], packages, at_once=1)

    def models(self) -> None:
        self.add("models", [job_of("tests/models.py")], background=True)

    def mutants(self) -> None:
        self.add("mutants", [Job("mutants", ["./dev", "sim", "--mutate"], timeout=2 * 3600)], background=True)

    def suites(self, name: str, preset: str, build: Stage, wanted: Filter, background: bool = False, **environment: str) -> None:
        self.stages.append(Stage(name, lambda: suite_jobs(preset, wanted, **environment), (build,), background=background))


def is_simulated(suite: str) -> bool:
    """It has no real clock, so it may wait for the processor as long as it must."""
    return suite.startswith("sim_")


def plan_parts(parts: list[str]) -> Plan:
    plan = Plan()
    plan.sources(parts)
    if {"upgrade", "fencing", "web", "corosync", "roll"} & set(parts):  # They have clusters of two releases.
        job = Job("build-previous", [sys.executable, "-m", "lab.previous_release"], results.of_build, 7200, {"PYTHONPATH": "tests"})
        plan.add(job.name, [job], plan.programs())
    plan.labs(parts)
    for part in ("servers", "tutorials", "fencing", "lvs", "clients", "migration", "storage", "web", "replicas", "roll", "routed",
                 "upgrade"):
        if part in parts:
            plan.real(part, scripts_in(part), f"{part}-")
    if "corosync" in parts:
        plan.corosync(parts)
    plan.chaos(parts)
    if "postgresql" in parts:
        plan.postgresql()
    if "keepalived" in parts:
        plan.keepalived()
    if "sbd" in parts or "sbd-few" in parts:
        plan.sbd("sbd" in parts)
    if "portable" in parts:
        plan.portable()
    if "browser" in parts and "web" not in parts:
        jobs = [job_of("tests/web/test_previews.py", "", "members"), job_of("tests/web/test_browser.py", "", "failover"),
                job_of("tests/web/test_disruptions.py", "", "disruptions"), job_of("tests/web/test_two_admins.py", "", "forms")]
        plan.add("browser", jobs, plan.programs())
    if "readme" in parts and "servers" not in parts:
        plan.add("readme", [job_of("tests/servers/test_real_servers.py", "", "readme_web_server")], plan.programs())
    if {"sim", "sim-long", "differential", "differential-few"} & set(parts):
        plan.programs()
    if "unit" in parts:
        release = plan.build("unit", "release", ["suites"])
        plan.suites("unit", "release", release, lambda suite: not is_simulated(suite))
    if "asan" in parts:
        plan.suites("asan", "asan", plan.build("asan", "asan", ["suites"]), lambda suite: True)
    elif "asan-core" in parts:
        core = [suite for suite in targets_of("asan") if suite not in LONG]
        plan.suites("asan-core", "asan", plan.build("asan-core", "asan", core), core.__contains__)
    if "unit" in parts:
        longer = SEEDED if "unit-long" in parts else []
        plan.suites("unit, simulated", "release", release, lambda suite: is_simulated(suite) and suite not in longer, True,
                    **FEW_SEEDS)
    if "unit-long" in parts:
        plan.suites("unit-long", "release", plan.build("unit-long", "release", ["all"]), SEEDED.__contains__, True)
    for part in filter(parts.__contains__, ("sim", "sim-long")):
        plan.sim(part)
    if "differential" in parts or "differential-few" in parts:
        plan.differential("differential-few", FEW_CLUSTERS)
    if "differential" in parts:
        plan.differential("differential", MORE_CLUSTERS)
    if "lint" in parts:
        plan.lint()
    if "models" in parts:
        plan.models()
    if "tsan" in parts:
        tsan = plan.build("tsan", "tsan", THREADED + RACES)
        plan.suites("tsan", "tsan", tsan, THREADED.__contains__)
        plan.add("tsan-races", [Job("tsan-races", ["setarch", "-R", sys.executable, "tests/system/races.py"], results.of_script,
                                    environment={"SYSTOLE_BIN": f"{ROOT}/build/tsan/bin"})], tsan)
    if "mutants" in parts:
        plan.mutants()
    if "fuzz" in parts:
        plan.add("fuzz", [Job("fuzz", ["./dev", "fuzz", "--seconds", "120", "--jobs", str(CORES)], results.of_script)],
                 plan.build("fuzz", "fuzz", ["fuzzers"]))
    for part in filter(parts.__contains__, BUILDS):
        command = [sys.executable, "tests/portability/builds.py", "--only", part.replace("-", "_")]
        plan.add(part, [Job(part, command, results.of_script, 3 * 3600)])
    if "deadlines" in parts:  # Last, when the background lane has nothing left to do.
        for part in sorted({path.parent.name for path in ROOT.glob("tests/*/test_*.py")}):
            timed = [path for path in scripts_in(part) if has_deadlines(path)]
            plan.real(f"deadlines, {part}", timed, f"deadlines-{part}-", SYSTOLE_DEADLINES="1")
    return plan


def plan_changed(files: set[str]) -> Plan:
    def touched(target: str, among: Iterable[str]) -> bool:
        origin = suites.origin_of("asan", target)
        return any(suites.touches(file, target, origin) for file in among)

    chosen = [suite for suite in targets_of("asan") if touched(suite, files)]
    sources = [file for file in files if not file.endswith(suites.TEST_SOURCES)]
    scripts = Scripts(ROOT)
    likely = {part: [path for path in scripts_in(part) if scripts.likely_touched(path, files)] for part in SUBJECTS}
    system = likely.pop("system")
    if any(file.startswith(("agents/postgresql/", "tests/lab/postgresql/")) for file in sources):
        system.append("tests/system/test_postgresql.py")
    if touched("systoled", sources) or touched("systole", sources):
        system.append("tests/system/test_failover.py")
    if any(file.startswith(("tests/tools/", "tests/run.py", "tests/release.py")) for file in files):
        system += ["tests/system/test_tools.py", "tests/system/test_release.py"]

    plan = Plan()
    plan.sources(["layout", "fmt"])
    if quick := [suite for suite in chosen if suite not in LONG]:
        plan.suites("asan", "asan", plan.build("asan", "asan", quick, background=False), quick.__contains__)
    plan.real("system", sorted(set(system)))
    for part, paths in likely.items():
        plan.real(part, paths, f"{part}-")
    plan.lint(sorted(files))
    if touched("systole-sim", sources) or "tests/differential/restless.py" in files:
        plan.sim("sim")
        plan.sim("sim-long")
    if any(file.startswith(("pengine/", "tests/differential/")) for file in sources):
        plan.differential("differential-few", FEW_CLUSTERS)
    if long := [suite for suite in chosen if suite in LONG]:
        plan.suites("unit", "release", plan.build("unit", "release", long), long.__contains__)
    if any(file.startswith(("docs/models/", "tests/models.py")) for file in files):
        plan.models()
    if any(file.startswith("sim/checks/") for file in sources):
        plan.mutants()
    return plan


def plan_for(arguments: list[str]) -> Optional[Plan]:
    if arguments[:1] == ["changed"]:
        if len(arguments) > 2:
            sys.exit("./dev test changed takes one revision at most")
        revision = arguments[1] if len(arguments) == 2 else "main"
        try:
            files = history.changed_files(revision)
        except history.GitError as error:
            sys.exit(f"./dev test changed: cannot compare with {revision}: {error}")
        print(f"{len(files)} changed since {revision}" if files else f"Nothing differs from {revision}.", flush=True)
        return plan_changed(files) if files else None
    if arguments[:1] == ["--build-only"]:
        if plan := plan_for(arguments[1:]):
            plan.stages = [stage for stage in plan.stages if stage.name.startswith("build-")]
        return plan
    if arguments[:1] == ["built"]:
        if len(arguments) != 2 or not (ROOT / "build" / arguments[1]).is_dir():
            sys.exit("./dev test built takes the name of a directory in build/")
        plan = Plan()
        plan.add(arguments[1], list(suite_jobs(arguments[1], lambda suite: True, **FEW_SEEDS)))
        return plan
    if unknown := [part for part in arguments if part not in DEFAULT + NAMED + ["all"]]:
        sys.exit(f"./dev test: no such part: {' '.join(unknown)}; there are: {' '.join(DEFAULT + NAMED)} all changed release")
    return plan_parts(DEFAULT + NAMED if "all" in arguments else arguments or DEFAULT)


def main() -> int:
    if {"-h", "--help"} & set(sys.argv[1:]):
        print(__doc__, end="")
        return 0
    exit_on_signals()
    plan = plan_for(sys.argv[1:])
    if plan is None:
        return 0
    total = Runner(ROOT / "build" / "test-logs").run(plan.stages)
    return 1 if total.failed or not (total.passed or total.skipped or "--build-only" in sys.argv) else 0


if __name__ == "__main__":
    sys.exit(main())
