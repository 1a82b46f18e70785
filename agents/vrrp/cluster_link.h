// A connection of the keeper to this node's daemon. It blocks, so each thread has its own.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "cib/document.h"
#include "ipc/client.h"

namespace systole::agents::vrrp {

using Attributes = std::map<std::string, std::string>;

// The transient attributes of the members.
struct ClusterView {
  Attributes own;
  bool has_joined = false;  // Until it has, `own` is what the other side of a split remembers of this node.
  std::map<std::string, Attributes> others;
  bool in_maintenance = false;  // The cluster or this node.
  std::string node;             // This one.
  std::shared_ptr<const cib::Document> document;
};

class ClusterLink {
 public:
  // The first call returns at once, and so does the first after an error. Later ones wait for a change.
  Result<ClusterView> next_view();
  struct Glance {
    ClusterView view;
    bool is_leaving = false;  // This node is in standby or is shutting down.
  };
  // Empty if the daemon does not answer.
  Glance glance();
  // Whether the tracker with this attribute is to run on this node. False if the daemon does not answer.
  bool is_placed_here(const std::string& attribute);
  // An empty value deletes it.
  Result<void> set(const std::string& name, const std::string& value, bool is_private);

 private:
  struct Reading;
  Result<Reading> read();
  Result<ipc::Response> call(ipc::Request request);

  std::optional<ipc::Client> client_;
  bool subscribed_ = false;
  Duration rest_{};  // Reading a large CIB at each change would keep a processor busy.
};

}  // namespace systole::agents::vrrp
