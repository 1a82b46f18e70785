// ResourceLog: this node's log lines about one resource. `systole resource-log` reads them, because that
// needs root and may take long.
#pragma once

#include <memory>
#include "base/os/log_writer.h"
#include "controller/alerts/alert_queue.h"
#include "controller/node.h"

namespace systole::ipc {
class ResourceLogRequest;  // ipc/systole.pb.h
class Response;
}  // namespace systole::ipc

namespace systole::daemon {

LogTargets daemon_log_targets(const membership::ClusterConfig& config, const Paths& paths);

class ResourceLog {
 public:
  // The processes of `ports` run as root.
  ResourceLog(Ports ports, controller::Node& node, controller::AlertQueue::Environment environment);

  // Response.message says what the lines lack, also if there is no error.
  void read(const ipc::ResourceLogRequest& request, const std::function<void(const ipc::Response&)>& done);

 private:
  Ports ports_;
  controller::Node& node_;
  controller::AlertQueue::Environment environment_;
  std::optional<std::string> file_;  // The daemon's log, which is chosen at its start.
  std::shared_ptr<bool> readers_ = std::make_shared<bool>();  // Each reader that runs holds a copy.
};

}  // namespace systole::daemon
