// Places a resource's constraints: the resource in the middle, what it depends on to its left, the rest to its right.
// Each edge has a lane of its own on the outer of its two boxes, where its label goes, so labels never overlap.

import type { Edge, Vertex } from "../../api/analysis";

export const BOX_WIDTH = 132;
export const LANE_LENGTH = 128;
const COLUMN_WIDTH = BOX_WIDTH + LANE_LENGTH + 44;
const LANE_HEIGHT = 22;
const ROW_GAP = 14;

export interface Box {
  vertex: Vertex;
  /** 0 for the resource itself; negative on its left. */
  column: number;
  /** The centre. */
  x: number;
  y: number;
  height: number;
  lanes: { edge: Edge; other: Box }[];
  children: Box[];
}

function prerequisite(edge: Edge): string {
  return edge.kind === "order" || edge.kind === "member" ? edge.from : edge.kind === "location" ? "" : edge.to;
}

/** A breadth-first tree. A box is on the same side as its parent. */
function growTree(root: Box, boxes: Map<string, Box>, edges: Edge[]): Box[] {
  const placed = new Set([root]);
  for (const parent of placed) {
    for (const edge of edges.filter(({ from, to }) => from === parent.vertex.id || to === parent.vertex.id)) {
      const child = boxes.get(edge.from === parent.vertex.id ? edge.to : edge.from);
      if (!child || placed.has(child)) continue;
      child.column = parent.column + (Math.sign(parent.column) || (prerequisite(edge) === child.vertex.id ? -1 : 1));
      parent.children.push(child);
      placed.add(child);
    }
  }
  return [...placed];
}

function assignLanes(boxes: Map<string, Box>, edges: Edge[]): void {
  for (const edge of edges) {
    const [from, to] = [boxes.get(edge.from), boxes.get(edge.to)];
    if (!from || !to || from === to) continue;
    const [outer, other] = Math.abs(from.column) > Math.abs(to.column) ? [from, to] : [to, from];
    outer.lanes.push({ edge, other });
    outer.height = Math.max(outer.height, outer.lanes.length * LANE_HEIGHT + 8);
  }
}

function bandHeight(boxes: Box[]): number {
  return boxes.reduce((sum, box) => sum + Math.max(box.height + ROW_GAP, bandHeight(box.children)), 0);
}

function stack(boxes: Box[], centre: number): void {
  let top = centre - bandHeight(boxes) / 2;
  for (const box of boxes) {
    const band = bandHeight([box]);
    box.x = box.column * COLUMN_WIDTH;
    box.y = top + band / 2;
    stack(box.children, box.y);
    top += band;
  }
}

export function laneY(box: Box, lane: number): number {
  return box.y + (lane - (box.lanes.length - 1) / 2) * LANE_HEIGHT;
}

/** The boxes that are connected to the vertex `rootId`, which is first and at 0, 0. */
export function layOut(rootId: string, vertices: Vertex[], edges: Edge[]): Box[] {
  const boxes = new Map<string, Box>();
  for (const vertex of vertices) boxes.set(vertex.id, { vertex, column: 0, x: 0, y: 0, height: 44, lanes: [], children: [] });
  const root = boxes.get(rootId);
  if (!root) return [];
  const placed = growTree(root, boxes, edges);
  assignLanes(boxes, edges);
  for (const side of [-1, 1])
    stack(
      root.children.filter(({ column }) => column === side),
      0,
    );
  return placed;
}
