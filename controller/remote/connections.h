// Connections: the resources of the agent ocf:pacemaker:remote on this member, which the daemon implements
// itself.
#pragma once

#include <list>
#include <map>
#include <memory>

#include "controller/local/runner.h"
#include "controller/remote/connection.h"
#include "controller/remote/key_trial.h"

namespace systole::ipc {
class RemoteKeys;
}

namespace systole::controller {

class Connections {
 public:
  explicit Connections(Connection::Parts parts) : parts_(std::move(parts)) {}
  ~Connections();
  Connections(const Connections&) = delete;
  Connections& operator=(const Connections&) = delete;

  // An action of a connection resource. A migration closes the connection on one member, and then opens it on
  // another; the node's services run on meanwhile.
  void operate(const wire::Action& action, Runner::BuiltInDone done);
  // Those of the batch's actions for remote nodes that go through `self`.
  void perform(const wire::ActionBatch& batch, NodeId self);
  // Reports this member's keys, and which of them each of its connected nodes accepts. With `renew`, a quiet
  // connection that was opened with another key is opened again, if its node accepts the member's first key.
  void check_keys(bool renew, std::function<void(const ipc::RemoteKeys&)> done);

  void on_view();
  void on_fencing();
  void on_cleanup(std::string_view patch);
  void report_again();
  void close_all();
  Duration silence(const std::string& node) const;  // Zero unless its connection was up, and is lost.
  Result<void> check_invariants() const;

 private:
  // What waits while a connection is opened again. To the cluster it is up all the time.
  struct Renewal {
    std::vector<wire::ToRemote::Orders> orders;
    std::function<void()> closing;  // Its stop or its migration.
  };
  struct Held {
    std::unique_ptr<Connection> connection;
    Runner::BuiltInDone opening;  // Who waits for it.
    bool was_up = false;
    Duration start_timeout{};
    std::optional<Renewal> renewal;
  };
  void establish(const wire::Action& action, Runner::BuiltInDone done);
  void stop(const std::string& node, Runner::BuiltInDone done);
  void close(const std::string& node);
  void reply(Runner::BuiltInDone done, int rc, std::string reason = {}) const;
  void renew(Held& held);
  void end_renewal(Held& held);
  bool operate_while_renewing(const wire::Action& action, const Runner::BuiltInDone& done);
  void end_fenced_renewals();
  void report_loss(const std::string& node, const std::string& why);

  Connection::Parts parts_;
  std::map<std::string, Held> held_;
  std::list<std::unique_ptr<KeyTrial>> trials_;
  Lifetime alive_;
};

}  // namespace systole::controller
