// Tables of records. On a narrow screen each row becomes a block with labelled values.

import { type Child, h } from "../dom/build";
import { empty } from "./blocks";

export interface Column<Row> {
  title: string;
  cell: (row: Row) => Child;
  /** `number` is aligned right; `tools` holds buttons and has no visible title; `wide` takes the spare width. */
  kind?: "number" | "tools" | "wide";
}

const MOST_ROWS = 500;

export function table<Row>(rows: readonly Row[], key: (row: Row) => string, columns: Column<Row>[]): HTMLElement {
  const heading = ({ title, kind }: Column<Row>) =>
    h("th", { scope: "col", class: kind }, h("span", { class: kind === "tools" && "unseen" }, title));
  const line = (row: Row) =>
    h(
      "tr",
      { "data-key": key(row) },
      columns.map(({ title, kind, cell }) => h("td", { class: kind, "data-label": title }, h("div", {}, cell(row)))),
    );
  return h(
    "div",
    { class: "scroller" },
    h(
      "table",
      { class: "records" },
      h("thead", {}, h("tr", {}, columns.map(heading))),
      h("tbody", {}, rows.slice(0, MOST_ROWS).map(line)),
    ),
    rows.length > MOST_ROWS && empty(`The first ${MOST_ROWS} of ${rows.length} rows are shown.`),
  );
}
