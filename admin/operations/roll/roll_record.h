// Changes of a roll's record. Each is one commit with the standby that belongs to it.
#pragma once

#include "admin/operations/change.h"
#include "admin/operations/roll/roll_retreat.h"
#include "admin/operations/roll/roll_step.h"
#include "admin/session/workspace.h"
#include "cib/document/author.h"

namespace systole::crm::roll {

struct StandbyState {
  Standing standing = Standing::kOnline;
  bool transient = false;  // It lasts only until the node leaves.
  std::string value;       // The permanent attribute; may be empty.
};
StandbyState standby_of(const cib::Document& document, const std::string& node, LocalTime now);

// These fail with kOld if the configuration is no longer that of `live`.
// If the record halts the roll, the same commit sends back the services that fail in the `setback`.
Result<void> write_record(Workspace& workspace, const cib::Document& live, Record record,
                          const Setback& setback = {});
// Deletes the record. `last` is how it last was, if that is known. A node that was away keeps its standby, as
// if a person had set it, because nobody has checked it since.
Result<void> end_roll(Workspace& workspace, const cib::Document& live, const std::optional<Record>& last);
Result<void> commit_roll(Workspace& workspace, Change& change);

// These commit nothing. The change's warnings say what would halt the roll again, or what it leaves behind.
struct Resume {};
struct Abandon {};
Result<void> add(Workspace& workspace, const Resume& request, Change& change);
Result<void> add(Workspace& workspace, const Abandon& request, Change& change);

// The change was a step of a roll.
bool is_author(const cib::Author& author);

}  // namespace systole::crm::roll
