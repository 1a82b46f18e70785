// A resource's constraints, as a picture and as text.

import type { Constraints } from "../../api/analysis";
import { address } from "../../app/addresses";
import { type Child, h, svg } from "../../dom/build";
import { codeBlock, detail, empty, padded } from "../../widgets/blocks";
import { BEND_LENGTH, BOX_WIDTH, type Box, type End, LANE_LENGTH, layOut, type Route } from "./layout";

const MARGIN = 12;
const RESOURCE_KINDS = ["primitive", "group", "clone", "bundle"];

const clip = (text: string, length: number) => (text.length > length ? `${text.slice(0, length - 1)}…` : text);

function boxShape({ vertex, column, x, y, height }: Box): SVGElement {
  const isResource = RESOURCE_KINDS.includes(vertex.kind);
  const parts = [
    svg("title", {}, `${vertex.kind} ${vertex.name}`),
    svg("rect", { x: x - BOX_WIDTH / 2, y: y - height / 2, width: BOX_WIDTH, height, rx: isResource ? 6 : 20 }),
    svg("text", { x, y: y - 2 }, clip(vertex.name, 16)),
    svg("text", { x, y: y + 13, class: "kind" }, vertex.kind),
  ];
  const attributes = { class: column === 0 ? "box subject" : "box", "data-key": vertex.id };
  if (!isResource || column === 0) return svg("g", attributes, parts);
  return svg("a", { ...attributes, href: address("resource", { id: vertex.name }) }, parts);
}

function arrowHead({ x, y, side }: End): SVGElement {
  return svg("path", { class: "head", d: `M${x} ${y}l${8 * side} -4v8z` });
}

/** A curve from the point `x`, `y` to the height `to`, in the direction `side`. */
function bend(x: number, y: number, to: number, side: number): string {
  const middle = x + (side * BEND_LENGTH) / 2;
  return `H${x}C${middle} ${y} ${middle} ${to} ${x + side * BEND_LENGTH} ${to}`;
}

/** Straight along the lane of the outer box, and then in a curve, or by way of its track, to the other. */
function course({ outer, inner, track }: Route): string {
  const laneEnd = outer.x + outer.side * LANE_LENGTH;
  if (track !== undefined) {
    const trackEnd = inner.x + inner.side * (LANE_LENGTH + BEND_LENGTH);
    const bends = bend(laneEnd, outer.y, track, outer.side) + bend(trackEnd, track, inner.y, outer.side);
    return `M${outer.x} ${outer.y}${bends}H${inner.x}`;
  }
  const sameColumn = inner.side === outer.side;
  const curveEnd = sameColumn ? laneEnd : inner.x + inner.side * 8;
  const pull = sameColumn ? laneEnd + outer.side * 24 : (laneEnd + curveEnd) / 2;
  return `M${outer.x} ${outer.y}H${laneEnd}C${pull} ${outer.y} ${pull} ${inner.y} ${curveEnd} ${inner.y}H${inner.x}`;
}

function edgeShape(route: Route): SVGElement {
  const { edge, outer, inner } = route;
  const optional = edge.score === "Optional";
  const label = /\d/.test(edge.score) ? `${edge.label} (${edge.score})` : `${optional ? "optional: " : ""}${edge.label}`;
  return svg(
    "g",
    { class: `edge ${edge.kind}${edge.score.startsWith("-") ? " negative" : ""}${optional ? " optional" : ""}` },
    svg("title", {}, edge.text || edge.label),
    svg("path", { d: course(route) }),
    arrowHead(edge.to === outer.box.vertex.id ? outer : inner),
    svg("text", { x: outer.x + outer.side * (LANE_LENGTH / 2 + 4), y: outer.y - 5 }, clip(label, 24)),
  );
}

/** `x` and `y` are shares of the content. An update discards its new scroller, so only a change of size centres it again. */
function centreOn(scroller: HTMLElement, x: number, y: number): void {
  scroller.scrollTo(x * scroller.scrollWidth - scroller.clientWidth / 2, y * scroller.scrollHeight - scroller.clientHeight / 2);
}

function picture({ resource, vertices, edges }: Constraints): HTMLElement {
  const { boxes, routes } = layOut(`resource:${resource}`, vertices, edges);
  const tracks = routes.flatMap(({ track }) => track ?? []);
  const left = Math.min(0, ...boxes.map(({ x }) => x)) - BOX_WIDTH / 2 - MARGIN;
  const top = Math.min(0, ...tracks, ...boxes.map(({ y, height }) => y - height / 2)) - MARGIN;
  const width = Math.max(0, ...boxes.map(({ x }) => x)) + BOX_WIDTH / 2 + MARGIN - left;
  const height = Math.max(0, ...tracks, ...boxes.map(({ y, height }) => y + height / 2)) + MARGIN - top;
  const attributes = { class: "graph", width, height, viewBox: `${left} ${top} ${width} ${height}`, role: "group" };
  const scroller = h(
    "div",
    { class: "scroller tall" },
    svg("svg", { ...attributes, "aria-label": `Constraints of ${resource}` }, routes.map(edgeShape), boxes.map(boxShape)),
  );
  new ResizeObserver(() => centreOn(scroller, -left / width, -top / height)).observe(scroller);
  return scroller;
}

export function constraintsView(constraints: Constraints): Child {
  if (constraints.edges.length === 0) return empty("No constraint concerns this resource.");
  const texts = new Set(constraints.edges.map(({ text }) => text).filter(Boolean));
  return padded(
    picture(constraints),
    detail(constraints.truncated && "There are more; only the nearest are shown."),
    texts.size > 0 && codeBlock([...texts].join("\n")),
  );
}
