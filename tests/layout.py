#!/usr/bin/env python3
"""Source checks: data goes one way, and no module touches the world by itself (docs/design.md, sections 1 to 3).

Fails on an include against the direction of data, and on a clock, random source, socket, file, thread or process
used outside the files that implement a port, and on a second reader of the CIB. It also fails on a test script that
imports another one or another part's helpers, or edits sys.path (tests/lab/README.md). Run by ./dev lint and ./dev test.
"""
import ast
import collections
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent

# Which folders a folder may include (docs/design.md, section 2).
MAY_USE = {
    "base": set(),
    "membership": {"base"},
    "cib": {"base", "membership"},
    "pengine": {"base", "cib"},
    "report": {"base", "cib", "pengine"},
    "lrmd": {"base"},
    "stonith": {"base", "lrmd", "cib", "membership"},
    "ipc": {"base"},
    "qdevice": {"base", "membership", "ipc"},
    "controller": {"base", "membership", "cib", "pengine", "lrmd", "stonith", "ipc"},
    "balancer": {"base", "cib"},
    "agents": {"base", "balancer", "lrmd", "cib", "ipc", "pengine"},
    "importers": {"base", "cib", "balancer"},
    "admin": {"base", "ipc", "cib", "pengine", "report", "lrmd", "balancer"},
    "cli": {"admin", "importers", "base", "ipc", "cib", "pengine", "report", "lrmd", "membership", "stonith", "balancer"},
    "web": {"base", "ipc", "cib", "pengine", "report", "balancer", "lrmd", "admin"},
    "daemon": {"base", "membership", "qdevice", "cib", "pengine", "lrmd", "stonith", "ipc", "controller"},
    "sim": {"base", "membership", "qdevice", "cib", "pengine", "lrmd", "stonith", "controller", "ipc", "admin"},
}

# A module's subdirectories, lowest first. Each may include only those before it. Files at the top of a module are its
# interface and wiring, and testing/ may use everything, so neither is ranked.
LAYERS = {
    "base": "input net os",
    "membership": "config crypto transport quorum totem node corosync",
    "cib": "document reading tree rules fencing schema ops acl agents journal identity merge replica",
    "pengine": "config observed verify placement lifecycle dependencies graph replan analysis rights",
    "report": "format status availability",
    "lrmd": "execd secrets systemd watch executor",
    "stonith": "watchdog sbd devices power requests",
    "qdevice": "votes qnetd net disk",
    "controller": "records attributes sickness inputs local remote dc alerts sharing fencing secrets availability health standby access api",
    "balancer": "config checks ipvs director",
    "admin": "language edit session state changes findings checks operations",
    "cli": "tool fencing agent pacemaker corosync crm",
    "cli/crm": "support bootstrap commands fencing takeover import availability lvs planned resource standby status levels",
    "web": "http access api history metrics console server",
    "sim": "world ring cluster faults fencing checks predictions health past sbd",
}
# Headers that lower subdirectories may include all the same.
SHARED = {
    "membership/transport/path_size.h",  # The limits of netmtu.
    "cib/acl/permission.h",  # The configuration check names defective permissions.
    "controller/fencing/watchdog_policy.h",  # Pure; the DC writes have-watchdog by it.
    "cib/schema/schema.h",  # kFeatureSet.
    "sim/fencing/wiring.h",  # The cabling is part of the simulated world.
}
# Subdirectories that must not use a lower one either: the verifier shares no code with what it judges.
APART = {f"pengine/{stage}": "verify" for stage in ("placement", "lifecycle", "dependencies")}
FIXTURES = {"pengine/dependencies/scenario.h"}  # Only tests include them, so they may use everything.
MOST_FILES = 48  # In one source directory.

# One reading of the CIB (docs/design/admin.md). Each rule has the folders that it covers, what it refuses, what to use
# instead, and the files that are excused. Those lists may only shrink.
READERS = [
    ("report web cli admin/findings", r'"(meta_attributes|instance_attributes|node_state)"',
     "cib::rules::Resolver, pengine::ClusterStatus or cib/reading/nodes.h",
     # These write sets, or look at every stored pair whatever its rule says.
     """admin/findings/config/configuration.cc cli/agent/local_subject.cc
        cli/crm/bootstrap/cib_summary.cc cli/crm/commands/attribute_commands.cc cli/crm/commands/operations.cc
        cli/crm/levels/level_node.cc cli/crm/levels/level_ra.cc cli/crm/levels/level_resource.cc
        cli/crm/takeover/set_scores.cc cli/fencing/secrets.cc
        cli/pacemaker/resource_parameters.cc
        report/status/cluster_info.h web/api/resource_form.cc web/api/settings.cc web/api/sight.cc"""),
    ("cib pengine report controller admin cli web", r"\b\w*(id|resource|instance)\.r?find\(':'\)",
     "cib::without_instance()",
     # These also cut KIND:ID or ID:ROLE. The schema must refuse on every release what it refuses on the others.
     "cib/schema/schema.cc cib/tree/objects.cc pengine/verify/timeline.cc web/api/sight.cc"),
    ("pengine report controller admin cli web", r'[!=]= "[-+]?INFINITY"', "cib::parse_score()",
     # These only spell a score in another way.
     """admin/language/cursor.cc admin/language/rules.cc report/change_text.cc
        web/api/constraint_graph.cc"""),
    # And one parser of corosync.conf: nothing else looks for the braces of its sections.
    ("membership qdevice controller daemon admin cli web", r"""(back\(\) == |ends_with\()['"]\{['"]|== "\}\"""",
     "membership::ConfTree",
     # The parser itself, and the crm language, which has braces too.
     "membership/config/conf_tree.cc admin/language/parse_alerts.cc admin/language/rsc_sets.cc"),
    # One verdict on whether a service works. These flags are only for the formats that Pacemaker has.
    ("pengine/analysis controller daemon admin cli web agents",
     r'(\.|->)(on_unclean|failure_ignored)\b|\bpending [!=]= "(Starting|Stopping)"',
     "ResourceStatus::verdict()", "pengine/analysis/cluster_status.cc web/metrics/cib_metrics.cc"),
    # And one home for addresses.
    (" ".join(MAY_USE), r"\b(getifaddrs|get(addr|name)info|inet_(pton|ntop|aton|addr))\(|\bnl_groups\b",
     "base/net/address.h or base/os/addresses.h", "base/net/address.cc base/os/addresses.cc"),
]

# Jobs that have one home: what the product must not have elsewhere, and the files of the home.
HOMES = [
    (r"\b(from_chars|strto(u?ll?|[ui]max|f|l?d)|sto(i|u?ll?|f|l?d)|ato(i|ll?|f))\s*\(", "reads a number", "base/text.h"),
    (r"\biconv(_open)?\(|<iconv\.h>|(?i:\\xef\\xbb\\xbf|\\xff\\xfe|\\xfe\\xff|\\ufeff|\b0xfeff\b)", "decodes text",
     "base/input/encoding.h base/input/encoding.cc"),
]

# One home for starting a process and for changing its user. Tests may make these calls, and so may the files named here.
PROCESS_CALLS = (r"(?<![\w.>])(v?fork|forkpty|posix_spawnp?|popen|setgroups|initgroups|getgrouplist|setres[ug]id|setgid)\("
                 r"|std::system\(")
PROCESS_HOME = "base/os/process/"
PROCESS_EXCEPTIONS = {
    "sim/jobs.cc",  # The simulator's workers are no part of the product.
}

WORLD = [
    (r"(steady|system|high_resolution)_clock::now", "reads a clock"),
    (r"\b(gettimeofday|clock_gettime|time\(nullptr\)|time\(NULL\))", "reads a clock"),
    (r"std::random_device|RAND_bytes|(?<![.\w>])s?rand\(", "draws random numbers"),
    (r"::(fork|vfork|execve?|posix_spawnp?|popen|system)\(|\bpopen\(|std::system\("
     r"|\b(start_child|begin_child|fork_copy|fork_orphan|replace_process)\(", "starts a process"),
    (r"::(socket|bind|connect|sendto|recvfrom|sendmsg|recvmsg)\(", "opens a socket"),
    (r"std::(i|o)?fstream|\bfopen\(|::open\(", "opens a file"),
    (r"std::(j?thread|async)\b|sleep_for|usleep\(|::sleep\(", "has a thread or sleeps"),
]

# Pure folders: every source is checked, but for the port implementations named here with the port they implement.
PURE = ["base", "membership", "qdevice", "cib", "pengine", "report", "lrmd", "stonith", "controller", "sim"]
PORTS = {
    "base/os/asio_runtime.cc": "Clock, Timers",
    "base/os/asio_network.cc": "Network",
    "base/os/posix_files.cc": "Files",
    "base/os/system_random.cc": "Random",
    "base/os/log_writer.cc": "the log's sink",
}
ALLOW_FILE = ROOT / "tests" / "ports.txt"  # further "path: port" lines, one for each implementation


def allowed():
    result = dict(PORTS)
    if ALLOW_FILE.exists():
        for line in ALLOW_FILE.read_text().splitlines():
            if line and not line.startswith("#"):
                path, port = line.split(":", 1)
                result[path.strip()] = port.strip()
    return result


def sources(folder):
    for path in sorted((ROOT / folder).rglob("*")):
        if path.suffix in (".cc", ".h") and "node_modules" not in path.parts:
            yield path, path.relative_to(ROOT).as_posix()


def check_includes(problems):
    for folder, may in MAY_USE.items():
        for path, name in sources(folder):
            for number, line in enumerate(path.read_text().splitlines(), 1):
                match = re.match(r'#include "([a-z]+)/', line)
                if not match or match[1] == folder or match[1] not in MAY_USE:
                    continue
                if match[1] in may or name.endswith(("_test.cc", "_test_support.h", "_bench.cc", "_fuzz.cc")):
                    continue
                problems.append(f"{name}:{number}: {folder} must not use {match[1]}: {line}")


def check_layers(problems):
    for module, layers in LAYERS.items():
        rank = {name: index for index, name in enumerate(layers.split())}
        for path, name in sources(module):
            own, _, below = name[len(module) + 1:].partition("/")
            if not below or own == "testing" or name.endswith(("_test.cc", "_fuzz.cc", "_bench.cc", "_main.cc")):
                continue
            if name in FIXTURES:
                continue
            if own not in rank:
                problems.append(f"{name}: {module}/{own} is not in LAYERS")
                continue
            for header, other in re.findall(rf'^#include "({module}/(\w+)/[^"]*)"', path.read_text(), re.M):
                if (rank.get(other, -1) > rank[own] and header not in SHARED) or APART.get(f"{module}/{own}") == other:
                    problems.append(f"{name}: {module}/{own} must not use {module}/{other}: {header}")


def check_sizes(problems):
    sizes = collections.Counter(path.parent for folder in MAY_USE for path, _ in sources(folder))
    problems += [f"{directory.relative_to(ROOT)}: {count} sources; split it" for directory, count in sizes.items()
                 if count > MOST_FILES]


def check_world(problems):
    ports = allowed()
    for folder in PURE:
        for path, name in sources(folder):
            if name in ports or name.endswith(("_test.cc", "_bench.cc", "_fuzz.cc", "_main.cc")):
                continue
            for number, line in enumerate(path.read_text().splitlines(), 1):
                code = line.split("//")[0]
                for pattern, what in WORLD:
                    if re.search(pattern, code):
                        problems.append(f"{name}:{number}: {what} outside a port: {line.strip()}")
    for name in ports:
        if not (ROOT / name).exists():
            problems.append(f"tests/ports.txt: {name} does not exist")


def check_processes(problems):
    found = {name for folder in MAY_USE for path, name in sources(folder)
             if not name.startswith(PROCESS_HOME) and not name.endswith("_test.cc")
             and re.search(PROCESS_CALLS, re.sub(r"//.*", "", path.read_text()))}
    problems += [f"{name}: starts a process or changes its user by itself; use {PROCESS_HOME}"
                 for name in sorted(found - PROCESS_EXCEPTIONS)]
    problems += [f"{name}: take it out of PROCESS_EXCEPTIONS" for name in sorted(PROCESS_EXCEPTIONS - found)]


def check_readers(problems):
    for folders, pattern, instead, excused in READERS:
        found = {name for folder in folders.split() for path, name in sources(folder)
                 if not name.endswith("_test.cc") and "/testing/" not in name and re.search(pattern, path.read_text())}
        problems += [f"{name}: has {pattern}; use {instead}" for name in sorted(found - set(excused.split()))]
        problems += [f"{name}: no longer has {pattern}; take it out of READERS"
                     for name in sorted(set(excused.split()) - found)]


def check_homes(problems: list[str]) -> None:
    for folder in MAY_USE:
        for path, name in sources(folder):
            if name.endswith("_test.cc") or "/testing/" in name:
                continue
            text = path.read_text()
            problems += [f"{name}: {what} by itself; use {home.split()[0]}" for pattern, what, home in HOMES
                         if name not in home.split() and re.search(pattern, text)]


def check_heads(problems):
    for folder in MAY_USE:
        for path, name in sources(folder):
            head = path.read_text()[:400]
            if path.suffix == ".h" and "#pragma once" not in path.read_text():
                problems.append(f"{name}: no #pragma once")
            if path.suffix == ".h" and not head.startswith("//"):
                problems.append(f"{name}: does not say at its head what it is")


def check_scripts(problems):
    tests = ROOT / "tests"
    scripts = [path for path in sorted(tests.rglob("*.py")) if not path.is_symlink()]
    shared = {"lab", "tools", *(path.stem for path in tests.glob("*.py")), *sys.stdlib_module_names}
    private = {name for path in scripts for name in (path.stem, path.parent.name)} - shared
    for path in scripts:
        name = path.relative_to(ROOT).as_posix()
        for node in ast.walk(ast.parse(path.read_text(), name)):
            modules = []
            if isinstance(node, ast.Import):
                modules = [alias.name for alias in node.names]
            elif isinstance(node, ast.ImportFrom) and not node.level:
                modules = [f"{node.module}.{alias.name}" for alias in node.names]
            elif isinstance(node, ast.Attribute) and node.attr == "path" and ast.unparse(node.value) == "sys":
                modules = ["sys.path"]
            if "sys.path" in modules and name != "tests/lab/lab.py":
                problems.append(f"{name}:{node.lineno}: uses sys.path; link lab.py in its directory to ../lab/lab.py")
            for first in sorted({module.partition(".")[0] for module in modules} & private):
                if first.startswith("test_") or not path.with_name(f"{first}.py").exists():
                    problems.append(f"{name}:{node.lineno}: must not import {first}; move what it needs into tests/lab")


def main():
    problems = []
    check_includes(problems)
    check_layers(problems)
    check_sizes(problems)
    check_world(problems)
    check_processes(problems)
    check_readers(problems)
    check_homes(problems)
    check_heads(problems)
    check_scripts(problems)
    for problem in problems:
        print(problem)
    print(f"layout: {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
