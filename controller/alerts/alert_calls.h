// From the CIB's <alerts> section and an event to the calls of alert agents. Pure.
// Source: "Pacemaker Explained", chapter 7.
#pragma once

#include <set>
#include <vector>

#include "base/local_time.h"
#include "cib/document.h"
#include "controller/alerts/alert_event.h"

namespace systole::controller {

// Of an alert's id and a recipient's, which is empty if the alert has none.
std::string recipient_key(const std::string& alert, const std::string& recipient);
// For messages. It leaves out the recipient's value, which may be a URL with a token.
std::string alert_name(const std::string& alert, const std::string& recipient);

struct AlertCall {
  std::string alert, recipient;  // Ids; the recipient's is empty if the alert has none.
  std::string path;
  Milliseconds timeout{};
  std::map<std::string, std::string> environment;  // Instance attributes and the event's variables.
  std::string recipient_key() const { return controller::recipient_key(alert, recipient); }
};

// The keys of the recipients that ask for health, and are neither disabled nor silent.
std::set<std::string> health_recipients(const cib::Document& document, LocalTime now);

// One call for each recipient of each enabled alert that selects the event.
std::vector<AlertCall> alert_calls(const cib::Document& document, const AlertEvent& event, LocalTime now,
                                   std::uint64_t sequence);

bool selects_attributes(const cib::Document& document);  // Whether any alert does.

}  // namespace systole::controller
