import type { FencingEvent, Overview } from "../../api/overview";
import type { Child } from "../../dom/build";
import { capitalize } from "../../format";
import { detail, empty, panel, timestamp } from "../../widgets/blocks";
import { badge, stateBadge } from "../../widgets/states";
import { table } from "../../widgets/table";

function readiness({ properties, nodes, fencing }: Overview): HTMLElement {
  if (!properties.fencing) return badge("warn", "warning", "Disabled");
  if (!properties.can_fence) return badge("bad", "warning", "Cannot fence");
  const unclean = nodes.filter(({ state }) => state === "unclean").map(({ name }) => name);
  const failing = fencing.some(({ target, state }) => state === "failed" && unclean.includes(target));
  return failing ? badge("bad", "warning", "Failing") : badge("good", "check", "Enabled");
}

function what({ action, device, executed_by, origin, remark }: FencingEvent): Child {
  const people = [executed_by && `run on ${executed_by}`, origin && `requested by ${origin}`, remark];
  return [capitalize(action), device && ` by the device ${device}`, detail(people.filter(Boolean).join(", "))];
}

export function fencingPanel(overview: Overview): HTMLElement {
  const { fencing, partial_view } = overview;
  const events = table(fencing, (event) => `${event.target} ${event.time}`, [
    { title: "Node", cell: (event) => event.target },
    { title: "Result", cell: (event) => stateBadge(event.state) },
    { title: "Action", kind: "wide", cell: what },
    { title: "Time", cell: (event) => timestamp(event.time) },
  ]);
  return panel("Fencing", !partial_view && readiness(overview), fencing.length > 0 ? events : empty("No fencing is on record."));
}
