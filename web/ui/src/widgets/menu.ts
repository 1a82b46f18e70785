// Pop-up menus. An open menu is a child of <body>, so live updates of the page do not touch it.

import { type Attributes, type Child, h } from "../dom/build";
import { button } from "./blocks";
import { icon } from "./icons";

export interface MenuItem {
  label: string;
  run: () => void;
  danger?: boolean;
}

const GAP = 4;

function place(menu: HTMLElement, opener: HTMLElement): void {
  const anchor = opener.getBoundingClientRect();
  const fitsBelow = anchor.bottom + GAP + menu.offsetHeight <= innerHeight;
  menu.style.top = `${Math.max(GAP, fitsBelow ? anchor.bottom + GAP : anchor.top - GAP - menu.offsetHeight)}px`;
  menu.style.left = `${Math.max(GAP, anchor.right - menu.offsetWidth)}px`;
}

function nextIndex(key: string, current: number, labels: string[]): number | undefined {
  if (key === "ArrowDown") return (current + 1) % labels.length;
  if (key === "ArrowUp") return current - 1;
  if (key === "Home") return 0;
  if (key === "End") return -1;
  const matches = labels.flatMap((label, index) => (label.charAt(0).toLowerCase() === key ? [index] : []));
  return matches.find((index) => index > current) ?? matches[0];
}

function openMenu(opener: HTMLElement, items: MenuItem[]): void {
  const listening = new AbortController();
  const close = () => {
    listening.abort();
    menu.remove();
    opener.focus({ preventScroll: true });
  };
  const entries = items.map(({ label, run, danger }) => {
    const choose = () => {
      close();
      run();
    };
    return button(label, choose, { role: "menuitem", tabindex: -1, class: danger && "bad" });
  });
  const keydown = (event: KeyboardEvent) => {
    if (event.key === "Escape" || event.key === "Tab") return close();
    const labels = items.map(({ label }) => label);
    const index = nextIndex(event.key, entries.indexOf(event.target as HTMLButtonElement), labels);
    if (index === undefined) return;
    event.preventDefault();
    entries.at(index)?.focus();
  };
  const menu = h("div", { class: "menu", role: "menu", "aria-label": opener.ariaLabel ?? undefined, on: { keydown } }, entries);
  document.body.append(menu);
  place(menu, opener);
  entries[0]?.focus({ preventScroll: true });

  const options = { signal: listening.signal, capture: true };
  const isIn = (element: HTMLElement, event: Event) => element.contains(event.target as Node);
  const closeInsteadOfReopening = (event: Event) => {
    event.stopPropagation();
    close();
  };
  addEventListener("pointerdown", (event) => isIn(menu, event) || isIn(opener, event) || close(), options);
  addEventListener("click", (event) => isIn(opener, event) && closeInsteadOfReopening(event), options);
  addEventListener("scroll", () => opener.isConnected && place(menu, opener), options);
  for (const type of ["resize", "hashchange"]) addEventListener(type, close, options);
}

export function menuButton(content: Child, items: () => MenuItem[], attributes: Attributes = {}): HTMLElement {
  const click = (event: Event) => openMenu(event.currentTarget as HTMLElement, items());
  return h("button", { type: "button", "aria-haspopup": "menu", ...attributes, on: { click } }, content);
}

/** Like all that has the class `offer`, it is hidden from a user who may change nothing. */
export function offerButton({ label, run }: Pick<MenuItem, "label" | "run">, attributes: Attributes = {}): HTMLElement {
  return button(label, run, { ...attributes, class: `offer ${attributes.class ?? ""}` });
}

export function offerMenu(content: Child, items: () => MenuItem[], attributes: Attributes = {}): HTMLElement {
  return menuButton(content, items, { ...attributes, class: `offer ${attributes.class ?? ""}` });
}

export function actionsButton(subject: string, items: () => MenuItem[]): HTMLElement {
  return offerMenu(icon("more"), items, { class: "quiet square", "aria-label": `Actions for ${subject}` });
}
