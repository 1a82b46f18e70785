// History and availability, as in docs/reference/web-api.md.

import { get, type Query } from "./client";
import type { Change } from "./configuration";

export type HistoryEvent = { time: number; text: string } & (
  | {
      kind: "change";
      version: string;
      journal_entry: number;
      journal: string;
      lost: boolean;
      author: string;
      note: string;
      objects: string[];
    }
  | { kind: "failure"; resource: string; reason: string }
  | { kind: "move"; resource: string; from: string; to: string; why: string }
  | { kind: "node" | "quorum"; state: string; partition: string }
  | { kind: "cleanup"; author: string }
  | { kind: "roll" | "drill"; state: string; detail: string }
  | { kind: "restart"; state: string; detail: string }
  | { kind: "fencing"; state: string; device: string; executed_by: string; origin: string; remark: string }
);

export interface History {
  more: boolean;
  notes: string[];
  events: HistoryEvent[];
}

export interface Incident {
  unrecorded_seconds: number;
  title: string;
  begin: number;
  end: number | null;
  outages: (Omit<Outage, "planned" | "reason"> & { resource: string })[];
  events: HistoryEvent[];
}

export interface Incidents {
  more: boolean;
  notes: string[];
  incidents: Incident[];
}

export interface Outage {
  begin: number;
  end: number | null;
  down_seconds: number;
  unknown_seconds: number;
  planned: boolean;
  text: string;
  reason: string;
  recovered_on: string;
}

export interface ResourceRecord {
  id: string;
  kind: string;
  parent: string;
  fence_device: boolean;
  state: string;
  since: number | null;
  availability: number | null;
  availability_with_planned: number | null;
  mtbf_seconds: number | null;
  mttr_seconds: number | null;
  up_seconds: number;
  unplanned_seconds: number;
  planned_seconds: number;
  unknown_seconds: number;
  unplanned_outages: number;
  planned_outages: number;
  outages: Outage[];
  unknown: { begin: number; end: number; cause: string; node: string }[];
}

export interface Availability {
  since: number;
  until: number;
  recorder: string;
  gaps: { begin: number; end: number | null }[];
  resources: ResourceRecord[];
}

export const getHistory = (query: Query) => get<History>("history", query);
export const getIncidents = (query: Query) => get<Incidents>("incidents", query);
export const getChange = (entry: number, journal: string) =>
  get<{ difference: Change[] }>("history/change", { entry: String(entry), journal });
export const getAvailability = (query: Query) => get<Availability>("availability", query);
