import { type ApiError, asApiError } from "../api/client";
import { type Child, h } from "../dom/build";
import { patch } from "../dom/patch";
import { button, empty, errorNotice, padded } from "./blocks";

const PAUSE_MS = 1000;

/** Fetches data and shows it, or its error. Asks for one answer at a time, and keeps the last one on show meanwhile. */
export class Loader<Data> {
  readonly element = h("div", { class: "loader" });
  private data: Data | undefined;
  private error: ApiError | undefined;
  private version: string | undefined;
  private busy = false;
  private wanted = false;
  private timer = 0;

  constructor(
    private readonly fetch: () => Promise<Data>,
    private readonly view: (data: Data) => Child,
    private readonly waiting = "Loading…",
  ) {
    this.draw();
  }

  /** Loads when the cluster has changed; after the first time with a pause, so that a busy cluster causes few requests. */
  follow(version: string): void {
    if (version === this.version && !this.error) return;
    if (this.version === undefined) this.load();
    else this.timer ||= setTimeout(() => this.element.isConnected && this.load(), PAUSE_MS);
    this.version = version;
  }

  load(): void {
    clearTimeout(this.timer);
    this.timer = 0;
    this.wanted = true;
    if (!this.busy) void this.run();
  }

  draw(): void {
    const retry = h(
      "p",
      {},
      button("Try again", () => this.load(), { class: "small" }),
    );
    patch(
      this.element,
      this.error && padded(errorNotice(this.error, retry)),
      h(
        "div",
        { "data-key": "data", class: this.error && "stale" },
        this.data === undefined ? !this.error && empty(this.waiting) : this.view(this.data),
      ),
    );
  }

  private async run(): Promise<void> {
    this.setBusy(true);
    while (this.wanted) {
      this.wanted = false;
      try {
        this.data = await this.fetch();
        this.error = undefined;
      } catch (thrown) {
        this.error = asApiError(thrown);
      }
      this.draw();
    }
    this.setBusy(false);
  }

  private setBusy(busy: boolean): void {
    this.busy = busy;
    this.element.ariaBusy = String(busy);
  }
}
