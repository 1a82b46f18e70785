// What each single failure would cost.

import { getSurvey, type SingleFailure, type Survey } from "../api/analysis";
import type { Overview } from "../api/overview";
import { address, resourceLink } from "../app/addresses";
import type { Page } from "../app/page";
import { type Child, h } from "../dom/build";
import { count, someOf } from "../format";
import { button, empty, muted, notice, padded, pageHeading, panel } from "../widgets/blocks";
import { matcher, searchBox } from "../widgets/fields";
import { Loader } from "../widgets/loader";
import { Pager } from "../widgets/pager";
import { badge } from "../widgets/states";
import { table } from "../widgets/table";
import { type ScenarioPanel, scenarioPanel } from "./scenario";

const MOST_NAMES = 30;

function outcome({ lost = [], unfenced = [] }: SingleFailure): HTMLElement {
  if (lost.length > 0) return badge("bad", "cross", `${count(lost.length, "service")} lost`);
  return unfenced.length > 0 ? badge("warn", "warning", "Cannot fence") : badge("good", "check", "Survives");
}

/** Each is an id, perhaps followed by a remark. */
function services(all: string[] = []): Child {
  const links = all
    .slice(0, MOST_NAMES)
    .map((id, index) => [index > 0 && ", ", resourceLink(id.replace(/ .*/, "")), id.replace(/^\S*/, "")]);
  return all.length > 0 ? [links, all.length > MOST_NAMES && ` and ${all.length - MOST_NAMES} more`] : muted("–");
}

function verdict({ cases, casualties, not_running, running }: Survey): HTMLElement {
  const excluded =
    not_running.length > 0 && h("p", {}, `Not counted, because they do not run now: ${someOf(not_running, MOST_NAMES)}.`);
  if (running === 0) return notice("warn", "No service is running, so no failure can stop one", excluded);
  return casualties.length > 0
    ? notice("warn", `${casualties.length} of ${count(cases, "single failure")} would do harm`, excluded)
    : notice("good", `Every ${excluded ? "running " : ""}service survives any single failure`, excluded);
}

export class WhatIfPage implements Page {
  readonly title = "What if";
  readonly element: HTMLElement;
  private readonly loader = new Loader(
    () => this.simulate(),
    (survey) => this.view(survey),
    "Simulating each failure…",
  );
  private readonly pager = new Pager(() => this.loader.draw());
  private scenario: ScenarioPanel | undefined;
  private parents = new Map<string, string | undefined>();
  private search = "";
  private version = "";
  private simulatedVersion = "";

  constructor(private readonly query: URLSearchParams) {
    const searching = searchBox("Search failures", "", (search) => {
      this.search = search;
      this.pager.rewind();
      this.loader.draw();
    });
    const about =
      "Each node dies, each resource fails for good, each fencing device fails: one at a time, on a copy of the cluster.";
    const heading = pageHeading(
      "What if",
      about,
      button("Simulate again", () => this.loader.load()),
    );
    this.element = h("div", { class: "stack wide-gaps" }, heading, panel("Single failures", searching, this.loader.element));
  }

  /** The survey is expensive in a large cluster, so it is repeated only on request. */
  update(overview: Overview): void {
    this.version = overview.version;
    this.parents = new Map(overview.resources.map(({ id, parent }) => [id, parent]));
    if (this.scenario) {
      this.scenario.follow(overview.version);
      this.loader.draw();
      return;
    }
    this.scenario = scenarioPanel(overview, this.query.get("events")?.split(";") ?? []);
    this.element.firstChild?.after(this.scenario.element);
    this.loader.load();
  }

  private async simulate(): Promise<Survey> {
    const { version } = this;
    const survey = await getSurvey();
    this.simulatedVersion = version;
    return survey;
  }

  private containersOf(service: string): string[] {
    const parent = this.parents.get(service.replace(/ .*/, ""));
    return parent ? [parent, ...this.containersOf(parent)] : [];
  }

  private view(survey: Survey): Child {
    if (!survey.predicted) return padded(notice("warn", "", "Your ACLs hide the status section, so this cannot be predicted."));
    const matches = matcher(this.search);
    const listed = [...survey.casualties, ...survey.harmless, ...survey.harmless_resources];
    const cases = listed.filter(({ text, lost = [], interrupted }) =>
      matches(text, ...[...lost, ...interrupted].flatMap((service) => [service, ...this.containersOf(service)])),
    );
    const rows = table(this.pager.slice(cases), (each) => each.text, [
      {
        title: "If",
        cell: ({ text, name }) => (name === "(hidden)" ? text : h("a", { href: address("whatif", { events: text }) }, text)),
      },
      { title: "Outcome", cell: outcome },
      { title: "Does not survive", cell: ({ lost }) => services(lost) },
      { title: "Is interrupted", kind: "wide", cell: ({ interrupted }) => services(interrupted) },
      { title: "Cannot be fenced", cell: ({ unfenced = [] }) => someOf(unfenced, 4) || muted("–") },
    ]);
    const unlisted = survey.cases - listed.length;
    const rest = `Not listed: ${count(unlisted, "failure")} that every service survives, such as that of a fencing device alone.`;
    const outdated = this.version !== this.simulatedVersion && notice("info", "", "The cluster has changed since this simulation.");
    if (survey.running === 0 && survey.casualties.length === 0) return padded(verdict(survey), outdated);
    return [
      padded(verdict(survey), outdated),
      cases.length > 0 ? rows : empty("No failure matches."),
      this.pager.controls(cases.length),
      unlisted > 0 && h("p", { class: "footnote" }, rest),
      survey.assumptions.map((text) => h("p", { class: "footnote" }, `Assumed: ${text}.`)),
    ];
  }
}
