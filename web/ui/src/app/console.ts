// The console of a user who has logged in: connects the feed, the frame and the current page.

import { reportEndedTasks } from "../actions/tasks";
import { onSessionEnd } from "../api/client";
import { Feed } from "../api/feed";
import { h } from "../dom/build";
import { focusKeeper } from "../dom/focus";
import { patch } from "../dom/patch";
import { learnGroups } from "../fold";
import { button } from "../widgets/blocks";
import { toasts } from "../widgets/toast";
import { header } from "./header";
import { askForLogin } from "./login";
import { Router } from "./router";
import { banners, statusBar } from "./status";

function focusSearchOnSlash(event: KeyboardEvent): void {
  const typing = event.target instanceof Element && event.target.closest("input, textarea, select, dialog, [role=menu]");
  const search = document.querySelector<HTMLElement>("input[type=search]");
  if (event.key !== "/" || typing || !search) return;
  event.preventDefault();
  search.focus();
}

export class Console {
  private readonly feed = new Feed(() => this.draw());
  private readonly router = new Router();
  private readonly header = h("div", { class: "masthead" });
  private readonly status = h("div", { class: "status-bar", role: "status" });
  private readonly banners = h("div", { class: "banners stack" });
  private loggedIn = true;

  constructor(private readonly user: string) {}

  start(): void {
    const skip = button("Skip to content", () => this.router.element.focus(), { class: "skip" });
    document.body.append(
      skip,
      h("header", { class: "frame" }, this.header, this.status),
      this.banners,
      this.router.element,
      toasts,
    );
    onSessionEnd(() => void this.logInAgain());
    addEventListener("keydown", focusSearchOnSlash);
    addEventListener("beforeunload", (event) => this.loggedIn && this.router.hasUnsavedInput() && event.preventDefault());
    addEventListener("hashchange", () => {
      this.router.followAddress();
      this.draw();
    });
    document.addEventListener("visibilitychange", () => this.loggedIn && this.feed.resume());
    this.feed.resume();
  }

  private draw(): void {
    const { overview, connection } = this.feed;
    const live = connection.state === "live";
    // Someone else has logged in with another tab.
    if (live && overview?.user.name !== this.user) return void this.logInAgain();
    const keepFocus = focusKeeper();
    document.body.classList.toggle("read-only", overview?.user.read_only === true);
    if (overview) learnGroups(overview.resources);
    patch(this.header, header(overview?.cluster, this.user));
    patch(this.status, statusBar(this.feed));
    patch(this.banners, banners(this.feed));
    this.router.element.classList.toggle("stale", !live);
    this.router.element.hidden = connection.state === "problem" && connection.error.code === "forbidden";
    if (overview) this.router.update(overview);
    keepFocus();
    if (overview && live) reportEndedTasks(overview.tasks);
    const alarm = overview && !document.hidden && (live ? !overview.view.quorate && "No quorum" : "Not connected");
    document.title = [alarm, this.router.title, overview?.cluster, "Systole"].filter(Boolean).join(" · ");
  }

  private async logInAgain(): Promise<void> {
    if (!this.loggedIn) return;
    this.loggedIn = false;
    this.feed.disconnect();
    const session = await askForLogin(this.user);
    if (session.user !== this.user) return location.reload(); // Another user must not see what this one could.
    this.loggedIn = true;
    this.feed.resume();
  }
}
