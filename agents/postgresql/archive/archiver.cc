#include "agents/postgresql/archive/archiver.h"

#include <syslog.h>

#include <algorithm>

#include "agents/postgresql/archive/backlog.h"
#include "agents/postgresql/archive/orphan.h"
#include "agents/postgresql/child.h"
#include "agents/postgresql/cluster_link.h"
#include "agents/postgresql/decision/standing.h"
#include "agents/postgresql/decision/wal_reader.h"
#include "agents/postgresql/environment.h"
#include "agents/postgresql/stopped.h"
#include "base/secrets.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kSlow{10}, kLongestCommand{300}, kLongestAbsence{30}, kLinger{3};
constexpr Seconds kFirstPause{1}, kLongestPause{10};  // After a failure.

// As PostgreSQL fills them in.
std::string with_file(std::string_view command, const Path& path, const std::string& name) {
  std::string text;
  for (std::size_t i = 0; i < command.size(); ++i) {
    const std::string_view pair = command.substr(i, 2);
    const bool is_escape = pair == "%p" || pair == "%f" || pair == "%%";
    text += pair == "%p" ? path.string() : pair == "%f" ? name : std::string(1, command[i]);
    i += is_escape ? 1 : 0;
  }
  return text;
}

bool have_same_content(const Path& a, const Path& b) {
  constexpr std::size_t kBlock = 1 << 20;
  for (std::uint64_t offset = 0;; offset += kBlock) {
    const std::string part = read_part(a, offset, kBlock);
    if (part != read_part(b, offset, kBlock)) return false;
    if (part.empty()) return offset > 0;
  }
}

class Archiver {
 public:
  Archiver(Instance& instance, const Layout& layout)
      : instance_(instance), layout_(layout), link_(instance.resource()) {}

  void run() {
    Duration pause = kFirstPause;
    // It stays a moment after its work, because a stop may just be reporting the backlog as it was.
    for (Time worked = clock_now();
         clock_now() - worked < kLinger && clock_now() - heard_ < kLongestAbsence;) {
      const Result<void> done = waits_for_orphan() ? Result<void>() : pass();
      note(done ? "" : done.error().message);
      const auto view = link_.read();
      if (view) heard_ = clock_now();
      const bool has_gaps = view && close_gaps(*view), has_debts = view && look_for_debts(*view);
      const bool has_files = has_gaps || !backlog_files(layout_).empty();
      if (has_files || has_debts) worked = clock_now() + pause;
      // A debt can last for days.
      pause_for(done && (has_files || !has_debts) ? Milliseconds(200) : pause);
      pause = done ? kFirstPause : std::min<Duration>(2 * pause, kLongestPause);
    }
  }

 private:
  bool waits_for_orphan() {
    orphan_since_ = held_since(archive_command_goes_on(), orphan_since_, clock_now());
    return orphan_since_ && clock_now() - *orphan_since_ < kLongestAbsence;
  }

  // A file that fails does not hold up the later ones, unless they fail too.
  Result<void> pass() {
    constexpr unsigned kMostFailures = 3;
    Result<void> first_failure;
    unsigned failures = 0;
    for (const std::string& name : backlog_files(layout_)) {
      const auto view = link_.read();
      if (!view) return {};
      heard_ = clock_now();
      const Origin origin = backlog_origin(layout_);
      const Verdict verdict = decide(name, origin, view->facts, view->published.value_or(Report{}));
      if (verdict == Verdict::kHold && first_failure)
        first_failure = fail(Errc::kConflict,
                             "{} and later files are not in the primary's history. Do not copy them; they "
                             "are dropped when {} runs here and follows the primary",
                             name, instance_.resource());
      if (verdict == Verdict::kWait || verdict == Verdict::kHold ||
          (verdict == Verdict::kArchive && failures >= kMostFailures))
        continue;
      const Result<void> done =
          (verdict == Verdict::kArchive ? archive(name, origin) : Result<void>()).and_then([&] {
            return drop_from_backlog(layout_, name);
          });
      heard_ = clock_now();
      if (!done && failures++ == 0) first_failure = done;
      if (done)
        log(verdict == Verdict::kArchive
                ? name + " is archived"
                : name + " is not archived, because it is not in the primary's history");
    }
    return first_failure;
  }

  // Returns whether there were any.
  bool close_gaps(const ClusterView& view) {
    const Report own = view.published.value_or(Report{});
    const std::set<std::uint32_t> gaps = gaps_to_close(own), closed = instance_.closed_gaps();
    if (gaps.empty() || clock_now() < gaps_due_) return !gaps.empty();
    for (const std::uint32_t gap : gaps) {
      if (closed.contains(gap)) continue;
      const Result<void> done = close_gap(gap, own).and_then([&] { return instance_.add_closed_gap(gap); });
      heard_ = clock_now();
      if (!done) gaps_due_ = clock_now() + kLongestPause;
      const std::string text = done ? history_name(gap) + " is in the archive" : done.error().message;
      if (std::exchange(gap_outcomes_[gap], text) != text) log(text);
    }
    return true;
  }

  // Any file of that name lets a restore go on, so one that the archive has already is left as it is.
  Result<void> close_gap(std::uint32_t gap, const Report& own) {
    const std::string name = history_name(gap);
    const Path source = history_file(layout_, own.position.timeline);
    const std::string history = read_text(source).value_or("");
    if (history.empty()) return fail(Errc::kIo, "cannot read {}", source.string());
    const auto file = stage_file(layout_, name, former_history(gap, history));
    if (!file) return fail(file.error());
    if (fetch(name)) return {};
    // Some commands overwrite. That a file cannot be fetched proves its absence only if another one can be.
    if (may_be_another_history(gap, parse_history(history), own.record.value_or(Record{})) &&
        !fetch(source.filename()))
      return fail(Errc::kConflict,
                  "without a working restore_command, it is not known whether the archive has {}", name);
    return send(*file);
  }

  // Returns whether there were any.
  bool look_for_debts(const ClusterView& view) {
    const Report own = view.published.value_or(Report{});
    const std::vector<Record::Debt> debts = debts_to_look_for(view.facts, own);
    if (debts.empty() || clock_now() < debts_due_) return !debts.empty();
    const auto control = read_control(layout_, layout_.data);
    bool has_found = false;
    if (control && make_backlog_directory(layout_))
      for (const Record::Debt& debt : debts)
        if (!instance_.found_segments().contains(debt.from))  // Otherwise the keeper has yet to record that.
          has_found |= look_for(debt, own.position.timeline, *control);
    heard_ = clock_now();
    debts_due_ = clock_now() + (has_found ? kFirstPause : kLongestPause);
    return true;
  }

  // Up to the first segment that is missing, and no longer than the other work can wait.
  bool look_for(const Record::Debt& debt, std::uint32_t timeline, const Control& control) {
    const std::uint64_t size = control.segment_size;
    const Forks forks = forks_of(layout_, timeline);
    const Position first = segment_at(debt.from.lsn, forks, timeline, size);
    const auto is_whole = [&](const Path& fetched, Position segment) {
      // A power loss can leave a part of a file in the archive, and another database can have used it before.
      const std::string page = read_part(fetched, 0, 64);
      std::error_code error;
      return file_size(fetched, error) == size && address_of_page(page) == segment.lsn &&
             system_of_segment(page) == control.system;
    };
    Position next = first;
    for (const Time until = clock_now() + kSlow; next.timeline <= debt.timeline && clock_now() < until;
         next = segment_at(next.lsn + size, forks, timeline, size))
      if (!fetch(segment_name(next, size), [&](const Path& fetched) { return is_whole(fetched, next); }))
        break;
    if (next == first) return false;
    log(fmt::format("the archive has the segments from {} that come before {}", segment_name(first, size),
                    segment_name(next, size)));
    return instance_.add_found_segments(debt.from, next).has_value();
  }

  Result<std::string> setting(const char* name) const {
    Layout present = layout_;
    if (!is_there(layout_.data)) present.data = layout_.config.parent_path();
    return configured_value(present, name);
  }

  Result<void> archive(const std::string& name, const Origin& origin) {
    const Path file = backlog_directory(layout_) / name;
    if (is_archived_by_orphan(file)) return {};
    if (is_overwritten(file, origin.segment_size)) {
      (void)reopen_timeline(layout_, 1);  // So that the primary names the hole.
      return fail(Errc::kCorrupt, "{} has been overwritten; remove it, and take a new base backup", name);
    }
    return send(file);
  }

  Result<void> send(const Path& file) {
    const std::string name = file.filename();
    const auto command = setting("archive_command");
    if (!command) return fail(command.error());
    if (command->empty())
      return fail(Errc::kInvalidConfig,
                  "archive_command is not set, and the agent cannot use an archive_library");
    if (auto marked = mark_ready(file); !marked) return marked;
    const Result<void> done = run_command("archive_command", *command, file, name);
    if (done || is_in_archive(file)) return {};
    return fail(Errc::kIo, "archive_command has failed for {}: {}", name, done.error().message);
  }

  // PostgreSQL may have archived the file just before it ended, and many commands refuse a second time.
  bool is_in_archive(const Path& file) {
    return fetch(file.filename(), [&](const Path& fetched) { return have_same_content(file, fetched); });
  }

  // Whether restore_command delivers a file of this name that passes the test.
  bool fetch(const std::string& name, const std::function<bool(const Path&)>& test = is_there) {
    const std::string command = setting("restore_command").value_or("");
    const Path fetched = backlog_directory(layout_) / "fetched";
    const bool passes = !command.empty() && erase(fetched) &&
                        run_command("restore_command", command, fetched, name) && test(fetched);
    (void)erase(fetched);
    return passes;
  }

  // One that hangs is given up as soon as a person has corrected the setting.
  Result<void> run_command(const char* name_of_setting, const std::string& command, const Path& path,
                           const std::string& name) {
    // As under PostgreSQL, it runs in the data directory, and gets a path from there.
    const Path directory = is_there(layout_.data) ? layout_.data : "/";
    const auto environment = read_environment(layout_, instance_.parameters().environment);
    if (!environment) return fail(environment.error());
    const auto child = Child::start(
        layout_.owner,
        {.words = {"/bin/sh", "-c", with_file(command, path.lexically_relative(directory), name)},
         .directory = directory,
         .own_group = true,
         .environment = *environment});
    if (!child) return fail(child.error());
    (*child)->end_input();
    std::vector<std::string> said;
    const Time began = clock_now();
    // Its output may stay open after its end, in a process that it leaves behind.
    for (Time look = began + kSlow; !(*child)->exit_code(); pause_for(Milliseconds(5))) {
      while (auto line = (*child)->line({})) said.push_back(std::move(*line));
      if (clock_now() < look) continue;
      look += kSlow;
      note(fmt::format("{} has been running for over {} s for {}", name_of_setting, kSlow.count(), name));
      if (clock_now() - began > kLongestCommand || setting(name_of_setting).value_or(command) != command)
        return fail(Errc::kTimeout, "it has not ended");
    }
    while (auto line = (*child)->line({})) said.push_back(std::move(*line));
    const int code = (*child)->exit_code().value_or(0);
    if (code == 0) return {};
    for (std::string& line : said) line = without_secrets(line, *environment);
    // Some tools end with a trace of their calls.
    const auto cause = std::ranges::find_if(said, [](const std::string& line) {
      return line.find("ERROR") != std::string::npos || line.find("ASSERT") != std::string::npos;
    });
    if (cause != said.end()) said = {*cause};
    return fail(Errc::kIo, "{}", said.empty() ? fmt::format("exit status {}", code) : last_words(said));
  }

  // While the instance is active, its keeper publishes this.
  void note(const std::string& error) {
    if (error != instance_.archive_error() && instance_.set_archive_error(error) && !error.empty())
      log(error);
    Backlog backlog = read_backlog(layout_);
    backlog.error = error;
    if (instance_.role() == Instance::Role::kStopped)
      (void)publish_backlog(link_, backlog);  // It is repeated.
  }

  void log(const std::string& text) const {
    ::syslog(LOG_DAEMON | LOG_NOTICE, "%s: %s", instance_.resource().c_str(), text.c_str());
  }

  Instance& instance_;
  const Layout& layout_;
  ClusterLink link_;
  Time heard_ = clock_now();  // From the daemon.
  std::optional<Time> orphan_since_;
  Time gaps_due_{}, debts_due_{};
  std::map<std::uint32_t, std::string> gap_outcomes_;  // What was last logged of each.
};

}  // namespace

void run_archiver(Instance& instance, const Layout& layout) { Archiver(instance, layout).run(); }

Result<void> keep_archiver(Instance& instance, const Layout& layout, const ClusterFacts& cluster,
                           const Report& own) {
  const bool has_work = !backlog_files(layout).empty() || !gaps_to_close(own).empty() ||
                        !debts_to_look_for(cluster, own).empty();
  return has_work && !instance.runs(Process::kArchiver) ? instance.start(Process::kArchiver) : Result<void>();
}

}  // namespace systole::agents::postgresql
