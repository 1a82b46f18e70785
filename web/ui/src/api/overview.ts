// The overview, as in docs/reference/web-api.md.

import type { Action } from "./configuration";

export interface Overview {
  cluster: string;
  version: string;
  time: number;
  view: View;
  properties: { fencing: boolean; can_fence: boolean; maintenance: boolean; stop_all: boolean; no_quorum_policy: string };
  user: { name: string; read_only: boolean };
  partial_view: boolean;
  nodes: ClusterNode[];
  resources: Resource[];
  replication: Database[];
  server_replication: ServerDatabase[];
  failures: Failure[];
  fencing: FencingEvent[];
  links: Link[];
  lvs: Director[];
  findings: Finding[];
  roll: Roll | null;
  tasks: Task[];
}

export interface Roll {
  nodes: string[];
  node: string;
  phase: string;
  activity: string;
  since: number;
  waits_for: string;
  halted: string;
  overdue: boolean;
}

/** Either a request to preview, or a form to open. */
export interface Fix {
  label: string;
  request?: Action;
  form?: "edit" | "device" | "explain";
  resource?: string;
}

export interface Finding {
  grade: string;
  area: string;
  kind: string;
  object: string;
  text: string;
  remedy: string;
  cause: string;
  group: string;
  follows: string;
  fixes: Fix[];
}

export interface Task {
  id: string;
  command: string;
  state: "running" | "succeeded" | "failed";
  message: string;
}

export interface View {
  node: string;
  quorate: boolean;
  dc: string;
  members: string[];
  absent: string[];
  known_off: string[];
  votes: number;
  expected_votes: number;
  needed_votes: number;
}

export interface ClusterNode {
  name: string;
  kind: string;
  state: string;
  text: string;
  online: boolean;
  standby: boolean;
  maintenance: boolean;
  health: "green" | "yellow" | "red";
  dc: boolean;
  resources: number;
  /** Only a guest has these. Its container is the bundle, or the resource of its virtual machine. */
  replica?: boolean;
  has_device?: boolean;
  container?: string;
  host?: string;
}

export interface Resource {
  id: string;
  kind: string;
  state: string;
  on: { node: string; state: string }[];
  condition?: "no-primary" | "degraded" | "unknown";
  restart?: "asked" | "rolling" | "paused" | "halted";
  parent?: string;
  agent?: string;
  description?: string;
  promotable?: boolean;
  disabled?: boolean;
  demoted?: boolean;
  unmanaged?: boolean;
  maintenance?: boolean;
  orphaned?: boolean;
  moved?: boolean;
}

export interface ServerDatabase {
  resource: string;
  copies: { node: string; state: string; reason: string; lag_seconds?: number; lag_bytes?: number }[];
}

export interface Database {
  resource: string;
  mode?: string;
  primary: string;
  writable: boolean;
  failover: "possible" | "no-primary" | "no-replica" | "prevented";
  successor: string;
  summary: string;
  copies: DatabaseCopy[];
}

export interface DatabaseCopy {
  node: string;
  state: string;
  holder: boolean;
  reason: string;
  lag_bytes?: number;
  replay_lag_bytes?: number;
  kept_count?: number;
  dormant?: boolean;
  gone_back?: boolean;
  pending_restart?: boolean;
  unarchived_count?: number;
  done_bytes?: number;
  total_bytes?: number;
}

export interface Failure {
  resource: string;
  node: string;
  operation: string;
  interval_ms: number;
  exit_code: number;
  result: string;
  status: string;
  reason: string;
  time: number;
  fail_count: string;
}

export interface FencingEvent {
  target: string;
  action: string;
  state: string;
  device: string;
  executed_by: string;
  origin: string;
  remark: string;
  time: number;
}

export interface Link {
  peer: string;
  link: number;
  local: string;
  remote: string;
  up: boolean;
  used: boolean;
  latency_us: number;
  loss: number;
}

export interface Director {
  resource: string;
  nodes: string[];
  live: boolean;
  note: string;
  services: VirtualService[];
}

export interface VirtualService {
  service: string;
  scheduler: string;
  panic: boolean | null;
  servers: RealServer[];
}

export interface RealServer {
  address: string;
  port: number;
  method: string;
  state: string;
  reason: string | null;
  configured_weight: number;
  weight: number | null;
  active_connections: number | null;
}
