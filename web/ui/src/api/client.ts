// Requests to the JSON API, and their errors.

import type { Refusal } from "./configuration";

export const PREFIX = "/api/v1/";

export class ApiError extends Error {
  constructor(
    /** One of the API's codes, or `network` if no answer came. */
    readonly code: string,
    message: string,
    readonly details: string[] = [],
    readonly refusal?: Refusal,
  ) {
    super(message);
  }
}

export interface ErrorBody {
  error?: { code: string; message: string; details?: string[]; refusal?: Refusal };
}

export function errorOf({ error }: ErrorBody, fallback: string): ApiError {
  return new ApiError(error?.code ?? "failed", error?.message ?? fallback, error?.details, error?.refusal);
}

export function asApiError(thrown: unknown): ApiError {
  return thrown instanceof ApiError ? thrown : new ApiError("failed", String(thrown));
}

export interface Session {
  user: string;
  csrf: string;
}

let session: Session | undefined;
let sessionEnded = () => {};

export function adoptSession(adopted: Session): Session {
  session = adopted;
  return session;
}

/** All tabs share one cookie, so a login in another tab replaces this one's session. Another user's is not taken over. */
export async function resumeSession(): Promise<Session> {
  const current = await get<Session>("session");
  if (!session || current.user === session.user) return adoptSession(current);
  sessionEnded();
  throw new ApiError("unauthenticated", `${current.user} has logged in with this browser`);
}

export function onSessionEnd(listener: () => void): void {
  sessionEnded = listener;
}

async function request<Answer>(path: string, options: RequestInit): Promise<Answer> {
  const response = await fetch(PREFIX + path, { ...options, cache: "no-store" }).catch(() => {
    throw new ApiError("network", "The console's server did not answer");
  });
  const body: unknown = await response.json().catch(() => undefined);
  if (response.ok && body) return body as Answer;
  if (response.ok) throw new ApiError("network", "The answer of the console's server was cut short");
  // These come from a proxy, which does not know what became of the request.
  if (!body && response.status >= 502) throw new ApiError("network", `A proxy answered with status ${response.status}`);
  const error = errorOf(body ?? {}, `The server answered with status ${response.status}`);
  if (error.code === "unauthenticated") sessionEnded();
  throw error;
}

export type Query = Record<string, string | undefined>;

/** With its question mark. Empty values are left out. */
export function queryString(query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => (value ? [`${name}=${encodeURIComponent(value)}`] : []));
  return pairs.length > 0 ? `?${pairs.join("&")}` : "";
}

export function get<Answer>(path: string, query: Query = {}): Promise<Answer> {
  return request(path + queryString(query), {});
}

/** Hands the answer to the browser as a file. */
export async function download(path: string, name: string): Promise<void> {
  const response = await fetch(PREFIX + path, { cache: "no-store" });
  if (!response.ok) throw errorOf(await response.json().catch(() => ({})), `The server answered with status ${response.status}`);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(await response.blob());
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

export async function post<Answer>(path: string, body: object): Promise<Answer> {
  const send = () => {
    const headers = { "Content-Type": "application/json", "X-CSRF-Token": session?.csrf ?? "" };
    return request<Answer>(path, { method: "POST", headers, body: JSON.stringify(body) });
  };
  try {
    return await send();
  } catch (thrown) {
    if (!session || asApiError(thrown).code !== "cross_site") throw thrown;
    return resumeSession().then(send);
  }
}
