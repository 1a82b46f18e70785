// A resource's time as a bar. The kinds of time differ in height as well as in colour.

import type { Availability, ResourceRecord } from "../../api/record";
import { h, svg } from "../../dom/build";
import { day, dayAndTime, duration, timeOfDay } from "../../format";

const WIDTH = 1000;
const HEIGHT = 20;
const NARROWEST = 5;
const BANDS = { up: [7, 6], uncertain: [7, 6], unknown: [7, 6], planned: [4, 12], unplanned: [0, 20] } as const;
const WHY_UNKNOWN = "as in a maintenance or while its node is lost";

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
  const unknown = gaps
    .filter(({ end }) => (end ?? until) > start)
    .map(({ begin, end }) => span("unknown", begin, end, "nothing was recorded"));
  // Of a resource's own unknown time, the record has only the sum. While that state lasts, the sum is drawn at the end.
  const inGaps = gaps.reduce((sum, { begin, end }) => sum + Math.max(0, (end ?? until) - Math.max(begin, start)), 0);
  const own = record.unknown_seconds - inGaps;
  if (record.state === "unknown" && own > 0) unknown.push(span("unknown", until - own, null, `unknown, ${WHY_UNKNOWN}`));
  // Afterwards it has no place. If it would be wide enough to be seen, no part of the bar can be called up.
  const isUncertain = record.state !== "unknown" && own >= Math.max(1, ((until - since) * NARROWEST) / WIDTH);
  // Only the newest outages are listed; before the oldest of them the bar would wrongly show none.
  const allListed = record.outages.length >= record.planned_outages + record.unplanned_outages;
  const drawnFrom = allListed ? start : (record.outages.at(-1)?.begin ?? until);
  const recorded = record.up_seconds + record.planned_seconds + record.unplanned_seconds + record.unknown_seconds;
  const drawnUntil = record.state === "deleted" ? start + recorded : until;
  const ground = isUncertain
    ? span("uncertain", drawnFrom, drawnUntil, `${duration(own)} of this time is unknown, ${WHY_UNKNOWN}`)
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
