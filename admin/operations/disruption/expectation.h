// What the cluster will know once it has carried out a change's orders. A preview plans from that. Pure.
#pragma once

#include "admin/operations/change.h"

namespace systole::crm {

struct Expectation {
  cib::Document document = cib::Document::empty();  // After the orders, before any transition.
  std::vector<std::string> assumptions = {};        // Sentences about what only agents and nodes can tell.
};

// `changed`: the whole CIB with the change of the configuration.
Expectation expect_orders(cib::Document changed, const std::vector<Order>& orders,
                          const cli::ClusterInfo& info, WallTime now);

}  // namespace systole::crm
