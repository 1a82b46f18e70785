// The configuration beside the resources, with links to its forms.

import { creationItems, deleteObject } from "../actions/catalog";
import { type ClusterSettings, type Constraint, getSettings, type Values } from "../api/configuration";
import type { Overview, Resource } from "../api/overview";
import { address, go, nodeLink, pageButton, resourceLink } from "../app/addresses";
import type { Page } from "../app/page";
import { type Child, h } from "../dom/build";
import { capitalize } from "../format";
import { codeBlock, empty, muted, padded, pageHeading, panel } from "../widgets/blocks";
import { icon } from "../widgets/icons";
import { Loader } from "../widgets/loader";
import { actionsButton, type MenuItem, offerMenu } from "../widgets/menu";
import { Pager } from "../widgets/pager";
import { table } from "../widgets/table";
import { isDevice, typeOf } from "./resource/labels";

export function valuesTable(values: Values): HTMLElement {
  const rows = Object.entries(values);
  if (rows.length === 0) return empty("None is set.");
  return table(rows, ([name]) => name, [
    { title: "Name", cell: ([name]) => name },
    { title: "Value", kind: "wide", cell: ([, value]) => value },
  ]);
}

export function levelsText(levels: string[][]): Child {
  return levels.map((devices) => devices.join(" and ")).join(", else ") || muted("No levels of its own");
}

function constraintActions({ id, kind, fields }: Constraint): MenuItem[] {
  return [
    ...(fields ? [{ label: "Edit", run: () => go("constraint", { kind, id }) }] : []),
    { label: "Edit as text", run: () => go("configuration", { id }) },
    deleteObject(id),
  ];
}

export class SettingsPage implements Page {
  readonly title = "Configuration";
  private readonly loader = new Loader(getSettings, (settings) => this.view(settings));
  private readonly pager = new Pager(() => this.loader.draw());
  private devices: Resource[] = [];
  readonly element = h(
    "div",
    { class: "stack wide-gaps" },
    pageHeading(
      this.title,
      "Resources are edited from the overview, and node attributes on the node's page.",
      offerMenu(["Add", icon("down")], creationItems),
      h("a", { class: "button", href: address("configuration") }, "Edit as text"),
    ),
    this.loader.element,
  );

  update({ version, resources }: Overview): void {
    this.devices = resources.filter(isDevice);
    this.loader.follow(version);
  }

  private view({ properties, defaults, constraints, nodes, topology }: ClusterSettings): Child {
    const rows = table(this.pager.slice(constraints), ({ id }) => id, [
      { title: "Kind", cell: ({ kind }) => capitalize(kind) },
      { title: "Definition", kind: "wide", cell: ({ text }) => h("code", {}, text) },
      { title: "Actions", kind: "tools", cell: (each) => actionsButton(each.id, () => constraintActions(each)) },
    ]);
    const devices = table(this.devices, ({ id }) => id, [
      { title: "Device", cell: ({ id }) => resourceLink(id) },
      { title: "Agent", kind: "wide", cell: typeOf },
      { title: "Actions", kind: "tools", cell: ({ id }) => pageButton("Edit", "edit", { id }) },
    ]);
    const levels = table(nodes, ({ name }) => name, [
      { title: "Node", cell: ({ name }) => nodeLink(name) },
      { title: "Levels", kind: "wide", cell: (node) => levelsText(node.levels) },
      { title: "Actions", kind: "tools", cell: ({ name }) => pageButton("Edit", "levels", { node: name }) },
    ]);
    return h(
      "div",
      { class: "stack wide-gaps" },
      panel(
        "Constraints",
        undefined,
        constraints.length > 0 ? rows : empty("There is no constraint."),
        this.pager.controls(constraints.length),
      ),
      h(
        "div",
        { class: "columns" },
        panel("Cluster properties", pageButton("Edit", "values"), valuesTable(properties.values)),
        panel("Resource defaults", pageButton("Edit", "values", { of: "defaults" }), valuesTable(defaults.values)),
        panel(
          "Fencing devices",
          pageButton("Add device", "create", { class: "stonith" }),
          this.devices.length > 0 ? devices : empty("There is no device."),
        ),
        panel("Fencing levels", undefined, levels, topology && padded(codeBlock(topology))),
      ),
    );
  }
}
