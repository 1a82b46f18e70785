#include "agents/postgresql/keeper.h"

#include <fmt/chrono.h>
#include <sys/wait.h>
#include <syslog.h>

#include <fstream>

#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Milliseconds kCalm{500}, kHurried{15},
    kWatch{50};  // Between rounds, and between looks at the postmaster.
constexpr Seconds kHurryFor{2}, kFiguresEvery{3}, kTestEvery{3}, kRetestQueriesEvery{30};
constexpr Seconds kCheckLimit{25}, kStartLimit{10}, kStopPatience{20};

Report without_figures(Report report) {
  report.done = report.total = report.oldest_wal = report.position.lsn = 0;
  for (auto& [node, replica] : report.replicas)
    replica = {0, replica.kept_from != 0 ? 1U : 0U, replica.connected};
  return report;
}

std::string summary(const Report& report) {
  std::string text = name_of(report.state);
  if (report.promotable) text += ", may be promoted";
  if (report.obstacle != Obstacle::kNone)
    text += fmt::format("; obstacle: {} {} {}", name_of(report.obstacle), fmt::join(report.nodes, " "),
                        report.detail);
  for (const auto& [node, life] : report.dismissed) text += fmt::format("; {} does not keep up", node);
  return std::string(trimmed(text));
}

std::string error_of(const Result<void>& result) { return result ? "" : result.error().message; }

}  // namespace

Keeper::Keeper(Instance& instance, const Layout& layout, Parameters parameters)
    : instance_(instance),
      layout_(layout),
      parameters_(std::move(parameters)),
      link_(instance.resource()),
      observer_(layout, parameters_.replication_user) {}

void Keeper::log(const std::string& text) const {
  constexpr std::uintmax_t kLargest = 10 << 20;
  ::syslog(LOG_DAEMON | LOG_NOTICE, "%s: %s", instance_.resource().c_str(), text.c_str());
  if (instance_.disk().is_late()) return;  // The keeper would hang too.
  const Path path = beside(layout_.data, ".log");
  if (std::error_code error; path != layout_.log && file_size(path, error) > kLargest && !error)
    rename(path, beside(path, ".1"), error);
  const WallTime now = std::chrono::system_clock::now();
  std::ofstream(path, std::ios::app) << fmt::format(
      "{:%F %T}.{:03} UTC {}: {}\n", fmt::gmtime(epoch_seconds(now)), to_ms(now.time_since_epoch()) % 1000,
      instance_.resource(), text);
}

Result<Situation> Keeper::gather() {
  auto view = link_.read();
  blind_ = view.has_value();
  if (!view) return fail(view.error());
  view_ = std::move(*view);
  const auto life = instance_.life(view_.incarnation);
  if (!life) return fail(life.error());
  const auto postmaster = find_postmaster(layout_);
  const bool runs = postmaster.has_value();
  // A person who has started this server may have replaced its directory since the last round.
  if (runs && std::exchange(seen_server_, postmaster->pid) != postmaster->pid && !memory_.has_run)
    inspected_ = false;
  // While a server runs, its directory stays what it is.
  if (!inspected_ || !runs || (data_.facts.unfinished && has_answered_)) {
    if (const auto finished = finish_exchange(layout_); !finished) {
      const Report stuck{.state = State::kWaiting,
                         .life = *life,
                         .mode = parameters_.policy.mode,
                         .obstacle = Obstacle::kRepairFailed,
                         .detail = finished.error().message};
      const auto told = tell(stuck, Decision::kNever);
      return fail(told ? finished.error() : told.error());
    }
    const auto found = inspect(layout_);
    if (!found && (runs || found.error().code == Errc::kTimeout)) return fail(found.error());
    if (!found && !view_.facts.left_alone) start_error_ = found.error().message;
    data_ = found.value_or(Inspection{{.kind = DataFacts::Kind::kUnreadable}, {}});
    inspected_ = found.has_value();
  } else if (data_.facts.kind == DataFacts::Kind::kDatabase) {
    data_.facts.record = stored_record(layout_);
  }
  server_ =
      observer_.look(view_.nodes(), data_.control, data_.facts.record ? data_.facts.record->timeline : 0);
  if (runs && server_.phase == ServerFacts::Phase::kDown) inspected_ = false;
  data_.facts.disowned = !data_.facts.record && has_void_record(layout_);
  server_.needs_restart |= instance_.is_unchecked();
  if (auto found = find_wal_end(); !found) return fail(found.error());
  if (server_.phase == ServerFacts::Phase::kDown && std::exchange(limits_unchecked_, false) &&
      !has_answered_ && memory_.has_run) {
    log("PostgreSQL has not started as a replica; it is tried again with limits as high as before");
    memory_.has_run = false;
    start_error_.clear();
  }
  memory_.has_run =
      (memory_.has_run || server_.phase != ServerFacts::Phase::kDown) && !view_.facts.left_alone;
  if (server_.phase >= ServerFacts::Phase::kReplica && !std::exchange(has_answered_, true))
    if (auto cleared = instance_.set_suspect(false); !cleared) return fail(cleared.error());
  memory_.failed |= instance_.failure().has_value();  // The sentry may have reported one.
  return Situation{parameters_.policy,
                   view_.facts,
                   data_.facts,
                   server_,
                   instance_.role() == Instance::Role::kPrimary,
                   *life,
                   clock_now(),
                   instance_.disk(),
                   instance_.attempt(view_.incarnation, view_.ring)};
}

// A replica takes no connections until it knows which transactions were open, which it cannot if one of them
// had many subtransactions. It can be promoted all the same. Only its shutdown tells where its WAL ends.
Result<void> Keeper::find_wal_end() {
  constexpr Seconds kMuteAfter{2};
  if (server_.phase == ServerFacts::Phase::kDown) return {};
  const Recovery& recovery = observer_.recovery();
  const bool alone = server_.phase == ServerFacts::Phase::kStarting && !recovery.receives &&
                     !data_.facts.unfinished && is_replica(layout_);
  const auto known = instance_.wal_end();
  if (!alone || !recovery.waits || !waiting_ || waiting_->second != recovery.segment)
    waiting_ = {clock_now(), recovery.segment};
  if (!alone) return known ? instance_.set_wal_end(std::nullopt) : Result<void>();
  if (known && known->segment == recovery.segment.lsn && (recovery.waits || was_at_end_)) {
    was_at_end_ = true;
    server_ = {.phase = ServerFacts::Phase::kReplica,
               .position = known->end,
               .forks = forks_of(layout_, known->end.timeline),
               .newest_timeline = newest_timeline(layout_),
               .replayed_all = true};
    return {};
  }
  if (!own_process_ || view_.facts.left_alone || clock_now() - waiting_->first < kMuteAfter) return {};
  log("PostgreSQL has replayed its WAL, but takes no connections; it is restarted to find the end of that "
      "WAL");
  const std::uint64_t segment = recovery.segment.lsn;
  return shut_down()
      .and_then([&] { return read_control(layout_, layout_.data); })
      .and_then([&](const Control& control) {
        data_.control = control;
        return instance_.set_wal_end(Instance::WalEnd{control.needed, segment});
      });
}

Result<void> Keeper::shut_down() {
  observer_.disconnect();
  memory_.has_run = inspected_ = was_at_end_ = false;
  waiting_.reset();
  server_.phase = ServerFacts::Phase::kDown;
  return stop_postmaster(layout_, kStopPatience);
}

void Keeper::complete(Report& report) {
  report.directory = layout_.data;
  report.kept = kept_directories(layout_);
  if (report.state == State::kRecovering && server_.position.lsn > data_.control.redo) {
    report.done = server_.position.lsn - data_.control.redo;
    report.total = server_.received > server_.position.lsn ? server_.received - data_.control.redo : 0;
  } else if (report.state == State::kPromoting && server_.received > server_.position.lsn) {
    replay_began_ = replay_began_.value_or(server_.position.lsn);
    report.done = server_.position.lsn - *replay_began_;
    report.total = server_.received - *replay_began_;
  }
  if (!report.is_primary()) return;
  report.hosts = parameters_.hosts.empty() ? view_.addresses : parameters_.hosts;
  report.port = leading_number<unsigned>(find_postmaster(layout_).value_or(Postmaster{}).port);
}

// A score falls before the report says why, and rises after it.
Result<void> Keeper::tell(Report report, int score) {
  blind_ = false;
  complete(report);
  if (summary(report) != summary(told_.value_or(view_.published.value_or(Report{})))) log(summary(report));
  told_ = report;
  const auto set_score = [&] {
    return view_.score == score_value(score) ? Result<void>() : link_.set_score(score);
  };
  const auto publish = [&]() -> Result<void> {
    const bool is_news = !view_.published || without_figures(*view_.published) != without_figures(report);
    if (!is_news && (view_.published == report || clock_now() - published_at_ < kFiguresEvery)) return {};
    if (is_news) hurry_until_ = clock_now() + kHurryFor;
    published_at_ = clock_now();
    return link_.publish(report);
  };
  return (score == Decision::kNever ? set_score().and_then(publish) : publish().and_then(set_score)).map([&] {
    // Without this note the report counts as outdated, which is no reason to leave the round's work undone.
    (void)instance_.note(KeeperProgress{clock_now(), memory_.reached.lsn});
  });
}

// The members are read first, so the life has lasted into their time.
Result<void> Keeper::begin_attempt() {
  return link_.read().and_then([&](const ClusterView& view) {
    return instance_.life(view.incarnation).and_then([&](Life life) {
      return instance_.begin_attempt(life, view.ring);
    });
  });
}

Result<void> Keeper::record_promotion(const Record& record) {
  log("promoting, with the record " + record.text());
  return link_.write(record, view_).and_then([&] { return store_record(layout_, record); }).and_then([&] {
    return instance_.set_role(Instance::Role::kPrimary);
  });
}

Result<void> Keeper::apply(const Decision& decision) {
  bool in_force = false;
  if (decision.awaited) {
    // A person may be restoring from an archive, with settings of their own.
    const auto awaits =
        observer_.await(*decision.awaited, view_.facts.left_alone ? Settings() : own_settings());
    if (!awaits) return fail(awaits.error());
    in_force = *awaits;
    if (!in_force && hurry_until_ + kHurryFor < clock_now()) hurry_until_ = clock_now() + kCalm;
  }
  // A slot that cannot be made must not keep commits waiting for a lost replica.
  Result<void> slots = decision.slots ? observer_.keep_slots(*decision.slots) : Result<void>();
  if (decision.store && decision.store != data_.facts.record)
    if (auto stored = store_record(layout_, *decision.store); !stored) return stored;
  if (decision.write) {
    auto written =
        link_.write(*decision.write, view_).and_then([&] { return store_record(layout_, *decision.write); });
    if (!written) return written;
    log("recorded " + decision.write->text());
  }

  if (decision.disown) {
    log("this primary's history is not the recorded one, so its copy no longer counts");
    if (auto removed = void_record(layout_); !removed) return removed;
  }
  if (decision.unfollow)
    if (auto set = observer_.set_source("", ""); !set) return set;
  if (decision.follow && decision.source) {
    const std::string& self = view_.facts.self;
    const Source source(layout_, *decision.source, parameters_.replication_user);
    if (auto set = observer_.set_source(source.for_streaming(self), replica_name(self)); !set) return set;
  }
  if (decision.checkpoint && decision.awaited && in_force) observer_.begin_checkpoint(*decision.awaited);
  for (const std::string& node : decision.unchoose)
    if (auto removed = link_.unchoose(node); !removed) return removed;
  return slots;
}

void Keeper::test_connections(const Decision& decision) {
  const Duration every = decision.test_queries && memory_.query_error ? kRetestQueriesEvery : kTestEvery;
  if (!decision.source || (!decision.test_replication && !decision.test_queries) ||
      clock_now() - tested_at_ < every)
    return;
  const Source source(layout_, *decision.source, parameters_.replication_user);
  if (decision.test_replication) memory_.replication_error = error_of(source.test_replication());
  if (decision.test_queries) memory_.query_error = error_of(source.test_queries());
  tested_at_ = clock_now();
}

Settings Keeper::own_settings() const {
  std::error_code error;
  const std::uint64_t limit = parameters_.wal_limit != 0
                                  ? parameters_.wal_limit
                                  : space(layout_.data / "pg_wal", error).capacity / 10;
  // In whole gigabytes if it is large, because some file systems change their size all the time.
  const std::uint64_t megabytes =
      parameters_.wal_limit == 0 && limit >> 32U != 0 ? limit >> 30U << 10U : limit >> 20U;
  return {
      {"hot_standby", "on"},
      {"wal_log_hints", "on"},
      {"recovery_target_timeline", "latest"},
      // From an archive, a diverged copy would get a history with which it cannot start.
      {"restore_command", ""},
      {"wal_retrieve_retry_interval", "1s"},
      {"max_slot_wal_keep_size", fmt::format("{}MB", std::clamp<std::uint64_t>(megabytes, 1, 1U << 30U))}};
}

Result<void> Keeper::start_server() {
  Settings settings = own_settings();
  // It follows no primary before it is known not to have diverged from it.
  settings["primary_conninfo"] = settings["primary_slot_name"] = "";
  has_answered_ = false;
  memory_.has_run = true;
  // Asking for the configured limits takes longer than the start itself. Those of a demoted primary are too
  // low only if they have been lowered since its start. It then ends at once, and gather() tries again.
  const bool was_primary = data_.facts.record && data_.facts.record->primary == view_.facts.self;
  limits_unchecked_ = !std::exchange(has_started_, true) && own_process_ && was_primary && data_.facts.clean;
  return (instance_.is_unchecked() ? check_installation(layout_, view_.copies(), clock_now() + kCheckLimit)
                                   : Result<void>())
      .or_else([&](const Error& cause) {
        if (cause.code == Errc::kInvalidConfig) (void)instance_.set_refusal(cause.message);
      })
      .and_then([&] { return instance_.set_unchecked(false); })
      .and_then([&] { return make_replica(layout_); })
      .and_then([&] { return configure(layout_, settings); })
      .and_then([&](bool) { return drop_foreign_histories(layout_, data_.control); })
      .and_then([&] {
        instance_.show_progress();
        // Nor does the keeper wait for it then, because the next primary waits for this node's report.
        if (limits_unchecked_) return start_postmaster(layout_, {}, clock_now());
        return start_postmaster(layout_, raising_options(layout_, data_.control.least),
                                clock_now() + kStartLimit);
      })
      .or_else([&](const Error& cause) { start_error_ = cause.message; });
}

Result<void> Keeper::report_failure() {
  const std::string reason = !start_error_.empty() ? start_error_
                             : has_answered_       ? "PostgreSQL has ended; see " + layout_.log.string()
                                                   : "PostgreSQL has ended: " + end_of_log(layout_);
  log(reason);
  memory_.failed = true;
  return instance_.set_failure(reason)
      .and_then([&] { return instance_.set_suspect(!has_answered_); })
      .and_then([&] { return own_process_ ? link_.report_failure(view_.facts.self) : Result<void>(); });
}

void Keeper::repair(const Decision& decision, const Report& primary) {
  const bool rewinds = decision.step == Decision::Step::kRewind;
  const std::string from = primary.record ? primary.record->primary : "";
  const auto progress = [&](std::uint64_t done, std::uint64_t total) {
    instance_.show_progress();
    const auto view = link_.read();
    if (!view) return true;
    view_ = *view;
    Report report = decision.report;
    report.life = instance_.life(view_.incarnation).value_or(report.life);
    report.done = done;
    report.total = total;
    if (rewinds) report.system.clear();  // Its copy proves nothing now.
    if (const auto told = tell(report, Decision::kNever); !told) log(told.error().message);
    const auto peer = view_.facts.peers.find(from);
    return peer != view_.facts.peers.end() && peer->second.report.value_or(Report{}).is_primary();
  };
  const Source source(layout_, primary, parameters_.replication_user);
  const auto work = [&] {
    return shut_down().and_then([&] { return instance_.set_wal_end(std::nullopt); }).and_then([&] {
      return rewinds ? source.rewind(server_.position, data_.control, progress) : source.copy(progress);
    });
  };
  // A replica that cannot log in stays up.
  const Result<void> done = source.test_replication().and_then(work);
  log(fmt::format("the {} from {} {}", rewinds ? "rewind" : "copy", from,
                  done ? "is complete" : "has failed: " + done.error().message));
  const bool impossible = !done && done.error().code == Errc::kUnsupported;
  (rewinds ? memory_.rewind_spent : memory_.copy_spent) = done || impossible;
  memory_.stuck_since.reset();
  memory_.replication_error.reset();
  memory_.repair_error = impossible ? "" : error_of(done);
  failed_repairs_ = memory_.repair_error.empty() ? 0 : std::min(failed_repairs_ + 1, 6U);
  memory_.repair_after = clock_now() + Seconds((1U << failed_repairs_) - 1);
}

Result<void> Keeper::take_step(const Decision& decision) {
  switch (decision.step) {
    case Decision::Step::kNone:
      break;
    case Decision::Step::kStart:
      return starts_ ? start_server() : Result<void>();
    case Decision::Step::kRestart:
      return shut_down();
    case Decision::Step::kNewLife:
      return instance_.end_life();
    case Decision::Step::kFail:
      return report_failure();
    case Decision::Step::kPromote:
      if (promote_sent_ || !data_.facts.record) break;
      return skip_to_timeline(layout_, data_.control, data_.facts.record->timeline)
          .and_then([&] { return promote_postmaster(layout_); })
          .map([&] { promote_sent_ = true; });
    case Decision::Step::kRewind:
    case Decision::Step::kCopy:
      if (own_process_ && decision.source) repair(decision, *decision.source);
      break;
  }
  return {};
}

Result<Decision> Keeper::round() {
  const auto situation = gather();
  if (!situation) return fail(situation.error());
  Decision decision = decide(*situation, memory_);
  const bool stores = decision.write || (decision.store && decision.store != data_.facts.record);
  if (decision.step != Decision::Step::kNone || (stores && memory_.apply_error.empty()))
    hurry_until_ = clock_now() + kHurryFor;
  // PostgreSQL promotes itself while the record is written; its commits wait until a later round has seen
  // that. A failure is recorded before the score falls, or the cluster would begin an ordinary demotion and
  // never hear of it.
  const bool at_once = decision.step == Decision::Step::kPromote || decision.step == Decision::Step::kFail;
  const Result<void> begun = at_once ? take_step(decision) : Result<void>();
  // The holders store the record of a promotion while this node prepares for it. That writes wait is told
  // first too, because storing a record may take long.
  const bool announces =
      (decision.report.state == State::kPromoting || decision.report.obstacle == Obstacle::kWritesWait) &&
      !at_once;
  Result<void> told = announces ? tell(decision.report, decision.score) : Result<void>();
  Result<void> applied = apply(decision);
  memory_.apply_error = error_of(applied);
  if (!announces) told = tell(decision.report, decision.score);
  const auto done =
      told.and_then([&] { return at_once ? begun : take_step(decision); }).and_then([&] { return applied; });
  if (own_process_) test_connections(decision);
  if (!done) return fail(done.error());
  return decision;
}

void Keeper::rest() {
  const Time until = clock_now() + (clock_now() < hurry_until_ ? kHurried : kCalm);
  const bool ran = server_.phase != ServerFacts::Phase::kDown;
  while (clock_now() < until && !link_.wait_for_change(std::min<Duration>(kWatch, until - clock_now())))
    if (ran && !find_postmaster(layout_)) break;
  // A server that this process has started and that has ended. The tools' ends belong to their Child.
  if (const pid_t pid = observer_.last_pid(); pid > 0) ::waitpid(pid, nullptr, WNOHANG);
}

Result<Decision> Keeper::run_until(Time deadline, const std::function<bool(const Decision&)>& is_enough) {
  hurry_until_ = clock_now() + kHurryFor;
  for (;;) {
    auto decision = round();
    if ((decision ? is_enough(*decision) : decision.error().code == Errc::kUnsupported) ||
        clock_now() >= deadline)
      return decision;
    rest();
  }
}

void Keeper::run() {
  own_process_ = true;
  hurry_until_ = clock_now() + kHurryFor;
  std::string last_error;
  for (;;) {
    if (!blind_) instance_.show_progress();
    const auto decision = round();
    const std::string error = decision ? "" : decision.error().message;
    if (std::exchange(last_error, error) != error && !error.empty()) log(error);
    if (!decision) pause_for(kWatch);
    rest();
  }
}

Result<void> publish_stopped(Instance& instance, ClusterLink& link, const Layout* layout) {
  const auto view = link.read();
  if (!view) return fail(view.error());
  const auto life = instance.life(view->incarnation);
  if (!life) return fail(life.error());
  Report report{.life = *life};
  if (layout != nullptr) {
    const DataFacts data =
        inspect(*layout)
            .value_or(Inspection{{.kind = DataFacts::Kind::kDatabase, .system = kUnknownSystem}, {}})
            .facts;
    report.system = data.kind == DataFacts::Kind::kDatabase ? data.system : "";
    report.record = data.record;
    report.directory = layout->data;
    report.kept = kept_directories(*layout);
  }
  return (view->score.empty() ? Result<void>() : link.set_score(std::nullopt))
      .and_then([&] { return view->published == report ? Result<void>() : link.publish(report); })
      .and_then([&] {
        return view->pulse && !instance.runs(Process::kSentry) ? link.set_pulse(std::nullopt)
                                                               : Result<void>();
      });
}

}  // namespace systole::agents::postgresql
