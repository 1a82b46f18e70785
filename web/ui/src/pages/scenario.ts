// What would happen after failures that the user picks.

import { getScenario, type Scenario } from "../api/analysis";
import type { ClusterNode, Overview, Resource } from "../api/overview";
import { remember, resourceLink } from "../app/addresses";
import { type Child, h } from "../dom/build";
import { patch } from "../dom/patch";
import { capitalize, someOf } from "../format";
import { button, detail, empty, notice, padded, panel } from "../widgets/blocks";
import { input, labelled, suggestions } from "../widgets/fields";
import { type IconName, icon } from "../widgets/icons";
import { Loader } from "../widgets/loader";
import { badge, type Tone } from "../widgets/states";
import { table } from "../widgets/table";
import { isDevice } from "./resource/labels";

const FATES = new Map<string, [Tone, IconName]>([
  ["stops", ["bad", "cross"]],
  ["loses promotion", ["bad", "down"]],
  ["fewer instances", ["warn", "half"]],
  ["restarts", ["warn", "clock"]],
]);

function places(nodes: string[], promoted: string[]): string {
  return (
    someOf([...promoted.map((node) => `${node} (primary)`), ...nodes.filter((node) => !promoted.includes(node))], 4) || "nowhere"
  );
}

function scenarioView({ services, not_running, dead_ends, assumptions, settled }: Scenario): Child {
  const touched = services.filter(({ fate }) => fate !== "untouched");
  const problems = [...dead_ends, ...(settled ? [] : ["The cluster would not come to rest."])];
  if (not_running.length > 0) problems.push(`Down now, and still down then: ${not_running.join(", ")}.`);
  return [
    problems.length > 0 &&
      padded(
        notice(
          "bad",
          "",
          problems.map((text) => h("p", {}, text)),
        ),
      ),
    touched.length === 0
      ? empty("No service would be affected.")
      : table(touched, ({ id }) => id, [
          { title: "Service", cell: ({ id }) => resourceLink(id) },
          { title: "Fate", cell: ({ fate }) => badge(...(FATES.get(fate) ?? (["info", "arrow"] as const)), capitalize(fate)) },
          { title: "Before", cell: (each) => places(each.before, each.promoted_before) },
          { title: "Afterwards", kind: "wide", cell: (each) => places(each.after, each.promoted_after) },
        ]),
    assumptions.map((text) => h("p", { class: "footnote" }, `Assumed: ${text}.`)),
  ];
}

function usualEvents({ nodes, resources }: Overview): string[] {
  const ofNode = ({ name, online, kind }: ClusterNode) =>
    (online ? ["dies", "leaves", "standby"] : ["returns"])
      .filter((verb) => kind !== "guest" || verb === "dies" || verb === "standby")
      .map((verb) => `${name} ${verb}`);
  const ofResource = (each: Resource) =>
    isDevice(each) ? [`device ${each.id} fails`] : [`${each.id} fails`, `${each.id} fails for good`];
  return [...nodes.flatMap(ofNode), "quorum lost", ...resources.filter(({ kind }) => kind === "primitive").flatMap(ofResource)];
}

export interface ScenarioPanel {
  element: HTMLElement;
  /** Simulates again if the cluster has changed. */
  follow: (version: string) => void;
}

/** The events are in the page's address, so a scenario can be linked to. */
export function scenarioPanel(overview: Overview, initial: string[]): ScenarioPanel {
  const events = new Set(initial);
  const chosen = h("div", { class: "tools" });
  const loader = new Loader(() => getScenario([...events]), scenarioView, "Simulating…");
  const entry = labelled("A failure", input({ name: "event", placeholder: `${overview.view.node} dies` }));
  const changed = () => {
    remember("whatif", { events: [...events].join(";") });
    patch(
      chosen,
      [...events].map((event) =>
        button([event, icon("cross")], () => events.delete(event) && changed(), {
          class: "small",
          "aria-label": `Remove: ${event}`,
        }),
      ),
    );
    loader.element.hidden = events.size === 0;
    if (events.size > 0) loader.load();
  };
  const submit = (event: Event) => {
    event.preventDefault();
    if (entry.value.trim()) events.add(entry.value.trim());
    entry.value = "";
    changed();
  };
  changed();
  const element = panel(
    "Failures of your choice",
    undefined,
    padded(
      h(
        "form",
        { class: "tools", on: { submit } },
        entry,
        suggestions(entry, usualEvents(overview)),
        h("button", {}, "Add and simulate"),
      ),
      detail('Pick one or several, or type any event of crm whatif, such as "db fails on n1" or "ticket A revoked".'),
      chosen,
    ),
    loader.element,
  );
  return { element, follow: (version) => events.size > 0 && loader.follow(version) };
}
