// The changes of the status section that actions cause: before they run, and by their results. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/local_time.h"
#include "cib/ops/ops.h"
#include "controller/records/results.h"

namespace systole::controller {

// What actions change before any of them has run. Nodes are named by the id of their <node_state>.
class Beginning {
 public:
  Beginning() : status_(change_.append_child("status")) {}
  void begins(const std::string& node_id, const Recorded& pending);
  // Of a recurring operation's entry, or without `entry` of the resource's history.
  void erases(const std::string& node_id, const std::string& resource, const std::string& entry = {});
  std::vector<cib::Op> ops() const;  // The erasure first; none if nothing changes.

 private:
  pugi::xml_document change_;
  pugi::xml_node status_;
  std::string paths_;
};

// Marks the failures of recurring monitors, so that they are recovered even if the next run succeeds. An
// administrator may stop and start a resource that is left alone, so its failures get no mark.
std::vector<HistoryUpdate> marked_for_recovery(std::vector<HistoryUpdate> results, const std::string& node,
                                               const cib::Document& document, LocalTime now);

// Adds results and fail counts to `state`, a <node_state> with its id that is to be merged into the CIB.
// `histories` and `attributes` are the node's <lrm_resources> and <transient_attributes> so far.
void append_results(pugi::xml_node state, const std::vector<HistoryUpdate>& results, pugi::xml_node histories,
                    pugi::xml_node attributes);

}  // namespace systole::controller
