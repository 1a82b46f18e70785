// Which actions a resource, a node or the cluster offers in its current state.

import type { Action } from "../api/configuration";
import type { ClusterNode, Overview, Resource } from "../api/overview";
import { go } from "../app/addresses";
import type { MenuItem } from "../widgets/menu";
import { type Proposal, propose } from "./dialog";
import { proposeMove } from "./move";

function item(label: string, title: string, action: Action, more: Partial<Proposal> = {}): MenuItem {
  return { label, danger: more.danger !== undefined, run: () => propose({ title, verb: label, action: () => action, ...more }) };
}

function maintenance(subject: string, on: boolean, target: { resource?: string; node?: string }): MenuItem {
  const action = { action: "maintenance", on, ...target } as const;
  return on
    ? item("Enter maintenance", `Put ${subject} in maintenance`, action)
    : item("End maintenance", `End maintenance of ${subject}`, action);
}

export function clusterMaintenance(on: boolean): MenuItem {
  return maintenance("the cluster", on, {});
}

export function cleanup(resource?: string, node?: string): MenuItem {
  const title = `Clean up ${resource ?? "all resources"}${node ? ` on ${node}` : ""}`;
  return item(resource ? "Clean up" : "Clean up all", title, { action: "cleanup", resource, node });
}

export function drain(director: string, server: string, drained: boolean): MenuItem {
  const label = drained ? "Undrain" : "Drain";
  return item(label, `${label} ${server}`, { action: drained ? "undrain" : "drain", server, resource: director });
}

export function undo(version: string): MenuItem {
  return item("Undo", `Undo change ${version}`, { action: "undo", version });
}

/** The most used ones come first. */
export function resourceActions(resource: Resource, overview: Overview): MenuItem[] {
  const { id, disabled } = resource;
  if (resource.orphaned) return [cleanup(id)];
  const deletion = { danger: `This removes ${id} and its constraints from the configuration.`, done: () => go("overview") };
  const offered = [
    (disabled || resource.state !== "started") && item("Start", `Start ${id}`, { action: "start", resource: id }),
    (!disabled || resource.on.length > 0) && item("Stop", `Stop ${id}`, { action: "stop", resource: id }),
    { label: "Move", run: () => proposeMove(resource, overview) },
    resource.moved && item("Clear move", `Clear the move of ${id}`, { action: "clear", resource: id }),
    cleanup(id),
    maintenance(id, !resource.maintenance, { resource: id }),
    { label: "Edit", run: () => go("edit", { id }) },
    { label: "Edit as text", run: () => go("configuration", { id }) },
    item("Delete", `Delete ${id}`, { action: "delete", resource: id }, deletion),
  ];
  return offered.filter((each): each is MenuItem => Boolean(each));
}

export function nodeActions({ name, standby, maintenance: inMaintenance }: ClusterNode, viewer: string): MenuItem[] {
  const ownNode = name === viewer ? " This console runs on it and will lose its connection." : "";
  const danger = `${name} is reset or powered off at once. Its resources are not stopped cleanly.${ownNode}`;
  return [
    standby
      ? item("Bring online", `Bring ${name} online`, { action: "online", node: name })
      : item("Standby", `Put ${name} in standby`, { action: "standby", node: name }),
    maintenance(name, !inMaintenance, { node: name }),
    item("Fence", `Fence ${name}`, { action: "fence", node: name }, { danger }),
  ];
}
