import { cleanup, clusterMaintenance, creationItems } from "../../actions/catalog";
import type { Overview, Resource } from "../../api/overview";
import { address } from "../../app/addresses";
import type { Page } from "../../app/page";
import { h } from "../../dom/build";
import { patch } from "../../dom/patch";
import { count } from "../../format";
import { pageHeading } from "../../widgets/blocks";
import { icon } from "../../widgets/icons";
import { offerMenu } from "../../widgets/menu";
import { failuresPanel } from "./failures";
import { fencingPanel } from "./fencing";
import { findingsPanel } from "./findings";
import { linksPanel } from "./links";
import { nodeCards } from "./nodes";
import { poolsPanel } from "./pools";
import { replicationPanel } from "./replication";
import { ResourcesPanel } from "./resources";

function summary({ nodes, resources }: Overview): string {
  const primitives = resources.filter(({ kind }) => kind === "primitive");
  const up = `${nodes.filter((node) => node.online).length} of ${count(nodes.length, "node")} up`;
  if (primitives.some(({ state }) => state === "unknown")) return up;
  const tally = (wanted: Resource["condition"]) => primitives.filter(({ condition }) => condition === wanted).length;
  const [degraded, leaderless] = [tally("degraded"), tally("no-primary")];
  const started = primitives.filter(({ state, condition }) => state === "started" && !condition).length + degraded;
  const parts = [
    up,
    `${started.toLocaleString("en")} of ${count(primitives.length, "resource")} started`,
    degraded > 0 && `${degraded} degraded`,
    leaderless > 0 && `${leaderless} without a primary`,
  ];
  return parts.filter(Boolean).join(" · ");
}

function heading(overview: Overview): HTMLElement {
  return pageHeading(
    "Overview",
    summary(overview),
    offerMenu(["Cluster", icon("down")], () => [clusterMaintenance(!overview.properties.maintenance), cleanup()]),
    offerMenu(["Add", icon("down")], creationItems, { "data-key": "add" }),
    h("a", { class: "button primary offer", href: address("create") }, icon("plus"), "Create resource"),
  );
}

export class OverviewPage implements Page {
  readonly title = "Overview";
  readonly element = h("div", { class: "stack wide-gaps" });
  private readonly above = h("div", { class: "stack wide-gaps" });
  private readonly below = h("div", { class: "stack wide-gaps" });
  private readonly resources: ResourcesPanel;

  constructor(query: URLSearchParams) {
    this.resources = new ResourcesPanel(query);
  }

  update(overview: Overview): void {
    if (!this.element.hasChildNodes()) this.element.append(this.above, this.resources.element, this.below);
    patch(this.above, heading(overview), findingsPanel(overview.findings), nodeCards(overview));
    this.resources.update(overview);
    patch(
      this.below,
      failuresPanel(overview.failures),
      replicationPanel(overview.replication, overview.server_replication),
      poolsPanel(overview.lvs),
      h("div", { class: "columns" }, fencingPanel(overview), linksPanel(overview)),
    );
    performance.clearMarks("overview-drawn");
    performance.mark("overview-drawn"); // For ./dev bench web.
  }
}
