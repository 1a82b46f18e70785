// The copies of each replicated database, and whether a failover is possible.

import type { Database, DatabaseCopy, ServerDatabase } from "../../api/overview";
import { resourceLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { bytes, capitalize } from "../../format";
import { detail, muted, panel } from "../../widgets/blocks";
import { badge, stateBadge } from "../../widgets/states";
import { table } from "../../widgets/table";

/** A total is an estimate, which the work may exceed. */
function progress({ done_bytes: done = 0, total_bytes: total = 0 }: DatabaseCopy): string {
  if (done < total) return `${Math.floor((100 * done) / total)} % of ${bytes(total)}`;
  return done > 0 ? `${bytes(done)} so far` : "";
}

function remarks({ reason, dormant, gone_back, pending_restart, unarchived_count: files }: DatabaseCopy): string {
  return [
    reason && `It ${reason}.`,
    dormant && "It stays shut down until a node is promoted.",
    gone_back && !reason && "It has less WAL than it had before.",
    pending_restart && "A changed setting needs a restart.",
    files && `It has yet to archive ${files} WAL ${files === 1 ? "file" : "files"}.`,
  ]
    .filter(Boolean)
    .join(" ");
}

function state(copy: DatabaseCopy): Child {
  return [stateBadge(copy.state), " ", muted(progress(copy)), detail(remarks(copy))];
}

function lag(size: number | undefined): string {
  return size === undefined ? "–" : bytes(size);
}

function verdict({ failover, successor }: Database): HTMLElement {
  if (failover === "possible") return badge("good", "check", `Can fail over to ${successor}`);
  return failover === "no-primary" ? stateBadge(failover) : badge("warn", "warning", "Cannot fail over");
}

function database(each: Database): HTMLElement {
  const { resource, mode, primary, writable, failover, summary, copies } = each;
  return h(
    "div",
    { class: "group", "data-key": resource },
    h(
      "header",
      {},
      h("h3", {}, resourceLink(resource)),
      mode && muted(mode),
      primary && !writable && badge("bad", "pause", "Takes no writes"),
      verdict(each),
      failover !== "possible" && failover !== "no-primary" && detail(capitalize(summary)),
    ),
    table(copies, ({ node }) => node, [
      { title: "Node", cell: ({ node }) => node },
      { title: "State", kind: "wide", cell: state },
      { title: mode === "async" ? "Within max_lag" : "In sync", cell: ({ holder }) => (holder ? "Yes" : "No") },
      { title: "Lag", kind: "number", cell: ({ lag_bytes }) => lag(lag_bytes) },
      { title: "Replay lag", kind: "number", cell: ({ replay_lag_bytes }) => lag(replay_lag_bytes) },
      { title: "Kept directories", kind: "number", cell: ({ kept_count: kept }) => kept ?? "–" },
    ]),
  );
}

/** MariaDB, MySQL or Redis, as its servers describe it. */
function servers({ resource, copies }: ServerDatabase): HTMLElement {
  return h(
    "div",
    { class: "group", "data-key": resource },
    h("header", {}, h("h3", {}, resourceLink(resource))),
    table(copies, ({ node }) => node, [
      { title: "Node", cell: ({ node }) => node },
      { title: "State", kind: "wide", cell: (copy) => [stateBadge(copy.state), detail(capitalize(copy.reason))] },
      {
        title: "Lag",
        kind: "number",
        cell: ({ lag_seconds, lag_bytes }) => (lag_seconds === undefined ? lag(lag_bytes) : `${lag_seconds} s`),
      },
    ]),
  );
}

export function replicationPanel(databases: Database[], others: ServerDatabase[]): Child {
  const groups = [...databases.map(database), ...others.map(servers)];
  return groups.length > 0 && panel("Replication", undefined, groups);
}
