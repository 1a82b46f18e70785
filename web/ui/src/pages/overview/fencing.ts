import type { FencingEvent, Overview } from "../../api/overview";
import type { Child } from "../../dom/build";
import { alike } from "../../fold";
import { capitalize } from "../../format";
import { detail, empty, panel, timestamp } from "../../widgets/blocks";
import { badge, stateBadge } from "../../widgets/states";
import { table } from "../../widgets/table";
import { isWrong } from "./findings";

/** It says what health says, which knows whether a failure on record still counts. */
function readiness({ properties, findings }: Overview): HTMLElement {
  if (!properties.fencing) return badge("warn", "warning", "Disabled");
  if (!properties.can_fence) return badge("bad", "warning", "Cannot fence");
  const of = (...kinds: string[]) => findings.filter(({ area, kind }) => area === "fencing" && kinds.includes(kind));
  if (of("fencing-failed", "miswired").some(isWrong)) return badge("bad", "warning", "Failing");
  const devices = of("device-failed");
  if (devices.length === 0) return badge("good", "check", "Enabled");
  return badge(devices.some(isWrong) ? "bad" : "warn", "warning", "A device has failed");
}

type Attempts = [FencingEvent, ...FencingEvent[]];

/** The failures of one request that is tried again and again share a row, until that node's fencing has another outcome. */
function attemptsOf(events: FencingEvent[]): Attempts[] {
  const outcomes = new Map<string, number>();
  return alike(events, ({ target, action, state }) => {
    if (state === "failed") return `${target} ${action} ${outcomes.get(target) ?? 0}`;
    outcomes.set(target, (outcomes.get(target) ?? 0) + 1);
    return undefined;
  });
}

function result(attempts: Attempts): Child {
  return [stateBadge(attempts[0].state), detail(attempts.length > 1 && `${attempts.length} times`)];
}

function what({ action, device, executed_by, origin, remark }: FencingEvent): Child {
  const people = [executed_by && `run on ${executed_by}`, origin && `requested by ${origin}`, remark];
  return [capitalize(action), device && ` by the device ${device}`, detail(people.filter(Boolean).join(", "))];
}

export function fencingPanel(overview: Overview): HTMLElement {
  const { fencing, partial_view } = overview;
  const events = table(attemptsOf(fencing), ([newest]) => `${newest.target} ${newest.action} ${newest.state} ${newest.time}`, [
    { title: "Node", cell: ([newest]) => newest.target },
    { title: "Result", cell: result },
    { title: "Action", kind: "wide", cell: ([newest]) => what(newest) },
    { title: "Time", cell: ([newest]) => timestamp(newest.time) },
  ]);
  return panel("Fencing", !partial_view && readiness(overview), fencing.length > 0 ? events : empty("No fencing is on record."));
}
