// What an action will do: its transition, its changes to the configuration, and its command.

import type { Preview, Step } from "../api/configuration";
import { type Child, h } from "../dom/build";
import { alike, resourceSummary } from "../fold";
import { count } from "../format";
import { button, codeBlock, detail, disclosure, list, muted, notice } from "../widgets/blocks";
import { difference } from "../widgets/difference";
import type { IconName } from "../widgets/icons";
import { badge, type Tone } from "../widgets/states";
import { table } from "../widgets/table";
import { assessmentView } from "./assessment";

const MOST_UNFOLDED = 12;

const STEP_LOOKS = new Map<string, [Tone, IconName]>([
  ["Start", ["good", "check"]],
  ["Promote", ["good", "star"]],
  ["Stop", ["warn", "stop"]],
  ["Demote", ["warn", "down"]],
  ["Restart", ["warn", "clock"]],
  ["Recover", ["warn", "wrench"]],
  ["Fence", ["bad", "bolt"]],
]);

function stepBadge({ action, blocked }: Step): HTMLElement {
  const [tone, shape] = STEP_LOOKS.get(action) ?? ["info", "arrow"];
  return blocked ? badge("bad", "barred", `${action} (blocked)`) : badge(tone, shape, action);
}

function place({ from, to }: Step): string {
  return from && to && from !== to ? `${from} → ${to}` : from || to;
}

function reason({ action, reason, blocked, unfenceable }: Step): Child {
  const fencing = `the fencing of ${unfenceable.join(", ")}, which no device can do`;
  if (unfenceable.length > 0 && action === "Fence") return detail("no device can do it");
  if (unfenceable.length > 0) return detail(blocked ? `waits for ${fencing}` : `begins, and then waits for ${fencing}`);
  if (reason === "node availability") return detail("no node is available for it");
  if (reason === "(hidden)") return detail("for a reason that your ACLs hide");
  return detail(reason && (action === "Fence" || reason.includes("rollout") ? reason : `due to ${reason}`));
}

function resources(same: [Step, ...Step[]]): string {
  if (same.length > 1) return resourceSummary(same.map(({ resource }) => resource));
  return same[0].resource === "(hidden)" ? "Resources that your ACLs hide" : same[0].resource;
}

function stepTable(rows: [Step, ...Step[]][]): HTMLElement {
  return table(rows, ([step]) => `${step.action} ${step.resource} ${step.from}`, [
    { title: "Step", cell: ([step]) => stepBadge(step) },
    { title: "Resource", cell: resources },
    {
      title: "Node",
      kind: "wide",
      cell: (same) => [place(same[0]), same.every((each) => each.reason === same[0].reason) && reason(same[0])],
    },
  ]);
}

function steps(all: Step[]): Child {
  const oneByOne = stepTable(all.map((step) => [step]));
  const folded = alike(all, ({ action, from, to, blocked, resource }) =>
    resource === "(hidden)" ? undefined : [action, from, to, blocked].join(" "),
  );
  if (all.length <= MOST_UNFOLDED || folded.length === all.length) return oneByOne;
  return [stepTable(folded), disclosure(`All ${count(all.length, "step")} in their order`, oneByOne)];
}

function reasons(sentences: string[]): Child {
  const all = sentences.map((sentence) => `${sentence}.`);
  const rest = all.slice(MOST_UNFOLDED);
  return [list(all.slice(0, MOST_UNFOLDED)), rest.length > 0 && disclosure(`${rest.length} more`, list(rest))];
}

function transition({ transition: all, assumptions, unaffected }: Preview, outlook?: string): Child {
  const caused = all.filter((step) => step.caused);
  const anyway = all.filter((step) => !step.caused);
  const nothing = assumptions.length > 0 ? "If so, this starts, stops and moves nothing." : "This starts, stops and moves nothing.";
  return [
    assumptions.map((assumption) => h("p", { class: "assumption" }, assumption)),
    caused.length > 0 ? steps(caused) : h("p", {}, outlook ?? muted(nothing)),
    caused.length === 0 && !outlook && reasons(unaffected),
    anyway.length > 0 && disclosure(`${count(anyway.length, "step")} that the cluster is about to take anyway`, steps(anyway)),
  ];
}

function copyButton(text: string): Child {
  const copy = () =>
    navigator.clipboard.writeText(text).then(
      () => element.replaceChildren("Copied"),
      () => element.replaceChildren("Not copied"),
    );
  const element: HTMLElement = button("Copy", () => void copy(), { class: "small quiet" });
  return element;
}

function part(name: string, title: string, content: Child, tool?: Child): HTMLElement {
  return h("section", { class: `part ${name}` }, h("header", {}, h("h3", {}, title), tool), content);
}

export function previewView(preview: Preview, outlook?: string): Child {
  const changes = preview.difference.map(({ object, before, after, password_changes }) => [
    difference(before, after),
    password_changes && notice("info", "", `A password of ${object} changes. It is not shown.`),
  ]);
  return [
    assessmentView(preview, "Before you go on"),
    preview.warnings.slice(preview.harms.length).map((warning) => notice("warn", "", warning)),
    part("transition", "What will happen", preview.predicted ? transition(preview, outlook) : h("p", {}, "This is not known.")),
    changes.length > 0 && part("changes", "Configuration changes", changes),
    part("command", "Equivalent command", codeBlock(preview.command), copyButton(preview.command)),
    preview.notes.length > 0 && part("notes", "Afterwards", detail(list(preview.notes))),
  ];
}
