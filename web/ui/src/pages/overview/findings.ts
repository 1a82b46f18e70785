// What health has found, the worst first, each with its remedies as buttons.

import { fixAction } from "../../actions/catalog";
import type { Finding, Overview } from "../../api/overview";
import { address, pageButton } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { alike, resourceSummary } from "../../fold";
import { capitalize, count, someOf } from "../../format";
import { button, detail, empty, notice, panel } from "../../widgets/blocks";
import { badge } from "../../widgets/states";

const ALWAYS_SHOWN = 5;
const MOST_FOLDED = 100;
const LEAST_ALIKE = 3;

/** A finding, and the further ones that have the same cause. */
type Problem = [Finding, ...Finding[]];

const isWrong = ({ grade }: Finding) => grade === "wrong";

/** A group's member with no remedy of its own goes with the first of its group that has the same kind of finding. */
function problemsOf(findings: Finding[]): Problem[] {
  const inGroup = ({ grade, kind, group, fixes }: Finding) =>
    group && fixes.every(({ form }) => form === "explain") ? `${grade} ${kind} ${group}` : undefined;
  return alike(alike(findings, inGroup), ([{ grade, kind, cause }]) => (cause ? `${grade} ${kind} ${cause}` : undefined))
    .map((groups) => groups.flat() as Problem)
    .flatMap((same) => (same.length < LEAST_ALIKE ? same.map((each): Problem => [each]) : [same]));
}

function listOf(problems: Problem[]): Child {
  return [
    h("ul", { class: "findings" }, problems.slice(0, MOST_FOLDED).map(line)),
    problems.length > MOST_FOLDED && empty("crm cluster health lists the rest."),
  ];
}

function likewise(others: Finding[]): Child {
  if (others.length === 0) return undefined;
  const objects = others.map(({ object }) => object);
  const summary = others[0]?.area === "resource" ? resourceSummary(objects) : someOf(objects, 3);
  return h("details", { class: "likewise" }, h("summary", {}, `Likewise ${summary}`), listOf(others.map((each) => [each])));
}

function line([finding, ...others]: Problem): HTMLElement {
  const { area, kind, object, text, remedy, fixes } = finding;
  const explains = area === "resource" && object;
  const offered = fixes.filter(({ form }) => !(explains && form === "explain")).map(fixAction);
  return h(
    "li",
    { "data-key": `${area} ${kind} ${object}`, "data-finding": kind },
    isWrong(finding) ? badge("bad", "warning", capitalize(area)) : badge("idle", "info", capitalize(area)),
    h("div", {}, text, detail(remedy && `Remedy: ${remedy}`)),
    h(
      "div",
      { class: "tools" },
      offered.map(({ label, run }) => button(label, run, { class: "small" })),
      explains && pageButton("Explain", "resource", { id: object }),
    ),
    likewise(others),
  );
}

function folded(noun: string, problems: Problem[]): Child {
  return (
    problems.length > 0 &&
    h("details", { class: "group", "data-key": noun }, h("summary", {}, count(problems.length, noun)), listOf(problems))
  );
}

export function findingsPanel(findings: Finding[]): Child {
  const problems = problemsOf(findings);
  // A fencing that is under way is only a note, but all recovery waits for it.
  const isUrgent = ([first]: Problem) => isWrong(first) || first.area === "fencing";
  const urgent = problems.filter(isUrgent);
  const notes = problems.filter((each) => !isUrgent(each));
  if (urgent.length === 0)
    return notes.length > 0 && h("section", { class: "panel", "aria-label": "Health" }, folded("health note", notes));
  const wrong = problems.filter(([first]) => isWrong(first)).length;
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
  const link = h("a", { href: address("overview") }, `See ${count(problemsOf(wrong).length, "problem")}`);
  return view.quorate && wrong[0] && notice("bad", "", `${capitalize(wrong[0].area)}: ${wrong[0].text}. `, link);
}
