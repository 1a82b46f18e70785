// FenceHistory: the newest fencing events, and a list of those that were removed. Histories merge in any
// order to the same result, and a removed event does not come back. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "ipc/systole.pb.h"

namespace systole::controller {

// Keeps the list sorted and without repetitions, so that copies of an event become equal.
void add_miswired(ipc::FenceOutcome& event, const std::string& node, const std::string& device);

class FenceHistory {
 public:
  static constexpr std::size_t kMostEvents = 500, kMostRemoved = 2000, kMostRewired = 200;

  // These four return whether anything changed.
  bool add(WallTime completed, const ipc::FenceOutcome& event);
  bool withdraw(WallTime completed, const ipc::FenceOutcome& event);        // Also if it is added later.
  bool clean(const std::string& target);                                    // Empty: all.
  // A test has shown that the device works. Removes the earlier events that keep it from the node.
  bool note_proof(WallTime completed, const std::string& node, const std::string& device);
  std::vector<ipc::FenceOutcome> events() const;                            // Newest first.
  bool survived(WallTime completed, const ipc::FenceOutcome& event) const;  // As far as it is known here.
  std::set<std::pair<std::string, std::string>> miswired() const;           // Node and device, of all events.
  // The ends of reboots in which a device did not switch its node on again (stonith::Outcome::device).
  std::vector<std::pair<WallTime, ipc::FenceOutcome>> failed_power_ons() const;

  // The stored format (docs/reference/stored-formats.md); the same in parts that each fit into a message.
  std::string text() const;
  std::vector<std::string> pages() const;
  // Whether anything changed. Errors: kParse; kUnsupported for a newer format.
  Result<bool> merge(std::string_view text);

 private:
  struct Key {
    std::int64_t completed = 0;  // Nanoseconds.
    std::string target, action;
    auto operator<=>(const Key&) const = default;
  };
  static Key key_of(WallTime completed, const ipc::FenceOutcome& event);
  bool remove(const Key& key);
  bool note_rewired(const Key& key);
  bool is_removed(const Key& key) const;
  std::string write(std::size_t first, std::size_t count) const;

  std::map<Key, ipc::FenceOutcome> events_;
  std::set<Key> removed_;  // When it is full, everything older counts as removed too.
  // Removed events that named miswired devices: their age does not tell that they were removed.
  std::set<Key> rewired_;
};

}  // namespace systole::controller
