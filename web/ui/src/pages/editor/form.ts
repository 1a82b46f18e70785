// What the forms to create and to edit a resource share.

import type { Agent, Inherited, Settings } from "../../api/configuration";
import { type Child, h } from "../../dom/build";
import { notice, padded, panel } from "../../widgets/blocks";
import { field, input } from "../../widgets/fields";
import { AttributeFields } from "./attributes";
import { OperationFields } from "./operations";

// Agents call few parameters required. These are shown first too, in this order, because most uses need them.
const OF_DEVICES = [
  ...[
    "ip",
    "ipaddr",
    "hostname",
    "username",
    "userid",
    "password",
    "passwd",
    "community",
    "ssl_ca_file",
    "ssl_pin",
    "ssl_insecure",
  ],
  ...["lanplus", "devices", "hostlist", "pcmk_host_list", "pcmk_host_map"],
];
const OF_SERVICES = ["command", "arguments", "user", "cidr_netmask", "config", "configfile"];

export class SettingsFields {
  readonly description: HTMLElement;
  readonly operations: OperationFields;
  private readonly parameters: AttributeFields;
  private readonly meta: AttributeFields;
  private readonly untouched: Settings;
  private readonly deviceNote = h(
    "p",
    { class: "muted", hidden: true },
    "A fencing device needs no monitor: the cluster checks it regularly.",
  );
  private descriptionText: string;

  constructor(settings: Settings, inherited: Inherited = {}) {
    this.descriptionText = settings.description;
    this.description = field(
      "Description",
      input({ name: "description", value: settings.description }, (text) => {
        this.descriptionText = text.trim();
      }),
    );
    this.parameters = new AttributeFields("parameter", settings.parameters, new Map(Object.entries(inherited)));
    this.meta = new AttributeFields("meta attribute", settings.meta);
    this.operations = new OperationFields(settings.operations);
    this.untouched = this.values;
  }

  get values(): Settings {
    return {
      description: this.descriptionText,
      parameters: this.parameters.values,
      meta: this.meta.values,
      operations: this.operations.values,
    };
  }

  /** The parts that the user has edited. */
  get changed(): Partial<Settings> {
    const differs = ([part, value]: [string, unknown]) =>
      JSON.stringify(value) !== JSON.stringify(this.untouched[part as keyof Settings]);
    return Object.fromEntries(Object.entries(this.values).filter(differs));
  }

  describe(agent: Pick<Agent, "name" | "parameters" | "meta"> | undefined): void {
    const device = agent?.name.startsWith("stonith:") === true;
    this.deviceNote.hidden = !device;
    this.parameters.describe(agent?.parameters ?? [], device ? OF_DEVICES : OF_SERVICES);
    this.meta.describe(agent?.meta ?? [], agent?.name && !device ? ["health-check"] : []);
  }

  /** After another agent was chosen: only the parameters that it has too are kept. */
  dropUnknownParameters(): void {
    this.parameters.dropUnknown();
  }

  panels(withOperations: boolean): Child {
    return [
      panel("Parameters", undefined, padded(this.parameters.element)),
      withOperations && panel("Operations", undefined, padded(this.deviceNote, this.operations.element)),
      panel("Meta attributes", undefined, padded(this.meta.element)),
    ];
  }
}

/** A form that ends in a preview. Ctrl+Enter submits it from a text area too. */
export function editorForm(content: Child, review: () => void, cancelButton: HTMLElement): HTMLFormElement {
  const submit = (event: Event) => {
    event.preventDefault();
    review();
  };
  const keydown = (event: KeyboardEvent) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && form.requestSubmit();
  const buttons = h("div", { class: "form-buttons" }, h("button", { class: "primary" }, "Preview"), cancelButton);
  const form: HTMLFormElement = h("form", { class: "stack wide-gaps", on: { submit, keydown } }, content, buttons);
  return form;
}

export function readOnlyNotice(readOnly: boolean): Child {
  return readOnly && notice("info", "", "Your account is read-only: the cluster will refuse changes.");
}
