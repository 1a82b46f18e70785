import { type Attributes, type Child, h, uniqueId } from "../dom/build";
import { dayAndTime } from "../format";

export type Choice = readonly [value: string, label: string];

export function select(
  name: string,
  choices: readonly Choice[],
  value: string,
  changed: (value: string) => void,
): HTMLSelectElement {
  const options = choices.map(([each, label]) => h("option", { value: each, selected: each === value }, label));
  const element: HTMLSelectElement = h("select", { name, on: { change: () => changed(element.value) } }, options);
  return element;
}

export function input(attributes: Attributes, changed: (value: string) => void = () => {}): HTMLInputElement {
  const defaults = { type: "text", autocomplete: "off", autocapitalize: "off", spellcheck: "false" };
  const element: HTMLInputElement = h("input", { ...defaults, ...attributes, on: { input: () => changed(element.value) } });
  return element;
}

/** Offers `values` while the user types, and allows others. The result must be added to the page. */
export function suggestions(control: HTMLInputElement, values: readonly string[]): HTMLElement {
  const id = uniqueId();
  control.setAttribute("list", id);
  const options = values.map((value) => h("option", { value }));
  return h("datalist", { id }, options);
}

export function field(label: Child, control: HTMLElement, help?: Child): HTMLElement {
  control.id = uniqueId();
  const helpId = `${control.id}-help`;
  if (help) control.setAttribute("aria-describedby", helpId);
  return h(
    "div",
    { class: "field" },
    h("label", { for: control.id }, label),
    control,
    help && h("div", { id: helpId, class: "detail" }, help),
  );
}

/** Names a control that has no visible label. */
export function labelled<Control extends HTMLElement>(label: string, control: Control): Control {
  control.setAttribute("aria-label", label);
  return control;
}

/** The key "/" moves the focus here. */
export function searchBox(label: string, value: string, changed: (value: string) => void): HTMLInputElement {
  return labelled(label, input({ type: "search", name: "search", value, placeholder: label, "aria-keyshortcuts": "/" }, changed));
}

/** A test whether all words of `search` occur in some texts. */
export function matcher(search: string): (...texts: (string | undefined)[]) => boolean {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return () => true;
  return (...texts) => {
    const text = texts.join(" ").toLowerCase();
    return words.every((word) => text.includes(word));
  };
}

export const choicesFrom = (values: readonly string[]) => values.map((value): Choice => [value, value]);

/** In the browser's time zone. `seconds` and what `changed` gets are Unix seconds, or empty. */
export function timePicker(name: string, seconds: string, changed: (seconds: string) => void): HTMLInputElement {
  const value = seconds && dayAndTime(Number(seconds)).replace(" ", "T");
  return input({ type: "datetime-local", step: 1, name, value }, (text) => {
    // While a year is being typed, it is before 1970.
    if (text === "" || Date.parse(text) > 0) changed(text && String(Date.parse(text) / 1000));
  });
}
