// Where an address goes: which link, with which prefix, broadcast and label, from the resource's parameters
// and this host's links and routes. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agents/ipaddr/address.h"

namespace systole::agents {

struct Link {
  int index = 0;
  std::string name;
  bool up = false;       // Administratively.
  bool carrier = false;  // Something is at the other end.
  bool loopback = false;
  bool ethernet = false;
  Mac mac{};
  int macvlan_of = 0;               // For a macvlan, the index of the link below it.
  bool macvlan_of_foreign = false;  // That link is in another network namespace, as in a container.
};

// Whether `link` is what a macvlan becomes that is made on `parent`. Macvlans do not nest: if the parent is
// one itself, the kernel puts the new one beside it.
bool is_macvlan_on(const Link& link, const Link& parent);

struct AddressEntry {
  int link = 0;
  Address address;
  unsigned prefix = 0;
  bool dad_failed = false;
  bool no_dad = false;  // Every IPv6 address of the agent has this flag, and none that the kernel makes.
};

struct Route {
  Address destination;  // Zero with prefix 0: the default route.
  unsigned prefix = 0;
  int link = 0;
  bool on_link = false;  // No gateway: hosts of `destination` answer here.
  unsigned metric = 0;
};

// The resource's parameters, parsed.
struct Wish {
  Address ip;
  std::string nic;  // Empty: found by the routes.
  std::optional<unsigned> prefix;
  std::string broadcast;  // An address, "+" or empty (computed), "-" (none).
  std::string label;      // iflabel, without the link's name.
  std::string whole_label = {};  // The parameter label.
};

struct Placement {
  Link link;
  unsigned prefix = 0;
  std::optional<Address> broadcast;
  std::string label;  // "eth0:web"; empty: none.
};

// Errors: kNotFound where no link fits, naming what was looked for; kInvalidArgument for what can never fit.
// What is wrong on every host is told first, so that a host without the link can check the parameters.
Result<Placement> place(const Wish& wish, const std::vector<Link>& links, const std::vector<Route>& routes);

}  // namespace systole::agents
