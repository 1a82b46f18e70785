import { type Child, h } from "../dom/build";
import { button, muted } from "./blocks";

const PAGE_SIZE = 100;

/** Shows a long list one page at a time, which keeps each update small. */
export class Pager {
  private first = 0;

  constructor(private readonly turned: () => void) {}

  rewind(): void {
    this.first = 0;
  }

  slice<Row>(rows: readonly Row[]): Row[] {
    if (this.first >= rows.length) this.first = Math.max(0, Math.ceil(rows.length / PAGE_SIZE) - 1) * PAGE_SIZE;
    return rows.slice(this.first, this.first + PAGE_SIZE);
  }

  controls(total: number): Child {
    if (total <= PAGE_SIZE) return undefined;
    return h(
      "div",
      { class: "pager" },
      muted(`${this.first + 1}–${Math.min(this.first + PAGE_SIZE, total)} of ${total.toLocaleString("en")}`),
      this.turnButton("Previous", this.first - PAGE_SIZE, total),
      this.turnButton("Next", this.first + PAGE_SIZE, total),
    );
  }

  /** At either end the button stays focusable, so that the keyboard does not lose its place. */
  private turnButton(label: string, first: number, total: number): HTMLElement {
    const possible = first >= 0 && first < total;
    return button(label, () => possible && this.turn(first), { class: "small", "aria-disabled": String(!possible) });
  }

  private turn(first: number): void {
    const scroller = document.activeElement?.closest(".panel")?.querySelector(".scroller");
    this.first = first;
    this.turned();
    scroller?.scrollTo({ top: 0 });
  }
}
