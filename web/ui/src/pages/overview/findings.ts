// What health has found, the worst first, each with its remedies as buttons.

import { fixAction } from "../../actions/catalog";
import type { Finding, Overview } from "../../api/overview";
import { address, pageButton } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { alike, resourceSummary } from "../../fold";
import { capitalize, count, someOf } from "../../format";
import { detail, empty, notice, panel } from "../../widgets/blocks";
import { offerButton } from "../../widgets/menu";
import { badge } from "../../widgets/states";

const ALWAYS_SHOWN = 5;
const MOST_FOLDED = 100;
const LEAST_ALIKE = 3;
const MOST_OPEN_EFFECTS = 3;

/** A finding, and those that it alone explains. */
export interface Cause extends Finding {
  effects: Finding[];
}

/** A cause, and the further ones that are like it. */
type Problem = [Cause, ...Cause[]];

export const isWrong = ({ grade }: Finding) => grade === "wrong";
const identity = ({ area, kind, object }: Finding) => `${area}/${kind}/${object}`;
const hasButtons = ({ fixes }: Finding) => fixes.some(({ form }) => form !== "explain");
const alone = (finding: Finding): Problem => [{ ...finding, effects: [] }];

/** The banners show these. */
export const isPlannedWork = ({ kind }: Finding) => kind === "roll" || kind === "drill" || kind === "restart";

/** `follows` names the first cause of a chain. A finding stands alone if that is not listed, or is less grave. */
export function causesOf(findings: Finding[]): Cause[] {
  const all = findings.map((finding): Cause => ({ ...finding, effects: [] }));
  const roots = all.filter(({ follows }) => !follows);
  const listed = new Map(alike(roots, identity).map(([first]) => [identity(first), first]));
  return all.filter((finding) => {
    const cause = listed.get(finding.follows);
    if (!cause || (isWrong(finding) && !isWrong(cause))) return true;
    cause.effects.push(finding);
    return false;
  });
}

/** A group's member with no remedy of its own goes with the first of its group that has the same kind of finding. */
function problemsOf(findings: Finding[]): Problem[] {
  const inGroup = (each: Cause) => (each.group && !hasButtons(each) ? `${each.grade} ${each.kind} ${each.group}` : undefined);
  const causes = causesOf(findings).filter((each) => !isPlannedWork(each));
  return alike(alike(causes, inGroup), ([{ grade, kind, cause }]) => (cause ? `${grade} ${kind} ${cause}` : undefined))
    .map((groups) => groups.flat() as Problem)
    .flatMap((same) => (same.length < LEAST_ALIKE ? same.map((each): Problem => [each]) : [same]));
}

function listOf(problems: Problem[]): Child {
  return [
    h("ul", { class: "findings" }, problems.slice(0, MOST_FOLDED).map(line)),
    problems.length > MOST_FOLDED && empty("crm cluster health lists the rest."),
  ];
}

function objectsOf(findings: Finding[]): string {
  const resources = findings.filter(({ area }) => area === "resource").map(({ object }) => object);
  const others = new Set(findings.filter(({ area }) => area !== "resource").map(({ area, object }) => object || area));
  return [others.size > 0 && someOf([...others], 3), resources.length > 0 && resourceSummary(resources)].filter(Boolean).join("; ");
}

function likewise(others: Cause[]): Child {
  if (others.length === 0) return undefined;
  return h(
    "details",
    { class: "likewise" },
    h("summary", {}, `Likewise ${objectsOf(others)}`),
    listOf(others.map((each) => [each])),
  );
}

/** An effect that has a button, or is a problem of a node, is not folded away. Without quorum, only the cause's button helps. */
export function effectsView({ kind, effects }: Cause): Child {
  const stands = (each: Finding) => hasButtons(each) || (isWrong(each) && each.area !== "resource");
  const open = kind === "no-quorum" ? [] : effects.filter(stands).slice(0, MOST_OPEN_EFFECTS);
  const rest = effects.filter((each) => !open.includes(each));
  return (
    effects.length > 0 &&
    h(
      "div",
      { class: "effects" },
      open.length > 0 && listOf(open.map(alone)),
      rest.length > 0 && h("details", {}, h("summary", {}, `Affects ${objectsOf(rest)}`), listOf(rest.map(alone))),
    )
  );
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
      offered.map((each) => offerButton(each, { class: "small" })),
      explains && pageButton("Explain", "resource", { id: object }),
    ),
    effectsView(finding),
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
  const problems = problemsOf(wrong);
  const worst = problems.length > 0 && wrong.find((each) => !isPlannedWork(each));
  const link = h("a", { href: address("overview") }, `See ${count(problems.length, "problem")}`);
  return view.quorate && worst && notice("bad", "", `${capitalize(worst.area)}: ${worst.text}. `, link);
}
