// A resource's constraints, as a picture and as text.

import type { Constraints, Edge } from "../../api/analysis";
import { address } from "../../app/addresses";
import { type Child, h, svg } from "../../dom/build";
import { codeBlock, detail, empty, padded } from "../../widgets/blocks";
import { BOX_WIDTH, type Box, LANE_LENGTH, laneY, layOut } from "./layout";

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

function arrowHead(x: number, y: number, direction: number): SVGElement {
  return svg("path", { class: "head", d: `M${x} ${y}l${-8 * direction} -4v8z` });
}

/** Runs from `box` straight along its lane, and then curves to `other`. */
function edgeShape(box: Box, lane: number, edge: Edge, other: Box): SVGElement {
  const inward = -Math.sign(box.column);
  const [startX, y] = [box.x + (inward * BOX_WIDTH) / 2, laneY(box, lane)];
  const bendX = startX + inward * LANE_LENGTH;
  const side = Math.sign(bendX - other.x);
  const [endX, endY] = [other.x + (side * BOX_WIDTH) / 2, other.y + (y - box.y) / 2];
  const pull = other.column === box.column ? bendX + inward * 30 : (bendX + endX) / 2;
  const forbids = edge.score.startsWith("-");
  return svg(
    "g",
    { class: `edge ${edge.kind}${forbids ? " negative" : ""}` },
    svg("title", {}, edge.text || edge.label),
    svg("path", { d: `M${startX} ${y}H${bendX}C${pull} ${y} ${pull} ${endY} ${endX + side * 8} ${endY}H${endX}` }),
    edge.to === box.vertex.id ? arrowHead(startX, y, -inward) : arrowHead(endX, endY, -side),
    svg("text", { x: (startX + bendX + inward * 8) / 2, y: y - 5 }, clip(edge.label, 21)),
  );
}

function picture({ resource, vertices, edges }: Constraints): HTMLElement {
  const boxes = layOut(`resource:${resource}`, vertices, edges);
  const left = Math.min(0, ...boxes.map(({ x }) => x)) - BOX_WIDTH / 2 - MARGIN;
  const top = Math.min(0, ...boxes.map(({ y, height }) => y - height / 2)) - MARGIN;
  const width = Math.max(0, ...boxes.map(({ x }) => x)) + BOX_WIDTH / 2 + MARGIN - left;
  const height = Math.max(0, ...boxes.map(({ y, height }) => y + height / 2)) + MARGIN - top;
  const lines = boxes.map((box) => box.lanes.map(({ edge, other }, lane) => edgeShape(box, lane, edge, other)));
  const attributes = { class: "graph", width, height, viewBox: `${left} ${top} ${width} ${height}`, role: "group" };
  return h(
    "div",
    { class: "scroller tall" },
    svg("svg", { ...attributes, "aria-label": `Constraints of ${resource}` }, lines, boxes.map(boxShape)),
  );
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
