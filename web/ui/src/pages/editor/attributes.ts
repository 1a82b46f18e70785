// Fields for parameters or meta attributes, made from an agent's metadata.

import type { Inherited, Parameter, Values } from "../../api/configuration";
import { type Child, h } from "../../dom/build";
import { button, disclosure, muted } from "../../widgets/blocks";
import { type Choice, field, input, labelled, select } from "../../widgets/fields";
import { tag } from "../../widgets/states";

function choicesOf({ type, options = [] }: Parameter): string[] {
  return type === "boolean" ? ["true", "false"] : options;
}

function help({ summary, description }: Parameter): Child {
  if (!description || description.trim() === summary?.trim()) return summary;
  return disclosure(summary || "Description", h("p", { class: "lines" }, description.trim()));
}

/** For names that the metadata does not know. */
const SECRET_NAME = /pass|secret|token|key|community/i;

const MASK = "******";

export class AttributeFields {
  readonly element = h("div", { class: "stack" });
  /** Changes only when the user types, so values that a field cannot show exactly stay as they are. */
  private readonly current: Map<string, string>;
  private readonly controls = new Map<string, HTMLElement>();
  private specifications: Parameter[] = [];
  private usual: string[] = [];

  constructor(
    private readonly noun: string,
    values: Values,
    private readonly inherited = new Map<string, Inherited[string]>(),
  ) {
    this.current = new Map(Object.entries(values));
    this.draw();
  }

  get values(): Values {
    return Object.fromEntries(this.current);
  }

  /** Values that the metadata does not know keep a field of their own. The `usual` ones are not folded away. */
  describe(specifications: Parameter[], usual: string[] = []): void {
    this.usual = usual;
    this.specifications = specifications;
    this.draw();
  }

  /** Forgets the values that the metadata does not know. */
  dropUnknown(): void {
    for (const name of this.current.keys()) if (!this.specifications.some((each) => each.name === name)) this.current.delete(name);
    this.draw();
  }

  private draw(): void {
    const known = new Set(this.specifications.map(({ name }) => name));
    const others = [...this.current.keys()].filter((name) => !known.has(name)).map((name) => ({ name }));
    const isMain = ({ name, required, deprecated }: Parameter) =>
      (this.usual.includes(name) && !deprecated) || required === true || this.current.has(name) || this.inherited.has(name);
    const rank = ({ name, required }: Parameter) => {
      if (this.usual.includes(name)) return this.usual.indexOf(name);
      return required ? -1 : this.usual.length;
    };
    const first = this.specifications.filter(isMain).sort((a, b) => rank(a) - rank(b));
    const main = h(
      "div",
      { class: "fields" },
      [...first, ...others].map((each) => this.field(each)),
    );
    const optional = this.specifications.filter((each) => !isMain(each) && !each.deprecated).map((each) => this.field(each));
    const summary = optional.length > 0 ? `Optional ${this.noun}s (${optional.length})` : `Other ${this.noun}s`;
    this.element.replaceChildren(
      main,
      disclosure(summary, h("div", { class: "stack" }, h("div", { class: "fields" }, optional), this.adder(main))),
    );
  }

  private field(specification: Parameter): HTMLElement {
    const { name, deprecated } = specification;
    const required = specification.required && !this.inherited.has(name);
    const [control, tools] = this.current.get(name) === MASK ? this.hiddenPassword(name) : [this.control(specification)];
    control.ariaRequired = String(required === true);
    this.controls.set(name, control);
    return field([name, required && muted(" (required)"), deprecated && [" ", tag("deprecated")]], control, [
      tools,
      help(specification),
    ]);
  }

  /** The mask is not put into the field, so that no part of it can become the password. */
  private hiddenPassword(name: string): [HTMLElement, HTMLElement] {
    const removal = h("input", { type: "checkbox", name: `remove-${name}`, on: { change: () => changed() } });
    const placeholder = "Set. Type to replace it";
    const control = input({ name, type: "password", autocomplete: "new-password", placeholder }, () => changed());
    const changed = () => {
      control.disabled = removal.checked;
      if (removal.checked) this.current.delete(name);
      else this.current.set(name, control.value || MASK);
    };
    return [control, h("label", { class: "removal" }, removal, "Remove this password")];
  }

  private control(specification: Parameter): HTMLElement {
    const { name, secret, default: fallback } = specification;
    const value = this.current.get(name) ?? "";
    const inherited = this.inherited.get(name);
    const unset = inherited ? `From ${inherited.from}: ${inherited.value}` : fallback && `Default: ${fallback}`;
    const changed = (typed: string) => {
      const text = (secret ?? SECRET_NAME.test(name)) ? typed : typed.trim();
      return text === "" ? this.current.delete(name) : this.current.set(name, text);
    };
    const choices = choicesOf(specification);
    // An input would drop the line breaks.
    if (value.includes("\n")) {
      const area: HTMLTextAreaElement = h(
        "textarea",
        { name, rows: 4, spellcheck: "false", on: { input: () => typedLines() } },
        value,
      );
      const typedLines = () => (area.value === "" ? this.current.delete(name) : this.current.set(name, area.value));
      return area;
    }
    if (choices.length === 0) {
      return input(
        {
          name,
          value,
          placeholder: unset,
          ...(secret && { type: "password", autocomplete: "new-password" }),
        },
        changed,
      );
    }
    return select(
      name,
      [...new Set(["", ...choices, value])].map((each): Choice => [each, each || unset || "Not set"]),
      value,
      changed,
    );
  }

  private adder(fields: HTMLElement): HTMLElement {
    const name = labelled(`Name of another ${this.noun}`, input({ placeholder: `Another ${this.noun}` }));
    const add = () => {
      const wanted = name.value.trim();
      if (wanted === "") return name.focus();
      if (!this.controls.get(wanted)?.isConnected) fields.append(this.field({ name: wanted }));
      this.controls.get(wanted)?.focus();
      name.value = "";
    };
    name.addEventListener("keydown", (event) => {
      if (event.key !== "Enter") return;
      event.preventDefault();
      add();
    });
    return h("div", { class: "tools" }, name, button("Add", add));
  }
}
