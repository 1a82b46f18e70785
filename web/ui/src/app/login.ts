// The login form. It is a modal dialog that hides the page, so what was typed there survives the end of a session.

import { asApiError, type Session } from "../api/client";
import { logIn } from "../api/session";
import { h } from "../dom/build";
import { notice } from "../widgets/blocks";
import { field, input } from "../widgets/fields";

/** `previousUser` is the one whose session has ended. */
export function askForLogin(previousUser?: string): Promise<Session> {
  const user = input({ name: "user", value: previousUser, autocomplete: "username", required: true });
  const password = input({ name: "password", type: "password", autocomplete: "current-password", required: true });
  const message = h("div", {}, previousUser && notice("info", "", "Your session has ended. Log in again to continue."));
  const submit = h("button", { class: "primary" }, "Log in");
  const form = h(
    "form",
    { class: "stack" },
    h("h1", { class: "brand" }, h("img", { src: "/icon.svg", alt: "" }), "Systole"),
    h("p", { class: "muted" }, "Log in with an account of this node that is in the group haclient."),
    message,
    field("User name", user),
    field("Password", password),
    submit,
  );
  const dialog = h("dialog", { class: "login", "aria-label": "Log in", closedby: "none" }, form);
  dialog.addEventListener("close", () => dialog.isConnected && dialog.showModal());
  document.body.append(dialog);
  dialog.showModal();
  (previousUser ? password : user).focus();

  return new Promise((resolve) => {
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      submit.disabled = true;
      try {
        resolve(await logIn(user.value, password.value));
        dialog.close();
        dialog.remove();
      } catch (thrown) {
        message.replaceChildren(notice("bad", "", asApiError(thrown).message));
        submit.disabled = false;
        password.value = "";
        password.focus();
      }
    });
  });
}
