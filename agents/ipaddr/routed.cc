#include "agents/ipaddr/routed.h"

namespace systole::agents {
namespace {

constexpr const char* kWithdrawnLink = "withdrawn0";

// FRR 8 goes on announcing an address as long as another interface has it with the same prefix.
unsigned withdrawn_prefix(const Address& address) { return address.bits() - 1; }

// An ifb interface that nothing is redirected to behaves like a dummy, which some kernels lack.
Result<Link> provide_dummy(Netlink& netlink, const std::string& name) {
  auto link = link_named(netlink, name);
  if (!link && link.error().code == Errc::kNotFound) {
    auto added = netlink.add_link(name, "dummy");
    if (!added && added.error().code == Errc::kIo && netlink.add_link(name, "ifb")) added = {};
    link = link_named(netlink, name);  // The start of another address may have been quicker.
    if (!link && !added)
      return fail(added.error().code, "the dummy interface {} could not be created: {}", name,
                  added.error().message);
  }
  if (!link || link->up) return link;
  return netlink.set_up(link->index).and_then([&] { return link; });
}

}  // namespace

Result<void> provide_routed_link(Netlink& netlink) {
  return provide_dummy(netlink, kRoutedLink).transform([](const Link&) {});
}

Result<void> hold_unannounced(Netlink& netlink, const Address& address) {
  const auto link = provide_dummy(netlink, kWithdrawnLink);
  if (!link) return fail(link.error());
  auto added = netlink.add_address(address, {*link, withdrawn_prefix(address), std::nullopt, ""},
                                   {.no_prefix_route = true, .no_dad = true});
  return added || added.error().code == Errc::kExists ? Result<void>() : added;
}

Result<void> drop_unannounced(Netlink& netlink, const Address& address) {
  auto dropped = link_named(netlink, kWithdrawnLink).and_then([&](const Link& link) {
    return netlink.delete_address(
        {.link = link.index, .address = address, .prefix = withdrawn_prefix(address)});
  });
  return dropped || dropped.error().code == Errc::kNotFound ? Result<void>() : dropped;
}

}  // namespace systole::agents
