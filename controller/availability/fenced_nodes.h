// FencedNodes: the nodes that are fenced while they run, so that the record does not call them lost. Pure.
#pragma once

#include <map>
#include <optional>

#include "controller/availability/record.h"
#include "ipc/systole.pb.h"
#include "stonith/fencer.h"

namespace systole::controller::availability {

struct Fencing {
  FenceCause cause;
  bool finished = false;  // Otherwise only the order was given.
  bool operator==(const Fencing&) const = default;
};

// An entry with the cause `node-lost` has no exit reason, and keeps the fencing there in words that release
// 0.2.0 can show as they are: "fenced stop-failed fs". Without a fencing the text is empty.
std::string stored_form(const std::optional<Fencing>& fencing);
std::optional<ipc::Availability::Fencing> fencing_of(const Entry& entry);

class FencedNodes {
 public:
  // `running`: the target is a member, or a remote node that was chosen while it ran.
  void on_order(const stonith::Request& request, bool running);
  void on_outcome(const stonith::Outcome& outcome, bool running);
  // After the view's departures are on record. Orders that are still wanted are given again in the new view.
  void on_view(const membership::View& view);

  std::optional<Fencing> of(const std::string& node) const;

 private:
  struct Target {
    NodeLife life;
    Fencing fencing;
  };
  std::map<std::string, Target> targets_;
};

}  // namespace systole::controller::availability
