// The timeline: configuration changes, failures, fencing and moves in one list.
#pragma once

#include <array>

#include "admin/session/session.h"
#include "web/api/json.h"
#include "web/api/mask.h"

namespace systole::web {

inline constexpr std::array<std::string_view, 4> kEventKinds = {"change", "failure", "fencing", "move"};

struct TimelineQuery {
  std::int64_t since_ms = 0, until_ms = 0;  // Unix time; 0: no limit.
  std::size_t limit = 100;
  std::string kind = {}, resource = {};  // Empty: all.
};

// A source that the user may not read, or that the daemon is too old for, becomes a note.
Result<Json> timeline(cli::Session& cluster, const TimelineQuery& query);

Result<Mask> read_mask(cli::Session& cluster);  // For the passwords that are configured now.

struct PatchedObject {
  std::string name;       // "primitive:web", "location:not-n2", "node:2"
  std::string_view verb;  // "created", "changed" or "deleted"
};
std::vector<PatchedObject> patched_objects(const std::string& patch);  // Of a patch of the journal.

}  // namespace systole::web
