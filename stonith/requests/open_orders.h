// OpenOrders: the requests that are under way in this view, whoever asked. Every member has the same.
#pragma once

#include <map>
#include <set>

#include "stonith/requests/context.h"

namespace systole::stonith {

class OpenOrders {
 public:
  struct Entry {
    Request request;
    std::uint32_t attempt = 0;
    std::optional<RequestId> merged;  // Into this one.
    NodeId executor{};
    WallTime since{};
  };
  struct Notice {
    Request request;
    Wait wait = Wait::kNone;
    Time until{};
    WallTime since{};
  };

  explicit OpenOrders(const Context& context) : context_(context) {}

  const std::map<RequestId, Entry>& entries() const { return entries_; }
  const std::map<RequestId, Notice>& notices() const { return notices_; }
  std::uint32_t successes() const { return static_cast<std::uint32_t>(successes_.size()); }

  // The entry that `order` opens or takes to its next attempt. Null: it is a repetition, or done already.
  const Entry* admit(const Order& order);
  void note(const Waiting& waiting);
  // `counts`: it is the first end of its request, and so ends all that it covers.
  void note_success(const Request& request, bool counts) { successes_.push_back({request, counts}); }
  // A success of this view has ended the request for its origin before the others knew it as `id`.
  bool has_succeeded(const RequestId& id, const Request& request) const;
  void close(const RequestId& id);
  void clear();

  Result<void> check_invariants() const;

 private:
  struct Success {
    Request request;
    bool counts = false;
  };

  WallTime since(const RequestId& id) const;

  const Context& context_;
  std::map<RequestId, Entry> entries_;
  std::map<RequestId, Notice> notices_;  // Also of requests that have no order yet.
  std::vector<Success> successes_;       // In their order.
};

}  // namespace systole::stonith
