// The part of Connections that checks the keys of its nodes, and opens a connection again with a new key.
//
// A connection outlives the key that opened it. Whoever has put himself in a node's place with a leaked key
// would keep that place, so a rotation has ended only when every connection was opened with the new key.
#include "base/ocf.h"
#include "controller/actions.h"
#include "controller/records/properties.h"
#include "controller/remote/connections.h"
#include "ipc/systole.pb.h"

namespace systole::controller {

void Connections::check_keys(bool renew, std::function<void(const ipc::RemoteKeys&)> done) {
  struct Check {
    ipc::RemoteKeys report;
    std::size_t open = 0;  // Trials.
    std::function<void(const ipc::RemoteKeys&)> done;
  };
  const auto check = std::make_shared<Check>();
  check->done = std::move(done);
  ipc::RemoteKeys::Member& member = *check->report.add_members();
  member.set_name(parts_.member);
  const Result<SharedKeys> keys = parts_.dialer != nullptr
                                      ? parts_.dialer->keys()
                                      : fail(Errc::kUnsupported, "its daemon cannot connect to remote nodes");
  if (!keys) {
    member.set_problem(keys.error().message);
    return check->done(check->report);
  }
  member.set_path(keys->path);
  member.mutable_keys()->Add(keys->fingerprints.begin(), keys->fingerprints.end());
  for (const auto& [name, held] : held_) {
    if (!held.connection->up()) continue;
    ++check->open;
    const auto on_trial = [this, check, renew, name = name,
                           first = keys->fingerprints.front()](const KeyTrial::Outcome& outcome) {
      // A node that has been stopped or lost meanwhile has failed the trial for that reason.
      if (const auto found = held_.find(name); found != held_.end() && found->second.connection->up()) {
        const Connection& connection = *found->second.connection;
        ipc::RemoteKeys::Node& node = *check->report.add_nodes();
        node.set_name(name);
        node.set_holder(parts_.member);
        node.set_replica_host(connection.address().replica_host);
        node.set_connected_with(connection.address().key);
        node.set_accepts(outcome.key);
        node.set_problem(outcome.problem);
        if (renew && outcome.key == first && connection.address().key != first && connection.quiet())
          this->renew(found->second);
      }
      if (--check->open == 0) check->done(check->report);
    };
    const auto trial = trials_.emplace(trials_.end());
    *trial = std::make_unique<KeyTrial>(*parts_.ports.timers, *parts_.dialer, held.connection->address(),
                                        [this, trial, on_trial](const KeyTrial::Outcome& outcome) {
                                          on_trial(outcome);
                                          trials_.erase(trial);
                                        });
  }
  if (check->open == 0) check->done(check->report);
}

// To the node this is a move of its connection. The token stays, because the resource has not been started
// again.
void Connections::renew(Held& held) {
  const RemoteAddress address = held.connection->address();
  const Duration patience = held.connection->patience();
  parts_.log.about(address.node, address.node)
      .notice("Connecting to {} again, with its new key", address.node);
  held.renewal.emplace();
  held.connection = std::make_unique<Connection>(
      parts_, address, held.connection->token(), std::max(held.start_timeout, patience),
      [this, &held, node = address.node](const Result<void>& opened) {
        if (!opened) report_loss(node, opened.error().message);
        end_renewal(held);
      });
  held.connection->set_patience(patience);
}

void Connections::end_renewal(Held& held) {
  Renewal renewal = std::exchange(held.renewal, std::nullopt).value_or(Renewal());
  for (wire::ToRemote::Orders& orders : renewal.orders) {
    if (held.connection->up()) {
      held.connection->perform(std::move(orders));
      continue;
    }
    for (const wire::ToRemote::Order& order : orders.orders())
      parts_.unrecorded(not_connected(order.transition_key()));
  }
  if (!renewal.closing) return;
  parts_.ports.timers->post([alive = alive_.watch(), closing = std::move(renewal.closing)] {
    if (alive) closing();
  });
}

// True: the action is answered, or will be when the renewal has ended.
bool Connections::operate_while_renewing(const wire::Action& action, const Runner::BuiltInDone& done) {
  const auto found = held_.find(action.resource());
  if (found == held_.end()) return false;
  Held& held = found->second;
  if (!held.renewal) return false;
  const std::string& task = action.task();
  if (task == "stop" || task == "migrate_to") {
    held.renewal->closing = [this, action, done] { operate(action, done); };
    return true;
  }
  if (task != "monitor" && task != "start" && task != "migrate_from") return false;
  if (action.interval_ms() > 0) held.connection->set_patience(Milliseconds(action.timeout_ms()));
  reply(done, ocf::kOk);
  return true;
}

// Otherwise the node's state would be recorded after its fencing, with the token from before it.
void Connections::end_fenced_renewals() {
  std::vector<std::string> fenced;
  for (const auto& [name, held] : held_)
    if (held.renewal && is_fenced_remote(node_state(parts_.document(), std::string_view(name))))
      fenced.push_back(name);
  for (const std::string& name : fenced) {
    report_loss(name, "the node was fenced");
    close(name);
  }
}

void Connections::report_loss(const std::string& node, const std::string& why) {
  parts_.log.about(node, node).warning("The connection to {} was not renewed: {}", node, why);
  parts_.ports.timers->post([this, alive = alive_.watch(), node, why] {
    if (alive) parts_.lost(node, why);
  });
}

}  // namespace systole::controller
