import { h } from "../../dom/build";
import { patch } from "../../dom/patch";
import { button } from "../../widgets/blocks";
import { labelled, select } from "../../widgets/fields";

/** Lets the user pick names from `candidates` and order them. It edits `chosen` in place. */
export function orderedList(noun: string, candidates: string[], chosen: string[]): HTMLElement {
  const items = h("ol", { class: "stack" });
  const adder = labelled(
    `Add a ${noun}`,
    select(noun, [], "", (name) => place(name, chosen.length)),
  );
  const entry = (name: string, index: number) =>
    h(
      "li",
      { "data-key": name },
      h(
        "div",
        { class: "tools" },
        h("strong", {}, name),
        button("Remove", () => place(name), { class: "small", "aria-label": `Remove ${name}` }),
        index > 0 && button("Move up", () => place(name, index - 1), { class: "small", "aria-label": `Move ${name} up` }),
      ),
    );
  const draw = () => {
    patch(items, chosen.map(entry));
    const rest = [...new Set(candidates)].filter((name) => !chosen.includes(name));
    adder.replaceChildren(new Option(`Add a ${noun}…`, ""), ...rest.map((name) => new Option(name)));
  };
  function place(name: string, index?: number): void {
    if (chosen.includes(name)) chosen.splice(chosen.indexOf(name), 1);
    if (index !== undefined) chosen.splice(index, 0, name);
    draw();
  }
  draw();
  return h("div", { class: "stack" }, items, h("div", {}, adder));
}
