// Which resources the overview shows.

import type { Overview, Resource } from "../../api/overview";
import { someOf } from "../../format";
import { matcher } from "../../widgets/fields";

export type Filter = { search: string; state: string; node: string };

function stateTest(state: string, { failures }: Overview): (resource: Resource) => boolean {
  const failed = new Set(failures.map(({ resource }) => resource));
  switch (state) {
    case "attention":
      return (resource) =>
        failed.has(resource.id) ||
        resource.condition !== undefined ||
        resource.demoted === true ||
        resource.restart === "halted" ||
        (resource.state !== "started" && !(resource.state === "stopped" && resource.disabled));
    case "started":
    case "stopped":
      return (resource) => resource.state === state;
    case "moved":
      return (resource) => resource.moved === true;
    case "unmanaged":
      return (resource) => resource.unmanaged === true || resource.maintenance === true;
    default:
      return () => true;
  }
}

export interface Row {
  resource: Resource;
  depth: number;
  /** Of a container. */
  members?: { folded: boolean; names: string };
  selected: boolean;
}

/** What the user has done to rows, by resource. `folded` overrides the default: only a clone of a primitive is folded. */
export interface Marks {
  folded: Map<string, boolean>;
  selected: Set<string>;
}

const { compare } = new Intl.Collator("en", { numeric: true });

/** Sorted by name, but for the members of a group, whose order matters. */
function treeRows(resources: Resource[], marks: Marks, searching: boolean): Row[] {
  const children = new Map<string | undefined, Resource[]>();
  for (const each of resources) if (!children.get(each.parent)?.push(each)) children.set(each.parent, [each]);
  const rows = (resource: Resource, depth: number): Row[] => {
    const inner = children.get(resource.id) ?? [];
    const folded = marks.folded.get(resource.id) ?? (!searching && resource.kind === "clone" && inner[0]?.kind === "primitive");
    const members =
      inner.length > 0
        ? {
            folded,
            names: someOf(
              inner.map(({ id }) => id),
              3,
            ),
          }
        : undefined;
    return [
      { resource, depth, members, selected: marks.selected.has(resource.id) },
      ...(folded ? [] : inner.flatMap((each) => rows(each, depth + 1))),
    ];
  };
  return (children.get(undefined) ?? []).sort((a, b) => compare(a.id, b.id)).flatMap((each) => rows(each, 0));
}

/** The resources that match, each below its containers. A search also finds the members of a container by its name. */
export function filterRows(overview: Overview, filter: Filter, marks: Marks): Row[] {
  const matchesSearch = matcher(filter.search);
  const matchesState = stateTest(filter.state, overview);
  const paths = new Map<string | undefined, string[]>();
  const shown = new Set<string>();
  for (const resource of overview.resources) {
    const path = [...(paths.get(resource.parent) ?? []), resource.id];
    paths.set(resource.id, path);
    const onNode = filter.node === "" || resource.on.some(({ node }) => node === filter.node);
    if (onNode && matchesState(resource) && matchesSearch(...path, resource.agent, resource.description)) {
      for (const id of path) shown.add(id);
    }
  }
  return treeRows(
    overview.resources.filter(({ id }) => shown.has(id)),
    marks,
    filter.search !== "",
  );
}
