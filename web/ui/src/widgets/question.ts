import { h } from "../dom/build";
import { focusKeeper } from "../dom/focus";
import { button } from "./blocks";

/** Asks before something that cannot be undone, and that is no action on the cluster. */
export function ask(question: string, verb: string, run: () => void): void {
  const agree = () => {
    dialog.close();
    run();
  };
  const dialog: HTMLDialogElement = h(
    "dialog",
    { class: "action", "aria-label": question, on: { close: () => dialog.remove() } },
    h("header", {}, h("h2", {}, question)),
    h(
      "footer",
      {},
      button("Cancel", () => dialog.close()),
      button(verb, agree, { class: "danger" }),
    ),
  );
  dialog.addEventListener("close", focusKeeper());
  document.body.append(dialog);
  dialog.showModal();
}
