#include "stonith/devices/device_runner.h"

#include <fmt/ranges.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "base/fence_plugin.h"
#include "base/text.h"
#include "cib/fencing/watchdog_metadata.h"
#include "lrmd/invocation.h"
#include "lrmd/sbd_settings.h"
#include "stonith/watchdog/fallback.h"

namespace systole::stonith {
namespace {

// A check waits so long for its turn, beyond its own time, as the DC does for its result.
constexpr Milliseconds kTurnMost{60000};
constexpr std::size_t kMostPlugins = 1024;
// For an agent that only reads to log out of its device. An order may be waiting behind it.
constexpr Milliseconds kLogout{200};
constexpr Seconds kLeastSilence{2};
// Before a login of restore(), by the number of its refused ones. They span most of the time in which "on" is
// repeated.
constexpr std::array kRestorePauses{Seconds(0), Seconds(5), Seconds(30), Seconds(60)};

std::string words_of(const ProcessResult& result) {
  std::string_view text = result.errors.empty() ? result.output : result.errors;
  // Fence agents mark their error so. What comes before it may be a warning of their interpreter.
  if (const auto mark = text.find("ERROR: "); mark != std::string_view::npos) text.remove_prefix(mark);
  std::string said = lrmd::printable(text, 300);
  while (!said.empty() && said.back() == '\n') said.pop_back();
  switch (result.end) {
    case ProcessResult::End::kExited:
      return fmt::format("ended with {}{}{}", result.code, said.empty() ? "" : ": ", said);
    case ProcessResult::End::kFailedToStart:
      if (result.code == ENOKEY) return "was not run: " + said;
      return fmt::format("cannot be executed: {}", std::strerror(result.code));
    case ProcessResult::End::kSignalled:
      return fmt::format("died of signal {}", result.code);
    case ProcessResult::End::kKilledByUs:
      return "was killed";
  }
  return said;
}

// With port_as_ip, one device stands for a BMC for each node, and each has its own accounts.
std::string login_place(const Device& device, const std::string& target) {
  return device.parameters.contains("port_as_ip") ? target : "";
}

// fence_sbd takes its disks from sbd's settings only while the program sbd runs.
Device with_sbd_disks(Device device, const lrmd::Environment& environment) {
  if (const auto disks = environment.find(lrmd::kOwnSbdDisks);
      device.type == "fence_sbd" && disks != environment.end() && !disks->second.empty())
    device.parameters.try_emplace("devices", fmt::to_string(fmt::join(split(disks->second, "; \t"), ",")));
  return device;
}

std::uint64_t parameters_digest(const Device& device) {
  std::string all;
  for (const auto& [name, value] : device.parameters) all += fmt::format("{}={}\n", name, value);
  return std::hash<std::string>()(all);
}

}  // namespace

DeviceRunner::DeviceRunner(Ports ports, Logger log, Paths paths, std::string node_name)
    : ports_(ports),
      log_(std::move(log)),
      paths_(std::move(paths)),
      node_name_(std::move(node_name)),
      agents_(ports, log_, paths_) {}

DeviceRunner::~DeviceRunner() {
  alive_.end();
  for (auto& [id, job] : jobs_) ports_.timers->cancel(job->timer);
  for (auto& [device, lane] : lanes_) {
    for (auto& job : lane.running) {
      ports_.timers->cancel(job->kill_timer);
      agents_.kill(job->process, SIGKILL);
    }
  }
}

DeviceRunner::Id DeviceRunner::run(const Device& device, const std::string& action, const std::string& target,
                                   Milliseconds timeout, Done done, const FenceTurns& turns) {
  const Rank rank = action == "monitor" || action == "list" ? Rank::kCheck : Rank::kAction;
  return submit(rank, device, action, target, timeout, std::move(done), false, turns);
}

DeviceRunner::Id DeviceRunner::query(const Device& device, const std::string& action,
                                     const std::string& target, Milliseconds timeout, Done done,
                                     bool by_person) {
  return submit(Rank::kQuery, device, action, target, timeout, std::move(done), by_person);
}

DeviceRunner::Id DeviceRunner::restore(const Device& device, const std::string& action,
                                       const std::string& target, Milliseconds timeout, Done done) {
  return submit(Rank::kRestore, device, action, target, timeout, std::move(done));
}

DeviceRunner::Id DeviceRunner::submit(Rank rank, const Device& device, const std::string& action,
                                      const std::string& target, Milliseconds timeout, Done done,
                                      bool by_person, const FenceTurns& turns) {
  auto job = std::make_shared<Job>();
  job->id = ++last_;
  job->device = device;
  job->action = action;
  job->target = target;
  job->done = std::move(done);
  job->timeout = timeout;
  job->rank = rank;
  job->by_person = by_person;
  job->turns = turns;
  jobs_[job->id] = job;
  give_time(job, rank == Rank::kQuery ? timeout : timeout + kTurnMost);
  enqueue(lanes_[device.id], job);
  next(device.id);
  return job->id;
}

DeviceRunner::Id DeviceRunner::refuse(std::string why, Done done) {
  auto job = std::make_shared<Job>();
  job->id = ++last_;
  job->done = std::move(done);
  jobs_[job->id] = job;
  answer_later(job, {Answer::Kind::kFailed, 0, "", std::move(why)});
  return job->id;
}

void DeviceRunner::enqueue(Lane& lane, const JobPtr& job) {
  const auto place = std::ranges::find_if(lane.waiting, [&](const JobPtr& j) { return j->rank < job->rank; });
  lane.waiting.insert(place, job);
}

void DeviceRunner::give_time(const JobPtr& job, Milliseconds time) {
  ports_.timers->cancel(job->timer);
  job->timer = ports_.timers->after(time, [this, job, time] {
    job->timer = 0;
    const bool runs = job->process != 0 || job->device.type == kSbdAgent;
    if (job->process != 0) end_agent(job);
    answer(job, {Answer::Kind::kTimedOut, 0, "",
                 runs ? fmt::format("did not answer within {} ms", time.count())
                      : fmt::format("was not run within {} ms: the device was busy", time.count())});
  });
}

// A BMC has few sessions, and keeps that of a killed agent for a minute. An agent that switches power gets no
// time, because it could still give its order. Our own plugins give none after the signal.
void DeviceRunner::end_agent(const JobPtr& job) {
  const bool reads = job->rank < Rank::kRestore || job->action == "status";
  const bool obeys = job->rank == Rank::kRestore && is_power_plugin(job->device.type);
  if (!reads && !obeys) return agents_.kill(job->process, SIGKILL);
  if (job->kill_timer != 0) return;
  agents_.kill(job->process, SIGTERM);
  job->kill_timer = ports_.timers->after(kLogout, [this, job] { agents_.kill(job->process, SIGKILL); });
}

void DeviceRunner::cancel(Id id) {
  const auto found = jobs_.find(id);
  if (found == jobs_.end()) return;
  const JobPtr job = found->second;
  job->done = nullptr;
  if (job->process != 0) end_agent(job);
  answer(job, {});
}

bool DeviceRunner::has(const std::string& action) const {
  return std::any_of(jobs_.begin(), jobs_.end(),
                     [&](const auto& item) { return item.second->action == action; });
}

// Starts what the device has room for. Answered jobs that still wait are dropped.
void DeviceRunner::next(const std::string& device) {
  Lane& lane = lanes_[device];
  while (!lane.waiting.empty()) {
    const JobPtr job = lane.waiting.front();
    if (jobs_.count(job->id) != 0) {
      if (!make_room(lane, *job)) return;
      lane.waiting.pop_front();
      job->device.type == kSbdAgent ? start_sbd(job) : start(lane, job);
    } else {
      lane.waiting.pop_front();
    }
  }
  if (lane.running.empty()) lanes_.erase(device);
}

bool DeviceRunner::make_room(Lane& lane, const Job& job) {
  const int limit = job.device.action_limit;
  if (limit < 0 || lane.running.size() < static_cast<std::size_t>(limit)) return true;
  for (const auto& running : lane.running) {
    if (running->rank >= job.rank || running->set_aside) continue;
    running->set_aside = true;
    if (running->rank != Rank::kQuery && jobs_.count(running->id) != 0)
      give_time(running, running->timeout + kTurnMost);
    end_agent(running);
    break;
  }
  return false;  // Its end will call next().
}

void DeviceRunner::start(Lane& lane, const JobPtr& job) {
  if (auto refusal = standing_refusal(*job)) return answer_later(job, std::move(*refusal));
  Result<AgentProgram> program = AgentProgram{};
  if (!job->device.type.starts_with("fence_"))
    program = find_program(job->device.type, paths_, *ports_.files);
  if (!program) return answer_later(job, {Answer::Kind::kFailed, 0, "", program.error().message});
  auto spec = device_spec(with_sbd_disks(job->device, inherited_()), known_facts(job->device), job->action,
                          job->target, paths_, *program);
  if (!spec) return answer_later(job, {Answer::Kind::kFailed, 0, "", spec.error().message});
  job->set_aside = false;
  if (job->rank != Rank::kQuery)
    give_time(job, job->timeout);  // That it had to wait is not the device's fault.
  job->started = ports_.clock->now();
  lane.running.push_back(job);
  log_.debug("device {}: action {} {}", job->device.id, job->action, job->target);
  ProcessSpec call = with_environment(std::move(*spec), paths_, inherited_());
  if (is_power_plugin(job->device.type)) {
    const Milliseconds time =
        job->rank == Rank::kRestore ? std::min<Milliseconds>(job->timeout, kRestoreTry) : job->timeout;
    call.environment.emplace_back(kFenceTimeVariable, std::to_string(time.count()));
    if (job->turns.period > Duration::zero())
      call.environment.emplace_back(
          kFenceTurnsVariable,
          fmt::format("{} {}", to_ms(job->turns.into_period(job->started)), to_ms(job->turns.period)));
  }
  job->process = agents_.start_device(job->device.id, std::move(call),
                                      [this, alive = alive_.watch(), job](ProcessResult result) {
                                        if (!alive) return;
                                        hide_secrets(job->device, result);
                                        ended(job, result);
                                      });
}

// It has no process, and takes no place in its lane: each order mostly waits.
void DeviceRunner::start_sbd(const JobPtr& job) {
  const Device& device = job->device;
  const auto refuse = [&](std::string why) {
    answer_later(job, {Answer::Kind::kFailed, 0, "", std::move(why)});
  };
  if (sbd_ == nullptr) return refuse("is not available here");
  if (job->action == "monitor" && !device.parameters.empty())
    return refuse(fmt::format("takes no parameter {}: the nodes name their disks in SYSTOLE_SBD_DEVICE",
                              device.parameters.begin()->first));
  if (job->rank != Rank::kQuery) give_time(job, job->timeout);
  const auto renamed = device.action_names.find(job->action);
  const bool plain = renamed == device.action_names.end() || renamed->second.empty();
  const std::string& action = plain ? job->action : renamed->second;
  // The wait goes by the target's membership, so the slot must be that node's own.
  if (!job->target.empty() && device.port_of(job->target) != job->target)
    return refuse("cannot use pcmk_host_map: a slot has the name of its node");
  if ((action == "monitor") != (job->action == "monitor"))
    return refuse(fmt::format("cannot run {} in place of {}", action, job->action));
  const auto wanted = [this, alive = alive_.watch(), id = job->id] { return alive && jobs_.contains(id); };
  sbd_->run({action, job->target, job->timeout, wanted}, [this, wanted, job](const Result<void>& result) {
    if (!wanted()) return;
    if (result) return answer(job, {Answer::Kind::kExited, 0, "", ""});
    answer(job, {Answer::Kind::kFailed, 0, "", "failed: " + result.error().message});
  });
}

void DeviceRunner::hide_secrets(const Device& device, ProcessResult& result) const {
  SecretNames declared;
  for (const auto& [plugin, cache] : metadata_)
    declared.merge(cache.private_parameters("stonith:" + device.type).value_or(SecretNames()));
  result.errors = without_secrets(std::move(result.errors), device.parameters, declared);
  // After a success the output is a list of outlets, which is parsed.
  if (result.end != ProcessResult::End::kExited || result.code != 0)
    result.output = without_secrets(std::move(result.output), device.parameters, declared);
}

// A failed device is checked by all members. Only those that have checked it before do so early, which keeps
// the logins with a changed password few. When one succeeds, its cleanup lets the others log in.
Duration DeviceRunner::login_pause(const Job& job, const Refusal& refusal) {
  if (job.rank == Rank::kRestore && refusal.restores < kRestorePauses.size())
    return kRestorePauses.at(refusal.restores);
  const Acceptance& last = acceptances_[job.device.id][login_place(job.device, job.target)];
  const bool has_worked =
      last.parameters == job.device.parameters && (last.by_check || job.rank != Rank::kCheck);
  const bool first = refusal.others + std::min(refusal.restores, 1U) == 1;
  if (has_worked && first) return kFirstLoginPause;
  return kLoginPause;
}

std::optional<DeviceRunner::Answer> DeviceRunner::standing_refusal(const Job& job) {
  if (job.rank == Rank::kAction || job.by_person || !is_power_plugin(job.device.type)) return {};
  const auto& refusals = refusals_[job.device.id];
  const auto found = refusals.find(login_place(job.device, job.target));
  if (found == refusals.end() || found->second.parameters != job.device.parameters ||
      ports_.clock->now() - found->second.at >= login_pause(job, found->second))
    return {};
  return Answer{
      .kind = Answer::Kind::kFailed,
      .output = {},
      .words = "was not run, so that the account is not locked. The last login " + found->second.words,
      .login_refused = true};
}

void DeviceRunner::note_login(const Job& job, const Answer& answer) {
  const std::string place = login_place(job.device, job.target);
  if (answer.login_refused) {
    Refusal& refusal = refusals_[job.device.id][place];
    if (refusal.parameters != job.device.parameters) refusal = {job.device.parameters, {}, {}};
    refusal.at = ports_.clock->now();
    refusal.words = answer.words;
    ++(job.rank == Rank::kRestore ? refusal.restores : refusal.others);
    // A BMC that restarts with its host may refuse the logins for the "on" of a reboot.
    if (job.rank != Rank::kRestore)
      tell_login_({job.device.id, place, parameters_digest(job.device), true, answer.words});
  } else if (answer.kind == Answer::Kind::kExited && (answer.code == 0 || answer.code == kStatusOff)) {
    if (const auto found = refusals_.find(job.device.id);
        found != refusals_.end() && found->second.erase(place) > 0)
      tell_login_({job.device.id, place, parameters_digest(job.device), false});
    if (!is_power_plugin(job.device.type)) return;
    Acceptance& last = acceptances_[job.device.id][place];
    if (last.parameters != job.device.parameters) last = {job.device.parameters};
    last.by_check = last.by_check || job.rank == Rank::kCheck;
  }
}

void DeviceRunner::note_foreign_login(const Device& device, const Login& login, const std::string& member) {
  if (login.parameters != parameters_digest(device)) return;
  if (!login.refused) return (void)refusals_[device.id].erase(login.place);
  Refusal& refusal = refusals_[device.id][login.place];
  if (refusal.parameters != device.parameters) refusal = {device.parameters, {}, {}};
  refusal.at = ports_.clock->now();
  refusal.words = fmt::format("was made by {}, and {}", member, login.words);
  if (refusal.others == 0) refusal.others = 1;
}

void DeviceRunner::note_pace(const Job& job, bool answered) {
  if (job.action != "status") return;
  const Duration took = ports_.clock->now() - job.started;
  if (answered) {
    paces_[job.device.id] = {.answered = took};
  } else if (const auto pace = paces_.find(job.device.id); pace != paces_.end()) {
    pace->second.unanswered = std::max(pace->second.unanswered, took);
  }
}

bool DeviceRunner::take_silence(const std::string& device) {
  if (const auto lane = lanes_.find(device); lane != lanes_.end())
    for (const JobPtr& job : lane->second.running) note_pace(*job, false);
  const auto pace = paces_.find(device);
  if (pace == paces_.end() ||
      pace->second.unanswered < std::max<Duration>(kLeastSilence, 3 * pace->second.answered))
    return false;
  paces_.erase(pace);
  return true;
}

void DeviceRunner::ended(const JobPtr& job, const ProcessResult& result) {
  const std::string device = job->device.id;
  Lane& lane = lanes_[device];
  std::erase(lane.running, job);
  job->process = 0;
  note_pace(*job, result.end == ProcessResult::End::kExited &&
                      (result.code == kStatusOn || result.code == kStatusOff));
  ports_.timers->cancel(std::exchange(job->kill_timer, 0));
  Answer a;
  a.kind = result.end == ProcessResult::End::kExited ? Answer::Kind::kExited : Answer::Kind::kFailed;
  a.code = result.code;
  a.output = result.output;
  a.cut = result.output_truncated;
  a.words = words_of(result);
  a.login_refused =
      a.kind == Answer::Kind::kExited && a.code == kExitLoginRefused && is_power_plugin(job->device.type);
  note_login(*job, a);
  const bool waiting_for_it = jobs_.count(job->id) != 0;
  if (job->set_aside && waiting_for_it) {
    enqueue(lane, job);
  } else if (waiting_for_it) {
    answer(job, a);
  }
  if (alive_) next(device);
}

void DeviceRunner::answer(const JobPtr& job, const Answer& answer) {
  if (jobs_.erase(job->id) == 0) return;
  ports_.timers->cancel(job->timer);
  const Done done = std::exchange(job->done, nullptr);
  if (done) done(answer);
}

void DeviceRunner::answer_later(const JobPtr& job, Answer given) {
  ports_.timers->post([this, alive = alive_.watch(), job, given = std::move(given)] {
    if (alive) answer(job, given);
  });
}

void DeviceRunner::metadata(const std::string& type, std::function<void(Result<std::string>)> done) {
  const auto later = [&](Result<std::string> result) {
    ports_.timers->post([alive = alive_.watch(), done, result = std::move(result)] {
      if (alive) done(result);
    });
  };
  if (type == kTestAgent) return later(test_metadata());
  if (type == kSbdAgent) return later(std::string(cib::fencing::kSbdMetadata));
  if (type == kWatchdogAgent) return later(std::string(cib::fencing::kWatchdogMetadata));
  const auto program = find_program(type, paths_, *ports_.files);
  if (!program) return later(fail(program.error()));
  if (metadata_.size() >= kMostPlugins && !program->plugin.empty() && !metadata_.contains(program->plugin))
    return later(fail(Errc::kUnavailable, "more than {} cluster-glue plugins were asked for", kMostPlugins));
  lrmd::MetadataCache& cache =
      metadata_.try_emplace(program->plugin, ports_, paths_, node_name_).first->second;
  cache.ask("stonith:" + type, program->path,
            with_environment(metadata_spec(program->path, program->plugin), paths_, inherited_()),
            std::move(done));
}

void DeviceRunner::facts(const Device& device, std::function<void(const AgentFacts&)> done) {
  if (device.type == kTestAgent || facts_.count(device.type) != 0) {
    ports_.timers->post([this, alive = alive_.watch(), device, done = std::move(done)] {
      if (alive) done(known_facts(device));
    });
    return;
  }
  metadata(device.type, [this, device, done = std::move(done)](const Result<std::string>& xml) {
    if (xml) {
      const AgentFacts read = parse_facts(*xml);
      if (read.known) facts_[device.type] = read;
    } else {
      log_.warning("device {}: {}", device.id, xml.error().message);
    }
    done(known_facts(device));
  });
}

const AgentFacts& DeviceRunner::known_facts(const Device& device) const {
  static const AgentFacts unknown;
  if (device.type == kTestAgent) {
    static const AgentFacts without_status = test_facts({});
    static const AgentFacts with_status = [] {
      Device d;
      d.parameters["status_command"] = "";
      return test_facts(d);
    }();
    return device.parameters.count("status_command") != 0 ? with_status : without_status;
  }
  const auto found = facts_.find(device.type);
  return found == facts_.end() ? unknown : found->second;
}

}  // namespace systole::stonith
