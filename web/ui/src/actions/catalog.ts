// Which actions a resource, a node or the cluster offers in its current state.

import type { Action, BulkVerb } from "../api/configuration";
import type { ClusterNode, Fix, Overview, Resource } from "../api/overview";
import { go } from "../app/addresses";
import { capitalize, someOf } from "../format";
import { failedResources } from "../pages/resource/labels";
import type { MenuItem } from "../widgets/menu";
import { type Proposal, propose } from "./dialog";
import { moveItems } from "./move";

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

export function bulkAction(verb: BulkVerb, resources: string[], more: Partial<Proposal> = {}): MenuItem {
  return item(capitalize(verb), `${capitalize(verb)} ${someOf(resources, 3)}`, { action: verb, resources }, more);
}

export function deleteObject(object: string): MenuItem {
  return item("Delete", `Delete ${object}`, { action: "delete", object });
}

/** `node` runs an instance of the clone, or is a replica of the bundle. */
export function makePrimary(resource: string, node: string): MenuItem {
  return item("Make primary", `Move the primary of ${resource} to ${node}`, { action: "move", resource, node });
}

function deletion({ id, kind, on }: Resource): MenuItem {
  const done = () => go("overview");
  if (kind === "group" || kind === "clone") {
    const label = kind === "group" ? "Ungroup" : "Unclone";
    const danger = `This removes the ${kind} ${id} and keeps what is in it. Its constraints move to the first member.`;
    return item(label, `${label} ${id}`, { action: "delete", resource: id }, { danger, done });
  }
  const stop = on.length > 0;
  const label = stop ? "Stop and delete" : "Delete";
  const danger = `This removes ${id} and its constraints from the configuration.`;
  return item(label, `${label} ${id}`, { action: "delete", resource: id, stop }, { danger, done });
}

/** A move of a group, of a clone, or of anything in it holds all of it. */
function clearItems(chosen: Resource, { resources }: Overview): MenuItem[] {
  const outermost = (resource: Resource): Resource => {
    const parent = resource.parent && resources.find(({ id }) => id === resource.parent);
    return parent ? outermost(parent) : resource;
  };
  const whole = outermost(chosen).id;
  return resources
    .filter((each) => each.moved && outermost(each).id === whole)
    .map(({ id }) =>
      item(id === chosen.id ? "Clear move" : `Clear move of ${id}`, `Clear the move of ${id}`, { action: "clear", resource: id }),
    );
}

/** The most useful ones come first. */
export function resourceActions(resource: Resource, overview: Overview): MenuItem[] {
  const { id, disabled, kind, state } = resource;
  if (resource.orphaned) return [cleanup(id)];
  const failed = failedResources(overview).has(id);
  const promotable = (kind === "clone" || kind === "bundle") && resource.promotable;
  const hasPrimary = resource.on.some((place) => place.state === "promoted");
  const offered = [
    failed && cleanup(id),
    (disabled || state === "partial" || (state === "stopped" && !failed)) && bulkAction("start", [id]),
    (!disabled || resource.on.length > 0) && bulkAction("stop", [id]),
    ...moveItems(resource, overview),
    ...clearItems(resource, overview),
    resource.on.length > 0 && bulkAction("restart", [id]),
    promotable && bulkAction(hasPrimary ? "demote" : "promote", [id]),
    !failed && cleanup(id),
    bulkAction(resource.unmanaged ? "manage" : "unmanage", [id]),
    maintenance(id, !resource.maintenance, { resource: id }),
    { label: "Edit", run: () => go("edit", { id }) },
    kind === "group" && { label: "Edit members", run: () => go("group", { id }) },
    { label: "Edit as text", run: () => go("configuration", { id }) },
    deletion(resource),
  ];
  return offered.filter((each): each is MenuItem => Boolean(each));
}

export function constraintItems(resource?: string): MenuItem[] {
  return ["location", "colocation", "order"].map((kind) => ({
    label: `${capitalize(kind)} constraint`,
    run: () => go("constraint", { kind, resource }),
  }));
}

export function creationItems(): MenuItem[] {
  return [
    { label: "Fencing device", run: () => go("create", { class: "stonith" }) },
    { label: "Group", run: () => go("group") },
    { label: "Clone", run: () => go("clone") },
    ...constraintItems(),
  ];
}

function confirmOff(node: string): MenuItem {
  const title = `Confirm that ${node} is off`;
  const danger = `The cluster takes your word, and starts the resources of ${node} elsewhere. If ${node} still runs them, data can be corrupted.`;
  return item(
    title,
    title,
    { action: "confirm-off", node },
    { verb: "Confirm", danger, pledge: `I have verified that ${node} has no power` },
  );
}

function goOnWithout(label: string, action: Action): MenuItem {
  const danger =
    "This partition gets quorum, and starts the resources. If the missing nodes run, or are started while they cannot reach " +
    "this partition, they can have quorum too. Resources then run twice, and data can be corrupted.";
  const pledge = "I have verified that the missing nodes have no power, and will stay off until they can reach this partition";
  return item(label, label, action, { verb: "Go on without them", danger, pledge });
}

export function fixAction({ label, request, form, resource }: Fix): MenuItem {
  if (form === "explain") return { label, run: () => go("resource", { id: resource }) };
  if (!request) return { label, run: () => (form === "edit" ? go("edit", { id: resource }) : go("create", { class: "stonith" })) };
  if (request.action === "expect-votes" || request.action === "start-without") return goOnWithout(label, request);
  if (request.action === "resume-roll") {
    const danger =
      "This accepts the failures so far, and the next node gets the same command. If the update is bad, do not resume here. " +
      "Correct it as root: crm cluster roll --resume --run COMMAND";
    const outlook =
      "The roll goes on with the same command. If it finds the cluster healthy, it empties the remaining nodes in turn.";
    return item(label, label, request, { verb: "Resume", danger, outlook });
  }
  if (request.action === "abandon-roll") {
    const danger =
      "The remaining nodes get no turn, and the updated ones keep the update. A command or a reboot that is under way is not interrupted.";
    return item(label, label, request, { verb: "Abandon", danger });
  }
  return request.action === "confirm-off" ? confirmOff(request.node) : item(label, label, request, { verb: "Apply" });
}

/** What can be done with a running guest through the resource that runs it. */
function guestActions({ name, replica, container, host }: ClusterNode, { resources }: Overview): MenuItem[] {
  if (!container || !host) return [];
  if (!replica) return [item(`Restart ${container}`, `Restart ${container}`, { action: "restart", resources: [container] })];
  const primitive = resources.find(({ parent }) => parent === container);
  const follows =
    !resources.find(({ id }) => id === container)?.demoted &&
    primitive?.on.some(({ node, state }) => node === name && state === "unpromoted");
  const ban = item(`Move off ${host}`, `Keep ${container} off ${host}`, { action: "ban", resource: container, node: host });
  return follows ? [makePrimary(container, name), ban] : [ban];
}

export function nodeActions(node: ClusterNode, overview: Overview): MenuItem[] {
  const { name, state, standby, maintenance: inMaintenance } = node;
  const { view } = overview;
  const guest = node.kind === "guest";
  const unaccounted = !view.quorate && view.absent.includes(name) && !view.known_off.includes(name);
  const ownNode = name === view.node ? " This console runs on it and will lose its connection." : "";
  const danger = `${name} is rebooted at once, whatever stonith-action says. Its resources are not stopped cleanly.${ownNode}`;
  return [
    ...(!guest && (state === "unclean" || unaccounted) ? [confirmOff(name)] : []),
    standby
      ? item("Bring online", `Bring ${name} online`, { action: "online", node: name })
      : item("Standby", `Put ${name} in standby`, { action: "standby", node: name }),
    maintenance(name, !inMaintenance, { node: name }),
    ...guestActions(node, overview),
    ...(!guest || node.has_device ? [item("Fence", `Fence ${name}`, { action: "fence", node: name }, { danger })] : []),
  ];
}
