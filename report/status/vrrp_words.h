// The conditions of vrrp-track and vrrp-notify in words, for status and health. The words are not yet made
// safe for a terminal. Pure.
#pragma once

#include "pengine/analysis/vrrp/agents.h"
#include "report/status/status_words.h"

namespace systole::cli {

// "n1 is in FAULT (check): the script exited with 1: Connection refused"
std::string vrrp_condition_text(const pengine::VrrpCondition& condition);

// Adds one element "vrrp", as docs/reference/findings.md describes it.
void add_vrrp_condition(pugi::xml_node parent, const pengine::VrrpCondition& condition);
// Those of the nodes and resources that a status with these options shows.
std::vector<pengine::VrrpCondition> shown_vrrp_conditions(const StatusData& data);

}  // namespace systole::cli
