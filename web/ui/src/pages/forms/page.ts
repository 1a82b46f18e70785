// A page with one form, which ends in a preview.

import { propose } from "../../actions/dialog";
import { asApiError } from "../../api/client";
import type { Action } from "../../api/configuration";
import type { Overview } from "../../api/overview";
import type { Page } from "../../app/page";
import { type Child, h, toNodes } from "../../dom/build";
import { button, errorNotice, padded, pageHeading } from "../../widgets/blocks";
import { editorForm, readOnlyNotice } from "../editor/form";

export interface Form {
  about: string;
  content: Child;
  action: () => Action;
  /** It changes single values, so it can keep someone else's. */
  merges?: boolean;
}

export abstract class FormPage implements Page {
  readonly element = h("div", { class: "stack wide-gaps editor" });
  private isEdited = () => false;
  private overview: Overview | undefined;

  /** `back` is the address of the page that follows. */
  constructor(
    readonly title: string,
    private readonly back: string,
  ) {}

  protected abstract build(overview: Overview): Promise<Form>;

  update(overview: Overview): void {
    const first = !this.overview;
    this.overview = overview;
    if (first) this.load();
  }

  private load(): void {
    const { overview } = this;
    if (!overview) return;
    this.isEdited = () => false;
    this.element.replaceChildren(pageHeading(this.title));
    const retry = button("Try again", () => this.load(), { class: "small" });
    this.build(overview).then(
      (form) => this.show(form, overview.user.read_only),
      (thrown) => this.element.append(errorNotice(asApiError(thrown), h("p", {}, retry))),
    );
  }

  hasUnsavedInput(): boolean {
    return this.isEdited();
  }

  private show({ about, content, action, merges }: Form, readOnly: boolean): void {
    const untouched = JSON.stringify(action());
    this.isEdited = () => JSON.stringify(action()) !== untouched;
    const done = () => {
      this.isEdited = () => false;
      location.hash = this.back;
    };
    const reload = merges ? undefined : () => this.load();
    const review = () => propose({ title: this.title, verb: "Apply", action, done, reload });
    const form = editorForm(h("section", { class: "panel" }, padded(content)), review, button("Cancel", done));
    this.element.replaceChildren(...toNodes([pageHeading(this.title, about), readOnlyNotice(readOnly), form]));
  }
}
