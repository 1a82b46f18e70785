import { svg } from "../dom/build";

const CIRCLE = "M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5z";

const PATHS = {
  check: "M3 8.5l3.2 3.2L13 4.7",
  cross: "M4 4l8 8M12 4l-8 8",
  stop: "M4 4h8v8H4z",
  pause: "M5.5 3.5v9M10.5 3.5v9",
  half: `${CIRCLE}M8 2v12M8 5.5h5M8 8h6M8 10.5h5`,
  clock: `${CIRCLE}M8 4.7V8l2.2 1.5`,
  barred: `${CIRCLE}M3.7 3.7l8.6 8.6`,
  info: `${CIRCLE}M8 7.5V11M8 5v.1`,
  question: "M5.2 5.6a2.8 2.8 0 1 1 4.2 2.5C8.5 8.6 8 9 8 10M8 13v.1",
  warning: "M8 2.2l6.3 11.3H1.7zM8 6.5v3M8 11.5v.1",
  star: "M8 2l1.8 3.9 4.2.5-3.1 2.9.8 4.2L8 11.4l-3.7 2.1.8-4.2L2 6.4l4.2-.5z",
  wrench: "M10.8 2.1a3.6 3.6 0 0 0-3.7 4.9L2.3 11.8l1.9 1.9L9 8.9a3.6 3.6 0 0 0 4.9-3.7l-2.3 1.6-2.3-2.3z",
  bolt: "M9 1.8L3.5 9h4L7 14.2 12.5 7h-4z",
  arrow: "M2.5 8h11M9.5 4l4 4-4 4",
  pencil: "M2.5 13.5l.7-3L11 2.7 13.3 5l-7.8 7.8z",
  plus: "M8 3v10M3 8h10",
  more: "M3 7.6v.8M8 7.6v.8M13 7.6v.8",
  down: "M4 6l4 4 4-4",
  server: "M2.5 3h11v4h-11zM2.5 9h11v4h-11zM5 5h.1M5 11h.1",
  user: "M8 2.3a2.7 2.7 0 1 0 0 5.4a2.7 2.7 0 0 0 0-5.4zM2.8 13.7c.5-4.8 9.9-4.8 10.4 0",
  lock: "M3.5 7.2h9v6.3h-9zM5.3 7V5a2.7 2.7 0 0 1 5.4 0v2",
  pulse: "M1.5 8.5h3L6.3 3.5l3 9 1.7-4h3.5",
} as const;

export type IconName = keyof typeof PATHS;

/** Decoration: the meaning must also be in the text next to it. */
export function icon(name: IconName): SVGElement {
  return svg("svg", { class: `icon icon-${name}`, viewBox: "0 0 16 16", "aria-hidden": "true" }, svg("path", { d: PATHS[name] }));
}
