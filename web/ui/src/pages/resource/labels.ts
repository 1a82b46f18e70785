// How a resource is described, on its own page and in the overview.

import type { Overview, Resource } from "../../api/overview";
import type { Child } from "../../dom/build";
import type { IconName } from "../../widgets/icons";
import { badge, stateBadge, type Tone, tag } from "../../widgets/states";

export function typeOf({ agent, kind, promotable }: Resource): string {
  return agent ?? (promotable && kind === "clone" ? "promotable clone" : kind);
}

/** The ids of the resources that have a failed action, and of their containers. */
export function failedResources({ failures, resources }: Overview): Set<string> {
  const failed = new Set(failures.map(({ resource }) => resource.replace(/:\d+$/, "")));
  for (const { id, parent } of [...resources].reverse()) if (parent && failed.has(id)) failed.add(parent);
  return failed;
}

const RESTARTS: Record<NonNullable<Resource["restart"]>, [Tone, IconName, string]> = {
  asked: ["info", "clock", "Being restarted"],
  rolling: ["info", "clock", "Rollout"],
  paused: ["warn", "pause", "Rollout paused"],
  halted: ["bad", "pause", "Rollout halted"],
};

export function stateOf(resource: Resource, failed: Set<string>): Child {
  const unwanted = resource.state === "stopped" && !resource.disabled && !resource.condition;
  const stopped = () => (failed.has(resource.id) ? badge("bad", "cross", "Stopped (failed)") : badge("warn", "stop", "Stopped"));
  return [
    resource.condition === "unknown"
      ? badge("bad", "question", "Unknown")
      : unwanted
        ? stopped()
        : stateBadge(resource.condition ?? resource.state),
    resource.condition === "unknown" && tag("node lost", "It may still be running where it was last seen"),
    resource.restart && badge(...RESTARTS[resource.restart]),
    resource.disabled && tag("disabled", "Its target-role is Stopped"),
    resource.demoted && badge("warn", "down", "Demoted"),
    resource.maintenance ? tag("maintenance") : resource.unmanaged && tag("unmanaged"),
    resource.moved && tag("moved", "A move or ban holds it until that is cleared"),
    resource.orphaned && tag("orphaned", "Deleted from the configuration, but still active"),
  ];
}

/** The nodes it is active on, with the promoted ones first. */
export function placesOf({ on }: Resource): string[] {
  const ordered = [...on].sort((a, b) => Number(b.state === "promoted") - Number(a.state === "promoted"));
  return ordered.map(({ node, state }) => (state === "started" || state === "unpromoted" ? node : `${node} (${state})`));
}

export const isDevice = ({ agent }: Resource) => agent?.startsWith("stonith:") === true;
