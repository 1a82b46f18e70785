// A primitive's operations. Attributes that have no field are shown and kept.

import type { Values } from "../../api/configuration";
import { h } from "../../dom/build";
import { button, detail } from "../../widgets/blocks";
import { field, input, suggestions } from "../../widgets/fields";
import { icon } from "../../widgets/icons";

const COLUMNS = [
  {
    key: "name",
    label: "Operation",
    usual: ["monitor", "start", "stop", "promote", "demote", "reload", "migrate_to", "migrate_from"],
  },
  { key: "interval", label: "Interval", usual: [] },
  { key: "timeout", label: "Timeout", usual: [] },
  { key: "role", label: "Role", usual: ["Started", "Stopped", "Promoted", "Unpromoted"] },
  { key: "on-fail", label: "On failure", usual: ["restart", "ignore", "block", "stop", "demote", "standby", "fence"] },
];

export class OperationFields {
  readonly element: HTMLElement;
  private readonly rows = h("div", { class: "stack" });
  private readonly addButton = button([icon("plus"), "Add operation"], () => this.add({}).querySelector("input")?.focus(), {
    class: "small",
  });
  /** Each with the position that it had when the form was opened; empty for a new one. */
  private readonly current = new Map<Map<string, string>, string>();
  private touched = false;

  constructor(operations: Values[]) {
    this.element = h(
      "div",
      {
        class: "stack",
        on: {
          input: () => {
            this.touched = true;
          },
        },
      },
      this.rows,
      h("p", {}, this.addButton),
    );
    for (const [position, operation] of operations.entries()) this.add(operation, String(position));
  }

  get values(): Values[] {
    return [...this.current]
      .filter(([{ size }]) => size > 0)
      .map(([operation, replaces]) => ({ ...Object.fromEntries(operation), replaces }));
  }

  /** Takes an agent's advice, unless the user has edited the operations. */
  suggest(operations: Values[]): void {
    if (this.touched) return;
    this.current.clear();
    this.rows.replaceChildren();
    for (const operation of operations) this.add(operation);
  }

  private add(values: Values, position = ""): HTMLElement {
    const operation = new Map(Object.entries(values));
    const fields = COLUMNS.map(({ key, label, usual }) => {
      const changed = (text: string) => (text.trim() === "" ? operation.delete(key) : operation.set(key, text.trim()));
      const control = input({ name: `op-${key}`, value: operation.get(key) }, changed);
      return [field(label, control), usual.length > 0 && suggestions(control, usual)];
    });
    const others = [...operation]
      .filter(([name]) => !COLUMNS.some(({ key }) => key === name))
      .map(([name, value]) => `${name}=${value}`);
    const remove = () => {
      this.touched = true;
      this.current.delete(operation);
      row.remove();
      this.addButton.focus();
    };
    const removeButton = button(icon("cross"), remove, { class: "quiet square", "aria-label": "Remove operation" });
    const row = h("div", { class: "operation", role: "group" }, fields, removeButton, detail(others.join(" ")));
    this.current.set(operation, position);
    this.rows.append(row);
    return row;
  }
}
