// Each incident as one story, from its beginning.

import type { HistoryEvent, Incident, Incidents } from "../../api/record";
import { resourceLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { count, dayAndTime, duration } from "../../format";
import { empty, muted, notice, padded } from "../../widgets/blocks";
import { badge } from "../../widgets/states";
import { table } from "../../widgets/table";
import { outageLength } from "../availability/figures";
import { eventsByDay } from "./events";

const MOST_EVENTS = 200;

/** A fencing that fails is tried again and again. */
function withoutRepeats(events: HistoryEvent[]): HistoryEvent[] {
  const runs: [HistoryEvent, number][] = [];
  for (const event of events) {
    const last = runs.at(-1);
    if (event.kind === "fencing" && last?.[0].text === event.text) last[1]++;
    else runs.push([event, 1]);
  }
  return runs.map(([event, times]) => (times > 1 ? { ...event, text: `${event.text} (${times} times)` } : event));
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
    outages.length > 0 &&
      table(outages, (outage) => `${outage.resource} ${outage.begin}`, [
        { title: "Service", cell: (outage) => resourceLink(outage.resource) },
        { title: "Down for", cell: outageLength },
        { title: "Cause", kind: "wide", cell: (outage) => outage.text },
        { title: "Recovered on", cell: (outage) => outage.recovered_on || "–" },
      ]),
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
