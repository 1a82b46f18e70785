// Definitions, agents and actions, as in docs/reference/web-api.md.

import { get, post } from "./client";

export type Values = Record<string, string>;

export interface ConfigurationText {
  text: string;
  base: Values;
}

/** The parts of a definition that a form edits. */
export interface Settings {
  description: string;
  parameters: Values;
  meta: Values;
  operations: Values[];
}

/** Parameters that a template or a container supplies. */
export type Inherited = Record<string, { value: string; from: string }>;

export interface Definition extends Settings, ConfigurationText {
  template: string;
  inherited: Inherited;
  id: string;
  kind: string;
  agent: string;
  complete: boolean;
  members: string[];
}

export interface Parameter {
  name: string;
  type?: string;
  required?: boolean;
  deprecated?: boolean;
  secret?: boolean;
  default?: string;
  options?: string[];
  summary?: string;
  description?: string;
}

export interface Agent {
  name: string;
  summary: string;
  description: string;
  parameters: Parameter[];
  operations: Values[];
  meta: Parameter[];
}

export type ConstraintKind = "location" | "colocation" | "order";

export interface Constraint {
  id: string;
  kind: string;
  text: string;
  /** `null` if no form can show all of it. */
  fields: Values | null;
}

export interface ClusterSettings {
  properties: { values: Values; options: Parameter[] };
  defaults: { values: Values; options: Parameter[] };
  nodes: { name: string; attributes: Values; transient: Values; levels: string[][] }[];
  constraints: Constraint[];
  topology: string;
}

export type BulkVerb = "start" | "stop" | "restart" | "promote" | "demote" | "manage" | "unmanage";

export type Action =
  | { action: BulkVerb; resources: string[] }
  | { action: "clear"; resource: string }
  | { action: "delete"; resource?: string; object?: string; stop?: boolean }
  | { action: "group" | "members"; id?: string; resource?: string; members: string[]; before?: string[] }
  | { action: "clone"; id: string; resource: string; meta: Values }
  | { action: ConstraintKind; replace: boolean; before?: Values }
  | { action: "properties" | "defaults" | "attributes"; node?: string; values: Values; before: Values }
  | { action: "levels"; node: string; levels: string[][]; before: string[][] }
  | { action: "move" | "ban"; resource: string; node?: string; lifetime?: string }
  | { action: "cleanup"; resource?: string; node?: string }
  | { action: "standby" | "online" | "fence" | "confirm-off"; node: string }
  | { action: "resume-roll" | "abandon-roll" }
  | { action: "expect-votes"; votes: number }
  | { action: "start-without"; nodes: string[] }
  | { action: "maintenance"; on: boolean; resource?: string; node?: string }
  | { action: "drain" | "undrain"; server: string; resource: string }
  | ({ action: "create"; resource: string; agent: string; group?: string; clone?: string } & Settings)
  | ({ action: "edit"; resource: string; base: Values } & Partial<Settings>)
  | ({ action: "text" } & ConfigurationText)
  | { action: "undo"; version?: string };

/** The members that override a refusal. */
export type Override = "force" | "may_stop" | "may_lose_data" | "ignore_power";
/** Whose value holds where two people have changed the same one. */
export type Winner = "mine" | "theirs";
export type ForcedAction = Action & { [Name in Override]?: true } & { conflicts?: Winner };

export interface Step {
  action: string;
  resource: string;
  from: string;
  to: string;
  reason: string;
  blocked: boolean;
  caused: boolean;
  unfenceable: string[];
}

export interface Change {
  object: string;
  change: string;
  password_changes: boolean;
  before: string;
  after: string;
}

export interface Harm {
  kind: string;
  object: string;
  text: string;
  remedy: string;
}

export interface PowerReading {
  node: string;
  device: string;
  state: "on" | "off" | "no-answer";
  detail: string;
}

export interface Assessment {
  harms: Harm[];
  power: PowerReading[];
}

/** Of an action that is refused for its harm. */
export interface Refusal extends Assessment {
  override: Override | null;
}

export interface Preview extends Assessment {
  command: string;
  transition: Step[];
  predicted: boolean;
  difference: Change[];
  assumptions: string[];
  unaffected: string[];
  /** The first ones are the harms. */
  warnings: string[];
  notes: string[];
  token: string;
}

export const getText = (id?: string) => get<ConfigurationText>("configuration", { id });
export const getDefinition = (id: string) => get<Definition>("resource", { id });
export const getSettings = () => get<ClusterSettings>("settings");
export const getAgents = () => get<{ agents: string[] }>("agents");
export const getAgent = (name: string) => get<Agent>("agent", { name });
export const preview = (action: ForcedAction) => post<Preview>("preview", action);
export const confirm = (action: ForcedAction, token: string) =>
  post<{ notes: string[]; task?: string }>("confirm", { ...action, token, wait: false });
