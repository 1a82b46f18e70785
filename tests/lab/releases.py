"""Debian's releases, and the options with which apt sees one that this host does not run."""
import os
import platform
import re
import subprocess

BOOKWORM, TRIXIE = "bookworm", "trixie"  # Pacemaker 2.1, pcs 0.11 and crmsh 4; Pacemaker 3.0, pcs 0.12 and crmsh 5.
ALL = (BOOKWORM, TRIXIE)
_KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"


def of_host() -> str:
    return platform.freedesktop_os_release().get("VERSION_CODENAME", "")


def _mirror() -> str:
    listed = subprocess.run(["apt-get", "indextargets", "--no-release-info", "--format", "$(RELEASE) $(REPO_URI)"],
                            text=True, capture_output=True, check=False).stdout
    found = re.search(r"^[a-z]+ (\S*debian/?)$", listed, re.M)
    return found[1] if found else "http://deb.debian.org/debian"


def apt_options(release: str, directory: str) -> list[str]:
    """With these, apt knows only `release`, from this host's mirror, and takes nothing for installed.

    Its lists are kept in `directory`, and need `apt-get update`. The host's own stay as they are.
    """
    os.makedirs(f"{directory}/lists/partial", exist_ok=True)
    with open(f"{directory}/sources.list", "w", encoding="utf-8") as file:
        file.write(f"deb [signed-by={_KEYRING}] {_mirror()} {release} main\n")
    settings = {"Dir::Etc::SourceList": f"{directory}/sources.list", "Dir::Etc::SourceParts": "-",
                "Dir::State::Lists": f"{directory}/lists", "Dir::State::Status": os.devnull, "Dir::Cache": directory,
                "Acquire::Languages": "none", "APT::Sandbox::User": "root"}
    return [f"--option={name}={value}" for name, value in settings.items()]
