#include "sim/cluster/sim_helper.h"

namespace systole::sim {

SimHelper::SimHelper(Processes& programs, Timers& timers, Logger log, std::function<void()> give_up)
    : programs_(programs),
      timers_(timers),
      watched_(
          timers, std::move(log), *this,
          [this](std::function<void()> answered) { serve(std::move(answered)); }, std::move(give_up)) {}

void SimHelper::set_stuck(bool stuck) {
  stuck_ = stuck;
  timers_.post([this] {
    for (; !stuck_ && !waiting_.empty(); waiting_.pop_front()) waiting_.front()();
  });
}

void SimHelper::serve(std::function<void()> work) {
  if (stuck_ || !waiting_.empty()) return waiting_.push_back(std::move(work));
  work();
}

Processes::Id SimHelper::start(ProcessSpec spec, std::function<void(ProcessResult)> done) {
  const Id id = ++last_;
  serve([this, id, spec = std::move(spec), done = std::move(done)] {
    started_[id] = programs_.start(spec, [this, id, done](ProcessResult result) {
      started_.erase(id);
      serve([done, result = std::move(result)] { done(result); });
    });
  });
  return id;
}

void SimHelper::kill(Id id, int signal) {
  serve([this, id, signal] {
    if (const auto found = started_.find(id); found != started_.end()) programs_.kill(found->second, signal);
  });
}

}  // namespace systole::sim
