// Node attributes: transient ones in the status section, permanent ones in the nodes section. Pure: from a
// wish and the document to one change.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/result.h"
#include "cib/document.h"
#include "cib/ops/ops.h"
#include "cib/reading/counting.h"
#include "membership/config/config.h"

namespace systole::controller {

// Empty `value` deletes. "++", "+=N", "--" and "-=N" count from the present value (see cib::counted()).
// `is_private` is for a new transient one: as in Pacemaker, one that is there stays what it is.
// Error: kNotFound when the node is not known.
Result<cib::Op> attribute_op(const cib::Document& document, const membership::ClusterConfig& config,
                             const std::string& node, const std::string& name, const std::string& value,
                             bool permanent, bool is_private = false);
// Marks the transient attribute that `setting`, from attribute_op(), sets: it stays when its node has been
// fenced, until the node returns.
cib::Op outlasting_fencing(cib::Op setting);
// Gives the <node_state> `to` the transient attributes of `from` that outlast a fencing, or else the others.
void copy_attributes(pugi::xml_node from, pugi::xml_node to, bool outlasting);
inline constexpr const char* kOutlasts = "outlasts-fencing";  // The mark, an XML attribute of the nvpair.
// The nvpair, in whichever set of `in`, which is a <node> or <transient_attributes>.
pugi::xml_node find_pair(pugi::xml_node in, const std::string& name);
bool is_private_pair(pugi::xml_node pair);
// Whether a change (cib::Change::patch) is of private attributes alone.
bool changes_only_private(std::string_view patch);
// What is set; nothing when it is not. Nodes by name.
std::optional<std::string> attribute_value(const cib::Document& document, const std::string& node,
                                           const std::string& name, bool permanent);
// Of every node that has it, by name.
std::map<std::string, std::string> attribute_values(const cib::Document& document, const std::string& name,
                                                    bool permanent);
using cib::counted;

// The node whose attribute `shutdown` this update of the status section sets; empty if there is none.
std::string asks_for_shutdown(std::string_view update, const cib::Document& document);

}  // namespace systole::controller
