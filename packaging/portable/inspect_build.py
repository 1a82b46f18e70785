#!/usr/bin/env python3
"""inspect_build.py BUILD VERSION OUTPUT: refuses a portable build that some supported system could not run.

Then it writes the notices and the bill of materials of what the programs contain to the directory OUTPUT.
"""
import dataclasses
import json
import pathlib
import re
import subprocess
import sys
import urllib.parse

# The shared libraries that RHEL 9, SLES 15 SP6, Ubuntu 22.04 and Debian 12 all have under one name, and the newest symbol
# versions that all of them define. Debian's libnl has no symbol versions.
SYSTEM_LIBRARIES: dict[str, dict[str, tuple[int, ...]]] = {
    "ld-linux-x86-64.so.2": {"GLIBC": (2, 34)},
    "libc.so.6": {"GLIBC": (2, 34)},
    "libm.so.6": {"GLIBC": (2, 34)},
    "libgcc_s.so.1": {"GCC": (7, 0, 0)},
    "libcrypto.so.3": {"OPENSSL": (3, 0, 0)},
    "libssl.so.3": {"OPENSSL": (3, 0, 0)},
    "libpam.so.0": {"LIBPAM": (1, 0)},
    "libsystemd.so.0": {"LIBSYSTEMD": (249,)},
    "libz.so.1": {"ZLIB": (1, 2, 9)},
    "libnl-3.so.200": {},
    "libnl-genl-3.so.200": {},
}


@dataclasses.dataclass(frozen=True)
class Library:
    name: str
    package: str
    archives: list[str]
    licence: str


def output_of(*command: str | pathlib.Path) -> str:
    return subprocess.run(command, check=True, text=True, stdout=subprocess.PIPE, env={"PATH": "/usr/bin:/bin"}).stdout


def contained_libraries() -> list[Library]:
    lines = pathlib.Path(__file__).with_name("libraries.txt").read_text().splitlines()
    rows = [line.split(None, 3) for line in lines if not line.startswith("#")]
    return [Library(name, package, archives.split(","), licence) for name, package, archives, licence in rows]


def programs_in(*directories: pathlib.Path) -> list[pathlib.Path]:
    def is_program(path: pathlib.Path) -> bool:
        with path.open("rb") as file:
            return file.read(4) == b"\x7fELF"

    return sorted(path for directory in directories for path in directory.rglob("*")
                  if path.is_file() and not path.is_symlink() and is_program(path))


def unmet_needs(program: pathlib.Path) -> list[str]:
    """The libraries and symbol versions that `program` needs and not every supported system has."""
    headers = output_of("objdump", "--private-headers", program)
    needed = re.findall(r"^ +NEEDED +(\S+)$", headers, re.M)
    unmet = [library for library in needed if library not in SYSTEM_LIBRARIES]
    unmet += [f"the search path {path}" for path in re.findall(r"^ +R(?:UN)?PATH +(\S+)$", headers, re.M)]
    if not needed:
        unmet.append("the system's C library, but contains a copy of it")
    for library, rows in re.findall(r"^ +required from (\S+):\n((?: +0x.*\n)+)", headers, re.M):
        for version in re.findall(r"(\S+)$", rows, re.M):
            parts = re.fullmatch(r"(\w+)_([\d.]+)", version)
            newest = SYSTEM_LIBRARIES.get(library, {}).get(parts[1]) if parts else None
            if not parts or newest is None or tuple(map(int, parts[2].split("."))) > newest:
                unmet.append(f"{version} of {library}")
    return unmet


def unlisted_archives(build: pathlib.Path, libraries: list[Library]) -> set[str]:
    linked = re.findall(r" /usr/\S*/lib(\S+)\.a\b", output_of("ninja", "-C", build, "-t", "commands", "programs"))
    return set(linked) - {archive for library in libraries for archive in library.archives}


def package_field(library: Library, field: str) -> str:
    return output_of("dpkg-query", "--show", f"--showformat=${{{field}}}", library.package)


def upstream_version(library: Library) -> str:
    if library.name == "libstdc++":
        return subprocess.run(["g++", "-dumpfullversion"], check=True, text=True, stdout=subprocess.PIPE).stdout.strip()
    return package_field(library, "source:Upstream-Version")


def package_url(library: Library) -> str:
    if library.name == "libstdc++":
        return f"pkg:generic/gcc@{upstream_version(library)}"
    name, version = (urllib.parse.quote(package_field(library, f"source:{field}")) for field in ("Package", "Version"))
    return f"pkg:deb/debian/{name}@{version}?arch=source&distro=debian-12"


def notices(libraries: list[Library]) -> str:
    text = ("Systole's portable programs contain these libraries. Each notice is the copyright file of Debian's package, and so\n"
            "also covers files that the programs do not contain. The licences that the notices refer to are at the end.\n")
    for library in libraries:
        text += f"\n==== {library.name} {upstream_version(library)} ====\n\n"
        text += pathlib.Path("/usr/share/doc", library.package, "copyright").read_text()
    for path in sorted(set(re.findall(r"/usr/share/common-licenses/[\w.-]*\w", text))):
        text += f"\n==== {path} ====\n\n{pathlib.Path(path).read_text()}"
    return text


def bill_of_materials(version: str, libraries: list[Library]) -> str:
    def component(library: Library) -> dict[str, object]:
        return {"type": "library", "name": library.name, "version": upstream_version(library),
                "licenses": [{"expression": library.licence}], "purl": package_url(library)}

    product = {"type": "application", "name": "systole", "version": version, "licenses": [{"expression": "Apache-2.0"}]}
    return json.dumps({"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1, "metadata": {"component": product},
                       "components": [component(library) for library in libraries]}, indent=2) + "\n"


def main(build: pathlib.Path, version: str, output: pathlib.Path) -> int:
    libraries = contained_libraries()
    programs = programs_in(build / "bin", build / "resource.d", build / "alerts")
    problems = [f"{program} needs {need}" for program in programs for need in unmet_needs(program)]
    problems += [f"lib{name}.a is linked, and libraries.txt does not list it" for name in unlisted_archives(build, libraries)]
    if not programs:
        problems.append(f"{build} has no programs")
    for problem in problems:
        print(f"not portable: {problem}", file=sys.stderr)
    if problems:
        return 1
    output.mkdir(parents=True, exist_ok=True)
    (output / "THIRD-PARTY-NOTICES").write_text(notices(libraries))
    (output / "bom.cdx.json").write_text(bill_of_materials(version, libraries))
    return 0


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    sys.exit(main(pathlib.Path(sys.argv[1]), sys.argv[2], pathlib.Path(sys.argv[3])))
