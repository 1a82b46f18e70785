// Why a resource runs where it does, and what would change that.

import { makePrimary } from "../../actions/catalog";
import type { Candidate, Explanation, Instance, Way } from "../../api/analysis";
import { type Child, h } from "../../dom/build";
import { alike } from "../../fold";
import { codeBlock, detail, disclosure, empty, list, notice, padded } from "../../widgets/blocks";
import { offerButton } from "../../widgets/menu";
import { badge, stateBadge } from "../../widgets/states";
import { table } from "../../widgets/table";

function way({ outcome, changes }: Way): Child {
  const conditions = changes.map(({ text }) => text).join(" and ");
  return [`If ${conditions}, it is ${outcome}.`, changes.map(({ command }) => detail(command && h("code", {}, command)))];
}

function verdict({ chosen, score, state }: Candidate): HTMLElement {
  if (chosen) return badge("good", "check", "Chosen");
  if (state !== "usable") return stateBadge(state === "standby-on-fail" ? "standby" : state);
  return score.startsWith("-") ? badge("warn", "barred", "Excluded") : badge("idle", "stop", "Not chosen");
}

const clauses = (why: string[]) => why.map((text) => h("div", {}, text));

function reasons({ name, why, ways = [] }: Candidate): Child {
  return [clauses(why), ways.length > 0 && disclosure(`What would bring it to ${name}`, list(ways.map(way)))];
}

function promotionTable({ promotion, to, next_role }: Instance): Child {
  if (!promotion) return undefined;
  const decision = next_role === "Promoted" ? badge("good", "star", "Promoted") : badge("idle", "stop", "Not promoted");
  return table([promotion], () => to, [
    { title: "Node", cell: () => to },
    { title: "Promotion", cell: () => decision },
    { title: "Promotion score", kind: "number", cell: ({ score }) => score },
    { title: "Reasons", kind: "wide", cell: ({ why }) => clauses(why) },
  ]);
}

const STATE_WORDS = new Map([
  ["working", "runs on"],
  ["starting", "is starting on"],
  ["stopping", "is stopping on"],
  ["failed", "has failed on"],
  ["unknown", "may be running on"],
]);

function placement({ id, state, from, to, role, next_role }: Instance): string {
  const promoted = next_role === "Promoted" ? (role === next_role ? " and is promoted" : " and is to be promoted") : "";
  if (from.length === 0) return to ? `${id} is to start on ${to}` : `${id} does not run`;
  const present = `${id} ${STATE_WORDS.get(state) ?? "was last seen on"} ${from.join(", ")}`;
  if (from.length === 1 && from[0] === to) return `${present}${promoted}`;
  return `${present} and is to ${to ? `move to ${to}` : "stop"}`;
}

function instanceView(instance: Instance, index: number): HTMLElement {
  const chosenFirst = [...instance.nodes].sort((a, b) => Number(b.chosen) - Number(a.chosen));
  const twinOf = (node: Candidate) => chosenFirst.find(({ why }) => why.join() === node.why.join()) ?? node;
  const briefly = (node: Candidate) =>
    twinOf(node) === node || node.why.length === 0 ? node : { ...node, why: [`as on ${twinOf(node).name}`] };
  const candidates = table(chosenFirst, (node) => node.name, [
    { title: "Node", cell: (node) => node.name },
    { title: "Decision", cell: verdict },
    { title: "Score", kind: "number", cell: (node) => node.score },
    { title: "Reasons", kind: "wide", cell: (node) => reasons(briefly(node)) },
  ]);
  return h(
    "details",
    { class: "group", "data-key": instance.id, open: index === 0 },
    h("summary", {}, placement(instance)),
    candidates,
    promotionTable(instance),
  );
}

function causes({ failures, blocked }: Explanation): Child {
  const notices = [
    ...[...new Set(failures.map(({ remedy }) => remedy))].filter(Boolean).map((remedy) => notice("warn", "", remedy)),
    ...blocked.map(({ task, resource, reason }) => notice("warn", `The ${task} of ${resource} is blocked`, h("p", {}, reason))),
  ];
  return notices.length > 0 && padded(notices);
}

/** Only the cluster's own choice follows the scores. A move asks the agents and the servers first, as its preview shows. */
function primaryWays({ instances }: Explanation, whole: string): Child[] {
  const primaries = instances.filter(({ promotion, next_role }) => promotion && next_role === "Promoted");
  if (primaries.length === 0) return [];
  const replicas = instances.filter(({ to, promotion }) => promotion && !primaries.some((primary) => primary.to === to));
  if (replicas.length === 0) return ["Nothing, until an instance runs on another node."];
  const ahead = [...new Set(primaries.map(({ to, promotion }) => `${promotion?.score} on ${to}`))].join(", ");
  return alike(replicas, ({ to }) => to).map(([{ to, promotion }]) => {
    if (promotion?.score.startsWith("-"))
      return `It cannot go to ${to} now, where the promotion score is ${promotion.score} (${promotion.why.join("; ")}).`;
    const { label, run } = makePrimary(whole, to);
    return [
      `To ${to}: a move, or a promotion score that beats ${ahead}. It is ${promotion?.score} there. `,
      offerButton({ label, run }, { class: "small", "aria-label": `${label} on ${to}` }),
    ];
  });
}

function section(title: string, items: Child[]): Child {
  return items.length > 0 && h("div", { "data-key": title }, h("h3", {}, title), list(items));
}

/** `whole` is the clone or bundle that can be moved now. A past decision has none. */
export function explanationView(explanation: Explanation, whole?: string): Child {
  const { instances, decisive, together, actions, complete, text } = explanation;
  if (!explanation.predicted) return empty(text);
  const planned = actions.map((action) => [
    `${action.text}${action.why ? `: ${action.why}` : ""}`,
    action.waits.map((wait) => detail(`Waits for ${wait.text} (${wait.why})`)),
  ]);
  return [
    h("div", {}, causes(explanation)),
    instances.map(instanceView),
    padded(
      section("What the cluster is about to do", planned),
      whole && section("What would move the primary", primaryWays(explanation, whole)),
      section("Any one of these changes would place it differently", decisive.map(way)),
      section("These changes together would place it differently", together.map(way)),
      detail(!complete && "The search for changes was cut short; there may be more."),
      disclosure("As crm explain prints it", codeBlock(text)),
    ),
  ];
}
