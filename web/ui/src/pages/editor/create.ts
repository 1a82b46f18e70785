import { propose } from "../../actions/dialog";
import { asApiError } from "../../api/client";
import { type Agent, getAgent, getAgents } from "../../api/configuration";
import type { Overview } from "../../api/overview";
import { go } from "../../app/addresses";
import type { Page } from "../../app/page";
import { type Child, h } from "../../dom/build";
import { patch } from "../../dom/patch";
import { button, disclosure, errorNotice, muted, padded, pageHeading, panel } from "../../widgets/blocks";
import { field, input, select, suggestions } from "../../widgets/fields";
import { editorForm, readOnlyNotice, SettingsFields } from "./form";

function about({ summary, description, name }: Agent): Child {
  return description ? disclosure(summary || name, h("p", { class: "lines" }, description.trim())) : muted(summary);
}

export class CreatePage implements Page {
  readonly title: string;
  readonly element: HTMLElement;
  private readonly id = input({ name: "id", required: true });
  private readonly agent = input(
    { name: "agent", required: true },
    (name) => this.installed.includes(name) && void this.chooseAgent(),
  );
  private readonly agentNote = h("div", { "aria-live": "polite" });
  private readonly accessNote = h("div");
  private readonly settings = new SettingsFields({ description: "", parameters: {}, meta: {}, operations: [] });
  private readonly panels = h("div", { class: "stack wide-gaps", hidden: true }, this.settings.panels(true));
  private readonly container = select(
    "container",
    [
      ["", "A single resource"],
      ["clone plain", "A clone"],
      ["clone promotable", "A promotable clone"],
    ],
    "",
    () => {},
  );
  private readonly groups = h("optgroup", { label: "The last member of a group" });
  private readonly device: boolean;
  private installed: string[] = [];
  private chosenAgent = "";
  private edited = false;

  constructor(query: URLSearchParams) {
    this.device = query.get("class") === "stonith";
    this.title = this.device ? "Create fencing device" : "Create resource";
    this.container.append(this.groups);
    const identity = h(
      "div",
      { class: "fields" },
      field("Name", this.id, "Letters, digits, and . _ -"),
      field(
        "Agent",
        this.agent,
        `Type to search, such as ${this.device ? "ipmi, redfish or fence_apc" : "IPaddr2 or systemd:nginx"}`,
      ),
      !this.device && field("Runs as", this.container),
      this.settings.description,
    );
    const content = [panel("Resource", undefined, padded(identity, this.agentNote)), this.panels];
    const form = editorForm(
      content,
      () => this.review(),
      button("Cancel", () => this.leave(() => go("overview"))),
    );
    form.addEventListener("input", () => {
      this.edited = true;
    });
    this.agent.addEventListener("change", () => void this.chooseAgent());
    this.element = h("div", { class: "stack wide-gaps editor" }, pageHeading(this.title), this.accessNote, form);
    void this.listAgents();
  }

  update({ user, resources }: Overview): void {
    patch(
      this.groups,
      resources.map(({ id, kind }) => kind === "group" && h("option", { value: `group ${id}`, "data-key": id }, `In ${id}`)),
    );
    patch(this.accessNote, readOnlyNotice(user.read_only));
  }

  hasUnsavedInput(): boolean {
    return this.edited;
  }

  private async listAgents(): Promise<void> {
    try {
      this.installed = (await getAgents()).agents.filter((name) => !this.device || name.startsWith("stonith:"));
      this.element.append(suggestions(this.agent, this.installed));
    } catch (thrown) {
      patch(this.agentNote, errorNotice(asApiError(thrown)));
    }
  }

  /** As in the shell, the type alone names an agent. */
  private completeAgentName(): string {
    const typed = this.agent.value.trim();
    const candidates = this.installed.filter((name) => name.endsWith(`:${typed}`));
    this.agent.value = candidates.find((name) => name.startsWith("ocf:heartbeat:")) ?? candidates[0] ?? typed;
    return this.agent.value;
  }

  private async chooseAgent(): Promise<void> {
    const name = this.completeAgentName();
    if (name === this.chosenAgent || name === "") return;
    this.chosenAgent = name;
    patch(this.agentNote, muted("Reading the agent's metadata…"));
    try {
      const agent = await getAgent(name);
      if (name === this.chosenAgent) this.showAgent(agent, about(agent));
    } catch (thrown) {
      if (name !== this.chosenAgent) return;
      this.chosenAgent = "";
      this.showAgent(undefined, errorNotice(asApiError(thrown)));
    }
  }

  private showAgent(agent: Agent | undefined, note: Child): void {
    patch(this.agentNote, note);
    this.panels.hidden = false;
    this.settings.describe(agent);
    if (agent) this.settings.dropUnknownParameters();
    this.settings.operations.suggest(agent?.operations ?? []);
  }

  private review(): void {
    const resource = this.id.value.trim();
    const [member, value] = this.container.value.split(" ");
    const action = {
      ...(member && { [member]: value }),
      action: "create",
      resource,
      agent: this.completeAgentName(),
      ...this.settings.values,
    } as const;
    propose({
      title: `Create ${resource}`,
      verb: "Create",
      action: () => action,
      done: () => this.leave(() => go("resource", { id: resource })),
    });
  }

  private leave(navigate: () => void): void {
    this.edited = false;
    navigate();
  }
}
