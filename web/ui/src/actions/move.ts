import type { ClusterNode, Resource } from "../api/overview";
import { type Choice, field, select } from "../widgets/fields";
import { propose } from "./dialog";

const LIFETIMES: Choice[] = [
  ["", "Until cleared"],
  ["PT10M", "10 minutes"],
  ["PT1H", "1 hour"],
  ["P1D", "1 day"],
];

export function proposeMove(resource: Resource, nodes: ClusterNode[], target?: string): void {
  const here = resource.on.filter(({ state }) => !resource.promotable || state === "promoted").map(({ node }) => node);
  const others = nodes.filter(({ name }) => !here.includes(name));
  const targets = others.map(({ name, state }): Choice => [name, state === "online" ? name : `${name} (${state})`]);
  if (here.length > 0) targets.push(["", `Any node but ${here.length === 1 ? here[0] : "the current one"}`]);
  let node = target ?? others.find(({ state }) => state === "online")?.name ?? targets[0]?.[0] ?? "";
  let lifetime = "";
  propose({
    title: `Move ${resource.id}`,
    verb: "Move",
    action: () => ({ action: "move", resource: resource.id, node: node || undefined, lifetime: lifetime || undefined }),
    fields: (changed) => [
      field(
        "To",
        select("node", targets, node, (value) => {
          node = value;
          changed();
        }),
      ),
      field(
        "Keep it there",
        select("lifetime", LIFETIMES, lifetime, (value) => {
          lifetime = value;
          changed();
        }),
      ),
    ],
  });
}
