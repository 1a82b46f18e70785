// Exchange: in each view every member introduces itself once. From these greetings, which all get in one
// order, follows who records. Pure.
#pragma once

#include <optional>

#include "base/bytes.h"
#include "base/ids.h"
#include "controller/availability/record.h"

namespace systole::controller::availability {

struct Greeting {
  RingId view;
  bool watching = false;        // It follows the cluster's state, and so could record.
  bool recording = false;       // It did in its last view.
  std::int64_t watched_ms = 0;  // For how long, without a break.
  std::int64_t record_end = 0;
  Record::Digests digests;
  bool operator==(const Greeting&) const = default;
};
Bytes encode(const Greeting& greeting);
std::optional<Greeting> decode_greeting(ByteView bytes);

class Exchange {
 public:
  void add(NodeId sender, Greeting greeting) { greetings_.insert_or_assign(sender, std::move(greeting)); }
  std::size_t size() const { return greetings_.size(); }

  // The member that knows most: the last recorder, or else the longest witness, or the newest record's
  // holder.
  std::optional<NodeId> recorder() const;

 private:
  std::map<NodeId, Greeting> greetings_;
};

}  // namespace systole::controller::availability
