import { propose } from "../../actions/dialog";
import { asApiError } from "../../api/client";
import { type Definition, getAgent, getDefinition, getSettings } from "../../api/configuration";
import type { Overview } from "../../api/overview";
import { address, go } from "../../app/addresses";
import type { Page } from "../../app/page";
import { type Child, h } from "../../dom/build";
import { patch } from "../../dom/patch";
import { button, empty, errorNotice, notice, padded, pageHeading, panel } from "../../widgets/blocks";
import { editorForm, readOnlyNotice, SettingsFields } from "./form";

interface Draft {
  definition: Definition;
  fields: SettingsFields;
}

function unshownParts({ id, template, complete }: Definition): Child {
  if (!template) {
    return !complete && notice("info", "", "The definition has parts that this form does not show, such as rules. They are kept.");
  }
  const link = h("a", { href: address("configuration", { id: template }) }, template);
  const rest = ", which supplies what is not set here, operations too. Parts that this form does not show are kept.";
  return notice("info", "", `${id} is made from the template `, link, rest);
}

export class EditPage implements Page {
  readonly title: string;
  readonly element: HTMLElement;
  private readonly id: string;
  private readonly accessNote = h("div");
  private readonly notes = h("div", { class: "stack" });
  private readonly body = h("div", {}, empty("Loading…"));
  private draft: Draft | undefined;

  constructor(query: URLSearchParams) {
    this.id = query.get("id") ?? "";
    this.title = `Edit ${this.id}`;
    const asText = h("a", { class: "button", href: address("configuration", { id: this.id }) }, "Edit as text");
    this.element = h(
      "div",
      { class: "stack wide-gaps editor" },
      pageHeading(this.title, undefined, asText),
      this.accessNote,
      this.notes,
      this.body,
    );
    void this.load();
  }

  update({ user }: Overview): void {
    patch(this.accessNote, readOnlyNotice(user.read_only));
  }

  hasUnsavedInput(): boolean {
    return this.draft !== undefined && Object.keys(this.draft.fields.changed).length > 0;
  }

  private async load(): Promise<void> {
    try {
      const definition = await getDefinition(this.id);
      const fields = new SettingsFields(definition, definition.inherited);
      const metadataNote = await this.describe(fields, definition.agent);
      patch(this.notes, metadataNote, unshownParts(definition));
      this.show({ definition, fields });
    } catch (thrown) {
      patch(
        this.notes,
        errorNotice(
          asApiError(thrown),
          h(
            "p",
            {},
            button("Try again", () => void this.load(), { class: "small" }),
          ),
        ),
      );
      this.body.replaceChildren();
    }
  }

  /** A resource can be edited without its agent's metadata; the result then says why that is missing. */
  private async describe(fields: SettingsFields, agent: string): Promise<Child> {
    try {
      if (agent) fields.describe(await getAgent(agent));
      else fields.describe({ name: "", parameters: [], meta: (await getSettings()).defaults.options });
      return undefined;
    } catch (thrown) {
      return notice("warn", `The metadata of ${agent} could not be read`, h("p", {}, asApiError(thrown).message));
    }
  }

  private show(draft: Draft): void {
    const { definition, fields } = draft;
    const content = [
      panel(definition.agent || definition.kind, undefined, padded(fields.description)),
      fields.panels(definition.kind === "primitive"),
    ];
    this.draft = draft;
    this.body.replaceChildren(
      editorForm(
        content,
        () => this.review(draft),
        button("Cancel", () => this.leave()),
      ),
    );
  }

  private review({ definition, fields }: Draft): void {
    propose({
      title: `Change ${this.id}`,
      verb: "Apply",
      action: () => ({ action: "edit", resource: this.id, base: definition.base, ...fields.changed }),
      done: () => this.leave(),
    });
  }

  private leave(): void {
    this.draft = undefined;
    go("resource", { id: this.id });
  }
}
