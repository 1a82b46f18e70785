// Resources by nodes: a row for each resource, and a column for each node.

import { resourceActions } from "../../actions/catalog";
import type { ClusterNode, Overview, Resource } from "../../api/overview";
import { resourceLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { capitalize, someOf } from "../../format";
import { button, detail } from "../../widgets/blocks";
import { icon } from "../../widgets/icons";
import { actionsButton } from "../../widgets/menu";
import { lookOf } from "../../widgets/states";
import { failedResources, placesOf, stateOf, typeOf } from "../resource/labels";
import type { Row } from "./filter";

/** With more nodes, the columns are only as wide as an icon. */
const MOST_WIDE_COLUMNS = 6;

function nodeHeading({ name, state }: ClusterNode): HTMLElement {
  const { tone, shape } = lookOf(state);
  const trouble = state !== "online" && h("span", { class: `mark ${tone}` }, icon(shape), h("span", {}, state));
  return h("th", { scope: "col", class: "place", title: `${name}: ${state}` }, h("span", { class: "name" }, name), trouble);
}

function placeCell(resource: Resource, node: string, state: string | undefined): HTMLElement {
  if (!state) return h("td", { class: "place" });
  const { tone, shape } = lookOf(state);
  const mark = h(
    "span",
    { class: `mark ${tone}` },
    icon(shape),
    h("span", { class: state === "started" && "unseen" }, capitalize(state)),
  );
  return h("td", { class: "place", title: `${resource.id} on ${node}: ${state}` }, mark);
}

export interface MatrixOwner {
  latest(): Overview;
  fold(id: string, folded: boolean): void;
  select(id: string, selected: boolean): void;
}

/** A button, because the state of a real checkbox does not survive being patched. */
function selector({ resource: { id }, selected }: Row, owner: MatrixOwner): HTMLElement {
  return button(selected && icon("check"), () => owner.select(id, !selected), {
    role: "checkbox",
    "aria-checked": String(selected),
    "aria-label": `Select ${id}`,
  });
}

function folder({ resource: { id }, members }: Row, owner: MatrixOwner): Child {
  return (
    members &&
    button(icon("down"), () => owner.fold(id, !members.folded), {
      class: "quiet square",
      "aria-expanded": String(!members.folded),
      "aria-label": `Members of ${id}`,
    })
  );
}

function line(row: Row, owner: MatrixOwner, failed: Set<string>): HTMLElement {
  const { resource, depth, members } = row;
  const { id, state, kind, on, description } = resource;
  const states = new Map(on.map((place) => [place.node, place.state]));
  const about = [members?.folded ? `${typeOf(resource)} of ${members.names}` : typeOf(resource), description]
    .filter(Boolean)
    .join(" · ");
  return h(
    "tr",
    { "data-key": id, "data-resource": id, "data-state": state, "data-nodes": [...states.keys()].join(" "), "data-kind": kind },
    h(
      "th",
      { scope: "row", "data-depth": depth, title: about },
      h("div", {}, selector(row, owner), h("div", {}, resourceLink(id), detail(about)), folder(row, owner)),
    ),
    h("td", { class: "state" }, h("div", { class: "labels" }, stateOf(resource, failed))),
    h("td", { class: "places" }, someOf(placesOf(resource), 2)),
    owner.latest().nodes.map(({ name }) => placeCell(resource, name, states.get(name))),
    h(
      "td",
      { class: "tools" },
      actionsButton(id, () => resourceActions(resource, owner.latest())),
    ),
  );
}

/** What each row on the page was drawn from. Drawing only the rows that differ keeps the page quick in a large transition. */
const sources = new WeakMap<Element, Map<string, string>>();

function changedLines(rows: Row[], owner: MatrixOwner, container: Element): HTMLElement[] {
  const overview = owner.latest();
  const failed = failedResources(overview);
  const columns = overview.nodes.map(({ name }) => name).join(" ");
  const before = container.querySelector(".matrix") ? sources.get(container) : undefined;
  const now = new Map(rows.map((row) => [row.resource.id, JSON.stringify([columns, row, failed.has(row.resource.id)])]));
  sources.set(container, now);
  return rows.map((row) => {
    const { id } = row.resource;
    return before?.get(id) === now.get(id) ? h("tr", { "data-key": id, "data-unchanged": "" }) : line(row, owner, failed);
  });
}

/** To be patched into `container`. */
export function matrix(rows: Row[], owner: MatrixOwner, container: Element): HTMLElement {
  const overview = owner.latest();
  const headings = [
    h("th", { scope: "col" }, "Resource"),
    h("th", { scope: "col" }, "State"),
    h("th", { scope: "col", class: "places" }, "Runs on"),
    overview.nodes.map(nodeHeading),
    h("th", { scope: "col", class: "tools" }, h("span", { class: "unseen" }, "Actions")),
  ];
  const lines = changedLines(rows, owner, container);
  const style = overview.nodes.length > MOST_WIDE_COLUMNS ? "matrix dense" : "matrix";
  return h(
    "div",
    { class: "scroller tall" },
    h("table", { class: style }, h("thead", {}, h("tr", {}, headings)), h("tbody", {}, lines)),
  );
}
