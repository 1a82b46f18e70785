// The timeline of changes, failures, fencing and moves.

import { undo } from "../actions/catalog";
import type { Change } from "../api/configuration";
import type { Overview } from "../api/overview";
import { getChange, getHistory, type History, type HistoryEvent } from "../api/record";
import { address, remember, resourceLink } from "../app/addresses";
import type { Page } from "../app/page";
import { type Child, h } from "../dom/build";
import { capitalize, day, dayAndTime, timeOfDay } from "../format";
import { button, detail, empty, muted, notice, padded, pageHeading, panel } from "../widgets/blocks";
import { difference } from "../widgets/difference";
import { type Choice, labelled, select } from "../widgets/fields";
import { Loader } from "../widgets/loader";
import { badge } from "../widgets/states";

const KINDS: Choice[] = [
  ["", "All events"],
  ["change", "Changes"],
  ["failure", "Failures"],
  ["fencing", "Fencing"],
  ["move", "Moves"],
];
const FEW = "100";
const MANY = "1000";

function kindBadge({ kind }: HistoryEvent): HTMLElement {
  if (kind === "failure") return badge("bad", "cross", "Failure");
  if (kind === "fencing") return badge("warn", "bolt", "Fencing");
  return kind === "move" ? badge("info", "arrow", "Move") : badge("idle", "pencil", capitalize(kind));
}

function particulars(event: HistoryEvent): Child {
  const join = (...parts: string[]) => parts.filter(Boolean).join(" · ");
  if (event.kind === "change") return join(`Version ${event.version}`, event.author, event.note);
  if (event.kind === "failure") return event.reason;
  if (event.kind !== "fencing") return undefined;
  const { device, executed_by, origin, remark } = event;
  return join(device && `Device ${device}`, executed_by && `run on ${executed_by}`, origin && `requested by ${origin}`, remark);
}

function changeView(version: string, changes: Change[]): Child {
  if (changes.length === 0) return muted("This entry changed no object of the configuration.");
  const differences = changes.map(({ before, after }) => difference(before, after));
  return h("div", { class: "stack" }, differences, h("p", {}, button("Undo this change", undo(version).run, { class: "small" })));
}

function differenceButton(version: string, entry: number): HTMLElement {
  const loader = new Loader(
    () => getChange(entry),
    (change) => changeView(version, change.difference),
  );
  const toggle = (event: Event) => (event.target as HTMLDetailsElement).open && loader.load();
  return h("details", { "data-self-updating": true, on: { toggle } }, h("summary", {}, "Difference"), loader.element);
}

function entry(event: HistoryEvent): HTMLElement {
  return h(
    "li",
    { "data-key": event.kind === "change" ? event.entry : `${event.time} ${event.text}`, "data-kind": event.kind },
    h("time", { datetime: new Date(event.time * 1000).toISOString() }, event.time > 0 ? timeOfDay(event.time) : "–"),
    kindBadge(event),
    h("div", {}, event.text, detail(particulars(event)), event.kind === "change" && differenceButton(event.version, event.entry)),
  );
}

function days(events: HistoryEvent[]): Child {
  const byDay = new Map<string, HTMLElement[]>();
  for (const event of events) {
    const title = event.time > 0 ? day(event.time) : "Time not recorded";
    byDay.set(title, [...(byDay.get(title) ?? []), entry(event)]);
  }
  return [...byDay].map(([title, entries]) =>
    h("div", { class: "group", "data-key": title }, h("header", {}, h("h3", {}, title)), h("ol", { class: "timeline" }, entries)),
  );
}

export class HistoryPage implements Page {
  readonly title = "History";
  readonly element: HTMLElement;
  private readonly filter: { kind: string; resource: string; until: string };
  private readonly loader = new Loader(
    () => getHistory({ ...this.filter, limit: this.limit }),
    (history) => this.timeline(history),
  );
  private limit = FEW;

  constructor(query: URLSearchParams) {
    this.filter = { kind: query.get("kind") ?? "", resource: query.get("resource") ?? "", until: query.get("until") ?? "" };
    const { kind, resource, until } = this.filter;
    const scope = [
      "Changes, failures, fencing and moves",
      resource && [" of ", resourceLink(resource)],
      until && ` until ${dayAndTime(Number(until))}`,
      ", in your local time.",
    ];
    const everything = (resource || until) && h("a", { class: "button", href: address("history") }, "Show everything");
    const kinds = select("kind", KINDS, kind, (chosen) => {
      this.filter.kind = chosen;
      remember("history", this.filter);
      this.loader.load();
    });
    this.element = h(
      "div",
      { class: "stack wide-gaps" },
      pageHeading("History", scope, everything),
      panel("Timeline", labelled("Kind of event", kinds), this.loader.element),
    );
  }

  update(overview: Overview): void {
    this.loader.follow(`${overview.version} ${overview.time}`); // Fencing and the record change without a new version.
  }

  private timeline({ events, notes, more }: History): Child {
    return [
      notes.length > 0 && padded(notes.map((note) => notice("info", "", note))),
      events.length > 0 ? days(events) : empty("No events are on record."),
      more && h("div", { class: "pager" }, this.olderControl(events)),
    ];
  }

  private olderControl(events: HistoryEvent[]): HTMLElement {
    const older = address("history", { ...this.filter, until: String(events.at(-1)?.time ?? "") });
    if (this.limit === MANY) return h("a", { class: "button", href: older }, "Older events");
    return button("Show more", () => {
      this.limit = MANY;
      this.loader.load();
    });
  }
}
