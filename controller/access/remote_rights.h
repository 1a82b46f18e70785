// What programs on a remote node may ask of the local API. pengine::WriteRights says which values are theirs.
// Pure.
//
// The message of a kDenied error continues a sentence that begins with the node.
#pragma once

#include <optional>
#include <string>

#include "controller/access/remote_writes.h"
#include "controller/remote/link.h"
#include "pengine/rights/write_rights.h"

namespace systole::ipc {
class Request;  // ipc/systole.pb.h
}

namespace systole::controller {

// Refuses a request that is neither an allowed query nor a possible write of one value.
Result<void> check_remote_request(const cib::Document& document, const ipc::Request& request);
// Whether tools make this request on their own, and do without the answer.
bool is_optional_request(const ipc::Request& request);
// "to fence a node"
std::string purpose_of(const ipc::Request& request);

// Refuses a write that is beyond the node's rights. It may turn the write into a deletion.
Result<void> confine_write(const cib::Document& document, const pengine::WriteRights& rights,
                           const RemoteAddress& from, RemoteWrite& write);

// Whether remote nodes may not read an attribute, property or meta attribute of this name.
bool is_hidden_from_remotes(const cib::Document& document, std::string_view name);
// `part`, which is the CIB `whole` or some of it, without what could hold a password: the parameters of
// resources and operations, alerts, and the values with a hidden name.
cib::Document remote_view(const cib::Document& part, const cib::Document& whole);

}  // namespace systole::controller
