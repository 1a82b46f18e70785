import { cleanup } from "../../actions/catalog";
import type { Failure } from "../../api/overview";
import { resourceLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { capitalize, count, duration, someOf } from "../../format";
import { button, detail, panel, timestamp } from "../../widgets/blocks";
import { badge } from "../../widgets/states";
import { table } from "../../widgets/table";

function operation(failure: Failure): string {
  return failure.interval_ms > 0 ? `${failure.operation} (${duration(failure.interval_ms / 1000)})` : failure.operation;
}

function reason({ status, result, exit_code, reason }: Failure): Child {
  const outcome = capitalize(status === "complete" ? `${result} (exit code ${exit_code})` : status);
  return reason ? [reason, detail(outcome)] : outcome;
}

function cleanupButton(resource: string, node?: string): HTMLElement {
  const { label, run } = cleanup(resource, node);
  return button(label, run, { class: "small", "aria-label": `${label} ${resource} on ${node ?? "all nodes"}` });
}

export function failuresPanel(failures: Failure[]): Child {
  if (failures.length === 0) return undefined;
  // The same failure on several nodes is one row.
  const alike = new Map<string, Failure[]>();
  const keyOf = (failure: Failure) =>
    [failure.resource, operation(failure), failure.exit_code, failure.status, failure.reason].join(" ");
  for (const failure of [...failures].sort((a, b) => b.time - a.time))
    alike.set(keyOf(failure), [...(alike.get(keyOf(failure)) ?? []), failure]);
  const all = (failure: Failure, member: "node" | "fail_count") => [
    ...new Set(alike.get(keyOf(failure))?.map((each) => each[member])),
  ];
  const newestFirst = [...alike.values()].flatMap((same) => same.slice(0, 1));
  return panel(
    "Failures",
    badge("bad", "warning", count(failures.length, "failed action")),
    table(newestFirst, keyOf, [
      { title: "Resource", cell: (failure) => resourceLink(failure.resource) },
      { title: "Node", cell: (failure) => someOf(all(failure, "node").sort(), 3) },
      { title: "Operation", cell: operation },
      { title: "Reason", kind: "wide", cell: reason },
      { title: "Fail count", kind: "number", cell: (failure) => all(failure, "fail_count").join(", ") },
      { title: "Time", cell: (failure) => timestamp(failure.time) },
      {
        title: "Actions",
        kind: "tools",
        cell: (failure) => cleanupButton(failure.resource, all(failure, "node").length > 1 ? undefined : failure.node),
      },
    ]),
    h("p", { class: "footnote" }, "All that the agent printed is in the log of its node: ", h("code", {}, "journalctl -u systole")),
  );
}
