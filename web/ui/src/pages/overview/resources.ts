// The overview's resources, with their filters.

import { bulkAction } from "../../actions/catalog";
import type { Overview } from "../../api/overview";
import { go, remember } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { patch } from "../../dom/patch";
import { someOf } from "../../format";
import { button, empty, panel } from "../../widgets/blocks";
import { type Choice, labelled, searchBox, select } from "../../widgets/fields";
import { Pager } from "../../widgets/pager";
import { type Filter, filterRows, type Marks } from "./filter";
import { type MatrixOwner, matrix } from "./matrix";

const STATES: Choice[] = [
  ["", "Any state"],
  ["attention", "Needs attention"],
  ["started", "Started"],
  ["stopped", "Stopped"],
  ["moved", "Moved"],
  ["unmanaged", "Not managed"],
];

export class ResourcesPanel {
  readonly element: HTMLElement;
  private readonly body = h("div");
  private readonly pager = new Pager(() => this.draw());
  private readonly nodeChoice = select("node", [], "", (node) => this.refine({ node }));
  private readonly marks: Marks = { folded: new Map(), selected: new Set() };
  private filter: Filter;
  private overview: Overview | undefined;

  constructor(query: URLSearchParams) {
    this.filter = { search: query.get("search") ?? "", state: query.get("state") ?? "", node: query.get("node") ?? "" };
    const tools = [
      searchBox("Search resources", this.filter.search, (search) => this.refine({ search })),
      labelled(
        "Filter by state",
        select("state", STATES, this.filter.state, (state) => this.refine({ state })),
      ),
      labelled("Filter by node", this.nodeChoice),
    ];
    this.element = panel("Resources", tools, this.body);
  }

  update(overview: Overview): void {
    this.overview = overview;
    const names = new Set(["", ...overview.nodes.map(({ name }) => name), this.filter.node]);
    const option = (name: string) =>
      h("option", { value: name, "data-key": name, selected: name === this.filter.node }, name || "Any node");
    patch(this.nodeChoice, [...names].map(option));
    this.draw();
  }

  private refine(change: Partial<Filter>): void {
    this.filter = { ...this.filter, ...change };
    remember("overview", this.filter);
    this.pager.rewind();
    this.draw();
  }

  private draw(): void {
    const { overview } = this;
    if (!overview) return;
    const rows = filterRows(overview, this.filter, this.marks);
    const nothing = overview.resources.length > 0 ? "No resource matches the filters." : "No resources are configured yet.";
    const owner: MatrixOwner = {
      latest: () => this.overview ?? overview,
      fold: (id, folded) => {
        this.marks.folded.set(id, folded);
        this.draw();
      },
      select: (id, selected) => {
        this.marks.selected[selected ? "add" : "delete"](id);
        this.draw();
      },
    };
    const table = () => matrix(this.pager.slice(rows), owner, this.body);
    patch(this.body, rows.length > 0 ? [table(), this.pager.controls(rows.length)] : empty(nothing), this.selectionBar(overview));
  }

  private selectionBar({ resources }: Overview): Child {
    const ids = [...this.marks.selected].filter((id) => resources.some((each) => each.id === id));
    if (ids.length === 0) return undefined;
    const done = () => {
      this.marks.selected.clear();
      this.draw();
    };
    const items = [
      ...(["start", "stop", "restart", "manage", "unmanage"] as const).map((verb) => bulkAction(verb, ids, { done })),
      { label: "Group", run: () => go("group", { members: ids.join(" ") }) },
      { label: "Select none", run: done },
    ];
    return h(
      "div",
      { class: "tools selection", "data-key": "selection" },
      `Selected: ${someOf(ids, 3)}`,
      items.map(({ label, run }) => button(label, run, { class: "small" })),
    );
  }
}
