// Places a resource's constraints: the resource in the middle, what it depends on to its left, the rest to its right.
// Each edge has a lane of its own beside the outer of its two boxes, where its label goes, so labels never overlap.
// An edge that crosses other columns does so on a track that is clear of their boxes.

import type { Edge, Vertex } from "../../api/analysis";

export const BOX_WIDTH = 132;
export const LANE_LENGTH = 136;
export const BEND_LENGTH = 44;
const COLUMN_WIDTH = BOX_WIDTH + LANE_LENGTH + BEND_LENGTH;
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
  children: Box[];
}

/** Where an edge meets a box. `side` is -1 for the left one and 1 for the right one. */
export interface End {
  box: Box;
  side: number;
  x: number;
  y: number;
}

export interface Route {
  edge: Edge;
  outer: End;
  inner: End;
  /** The y at which it crosses the columns between its ends, if there are any. */
  track?: number;
}

function prerequisite(edge: Edge): string | undefined {
  if (edge.kind === "location") return undefined;
  return edge.kind === "order" || edge.kind === "member" ? edge.from : edge.to;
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

function routeOf(edge: Edge, placed: Box[]): Route[] {
  const [from, to] = [edge.from, edge.to].map((id) => placed.find(({ vertex }) => vertex.id === id));
  if (!from || !to || from === to) return [];
  const [outer, inner] = Math.abs(from.column) > Math.abs(to.column) ? [from, to] : [to, from];
  const inward = -Math.sign(outer.column);
  const end = (box: Box, side: number) => ({ box, side, x: 0, y: 0 });
  return [{ edge, outer: end(outer, inward), inner: end(inner, inner.column === outer.column ? inward : -inward) }];
}

/** The ends on one side of a box, each with the box that its edge leads to. */
function endsAt(box: Box, side: number, routes: Route[]): { end: End; other: Box }[] {
  const ends = routes.flatMap(({ outer, inner }) => [
    { end: outer, other: inner.box },
    { end: inner, other: outer.box },
  ]);
  return ends.filter(({ end }) => end.box === box && end.side === side);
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

function spreadEnds(box: Box, side: number, routes: Route[]): void {
  const ends = endsAt(box, side, routes).sort((a, b) => a.other.y - b.other.y);
  const step = Math.min(LANE_HEIGHT, (box.height - 8) / ends.length);
  ends.forEach(({ end }, index) => {
    end.x = box.x + (side * BOX_WIDTH) / 2;
    end.y = box.y + (index - (ends.length - 1) / 2) * step;
  });
}

/** The free y nearest to the middle of the edge: beside a box that is in its way, and on no other track. */
function freeTrack({ outer, inner }: Route, boxes: Box[], taken: number[]): number | undefined {
  const crossed = boxes.filter(({ column }) => (column - outer.box.column) * (column - inner.box.column) < 0);
  const clearance = ROW_GAP / 2;
  const middle = (outer.y + inner.y) / 2;
  const isFree = (track: number) =>
    crossed.every(({ y, height }) => Math.abs(track - y) > height / 2 + clearance - 1) &&
    taken.every((other) => Math.abs(track - other) > clearance - 1);
  const distances = Array.from({ length: 2 * taken.length + 1 }, (_, index) => (index + 1) * clearance);
  return crossed
    .flatMap(({ y, height }) => distances.flatMap((distance) => [y - height / 2 - distance, y + height / 2 + distance]))
    .sort((a, b) => Math.abs(a - middle) - Math.abs(b - middle))
    .find(isFree);
}

/** What is connected to the vertex `rootId`, whose centre is at 0, 0. */
export function layOut(rootId: string, vertices: Vertex[], edges: Edge[]): { boxes: Box[]; routes: Route[] } {
  const all = new Map<string, Box>();
  for (const vertex of vertices) all.set(vertex.id, { vertex, column: 0, x: 0, y: 0, height: 44, children: [] });
  const root = all.get(rootId);
  if (!root) return { boxes: [], routes: [] };
  const boxes = growTree(root, all, edges);
  const routes = edges.flatMap((edge) => routeOf(edge, boxes));
  for (const box of boxes) {
    const room = (side: number) => endsAt(box, side, routes).length * (side * box.column < 0 ? LANE_HEIGHT : LANE_HEIGHT / 2);
    box.height = Math.max(box.height, room(-1) + 8, room(1) + 8);
  }
  for (const side of [-1, 1])
    stack(
      root.children.filter(({ column }) => column === side),
      0,
    );
  for (const box of boxes) for (const side of [-1, 1]) spreadEnds(box, side, routes);
  const tracks: number[] = [];
  for (const route of routes) {
    route.track = freeTrack(route, boxes, tracks);
    if (route.track !== undefined) tracks.push(route.track);
  }
  return { boxes, routes };
}
