// The availability of all resources, and of one with its outages.

import type { Availability, Outage, ResourceRecord } from "../../api/record";
import { pageButton } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { capitalize, count, dayAndTime, duration, percent } from "../../format";
import { detail, empty, muted, padded, panel, timestamp } from "../../widgets/blocks";
import { badge } from "../../widgets/states";
import { table } from "../../widgets/table";
import { legend, strip, timeAxis } from "./strip";

const share = (value: number | null) => (value === null ? "–" : percent(value));
const time = (seconds: number | null) => (seconds ? duration(seconds) : "–");
const downtime = (seconds: number, outages: number): Child =>
  outages > 0 ? [duration(seconds), detail(count(outages, "outage"))] : "–";

/** An outage may have lasted through its unknown time, which the mean leaves out. */
function repairTime({ mttr_seconds, outages }: ResourceRecord): string {
  const isLowerBound = mttr_seconds && outages.some(({ planned, unknown_seconds }) => !planned && unknown_seconds > 0);
  return `${isLowerBound ? "≥ " : ""}${time(mttr_seconds)}`;
}

function stateNow({ state }: ResourceRecord): HTMLElement {
  if (state === "up") return badge("good", "check", "Up");
  if (state === "unplanned") return badge("bad", "cross", "Down");
  if (state === "planned") return badge("info", "pause", "Planned stop");
  return badge("idle", state === "unknown" ? "question" : "stop", capitalize(state.replace("-", " ")));
}

export function summaryTable(records: ResourceRecord[], period: Availability, link: (id: string) => Child): HTMLElement {
  return table(records, (record) => record.id, [
    { title: "Resource", cell: (record) => [link(record.id), detail(record.parent && `in ${record.parent}`)] },
    { title: "Now", cell: stateNow },
    { title: "Timeline", kind: "wide", cell: (record) => [strip(record, period), record === records[0] && timeAxis(period)] },
    { title: "Availability", kind: "number", cell: (record) => h("strong", {}, share(record.availability)) },
    { title: "Unplanned", kind: "number", cell: (record) => downtime(record.unplanned_seconds, record.unplanned_outages) },
    { title: "Planned", kind: "number", cell: (record) => downtime(record.planned_seconds, record.planned_outages) },
    { title: "Unknown", kind: "number", cell: (record) => time(record.unknown_seconds) },
    { title: "MTBF", kind: "number", cell: (record) => time(record.mtbf_seconds) },
    { title: "MTTR", kind: "number", cell: repairTime },
  ]);
}

function figures(record: ResourceRecord): HTMLElement {
  const figure = (title: string, value: string, note: string) => h("div", {}, h("dt", {}, title), h("dd", {}, value, detail(note)));
  return h(
    "dl",
    { class: "figures" },
    figure("Availability", share(record.availability), `${share(record.availability_with_planned)} with planned outages`),
    figure("MTBF", time(record.mtbf_seconds), "mean time between failures"),
    figure("MTTR", repairTime(record), "mean time to repair"),
    figure("Unplanned", time(record.unplanned_seconds), count(record.unplanned_outages, "outage")),
    figure("Planned", time(record.planned_seconds), count(record.planned_outages, "outage")),
    figure("Unknown", time(record.unknown_seconds), "counts as neither up nor down"),
  );
}

export function outageLength({
  down_seconds,
  unknown_seconds,
  end,
}: Pick<Outage, "down_seconds" | "unknown_seconds" | "end">): Child {
  return [
    duration(down_seconds),
    end === null && " so far",
    detail(unknown_seconds > 0 && `and ${duration(unknown_seconds)} unknown`),
  ];
}

function outageTable(outages: Outage[]): HTMLElement {
  if (outages.length === 0) return empty("No outage in this period.");
  return table(outages, (outage) => String(outage.begin), [
    { title: "Began", cell: (outage) => timestamp(outage.begin) },
    { title: "Kind", cell: ({ planned }) => (planned ? badge("info", "pause", "Planned") : badge("bad", "cross", "Unplanned")) },
    { title: "Cause", kind: "wide", cell: (outage) => [outage.text, detail(outage.reason)] },
    { title: "Duration", kind: "number", cell: outageLength },
    { title: "Recovered on", cell: (outage) => outage.recovered_on || "–" },
    {
      title: "Events",
      kind: "tools",
      cell: ({ begin, end }) =>
        pageButton("Events", "history", { since: String(Math.floor(begin) - 60), until: end ? String(Math.ceil(end) + 1) : "" }),
    },
  ]);
}

export function periodLine({ since, until }: Availability): HTMLElement {
  return h("div", { class: "caption" }, muted(`${dayAndTime(since)} to ${dayAndTime(until)}`), legend());
}

export function recordPanel(record: ResourceRecord, period: Availability): HTMLElement {
  return panel(
    record.id,
    stateNow(record),
    padded(figures(record), strip(record, period), timeAxis(period)),
    periodLine(period),
    outageTable(record.outages),
  );
}
