// The dialog through which every action goes: preview first, then confirm exactly what was previewed.

import { type ApiError, asApiError } from "../api/client";
import {
  type Action,
  confirm,
  type ForcedAction,
  type Override,
  type Preview,
  preview,
  type Refusal,
  type Winner,
} from "../api/configuration";
import { type Child, h, toNodes } from "../dom/build";
import { focusKeeper } from "../dom/focus";
import { button, empty, errorNotice, notice } from "../widgets/blocks";
import { toast } from "../widgets/toast";
import { assessmentView } from "./assessment";
import { previewView } from "./preview";
import { followTask } from "./tasks";

export interface Proposal {
  title: string;
  /** The label of the confirming button. */
  verb: string;
  action: () => Action;
  /** Makes the button red, and is shown above the preview. */
  danger?: string;
  /** What the action leads to, if that is not a transition. */
  outlook?: string;
  /** Further choices. They call `changed` when `action` would give another result. */
  fields?: (changed: () => void) => Child;
  /** For a form that replaces something whole, and so cannot keep both sides of a conflict: shows the other side. */
  reload?: () => void;
  done?: () => void;
  /** What the user must tick before confirming. */
  pledge?: string;
  /** Called after each preview, with its error if it was refused. */
  previewed?: (error?: ApiError) => void;
}

const FORCIBLE = "create edit text group members clone location colocation order levels properties defaults attributes".split(" ");

const OVERRIDE_LABELS: Record<Override, string> = {
  force: "Preview with force",
  may_stop: "Preview the move although it stops the resource",
  may_lose_data: "Preview it although it loses data",
  ignore_power: "I have seen that it is down: preview anyway",
};

const WINNER_LABELS: Record<Winner, string> = {
  mine: "Preview with my values where they conflict",
  theirs: "Preview with their values where they conflict",
};

function offer(label: string, run: () => void): HTMLElement {
  return h("p", {}, button(label, run, { class: "small" }));
}

class ActionDialog {
  private readonly dialog: HTMLDialogElement;
  private readonly body = h("div", { class: "stack", "aria-live": "polite" });
  private readonly cancelButton = button("Cancel", () => this.dialog.close());
  private readonly confirmButton: HTMLButtonElement;
  private readonly fields: HTMLFieldSetElement;
  private previewed: { action: ForcedAction; preview: Preview } | undefined;
  private latestRequest = 0;
  private readonly pledge = h("input", { type: "checkbox", name: "pledge", required: true });

  constructor(private readonly proposal: Proposal) {
    const { title, verb, danger, fields, pledge } = proposal;
    // The second click of a double click must not confirm the new preview that a refusal brings.
    const click = ({ detail }: MouseEvent) => detail < 2 && void this.confirm();
    this.confirmButton = h("button", { type: "button", name: "confirm", on: { click } }, verb);
    this.fields = h(
      "fieldset",
      { class: "fields" },
      fields?.(() => void this.preview()),
    );
    this.dialog = h(
      "dialog",
      { class: "action", "aria-label": title, on: { close: () => this.dialog.remove() } },
      h("header", {}, h("h2", {}, title)),
      h("div", { class: "content stack" }, danger && notice("warn", "", danger), fields && this.fields, this.body),
      h(
        "footer",
        {},
        pledge && h("label", { class: "pledge" }, this.pledge, h("strong", {}, pledge)),
        this.cancelButton,
        this.confirmButton,
      ),
    );
  }

  open(): void {
    this.dialog.addEventListener("close", focusKeeper());
    document.body.append(this.dialog);
    this.dialog.showModal();
    addEventListener("hashchange", () => this.dialog.close(), { once: true });
    void this.preview();
  }

  /** Only `previewed` can be confirmed. The button stays focusable without it. */
  private show(content: Child, previewed?: typeof this.previewed): void {
    const hadFocus = this.body.contains(document.activeElement);
    this.previewed = previewed;
    const { verb, danger } = this.proposal;
    const harms = Boolean(previewed?.preview.harms.length);
    this.confirmButton.ariaDisabled = String(!previewed);
    this.confirmButton.className = danger || harms ? "danger" : "primary";
    this.confirmButton.textContent = harms ? `${verb} anyway` : verb;
    // A tick counts only for the preview that was on show.
    this.pledge.disabled = !previewed;
    this.pledge.checked = false;
    this.body.replaceChildren(...toNodes(content));
    if (hadFocus) this.cancelButton.focus();
  }

  private async preview(preface?: Child, action: ForcedAction = this.proposal.action()): Promise<void> {
    const request = ++this.latestRequest;
    this.show(empty("Working out what will happen…"));
    try {
      const answer = await preview(action);
      this.proposal.previewed?.();
      if (request === this.latestRequest)
        this.show([preface, previewView(answer, this.proposal.outlook)], { action, preview: answer });
    } catch (thrown) {
      const error = asApiError(thrown);
      this.proposal.previewed?.(error);
      const view = error.refusal ? this.refusalView(action, error.refusal) : await this.errorView(action, error);
      if (request === this.latestRequest) this.show(view);
    }
  }

  private refusalView(action: ForcedAction, refusal: Refusal): Child {
    return assessmentView(refusal, "Refused", refusal.override && this.offerOverride(action, refusal.override));
  }

  private async errorView(action: ForcedAction, error: ApiError): Promise<Child> {
    if (error.code === "conflict" && ("base" in action || "before" in action)) return errorNotice(error, this.waysOut(action));
    const forcible = error.code === "rejected" && (await this.forceHelps(action));
    return errorNotice(error, forcible ? this.offerOverride(action, "force") : this.remedy(error));
  }

  /** What was typed stays on the page behind the dialog, unless the user chooses to discard it. */
  private waysOut(action: ForcedAction): Child {
    const { reload } = this.proposal;
    const choose = (conflicts: Winner) =>
      offer(WINNER_LABELS[conflicts], () => void this.preview(undefined, { ...action, conflicts }));
    const discard = () => {
      this.dialog.close();
      reload?.();
    };
    if (!reload) return [choose("mine"), choose("theirs")];
    return [
      offer("Preview my version in place of theirs", () => void this.preview(undefined, { ...action, conflicts: "mine" })),
      offer("Discard my edits and load the current state", discard),
    ];
  }

  private offerOverride(action: ForcedAction, override: Override): Child {
    return offer(OVERRIDE_LABELS[override], () => void this.preview(undefined, { ...action, [override]: true }));
  }

  /** Force overrides some errors only, so it is tried before it is offered. */
  private async forceHelps(action: ForcedAction): Promise<boolean> {
    if (action.force || !FORCIBLE.includes(action.action)) return false;
    return preview({ ...action, force: true }).then(
      () => true,
      () => false,
    );
  }

  private async confirm(): Promise<void> {
    const { previewed } = this;
    if (!previewed || (this.proposal.pledge && !this.pledge.reportValidity())) return;
    this.show([notice("info", "", "Applying…"), previewView(previewed.preview, this.proposal.outlook)]);
    this.setApplying(true);
    try {
      const { notes, task } = await confirm(previewed.action, previewed.preview.token);
      this.dialog.close();
      if (task) followTask(task, this.proposal.title);
      else toast("good", `${this.proposal.title}: applied`, notes);
      this.proposal.done?.();
    } catch (thrown) {
      this.setApplying(false);
      this.confirmFailed(asApiError(thrown));
    }
  }

  private setApplying(applying: boolean): void {
    this.fields.disabled = applying;
    this.cancelButton.textContent = applying ? "Close" : "Cancel";
  }

  private confirmFailed(error: ApiError): void {
    const unknown = error.code === "network" || error.code === "unavailable";
    const advice = "The action may have been applied all the same. Check the history.";
    if (!this.dialog.open) {
      if (unknown) toast("bad", `${this.proposal.title}: the result is not known`, [error.message, advice]);
      else toast("bad", `${this.proposal.title}: not applied`, [error.message]);
    } else if (error.code === "conflict") {
      void this.preview(notice("bad", "Not applied: check the new preview below", h("p", {}, error.message)));
    } else if (unknown) {
      this.show(errorNotice(error, h("p", {}, advice), this.remedy(error)));
    } else {
      this.show(errorNotice(error, this.remedy(error)));
    }
  }

  private remedy({ code }: ApiError): Child {
    return !["forbidden", "rejected", "invalid"].includes(code) && offer("Preview again", () => void this.preview());
  }
}

export function propose(proposal: Proposal): void {
  new ActionDialog(proposal).open();
}
