// From the CIB's <alerts> section and an event to the calls of alert agents. Pure.
// Source: "Pacemaker Explained", chapter 7.
#pragma once

#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "controller/alerts/alert_event.h"

namespace systole::controller {

struct AlertCall {
  std::string alert, recipient;  // Ids; the recipient's is empty if the alert has none.
  std::string path;
  Milliseconds timeout{};
  std::map<std::string, std::string> environment;  // Instance attributes and the event's variables.
};

// One call for each recipient of each enabled alert that selects the event.
std::vector<AlertCall> alert_calls(const cib::Document& document, const AlertEvent& event, LocalTime now,
                                   std::uint64_t sequence);

bool selects_attributes(const cib::Document& document);  // Whether any alert does.

}  // namespace systole::controller
