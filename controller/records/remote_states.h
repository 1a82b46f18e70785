// The <node_state> of a remote or guest node. Pure.
//
// Its id is its name. `incarnation` is the fencing token of the connection that reported it, `connection` the
// same for as long as that connection may write, and `remote-life` names the life of the node's daemon.
#pragma once

#include <string>
#include <vector>

#include "cib/document.h"
#include "cib/ops/ops.h"
#include "controller/records/results.h"

namespace systole::controller {

struct RemoteWriter {
  std::string node;
  std::uint64_t token = 0;
  std::string container{},
      address{};  // Recorded for a guest, which may be deleted from the configuration while it runs.
};

// Whether it has a state as such, or a connection resource has its name.
bool is_remote_node(const cib::Document& document, const std::string& name);

// Whether a remote node that has a connection resource was connected, and is no more.
bool has_absent_remote(const cib::Document& document);

// Replaces the history. The attributes stay while the daemon's life is the same, because its services have
// run on; only `shutdown` is said again. The node also gets its entry in the nodes section.
std::vector<cib::Op> remote_state(const cib::Document& document, const RemoteWriter& writer,
                                  std::uint64_t life, const LocalHistory& history,
                                  const std::string& release = "");
// Sets the node's permanent standby. Nothing if it is so already, or if this life has been connected before.
std::optional<cib::Op> remote_start_state(const cib::Document& document, const std::string& node,
                                          std::uint64_t life, bool standby);
// These fail with kNotFound, or change nothing, once another connection has reported or the node was fenced.
cib::Op remote_results(const cib::Document& document, const RemoteWriter& writer,
                       const std::vector<HistoryUpdate>& results);
cib::Op remote_beginning(const RemoteWriter& writer, cib::Op of_beginning);  // One of Beginning::ops().
// `in_order`: the connection worked until its stop. Then `left` keeps the node from being fenced merely
// because it cannot be reached again.
std::vector<cib::Op> remote_disconnected(const cib::Document& document, const RemoteWriter& writer,
                                         bool in_order);

// Whether it has been fenced, and not been connected since.
bool is_fenced_remote(pugi::xml_node state);
// Nothing runs there. Nothing if the document says so already, or speaks of a later connection than the one
// with the token `fenced`.
std::optional<cib::Op> remote_fenced(const cib::Document& document, const std::string& name,
                                     std::uint64_t fenced, std::int64_t now);

}  // namespace systole::controller
