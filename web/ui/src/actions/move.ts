import type { Action } from "../api/configuration";
import type { ClusterNode, Overview, Resource } from "../api/overview";
import { type Choice, field, select } from "../widgets/fields";
import type { MenuItem } from "../widgets/menu";
import { propose } from "./dialog";

const LIFETIMES: Choice[] = [
  ["", "Until cleared"],
  ["PT10M", "10 minutes"],
  ["PT1H", "1 hour"],
  ["P1D", "1 day"],
];

/** Before a node's name in a choice: take the instance off that node. No name has a blank. */
const OFF = "off ";

/** What is in a clone or a bundle runs where that does. */
export function placedBy(resource: Resource, resources: Resource[]): Resource {
  const parent = resources.find(({ id }) => id === resource.parent);
  const outermost = parent && placedBy(parent, resources);
  return outermost && outermost.kind !== "group" ? outermost : resource;
}

/** A replica runs only its bundle's primitive, and nothing runs in its own guest. */
function hostsFor({ id }: Resource, { nodes, resources }: Overview): ClusterNode[] {
  const own = resources.filter((each) => each.id === id || each.parent === id).map((each) => each.id);
  return nodes.filter(({ replica, container }) => !replica && !(container && own.includes(container)));
}

function targetsOf(leaving: Resource["on"], nodes: ClusterNode[]): Choice[] {
  const here = leaving.map(({ node }) => node);
  const others = nodes.filter(({ name }) => !here.includes(name));
  const online = others.filter(({ state }) => state === "online");
  return [
    ...online.map(({ name }): Choice => [name, name]),
    ...here.map((name): Choice => (here.length === 1 ? ["", `Any node but ${name}`] : [OFF + name, `Away from ${name}`])),
    ...others.filter((node) => !online.includes(node)).map(({ name, state }): Choice => [name, `${name} (${state})`]),
  ];
}

function moveAction(resource: string, target: string, lifetime?: string): Action {
  return target.startsWith(OFF)
    ? { action: "ban", resource, node: target.slice(OFF.length), lifetime }
    : { action: "move", resource, node: target || undefined, lifetime };
}

function proposeMove(resource: Resource, title: string, targets: Choice[]): void {
  let node = targets[0]?.[0] ?? "";
  let lifetime = "";
  propose({
    title,
    verb: "Move",
    action: () => moveAction(resource.id, node, lifetime || undefined),
    fields: (changed) => [
      field(
        "Where",
        select("node", targets, node, (value) => {
          node = value;
          changed();
        }),
      ),
      field(
        "How long",
        select("lifetime", LIFETIMES, lifetime, (value) => {
          lifetime = value;
          changed();
        }),
      ),
    ],
  });
}

export function moveItems(chosen: Resource, overview: Overview): MenuItem[] {
  const resource = placedBy(chosen, overview.resources);
  const { id, kind, on } = resource;
  const hosts = hostsFor(resource, overview);
  const primaries = on.filter(({ state }) => state === "promoted");
  const move = (label: string, title: string, targets: Choice[]) => ({ label, run: () => proposeMove(resource, title, targets) });
  if (kind === "bundle") {
    const replica = move(resource.promotable ? "Move a replica" : "Move", `Move a replica of ${id}`, targetsOf(on, hosts));
    // The promoted role can go only where a replica runs, and a move needs that replica's name.
    const occupied = hosts.filter(({ name }) => on.some(({ node }) => node === name));
    const named = (host: string) => overview.nodes.find((node) => node.container === id && node.host === host)?.name ?? host;
    const targets = targetsOf(primaries, occupied).map(([value, label]): Choice => [named(value), label]);
    const primary = move("Move the primary", `Move the primary of ${id}`, targets);
    return primaries.length > 0 ? [primary, replica] : [replica];
  }
  const named = chosen.kind === "clone" && chosen.promotable;
  if (primaries.length > 0) return [move(named ? "Move the primary" : "Move", `Move ${id}`, targetsOf(primaries, hosts))];
  const title = kind === "clone" ? `Move an instance of ${id}` : `Move ${id}`;
  return [move(named ? "Move an instance" : "Move", title, targetsOf(on, hosts))];
}
