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
// "reboot of n1 successful", "turn off of n1 pending".
// `outcome` replaces its last word.
std::string event_headline(const FenceEvent& event, const char* outcome = nullptr);
const char* event_status(const FenceEvent& event);  // As Pacemaker's XML has it: pending, success or failed.
// The attributes wait, time_left_ms and since of a pending request. Pacemaker's schema does not allow them.
void set_wait(pugi::xml_node element, const FenceEvent& event);

}  // namespace systole::cli
