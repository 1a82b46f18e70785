// What every page shows: whose view this is, whether it has quorum, and whether it is current.

import { clusterMaintenance } from "../actions/catalog";
import { runningTasks } from "../actions/tasks";
import type { Feed } from "../api/feed";
import type { Overview, View } from "../api/overview";
import { type Child, h } from "../dom/build";
import { moment, someOf } from "../format";
import { worstFinding } from "../pages/overview/findings";
import { errorNotice, muted, notice } from "../widgets/blocks";
import { icon } from "../widgets/icons";
import { offerButton } from "../widgets/menu";
import { badge } from "../widgets/states";
import { currentAddress } from "./addresses";
import { otherConsoles } from "./other_consoles";
import { plannedWork } from "./planned_work";

function connectionBadge({ connection }: Feed): HTMLElement {
  switch (connection.state) {
    case "live":
      return badge("good", "pulse", "Live");
    case "connecting":
      return badge("idle", "clock", "Connecting");
    case "lost":
      return badge("bad", "warning", "Connection lost");
    case "problem":
      return badge("bad", "warning", "No status");
  }
}

function quorum(view: View, live: boolean): Child {
  if (!live) return badge("idle", "question", "Quorum unknown");
  return [
    view.quorate ? badge("good", "check", "Quorum") : badge("bad", "cross", "No quorum"),
    view.expected_votes > 0 && muted(`${view.votes} of ${view.expected_votes} votes`),
  ];
}

export function statusBar(feed: Feed): Child {
  const { overview } = feed;
  const live = feed.connection.state === "live";
  return [
    overview && [
      h("span", { "data-key": "view" }, icon("server"), h("span", {}, "View of ", h("strong", {}, overview.view.node))),
      h("span", { "data-key": "quorum" }, quorum(overview.view, live)),
      live && h("span", { "data-key": "dc" }, muted("DC"), h("strong", {}, overview.view.dc || "none")),
      overview.user.read_only && badge("idle", "lock", "Read-only"),
    ],
    h("span", { "data-key": "connection", class: "connection" }, connectionBadge(feed)),
  ];
}

function connectionNotice({ connection, overview, currentAt }: Feed): Child {
  const age = overview && h("p", {}, `What you see is from ${moment(currentAt)} and may be wrong by now.`);
  if (connection.state === "problem")
    return errorNotice(connection.error, age, connection.error.code === "unavailable" && otherConsoles(overview));
  if (connection.state !== "lost") return undefined;
  const advice = [h("p", {}, "The page keeps trying to reconnect."), otherConsoles(overview)];
  return notice("bad", `The connection to ${overview?.view.node ?? location.host} is lost`, age, advice);
}

function partitionNotice({ view, properties }: Overview): Child {
  if (view.quorate) return undefined;
  const unknown = view.absent.filter((name) => !view.known_off.includes(name));
  const reach = `${view.node} does not reach ${someOf(unknown, 8)}. Resources may be running there that this view does not show.`;
  const off = `Stopped, fenced or confirmed to be off, and not seen since: ${someOf(view.known_off, 8)}.`;
  const lack =
    view.votes < view.needed_votes
      ? `It needs ${view.needed_votes} votes and has ${view.votes}.`
      : "It has enough votes, but still waits; the overview's findings say for what.";
  return notice(
    "bad",
    `This partition (${someOf(view.members, 8)}) has no quorum`,
    unknown.length > 0 && h("p", {}, reach),
    view.known_off.length > 0 && h("p", {}, off),
    h("p", {}, `${lack} The no-quorum-policy is ${properties.no_quorum_policy}.`),
  );
}

function hiddenNotice({ nodes }: Overview): Child {
  return nodes.some(({ state }) => state === "unknown")
    ? notice("warn", "", "Your ACLs hide the status section, so the states and problems of nodes and resources are unknown.")
    : notice("info", "", "Your ACLs hide part of the cluster. What you see takes the hidden part into account.");
}

function clusterNotices(overview: Overview): Child {
  const { maintenance } = overview.properties;
  const end = clusterMaintenance(false);
  return [
    partitionNotice(overview),
    plannedWork(overview),
    maintenance &&
      notice(
        "warn",
        "The cluster is in maintenance mode",
        h("p", {}, "It does not start, stop or monitor resources. ", offerButton(end, { class: "small" })),
      ),
    currentAddress().page !== "overview" && worstFinding(overview),
    overview.partial_view && hiddenNotice(overview),
    runningTasks(overview.tasks),
  ];
}

export function banners(feed: Feed): Child {
  return feed.connection.state === "live" && feed.overview ? clusterNotices(feed.overview) : connectionNotice(feed);
}
