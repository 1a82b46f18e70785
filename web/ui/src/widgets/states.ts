// How the states of resources, nodes, links and servers look. Each has a word and a shape as well as a colour.

import { type Child, h } from "../dom/build";
import { capitalize } from "../format";
import { type IconName, icon } from "./icons";

export type Tone = "good" | "warn" | "bad" | "info" | "idle";

const LOOKS: [Tone, IconName, string][] = [
  ["good", "check", "started online up succeeded unpromoted streaming replicating"],
  ["good", "star", "promoted primary"],
  ["idle", "stop", "stopped cancelled ended"],
  ["info", "clock", "pending starting stopping migrating promoting demoting shutdown"],
  ["info", "clock", "recovering connecting rewinding copying"],
  ["warn", "half", "partial degraded not-replicating"],
  ["warn", "pause", "standby drained waiting"],
  ["warn", "wrench", "maintenance"],
  ["bad", "cross", "failed offline down no-primary"],
  ["bad", "barred", "blocked"],
  ["bad", "warning", "unclean"],
];

const lookByState = new Map(LOOKS.flatMap(([tone, shape, states]) => states.split(" ").map((state) => [state, { tone, shape }])));

export function lookOf(state: string): { tone: Tone; shape: IconName } {
  return lookByState.get(state) ?? { tone: "idle", shape: "question" };
}

export function badge(tone: Tone, shape: IconName, text: Child): HTMLElement {
  return h("span", { class: `badge ${tone}` }, icon(shape), h("span", {}, text));
}

export function stateBadge(state: string): HTMLElement {
  const { tone, shape } = lookOf(state);
  return badge(tone, shape, capitalize(state.replace("-", " ")));
}

export function tag(text: string, hint?: string): HTMLElement {
  return h("span", { class: "tag", title: hint }, text);
}
