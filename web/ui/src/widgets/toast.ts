// Messages about actions that have ended.

import { h } from "../dom/build";
import { button, list, notice } from "./blocks";
import { icon } from "./icons";

const SHOWN_MS = 6000;

export const toasts = h("div", { class: "toasts", role: "status" });

/** A failure stays until it is dismissed. */
export function toast(tone: "good" | "info" | "bad", title: string, lines: string[] = []): void {
  const element = notice(tone, title, list(lines));
  element.append(button(icon("cross"), () => element.remove(), { class: "quiet square", "aria-label": "Dismiss" }));
  toasts.append(element);
  if (tone !== "bad") setTimeout(() => element.remove(), SHOWN_MS);
}
