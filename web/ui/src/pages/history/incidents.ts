// Each incident as one story, from its beginning.

import type { HistoryEvent, Incident, Incidents } from "../../api/record";
import { resourceLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { alike, resourceSummary } from "../../fold";
import { count, dayAndTime, duration, someOf } from "../../format";
import { empty, muted, notice, padded } from "../../widgets/blocks";
import { badge } from "../../widgets/states";
import { table } from "../../widgets/table";
import { outageLength } from "../availability/figures";
import { eventsByDay } from "./events";

const MOST_EVENTS = 200;
const MOST_UNFOLDED = 6;
const LEAST_MOVES = 4;

type Outage = Incident["outages"][number];

/** A fencing or an action that fails is tried again and again, and a node's resources all move at once. */
function withoutRepeats(events: HistoryEvent[]): HistoryEvent[] {
  let stretch = 0; // Nothing is folded across an event that does not repeat, so the order of the story is kept.
  const keyOf = (event: HistoryEvent) => {
    if (event.kind === "move") return `${stretch} ${event.from} ${event.to} ${event.why}`;
    if (event.kind === "failure") return `${stretch} ${event.text} ${event.reason}`;
    if (event.kind === "fencing" && event.state === "failed") return `${stretch} ${event.text}`;
    stretch++;
    return undefined;
  };
  const folds = alike(events, keyOf);
  const leaders = new Map<HistoryEvent, HistoryEvent>();
  for (const same of folds) {
    const [first] = same;
    if (first.kind !== "move") {
      leaders.set(first, same.length > 1 ? { ...first, text: `${first.text} (${same.length} times)` } : first);
    } else if (same.length < LEAST_MOVES) {
      for (const each of same) leaders.set(each, each);
    } else {
      const moved = resourceSummary(same.flatMap((each) => (each.kind === "move" ? each.resource : [])));
      leaders.set(first, { ...first, text: `Moved from ${first.from} to ${first.to}, ${moved}` });
    }
  }
  return events.flatMap((event) => leaders.get(event) ?? []);
}

/** Of several outages, the length is that of the longest. */
function outageTable(rows: [Outage, ...Outage[]][]): HTMLElement {
  const longest = (same: Outage[]) => same.reduce((a, b) => (b.down_seconds > a.down_seconds ? b : a));
  const services = (same: [Outage, ...Outage[]]) =>
    same.length > 1 ? resourceSummary(same.map(({ resource }) => resource)) : resourceLink(same[0].resource);
  return table(rows, ([first]) => `${first.resource} ${first.begin}`, [
    { title: "Service", cell: services },
    { title: "Down for", cell: (same) => [same.length > 1 && "up to ", outageLength(longest(same))] },
    { title: "Cause", kind: "wide", cell: ([first]) => first.text },
    {
      title: "Recovered on",
      cell: (same) => someOf([...new Set(same.map((each) => each.recovered_on))].filter(Boolean), 3) || "–",
    },
  ]);
}

function outagesView(outages: Outage[]): Child {
  const oneByOne = outageTable(outages.map((outage) => [outage]));
  const folded = alike(outages, ({ text, end }) => `${text} ${end === null}`);
  if (outages.length <= MOST_UNFOLDED || folded.length === outages.length) return oneByOne;
  return [
    outageTable(folded),
    h("details", { class: "group" }, h("summary", {}, `All ${count(outages.length, "outage")}`), oneByOne),
  ];
}

function story({ title, begin, end, outages, events, unrecorded_seconds }: Incident, index: number): HTMLElement {
  const length =
    end === null ? badge("bad", "warning", "Not over") : end > begin && badge("idle", "clock", `Lasted ${duration(end - begin)}`);
  const firstOwn = events.findIndex(({ kind, time }) => kind !== "change" || time >= begin);
  const earlier = events.slice(0, Math.max(firstOwn, 0));
  const told = withoutRepeats(events.slice(earlier.length));
  return h(
    "details",
    { class: "group incident", "data-key": Math.round(begin), open: index === 0 },
    h("summary", {}, muted(dayAndTime(begin)), " ", title, " ", length),
    unrecorded_seconds > 0 &&
      padded(
        notice(
          "warn",
          "",
          `Nothing was recorded for ${duration(unrecorded_seconds)}. Services may have been down for all of that time too.`,
        ),
      ),
    outages.length > 0 && outagesView(outages),
    earlier.length > 0 &&
      h(
        "details",
        { class: "group" },
        h("summary", {}, `${count(earlier.length, "change")} in the minute before`),
        eventsByDay(earlier.slice(-MOST_EVENTS)),
      ),
    eventsByDay(told.slice(0, MOST_EVENTS)),
    told.length > MOST_EVENTS && empty(`The timeline has the other ${count(told.length - MOST_EVENTS, "event")}.`),
  );
}

export function incidentsView({ incidents, more, notes }: Incidents): Child {
  return [
    incidents.length > 0 ? incidents.map(story) : empty("No incident was found."),
    [...notes, more && "There are older ones: choose an earlier time."].map((note) => note && h("p", { class: "footnote" }, note)),
  ];
}
