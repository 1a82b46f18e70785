// Which nodes are ready to take a resource over.

import type { Standby, Standbys } from "../../api/analysis";
import { nodeLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { alike } from "../../fold";
import { capitalize } from "../../format";
import { detail, empty } from "../../widgets/blocks";
import type { IconName } from "../../widgets/icons";
import { badge, type Tone } from "../../widgets/states";
import { table } from "../../widgets/table";

/** The gravest comes first, and stands for a whole group. */
const VERDICTS: [Standby["verdict"], Tone, IconName][] = [
  ["not ready", "bad", "cross"],
  ["differs", "warn", "warning"],
  ["not examined", "idle", "question"],
  ["partly examined", "idle", "half"],
  ["ready", "good", "check"],
];

function verdict(members: Standby[]): Child {
  const look = VERDICTS.find(([word]) => members.some((each) => each.verdict === word));
  return look && badge(look[1], look[2], capitalize(look[0]));
}

function problems(members: Standby[]): Child {
  return members.map(({ resource, problems: found }) =>
    found.map(({ text, remedy }) =>
      h("div", {}, members.length > 1 && `${resource}: `, text, detail(remedy && `Remedy: ${remedy}`)),
    ),
  );
}

export function standbysView({ standbys, note }: Standbys): Child {
  if (standbys.length === 0)
    return empty(note ? `${note}.` : "There is nothing to examine: it does not run, or no further node may run it.");
  return [
    table(
      alike(standbys, ({ node }) => node),
      ([{ node }]) => node,
      [
        { title: "Node", cell: ([{ node }]) => nodeLink(node) },
        { title: "Readiness", cell: verdict },
        { title: "Found", kind: "wide", cell: problems },
      ],
    ),
    note && h("p", { class: "footnote" }, `${note}.`),
  ];
}
