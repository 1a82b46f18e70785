// The configuration, or one object of it, as crm text.

import { propose } from "../../actions/dialog";
import { type ApiError, asApiError } from "../../api/client";
import { type ConfigurationText, getText } from "../../api/configuration";
import type { Overview } from "../../api/overview";
import { address } from "../../app/addresses";
import type { Page } from "../../app/page";
import { h } from "../../dom/build";
import { patch } from "../../dom/patch";
import { button, errorNotice, pageHeading } from "../../widgets/blocks";
import { CodeEditor } from "../../widgets/code_editor";
import { ask } from "../../widgets/question";
import { editorForm, readOnlyNotice } from "./form";

export class TextPage implements Page {
  readonly title = "Configuration";
  readonly element: HTMLElement;
  private readonly id: string;
  private readonly editor = new CodeEditor();
  private readonly area = this.editor.area;
  private readonly errors = h("div");
  private readonly accessNote = h("div");
  private readonly notes = h("div");
  private original: ConfigurationText | undefined;

  constructor(query: URLSearchParams) {
    this.id = query.get("id") ?? "";
    const heading = pageHeading(
      this.id ? `Configuration of ${this.id}` : "Configuration",
      "In the syntax of crm configure. Removing a definition deletes it. A password left as ****** keeps its value.",
      this.id && h("a", { class: "button", href: address("configuration") }, "Whole configuration"),
    );
    const form = editorForm(
      [this.errors, this.editor.element],
      () => this.review(),
      button("Discard edits and reload", () => this.discard()),
    );
    this.element = h("div", { class: "stack wide-gaps" }, heading, this.accessNote, this.notes, form);
    void this.load();
  }

  update({ user }: Overview): void {
    patch(this.accessNote, readOnlyNotice(user.read_only));
  }

  hasUnsavedInput(): boolean {
    return this.original !== undefined && this.area.value !== this.original.text;
  }

  private discard(): void {
    if (this.hasUnsavedInput()) ask("Discard your edits?", "Discard", () => void this.load());
    else void this.load();
  }

  private async load(): Promise<void> {
    this.area.readOnly = true;
    try {
      const { text, base } = await getText(this.id);
      this.area.value = text;
      this.original = { text: this.area.value, base }; // A text area normalizes line ends.
      patch(this.notes);
      this.showError();
    } catch (thrown) {
      patch(this.notes, errorNotice(asApiError(thrown)));
    }
    this.area.readOnly = this.original === undefined;
  }

  private showError(error?: ApiError): void {
    patch(this.errors, error && errorNotice(error));
    this.editor.markErrors(error ? [error.message, ...error.details] : []);
  }

  private review(): void {
    const { original } = this;
    const text = this.area.value;
    if (!original) return;
    propose({
      title: "Change the configuration",
      verb: "Apply",
      action: () => ({ action: "text", text, base: original.base }),
      // The dialog can be closed while it applies, and the user may have typed more since.
      done: () => this.area.value === text && void this.load(),
      previewed: (error) => this.showError(error),
    });
  }
}
