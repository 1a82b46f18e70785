#include "agents/ipaddr/netlink.h"

#include <fcntl.h>
#include <linux/if.h>
#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>

namespace systole::agents {
namespace {

Error system_error(const char* what, int number) {
  const Errc code = number == EEXIST          ? Errc::kExists
                    : number == EADDRNOTAVAIL ? Errc::kNotFound
                    : number == EPERM         ? Errc::kDenied
                                              : Errc::kIo;
  return {code, fmt::format("{}: {}", what, std::strerror(number))};
}

Address address_of(const nlattr* attribute, bool v6) {
  Address address{v6 ? Family::kIpv6 : Family::kIpv4};
  nla_memcpy(address.bytes.data(), attribute, static_cast<int>(address.size()));
  return address;
}

// Calls `each` for the attributes that follow `header` in a message.
template <typename Header, typename Each>
void attributes(const nlmsghdr* message, const Header* header, Each each) {
  int left = nlmsg_attrlen(message, sizeof *header);
  for (nlattr* at = nlmsg_attrdata(message, sizeof *header); nla_ok(at, left) != 0; at = nla_next(at, &left))
    each(at);
}

Link read_link(const nlmsghdr* message, const ifinfomsg* info) {
  Link link{info->ifi_index,
            "",
            (info->ifi_flags & IFF_UP) != 0,
            (info->ifi_flags & IFF_RUNNING) != 0,
            (info->ifi_flags & IFF_LOOPBACK) != 0,
            info->ifi_type == ARPHRD_ETHER,
            {}};
  int below = 0;
  bool foreign = false;
  const nlattr* kind = nullptr;
  attributes(message, info, [&](const nlattr* a) {
    if (nla_type(a) == IFLA_LINK) below = static_cast<int>(nla_get_u32(a));
    if (nla_type(a) == IFLA_LINK_NETNSID) foreign = true;
    if (nla_type(a) == IFLA_LINKINFO)
      kind = nla_find(static_cast<const nlattr*>(nla_data(a)), nla_len(a), IFLA_INFO_KIND);
    if (nla_type(a) == IFLA_IFNAME) link.name = nla_get_string(a);
    if (nla_type(a) == IFLA_ADDRESS && nla_len(a) == std::ssize(link.mac))
      std::memcpy(link.mac.data(), nla_data(a), link.mac.size());
  });
  if (kind != nullptr && nla_strcmp(kind, "macvlan") == 0) {
    link.macvlan_of = below;
    link.macvlan_of_foreign = foreign;
  }
  return link;
}

AddressEntry read_address(const nlmsghdr* message, const ifaddrmsg* info) {
  AddressEntry entry{
      static_cast<int>(info->ifa_index), {}, info->ifa_prefixlen, (info->ifa_flags & IFA_F_DADFAILED) != 0};
  entry.no_dad = (info->ifa_flags & IFA_F_NODAD) != 0;
  bool local = false;
  attributes(message, info, [&](const nlattr* a) {
    // On a point-to-point link IFA_ADDRESS is the other end's.
    if (nla_type(a) == IFA_LOCAL || (nla_type(a) == IFA_ADDRESS && !local))
      entry.address = address_of(a, info->ifa_family == AF_INET6);
    local = local || nla_type(a) == IFA_LOCAL;
  });
  return entry;
}

std::optional<Route> read_route(const nlmsghdr* message, const rtmsg* info) {
  if (info->rtm_type != RTN_UNICAST || info->rtm_table != RT_TABLE_MAIN) return std::nullopt;
  Route route{{}, info->rtm_dst_len, 0, true, 0};
  if (info->rtm_family == AF_INET6) route.destination.family = Family::kIpv6;
  attributes(message, info, [&](const nlattr* a) {
    if (nla_type(a) == RTA_DST) route.destination = address_of(a, route.destination.v6());
    if (nla_type(a) == RTA_OIF) route.link = static_cast<int>(nla_get_u32(a));
    if (nla_type(a) == RTA_PRIORITY) route.metric = nla_get_u32(a);
    if (nla_type(a) == RTA_GATEWAY || nla_type(a) == RTA_VIA) route.on_link = false;
  });
  return route;
}

// `first` and `size` are the attributes of a route, or of one of its next hops.
void add_gateway(const nlattr* first, int size, bool v6, std::vector<Address>& gateways) {
  if (const nlattr* gateway = nla_find(first, size, RTA_GATEWAY)) gateways.push_back(address_of(gateway, v6));
  if (const nlattr* other = nla_find(first, size, RTA_VIA)) {
    const auto* via = static_cast<const std::uint8_t*>(nla_data(other));  // The family, and the address.
    gateways.push_back(address_from(v6 ? Family::kIpv4 : Family::kIpv6, via + sizeof(sa_family_t)));
  }
}

std::vector<Address> read_gateways(const nlmsghdr* message, const rtmsg* info, int link) {
  std::vector<Address> gateways;
  const bool v6 = info->rtm_family == AF_INET6;
  attributes(message, info, [&](const nlattr* a) {
    if (nla_type(a) == RTA_OIF && static_cast<int>(nla_get_u32(a)) == link)
      add_gateway(nlmsg_attrdata(message, sizeof *info), nlmsg_attrlen(message, sizeof *info), v6, gateways);
    if (nla_type(a) != RTA_MULTIPATH) return;
    constexpr int kHop = sizeof(rtnexthop);
    for (int at = 0; at + kHop <= nla_len(a);) {
      const auto* hop = reinterpret_cast<const rtnexthop*>(static_cast<const char*>(nla_data(a)) + at);
      if (hop->rtnh_ifindex == link)
        add_gateway(reinterpret_cast<const nlattr*>(hop + 1), hop->rtnh_len - kHop, v6, gateways);
      at += std::max<int>(hop->rtnh_len, kHop);
    }
  });
  return gateways;
}

// One request and its answers.
class Exchange {
 public:
  template <typename Body>
  Exchange(int type, int flags, Body body) : request_(nlmsg_alloc_simple(type, flags), nlmsg_free) {
    if (!request_ || nlmsg_append(request_.get(), &body, sizeof body, NLMSG_ALIGNTO) < 0) error_ = ENOMEM;
  }

  void attribute(int type, const void* data, std::size_t size) {
    if (error_ == 0 && nla_put(request_.get(), type, static_cast<int>(size), data) < 0) error_ = EMSGSIZE;
  }

  // The attributes that `fill` adds go inside this one.
  void nested(int type, const std::function<void()>& fill) {
    if (error_ != 0) return;
    nlattr* begun = nla_nest_start(request_.get(), type);
    fill();
    if (begun == nullptr || nla_nest_end(request_.get(), begun) < 0) error_ = EMSGSIZE;
  }

  // kConflict: the kernel's table changed during a dump.
  Result<void> run(nl_sock* socket, const char* what, std::function<void(const nlmsghdr*)> read = {}) {
    const auto on_answer = [](nl_msg* answer, void* reader) -> int {
      if (const auto& call = *static_cast<decltype(read)*>(reader)) call(nlmsg_hdr(answer));
      return NL_OK;
    };
    // libnl's own codes merge several values of errno.
    const auto on_error = [](sockaddr_nl*, nlmsgerr* answer, void* error) -> int {
      *static_cast<int*>(error) = -answer->error;
      return NL_STOP;
    };
    nl_socket_modify_cb(socket, NL_CB_VALID, NL_CB_CUSTOM, on_answer, &read);
    nl_socket_modify_err_cb(socket, NL_CB_CUSTOM, on_error, &error_);
    int status = error_ == 0 ? nl_send_auto(socket, request_.get()) : -NLE_FAILURE;
    if (status >= 0) status = nl_recvmsgs_default(socket);
    if (error_ != 0) return fail(system_error(what, error_));
    if (status >= 0) return {};
    return fail(status == -NLE_DUMP_INTR ? Errc::kConflict : Errc::kIo, "{}: {}", what, nl_geterror(status));
  }

 private:
  std::unique_ptr<nl_msg, void (*)(nl_msg*)> request_;
  int error_ = 0;
};

unsigned char family_of(bool v6) { return v6 ? AF_INET6 : AF_INET; }

template <typename Entry, typename Header, typename Read>
Result<std::vector<Entry>> dump(nl_sock* socket, int type, Header header, Read read) {
  for (int attempt = 0; attempt < 10; ++attempt) {
    std::vector<Entry> found;
    const auto add = [&](const nlmsghdr* message) {
      if (const std::optional<Entry> entry = read(message, static_cast<const Header*>(nlmsg_data(message))))
        found.push_back(*entry);
    };
    const auto done = Exchange(type, NLM_F_DUMP, header).run(socket, "reading the kernel's tables", add);
    if (done) return found;
    if (done.error().code != Errc::kConflict) return fail(done.error());
  }
  return fail(Errc::kIo, "the kernel's tables keep changing while they are read");
}

ifaddrmsg address_header(const Address& address, unsigned prefix, int link) {
  return {.ifa_family = family_of(address.v6()),
          .ifa_prefixlen = static_cast<unsigned char>(prefix),
          .ifa_index = static_cast<unsigned>(link)};
}

}  // namespace

Result<void> enter_network_namespace(const std::string& name) {
  if (name.empty()) return {};
  if (name.find('/') != std::string::npos)
    return fail(Errc::kInvalidArgument, "'{}' is not a valid network namespace name", name);
  const int fd = ::open(("/run/netns/" + name).c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0)
    return fail(Errc::kNotFound, "there is no network namespace {} (parameter network_namespace)", name);
  const int problem = ::setns(fd, CLONE_NEWNET) == 0 ? 0 : errno;
  ::close(fd);
  if (problem == EINVAL)
    return fail(Errc::kNotFound, "/run/netns/{} is not a network namespace (parameter network_namespace)",
                name);
  if (problem != 0) return fail(Errc::kDenied, "entering the network namespace {} is not permitted", name);
  return {};
}

Result<Netlink> Netlink::open() {
  Netlink netlink;
  netlink.socket_.reset(nl_socket_alloc(), nl_socket_free);
  if (const int status = netlink.socket_ ? nl_connect(netlink.socket_.get(), NETLINK_ROUTE) : -NLE_NOMEM;
      status < 0)
    return fail(Errc::kIo, "opening a netlink socket: {}", nl_geterror(status));
  const timeval limit{5, 0};
  ::setsockopt(nl_socket_get_fd(netlink.socket_.get()), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  return netlink;
}

Result<std::vector<Link>> Netlink::links() {
  return dump<Link>(socket_.get(), RTM_GETLINK, ifinfomsg{}, read_link);
}

Result<std::vector<AddressEntry>> Netlink::addresses(bool v6) {
  return dump<AddressEntry>(socket_.get(), RTM_GETADDR, ifaddrmsg{.ifa_family = family_of(v6)}, read_address);
}

Result<std::vector<Route>> Netlink::routes(bool v6) {
  return dump<Route>(socket_.get(), RTM_GETROUTE, rtmsg{.rtm_family = family_of(v6)}, read_route);
}

Result<std::set<Address>> Netlink::gateways(int link) {
  std::set<Address> all;
  for (const bool v6 : {false, true}) {
    const auto read = [&](const nlmsghdr* message, const rtmsg* info) {
      // A kernel without this family answers with the routes of the other.
      if (info->rtm_family == family_of(v6)) all.insert_range(read_gateways(message, info, link));
      return std::optional<Address>();
    };
    const auto dumped = dump<Address>(socket_.get(), RTM_GETROUTE, rtmsg{.rtm_family = family_of(v6)}, read);
    if (!dumped) return fail(dumped.error());
  }
  return all;
}

Result<void> Netlink::add_address(const Address& address, const Placement& placement,
                                  const AddressOptions& options) {
  Exchange message(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL,
                   address_header(address, placement.prefix, placement.link.index));
  message.attribute(IFA_LOCAL, address.bytes.data(), address.size());
  message.attribute(IFA_ADDRESS, address.bytes.data(), address.size());
  if (placement.broadcast) message.attribute(IFA_BROADCAST, placement.broadcast->bytes.data(), 4);
  if (!placement.label.empty())
    message.attribute(IFA_LABEL, placement.label.c_str(), placement.label.size() + 1);
  const std::uint32_t flags = (options.no_prefix_route ? IFA_F_NOPREFIXROUTE : 0U) |
                              (address.v6() && options.no_dad ? IFA_F_NODAD : 0U);
  message.attribute(IFA_FLAGS, &flags, sizeof flags);
  if (options.route_metric != 0)
    message.attribute(IFA_RT_PRIORITY, &options.route_metric, sizeof options.route_metric);
  if (options.preferred_lft_s) {
    ifa_cacheinfo life{};
    life.ifa_prefered = *options.preferred_lft_s;
    life.ifa_valid = 0xffffffffU;
    message.attribute(IFA_CACHEINFO, &life, sizeof life);
  }
  return message.run(socket_.get(), "adding the address");
}

Result<void> Netlink::delete_address(const AddressEntry& entry) {
  Exchange message(RTM_DELADDR, 0, address_header(entry.address, entry.prefix, entry.link));
  message.attribute(IFA_LOCAL, entry.address.bytes.data(), entry.address.size());
  return message.run(socket_.get(), "removing the address");
}

Result<void> Netlink::set_up(int link) {
  Exchange message(RTM_NEWLINK, 0, ifinfomsg{.ifi_index = link, .ifi_flags = IFF_UP, .ifi_change = IFF_UP});
  return message.run(socket_.get(), "setting the interface up");
}

Result<void> Netlink::add_link(const std::string& name, const std::string& kind) {
  Exchange message(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, ifinfomsg{});
  message.attribute(IFLA_IFNAME, name.c_str(), name.size() + 1);
  message.nested(IFLA_LINKINFO, [&] { message.attribute(IFLA_INFO_KIND, kind.c_str(), kind.size() + 1); });
  return message.run(socket_.get(), "adding the interface");
}

Result<void> Netlink::add_macvlan(const std::string& name, int parent, const Mac& mac) {
  Exchange message(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, ifinfomsg{});
  message.attribute(IFLA_IFNAME, name.c_str(), name.size() + 1);
  message.attribute(IFLA_LINK, &parent, sizeof parent);
  message.attribute(IFLA_ADDRESS, mac.data(), mac.size());
  // In private mode the parent would not get the multicasts of another host that has this hardware address.
  const std::uint32_t mode = MACVLAN_MODE_BRIDGE;
  message.nested(IFLA_LINKINFO, [&] {
    message.attribute(IFLA_INFO_KIND, "macvlan", sizeof "macvlan");
    message.nested(IFLA_INFO_DATA, [&] { message.attribute(IFLA_MACVLAN_MODE, &mode, sizeof mode); });
  });
  return message.run(socket_.get(), "adding a macvlan interface");
}

Result<void> Netlink::delete_link(int link) {
  return Exchange(RTM_DELLINK, 0, ifinfomsg{.ifi_index = link}).run(socket_.get(), "removing the interface");
}

Result<Link> link_named(Netlink& netlink, const std::string& name) {
  const auto links = netlink.links();
  if (!links) return fail(links.error());
  const auto found = std::ranges::find(*links, name, &Link::name);
  if (found == links->end()) return fail(Errc::kNotFound, "there is no network interface {}", name);
  return *found;
}

}  // namespace systole::agents
