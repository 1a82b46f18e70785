// The forms for groups and clones.

import { getDefinition, getSettings } from "../../api/configuration";
import type { Overview } from "../../api/overview";
import { address } from "../../app/addresses";
import { h } from "../../dom/build";
import { choicesFrom, field, input, select } from "../../widgets/fields";
import { AttributeFields } from "../editor/attributes";
import { orderedList } from "./ordered_list";
import { type Form, FormPage } from "./page";

function freeResources({ resources }: Overview, ...kinds: string[]): string[] {
  return resources.filter(({ kind, parent, orphaned }) => kinds.includes(kind) && !parent && !orphaned).map(({ id }) => id);
}

export class GroupPage extends FormPage {
  constructor(private readonly query: URLSearchParams) {
    super(query.has("id") ? `Members of ${query.get("id")}` : "Create group", address("overview"));
  }

  protected async build(overview: Overview): Promise<Form> {
    const resource = this.query.get("id");
    const members = resource ? (await getDefinition(resource)).members : (this.query.get("members")?.split(" ") ?? []);
    const before = [...members];
    const id = input({ name: "id", required: true });
    return {
      about: "The members of a group run on one node. They start in this order, and stop in the reverse order.",
      merges: true,
      content: [
        !resource && h("div", { class: "fields" }, field("Name", id)),
        orderedList("member", [...members, ...freeResources(overview, "primitive")], members),
      ],
      action: () =>
        resource ? { action: "members", resource, members, before } : { action: "group", id: id.value.trim(), members },
    };
  }
}

const CLONE_OPTIONS = /^(clone-|promot|notify|interleave|ordered|globally-unique)/;

export class ClonePage extends FormPage {
  constructor() {
    super("Create clone", address("overview"));
  }

  protected async build(overview: Overview): Promise<Form> {
    const id = input({ name: "id", placeholder: "RESOURCE-clone" });
    const resource = select(
      "resource",
      [["", "Choose…"], ...choicesFrom(freeResources(overview, "primitive", "group"))],
      "",
      () => {},
    );
    resource.required = true;
    const meta = new AttributeFields("meta attribute", { promotable: "false", interleave: "true" });
    meta.describe((await getSettings()).defaults.options.filter(({ name }) => CLONE_OPTIONS.test(name)));
    return {
      about: "A clone runs a resource on several nodes. In a promotable clone, one instance is the primary.",
      content: [h("div", { class: "fields" }, field("Resource", resource), field("Name", id)), meta.element],
      action: () => ({
        action: "clone",
        id: id.value.trim() || `${resource.value}-clone`,
        resource: resource.value,
        meta: meta.values,
      }),
    };
  }
}
