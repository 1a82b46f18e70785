// The timeline: configuration changes, failures, fencing, moves, nodes, quorum, cleanups, restarts, rolls and
// drills in one list.
#pragma once

#include <array>

#include "admin/session/session.h"
#include "web/api/json.h"
#include "web/api/mask.h"

namespace systole::web {

// A request without a kind gets the first four, which are all that older clients know.
inline constexpr std::array<std::string_view, 11> kEventKinds = {
    "change", "failure", "fencing", "move", "node", "quorum", "cleanup", "roll", "drill", "restart", "all"};

struct TimelineEvent {
  enum class What {
    kChange,
    kFailure,
    kFencing,
    kMove,
    kNodeLost,
    kNodeLeft,
    kNodeJoined,
    kQuorumLost,
    kQuorumRegained,
    kCleanup,
    kRoll,  // A turn begins, or the roll halts.
    kRollEnded,
    kDrillBegan,
    kDrillEnded,
    kRestart  // One is asked for, or a rollout takes a step.
  };
  What what = What::kChange;
  std::int64_t at_ms = 0;
  std::string text;
  Json members = Json::object();  // Those of its kind.
  std::string node = {}, resource = {};
  std::string headline = {};  // For an incident's title, where `text` does not tell the cause.

  std::string_view kind() const;
  Json json() const;
};

struct TimelinePage {
  std::vector<TimelineEvent> events;  // Newest first.
  bool more = false;
  std::vector<std::string> notes;
};

// Whether each word of `search` occurs in a string within `value`, in any case of letters.
bool matches_search(const Json& value, const std::string& search);

// Whether TimelineEvent::json() happened to or on that node.
bool concerns_node(const Json& event, const std::string& node);

struct TimelineQuery {
  std::int64_t since_ms = 0, until_ms = 0;  // Unix time; 0: no limit.
  std::size_t limit = 100;
  std::string kind = {}, resource = {}, search = {}, node = {};
};

// A source that the user may not read becomes a note.
Result<TimelinePage> timeline(cli::Session& cluster, const TimelineQuery& query);

Result<Mask> read_mask(cli::Session& cluster);  // For the passwords that are configured now.

}  // namespace systole::web
