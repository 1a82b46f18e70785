// What health has found, the worst first, each with its remedies as buttons.

import { fixAction } from "../../actions/catalog";
import type { Finding, Overview } from "../../api/overview";
import { address, pageButton } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { capitalize, count } from "../../format";
import { button, detail, empty, notice, panel } from "../../widgets/blocks";
import { badge } from "../../widgets/states";

const ALWAYS_SHOWN = 5;
const MOST_FOLDED = 100;

const isWrong = ({ grade }: Finding) => grade === "wrong";

function line(finding: Finding): HTMLElement {
  const { area, kind, object, text, remedy, fixes } = finding;
  const buttons = fixes.map(fixAction).map(({ label, run }) => button(label, run, { class: "small" }));
  return h(
    "li",
    { "data-key": `${area} ${kind} ${object}`, "data-finding": kind },
    isWrong(finding) ? badge("bad", "warning", capitalize(area)) : badge("idle", "info", capitalize(area)),
    h("div", {}, text, detail(remedy && `Remedy: ${remedy}`)),
    h("div", { class: "tools" }, buttons, area === "resource" && object && pageButton("Explain", "resource", { id: object })),
  );
}

function folded(noun: string, findings: Finding[]): Child {
  return (
    findings.length > 0 &&
    h(
      "details",
      { class: "group", "data-key": noun },
      h("summary", {}, count(findings.length, noun)),
      h("ul", { class: "findings" }, findings.slice(0, MOST_FOLDED).map(line)),
      findings.length > MOST_FOLDED && empty("crm cluster health lists the rest."),
    )
  );
}

export function findingsPanel(findings: Finding[]): Child {
  // A fencing that is under way is only a note, but all recovery waits for it.
  const urgent = findings.filter((each) => isWrong(each) || each.area === "fencing");
  const notes = findings.filter((each) => !urgent.includes(each));
  if (urgent.length === 0)
    return notes.length > 0 && h("section", { class: "panel", "aria-label": "Health" }, folded("health note", notes));
  const wrong = findings.filter(isWrong).length;
  return panel(
    "Health",
    wrong > 0 && badge("bad", "warning", count(wrong, "problem")),
    h("ul", { class: "findings group" }, urgent.slice(0, ALWAYS_SHOWN).map(line)),
    folded("more finding", urgent.slice(ALWAYS_SHOWN)),
    folded("health note", notes),
  );
}

/** For the other pages. */
export function worstFinding({ findings, view }: Overview): Child {
  const wrong = findings.filter(isWrong);
  const link = h("a", { href: address("overview") }, `See ${count(wrong.length, "problem")}`);
  return view.quorate && wrong[0] && notice("bad", "", `${capitalize(wrong[0].area)}: ${wrong[0].text}. `, link);
}
