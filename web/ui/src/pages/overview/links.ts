import type { Link, Overview } from "../../api/overview";
import { empty, muted, panel } from "../../widgets/blocks";
import { badge, stateBadge } from "../../widgets/states";
import { table } from "../../widgets/table";

function roundTrip({ up, latency_us }: Link): string {
  return up && latency_us > 0 ? `${(latency_us / 1000).toFixed(2)} ms` : "–";
}

export function linksPanel({ links, view }: Overview): HTMLElement {
  const downFirst = [...links].sort((a, b) => Number(a.up) - Number(b.up));
  const down = links.filter(({ up }) => !up).length;
  const rows = table(downFirst, (link) => `${link.peer} ${link.link}`, [
    { title: "To", cell: (link) => link.peer },
    { title: "State", cell: (link) => stateBadge(link.up ? "up" : "down") },
    { title: "Link", kind: "number", cell: (link) => link.link },
    { title: "Address", kind: "wide", cell: (link) => [link.remote, link.up && !link.used && muted(" not in use")] },
    { title: "Round trip", kind: "number", cell: roundTrip },
    { title: "Loss", kind: "number", cell: (link) => (link.up ? `${Number((link.loss * 100).toFixed(1))} %` : "–") },
  ]);
  const tools = [down > 0 && badge("bad", "cross", `${down} down`), muted(`from ${view.node}`)];
  return panel("Links", tools, links.length > 0 ? rows : empty("This node reports no links."));
}
