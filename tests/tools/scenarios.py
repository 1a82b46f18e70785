"""The jobs into which a test script is divided. Its scenarios are read from its source, so that listing them runs nothing."""
import ast
import fnmatch
import os
import sys
from typing import Collection, Iterator

from . import results
from .jobs import ROOT, Job

# These scripts are long and mostly wait, and their scenarios share nothing. So each scenario is a job.
DIVIDED = ("tests/clients/test_health_alerts.py", "tests/fencing/test_two_node_races.py", "tests/migration/test_pgsql.py",
           "tests/fencing/test_slow_bmcs.py", "tests/system/test_failed_devices.py",
           "tests/postgresql/test_hardships.py", "tests/postgresql/test_sickness.py",
           "tests/replicas/*", "tests/roll/test_bad_updates.py", "tests/roll/test_drills.py",
           "tests/roll/test_interruptions.py", "tests/system/test_corosync_provider.py", "tests/system/test_incidents.py",
           "tests/system/test_links.py", "tests/system/test_unasked_safety.py", "tests/upgrade/test_upgrade.py")
# These scenarios are due more often than the rest of their scripts. Each is a job, and the rest is one more.
APART = {"tests/web/test_browser.py": ["failover"], "tests/web/test_previews.py": ["members"],
         "tests/web/test_disruptions.py": ["disruptions"], "tests/web/test_two_admins.py": ["forms"],
         "tests/sbd/test_disks.py": ["outage_and_fencing"],
         "tests/servers/test_real_servers.py": ["readme_web_server", "packages"]}
# The scenarios of tests/system that are in the part "system-long": further variants of what the part "system" tests.
VARIANTS = {"test_any_service.py": ["retries"],
            "test_corosync_provider.py": ["daemon_killed", "device_fails", "while_it_runs", "while_the_daemon_is_away",
                                          "death_match", "every_corosync_is_silent", "the_first_corosync_wakes",
                                          "a_lone_corosync_dies"],
            "test_crashes.py": ["loop_over_corosync"],
            "test_daily_work.py": ["unfinished_restarts"],
            "test_failed_devices.py": ["recovery"],
            "test_harmless_checks.py": ["later_resources", "slow_start"],
            "test_incidents.py": ["many_nodes", "one_way"],
            "test_kept_nodes.py": ["remote_in_maintenance_without_fencing"],
            "test_links.py": ["active", "rr", "eight_links", "new_interfaces"],
            "test_one_verdict.py": ["hosts", "remote"],
            "test_process_agent.py": ["debugging", "watching"],
            "test_release.py": ["overlap", "guests", "false_passes", "deadlines", "campaigns"],
            "test_ring_changes.py": ["silent_dns"],
            "test_trackers.py": ["agent"],
            "test_vrrp_states.py": ["states"]}


def names_in(node: ast.expr, constants: dict[str, ast.expr]) -> Iterator[str]:
    if isinstance(node, ast.Starred):
        yield from names_in(node.value, constants)
    elif isinstance(node, ast.IfExp):  # The other branch only says that root or a program is missing.
        yield from names_in(node.body, constants)
    elif isinstance(node, (ast.List, ast.Tuple)):
        for element in node.elts:
            yield from names_in(element, constants)
    elif isinstance(node, ast.Name) and node.id in constants:
        yield from names_in(constants[node.id], constants)
    elif isinstance(node, (ast.Name, ast.Attribute)):
        yield ast.unparse(node)
    else:
        raise ValueError(f"the scenarios in `{ast.unparse(node)}` cannot be listed without running it")


def scenarios_of(path: str) -> list[str]:
    """What the script passes to main(). A scenario that is taken from a module has that module's name before its own."""
    module = ast.parse((ROOT / path).read_text(), path)
    statements = [inner for outer in module.body for inner in (outer.body if isinstance(outer, ast.If) else [outer])]
    constants = {ast.unparse(node.targets[0]): node.value for node in statements if isinstance(node, ast.Assign)}
    calls = [node for node in ast.walk(module) if isinstance(node, ast.Call) and ast.unparse(node.func) == "main"]
    if len(calls) != 1:
        raise ValueError(f"{path} must call main() in one place, so that its scenarios can be listed")
    return [name for argument in calls[0].args[1:] for name in names_in(argument, constants)]


def job_of(path: str, prefix: str = "", scenario: str = "", without: Collection[str] = (), **environment: str) -> Job:
    """One scenario, or all but those in `without`."""
    limit = 3600 if path.startswith(("tests/replicas/", "tests/portable/")) else 1800  # They wait for Pacemaker or for apt.
    choice = ["--scenario", scenario] if scenario else ["--except", *without] if without else []
    name = prefix + os.path.basename(path).removesuffix(".py") + (f".{scenario}" if scenario else "")
    return Job(name, [sys.executable, path, *choice], results.of_script, limit, environment)


def jobs_of(path: str, prefix: str = "", without: Collection[str] = (), **environment: str) -> list[Job]:
    """Together they run each scenario once, but for those in `without`."""
    divided = any(fnmatch.fnmatch(path, pattern) for pattern in DIVIDED)
    single = [name.rpartition(".")[2] for name in scenarios_of(path)] if divided else APART.get(path, [])
    jobs = [job_of(path, prefix, name, (), **environment) for name in single if name not in without]
    if not divided and not (without and set(scenarios_of(path)) <= set(without)):
        jobs.append(job_of(path, prefix, "", [*single, *without], **environment))
    return jobs
