// Which resources the overview shows.

import type { Overview, Resource } from "../../api/overview";
import { matcher } from "../../widgets/fields";

export type Filter = { search: string; state: string; node: string };

function stateTest(state: string, { failures }: Overview): (resource: Resource) => boolean {
  const failed = new Set(failures.map(({ resource }) => resource));
  switch (state) {
    case "attention":
      return (resource) =>
        failed.has(resource.id) || (resource.state !== "started" && !(resource.state === "stopped" && resource.disabled));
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
}

/** The resources that match, each below its containers. A search also finds the members of a container by its name. */
export function filterRows(overview: Overview, filter: Filter): Row[] {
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
  return overview.resources
    .filter(({ id }) => shown.has(id))
    .map((resource) => ({ resource, depth: (paths.get(resource.id)?.length ?? 1) - 1 }));
}
