// Updates a part of the page in place, so that focus, selection, scroll positions and open <details> survive live updates.
// Siblings are matched by `data-key`, or else by order. Form fields keep their own state, so they stay outside patched parts.
// An element with `data-self-updating` is left as it is once it is on the page.
// In new content, an empty element with `data-unchanged` stands for the one of its key that is on the page.

import { type Child, copyListeners, toNodes } from "./build";

function identity(node: Node): string {
  return node instanceof Element ? `${node.nodeName} ${node.getAttribute("data-key") ?? ""}` : node.nodeName;
}

function patchAttributes(target: Element, source: Element): void {
  for (const name of target.getAttributeNames()) {
    if (name !== "open" && !source.hasAttribute(name)) target.removeAttribute(name);
  }
  for (const { name, value } of source.attributes) {
    if (name !== "open" && target.getAttribute(name) !== value) target.setAttribute(name, value);
  }
}

function patchNode(target: Node, source: Node): void {
  if (target instanceof Element && source instanceof Element) {
    if (target.hasAttribute("data-self-updating") || source.hasAttribute("data-unchanged")) return;
    patchAttributes(target, source);
    copyListeners(target, source);
    patch(target, [...source.childNodes]);
  } else if (target.nodeValue !== source.nodeValue) {
    target.nodeValue = source.nodeValue;
  }
}

function byIdentity(nodes: Iterable<ChildNode>): Map<string, ChildNode[]> {
  const groups = new Map<string, ChildNode[]>();
  for (const node of nodes) {
    const group = groups.get(identity(node));
    if (group) group.push(node);
    else groups.set(identity(node), [node]);
  }
  return groups;
}

/** Makes the children of `parent` equal to `content`, whose nodes it may consume. */
export function patch(parent: Element, ...content: Child[]): void {
  const unused = byIdentity(parent.childNodes);
  const wanted = toNodes(content).map((source) => {
    const target = unused.get(identity(source))?.shift();
    if (target) patchNode(target, source);
    return target ?? source;
  });
  for (const group of unused.values()) for (const node of group) node.remove();
  let next = parent.firstChild;
  for (const node of wanted) {
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  }
}
