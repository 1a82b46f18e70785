// The load balancers' virtual services and real servers.

import { drain } from "../../actions/catalog";
import type { Director, RealServer, VirtualService } from "../../api/overview";
import { resourceLink } from "../../app/addresses";
import { type Child, h } from "../../dom/build";
import { detail, muted, panel } from "../../widgets/blocks";
import { offerButton } from "../../widgets/menu";
import { badge, stateBadge } from "../../widgets/states";
import { table } from "../../widgets/table";

function endpoint({ address, port }: RealServer): string {
  if (port === 0) return address;
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}

function weight(server: RealServer): string {
  const { weight, configured_weight } = server;
  return weight === null || weight === configured_weight ? String(configured_weight) : `${weight} of ${configured_weight}`;
}

function drainButton(director: Director, server: RealServer): HTMLElement {
  const { label, run } = drain(director.resource, endpoint(server), server.state === "drained");
  return offerButton({ label, run }, { class: "small", "aria-label": `${label} ${endpoint(server)}` });
}

function pool(director: Director, service: VirtualService): HTMLElement {
  const place = director.nodes.length > 0 ? ` on ${director.nodes.join(", ")}` : ", not running";
  return h(
    "div",
    { class: "group", "data-key": `${director.resource} ${service.service}` },
    h(
      "header",
      {},
      h("h3", {}, service.service),
      muted(`${service.scheduler} · `, resourceLink(director.resource), place),
      service.panic && badge("bad", "warning", "Panic mode"),
      detail(director.note),
    ),
    table(service.servers, endpoint, [
      { title: "Real server", cell: endpoint },
      { title: "State", kind: "wide", cell: (server) => [stateBadge(server.state), " ", muted(server.reason)] },
      { title: "Forwarding", cell: (server) => server.method },
      { title: "Weight", kind: "number", cell: weight },
      { title: "Connections", kind: "number", cell: (server) => server.active_connections ?? "–" },
      { title: "Actions", kind: "tools", cell: (server) => drainButton(director, server) },
    ]),
  );
}

export function poolsPanel(directors: Director[]): Child {
  const pools = directors.flatMap((director) => director.services.map((service) => pool(director, service)));
  return pools.length > 0 && panel("Load balancer pools", undefined, pools);
}
