#include "stonith/shot.h"

#include <fmt/ranges.h>

#include "base/mutation.h"
#include "stonith/power/switches.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {
namespace {

std::string level_name(const std::vector<std::string>& devices) {
  return fmt::format("{}", fmt::join(devices, ","));
}

}  // namespace

Shot::Shot(World world, Registry registry, Lists lists, Request request, std::function<void(Result)> done)
    : world_(std::move(world)),
      registry_(std::move(registry)),
      lists_(std::move(lists)),
      request_(std::move(request)),
      done_(std::move(done)) {}

void Shot::begin() {
  awake_ = world_.ports.clock->now();
  tick();
  // Which devices need unfencing is in their metadata.
  std::vector<const Device*> devices;
  for (const auto& [id, device] : registry_.devices)
    if (!cuts_power() && device.type != kWatchdogAgent) devices.push_back(&device);
  with_facts(devices, [this] { plan(); });
}

void Shot::plan() {
  levels_ = select_levels(registry_, lists_, request_.target, request_.action,
                          [this](const Device& device) { return world_.runner->known_facts(device); });
  const auto is_first = [this](const Level& level) {
    return request_.first_level.empty() || request_.first_level == level_name(level.devices);
  };
  levels_.erase(levels_.begin(), std::ranges::find_if(levels_, is_first));
  phase_ = Phase::kTrying;
  if (levels_.empty()) failures_.push_back(fmt::format("no configured device can fence {}", request_.target));
  try_level();
}

void Shot::abandon() {
  phase_ = Phase::kOver;
  done_ = nullptr;
  world_.ports.timers->cancel(timer_);
  world_.ports.timers->cancel(tick_);
  world_.runner->cancel(running_);
}

void Shot::stop() {
  abandon();
  if (may_give_back()) give_back();
}

bool Shot::conclude(const std::string& why) {
  if (phase_ == Phase::kConcluding) return true;
  if (phase_ != Phase::kTrying || !cuts_power() || orders_ != Orders::kWholeLevel) return false;
  const auto reads_back = [this](const std::string& id) {
    return step_of(registry_.devices.at(id)).reads_back;
  };
  if (!std::ranges::all_of(levels_[level_].devices, reads_back)) return false;
  phase_ = Phase::kConcluding;
  took_.reset();
  world_.ports.timers->cancel(timer_);
  world_.runner->cancel(running_);
  begin_step("status", kLastReading);
  read_last(0, why);
  return true;
}

// The last feed is read first, because its order may take effect at any moment. The others were off before
// that order, so if they are still off afterwards, all were off at one time. No reading shows a feed that
// came on and went off again in between.
void Shot::read_last(std::size_t index, const std::string& why) {
  const auto& devices = levels_[level_].devices;
  if (index == devices.size()) return succeed();
  const Device& device = registry_.devices.at(devices[devices.size() - 1 - index]);
  read_back(device, 1, [this, index, why](bool off, const std::string&) {
    if (off) return read_last(index + 1, why);
    const auto keep = shared_from_this();
    world_.log.about(request_.target).notice("Cancelled fencing of {}: {}", request_.target, why);
    if (may_give_back()) give_back();
    finish({false, "", why, attempts_});
  });
}

// Of several feeds, who is at it among the others has perhaps taken "off" for granted from one that would
// come on again; where feeds tell their state they are looked at once more in the end. By a single one the
// node has lost all that ran there whoever gives it power. And it may be needed for a quorum.
bool Shot::may_give_back() {
  const auto tells = [this](const std::string& id) {
    const auto device = registry_.devices.find(id);
    return device != registry_.devices.end() && tells_state(device->second);
  };
  const auto safe = [&](const Level& level) {
    return level.devices.size() == 1 || std::ranges::all_of(level.devices, tells);
  };
  return std::ranges::all_of(levels_, safe) || !(stood_still_ || world_.outvoted());
}

void Shot::after(Duration delay, std::function<void()> then) {
  timer_ = world_.ports.timers->after(delay, [self = shared_from_this(), then = std::move(then)] { then(); });
}

// While a device is at work nothing else would tell: its answer may be the first thing heard afterwards.
void Shot::tick() {
  note_standstill();
  tick_ = world_.ports.timers->after(kTick, [self = shared_from_this()] { self->tick(); });
}

void Shot::note_standstill() {
  const Time now = world_.ports.clock->now();
  stood_still_ = stood_still_ || now - std::exchange(awake_, now) > kStandstill;
}

std::string Shot::objection() {
  if (!cuts_power()) return {};
  note_standstill();
  if (stood_still_)
    return fmt::format(
        "{} has stalled since it was asked to fence {}, and may have missed a membership change", world_.self,
        request_.target);
  return world_.objection();
}

// What was cut for a reboot would stay so, and the node would go on with the feeds that it has left. The next
// member tries after that: it could else read back "off" from what comes on again.
void Shot::fail() {
  // After an objection nobody else tries, unless the objection is that this host stood still.
  const bool called_off = phase_ == Phase::kObjected && !stood_still_;
  phase_ = Phase::kFailing;
  if (!called_off) leave_unclear();
  const auto over = [self = shared_from_this()] {
    self->finish({false, "", fmt::format("{}", fmt::join(self->failures_, "; ")), self->attempts_});
  };
  if (to_give_back_.empty()) return over();
  if (!may_give_back()) {
    world_.log.about(request_.target)
        .warning("{} may stay without power from {} until another node restores it", request_.target,
                 fmt::join(to_give_back_, " and "));
    return over();
  }
  after(kGiveBackFirst, over);
  give_back(over);
}

// Who tries next switches it off again, and on when it has done so. Our "on" would only come in between: from
// a slow device it takes as long.
void Shot::leave_unclear() {
  for (const std::string& device : std::exchange(unclear_, {})) {
    if (to_give_back_.erase(device) == 0) continue;
    world_.log.about(request_.target)
        .warning("Device {1} did not answer; {0} may stay without power from it until fencing succeeds",
                 request_.target, device);
  }
}

void Shot::finish(Result result) {
  phase_ = Phase::kOver;
  world_.ports.timers->cancel(timer_);
  world_.ports.timers->cancel(tick_);
  if (const auto done = std::exchange(done_, nullptr)) done(std::move(result));
}

void Shot::try_level() {
  if (level_ >= levels_.size()) return fail();
  step_ = "setup";
  orders_ = std::min(orders_, Orders::kSome);
  took_ = Duration::zero();
  // No feed is cut unless all of the level's devices can be used.
  for (const std::string& id : levels_[level_].devices) {
    const auto device = registry_.devices.find(id);
    if (device == registry_.devices.end()) return level_failed(id, "is not configured, or is stopped");
    if (device->second.banned_nodes.count(world_.self) != 0)
      return level_failed(id, "is banned from this node by a location constraint");
    if (cuts_power() && world_.runner->is_miswired(request_.target, id))
      return level_failed(id, "is not used, because it was found miswired (see crm cluster health)");
  }
  delays_ = delays_ == Delays::kAhead ? Delays::kInThisLevel : Delays::kPast;
  if (delays_ == Delays::kInThisLevel && !world_.device_delays) skip_delays();
  device_ = 0;
  next_device();
}

void Shot::skip_delays() {
  delays_ = Delays::kPast;
  for (const std::string& id : levels_[level_].devices) {
    Device& device = registry_.devices.at(id);
    if (step_of(device).agent_delay > Milliseconds::zero()) device.parameters.erase("delay");
  }
}

void Shot::next_device() {
  const auto& devices = levels_[level_].devices;
  if (device_ == devices.size()) return look_again(0);
  const Device& device = registry_.devices.at(devices[device_]);
  step_ = "setup";
  if (!device.defect.empty()) return level_failed(device.id, device.defect);
  with_facts({&device}, [this, &device] {
    use(device, [this, &device](bool ok, const std::string& why) {
      if (!ok) return level_failed(device.id, why);
      ++device_;
      next_device();
    });
  });
}

// With several feeds the node has lost power only if all were off at one time: another member, which has been
// cut off since, may have given back the first while the last was switched off.
void Shot::look_again(std::size_t index) {
  const auto& devices = levels_[level_].devices;
  if (!cuts_power() || devices.size() == 1 || index == devices.size()) return succeed();
  const Device& device = registry_.devices.at(devices[index]);
  const Step step = step_of(device);
  if (!step.reads_back) return look_again(index + 1);
  begin_step("status", step.status_timeout);
  read_back(device, kReadBacks, [this, index, id = device.id](bool ok, const std::string& why) {
    if (!ok) return level_failed(id, why);
    look_again(index + 1);
  });
}

void Shot::level_failed(const std::string& device, const std::string& why) {
  failures_.push_back(fmt::format("{} on {} {}", device, world_.self, why));
  world_.log.about(request_.target)
      .warning("fencing {} ({}): device {} {}", request_.target, request_.action, device, why);
  attempts_.push_back({levels_[level_].index, device, world_.self, step_, why});
  level_ = phase_ == Phase::kObjected ? levels_.size() : level_ + 1;
  try_level();
}

void Shot::succeed() {
  const auto keep = shared_from_this();
  Result result{true, level_name(levels_[level_].devices), "", attempts_};
  if (took_ && cuts_power())
    result.took = std::chrono::ceil<Milliseconds>(std::max(*took_, Duration::zero()));
  finish(std::move(result));
  give_back();
}

bool Shot::is_only_feed(const std::string& device) const {
  return std::ranges::none_of(levels_, [&](const Level& level) {
    return level.devices.size() > 1 && std::ranges::contains(level.devices, device);
  });
}

// The node is off, and everybody knows, or it was not to be. Now power again, for a reboot.
void Shot::give_back(const std::function<void()>& done) {
  const auto left = std::make_shared<std::size_t>(to_give_back_.size());
  for (const std::string& id : std::exchange(to_give_back_, {})) {
    world_.give_back(registry_.devices.at(id), is_only_feed(id), [left, done] {
      if (--*left == 0 && done) done();
    });
  }
}

// Calls `then` on a later turn, once the agents' metadata is read or has taken too long.
void Shot::with_facts(const std::vector<const Device*>& devices, std::function<void()> then) {
  const auto left = std::make_shared<std::size_t>(devices.size());
  const auto waiting = std::make_shared<bool>(true);
  const auto go = [this, waiting, then = std::move(then)] {
    if (!std::exchange(*waiting, false) || phase_ == Phase::kOver) return;
    world_.ports.timers->cancel(timer_);
    then();
  };
  after(devices.empty() ? Seconds(0) : kMetadataWait, go);
  for (const Device* device : devices) {
    world_.runner->facts(*device, [self = shared_from_this(), left, go](const AgentFacts&) {
      if (--*left == 0) go();
    });
  }
}

Step Shot::step_of(const Device& device) const {
  return plan_step(device, world_.runner->known_facts(device),
                   {request_.target, request_.action, world_.self, request_.timeout},
                   levels_[level_].devices.size() > 1);
}

// One device's whole part: reach, delay, action, reading back.
void Shot::use(const Device& device, Next next) {
  // The levels may have been planned before the agent's metadata was known.
  const AgentFacts& facts = world_.runner->known_facts(device);
  const std::string unfit = why_out_of_reach(registry_, {}, device, facts.one_machine(), request_.target);
  if (!unfit.empty() && !mutation("level-reach-ignored")) return next(false, unfit);
  const Step step = step_of(device);
  if (!facts.offers(step.action) && device.action_names.count(step.action) == 0)
    return next(false, fmt::format("has no action {}", step.action));
  if (step.on_target && world_.self != request_.target) {
    return next(false, fmt::format("must run {} on {} itself: start the cluster there", step.action,
                                   request_.target));
  }
  check_host(device, [this, &device, next](bool reaches, const std::string& why) {
    if (!reaches) return next(false, why);
    wait_delay(device, [this, &device, next](bool, const std::string&) {
      const Step due = step_of(device);
      begin_step(due.action, time_for(device, due));
      act(device, retries_of(device, request_.action, retries_of(device, due.action)), next);
    });
  });
}

void Shot::check_host(const Device& device, Next next) {
  const Step step = step_of(device);
  if (!step.checks_host) return next(true, "");
  begin_step("status", step.status_timeout);
  ask_for_host(device, retries_of(device, "status"), std::move(next));
}

void Shot::ask_for_host(const Device& device, unsigned tries_left, Next next) {
  const Time asked = world_.ports.clock->now();
  run(device, [this, &device, tries_left, asked, next = std::move(next)](const DeviceRunner::Answer& answer) {
    const bool exited = answer.kind == DeviceRunner::Answer::Kind::kExited;
    if (exited && (answer.code == kStatusOn || answer.code == kStatusOff)) return next(true, "");
    if (tries_left == 0 || !worth_repeating(device, answer, asked, device.retries.contains("status")))
      return next(false, "does not know the node: status " + answer.words);
    after(kRetryPause, [this, &device, tries_left, next] { ask_for_host(device, tries_left - 1, next); });
  });
}

void Shot::wait_delay(const Device& device, Next next) {
  if (!cuts_power() || delays_ != Delays::kInThisLevel || request_.delay < Milliseconds::zero())
    return next(true, "");
  const Step step = step_of(device);
  Milliseconds delay = step.delay;
  if (step.delay_max > delay) {
    const auto span = static_cast<std::uint64_t>((step.delay_max - delay).count());
    delay += Milliseconds(world_.ports.random->below(span + 1));
  }
  if (device_ == 0) delay += request_.delay;
  if (delay <= Milliseconds::zero()) return next(true, "");
  world_.delayed(device.id, delay);
  after(delay, [next = std::move(next)] { next(true, ""); });
}

void Shot::begin_step(const std::string& action, Milliseconds timeout) {
  step_ = action;
  step_end_ = world_.ports.clock->now() + timeout;
}

void Shot::run(const Device& device, DeviceRunner::Done done) {
  const auto left = std::chrono::ceil<Milliseconds>(step_end_ - world_.ports.clock->now());
  running_ = world_.runner->run(
      device, step_, request_.target, std::max(left, Milliseconds(1)),
      [self = shared_from_this(), done = std::move(done)](const DeviceRunner::Answer& answer) {
        self->running_ = 0;
        if (self->phase_ != Phase::kOver) done(answer);
      },
      world_.turns);
}

void Shot::act(const Device& device, unsigned tries_left, Next next) {
  if (const std::string objected = objection(); !objected.empty()) {
    phase_ = Phase::kObjected;
    return next(false, objected);
  }
  world_.log.about(request_.target)
      .notice("Fencing {}: sending {} to device {}", request_.target, step_, device.id);
  orders_ = device_ + 1 == levels_[level_].devices.size() ? Orders::kWholeLevel : Orders::kSome;
  measured_from_ = world_.ports.clock->now() + step_of(device).agent_delay;
  // From now on it may be off, whatever becomes of the agent.
  if (step_ == "off" && step_of(device).powers_on && to_give_back_.insert(device.id).second)
    world_.owe(device, is_only_feed(device.id));
  run(device, [this, &device, tries_left, next](const DeviceRunner::Answer& answer) {
    const bool exited = answer.kind == DeviceRunner::Answer::Kind::kExited;
    unclear_.erase(device.id);
    if (!exited) unclear_.insert(device.id);
    const Time now = world_.ports.clock->now(), again = world_.turns.next(now + kRetryPause);
    const bool waits_for_turn = again > now + kRetryPause;
    const bool next_level_is_sooner =
        waits_for_turn && level_ + 1 < levels_.size() && !has_own_retries(device);
    const bool repeats = tries_left > 0 && !next_level_is_sooner &&
                         again + (waits_for_turn ? kLeastPluginTime : Milliseconds(0)) < step_end_ &&
                         worth_repeating(device, answer, measured_from_, has_own_retries(device));
    measure();
    if (!answer.succeeded()) {
      took_.reset();
      if (exited) to_give_back_.erase(device.id);
      if (!repeats) return report_refusal(device, answer, next);
      return after(again - now, [this, &device, tries_left, next] { act(device, tries_left - 1, next); });
    }
    // A node that can still report its own reboot has not been rebooted.
    if (step_ == "reboot" && request_.target == world_.self) {
      return after(step_end_ - world_.ports.clock->now(), [next] {
        next(false, "claims success, but this node still runs (check the outlet and pcmk_host_map)");
      });
    }
    const Step step = step_of(device);
    if (step_ != "off" || !step.reads_back || is_power_plugin(device.type)) return next(true, "");
    begin_step("status", step.status_timeout);
    read_back(device, kReadBacks, next);
  });
}

// When no level is left, a person is about to be asked whether the node is off. The device may know better.
void Shot::report_refusal(const Device& device, const DeviceRunner::Answer& answer, Next next) {
  const std::string why = fmt::format("{} {}{}", step_, answer.words, advice(device, answer));
  if (!cuts_power() || level_ + 1 < levels_.size() || answer.kind != DeviceRunner::Answer::Kind::kExited ||
      answer.login_refused || !reads_power(device, world_.runner->known_facts(device)))
    return next(false, why);
  running_ = world_.runner->query(
      device, "status", request_.target, kReadingAfterRefusal,
      [self = shared_from_this(), why, next = std::move(next)](const DeviceRunner::Answer& reading) {
        self->running_ = 0;
        if (self->phase_ == Phase::kOver) return;
        next(false,
             reading.succeeded() ? fmt::format("{}; it reads {} as on", why, self->request_.target) : why);
      });
}

// A device that has stopped answering with its host would use up its timeout, or ipmitool's half minute.
Milliseconds Shot::time_for(const Device& device, const Step& step) {
  const bool configured = device.timeouts.contains(request_.action) ||
                          device.timeouts.contains(step.action) || has_own_retries(device);
  const Milliseconds brief = world_.patience + step.agent_delay;
  if (!cuts_power() || configured || level_ + 1 == levels_.size() || brief >= step.timeout ||
      !world_.runner->take_silence(device.id))
    return step.timeout;
  world_.log.about(request_.target)
      .notice("Fencing {}: device {} has stopped answering, so the next level is tried after {} ms",
              request_.target, device.id, brief.count());
  return brief;
}

bool Shot::has_own_retries(const Device& device) const {
  return device.retries.contains(request_.action) || device.retries.contains(step_of(device).action);
}

// A BMC that has lost power with its host stays silent. The next level is there for that case, so it does not
// wait for more of the same, unless the number of retries is configured.
bool Shot::worth_repeating(const Device& device, const DeviceRunner::Answer& answer, Time asked,
                           bool configured) const {
  if (answer.kind != DeviceRunner::Answer::Kind::kExited || answer.login_refused) return false;
  const Time now = world_.ports.clock->now();
  if (now + (is_power_plugin(device.type) ? kLeastPluginTime : kRetryPause) >= step_end_) return false;
  const bool silent = now - asked >= kSilence;
  return !silent || level_ + 1 == levels_.size() || configured;
}

// The power may have been on until now.
void Shot::measure() {
  const Time now = world_.ports.clock->now();
  note_standstill();
  if (stood_still_) took_.reset();
  if (took_) *took_ += now - std::exchange(measured_from_, now);
}

std::string Shot::advice(const Device& device, const DeviceRunner::Answer& answer) const {
  if (answer.kind != DeviceRunner::Answer::Kind::kTimedOut)
    return device.type == cib::fencing::kSbdAgent ? "" : " (check the device's parameters)";
  return fmt::format(" (check the network path to the device, or raise pcmk_{}_timeout)",
                     step_ == "status" ? step_ : request_.action);
}

bool Shot::tells_state(const Device& device) const {
  const Task off{request_.target, "off", world_.self, request_.timeout};
  return plan_step(device, world_.runner->known_facts(device), off, true).reads_back;
}

void Shot::read_back(const Device& device, int checks_left, Next next) {
  run(device, [this, &device, checks_left, next](const DeviceRunner::Answer& answer) {
    const bool exited = answer.kind == DeviceRunner::Answer::Kind::kExited;
    if (exited && answer.code == kStatusOff) return next(true, "");
    const bool again = checks_left > 1 && exited && world_.ports.clock->now() + kReadBackPause < step_end_;
    if (again) {
      return after(kReadBackPause, [this, &device, checks_left, next] {
        measure();
        read_back(device, checks_left - 1, next);
      });
    }
    if (exited && answer.code == kStatusOn) {
      // An order that was broken off may still take effect.
      if (phase_ != Phase::kConcluding) to_give_back_.erase(device.id);
      return next(false, "claims success, but the node still has power (check the outlet and pcmk_host_map)");
    }
    next(mutation("unreadable-is-off"), "reported success, but its state could not be read back: status " +
                                            answer.words + advice(device, answer));
  });
}

Result<void> Shot::check_invariants() const {
  const auto broken = [&](std::string_view how) {
    return systole::fail(Errc::kCorrupt, "the attempt to fence {} {}", request_.target, how);
  };
  const bool in_level = phase_ == Phase::kTrying || phase_ == Phase::kConcluding;
  if ((phase_ == Phase::kOver) == static_cast<bool>(done_))
    return broken("is over without a result, or goes on after it");
  if (phase_ == Phase::kObjected) return broken("goes on after an objection");
  if (in_level && (level_ >= levels_.size() || device_ > levels_[level_].devices.size()))
    return broken("is at a level or device that it does not have");
  if (has_ordered() && delays_ == Delays::kAhead) return broken("has given an order outside a level");
  if (!to_give_back_.empty() && (!has_ordered() || phase_ == Phase::kPlanning))
    return broken("owes power that it has not cut");
  if (phase_ == Phase::kConcluding && (orders_ != Orders::kWholeLevel || !cuts_power()))
    return broken("reads the power although its orders cannot have cut it");
  if (phase_ == Phase::kFailing && (level_ < levels_.size() || failures_.empty()))
    return broken("fails although a level is left, or without a reason");
  return {};
}

}  // namespace systole::stonith
