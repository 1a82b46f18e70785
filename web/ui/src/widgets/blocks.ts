// The building blocks of pages.

import type { ApiError } from "../api/client";
import { type Attributes, type Child, h } from "../dom/build";
import { dayAndTime, moment } from "../format";
import { type IconName, icon } from "./icons";
import type { Tone } from "./states";

export function button(label: Child, click: () => void, attributes: Attributes = {}): HTMLButtonElement {
  return h("button", { type: "button", ...attributes, on: { click } }, label);
}

export function pageHeading(title: Child, subtitle?: Child, ...tools: Child[]): HTMLElement {
  return h(
    "div",
    { class: "page-heading" },
    h("div", {}, h("h1", {}, title), subtitle && h("p", { class: "muted" }, subtitle)),
    h("div", { class: "tools" }, tools),
  );
}

export function panel(title: string, tools: Child, ...content: Child[]): HTMLElement {
  return h(
    "section",
    { class: "panel", "data-key": title, "aria-label": title, tabindex: -1 },
    h("header", {}, h("h2", {}, title), h("div", { class: "tools" }, tools)),
    content,
  );
}

export function padded(...content: Child[]): HTMLElement {
  return h("div", { class: "padded stack" }, content);
}

export function empty(text: Child): HTMLElement {
  return h("p", { class: "empty" }, text);
}

export function muted(...text: Child[]): HTMLElement {
  return h("span", { class: "muted" }, text);
}

/** A smaller line below other text, if there is anything to say. */
export function detail(text: Child): Child {
  return text && h("div", { class: "detail" }, text);
}

export function list(items: readonly Child[]): Child {
  const entries = items.map((item) => h("li", {}, item));
  return entries.length > 0 && h("ul", {}, entries);
}

export function disclosure(summary: Child, ...content: Child[]): HTMLDetailsElement {
  return h("details", {}, h("summary", {}, summary), content);
}

export function codeBlock(text: Child): HTMLElement {
  return h("pre", {}, text);
}

export function timestamp(seconds: number): Child {
  return (
    seconds > 0 && h("time", { datetime: new Date(seconds * 1000).toISOString(), title: dayAndTime(seconds) }, moment(seconds))
  );
}

const NOTICE_SHAPES: Record<Tone, IconName> = { good: "check", warn: "warning", bad: "warning", info: "info", idle: "info" };

export function notice(tone: Tone, title: Child, ...content: Child[]): HTMLElement {
  return h(
    "div",
    { class: `notice ${tone}`, role: tone === "bad" ? "alert" : undefined },
    icon(NOTICE_SHAPES[tone]),
    h("div", {}, title && h("strong", {}, title), content),
  );
}

const ERROR_TITLES = new Map([
  ["forbidden", "Permission denied"],
  ["conflict", "Conflict with another change"],
  ["rejected", "Rejected"],
  ["not_found", "Not found"],
  ["unavailable", "The cluster is not available"],
  ["network", "No connection"],
]);

export function errorNotice(error: ApiError, ...remedy: Child[]): HTMLElement {
  const message = h("p", { class: "lines" }, error.message);
  const details = error.details.filter((line) => line !== error.message);
  return notice("bad", ERROR_TITLES.get(error.code) ?? "The request failed", message, list(details), remedy);
}
