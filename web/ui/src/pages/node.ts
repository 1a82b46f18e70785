// One node: its state, what runs on it, its attributes, and how it is fenced.

import { nodeActions, resourceActions } from "../actions/catalog";
import { type ClusterSettings, getSettings } from "../api/configuration";
import type { ClusterNode, Overview } from "../api/overview";
import { nodeLink, pageButton, resourceLink } from "../app/addresses";
import type { Page } from "../app/page";
import { type Child, h } from "../dom/build";
import { patch } from "../dom/patch";
import { empty, notice, padded, pageHeading, panel } from "../widgets/blocks";
import { Loader } from "../widgets/loader";
import { actionsButton, offerButton } from "../widgets/menu";
import { stateBadge, tag } from "../widgets/states";
import { table } from "../widgets/table";
import { failuresPanel } from "./overview/failures";
import { fencingPanel } from "./overview/fencing";
import { findingsPanel } from "./overview/findings";
import { linksPanel } from "./overview/links";
import { levelsText, valuesTable } from "./settings";

function settingsView(name: string, { nodes }: ClusterSettings, takesLevels: boolean): Child {
  const node = nodes.find((each) => each.name === name);
  return (
    node &&
    h(
      "div",
      { class: "columns" },
      panel("Attributes", pageButton("Edit", "values", { node: name }), valuesTable(node.attributes)),
      panel("Attributes until its next start", undefined, valuesTable(node.transient)),
      (takesLevels || node.levels.length > 0) &&
        panel("Fencing levels", pageButton("Edit", "levels", { node: name }), padded(levelsText(node.levels))),
    )
  );
}

function guestText({ replica, container, host }: ClusterNode): Child {
  return container && [replica ? "A replica of " : "The guest of ", resourceLink(container), host && [", on ", nodeLink(host)]];
}

function resourcesOn(name: string, overview: Overview): HTMLElement {
  const here = overview.resources.flatMap((resource) =>
    resource.on.filter(({ node }) => node === name && resource.kind === "primitive").map(({ state }) => ({ resource, state })),
  );
  if (here.length === 0) return empty("No resource that you can see is active here.");
  return table(here, ({ resource }) => resource.id, [
    { title: "Resource", cell: ({ resource }) => resourceLink(resource.id) },
    { title: "State", cell: ({ state }) => stateBadge(state) },
    { title: "Part of", kind: "wide", cell: ({ resource }) => (resource.parent ? resourceLink(resource.parent) : "–") },
    {
      title: "Actions",
      kind: "tools",
      cell: ({ resource }) => actionsButton(resource.id, () => resourceActions(resource, overview)),
    },
  ]);
}

export class NodePage implements Page {
  readonly title: string;
  private takesLevels = true;
  private readonly summary = h("div", { class: "stack wide-gaps" });
  private readonly loader = new Loader(getSettings, (settings) => settingsView(this.title, settings, this.takesLevels));
  readonly element = h("div", { class: "stack wide-gaps" }, this.summary, this.loader.element);

  constructor(query: URLSearchParams) {
    this.title = query.get("name") ?? "";
  }

  update(overview: Overview): void {
    const node = overview.nodes.find(({ name }) => name === this.title);
    this.takesLevels = node?.has_device !== false;
    patch(this.summary, node ? this.view(node, overview) : [pageHeading(this.title), notice("info", "", "There is no such node.")]);
    this.loader.follow(overview.version);
  }

  private view(node: ClusterNode, overview: Overview): Child {
    const { name } = node;
    const { view, findings, failures, fencing, links } = overview;
    const own = {
      ...overview,
      fencing: fencing.filter(({ target }) => target === name),
      links: links.filter(({ peer }) => peer === name || name === view.node),
    };
    return [
      pageHeading(
        [name, " ", stateBadge(node.state), " ", node.dc && tag("DC")],
        guestText(node),
        nodeActions(node, overview).map((each) => offerButton(each)),
      ),
      findingsPanel(findings.filter(({ object }) => object === name)),
      panel(
        "Resources",
        [
          node.online && pageButton("What if it dies?", "whatif", { events: `node ${name} dies` }),
          pageButton("Events", "history", { node: name }),
        ],
        resourcesOn(name, overview),
      ),
      failuresPanel(failures.filter((failure) => failure.node === name)),
      node.has_device !== false && h("div", { class: "columns" }, fencingPanel(own), linksPanel(own)),
    ];
  }
}
