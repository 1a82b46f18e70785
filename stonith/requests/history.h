// History: the requests that have ended, the same on every member, and what is known of the others' failures.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "stonith/requests/context.h"

namespace systole::stonith {

class History {
 public:
  const std::deque<Ended>& entries() const { return entries_; }  // Newest first.
  bool has_ended(const RequestId& id) const { return ended_.contains(id); }
  // So many requests for the same have failed since the last that succeeded. Every member knows them, so a
  // new DC goes on where the old one was.
  std::size_t tried_in_vain(const Request& request) const;
  std::vector<Message> for_joiners() const;

  void note(const Details& details);
  void note(const Background& background);
  void add_background(const Subject& subject) const;  // To a message that was just received.
  Details::Entry take_details(const RequestId& id);
  // Completes `entry` with its details, and returns it.
  Ended record(Ended entry);
  bool never_ordered(const RequestId& id) const;
  void mark_ended(const RequestId& id);  // Without an entry: it was merged into another.

  Result<void> check_invariants() const;

 private:
  std::deque<Ended> entries_;
  std::set<RequestId> ended_;  // The newest of them.
  std::deque<RequestId> ended_in_order_;
  std::map<RequestId, Details::Entry> details_;  // Of requests that have not ended.
  std::map<RequestId, Background> backgrounds_;  // Likewise.
};

}  // namespace systole::stonith
