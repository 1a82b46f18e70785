import { h } from "../dom/build";

/** A text area with line numbers, which can mark the lines that error messages name. */
export class CodeEditor {
  readonly area = h("textarea", {
    name: "text",
    "aria-label": "Configuration as crm text",
    spellcheck: "false",
    autocapitalize: "off",
    wrap: "off",
    readonly: true,
    on: { input: () => this.numberLines(), scroll: () => this.gutter.scrollTo(0, this.area.scrollTop) },
  });
  private readonly gutter = h("pre", { "aria-hidden": "true" });
  readonly element = h("div", { class: "code-editor" }, this.gutter, this.area);

  numberLines(faulty: number[] = []): void {
    const numbers = this.area.value.split("\n").map((_, index) => index + 1);
    this.gutter.replaceChildren(
      h(
        "div",
        {},
        numbers.map((line) => (faulty.includes(line) ? h("mark", {}, `${line}\n`) : `${line}\n`)),
      ),
    );
    this.gutter.normalize();
    this.gutter.scrollTo(0, this.area.scrollTop);
  }

  /** Also scrolls to the first one, and puts the cursor there. */
  markErrors(messages: string[]): void {
    const faulty = messages.flatMap((message) => /^line (\d+)/.exec(message)?.[1] ?? []).map(Number);
    this.numberLines(faulty);
    const mark = this.gutter.querySelector("mark");
    if (!mark) return;
    const start = this.area.value.split("\n", Math.min(...faulty) - 1).reduce((sum, line) => sum + line.length + 1, 0);
    this.area.setSelectionRange(start, start);
    this.area.scrollTo(0, mark.offsetTop - this.area.clientHeight / 3);
  }
}
