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

export type Action =
  | { action: "start" | "stop" | "clear" | "delete"; resource: string }
  | { action: "move" | "ban"; resource: string; node?: string; lifetime?: string }
  | { action: "cleanup"; resource?: string; node?: string }
  | { action: "standby" | "online" | "fence"; node: string }
  | { action: "maintenance"; on: boolean; resource?: string; node?: string }
  | { action: "drain" | "undrain"; server: string; resource: string }
  | ({ action: "create"; resource: string; agent: string } & Settings)
  | ({ action: "edit"; resource: string; base: Values } & Partial<Settings>)
  | ({ action: "text" } & ConfigurationText)
  | { action: "undo"; version?: string };

export type ForcedAction = Action & { force?: true };

export interface Step {
  action: string;
  resource: string;
  from: string;
  to: string;
  reason: string;
  blocked: boolean;
  caused: boolean;
}

export interface Change {
  object: string;
  change: string;
  before: string;
  after: string;
}

export interface Preview {
  command: string;
  transition: Step[];
  predicted: boolean;
  difference: Change[];
  warnings: string[];
  notes: string[];
  token: string;
}

export const getText = (id?: string) => get<ConfigurationText>("configuration", { id });
export const getDefinition = (id: string) => get<Definition>("resource", { id });
export const getAgents = () => get<{ agents: string[] }>("agents");
export const getAgent = (name: string) => get<Agent>("agent", { name });
export const preview = (action: ForcedAction) => post<Preview>("preview", action);
export const confirm = (action: ForcedAction, token: string) => post<{ notes: string[] }>("confirm", { ...action, token });
