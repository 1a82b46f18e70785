// Where the consoles of the other nodes are, judged by the address at which this one was opened.

import type { Overview } from "../api/overview";
import { type Child, h } from "../dom/build";

const DEFAULT_PORT = 7630;
const MOST_LINKS = 8;

const asHost = (address: string) => (address.includes(":") ? `[${address}]` : address);

/** The same network if this console was opened by a node's address, and the same domain if by its name. */
function hostOf(node: string, { view, links }: Overview): string {
  const { hostname } = location;
  const link = links.find(({ peer, local }) => peer === node && asHost(local) === hostname);
  if (link) return asHost(link.remote);
  const own = view.node.toLowerCase();
  return hostname.startsWith(`${own}.`) ? node + hostname.slice(own.length) : node;
}

function consoleLink(label: string, host: string, port: string): HTMLElement {
  return h("a", { href: `${location.protocol}//${host}${port && `:${port}`}/${location.hash}` }, label);
}

export function otherConsoles(overview: Overview | undefined): Child {
  const others = overview ? [...overview.view.members, ...overview.view.absent].filter((name) => name !== overview.view.node) : [];
  if (!overview || !others[0]) return undefined;
  if (/^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname)) {
    const port = String(Number(location.port || DEFAULT_PORT) + 1);
    const tunnel = h("code", {}, `ssh -L ${port}:127.0.0.1:${DEFAULT_PORT} ${others[0]}`);
    const link = consoleLink(`the console of ${others[0]}`, "localhost", port);
    return h("p", {}, "If this node is down, open a tunnel to another one, as with ", tunnel, ", and then ", link, ".");
  }
  const links = others.slice(0, MOST_LINKS).map((name) => consoleLink(name, hostOf(name, overview), location.port));
  return h(
    "p",
    {},
    "If this node is down, open the console on another node: ",
    links.map((link, index) => [index > 0 && ", ", link]),
  );
}
