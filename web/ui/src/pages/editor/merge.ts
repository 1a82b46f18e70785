// Compares a form's values with those that it started from, and carries its edits over to a newer definition.

import type { Settings, Values } from "../../api/configuration";

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

export function changedSettings(original: Settings, edited: Settings): Partial<Settings> {
  return Object.fromEntries(Object.entries(edited).filter(([part, value]) => !same(value, original[part as keyof Settings])));
}

function mergeValues(original: Values, edited: Values, newer: Values): Values {
  const merged = { ...newer };
  for (const name of Object.keys({ ...original, ...edited })) {
    const value = edited[name];
    if (value === undefined) delete merged[name];
    else if (value !== original[name]) merged[name] = value;
  }
  return merged;
}

/** Where both changed the same value, the edit wins; the next preview shows that. */
export function mergeSettings(original: Settings, edited: Settings, newer: Settings): Settings {
  const { description = newer.description, operations = newer.operations } = changedSettings(original, edited);
  return {
    description,
    operations,
    parameters: mergeValues(original.parameters, edited.parameters, newer.parameters),
    meta: mergeValues(original.meta, edited.meta, newer.meta),
  };
}
