// Connections: the resources of the agent ocf:pacemaker:remote on this member, which the daemon implements
// itself.
#pragma once

#include <map>
#include <memory>

#include "controller/local/runner.h"
#include "controller/remote/connection.h"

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

  void on_view();
  void on_fencing();
  void on_cleanup(std::string_view patch);
  void report_again();
  void close_all();
  Result<void> check_invariants() const;

 private:
  struct Held {
    std::unique_ptr<Connection> connection;
    Runner::BuiltInDone opening;  // Who waits for it.
    bool was_up = false;
  };
  void establish(const wire::Action& action, Runner::BuiltInDone done);
  void stop(const std::string& node, Runner::BuiltInDone done);
  void close(const std::string& node);
  void reply(Runner::BuiltInDone done, int rc, std::string reason = {}) const;

  Connection::Parts parts_;
  std::map<std::string, Held> held_;
};

}  // namespace systole::controller
