import type { FencingEvent, Overview } from "../../api/overview";
import type { Child } from "../../dom/build";
import { capitalize } from "../../format";
import { detail, empty, panel, timestamp } from "../../widgets/blocks";
import { badge, stateBadge } from "../../widgets/states";
import { table } from "../../widgets/table";

function readiness({ fencing, can_fence }: Overview["properties"]): HTMLElement {
  if (!fencing) return badge("warn", "warning", "Disabled");
  return can_fence ? badge("good", "check", "Enabled") : badge("bad", "warning", "Cannot fence");
}

function what({ action, device, executed_by, origin, remark }: FencingEvent): Child {
  const people = [executed_by && `run on ${executed_by}`, origin && `requested by ${origin}`, remark];
  return [capitalize(action), device && ` with ${device}`, detail(people.filter(Boolean).join(", "))];
}

export function fencingPanel({ fencing, properties, partial_view }: Overview): HTMLElement {
  const events = table(fencing, (event) => `${event.target} ${event.time}`, [
    { title: "Node", cell: (event) => event.target },
    { title: "Result", cell: (event) => stateBadge(event.state) },
    { title: "Action", kind: "wide", cell: what },
    { title: "Time", cell: (event) => timestamp(event.time) },
  ]);
  return panel("Fencing", !partial_view && readiness(properties), fencing.length > 0 ? events : empty("No fencing is on record."));
}
