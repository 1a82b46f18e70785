// Differences between texts, line by line.

import { h } from "../dom/build";

type Line = [sign: " " | "-" | "+", text: string];

const linesOf = (text: string) => (text === "" ? [] : text.replace(/\n$/, "").split("\n"));

/** Correct and linear in time, but not always the shortest difference. */
function compare(before: string[], after: string[]): Line[] {
  const lastInAfter = new Map(after.map((text, index) => [text, index]));
  const lastInBefore = new Map(before.map((text, index) => [text, index]));
  const lines: Line[] = [];
  let next = 0;
  const addWhile = (condition: (text: string) => boolean) => {
    for (let text = after[next]; text !== undefined && condition(text); text = after[++next]) lines.push(["+", text]);
  };
  before.forEach((text, index) => {
    if ((lastInAfter.get(text) ?? -1) >= next) addWhile((added) => (lastInBefore.get(added) ?? -1) < index);
    const kept = after[next] === text;
    lines.push([kept ? " " : "-", text]);
    if (kept) next++;
  });
  addWhile(() => true);
  return lines;
}

const TAGS = { " ": "span", "-": "del", "+": "ins" } as const;

export function difference(before: string, after: string): HTMLElement {
  const lines = compare(linesOf(before), linesOf(after)).map(([sign, text]) => h(TAGS[sign], {}, `${sign} ${text}\n`));
  return h("pre", { class: "difference" }, lines);
}
