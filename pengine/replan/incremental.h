// Scheduler: schedule() again and again, of one document that changes a little at a time. A part (parts.h) of
// which nothing has changed is left out of the next plan, and what was to be done there is taken over from
// the last one. It is looked at again where it chose the emptier of two nodes, and that would be another one
// now. Where more hangs together than that (remote nodes, utilization, unfencing, rules with dates), or a
// node's state changes, all is planned anew.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cib/document.h"
#include "pengine/scheduler.h"

namespace systole::pengine {

class Scheduler {
 public:
  // What is different in the document since the last plan.
  struct Changes {
    bool anything = true;  // Nothing is known of it: it may be another document.
    // Else only what is recorded about these resources in the status section, as it names them: lrm_resource
    // elements, fail counts, promotion scores.
    std::set<std::string, std::less<>> resources;
  };

  Scheduler();
  ~Scheduler();
  Scheduler(Scheduler&&) noexcept;
  Scheduler& operator=(Scheduler&&) noexcept;

  // What schedule(document, options) returns, to the letter.
  Plan plan(const cib::Document& document, const Changes& changes, const Options& options);

  std::size_t planned_resources() const { return planned_; }  // Top-level ones that the last plan looked at.

 private:
  struct Memory;
  Plan all(const cib::Document& document, const Options& options);
  std::optional<Plan> some(const cib::Document& document, const Options& options,
                           std::vector<bool>& selected);
  std::unique_ptr<Memory> memory_;  // Null: nothing that could be used.
  std::size_t planned_ = 0;
};

}  // namespace systole::pengine
