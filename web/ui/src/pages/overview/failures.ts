import { cleanup } from "../../actions/catalog";
import type { Failure } from "../../api/overview";
import { resourceLink } from "../../app/addresses";
import type { Child } from "../../dom/build";
import { capitalize, count, duration } from "../../format";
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

function cleanupButton({ resource, node }: Failure): HTMLElement {
  const { label, run } = cleanup(resource, node);
  return button(label, run, { class: "small", "aria-label": `${label} ${resource} on ${node}` });
}

export function failuresPanel(failures: Failure[]): Child {
  if (failures.length === 0) return undefined;
  const newestFirst = [...failures].sort((a, b) => b.time - a.time);
  return panel(
    "Failures",
    badge("bad", "warning", count(failures.length, "failed action")),
    table(newestFirst, (failure) => `${failure.resource} ${failure.node} ${operation(failure)}`, [
      { title: "Resource", cell: (failure) => resourceLink(failure.resource) },
      { title: "Node", cell: (failure) => failure.node },
      { title: "Operation", cell: operation },
      { title: "Reason", kind: "wide", cell: reason },
      { title: "Fail count", kind: "number", cell: (failure) => failure.fail_count },
      { title: "Time", cell: (failure) => timestamp(failure.time) },
      { title: "Actions", kind: "tools", cell: cleanupButton },
    ]),
  );
}
