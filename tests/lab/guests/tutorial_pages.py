"""The commands of a page in docs/tutorials, and the output that it promises."""
import dataclasses
import re

from lab.paths import ROOT

TUTORIALS = ROOT / "docs" / "tutorials"
PROMPT = re.compile(r"((?:n\d,?)+|client)# (.*)")


@dataclasses.dataclass
class Command:
    hosts: list
    text: str
    output: list

    def is_unfinished(self):
        return self.text.endswith("\\") or ("<<'END'" in self.text and not self.text.endswith("\nEND"))


def commands_in(section):
    commands = []
    for block in re.findall(r"(?:^    .*\n)+", section, re.M):
        lines = [line[4:] for line in block.splitlines()]
        if not PROMPT.fullmatch(lines[0]):
            raise ValueError(f"a block begins without a prompt: {lines[0]}")
        for line in lines:
            if commands and commands[-1].is_unfinished():
                commands[-1].text += f"\n{line}"
            elif typed := PROMPT.fullmatch(line):
                commands.append(Command(typed[1].split(","), typed[2], []))
            else:
                commands[-1].output.append(line)
    return commands


def sections_of(page):
    """The commands under each heading, in the order of the page."""
    _, *parts = re.split(r"^## (.*)\n", (TUTORIALS / f"{page}.md").read_text(), flags=re.M)
    return {heading: commands_in(text) for heading, text in zip(parts[::2], parts[1::2], strict=True)}
