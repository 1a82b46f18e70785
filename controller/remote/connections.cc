#include "controller/remote/connections.h"

#include "base/ocf.h"
#include "base/text.h"
#include "controller/actions.h"
#include "controller/records/cleanup.h"

namespace systole::controller {
namespace {

Result<RemoteAddress> address_of(const wire::Action& action) {
  RemoteAddress address{action.resource(), action.resource()};
  if (const auto found = action.meta().find("CRM_meta_container"); found != action.meta().end())
    address.container = found->second;
  address.replica_host = action.replica_host();
  const auto& given = action.parameters();
  for (const char* name : {"server", "addr"})
    if (const auto found = given.find(name); found != given.end() && !found->second.empty())
      address.host = found->second;
  if (const auto found = given.find("port"); found != given.end()) {
    address.port = number_from<std::uint16_t>(found->second).value_or(0);
    if (address.port == 0) return fail(Errc::kInvalidConfig, "port must be a number from 1 to 65535");
  }
  // The ids of members are numbers, and a remote node's id is its name.
  if (address.node.find_first_not_of("0123456789") == std::string::npos ||
      address.node.find_first_of("'\"") != std::string::npos)
    return fail(Errc::kInvalidConfig, "{} cannot be the name of a remote node", address.node);
  return address;
}

std::string no_key(const Error& error) { return "this member has no key for remote nodes: " + error.message; }

}  // namespace

// The daemon ends, and nobody is told anything.
Connections::~Connections() {
  parts_.unrecorded = [](const wire::ActionResult&) {};
}

void Connections::reply(Runner::BuiltInDone done, int rc, std::string reason) const {
  parts_.ports.timers->post([done = std::move(done), rc, reason = std::move(reason)] { done(rc, reason); });
}

void Connections::operate(const wire::Action& action, Runner::BuiltInDone done) {
  const std::string &node = action.resource(), &task = action.task();
  if (operate_while_renewing(action, done)) return;
  if (task == "start" || task == "migrate_from") return establish(action, std::move(done));
  if (task == "stop") return stop(node, std::move(done));
  if (task == "migrate_to") {
    close(node);
    return reply(std::move(done), ocf::kOk);
  }
  if (task != "monitor")
    return reply(std::move(done), ocf::kUnimplemented, fmt::format("a connection has no action {}", task));
  const auto found = held_.find(node);
  if (found == held_.end() && action.interval_ms() == 0 && parts_.dialer != nullptr)
    if (const auto key = parts_.dialer->check_key(); !key)
      return reply(std::move(done), ocf::kNotInstalled, no_key(key.error()));
  if (found == held_.end() || !found->second.was_up || found->second.connection->released())
    return reply(std::move(done), ocf::kNotRunning);
  Connection& connection = *found->second.connection;
  if (action.interval_ms() > 0) connection.set_patience(Milliseconds(action.timeout_ms()));
  if (connection.up()) return reply(std::move(done), ocf::kOk);
  reply(std::move(done), ocf::kGenericError, connection.problem());
}

void Connections::establish(const wire::Action& action, Runner::BuiltInDone done) {
  const std::string& node = action.resource();
  if (const auto found = held_.find(node); found != held_.end() && found->second.connection->up())
    return reply(std::move(done), ocf::kOk);
  close(node);
  auto address = address_of(action);
  if (!address) return reply(std::move(done), ocf::kNotConfigured, address.error().message);
  if (parts_.dialer == nullptr)
    return reply(std::move(done), ocf::kNotInstalled, "this daemon cannot connect to remote nodes");
  if (const auto key = parts_.dialer->check_key(); !key)
    return reply(std::move(done), ocf::kNotInstalled, no_key(key.error()));
  Held& held = held_[node];
  held.opening = std::move(done);
  held.start_timeout = Milliseconds(action.timeout_ms());
  held.connection = std::make_unique<Connection>(
      parts_, std::move(*address), action.activation(), Milliseconds(action.timeout_ms()),
      [&held](const Result<void>& opened) {
        held.was_up = opened.has_value();
        // At once, so that a loss cannot come before it.
        std::exchange(held.opening, nullptr)(opened ? ocf::kOk : ocf::kGenericError,
                                             opened ? "" : opened.error().message);
      });
}

void Connections::stop(const std::string& node, Runner::BuiltInDone done) {
  const auto found = held_.find(node);
  if (found == held_.end()) return reply(std::move(done), ocf::kOk);
  found->second.connection->say_goodbye([timers = parts_.ports.timers, done = std::move(done)] {
    timers->post([done] { done(ocf::kOk, ""); });
  });
  close(node);
}

void Connections::close(const std::string& node) {
  const auto held = held_.extract(node);
  if (held && held.mapped().renewal) end_renewal(held.mapped());
  if (held && held.mapped().opening)
    reply(held.mapped().opening, ocf::kGenericError, "the connection was closed before it was up");
}

Duration Connections::silence(const std::string& node) const {
  const auto found = held_.find(node);
  if (found == held_.end() || !found->second.was_up || found->second.connection->up()) return {};
  return parts_.ports.clock->now() - found->second.connection->last_heard();
}

void Connections::close_all() {
  while (!held_.empty()) close(std::string(held_.begin()->first));
}

void Connections::perform(const wire::ActionBatch& batch, NodeId self) {
  std::map<std::string, wire::ToRemote::Orders> by_node;
  for (const wire::Action& action : batch.remote_actions()) {
    if (NodeId{action.node()} != self) continue;
    wire::ToRemote::Order& order = *by_node[action.node_name()].add_orders();
    *order.mutable_action() = action;
    order.set_transition_key(transition_key(action, static_cast<int>(batch.transition()), batch.uuid()));
  }
  for (auto& [node, orders] : by_node) {
    orders.set_now_ms(batch.now_ms());
    const auto found = held_.find(node);
    if (found != held_.end() && found->second.renewal) {
      found->second.renewal->orders.push_back(std::move(orders));
      continue;
    }
    if (found != held_.end() && found->second.connection->up()) {
      found->second.connection->perform(std::move(orders));
      continue;
    }
    for (const wire::ToRemote::Order& order : orders.orders())
      parts_.unrecorded(not_connected(order.transition_key()));
  }
}

void Connections::on_view() {
  for (auto& [node, held] : held_) {
    held.connection->on_view();
    if (held.renewal) held.renewal->orders.clear();
  }
}

void Connections::on_fencing() {
  for (const auto& [node, held] : held_) held.connection->on_fencing();
  end_fenced_renewals();
}

void Connections::on_cleanup(std::string_view patch) {
  for (const auto& [node, held] : held_) held.connection->cleanup(erased_histories(patch, node));
}

void Connections::report_again() {
  for (const auto& [node, held] : held_) held.connection->report_again();
}

Result<void> Connections::check_invariants() const {
  for (const auto& [node, held] : held_)
    if (auto sound = held.connection->check_invariants(); !sound) return sound;
  return {};
}

}  // namespace systole::controller
