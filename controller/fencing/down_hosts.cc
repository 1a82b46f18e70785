#include "controller/fencing/down_hosts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.h"

namespace systole::controller {
namespace {

constexpr Milliseconds kLookInterval{250};

// Empty for a host that this Corosync has never seen. See cmap_keys(7).
std::string member_key(const membership::EngineKeys& keys, NodeId host, const char* name) {
  const auto found = keys.settings.find(fmt::format("runtime.members.{}.{}", raw(host), name));
  return found == keys.settings.end() ? "" : found->second.text;
}

}  // namespace

void DownHosts::on_ordered(NodeLife life) {
  read(life.node, [this, life](const Host*) {
    Host& known = hosts_[life.node];  // If Corosync does not answer, it has the stay that was seen last.
    if (!known.order || known.order->target < life.incarnation)
      known.order = FirstOrder{life.incarnation, known.state.stay};
  });
}

void DownHosts::on_fenced(NodeLife life, Duration patience) {
  read(life.node, [this, life, deadline = clock_.now() + patience](Host* known) {
    if (known == nullptr) return;
    State& state = known->state;
    const auto order = std::exchange(known->order, std::nullopt);
    const std::uint64_t hit = order && life.incarnation <= order->target ? order->stay : state.stay;
    const bool goes_on = state.present && hit == state.stay;
    state.confirmed_below = std::max(state.confirmed_below, goes_on ? hit : hit + 1);
    if (!goes_on) return;
    known->deadline = deadline;
    if (!std::exchange(state.awaits_loss, true)) watch(life.node);
  });
}

void DownHosts::ask(NodeId host, std::function<void(std::optional<State>)> done) {
  read(host, [done = std::move(done)](const Host* known) {
    done(known == nullptr ? std::nullopt : std::optional(known->state));
  });
}

void DownHosts::watch(NodeId host) {
  timers_.after(kLookInterval, [this, guard = alive_.watch(), host] {
    if (!guard) return;
    read(host, [this, host](const Host* known) {
      if (known != nullptr && known->state.awaits_loss) watch(host);
    });
  });
}

void DownHosts::read(NodeId host, std::function<void(Host*)> then) {
  read_keys_([this, guard = alive_.watch(), host, then = std::move(then)](const auto& keys) {
    if (!guard) return;
    if (keys == nullptr || keys->settings.empty()) return then(nullptr);
    // A Corosync that has restarted counts from the start again.
    if (std::exchange(connection_, keys->connection) != keys->connection) hosts_.clear();
    Host& known = hosts_[host];
    State& state = known.state;
    const std::uint64_t stay = number_from<std::uint64_t>(member_key(*keys, host, "join_count")).value_or(0);
    const std::string status = member_key(*keys, host, "status");
    if (stay < state.stay || (stay == 0) != status.empty()) return then(nullptr);  // Keys are missing.
    if (std::exchange(state.stay, stay) != stay || clock_.now() > known.deadline) state.awaits_loss = false;
    state.present = status == "joined";
    if (!state.present && std::exchange(state.awaits_loss, false)) state.confirmed_below = stay + 1;
    then(&known);
  });
}

}  // namespace systole::controller
