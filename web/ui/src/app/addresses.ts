// The pages' addresses. They are in the fragment, so the server has only one page to serve.

import { type Query, queryString } from "../api/client";
import { h } from "../dom/build";

export type PageName =
  | "overview"
  | "resource"
  | "create"
  | "edit"
  | "configuration"
  | "whatif"
  | "history"
  | "availability"
  | "decision"
  | "node"
  | "settings"
  | "values"
  | "levels"
  | "group"
  | "clone"
  | "constraint";

export function address(page: PageName, query: Query = {}): string {
  return `#/${page}${queryString(query)}`;
}

export function currentAddress(): { page: string; query: URLSearchParams } {
  const [, page, query] = /^#\/([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  return { page: page || "overview", query: new URLSearchParams(query) };
}

export function go(page: PageName, query: Query = {}): void {
  location.hash = address(page, query);
}

/** Keeps a page's filters in its address, for reloading, bookmarks and the Back button. */
export function remember(page: PageName, query: Query): void {
  history.replaceState(null, "", address(page, query));
}

/** `id` may be that of a clone's instance, such as db:1. */
export function resourceLink(id: string): HTMLElement {
  return h("a", { href: address("resource", { id: id.replace(/:\d+$/, "") }) }, id);
}

export function nodeLink(name: string): HTMLElement {
  return h("a", { href: address("node", { name }) }, name);
}

export function pageButton(label: string, page: PageName, query: Query = {}): HTMLElement {
  const edits = ["create", "edit", "values", "levels"].includes(page);
  return h("a", { class: edits ? "button small offer" : "button small", href: address(page, query) }, label);
}
