// What the check before a disruption has found: the harms, and what the fencing devices say about a node's power.

import type { Assessment, Harm, PowerReading } from "../api/configuration";
import { type Child, h } from "../dom/build";
import { detail, disclosure, list, notice } from "../widgets/blocks";
import { badge } from "../widgets/states";
import { table } from "../widgets/table";

const MOST_UNFOLDED = 5;

function harmList(harms: Harm[]): Child {
  return list(harms.map(({ text, remedy }) => [text, remedy && h("p", { class: "remedy" }, `Remedy: ${remedy}`)]));
}

function harmNotice(title: string, harms: Harm[], more: Child): HTMLElement {
  const rest = harms.slice(MOST_UNFOLDED);
  const folded = rest.length > 0 && disclosure(`${rest.length} more`, harmList(rest));
  return notice("bad", title, h("div", { class: "harms" }, harmList(harms.slice(0, MOST_UNFOLDED)), folded), more);
}

function answer({ state, detail: why }: PowerReading): Child {
  if (state === "on") return badge("bad", "bolt", "On");
  return state === "off" ? badge("good", "check", "Off") : [badge("idle", "question", "No answer"), detail(why)];
}

function powerPart(power: PowerReading[]): HTMLElement {
  const answered = new Set(power.filter(({ state }) => state !== "no-answer").map(({ node }) => node));
  const unknown = [...new Set(power.map(({ node }) => node))].filter((node) => !answered.has(node));
  return h(
    "section",
    { class: "part power" },
    h("header", {}, h("h3", {}, "What the fencing devices say")),
    unknown.length > 0 && h("p", { class: "assumption" }, `No device answers for ${unknown.join(", ")}, so your word counts.`),
    table(power, ({ node, device }) => `${node} ${device}`, [
      { title: "Node", cell: ({ node }) => node },
      { title: "Device", cell: ({ device }) => device },
      { title: "Power", kind: "wide", cell: answer },
    ]),
  );
}

/** `more` goes below the harms. */
export function assessmentView({ harms, power }: Assessment, title: string, more?: Child): Child {
  return [harms.length > 0 && harmNotice(title, harms, more), power.length > 0 && powerPart(power)];
}
