import { nodeActions } from "../../actions/catalog";
import type { ClusterNode, Overview, View } from "../../api/overview";
import { nodeLink } from "../../app/addresses";
import { h } from "../../dom/build";
import { count } from "../../format";
import { muted } from "../../widgets/blocks";
import { actionsButton } from "../../widgets/menu";
import { lookOf, stateBadge, tag } from "../../widgets/states";

const MOST_LARGE_CARDS = 8;

function card(node: ClusterNode, view: View): HTMLElement {
  const { name, state, kind } = node;
  return h(
    "li",
    {
      class: `node ${lookOf(state).tone}`,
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
      name === view.node && tag("this node"),
      kind !== "member" && tag(kind),
      node.standby && state !== "standby" && tag("standby"),
      node.maintenance && state !== "maintenance" && tag("maintenance"),
    ),
    h(
      "div",
      { class: "state" },
      stateBadge(state),
      state !== "unknown" && muted(state === "unclean" ? "lost, not fenced yet" : count(node.resources, "resource")),
    ),
    actionsButton(`node ${name}`, () => nodeActions(node, view)),
  );
}

export function nodeCards({ nodes, view }: Overview): HTMLElement {
  const cards = nodes.map((node) => card(node, view));
  return h("ul", { class: nodes.length > MOST_LARGE_CARDS ? "nodes many" : "nodes", "aria-label": "Nodes" }, cards);
}
