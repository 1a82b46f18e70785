// The changes that a remote node may ask for: each sets or deletes one value. The member makes the operation
// itself, so nothing else in a request reaches the CIB. Pure.
//
// The message of a kDenied error continues a sentence that begins with the node.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cib/ops/ops.h"
#include "pengine/observed/named_value.h"

namespace systole::ipc {
class AttributeRequest;  // ipc/systole.pb.h
class CibRequest;
}  // namespace systole::ipc

namespace systole::controller {

struct RemoteWrite {
  pengine::NamedValue what;
  std::optional<std::string> value{};  // Nothing: it is deleted.
  std::string set{};  // The id of its set. Empty: the one that has it, or else the usual one.
  bool is_private = false;
  Milliseconds delay{0};

  std::string description() const { return (value ? "set " : "delete ") + what.description(); }
};

// Of a request to set or delete an attribute of a named node.
RemoteWrite write_of(const cib::Document& document, const ipc::AttributeRequest& request);
// Of the change that crm_attribute sends. The path of a deletion is evaluated in `view`. Nothing: it would
// delete what is not there. Error: kDenied for any other change.
Result<std::optional<RemoteWrite>> write_of(const cib::Document& view, const ipc::CibRequest& request);

// Whether the CIB has the node, or for a transient attribute its state.
bool has_owner(const cib::Document& document, const pengine::NamedValue& value);
// The <nvpair> that it changes; null if there is none yet.
pugi::xml_node present_pair(const cib::Document& document, const RemoteWrite& write);
// Whether the configuration has this very value already, and the record of agents' state has its entry.
bool is_stored(const cib::Document& document, const RemoteWrite& write);
// A deletion needs a present_pair(). Without has_owner() it must be a permanent attribute of a remote node,
// whose entry is then made.
// Error: kDenied if the set has a rule, if something refers to the set or the pair, or if the id of a new set
// might be needed for something else. `is_own_id` says whether an id is named after one of the node's
// resources.
Result<cib::Op> write_op(const cib::Document& document, const RemoteWrite& write,
                         const std::function<bool(const std::string&)>& is_own_id);
// Adds the value to the record of agents' state. Nothing if it is there already.
std::optional<cib::Op> record_op(const cib::Document& document, const pengine::NamedValue& value,
                                 const std::string& agent);

}  // namespace systole::controller
