import { cleanup } from "../../actions/catalog";
import type { Failure } from "../../api/overview";
import { resourceLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { alike } from "../../fold";
import { capitalize, count, duration, someOf } from "../../format";
import { detail, panel, timestamp } from "../../widgets/blocks";
import { offerButton } from "../../widgets/menu";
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
  return offerButton({ label, run }, { class: "small", "aria-label": `${label} ${resource} on ${node ?? "all nodes"}` });
}

const MOST_NODES = 4;

const keyOf = (failure: Failure) =>
  [failure.resource, operation(failure), failure.exit_code, failure.status, failure.reason].join(" ");

/** The nodes with the highest counts, each with its own. */
function failCounts(same: [Failure, ...Failure[]]): Child {
  if (same.every(({ fail_count }) => fail_count === same[0].fail_count)) return [same[0].fail_count, same.length > 1 && " each"];
  const amount = ({ fail_count }: Failure) => (fail_count === "INFINITY" ? Number.MAX_SAFE_INTEGER : Number(fail_count));
  const highest = [...same].sort((a, b) => amount(b) - amount(a)).slice(0, MOST_NODES);
  return [
    highest.map(({ node, fail_count }) => h("div", {}, `${node}: ${fail_count}`)),
    detail(same.length > MOST_NODES && `and ${count(same.length - MOST_NODES, "more node")}`),
  ];
}

export function failuresPanel(failures: Failure[]): Child {
  if (failures.length === 0) return undefined;
  // The same failure on several nodes is one row.
  const newestFirst = [...failures].sort((a, b) => b.time - a.time);
  return panel(
    "Failures",
    badge("bad", "warning", count(failures.length, "failed action")),
    table(alike(newestFirst, keyOf), ([newest]) => keyOf(newest), [
      { title: "Resource", cell: ([newest]) => resourceLink(newest.resource) },
      { title: "Node", cell: (same) => someOf([...new Set(same.map(({ node }) => node))].sort(), 3) },
      { title: "Operation", cell: ([newest]) => operation(newest) },
      { title: "Reason", kind: "wide", cell: ([newest]) => reason(newest) },
      { title: "Fail count", kind: "number", cell: failCounts },
      { title: "Time", cell: ([newest]) => timestamp(newest.time) },
      {
        title: "Actions",
        kind: "tools",
        cell: ([{ resource, node }, ...others]) =>
          cleanupButton(resource, others.every((each) => each.node === node) ? node : undefined),
      },
    ]),
    h("p", { class: "footnote" }, "All that the agent printed is in the log of its node: ", h("code", {}, "journalctl -u systole")),
  );
}
