"""The parts of docs/reference/ that are generated from the agents' metadata and from crm's help.

Such a part lies between a line `<!-- Generated: WHAT. -->` and a line `<!-- End of generated text. -->`. WHAT is one of:
  agent A                       the description, the parameters and the actions of A, such as ocf:systole:IPaddr2 or stonith:ipmi
  parameters of A               only its parameters
  parameters of A and B         those that the two describe alike
  parameters of A but not B     the others of A
  syntax of KEYWORD...          what `crm help configure KEYWORD` says
"""
import pathlib
import re
import subprocess
import textwrap
from xml.etree import ElementTree

PART = re.compile(r"^(<!-- Generated: ([^\n]*)\. -->\n).*?^(?=<!-- End of generated text\. -->$)", re.M | re.S)
WIDTH = 132


def output_of(*command: str | pathlib.Path) -> str:
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True, timeout=60).stdout


def sentence(text: str | None) -> str:
    words = " ".join((text or "").split())
    return words if not words or words.endswith(".") else words + "."


def paragraph(text: str) -> str:
    return textwrap.fill(text, WIDTH, break_long_words=False, break_on_hyphens=False) + "\n"


def parameter_row(parameter: ElementTree.Element) -> str:
    names = f"`{parameter.get('name')}`" + (f" (`{parameter.get('obsoletes')}`)" if parameter.get("obsoletes") else "")
    content = parameter.find("content")
    assert content is not None, names
    choices = ", ".join(f"`{option.get('value')}`" for option in content.iter("option"))
    default = f"`{content.get('default')}`" if content.get("default") else ""
    kind = [choices or content.get("type", "string")]
    kind += ["unique"] if parameter.get("unique") == "1" or parameter.get("unique-group") else []
    kind += ["reloadable"] if parameter.get("reloadable") == "1" else []
    meaning = " ".join(filter(None, [sentence(parameter.findtext("shortdesc")), sentence(parameter.findtext("longdesc"))]))
    cells = [names, "; ".join(kind), "required" if parameter.get("required") == "1" else default, meaning]
    return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |\n"


def parameter_table(rows: list[str]) -> str:
    return "| parameter | type | default | meaning |\n|---|---|---|---|\n" + "".join(rows) if rows else "It has no parameters.\n"


def action_text(action: ElementTree.Element) -> str:
    details = [action.get("role"), action.get("timeout"), action.get("interval") and f"every {action.get('interval')}"]
    return f"`{action.get('name')}` ({', '.join(filter(None, details))})"


class Generator:
    def __init__(self, build: pathlib.Path) -> None:
        self.build = build
        self.described: set[str] = set()  # The agents and keywords that the pages have asked for.

    def metadata(self, agent: str) -> ElementTree.Element:
        self.described.add(agent)
        kind, *names = agent.split(":")
        if kind == "stonith":
            return ElementTree.fromstring(output_of(self.build / f"bin/systole-fence-{names[0]}", "-o", "metadata"))
        return ElementTree.fromstring(output_of(self.build.joinpath("resource.d", *names), "meta-data"))

    def rows(self, agent: str) -> list[str]:
        parameters = list(self.metadata(agent).iter("parameter"))
        old_names = {parameter.get("obsoletes") for parameter in parameters}
        return [parameter_row(parameter) for parameter in parameters if parameter.get("name") not in old_names]

    def agent(self, agent: str) -> str:
        metadata = self.metadata(agent)
        actions = ", ".join(action_text(action) for action in metadata.iter("action") if action.get("name") != "meta-data")
        return "\n".join([paragraph(sentence(metadata.findtext("longdesc"))), parameter_table(self.rows(agent)),
                          paragraph(f"Its actions, with their advised timeouts, are {actions}.")])

    def syntax(self, keyword: str) -> str:
        self.described.add(keyword)
        text = output_of(self.build / "bin/crm", "help", "configure", keyword)
        synopsis, *blocks = text.partition("\nNames and defaults")[0].strip("\n").split("\n\n")  # options.md has those.
        parts = [f"### {keyword}\n", textwrap.indent(synopsis.removeprefix("configure "), "    ") + "\n"]
        examples = [re.sub(r"\n {6}", " ", block) for block in blocks if block.startswith(" ")]
        for block in blocks:
            if not block.startswith((" ", "Also:")):
                parts.append(paragraph(sentence(block.removesuffix(":"))))
        parts += ["For example:\n", textwrap.indent("\n".join(examples), "  ") + "\n"] if examples else []
        return "\n".join(parts)

    def part(self, what: str) -> str:
        match what.split():
            case ["agent", agent]:
                return self.agent(agent)
            case ["parameters", "of", agent]:
                return parameter_table(self.rows(agent))
            case ["parameters", "of", agent, *relation, other] if relation in (["and"], ["but", "not"]):
                others = self.rows(other)
                return parameter_table([row for row in self.rows(agent) if (row in others) == (relation == ["and"])])
            case ["syntax", "of", *keywords]:
                return "\n".join(self.syntax(keyword) for keyword in keywords)
        raise ValueError(f"cannot generate: {what}")

    def page(self, text: str) -> str:
        """`text` with its generated parts as they should be."""
        return PART.sub(lambda found: f"{found[1]}\n{self.part(found[2])}\n", text)
