// A resource's time as a bar. The kinds of time differ in height as well as in colour.

import type { Availability, ResourceRecord } from "../../api/record";
import { h, svg } from "../../dom/build";
import { day, dayAndTime, duration, timeOfDay } from "../../format";

const WIDTH = 1000;
const HEIGHT = 20;
const NARROWEST = 5;
const BANDS = { up: [7, 6], uncertain: [7, 6], unknown: [7, 6], planned: [4, 12], unplanned: [0, 20] } as const;

type Kind = keyof typeof BANDS;

function block(kind: Kind, x: number, width: number, title: string): SVGElement {
  const [y, height] = BANDS[kind];
  const line = { x1: x, x2: x + width, y1: HEIGHT / 2, y2: HEIGHT / 2 };
  return svg(
    "g",
    { class: kind },
    svg("title", {}, title),
    svg("rect", { x, width, y, height }),
    (kind === "unknown" || kind === "uncertain") && svg("line", line),
  );
}

function canvas(width: number, label: string, blocks: SVGElement[]): SVGElement {
  return svg(
    "svg",
    { class: "strip", viewBox: `0 0 ${width} ${HEIGHT}`, preserveAspectRatio: "none", role: "img", "aria-label": label },
    blocks,
  );
}

function whyUnknown({ cause, node }: ResourceRecord["unknown"][number]): string {
  if (cause === "maintenance") return "unknown, because of a maintenance";
  return cause === "node-lost" ? `unknown, because ${node} was lost` : "unknown, because it had not been probed yet";
}

/** The time from `start` on that lies in at least one of the periods. */
function covered(periods: { begin: number; end: number }[], start: number): number {
  let [sum, reached] = [0, start];
  for (const { begin, end } of [...periods].sort((a, b) => a.begin - b.begin)) {
    sum += Math.max(0, end - Math.max(begin, reached));
    reached = Math.max(reached, end);
  }
  return sum;
}

export function strip(record: ResourceRecord, { since, until, gaps }: Availability): SVGElement {
  const start = record.since ?? until;
  const position = (time: number) => ((Math.min(Math.max(time, start), until) - since) / (until - since || 1)) * WIDTH;
  const span = (kind: Kind, begin: number, end: number | null, text: string) => {
    const width = Math.max(NARROWEST, position(end ?? until) - position(begin));
    const title = `${dayAndTime(begin)}, ${duration((end ?? until) - begin)}: ${text}`;
    return block(kind, Math.min(position(begin), WIDTH - width), width, title);
  };
  const outages = (planned: boolean) =>
    record.outages
      .filter((outage) => outage.planned === planned)
      .map(({ begin, end, text }) => span(planned ? "planned" : "unplanned", begin, end, text));
  const periods = [
    ...record.unknown.map((time) => ({ ...time, text: whyUnknown(time) })),
    ...gaps.map(({ begin, end }) => ({ begin, end: end ?? until, text: "nothing was recorded" })),
  ].filter(({ end }) => end > start);
  const unknown = periods.map(({ begin, end, text }) => span("unknown", begin, end, text));
  // Only the newest periods are listed. If the others would be wide enough to be seen, no part of the bar can be called up.
  const unplaced = record.unknown_seconds - covered(periods, start);
  const isUncertain = unplaced >= Math.max(1, ((until - since) * NARROWEST) / WIDTH);
  // Only the newest outages are listed; before the oldest of them the bar would wrongly show none.
  const allListed = record.outages.length >= record.planned_outages + record.unplanned_outages;
  const drawnFrom = allListed ? start : (record.outages.at(-1)?.begin ?? until);
  const recorded = record.up_seconds + record.planned_seconds + record.unplanned_seconds + record.unknown_seconds;
  const drawnUntil = record.state === "deleted" ? start + recorded : until;
  const ground = isUncertain
    ? span("uncertain", drawnFrom, drawnUntil, `another ${duration(unplaced)} of this time is unknown`)
    : span("up", drawnFrom, drawnUntil, "recorded");
  const blocks = record.since === null ? [] : [ground, ...outages(true), ...unknown, ...outages(false)];
  return canvas(WIDTH, `${record.unplanned_outages} unplanned and ${record.planned_outages} planned outages`, blocks);
}

export function timeAxis({ since, until }: Availability): HTMLElement {
  const label = (time: number) => h("span", {}, until - since > 86400 ? day(time) : timeOfDay(time));
  return h("div", { class: "axis detail" }, [since, (since + until) / 2, until].map(label));
}

export function legend(): HTMLElement {
  const labels: [Kind, string][] = [
    ["up", "Up"],
    ["unplanned", "Unplanned outage"],
    ["planned", "Planned outage"],
    ["unknown", "Unknown"],
    ["uncertain", "Partly unknown"],
  ];
  return h(
    "div",
    { class: "legend" },
    labels.map(([kind, label]) => h("span", {}, canvas(20, label, [block(kind, 0, 20, label)]), label)),
  );
}
