import type { Action } from "../api/configuration";
import type { ClusterNode, Overview, Resource } from "../api/overview";
import { type Choice, field, select } from "../widgets/fields";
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
function placedBy(resource: Resource, resources: Resource[]): Resource {
  const parent = resources.find(({ id }) => id === resource.parent);
  const outermost = parent && placedBy(parent, resources);
  return outermost && outermost.kind !== "group" ? outermost : resource;
}

function targetsOf(resource: Resource, nodes: ClusterNode[]): Choice[] {
  const promoted = resource.on.filter(({ state }) => state === "promoted");
  const here = (promoted.length > 0 ? promoted : resource.on).map(({ node }) => node);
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

export function proposeMove(chosen: Resource, { resources, nodes }: Overview): void {
  const resource = placedBy(chosen, resources);
  const targets = targetsOf(resource, nodes);
  let node = targets[0]?.[0] ?? "";
  let lifetime = "";
  const ofInstance = resource.kind === "clone" && !resource.on.some(({ state }) => state === "promoted");
  propose({
    title: ofInstance ? `Move an instance of ${resource.id}` : `Move ${resource.id}`,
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
