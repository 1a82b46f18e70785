// What the DC decided at a past time, from the scheduler input that it saved.

import { type Decision, getDecision } from "../../api/analysis";
import type { Overview } from "../../api/overview";
import { remember } from "../../app/addresses";
import type { Page } from "../../app/page";
import { type Child, h } from "../../dom/build";
import { detail, list, notice, pageHeading, panel, timestamp } from "../../widgets/blocks";
import { choicesFrom, field, select, timePicker } from "../../widgets/fields";
import { Loader } from "../../widgets/loader";
import { table } from "../../widgets/table";
import { explanationView } from "../resource/explanation";

function decisionView({ transitions, explanation, notes }: Decision): Child {
  return h(
    "div",
    { class: "stack wide-gaps" },
    notes.map((note) => notice("warn", "", note)),
    panel(
      "What was planned",
      undefined,
      table(transitions, ({ input }) => input, [
        { title: "Time", cell: ({ time }) => timestamp(time) },
        { title: "DC", cell: ({ dc }) => dc },
        { title: "Trigger and steps", kind: "wide", cell: ({ trigger, steps, input }) => [trigger, list(steps), detail(input)] },
      ]),
    ),
    explanation && panel("Explanation, as things were then", undefined, explanationView(explanation)),
  );
}

export class DecisionPage implements Page {
  readonly title = "Past decision";
  readonly element = h("div", { class: "stack wide-gaps" });

  constructor(private readonly query: URLSearchParams) {}

  update({ resources, time }: Overview): void {
    if (this.element.hasChildNodes()) return;
    const asked = {
      at: this.query.get("at") ?? String(time + 1),
      resource: this.query.get("resource") ?? "",
      to: this.query.get("to") ?? "",
    };
    const subject = () =>
      asked.to
        ? `The transition that moved ${asked.resource} to ${asked.to}.`
        : "The last transition up to that time which acted on the resource.";
    const lead = h("span", {}, subject());
    const loader = new Loader(() => getDecision(asked.at, asked.resource, asked.to), decisionView);
    const refine = (name: keyof typeof asked) => (value: string) => {
      asked[name] = value;
      asked.to = "";
      lead.textContent = subject();
      remember("decision", asked);
      if (asked.at) loader.load();
    };
    const ids = new Set([asked.resource, ...resources.map(({ id }) => id)].filter(Boolean));
    this.element.append(
      pageHeading(this.title, lead),
      h(
        "div",
        { class: "fields" },
        field("Time", timePicker("at", asked.at, refine("at"))),
        field("Resource", select("resource", [["", "Any resource"], ...choicesFrom([...ids])], asked.resource, refine("resource"))),
      ),
      loader.element,
    );
    loader.load();
  }
}
