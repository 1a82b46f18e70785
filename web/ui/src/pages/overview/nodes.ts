import { nodeActions } from "../../actions/catalog";
import type { ClusterNode, Overview } from "../../api/overview";
import { nodeLink } from "../../app/addresses";
import { h } from "../../dom/build";
import { count } from "../../format";
import { muted } from "../../widgets/blocks";
import { actionsButton } from "../../widgets/menu";
import { badge, lookOf, stateBadge, tag } from "../../widgets/states";

const MOST_LARGE_CARDS = 8;

function card(node: ClusterNode, overview: Overview): HTMLElement {
  const { name, state, kind, health } = node;
  const healthTone = health === "red" ? "bad" : "warn";
  const unhealthy = health !== "green" && state !== "unknown";
  const { roll } = overview;
  const isAway = state === "offline" && name === roll?.node && roll.phase === "away" && !roll.halted && !roll.overdue;
  const tone = isAway ? "info" : lookOf(state).tone;
  return h(
    "li",
    {
      class: `node ${unhealthy && state === "online" ? healthTone : tone}`,
      "data-key": name,
      "data-node": name,
      "data-state": state,
      title: `${name}: ${node.text}`,
    },
    h(
      "div",
      { class: "name" },
      h("strong", {}, nodeLink(name)),
      node.dc && tag("DC", "Designated controller"),
      name === overview.view.node && tag("this node"),
      name === roll?.node && tag("its turn in the roll"),
      kind !== "member" && tag(node.replica ? "replica" : kind),
      node.standby && state !== "standby" && tag("standby"),
      node.maintenance && state !== "maintenance" && tag("maintenance"),
    ),
    h(
      "div",
      { class: "state" },
      isAway ? badge("info", "clock", "Away") : stateBadge(state),
      unhealthy && badge(healthTone, "warning", `Health is ${health}`),
      state !== "unknown" && muted(state === "unclean" ? "lost, not fenced yet" : count(node.resources, "resource")),
      node.host && muted(`on ${node.host}`),
    ),
    actionsButton(`node ${name}`, () => nodeActions(node, overview)),
  );
}

export function nodeCards(overview: Overview): HTMLElement {
  const { nodes } = overview;
  const cards = nodes.map((node) => card(node, overview));
  return h("ul", { class: nodes.length > MOST_LARGE_CARDS ? "nodes many" : "nodes", "aria-label": "Nodes" }, cards);
}
