// The banners of a roll, a drill, restarts and rollouts, which every page shows.

import { fixAction } from "../actions/catalog";
import type { Overview, Roll } from "../api/overview";
import { type Child, h } from "../dom/build";
import { capitalize, moment } from "../format";
import { type Cause, causesOf, effectsView, isPlannedWork, isWrong } from "../pages/overview/findings";
import { detail, disclosure, notice } from "../widgets/blocks";
import { offerButton } from "../widgets/menu";
import { badge } from "../widgets/states";

function titleOf({ halted, overdue }: Roll): string {
  if (halted) return "The roll has halted";
  return overdue ? "The roll is overdue" : "A roll is under way";
}

function turns({ nodes, node, halted, overdue }: Roll): HTMLElement {
  const turn = nodes.indexOf(node);
  const look = (name: string, index: number) => {
    if (index < turn) return badge("good", "check", `${name}: done`);
    if (index > turn) return badge("idle", "clock", `${name}: to come`);
    return halted || overdue ? badge("bad", "pause", `${name}: its turn`) : badge("info", "arrow", `${name}: its turn`);
  };
  return h("div", { class: "labels turns" }, nodes.map(look));
}

const because = (reason: string) => (reason === "(hidden)" ? "for a reason that your ACLs hide" : `because ${reason}`);

function progress(roll: Roll): Child {
  const { activity, since, halted, waits_for } = roll;
  return [
    halted && h("p", {}, `It has halted ${because(halted)}.`),
    h("p", {}, halted ? `${activity}.` : `${activity}, since ${moment(since)}.`),
    waits_for && h("p", {}, `It waits ${because(waits_for)}.`),
    turns(roll),
  ];
}

/** `roll` is null for the others, and for a roll whose record cannot be read. */
function banner(finding: Cause, roll: Roll | null): HTMLElement {
  const { kind, object, text, remedy, fixes } = finding;
  const buttons = fixes.map(fixAction).map((each) => offerButton(each, { class: "small" }));
  return h(
    "div",
    { class: "planned", "data-key": `${kind} ${object}`, "data-finding": kind },
    notice(
      isWrong(finding) ? "bad" : "info",
      roll ? titleOf(roll) : text.replace(/^(a|the) /, capitalize),
      roll && progress(roll),
      isWrong(finding) && detail(remedy && `Remedy: ${remedy}`),
      buttons.length > 0 && h("div", { class: "tools" }, buttons),
      effectsView(finding),
    ),
  );
}

const MOST_BANNERS = 3;

export function plannedWork({ findings, roll }: Overview): Child {
  const banners = causesOf(findings)
    .filter(isPlannedWork)
    .sort((a, b) => Number(a.kind === "restart") - Number(b.kind === "restart"))
    .map((finding) => banner(finding, finding.kind === "roll" ? roll : null));
  const rest = banners.slice(MOST_BANNERS);
  return [banners.slice(0, MOST_BANNERS), rest.length > 0 && disclosure(`${rest.length} more`, h("div", { class: "stack" }, rest))];
}
