// The forms for location, colocation and order constraints.

import { ApiError } from "../../api/client";
import { type ConstraintKind, getSettings, type Values } from "../../api/configuration";
import type { Overview } from "../../api/overview";
import { address } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { type Choice, choicesFrom, field, input, select, suggestions } from "../../widgets/fields";
import { type Form, FormPage } from "./page";

const ROLES: Choice[] = [["", "Any role"], ...choicesFrom(["Promoted", "Unpromoted"])];
const ACTIONS = choicesFrom(["start", "promote", "demote", "stop"]);

interface Layout {
  about: string;
  /** The member of the action, its label, and its choices. */
  fields: [string, string, Choice[] | "resources" | "nodes" | "score"][];
  defaults: Values;
  name: (values: Values) => string;
}

const LAYOUTS: Record<ConstraintKind, Layout> = {
  location: {
    about: "A positive score makes the resource prefer the node, and a negative one avoid it. -INFINITY forbids the node.",
    fields: [
      ["resource", "Resource", "resources"],
      ["role", "In the role", ROLES],
      ["node", "Node", "nodes"],
      ["score", "Score", "score"],
    ],
    defaults: { score: "100" },
    name: ({ resource, node }) => `${resource}-on-${node}`,
  },
  colocation: {
    about: "The first resource follows the second. With INFINITY it runs only where that runs, and with -INFINITY never there.",
    fields: [
      ["resource", "Resource", "resources"],
      ["role", "In the role", ROLES],
      ["with", "Runs with", "resources"],
      ["with_role", "Which is in the role", ROLES],
      ["score", "Score", "score"],
    ],
    defaults: { score: "INFINITY" },
    name: (values) => `${values.resource}-with-${values.with}`,
  },
  order: {
    about: "The second action waits for the first. With Mandatory, the second resource also stops before the first does.",
    fields: [
      ["first", "First", "resources"],
      ["first_action", "First action", ACTIONS],
      ["next", "Then", "resources"],
      ["next_action", "Second action", ACTIONS],
      ["kind", "Kind", choicesFrom(["Mandatory", "Optional", "Serialize"])],
    ],
    defaults: { first_action: "start", next_action: "start", kind: "Mandatory" },
    name: ({ first, next }) => `${first}-before-${next}`,
  },
};

function control([name, label, source]: Layout["fields"][number], values: Values, { nodes, resources }: Overview): Child {
  const value = values[name] ?? "";
  const changed = (typed: string) => {
    if (typed.trim()) values[name] = typed.trim();
    else delete values[name];
  };
  if (source === "score") {
    const score = input({ name, value, required: true }, changed);
    return [field(label, score), suggestions(score, ["INFINITY", "100", "-100", "-INFINITY"])];
  }
  const clones = new Set(resources.filter(({ kind }) => kind === "clone").map(({ id }) => id));
  const names =
    source === "nodes"
      ? nodes.map((node) => node.name)
      : resources.filter(({ parent = "" }) => !clones.has(parent)).map(({ id }) => id);
  const choices: Choice[] = typeof source === "string" ? [["", "Choose…"], ...choicesFrom(names)] : source;
  const element = select(name, choices.some(([each]) => each === value) ? choices : [...choices, [value, value]], value, changed);
  element.required = typeof source === "string";
  return field(label, element);
}

export class ConstraintPage extends FormPage {
  constructor(private readonly query: URLSearchParams) {
    const resource = query.get("resource");
    super(
      query.has("id") ? `Edit ${query.get("id")}` : `Create ${query.get("kind")} constraint`,
      resource ? address("resource", { id: resource }) : address("settings"),
    );
  }

  protected async build(overview: Overview): Promise<Form> {
    const kind = this.query.get("kind") as ConstraintKind;
    const edited = this.query.get("id");
    const old = edited ? (await getSettings()).constraints.find(({ id }) => id === edited)?.fields : {};
    if (!old || !Object.hasOwn(LAYOUTS, kind)) throw new ApiError("not_found", "There is no such constraint, or no form for it");
    const { about, fields, defaults, name } = LAYOUTS[kind];
    const resource = this.query.get("resource");
    const values: Values = { ...defaults, ...(resource && { [kind === "order" ? "next" : "resource"]: resource }), ...old };
    const id = input({ name: "id", placeholder: "Made from your choices" });
    return {
      about,
      merges: true,
      content: h(
        "div",
        { class: "fields pairs" },
        fields.map((each) => control(each, values, overview)),
        !edited && field("Name", id),
      ),
      action: () => ({
        action: kind,
        replace: Boolean(edited),
        before: edited ? old : undefined,
        ...{ id: id.value.trim() || name(values) },
        ...values,
      }),
    };
  }
}
