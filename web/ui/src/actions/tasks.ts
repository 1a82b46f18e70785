// Follows the actions that go on after their confirmation, such as a fencing. The overview lists them.

import type { Task } from "../api/overview";
import { type Child, h } from "../dom/build";
import { notice } from "../widgets/blocks";
import { toast } from "../widgets/toast";

/** The titles of those whose end is yet to be reported, by id. */
const followed = new Map<string, string>();
let latest: Task[] = [];

export function followTask(id: string, title: string): void {
  followed.set(id, title);
  reportEndedTasks(latest);
}

export function reportEndedTasks(tasks: Task[]): void {
  for (const { id, command, state } of latest) {
    if (state !== "running" || tasks.some((task) => task.id === id)) continue;
    toast("bad", `${command}: the result is not known`, [
      "The console's server was restarted. Check the overview and the history.",
    ]);
  }
  latest = tasks;
  for (const { id, command, state, message } of tasks) {
    const title = followed.get(id) ?? command;
    if (state === "running") followed.set(id, title);
    else if (!followed.delete(id)) continue;
    if (state === "failed") toast("bad", `${title}: failed`, [message]);
    if (state === "succeeded") toast("good", `${title}: done`);
  }
}

export function runningTasks(tasks: Task[]): Child {
  return tasks.map(({ command, state }) => state === "running" && notice("info", "", "Under way: ", h("code", {}, command)));
}
