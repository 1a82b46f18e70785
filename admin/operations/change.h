// Change: what an operation asks of the cluster. Nothing of it has been done yet, so it can be previewed.
#pragma once

#include <variant>
#include "admin/edit/configuration.h"
#include "admin/edit/working_copy.h"
#include "admin/session/session.h"

namespace systole::crm {

struct TransientAttribute {
  std::string node, name;
  std::optional<std::string> value;  // Nothing: it is deleted.
};
struct Fence {
  std::string node;
};
// A request that is no change of the configuration.
using Order = std::variant<TransientAttribute, cli::Cleanup, Fence>;

struct Change {
  WorkingCopy copy;
  std::vector<Order> orders;  // Sent after the copy is committed.
  Notes notes;                // With an error among them, the change must not be made.

  Configuration configuration() const { return Configuration(copy.mine.root()); }
  void tell(std::string text) { notes.push_back({.text = std::move(text)}); }
};

Result<void> send_orders(cli::Session& session, const std::vector<Order>& orders);

// The CIB as the cluster would have it after the change, before any transition.
cib::Document expected_cib(const Change& change, const cli::ClusterInfo& info, WallTime now);

}  // namespace systole::crm
