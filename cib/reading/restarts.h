// What the status section says of restarts: the requests of administrators, and how far each rollout has got.
// The daemon of the asking node writes a request. The DC writes the rollouts, and erases both. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "cib/document.h"

namespace systole::cib::restarts {

// Elements below <status>.
inline constexpr const char* kRequest = "restart_request";
inline constexpr const char* kRollout = "rollout";

// A probe or monitor has this attribute if its instance may be waiting for its turn in a rollout. The node
// then runs it with the parameters and the health check of the instance's start.
inline constexpr const char* kAsStarted = "CRM_meta_as_started";

// One instance of a primitive is to be started anew.
struct Request {
  std::string id;
  std::string instance;  // As the history names it: "web", or "ip:1" in a globally unique clone.
  std::string node;
  std::string subject;     // The resource that was named, which may be a group or a clone.
  std::int64_t asked = 0;  // Unix seconds.
  bool rolling = false;    // It waits for its turn in a rollout.

  bool operator==(const Request&) const = default;
  std::string xml() const;
};

// A clone whose instances are restarted one at a time.
struct Rollout {
  enum class State : std::uint8_t { kGoesOn, kPaused, kHalted };
  using Nodes = std::set<std::string>;

  std::string clone = {};
  // Other parameters, or a later request, begin a new rollout.
  std::string version = {};
  std::int64_t asked = 0;
  std::int64_t since = 0;  // Unix seconds. Earlier failures say nothing about this version.
  Nodes excused = {};      // Their instances did not work at that time.
  Nodes tried = {};        // A start of this version has been planned there.
  std::string turn = {};   // The node whose turn has begun last.

  // The scheduler only writes these.
  State state = State::kGoesOn;
  std::string reason = {};  // What it waits for, or why it has paused or halted.
  Nodes waiting = {}, renewed = {};

  bool operator==(const Rollout&) const = default;
  std::string id() const { return "rollout-" + clone; }
  std::string xml() const;
};

struct Notes {
  std::vector<Request> requests;
  std::vector<Rollout> rollouts;

  bool empty() const { return requests.empty() && rollouts.empty(); }
  const Rollout* rollout_of(std::string_view clone) const;  // Null: it has none.
  // These notes when a plan has been stored: it erases ids, and then writes elements.
  Notes after(const std::vector<std::string>& written, const std::vector<std::string>& erased) const;
};
Notes read(const Document& document);

void put(Document& document, const std::string& xml);  // Replaces the note with the same id.
void erase(Document& document, const std::string& id);
std::string path_of(const std::string& id);  // An XPath.

}  // namespace systole::cib::restarts
