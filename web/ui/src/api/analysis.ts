// Explanations, constraints and single failures, as in docs/reference/web-api.md.

import { get } from "./client";

export interface Way {
  outcome: string;
  changes: { text: string; command: string }[];
}

export interface Candidate {
  name: string;
  chosen: boolean;
  score: string;
  state: string;
  why: string[];
  ways?: Way[];
}

export interface Instance {
  id: string;
  state: string;
  from: string[];
  to: string;
  role: string;
  next_role: string;
  nodes: Candidate[];
  promotion?: { score: string; why: string[] };
}

export interface Explanation {
  text: string;
  complete: boolean;
  predicted: boolean;
  instances: Instance[];
  decisive: Way[];
  together: Way[];
  failures: { text: string; remedy: string }[];
  blocked: { resource: string; task: string; node: string; reason: string }[];
  actions: { text: string; why: string; waits: { text: string; why: string }[] }[];
}

export interface Standby {
  resource: string;
  node: string;
  verdict: "ready" | "not ready" | "differs" | "partly examined" | "not examined";
  problems: { text: string; remedy: string }[];
}

export interface Standbys {
  standbys: Standby[];
  note: string;
}

export interface Vertex {
  id: string;
  kind: string;
  name: string;
}

export interface Edge {
  kind: string;
  constraint: string;
  from: string;
  to: string;
  score: string;
  label: string;
  text: string;
}

export interface Constraints {
  resource: string;
  truncated: boolean;
  vertices: Vertex[];
  edges: Edge[];
}

export interface SingleFailure {
  kind: string;
  name: string;
  text: string;
  lost?: string[];
  unfenced?: string[];
  interrupted: string[];
}

export interface Survey {
  cases: number;
  running: number;
  not_running: string[];
  casualties: SingleFailure[];
  harmless: SingleFailure[];
  harmless_resources: SingleFailure[];
  predicted: boolean;
  assumptions: string[];
}

export interface ServiceFate {
  id: string;
  fate: string;
  before: string[];
  after: string[];
  promoted_before: string[];
  promoted_after: string[];
}

export interface Scenario {
  services: ServiceFate[];
  not_running: string[];
  dead_ends: string[];
  assumptions: string[];
  settled: boolean;
}

export interface Decision {
  transitions: { time: number; dc: string; input: string; trigger: string; steps: string[] }[];
  explanation?: Explanation;
  notes: string[];
}

export const getScenario = (events: string[]) => get<Scenario>("scenario", { events: events.join(";") });
export const getDecision = (at: string, resource: string, to: string) => get<Decision>("decision", { at, resource, to });
export const getExplanation = (resource: string) => get<Explanation>("explanation", { resource });
export const getStandbys = (resource: string) => get<Standbys>("standbys", { resource });
export const getConstraints = (resource: string) => get<Constraints>("constraints", { resource });
export const getSurvey = () => get<Survey>("whatif");
