#include "agents/postgresql/keeper.h"

#include <fmt/chrono.h>
#include <sys/wait.h>
#include <syslog.h>

#include "agents/postgresql/archive/archiver.h"
#include "agents/postgresql/archive/backlog.h"
#include "agents/postgresql/environment.h"
#include "base/os/private_log.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Milliseconds kCalm{500}, kHurried{15},
    kWatch{50};  // Between rounds, and between looks at the postmaster.
constexpr Seconds kHurryFor{2}, kFiguresEvery{3}, kTestEvery{3}, kRetestQueriesEvery{30};
constexpr Seconds kCheckLimit{25}, kStartLimit{10}, kStopPatience{20};

Report without_figures(Report report) {
  report.done = report.total = report.oldest_wal = report.archived.lsn = 0;
  report.unreplayed.clear();
  for (auto& [node, replica] : report.replicas)
    replica = {0, replica.kept_from != 0 ? 1U : 0U, replica.connected};
  return report;
}

std::string summary(const Report& report) {
  std::string text = name_of(report.state);
  if (report.dormant) text += ", stays stopped until a node is promoted";
  if (report.gone_back) text += ", has less WAL than it had before";
  if (report.promotable) text += ", may be promoted";
  if (report.obstacle != Obstacle::kNone)
    text += fmt::format("; obstacle: {} {} {}", name_of(report.obstacle), fmt::join(report.nodes, " "),
                        report.detail);
  for (const auto& [node, life] : report.dismissed) text += fmt::format("; {} does not keep up", node);
  const Checks& checks = report.checks;
  for (const std::string& fault :
       {checks.login_error, checks.refused_reload, checks.refused_start, report.bad_parameter})
    if (!fault.empty()) text += "; " + fault;
  if (!report.taken_back.empty())
    text += fmt::format("; the agent has put back {}", fmt::join(report.taken_back, ", "));
  return std::string(trimmed(text));
}

std::string error_of(const Result<void>& result) { return result ? "" : result.error().message; }

}  // namespace

Keeper::Keeper(Instance& instance, const Layout& layout)
    : instance_(instance),
      layout_(layout),
      parameters_(instance.parameters()),
      link_(instance.resource()),
      observer_(layout, parameters_),
      steward_(layout, observer_),
      examiner_(layout),
      mark_(stored_mark(layout)),
      stored_mark_(mark_) {
  mark_.resource = instance.resource();
}

void Keeper::log(const std::string& text) const {
  constexpr std::uintmax_t kLargest = 10 << 20;
  ::syslog(LOG_DAEMON | LOG_NOTICE, "%s: %s", instance_.resource().c_str(), text.c_str());
  if (instance_.disk().is_late()) return;  // The keeper would hang too.
  const Path path = beside(layout_.data, ".log");
  if (std::error_code error; path != layout_.log && file_size(path, error) > kLargest && !error)
    rename(path, beside(path, ".1"), error);
  const WallTime now = std::chrono::system_clock::now();
  hide_from_others(beside(path, ".1"));
  const std::string line = fmt::format("{:%F %T}.{:03} UTC {}: {}\n", fmt::gmtime(epoch_seconds(now)),
                                       to_ms(now.time_since_epoch()) % 1000, instance_.resource(), text);
  [[maybe_unused]] const ssize_t n = ::write(open_private_log(path).get(), line.data(), line.size());
}

// While a server runs, its directory stays what it is. A person who has started a server may have replaced
// the directory since the last round.
Result<void> Keeper::gather_data(Life life) {
  const auto postmaster = find_postmaster(layout_);
  std::error_code error;
  const auto occasion = postmaster ? std::pair(postmaster->pid, std::filesystem::file_time_type())
                                   : std::pair(0, last_write_time(layout_.data / "global/pg_control", error));
  const bool is_database = data_.facts.kind == DataFacts::Kind::kDatabase;
  if (inspected_ == occasion &&
      (postmaster ? !(data_.facts.unfinished && has_answered_) : is_database && !view_.facts.left_alone)) {
    if (is_database) data_.facts.record = stored_record(layout_);
    data_.facts.disowned = !data_.facts.record && has_void_record(layout_);
    return {};
  }
  if (auto finished = finish_exchange(layout_); !finished) {
    const Report stuck{.state = State::kWaiting,
                       .life = life,
                       .mode = parameters_.policy.mode,
                       .obstacle = Obstacle::kRepairFailed,
                       .detail = finished.error().message,
                       .level = kLevel};
    return tell(stuck, Decision::kNever).and_then([&] { return finished; });
  }
  const auto found = inspect(layout_);
  if (!found && (postmaster || found.error().code == Errc::kTimeout)) return fail(found.error());
  if (!found && !view_.facts.left_alone) start_error_ = found.error().message;
  data_ = found.value_or(Inspection{{.kind = DataFacts::Kind::kUnreadable}, {}});
  inspected_ = found ? std::optional(occasion) : std::nullopt;
  return {};
}

void Keeper::gather_server() {
  using enum ServerFacts::Phase;
  const pid_t before = observer_.sight().postmaster.pid;
  server_ = observer_.look(view_.facts, data_.control, data_.facts.record ? data_.facts.record->timeline : 0);
  const Sight& sight = observer_.sight();
  has_answered_ |= sight.answers;
  if (server_.phase == kPrimary) flushed_ = server_.position.lsn;
  server_.taken_back = steward_.taken_back();
  if (!told_ && view_.published)
    server_.taken_back.insert(view_.published->taken_back.begin(), view_.published->taken_back.end());

  // What an earlier keeper has found holds until the server is examined again.
  if (!sight.runs || (before != 0 && before != sight.postmaster.pid))
    examiner_.adopt({});
  else if (!told_ && !examiner_.checks().done && view_.published)
    examiner_.adopt(view_.published->checks);
  if (own_process_) examiner_.tend({parameters_.replication_user, view_.copies()}, sight.loaded);
  server_.checks = examiner_.checks();

  DataFacts& data = data_.facts;
  const bool has_no_voice = server_.phase == kDown || server_.phase == kSilent ||
                            (server_.starts_alone && (server_.sleeps || memory_.is_mute));
  if (!has_no_voice || data.kind != DataFacts::Kind::kDatabase)
    data.wal = {};
  else if (data.wal.end.timeline == 0 || server_.phase == kSilent)
    data.wal = read_wal(layout_, data_.control);
}

Result<Situation> Keeper::gather() {
  auto view = link_.read();
  blind_ = view.has_value();
  if (!view) return fail(view.error());
  view_ = std::move(*view);
  // The sentry only polls, and a demotion waits for its answer.
  for (const auto& [node, peer] : view_.facts.peers)
    if (const std::uint64_t asked = peer.pulse.value_or(Pulse{}).question;
        asked != 0 && std::exchange(question_, asked) != asked)
      instance_.wake(Process::kSentry);
  parameters_ = instance_.parameters();
  const auto life = instance_.life(view_.incarnation);
  if (!life) return fail(life.error());
  if (auto read = gather_data(*life); !read) return fail(read.error());
  gather_server();
  // The facts of the data must be from after the server's end, because a clean shutdown changes them.
  if (!observer_.sight().runs && inspected_ && inspected_->first != 0) {
    if (auto read = gather_data(*life); !read) return fail(read.error());
    gather_server();
  }
  data_.facts.full = is_full(layout_.data) || is_full(layout_.data / "pg_wal");
  data_.facts.backlog = read_backlog(layout_);
  if (data_.facts.backlog.files > 0) data_.facts.backlog.error = instance_.archive_error();
  data_.facts.closed_gaps = instance_.closed_gaps();
  data_.facts.found_segments = instance_.found_segments();
  memory_.failed |= instance_.failure().has_value();  // The sentry may have reported one.
  return Situation{parameters_.policy,
                   view_.facts,
                   data_.facts,
                   server_,
                   instance_.role() == Instance::Role::kPrimary,
                   *life,
                   clock_now(),
                   instance_.disk(),
                   instance_.attempt(view_.incarnation, view_.ring),
                   mark_,
                   instance_.resumes(),
                   instance_.is_unchecked(),
                   instance_.deaths()};
}

void Keeper::examine_first(Time deadline) {
  examiner_.examine_now({parameters_.replication_user, link_.read().value_or(ClusterView{}).copies()},
                        deadline);
}

// Whatever starts next is checked first, because a restore, a copy or a rewind may bring other settings.
Result<void> Keeper::shut_down() {
  observer_.disconnect();
  memory_.has_run = false;
  inspected_.reset();
  server_.phase = ServerFacts::Phase::kDown;
  return stop_postmaster(layout_, kStopPatience).and_then([&] { return instance_.set_unchecked(true); });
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
  report.bad_parameter = instance_.bad_parameter();
  if (report.bad_parameter.empty()) report.bad_parameter = parameters_.problem;
  // While there is no primary, another replica may take WAL from this one.
  if (!report.is_primary() && (report.position.timeline == 0 || !observer_.sight().answers)) return;
  report.hosts = parameters_.hosts.empty() ? view_.addresses : parameters_.hosts;
  report.port = leading_number<unsigned>(observer_.sight().postmaster.port);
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
    // First, because a replica may begin its copy as soon as it has the report.
    if (const std::string wal = report.is_primary() ? link_target(layout_.data / "pg_wal") : Path();
        wal != view_.wal_links[view_.facts.self])
      if (auto told = link_.set_wal_link(wal); !told) return told;
    const bool is_news = !view_.published || without_figures(*view_.published) != without_figures(report);
    if (!is_news && (view_.published == report || clock_now() - published_at_ < kFiguresEvery)) return {};
    if (is_news) hurry_until_ = clock_now() + kHurryFor;
    published_at_ = clock_now();
    return link_.publish(report);
  };
  return (score == Decision::kNever ? set_score().and_then(publish) : publish().and_then(set_score))
      .transform([&] {
        // Without this note the report counts as outdated, which is no reason to leave the round's work
        // undone.
        (void)instance_.note(KeeperProgress{clock_now(), flushed_});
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

Result<void> Keeper::record_promotion(const Record& record, bool resumes) {
  log("promoting, with the record " + record.text());
  return link_.write(record, view_)
      .and_then([&] { return store_record(layout_, record); })
      .and_then([&] { return instance_.set_resumes(resumes); })
      .and_then([&] { return instance_.set_role(Instance::Role::kPrimary); });
}

Result<void> Keeper::apply(const Decision& decision) {
  bool in_force = false;
  if (decision.awaited) {
    // A person may be restoring from an archive, with settings of their own.
    const auto awaits = steward_.await(
        *decision.awaited, view_.facts.left_alone ? Settings() : lasting_settings(layout_, parameters_),
        recycling());
    if (!awaits) return fail(awaits.error());
    in_force = *awaits;
    if (!in_force && hurry_until_ + kHurryFor < clock_now()) hurry_until_ = clock_now() + kCalm;
  }
  if (decision.end_queries && steward_.end_queries()) log("the sessions that held up the replay are ended");
  // A slot that cannot be made must not keep commits waiting for a lost replica.
  Result<void> slots = decision.slots ? steward_.keep_slots(*decision.slots) : Result<void>();
  if (slots) slots = steward_.drop_slots(decision.drop_slots);
  for (const std::string& name : decision.skip_archiving)
    if (mark_done(layout_, {name}))
      log(name + " is not left to PostgreSQL's archiver, which it could hold up");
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
  if (auto set = apply_source(decision); !set) return set;
  if (decision.checkpoint && decision.awaited && in_force) observer_.begin_checkpoint(*decision.awaited);
  return end_requests(decision).and_then([&] { return slots; });
}

Result<void> Keeper::apply_source(const Decision& decision) {
  if (!decision.follow || !decision.source)
    return decision.unfollow ? steward_.set_source("", "") : Result<void>();
  const std::string name =
      decision.identity == Decision::Identity::kOwn ? replica_name(view_.facts.self) : "";
  return steward_.set_source(Source(layout_, *decision.source, parameters_).for_streaming(name), name);
}

Result<void> Keeper::end_requests(const Decision& decision) {
  for (const std::string& node : decision.unchoose)
    if (auto removed = link_.unchoose(node); !removed) return removed;
  return (decision.end_dismissal ? link_.end_dismissal() : Result<void>())
      .and_then([&] { return decision.recovered ? instance_.set_deaths(0) : Result<void>(); })
      .and_then([&] {
        return decision.recheck && !instance_.is_unchecked() ? instance_.set_unchecked(true) : Result<void>();
      });
}

// A mark that cannot be stored is only older, and must not hold up the database.
void Keeper::keep_mark(bool at_once) {
  constexpr Milliseconds kEvery{400};
  const bool is_due = at_once || mark_.version != stored_mark_.version ||
                      mark_.used_timeline != stored_mark_.used_timeline || clock_now() - marked_at_ >= kEvery;
  if (mark_ == stored_mark_ || !is_due || instance_.disk().is_late()) return;
  marked_at_ = clock_now();
  if (store_mark(layout_, mark_)) stored_mark_ = mark_;
}

void Keeper::test_connections(const Decision& decision) {
  const Duration every = decision.test_queries && memory_.query_error ? kRetestQueriesEvery : kTestEvery;
  if (!decision.source || (!decision.test_replication && !decision.test_queries) ||
      clock_now() - tested_at_ < every)
    return;
  const Source source(layout_, *decision.source, parameters_);
  if (decision.test_replication) memory_.replication_error = error_of(source.test_replication());
  if (decision.test_queries) memory_.query_error = error_of(source.test_queries());
  tested_at_ = clock_now();
}

// A recycled segment would be overwritten under its name in the backlog too.
Settings Keeper::recycling() const {
  return {{"wal_recycle", backlog_files(layout_).empty() ? std::nullopt : std::optional<std::string>("off")}};
}

// A replica follows no primary before it is known not to have diverged from it.
Result<void> Keeper::start_server(bool as_primary) {
  has_answered_ = false;
  memory_.has_run = true;
  const auto prepare_replica = [&] {
    // The next primary then names the hole, which is better than a replica that stays down.
    if (const auto collected = collect_backlog(layout_, data_, mark_); !collected)
      log("the WAL that is not archived cannot be kept: " + collected.error().message);
    return make_replica(layout_).and_then([&] { return drop_foreign_histories(layout_, data_.control); });
  };
  const auto prepare_primary = [&] {
    return reopen_timeline(layout_, data_.facts.wal.end.timeline).and_then([&] {
      return erase(layout_.data / "standby.signal");
    });
  };
  Result<void> started =
      (instance_.is_unchecked() ? check_installation(layout_, view_.copies(), clock_now() + kCheckLimit)
                                : Result<void>())
          .transform_error([&](const Error& cause) {
            if (cause.code == Errc::kInvalidConfig) (void)instance_.set_refusal(cause.message);
            return cause;
          })
          .and_then([&] { return instance_.set_unchecked(false); })
          .and_then([&] { return as_primary ? prepare_primary() : prepare_replica(); })
          .and_then([&] { return steward_.settle(lasting_settings(layout_, parameters_)); })
          .and_then([&](const Settings&) { return reset_own_config(layout_); })
          .and_then([&] { return update_own_config(recycling()); })
          .and_then([&](bool) { return read_environment(layout_, parameters_.environment); })
          .and_then([&](const Variables& environment) {
            instance_.show_progress();
            return start_postmaster(
                layout_,
                as_primary ? std::vector<std::string>() : raising_options(layout_, data_.control.least),
                environment, clock_now() + kStartLimit);
          });
  start_error_ = error_of(started);
  return instance_.set_resumes(false).and_then([&] { return started; });
}

Result<void> Keeper::report_failure(bool gives_up) {
  const std::string reason =
      gives_up ? "PostgreSQL keeps dying before it has finished its recovery: " + end_of_log(layout_)
      : !start_error_.empty() ? start_error_
      : has_answered_         ? "PostgreSQL has ended; see " + layout_.log.string()
                              : "PostgreSQL has ended: " + end_of_log(layout_);
  log(reason);
  memory_.failed = true;
  return instance_.set_failure(reason)
      .and_then([&] { return instance_.set_deaths(instance_.deaths() + 1); })
      .and_then(
          [&] { return own_process_ ? link_.report_failure(view_.facts.self, reason) : Result<void>(); });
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
  const Source source(layout_, primary, parameters_);
  const auto copy = [&] {
    const auto wal = place_for_wal(layout_, view_.wal_links[from]);
    if (!wal) log("the copy keeps its WAL in the data directory: " + wal.error().message);
    if (wal && !wal->empty()) log("the copy keeps its WAL in " + wal->string());
    return source.copy(wal.value_or(Path()), progress);
  };
  const auto work = [&] {
    keep_mark(true);
    return shut_down().and_then(
        [&] { return rewinds ? source.rewind(server_.position, data_.control, progress) : copy(); });
  };
  // A replica that cannot log in stays up.
  const Result<void> done = source.test_replication().and_then(work);
  log(fmt::format("the {} from {} {}", rewinds ? "rewind" : "copy", from,
                  done ? "is complete" : "has failed: " + done.error().message));
  note_repair(decision.step, done, clock_now(), memory_);
}

Result<void> Keeper::take_step(const Decision& decision) {
  switch (decision.step) {
    case Decision::Step::kNone:
      break;
    case Decision::Step::kStart:
    case Decision::Step::kResume:
      return starts_ ? start_server(decision.step == Decision::Step::kResume) : Result<void>();
    case Decision::Step::kRestart:
      return shut_down();
    case Decision::Step::kNewLife:
      return instance_.end_life();
    case Decision::Step::kFail:
    case Decision::Step::kGiveUp:
      return report_failure(decision.step == Decision::Step::kGiveUp);
    case Decision::Step::kPromote:
      if (promote_sent_ || !data_.facts.record) break;
      return skip_to_timeline(layout_, data_.control, data_.facts.record->timeline)
          .and_then([&] { return promote_postmaster(layout_); })
          .transform([&] { promote_sent_ = true; });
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
  mark_ = decision.mark;
  const bool stores = decision.write || (decision.store && decision.store != data_.facts.record);
  if (decision.step != Decision::Step::kNone || (stores && memory_.apply_error.empty()))
    hurry_until_ = clock_now() + kHurryFor;
  // PostgreSQL promotes itself while the record is written; its commits wait until a later round has seen
  // that. A failure is recorded before the score falls, or the cluster would begin an ordinary demotion and
  // never hear of it.
  const bool at_once = decision.step == Decision::Step::kPromote || decision.step == Decision::Step::kFail ||
                       decision.step == Decision::Step::kGiveUp;
  const Result<void> begun = at_once ? take_step(decision) : Result<void>();
  // The holders store the record of a promotion while this node prepares for it. That writes wait is told
  // first too, because storing a record may take long.
  const bool announces =
      (decision.report.state == State::kPromoting || decision.report.obstacle == Obstacle::kWritesWait) &&
      !at_once;
  Result<void> told = announces ? tell(decision.report, decision.score) : Result<void>();
  Result<void> applied = apply(decision);
  memory_.apply_error = error_of(applied);
  // A promotion waits to hear of this, and a start would delay the next report.
  if (applied && decision.store && decision.report.record) decision.report.record = decision.store;
  if (!announces) told = tell(decision.report, decision.score);
  // A primary must not start without the setting that makes its commits wait.
  if (decision.step == Decision::Step::kResume && !applied) told = applied;
  auto done =
      told.and_then([&] { return at_once ? begun : take_step(decision); }).and_then([&] { return applied; });
  if (own_process_) {
    keep_mark(false);
    test_connections(decision);
    if (const auto kept = keep_archiver(instance_, layout_, view_.facts, decision.report); done && !kept)
      done = kept;
  }
  if (!done) return fail(done.error());
  return decision;
}

void Keeper::rest() {
  const Time until = clock_now() + (clock_now() < hurry_until_ ? kHurried : kCalm);
  const bool ran = server_.phase != ServerFacts::Phase::kDown;
  while (clock_now() < until && !link_.wait_for_change(std::min<Duration>(kWatch, until - clock_now())))
    if (ran != find_postmaster(layout_).has_value()) break;
  instance_.reap();
  // A server that this process has started and that has ended. The tools' ends belong to their Child.
  if (const pid_t pid = observer_.sight().postmaster.pid; pid > 0) ::waitpid(pid, nullptr, WNOHANG);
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

}  // namespace systole::agents::postgresql
