#include "agents/ipaddr/watch.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <thread>

#include "agents/ipaddr/netlink.h"
#include "agents/ipaddr/packet.h"
#include "base/os/addresses.h"
#include "base/os/fd.h"
#include "base/text.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::agents {
namespace {

constexpr std::int64_t kRoundMs = 200, kSlowProbeMs = 2000, kEagerSilenceMs = 1000, kBetweenLooksMs = 10;

using Ended = std::vector<std::string>;

// "ADDRESS /NAME=VALUE/NAME=VALUE". The names of interfaces and of namespaces have no slash.
class Subject {
 public:
  explicit Subject(std::string_view text) : text_(text) {}

  const std::string& text() const { return text_; }
  Result<Address> ip() const { return parse_address(text_.substr(0, text_.find(' '))); }
  std::string field(std::string_view name) const {
    const std::size_t at = text_.find(fmt::format("/{}=", name));
    if (at == std::string::npos) return "";
    const std::size_t begin = at + name.size() + 2;
    return text_.substr(begin, text_.find('/', begin) - begin);
  }
  std::int64_t number(std::string_view name) const { return leading_number<std::int64_t>(field(name)); }

 private:
  std::string text_;
};

void print_subject(const Address& ip, const std::string& network_namespace, const std::string& fields) {
  if (std::getenv(lrmd::kWatchVariable) == nullptr) return;
  fmt::print("{} /namespace={}{}\n", to_string(ip), network_namespace, fields);
  std::fflush(stdout);  // Before a fork.
}

void sleep_ms(std::int64_t time) { std::this_thread::sleep_for(std::chrono::milliseconds(time)); }

// Calls `open` in that network namespace, and returns to this one. Sockets stay where they were opened.
template <typename Open>
auto in_namespace(const std::string& name, Open open) -> decltype(open()) {
  if (name.empty()) return open();
  const Fd home(::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC));
  if (const auto entered = enter_network_namespace(name); !entered) return fail(entered.error());
  auto opened = open();
  if (::setns(home.get(), CLONE_NEWNET) != 0) std::abort();  // All else would be judged in the wrong place.
  return opened;
}

// --- Addresses that are set -------------------------------------------------------------------------------

struct HeldInNamespace {
  NetworkWatch events;
  Netlink netlink;
  std::vector<std::pair<std::string, HeldAddress>> addresses;  // With their subjects.
};

Result<HeldInNamespace> listen_to_kernel() {
  NetworkWatch events;
  if (const auto opened = events.open({.links = true, .addresses = true}); !opened)
    return fail(Errc::kIo, "listening to the kernel's changes of addresses: {}", opened.error().message);
  return Netlink::open().transform(
      [&](Netlink netlink) { return HeldInNamespace{std::move(events), netlink, {}}; });
}

Result<void> find_deleted(HeldInNamespace& place, Ended& ended) {
  place.events.clear();
  const auto v4 = place.netlink.addresses(false), v6 = place.netlink.addresses(true);
  if (!v4 || !v6) return fail((v4 ? v6 : v4).error());
  const auto links = place.netlink.links();
  if (!links) return fail(links.error());
  for (const auto& [subject, held] : place.addresses) {
    const auto is_it = [&held = held](const AddressEntry& e) {
      return e.link == held.link && e.address == held.ip;
    };
    // A link loses its IPv6 addresses when it is set down. A start at once would only set it up again.
    const auto link = std::ranges::find(*links, held.link, &Link::index);
    if (std::ranges::none_of(held.ip.v6() ? *v6 : *v4, is_it) && (link == links->end() || link->up))
      ended.push_back(subject);
  }
  return {};
}

Result<Ended> wait_for_deletion(const std::vector<Subject>& subjects) {
  Ended ended;
  std::map<std::string, HeldInNamespace> places;
  std::vector<pollfd> events;
  for (const Subject& subject : subjects) {
    const HeldAddress held{*subject.ip(), static_cast<int>(subject.number("link")),
                           subject.field("namespace")};
    if (!places.contains(held.network_namespace)) {
      auto place = in_namespace(held.network_namespace, listen_to_kernel);
      if (!place && place.error().code == Errc::kNotFound) return Ended{subject.text()};
      if (!place) return fail(place.error());
      events.push_back({place->events.descriptor(), POLLIN, 0});
      places.emplace(held.network_namespace, std::move(*place));
    }
    places.at(held.network_namespace).addresses.emplace_back(subject.text(), held);
  }
  while (true) {
    for (auto& [name, place] : places)
      if (const auto looked = find_deleted(place, ended); !looked) return fail(looked.error());
    if (!ended.empty()) return ended;
    sleep_ms(kBetweenLooksMs);
    ::poll(events.data(), events.size(), -1);
  }
}

// --- Obstacles --------------------------------------------------------------------------------------------

struct Waiting {
  std::string subject;
  Obstacle obstacle;
  std::int64_t steady_ms = 0;
  std::optional<std::int64_t> gone_since;
  std::int64_t next_look = 0;
};

Waiting waiting_for(const Subject& subject) {
  return {
      subject.text(),
      {.wish = {*subject.ip(), subject.field("nic"), number_from<unsigned>(subject.field("prefix")), "", ""},
       .network_namespace = subject.field("namespace"),
       .needs_carrier = subject.number("carrier") != 0,
       .holder = parse_mac_digits(subject.field("holder")),
       .answer_ms = static_cast<unsigned>(subject.number("answer")),
       .eager_until_ms = subject.number("eager")},
      subject.number("steady")};
}

// One look at some obstacles. They share the kernel's tables, the sockets, and the wait for answers.
class Round {
 public:
  void examine(Waiting& waiting) {
    const Obstacle& obstacle = waiting.obstacle;
    const auto link = usable_link(obstacle);
    if (!link || (obstacle.holder && !ask(waiting, *link)))
      waiting.gone_since.reset();
    else if (!waiting.gone_since)
      waiting.gone_since = monotonic_ms();
  }

  void await_answers() {
    if (wires_.empty()) return sleep_ms(kRoundMs);
    for (const std::int64_t end = monotonic_ms() + answer_ms_; monotonic_ms() < end;) {
      sleep_ms(kBetweenLooksMs);
      for (auto& [where, wire] : wires_) read_answers(wire, end);
    }
  }

 private:
  struct Tables {
    std::vector<Link> links;
    std::optional<std::vector<Route>> routes[2];  // Of IPv4 and IPv6, once they are needed.
  };
  struct Wire {
    PacketSocket socket;
    Mac own;
    std::vector<Waiting*> asking;
  };

  std::optional<Link> usable_link(const Obstacle& obstacle) {
    const auto open = [&] { return in_namespace(obstacle.network_namespace, Netlink::open); };
    const auto [found, is_new] = tables_.try_emplace(obstacle.network_namespace);
    Tables& tables = found->second;
    if (is_new) tables.links = open().and_then(&Netlink::links).value_or(std::vector<Link>());
    auto& routes = tables.routes[obstacle.wish.ip.v6() ? 1 : 0];
    if (obstacle.wish.nic.empty() && !routes)
      routes = open()
                   .and_then([&](Netlink netlink) { return netlink.routes(obstacle.wish.ip.v6()); })
                   .value_or(std::vector<Route>());
    const std::vector<Route> none;
    const auto placement = place(obstacle.wish, tables.links, routes ? *routes : none);
    if (!placement || (obstacle.needs_carrier && !placement->link.carrier)) return std::nullopt;
    return placement->link;
  }

  bool ask(Waiting& waiting, const Link& link) {
    const Obstacle& obstacle = waiting.obstacle;
    const std::tuple where(obstacle.network_namespace, link.index, obstacle.wish.ip.v6());
    if (!wires_.contains(where)) {
      auto socket = in_namespace(obstacle.network_namespace,
                                 [&] { return PacketSocket::open(link, obstacle.wish.ip.v6()); });
      if (!socket) return false;
      if (obstacle.wish.ip.v6()) socket->receive_only_icmpv6();
      wires_.emplace(where, Wire{std::move(*socket), link.mac, {}});
    }
    Wire& wire = wires_.at(where);
    wire.asking.push_back(&waiting);
    answer_ms_ = std::max<std::int64_t>(answer_ms_, obstacle.answer_ms);
    return ask_for_holder(wire.socket, obstacle.wish.ip, link, obstacle.holder).has_value();
  }

  static void read_answers(Wire& wire, std::int64_t end) {
    while (const auto frame = wire.socket.receive(0)) {
      for (Waiting* waiting : wire.asking)
        if (claimed_by_other(*frame, waiting->obstacle.wish.ip, wire.own) == waiting->obstacle.holder)
          waiting->gone_since.reset();
      if (monotonic_ms() > end + kRoundMs) return;  // The frames never end.
    }
  }

  std::map<std::string, Tables> tables_;                      // By namespace.
  std::map<std::tuple<std::string, int, bool>, Wire> wires_;  // By namespace, link and family.
  std::int64_t answer_ms_ = kRoundMs;
};

// A conflict can last for days, so its probes are frequent only while its end is likely or must be confirmed.
bool is_eager(const Waiting& waiting, std::int64_t now) {
  return !waiting.obstacle.holder || now < waiting.obstacle.eager_until_ms ||
         (waiting.gone_since && now - *waiting.gone_since < kEagerSilenceMs);
}

Ended wait_for_obstacles(const std::vector<Subject>& subjects) {
  std::vector<Waiting> all;
  std::ranges::transform(subjects, std::back_inserter(all), waiting_for);
  Ended ended;
  while (ended.empty()) {
    Round round;
    std::vector<Waiting*> due;
    const std::int64_t began = monotonic_ms();
    for (Waiting& waiting : all)
      if (waiting.next_look <= began) round.examine(*due.emplace_back(&waiting));
    round.await_answers();
    const std::int64_t now = monotonic_ms();
    for (Waiting* waiting : due) {
      if (waiting->gone_since && now - *waiting->gone_since >= waiting->steady_ms)
        ended.push_back(waiting->subject);
      waiting->next_look = is_eager(*waiting, now) ? now : now + kSlowProbeMs;
    }
  }
  return ended;
}

}  // namespace

std::int64_t monotonic_ms() {
  return std::chrono::steady_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
}

void offer_watch(const HeldAddress& held) {
  print_subject(held.ip, held.network_namespace, fmt::format("/link={}", held.link));
}

void offer_watch(const Obstacle& obstacle) {
  const Wish& wish = obstacle.wish;
  if (wish.nic.find_first_of("/\t\n") != std::string::npos) return;  // There will never be such an interface.
  std::string fields = fmt::format("/nic={}/carrier={:d}", wish.nic, obstacle.needs_carrier);
  if (wish.prefix) fields += fmt::format("/prefix={}", *wish.prefix);
  if (obstacle.holder)
    fields += fmt::format("/holder={}/answer={}/eager={}", to_string(*obstacle.holder), obstacle.answer_ms,
                          obstacle.eager_until_ms);
  print_subject(wish.ip, obstacle.network_namespace, fields);
}

Result<std::vector<std::string>> watch(std::span<char*> texts) {
  const std::vector<Subject> subjects(texts.begin(), texts.end());
  const auto is_held = [](const Subject& subject) { return !subject.field("link").empty(); };
  for (const Subject& subject : subjects)
    if (!subject.ip() || is_held(subject) != is_held(subjects.front()) ||
        (!is_held(subject) && subject.field("steady").empty()))
      return fail(Errc::kInvalidArgument, "'{}' cannot be watched: only systoled uses this action",
                  subject.text());
  return is_held(subjects.front()) ? wait_for_deletion(subjects) : wait_for_obstacles(subjects);
}

}  // namespace systole::agents
