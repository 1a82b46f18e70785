// The incidents, and the timeline of all events.

import type { Overview } from "../../api/overview";
import { getHistory, getIncidents, type History, type HistoryEvent } from "../../api/record";
import { address, pageButton, remember, resourceLink } from "../../app/addresses";
import type { Page } from "../../app/page";
import { type Child, h } from "../../dom/build";
import { button, empty, notice, padded, pageHeading, panel } from "../../widgets/blocks";
import { type Choice, field, labelled, searchBox, select, timePicker } from "../../widgets/fields";
import { Loader } from "../../widgets/loader";
import { eventsByDay } from "./events";
import { incidentsView } from "./incidents";

const KINDS: Choice[] = [
  ["all", "All events"],
  ["change", "Changes"],
  ["failure", "Failures"],
  ["fencing", "Fencing"],
  ["move", "Moves"],
  ["node", "Nodes"],
  ["quorum", "Quorum"],
  ["cleanup", "Cleanups"],
  ["restart", "Restarts and rollouts"],
  ["roll", "Rolls"],
  ["drill", "Drills"],
];
const FEW = "100";
const MANY = "1000";

export class HistoryPage implements Page {
  readonly title = "History";
  readonly element: HTMLElement;
  private readonly filter: Record<"kind" | "resource" | "node" | "since" | "until" | "search", string>;
  private readonly loader = new Loader(
    () => getHistory({ ...this.filter, limit: this.limit }),
    (history) => this.timeline(history),
  );
  private readonly incidents = new Loader(() => {
    const { since, until, search, resource, node } = this.filter;
    return getIncidents({ since, until, search, resource, node });
  }, incidentsView);
  private readonly results = h("div", { class: "stack wide-gaps" });
  private readonly reversed = notice("warn", "", "“To” is before “From”. Change one of them.");
  private limit = FEW;

  constructor(query: URLSearchParams) {
    const given = (name: string) => query.get(name) ?? "";
    this.filter = {
      kind: given("kind") || "all",
      resource: given("resource"),
      node: given("node"),
      since: given("since"),
      until: given("until"),
      search: given("search"),
    };
    const { kind, resource, node, since, until, search } = this.filter;
    const refine = (name: keyof typeof this.filter) => (value: string) => {
      this.filter[name] = value;
      remember("history", this.filter);
      if (!this.checkPeriod()) return;
      this.loader.load();
      this.incidents.load();
    };
    this.results.append(
      panel("Incidents", undefined, this.incidents.element),
      panel("Timeline", labelled("Kind of event", select("kind", KINDS, kind, refine("kind"))), this.loader.element),
    );
    this.element = h(
      "div",
      { class: "stack wide-gaps" },
      pageHeading(
        "History",
        ["What happened", resource && [" to ", resourceLink(resource)], node && ` on ${node}`, ", in your local time."],
        (resource || node || since || until) && pageButton("Show everything", "history"),
        pageButton("Decision at a past time", "decision", { resource }),
      ),
      h(
        "div",
        { class: "fields" },
        field("From", timePicker("since", since, refine("since"))),
        field("To", timePicker("until", until, refine("until"))),
        field("Search", searchBox("Search events", search, refine("search"))),
      ),
      this.results,
    );
    this.checkPeriod();
  }

  /** Shows either the results, or why there can be none. */
  private checkPeriod(): boolean {
    const { since, until } = this.filter;
    const isValid = !(since && until && Number(until) < Number(since));
    const [shown, other] = isValid ? [this.results, this.reversed] : [this.reversed, this.results];
    other.replaceWith(shown);
    return isValid;
  }

  /** Fencing and the record change without a new version. */
  update({ version, time }: Overview): void {
    if (!this.checkPeriod()) return;
    for (const loader of [this.loader, this.incidents]) loader.follow(`${version} ${time}`);
  }

  private timeline({ events, notes, more }: History): Child {
    return [
      notes.length > 0 && padded(notes.map((note) => notice("info", "", note))),
      events.length > 0 ? eventsByDay(events) : empty("No event was found."),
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
