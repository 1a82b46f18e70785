// ResultSender: gets a node's results into the CIB, in their order.
//
// Results that wait together go as one change. One change is under way at a time, and is submitted again
// until it is applied.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/ports.h"
#include "controller/local/reload_rules.h"
#include "controller/records/results.h"

namespace systole::controller {

class ResultSender {
 public:
  static constexpr std::size_t kTogether = 256;  // Results in one change, at most.
  // Errors other than kUnavailable and kTimeout would come again for the same results.
  using Record =
      std::function<void(const std::vector<HistoryUpdate>&, std::function<void(const Result<void>&)>)>;
  struct Finished {
    Recorded op;
    std::optional<Failure> failure{};
    std::optional<wire::Action>
        needs_rules{};  // Not sent until the metadata of this action's agent is known.
  };

  ResultSender(Timers& timers, Logger log, LocalHistory& history, Record record)
      : timers_(timers), log_(std::move(log)), history_(history), record_(std::move(record)) {}
  ResultSender(const ResultSender&) = delete;
  ResultSender& operator=(const ResultSender&) = delete;

  void send(Finished result);
  // Completes and sends the results that have waited for metadata which is now known.
  void add_restart_records(const ReloadRules& rules);
  // Drops all results that are not in the CIB yet, and takes failures of recurring operations among them out
  // of the history. The change that is under way must not be answered any more.
  void drop_all();

  bool has(const std::string& resource) const;  // A result that may not be in the CIB yet.
  bool empty() const { return waiting_.empty() && sent_.empty(); }

 private:
  void post_flush();
  void flush();
  void flushed(const Result<void>& recorded);

  Timers& timers_;
  Logger log_;
  LocalHistory& history_;
  Record record_;
  std::deque<Finished> waiting_, sent_;
  bool flush_posted_ = false;
  unsigned refusals_ = 0;
  std::size_t together_ = kTogether;  // Results in one change; fewer while it is refused.
  Lifetime alive_;
};

}  // namespace systole::controller
