// Follows the event stream: keeps the newest overview, notices when it is no longer current, and reconnects.

import { type ApiError, errorOf, PREFIX, resumeSession } from "./client";
import type { Overview } from "./overview";

const SILENCE_LIMIT_MS = 7000; // The server sends an event at least every 2 s.
const RETRY_MS = 2000;

export type Connection = { state: "connecting" | "live" | "lost" } | { state: "problem"; error: ApiError };

export class Feed {
  connection: Connection = { state: "connecting" };
  overview: Overview | undefined;
  /** When the overview was last known to be current, in Unix seconds. */
  currentAt = 0;
  private source: EventSource | undefined;
  private timer = 0;
  private frame = 0;

  constructor(private readonly changed: () => void) {}

  /** A hidden tab has no stream: browsers allow six connections to a server, so six tabs would block all requests. */
  resume(): void {
    this.connect();
    this.enter({ state: "connecting" });
  }

  private connect(): void {
    this.disconnect();
    if (document.hidden) return;
    this.source = new EventSource(`${PREFIX}events`);
    this.source.addEventListener("error", () => this.lose());
    this.source.addEventListener("end", () => this.lose(0));
    this.on("ping", () => {});
    this.on("problem", (data) => this.enter({ state: "problem", error: errorOf(JSON.parse(data), "No overview") }));
    this.on("overview", (data) => this.show(data));
    this.expectEvent();
  }

  disconnect(): void {
    clearTimeout(this.timer);
    cancelAnimationFrame(this.frame);
    this.source?.close();
    this.source = undefined;
  }

  private on(type: string, handle: (data: string) => void): void {
    this.source?.addEventListener(type, (event) => {
      this.expectEvent();
      handle(event.data);
      if (this.connection.state === "live") this.currentAt = Date.now() / 1000;
    });
  }

  /** Only the newest overview of a frame is drawn: drawing each of a burst would keep the browser from showing any. */
  private show(data: string): void {
    cancelAnimationFrame(this.frame);
    this.frame = requestAnimationFrame(() => {
      this.overview = JSON.parse(data);
      this.currentAt = Date.now() / 1000;
      this.enter({ state: "live" });
    });
  }

  private expectEvent(): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.lose(), SILENCE_LIMIT_MS);
  }

  private enter(connection: Connection): void {
    cancelAnimationFrame(this.frame);
    this.connection = connection;
    this.changed();
  }

  private lose(retryMs = RETRY_MS): void {
    this.disconnect();
    this.enter({ state: "lost" });
    this.timer = setTimeout(() => {
      this.connect();
      // EventSource hides the status of a refusal. This request sees a 401, which brings up the login form.
      resumeSession().catch(() => {});
    }, retryMs);
  }
}
