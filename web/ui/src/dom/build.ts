// Builds elements. A string always becomes a text node or an attribute value, so it is never parsed as markup.

export type Child = Node | string | number | false | null | undefined | readonly Child[];

type Listeners = { [Type in keyof HTMLElementEventMap]?: (event: HTMLElementEventMap[Type]) => void };

/** Attributes by name; `true` sets an empty one, and `false` or `undefined` none. `on` holds the event listeners. */
export interface Attributes {
  on?: Listeners;
  [name: string]: string | number | boolean | undefined | Listeners;
}

const listenersOf = new WeakMap<EventTarget, Listeners>();

function dispatch(this: EventTarget, event: Event): void {
  const listener = listenersOf.get(this)?.[event.type as keyof Listeners] as ((event: Event) => void) | undefined;
  listener?.(event);
}

function listen(element: Element, listeners: Listeners): void {
  listenersOf.set(element, listeners);
  for (const type of Object.keys(listeners)) element.addEventListener(type, dispatch);
}

/** Replaces the listeners of `target` with those of `source`. */
export function copyListeners(target: Element, source: Element): void {
  const listeners = listenersOf.get(source);
  if (listeners) listen(target, listeners);
  else listenersOf.delete(target);
}

export function toNodes(child: Child, nodes: Node[] = []): Node[] {
  if (child instanceof Node) nodes.push(child);
  else if (typeof child === "object") for (const each of child ?? []) toNodes(each, nodes);
  else if (child !== false && child !== undefined && child !== "") nodes.push(new Text(String(child)));
  return nodes;
}

function fill<Built extends Element>(element: Built, attributes: Attributes, children: Child): Built {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "object") listen(element, value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : String(value));
  }
  for (const node of toNodes(children)) element.appendChild(node);
  return element;
}

export function h<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: Child[]
): HTMLElementTagNameMap[Tag] {
  return fill(document.createElement(tag), attributes, children);
}

export function svg(tag: keyof SVGElementTagNameMap, attributes: Attributes = {}, ...children: Child[]): SVGElement {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

let lastId = 0;

/** An id for `for`, `aria-describedby` and the like. */
export function uniqueId(): string {
  return `e${++lastId}`;
}
