// Long lists are folded: items that are alike share a line, on which a group stands for its members.

import type { Resource } from "./api/overview";
import { count, someOf } from "./format";

/** The items of each key, in the order in which the keys first occur. An item without a key stays alone. */
export function alike<Item>(items: readonly Item[], key: (item: Item) => string | undefined): [Item, ...Item[]][] {
  const folds = new Map<unknown, [Item, ...Item[]]>();
  for (const [index, item] of items.entries()) {
    const name = key(item) ?? index;
    if (!folds.get(name)?.push(item)) folds.set(name, [item]);
  }
  return [...folds.values()];
}

let configured: readonly Resource[] = [];

/** Previews and incidents do not say which group a resource is in, so the newest overview does. */
export function learnGroups(resources: readonly Resource[]): void {
  configured = resources;
}

/** "12 resources: mail, shop (5), wiki (6)" */
export function resourceSummary(ids: readonly string[]): string {
  const groups = new Set(configured.filter(({ kind }) => kind === "group").map(({ id }) => id));
  const groupOf = new Map(configured.map(({ id, parent }) => [id, parent && groups.has(parent) ? parent : undefined]));
  const names = [...new Set(ids.map((id) => id.replace(/:\d+$/, "")))];
  const parts = alike(names, (id) => groupOf.get(id)).map((members) =>
    members.length > 1 ? `${groupOf.get(members[0])} (${members.length})` : members[0],
  );
  return `${count(names.length, "resource")}: ${someOf(parts, 3)}`;
}
