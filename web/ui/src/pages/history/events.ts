// Events as the timeline and the incidents list them.

import { undo } from "../../actions/catalog";
import type { Change } from "../../api/configuration";
import { getChange, type HistoryEvent } from "../../api/record";
import { address } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { capitalize, day, timeOfDay } from "../../format";
import { detail, muted } from "../../widgets/blocks";
import { difference } from "../../widgets/difference";
import { Loader } from "../../widgets/loader";
import { offerButton } from "../../widgets/menu";
import { badge } from "../../widgets/states";

function kindBadge(event: HistoryEvent): HTMLElement {
  switch (event.kind) {
    case "failure":
      return badge("bad", "cross", "Failure");
    case "move":
      return badge("info", "arrow", "Move");
    case "fencing":
      if (event.state === "cancelled") return badge("idle", "bolt", "Fencing");
      return event.state === "failed" ? badge("bad", "cross", "Fencing") : badge("good", "bolt", "Fencing");
    case "node":
    case "quorum":
      if (event.state === "lost") return badge("bad", "warning", capitalize(event.kind));
      return badge(event.state === "left" ? "idle" : "good", "server", capitalize(event.kind));
    case "roll":
    case "drill":
      if (event.state === "halted" || event.state === "not as predicted") return badge("bad", "cross", capitalize(event.kind));
      return badge(event.state === "as predicted" ? "good" : "idle", "wrench", capitalize(event.kind));
    case "restart": {
      const label = event.state === "asked" ? "Restart" : "Rollout";
      if (event.state === "halted") return badge("bad", "cross", label);
      return event.state === "paused" ? badge("warn", "pause", label) : badge("idle", "wrench", label);
    }
    default:
      return badge("idle", event.kind === "cleanup" ? "wrench" : "pencil", capitalize(event.kind));
  }
}

function particulars(event: HistoryEvent): Child {
  const join = (...parts: string[]) => parts.filter(Boolean).join(" · ");
  if (event.kind === "change")
    return join(`Version ${event.version}`, event.author, event.text.includes(event.note) ? "" : event.note);
  if (event.kind === "failure") return event.reason;
  if (event.kind === "move") return event.why && `Cause: ${event.why}`;
  if (event.kind === "node") return `As seen by ${event.partition}`;
  if (event.kind === "cleanup") return event.author;
  if (event.kind === "roll" || event.kind === "drill" || event.kind === "restart") return event.detail;
  if (event.kind !== "fencing") return undefined;
  const { device, executed_by, origin, remark } = event;
  return join(device && `Device ${device}`, executed_by && `run on ${executed_by}`, origin && `requested by ${origin}`, remark);
}

function decisionLink(event: HistoryEvent): Child {
  if (event.kind !== "move") return undefined;
  return [
    event.why && " · ",
    h("a", { href: address("decision", { resource: event.resource, at: String(event.time), to: event.to }) }, "Why there?"),
  ];
}

type ChangeEvent = Extract<HistoryEvent, { kind: "change" }>;

/** The number of a version that has lost a merge may name another change on the side that has won. */
function changeView({ version, lost }: ChangeEvent, changes: Change[]): Child {
  if (changes.length === 0) return muted("This entry changed no object of the configuration.");
  const differences = changes.map(({ before, after }) => difference(before, after));
  return h(
    "div",
    { class: "stack" },
    differences,
    !lost && h("p", {}, offerButton({ ...undo(version), label: "Undo this change" }, { class: "small" })),
  );
}

function differenceButton(event: ChangeEvent): HTMLElement {
  const loader = new Loader(
    () => getChange(event.journal_entry, event.journal),
    (change) => changeView(event, change.difference),
  );
  const toggle = ({ target }: Event) => (target as HTMLDetailsElement).open && loader.load();
  return h("details", { "data-self-updating": true, on: { toggle } }, h("summary", {}, "Difference"), loader.element);
}

function entry(event: HistoryEvent): HTMLElement {
  return h(
    "li",
    {
      "data-key": event.kind === "change" ? `${event.journal} ${event.journal_entry}` : `${event.time} ${event.text}`,
      "data-kind": event.kind,
    },
    h("time", { datetime: new Date(event.time * 1000).toISOString() }, event.time > 0 ? timeOfDay(event.time) : "–"),
    kindBadge(event),
    h("div", {}, event.text, detail([particulars(event), decisionLink(event)]), event.kind === "change" && differenceButton(event)),
  );
}

export function eventsByDay(events: HistoryEvent[]): Child {
  const byDay = new Map<string, HTMLElement[]>();
  for (const event of events) {
    const title = event.time > 0 ? day(event.time) : "Time not recorded";
    byDay.set(title, [...(byDay.get(title) ?? []), entry(event)]);
  }
  return [...byDay].map(([title, entries]) =>
    h("div", { class: "group", "data-key": title }, h("header", {}, h("h3", {}, title)), h("ol", { class: "timeline" }, entries)),
  );
}
