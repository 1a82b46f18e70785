// The form for the fencing levels of a node.

import { getSettings } from "../../api/configuration";
import type { Overview } from "../../api/overview";
import { address } from "../../app/addresses";
import { h } from "../../dom/build";
import { button } from "../../widgets/blocks";
import { icon } from "../../widgets/icons";
import { isDevice } from "../resource/labels";
import { orderedList } from "./ordered_list";
import { type Form, FormPage } from "./page";

export class LevelsPage extends FormPage {
  constructor(private readonly query: URLSearchParams) {
    super(`Fencing levels of ${query.get("node")}`, address("node", { name: query.get("node") ?? "" }));
  }

  protected async build({ resources }: Overview): Promise<Form> {
    const node = this.query.get("node") ?? "";
    const devices = resources.filter(isDevice).map(({ id }) => id);
    const levels: string[][] = [];
    const lists = h("div", { class: "fields" });
    const addLevel = (chosen: string[]) => {
      const title = `Level ${levels.push(chosen)}`;
      lists.append(
        h(
          "div",
          { class: "stack", role: "group", "aria-label": title },
          h("h3", {}, title),
          orderedList("device", [...chosen, ...devices], chosen),
        ),
      );
    };
    const before = (await getSettings()).nodes.find(({ name }) => name === node)?.levels ?? [];
    for (const level of [...before, []]) addLevel([...level]);
    return {
      about: "Levels are tried in order, until all devices of one level succeed. Empty levels are left out.",
      content: [
        lists,
        h(
          "p",
          {},
          button([icon("plus"), "Add level"], () => addLevel([]), { class: "small" }),
        ),
      ],
      action: () => ({ action: "levels", node, levels: levels.filter(({ length }) => length > 0), before }),
    };
  }
}
