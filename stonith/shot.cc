#include "stonith/shot.h"

#include <fmt/ranges.h>

#include "base/mutation.h"

namespace systole::stonith {

namespace {

// For what was asked, or for what is done in its place.
std::optional<Milliseconds> configured_time(const Device& device, const std::string& asked,
                                            const std::string& done) {
  for (const std::string& action : {asked, done})
    if (const auto own = device.timeouts.find(action); own != device.timeouts.end()) return own->second;
  return std::nullopt;
}

}  // namespace

std::vector<std::vector<std::string>> plan_levels(const Registry& registry, const Lists& lists,
                                                  const std::string& target, const std::string& action) {
  std::vector<std::vector<std::string>> levels;
  int index = 0;
  for (const auto& level : registry.topology_of(target)) {
    if (level.index != index) levels.emplace_back();
    index = level.index;
    levels.back().insert(levels.back().end(), level.devices.begin(), level.devices.end());
  }
  const auto reaches = [&](const Device& device) {
    return why_out_of_reach(registry, lists, device, {}, target).empty();
  };
  if (!levels.empty()) {
    std::erase_if(levels, [&](const std::vector<std::string>& level) {
      return std::ranges::any_of(level, [&](const std::string& id) {
        return registry.devices.contains(id) && !reaches(registry.devices.at(id));
      });
    });
    return levels;
  }
  std::vector<const Device*> able;
  std::vector<std::string> unfencing;
  for (const auto& [id, device] : registry.devices) {
    if (!device.defect.empty() || !reaches(device)) continue;
    able.push_back(&device);
    if (device.unfences) unfencing.push_back(id);
  }
  if (action == "on" && !unfencing.empty()) return {unfencing};
  std::stable_sort(able.begin(), able.end(),
                   [](const Device* a, const Device* b) { return a->priority > b->priority; });
  for (const Device* device : able) levels.push_back({device->id});
  return levels;
}

Milliseconds time_on_top(const Registry& registry, const Lists& lists, const Request& request) {
  const bool cuts = request.action != "on", delayed = cuts && request.delay >= Milliseconds::zero();
  Milliseconds sum = delayed ? request.delay : Milliseconds::zero();
  bool first = true;
  for (const auto& level : plan_levels(registry, lists, request.target, request.action)) {
    for (const auto& id : level) {
      const auto found = registry.devices.find(id);
      if (found == registry.devices.end()) continue;
      const Device& device = found->second;
      sum += configured_time(device, request.action, cuts ? "off" : "on").value_or(Milliseconds::zero());
      if (delayed && first) sum += std::max(device.delay_for(request.target), device.delay_max);
    }
    first = false;
  }
  return sum;
}

Shot::Shot(World world, Registry registry, Lists lists, Request request, Milliseconds budget,
           std::function<void(Result)> done)
    : world_(std::move(world)),
      registry_(std::move(registry)),
      request_(std::move(request)),
      done_(std::move(done)),
      levels_(plan_levels(registry_, lists, request_.target, request_.action)),
      budget_(budget) {}

void Shot::begin() {
  awake_ = world_.ports.clock->now();
  end_ = awake_ + budget_;
  tick();
  if (levels_.empty())
    failures_.push_back(fmt::format("no device is configured that reaches {}", request_.target));
  after(Duration::zero(), [this] { try_level(); });
}

void Shot::abandon() {
  done_ = nullptr;
  world_.ports.timers->cancel(timer_);
  world_.ports.timers->cancel(tick_);
  world_.runner->cancel(running_);
}

void Shot::stop() {
  abandon();
  if (may_give_back()) give_back();
}

// Of several feeds, who is at it among the others has perhaps taken "off" for granted from one that would
// come on again; where feeds tell their state they are looked at once more in the end. By a single one the
// node has lost all that ran there whoever gives it power. And it may be needed for a quorum.
bool Shot::may_give_back() {
  const auto tells = [this](const std::string& id) {
    const auto device = registry_.devices.find(id);
    return device != registry_.devices.end() && tells_state(device->second);
  };
  const auto safe = [&](const auto& level) { return level.size() == 1 || std::ranges::all_of(level, tells); };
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
    return fmt::format("{} stood still since it was asked, and may have missed what happened", world_.self);
  return world_.objection();
}

// What was cut for a reboot would stay so, and the node would go on with the feeds that it has left. The next
// member tries after that: it could else read back "off" from what comes on again.
void Shot::fail() {
  leave_unclear();
  const auto over = [self = shared_from_this()] {
    self->finish({false, "", fmt::format("{}", fmt::join(self->failures_, "; "))});
  };
  if (to_give_back_.empty()) return over();
  if (!may_give_back()) {
    world_.log.warning("{} has no power from {} now, unless others give it back", request_.target,
                       fmt::join(to_give_back_, " and "));
    return over();
  }
  after(kGiveBackFirst, over);
  give_back(over);
}

// Who tries next switches it off again, and on when it has done so. Our "on" would only come in between: from
// a slow device it takes as long.
void Shot::leave_unclear() {
  if (called_off_) return;  // Nobody tries.
  for (const std::string& device : std::exchange(unclear_, {})) {
    if (to_give_back_.erase(device) == 0) continue;
    world_.log.warning("{} may have no power from {} until it is fenced", request_.target, device);
  }
}

void Shot::finish(Result result) {
  world_.ports.timers->cancel(timer_);
  world_.ports.timers->cancel(tick_);
  if (const auto done = std::exchange(done_, nullptr)) done(std::move(result));
}

void Shot::try_level() {
  const Time now = world_.ports.clock->now();
  if (level_ >= levels_.size() || now >= end_) {
    if (level_ < levels_.size()) failures_.push_back("no time is left");
    return fail();
  }
  level_end_ = now + (end_ - now) / static_cast<std::int64_t>(levels_.size() - level_);
  device_ = 0;
  next_device();
}

void Shot::next_device() {
  const auto& devices = levels_[level_];
  if (device_ == devices.size()) return look_again(0);
  const std::string id = devices[device_];
  const auto device = registry_.devices.find(id);
  if (device == registry_.devices.end()) return level_failed(id, "is not configured, or is stopped");
  if (!device->second.defect.empty()) return level_failed(id, device->second.defect);
  if (device->second.banned_nodes.count(world_.self) != 0) {
    return level_failed(id, "must not be used from here, a location constraint says");
  }
  use(device->second, [this, id](bool ok, const std::string& why) {
    if (!ok) return level_failed(id, why);
    ++device_;
    next_device();
  });
}

// With several feeds the node has lost power only if all were off at one time: another member, which has been
// cut off since, may have given back the first while the last was switched off.
void Shot::look_again(std::size_t index) {
  const auto& devices = levels_[level_];
  if (!cuts_power() || devices.size() == 1 || index == devices.size()) return succeed();
  const Device& device = registry_.devices.at(devices[index]);
  if (!tells_state(device)) return look_again(index + 1);
  read_back(device, kReadBacks, [this, index, id = device.id](bool ok, const std::string& why) {
    if (!ok) return level_failed(id, why);
    look_again(index + 1);
  });
}

void Shot::level_failed(const std::string& device, const std::string& why) {
  failures_.push_back(fmt::format("{} on {} {}", device, world_.self, why));
  world_.log.warning("fencing {} ({}): device {} {}", request_.target, request_.action, device, why);
  ++level_;
  try_level();
}

void Shot::succeed() {
  const auto keep = shared_from_this();
  finish({true, fmt::format("{}", fmt::join(levels_[level_], ",")), ""});
  give_back();
}

// The node is off, and everybody knows, or it was not to be. Now power again, for a reboot.
void Shot::give_back(const std::function<void()>& done) {
  const auto left = std::make_shared<std::size_t>(to_give_back_.size());
  for (const auto& device : std::exchange(to_give_back_, {})) {
    give_back(device, kRetries, [left, done] {
      if (--*left == 0 && done) done();
    });
  }
}

void Shot::give_back(const std::string& id, unsigned tries_left, const std::function<void()>& done) {
  const Device& device = registry_.devices.at(id);
  const auto limit = device.timeouts.find("on");
  world_.runner->run(device, "on", request_.target,
                     limit == device.timeouts.end() ? kGiveBackLimit : limit->second,
                     [self = shared_from_this(), id, tries_left, done](const DeviceRunner::Answer& answer) {
                       if (answer.succeeded()) return done();
                       if (tries_left > 0) return self->give_back(id, tries_left - 1, done);
                       self->world_.log.warning("{} is off, but device {} could not turn it on again: {}",
                                                self->request_.target, id, answer.words);
                       done();
                     });
}

// One device's whole part: facts, reach, delay, action, reading back.
void Shot::use(const Device& device, Next next) {
  const auto waiting = std::make_shared<bool>(true);
  const auto go = [this, &device, next = std::move(next), waiting] {
    if (!std::exchange(*waiting, false) || !done_) return;
    world_.ports.timers->cancel(timer_);
    use_informed(device, next);
  };
  after(kFactsLimit, go);
  world_.runner->facts(device, [self = shared_from_this(), go](const AgentFacts&) { go(); });
}

void Shot::use_informed(const Device& device, Next next) {
  // The levels may have been planned before the agent's metadata was known.
  const std::string unfit =
      why_out_of_reach(registry_, {}, device, world_.runner->known_facts(device), request_.target);
  if (!unfit.empty()) return next(false, unfit);
  check_host(device, [this, &device, next](bool reaches, const std::string& why) {
    if (!reaches) return next(false, why);
    wait_delay(device, [this, &device, next](bool, const std::string&) {
      const std::string action = action_for(device);
      if (!world_.runner->known_facts(device).offers(action) && device.action_names.count(action) == 0) {
        return next(false, fmt::format("has no action {}", action));
      }
      // A time that somebody configured goes before our sharing it out.
      const auto own = configured_time(device, request_.action, action).value_or(Milliseconds::zero());
      end_ += own;
      level_end_ += own;
      const auto retries = device.retries.find(request_.action);
      act(device, action, retries == device.retries.end() ? kRetries : retries->second, next);
    });
  });
}

void Shot::check_host(const Device& device, Next next) {
  if (device.host_check != HostCheck::kStatus) return next(true, "");
  run(device, "status", [next = std::move(next)](const DeviceRunner::Answer& answer) {
    const bool knows = answer.kind == DeviceRunner::Answer::Kind::kExited &&
                       (answer.code == kStatusOn || answer.code == kStatusOff);
    next(knows, knows ? "" : "does not know the node: status " + answer.words);
  });
}

void Shot::wait_delay(const Device& device, Next next) {
  if (!cuts_power() || level_ > 0 || request_.delay < Milliseconds::zero()) return next(true, "");
  Milliseconds delay = device.delay_for(request_.target);
  if (device.delay_max > delay) {
    const auto span = static_cast<std::uint64_t>((device.delay_max - delay).count());
    delay += Milliseconds(world_.ports.random->below(span + 1));
  }
  if (device_ == 0) delay += request_.delay;
  if (delay <= Milliseconds::zero()) return next(true, "");
  world_.log.notice("fencing {} by {}: waiting {} ms as configured", request_.target, device.id,
                    delay.count());
  // Waiting is not the device's time.
  end_ += delay;
  level_end_ += delay;
  after(delay, [next = std::move(next)] { next(true, ""); });
}

std::string Shot::action_for(const Device& device) const {
  if (request_.action != "reboot") return request_.action;
  const AgentFacts& facts = world_.runner->known_facts(device);
  if (levels_[level_].size() > 1 || (facts.known && !reboots(device))) return "off";
  const bool by_parts =
      facts.known && !facts.cycles && facts.offers("off") && facts.offers("on") && facts.offers("status");
  return by_parts && device.action_names.count("reboot") == 0 ? "off" : "reboot";
}

// A switch port or a SAN has "on" and no reboot: the node still runs, and would write again. It is let in
// when it asks for that in its next life. What is not known of an agent does not speak for "on" either.
bool Shot::reboots(const Device& device) const {
  const auto name = device.action_names.find("reboot");
  if (name != device.action_names.end() && !name->second.empty()) return name->second != "off";
  const AgentFacts& facts = world_.runner->known_facts(device);
  return facts.known && facts.offers("reboot");
}

Milliseconds Shot::limit_for(const Device& device, const std::string& action) const {
  Duration limit = level_end_ - world_.ports.clock->now();
  const std::string& asked = action == "status" ? action : request_.action;
  if (const auto own = configured_time(device, asked, action)) limit = std::min<Duration>(*own, limit);
  return std::max(std::chrono::duration_cast<Milliseconds>(limit), Milliseconds(1));
}

void Shot::run(const Device& device, const std::string& action, DeviceRunner::Done done) {
  running_ = world_.runner->run(
      device, action, request_.target, limit_for(device, action),
      [self = shared_from_this(), done = std::move(done)](const DeviceRunner::Answer& answer) {
        self->running_ = 0;
        if (self->done_) done(answer);
      });
}

void Shot::act(const Device& device, const std::string& action, unsigned tries_left, Next next) {
  if (const std::string objected = objection(); !objected.empty()) {
    level_ = levels_.size();  // No other device is tried either.
    called_off_ = !stood_still_;
    return next(false, objected);
  }
  world_.log.notice("fencing {}: {} by device {}", request_.target, action, device.id);
  // From now on it may be off, whatever becomes of the agent.
  if (action == "off" && request_.action == "reboot" && reboots(device)) to_give_back_.insert(device.id);
  run(device, action, [this, &device, action, tries_left, next](const DeviceRunner::Answer& answer) {
    const bool exited = answer.kind == DeviceRunner::Answer::Kind::kExited;
    unclear_.erase(device.id);
    if (!exited) unclear_.insert(device.id);
    if (!answer.succeeded()) {
      if (exited) to_give_back_.erase(device.id);
      const bool again = tries_left > 0 && exited && world_.ports.clock->now() + kRetryPause < level_end_;
      if (!again) return next(false, fmt::format("{} {}", action, answer.words));
      return after(kRetryPause,
                   [this, &device, action, tries_left, next] { act(device, action, tries_left - 1, next); });
    }
    if (action != "off") return next(true, "");
    if (!tells_state(device)) return next(true, "");
    read_back(device, kReadBacks, next);
  });
}

bool Shot::tells_state(const Device& device) const {
  return world_.runner->known_facts(device).offers("status") && !mutation("device-trusted");
}

void Shot::read_back(const Device& device, int checks_left, Next next) {
  run(device, "status", [this, &device, checks_left, next](const DeviceRunner::Answer& answer) {
    const bool exited = answer.kind == DeviceRunner::Answer::Kind::kExited;
    if (exited && answer.code == kStatusOff) return next(true, "");
    const bool again = checks_left > 1 && exited && world_.ports.clock->now() + kReadBackPause < level_end_;
    if (again) {
      return after(kReadBackPause,
                   [this, &device, checks_left, next] { read_back(device, checks_left - 1, next); });
    }
    if (exited && answer.code == kStatusOn) {
      to_give_back_.erase(device.id);
      return next(false, "claims success, but the node still has power");
    }
    next(mutation("unreadable-is-off"),
         "claims success, but the state cannot be read back: status " + answer.words);
  });
}

}  // namespace systole::stonith
