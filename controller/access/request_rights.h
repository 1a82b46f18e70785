// What each request of the local API needs of a user whom ACLs restrict. Pure.
// docs/guide/access-control.md has the same rules as a table.
#pragma once

#include "cib/acl/permission.h"
#include "membership/config/config.h"

namespace systole::ipc {
class Request;  // ipc/systole.pb.h
class Response;
}  // namespace systole::ipc

namespace systole::controller {

struct AccessContext {
  const cib::Document& document;
  const cib::acl::Permissions& permissions;
  const membership::ClusterConfig& config;
  const std::string& local_node;
};

// True for requests that are known to change nothing.
bool only_reads(const ipc::Request& request);

// Denies every kind of request that has no rule here. A CibRequest passes: cib/acl/operations.h judges it.
// Error: kDenied, with a message that continues a sentence about the user ("may not fence n2: ...").
Result<void> check_request(const AccessContext& context, const ipc::Request& request);

// Removes what the user may not read from the answer to a request that has passed.
void hide_unreadable(const AccessContext& context, const ipc::Request& request, ipc::Response& response);

// What a subscriber is told.
struct EventRights {
  bool changes = false;  // That the CIB or the membership has changed.
  bool patches = false;
  bool fencing = false;
};
EventRights event_rights(const cib::Document& document, const cib::acl::Permissions& permissions);

}  // namespace systole::controller
