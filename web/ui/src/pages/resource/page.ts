import { constraintItems, resourceActions } from "../../actions/catalog";
import { placedBy } from "../../actions/move";
import { getConstraints, getExplanation, getStandbys, type Standbys } from "../../api/analysis";
import { getText } from "../../api/configuration";
import type { Overview, Resource } from "../../api/overview";
import { address, resourceLink } from "../../app/addresses";
import type { Page } from "../../app/page";
import { type Child, h } from "../../dom/build";
import { patch } from "../../dom/patch";
import { someOf } from "../../format";
import { button, codeBlock, notice, padded, pageHeading, panel } from "../../widgets/blocks";
import { icon } from "../../widgets/icons";
import { Loader } from "../../widgets/loader";
import { offerButton, offerMenu } from "../../widgets/menu";
import { failuresPanel } from "../overview/failures";
import { replicationPanel } from "../overview/replication";
import { constraintsView } from "./constraints";
import { explanationView } from "./explanation";
import { failedResources, isDevice, placesOf, stateOf, typeOf } from "./labels";
import { standbysView } from "./standbys";

const BUTTONS = 3;

function actionBar(resource: Resource, overview: Overview): Child {
  const actions = resourceActions(resource, overview);
  return [
    actions.slice(0, BUTTONS).map((each) => offerButton(each)),
    actions.length > BUTTONS && offerMenu(["More", icon("down")], () => actions.slice(BUTTONS), { "data-key": "more" }),
  ];
}

function facts(resource: Resource, members: Resource[], overview: Overview): HTMLElement {
  const { id, parent } = resource;
  const fact = (title: string, value: Child) =>
    value && h("div", { "data-key": title }, h("dt", {}, title), h("dd", { class: "labels" }, value));
  return h(
    "dl",
    { class: "panel facts" },
    fact("State", stateOf(resource, failedResources(overview))),
    fact("Runs on", someOf(placesOf(resource), 8) || (resource.state === "unknown" ? "Not known" : "No node")),
    fact("Type", typeOf(resource)),
    fact("Part of", parent && resourceLink(parent)),
    fact("Members", members.length > 0 && members.map((member) => resourceLink(member.id))),
    fact("Record", [
      h("a", { href: address("availability", { resource: id }) }, "Outages"),
      h("a", { href: address("history", { resource: id }) }, "Events"),
      h("a", { href: address("decision", { resource: id }) }, "Past decisions"),
    ]),
  );
}

/** An examination is work for all nodes, so it is repeated only if this changes. */
function readinessKey({ on }: Resource, ids: Set<string>, { version, nodes, findings }: Overview): string {
  const configuration = version.split(".").slice(0, 2);
  const found = findings.filter(({ object }) => ids.has(object)).map(({ text }) => text);
  return JSON.stringify([configuration, on, nodes.map(({ state }) => state), found]);
}

export class ResourcePage implements Page {
  readonly title: string;
  readonly element: HTMLElement;
  private readonly summary = h("div", { class: "stack wide-gaps" });
  private readonly details: HTMLElement;
  private readonly loaders;
  private readonly standbys: Loader<Standbys>;
  private readonly standbysPanel: HTMLElement;
  private whole = "";

  constructor(query: URLSearchParams) {
    const id = query.get("id") ?? "";
    const explanation = new Loader(
      () => getExplanation(id),
      (answer) => explanationView(answer, this.whole),
    );
    const constraints = new Loader(() => getConstraints(id), constraintsView);
    const definition = new Loader(
      () => getText(id),
      ({ text }) => padded(codeBlock(text)),
    );
    const editLinks = [
      h("a", { class: "button small", href: address("edit", { id }) }, "Edit"),
      h("a", { class: "button small", href: address("configuration", { id }) }, "Edit as text"),
    ];
    this.title = id;
    this.loaders = [explanation, constraints, definition];
    this.standbys = new Loader(() => getStandbys(id), standbysView, "Examining the nodes…");
    const again = button("Examine again", () => this.standbys.load(), { class: "small" });
    this.standbysPanel = h("div", { class: "stack" }, panel("Standbys", again, this.standbys.element));
    this.details = h(
      "div",
      { class: "stack wide-gaps", hidden: true },
      this.standbysPanel,
      panel("Explanation", undefined, explanation.element),
      panel(
        "Constraints",
        offerMenu(["Add", icon("down")], () => constraintItems(id), { class: "small" }),
        constraints.element,
      ),
      panel("Definition", editLinks, definition.element),
    );
    this.element = h("div", { class: "stack wide-gaps" }, this.summary, this.details);
  }

  update(overview: Overview): void {
    const resource = overview.resources.find(({ id }) => id === this.title);
    this.details.hidden = !resource || resource.orphaned === true;
    if (!resource) {
      patch(this.summary, pageHeading(this.title), notice("info", "", "There is no such resource, or you may not see it."));
      return;
    }
    const members = overview.resources.filter(({ parent }) => parent === resource.id);
    const ids = new Set([resource.id]);
    for (const { id, parent } of overview.resources) if (parent && ids.has(parent)) ids.add(id);
    const whole = placedBy(resource, overview.resources);
    this.whole = whole.id;
    patch(
      this.summary,
      pageHeading(resource.id, resource.description, actionBar(resource, overview)),
      facts(resource, members, overview),
      replicationPanel(
        overview.replication.filter((database) => ids.has(database.resource)),
        overview.server_replication.filter((database) => ids.has(database.resource)),
      ),
      failuresPanel(overview.failures.filter((failure) => ids.has(failure.resource))),
    );
    if (resource.orphaned) return;
    for (const loader of this.loaders) loader.follow(overview.version);
    this.standbysPanel.hidden = whole.kind === "bundle" || isDevice(resource);
    if (!this.standbysPanel.hidden) this.standbys.follow(readinessKey(resource, ids, overview));
  }
}
