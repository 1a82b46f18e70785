// The form for cluster properties, resource defaults, or a node's attributes.

import { getSettings, type Values } from "../../api/configuration";
import { address } from "../../app/addresses";
import { AttributeFields } from "../editor/attributes";
import { type Form, FormPage } from "./page";

/** Only these are sent, so that what others set meanwhile stays. An empty value deletes. */
function changedValues(before: Values, after: Values): Values {
  const names = Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);
  return Object.fromEntries(names.map((name) => [name, after[name] ?? ""]));
}

const SET_BY_CLUSTER = ["dc-version", "cluster-infrastructure", "have-watchdog", "last-lrm-refresh"];

export class ValuesPage extends FormPage {
  constructor(private readonly query: URLSearchParams) {
    const name = query.get("node");
    const title = query.get("of") === "defaults" ? "Resource defaults" : "Cluster properties";
    super(name ? `Attributes of ${name}` : title, name ? address("node", { name }) : address("settings"));
  }

  protected async build(): Promise<Form> {
    const settings = await getSettings();
    const node = this.query.get("node") ?? undefined;
    const scope = this.query.get("of") === "defaults" ? "defaults" : "properties";
    const values = node ? (settings.nodes.find(({ name }) => name === node)?.attributes ?? {}) : settings[scope].values;
    for (const name of SET_BY_CLUSTER) delete values[name];
    const fields = new AttributeFields(node ? "attribute" : "setting", values);
    if (!node) fields.describe(settings[scope].options.filter(({ name }) => !SET_BY_CLUSTER.includes(name)));
    fields.element.lastElementChild?.setAttribute("open", "");
    return {
      about: "Empty a field to delete its value. Further sets, such as those with rules, are edited as text.",
      content: fields.element,
      merges: true,
      action: () => ({ action: node ? "attributes" : scope, node, values: changedValues(values, fields.values), before: values }),
    };
  }
}
