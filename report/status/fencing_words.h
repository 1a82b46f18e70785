// The words for fencing requests and their waits, for every tool and the web console.
#pragma once

#include <pugixml.hpp>
#include <string>

#include "report/status/cluster_info.h"

namespace systole::cli {

const char* wait_name(FenceWait wait);  // For programs: "head-start".
// What is waited for before `target` is fenced: "the daemon of n1 to restart".
std::string wait_text(FenceWait wait, const std::string& target);
// Of a pending request: "waiting up to 4 s more for ...", or "n2 is running the devices".
std::string progress_text(const FenceEvent& event);
// The same as a clause of its own: "fencing of n1 (reboot) is pending: waiting ...".
std::string pending_text(const FenceEvent& event);
// "reboot of n1 successful", "turn off of n1 cancelled".
std::string event_headline(const FenceEvent& event);
// For the end of an event's line: ", cause='fs failed to stop'". Empty if the cause was not recorded.
std::string cause_field(const FenceEvent& event);
// "a later attempt from n1 succeeded". Empty if the event is no failure, or if nothing has made it good.
std::string later_success_text(const FenceEvent& event);
const char* event_status(const FenceEvent& event);  // As Pacemaker's XML has it: pending, success or failed.
// The attributes wait, time_left_ms and since of a pending request. Pacemaker's schema does not allow them.
void set_wait(pugi::xml_node element, const FenceEvent& event);

}  // namespace systole::cli
