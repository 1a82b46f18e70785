// Test alerts, which `crm cluster test-alert` asks for.
#pragma once

#include "controller/alerts/alerts.h"

namespace systole::controller::health {

struct Trial {
  std::string alert, recipient;  // As in AlertCall.
  std::string failure;           // Empty: the agent succeeded.
};

// A recipient that asks for health gets the beginning and the end of an incident of the kind "test". Any
// other gets the event that this node is a member, which its agent knows. An empty `alert` means all. Error:
// kNotFound.
void send_test_alerts(Node& node, Alerts& alerts, Random& random, const std::string& alert,
                      const std::function<void(Result<std::vector<Trial>>)>& done);

}  // namespace systole::controller::health
