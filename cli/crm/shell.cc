#include "cli/crm/shell.h"

#include <algorithm>

#include "admin/language/cursor.h"
#include "admin/language/text.h"
#include "admin/language/xml.h"
#include "admin/operations/standstill.h"
#include "admin/session/cib_server.h"
#include "base/text.h"
#include "cli/crm/arguments.h"
#include "cli/crm/commands/configure_commands.h"
#include "cli/crm/commit.h"
#include "cli/crm/support/not_offered.h"
#include "cli/crm/support/waiting.h"
#include "report/status/cluster_view.h"

namespace systole::crm {
namespace {

constexpr Seconds kSettleTimeout{300};

// `raw` behind its first word.
std::string_view behind_word(std::string_view raw) {
  raw = trimmed(raw);
  const auto end = raw.find_first_of(" \t");
  return end == std::string_view::npos ? std::string_view{} : trimmed(raw.substr(end));
}

// A start of what was wanted already counts as new, so that -w says if it still does not run.
void forget_wanted(const Operation& operation, const Configuration& configuration, RecordedFailures& known) {
  const auto* meta = std::get_if<SetMeta>(&operation);
  if (meta == nullptr || meta->name != "target-role") return;
  for (const std::string& id : without_tags(configuration, meta->resources))
    walk(configuration.find_resource(id),
         [&](pugi::xml_node part) { known.wanted.erase(object_id(moved_whole(part))); });
}

Words still_running(Shell& shell, const std::set<std::string>& named) {
  const auto document = shell.fresh_document();
  if (!document) return {};
  const pengine::ClusterStatus status = pengine::cluster_status(*document, local_time(shell.context().now()));
  Words running;
  for (const std::string& id : named)
    if (const auto* found = cli::find_status(status.resources, id);
        found != nullptr && found->active() && found->disabled)
      running.push_back(id);
  return running;
}

}  // namespace

Shell::Shell(cli::Context& context) : Workspace(context), path_{&root_level()} {
  options_.editor = context.variable("EDITOR");
  options_.pager = context.variable("PAGER");
  constexpr long kNarrowest = 40;
  if (const auto columns = lenient_number<std::int64_t>(context.variable("COLUMNS")).value_or(0);
      columns >= kNarrowest)
    options_.columns = static_cast<std::size_t>(columns);
}

// -- Output.

void Shell::out(std::string_view text) { context().console->out(text); }

void Shell::page(std::string_view text) {
  if (!can_ask() || !show_in_pager || !show_in_pager(text)) out(text);
}

bool Shell::error_in(std::string_view where, std::string_view message) {
  context().console->flush();
  context().console->err(fmt::format("ERROR: {}{}{}\n", where, where.empty() ? "" : ": ", message));
  return false;
}

bool Shell::error(std::string_view message) { return error_at_word(std::string::npos, message); }

bool Shell::error_at_word(std::size_t words_left, std::string_view message) {
  return error_in(line_ == nullptr ? "" : std::to_string(line_->line_of_word(words_left)), message);
}

bool Shell::report(const Notes& notes, const WorkingCopy* copy) {
  for (const Note& note : abridged(notes)) {
    const std::string origin = copy == nullptr ? "" : copy->origin_of(note);
    const char* way_out = note.kind == Note::Kind::kActive       ? ", or --force"
                          : note.kind == Note::Kind::kValidation ? " (crm -F makes the change all the same)"
                                                                 : "";
    if (note.severity == Note::Severity::kWarning)
      warn(note.text);
    else if (origin.empty())
      error(note.text + way_out);
    else
      error_in(origin, note.text + way_out);
  }
  return !refuses(notes);
}

void Shell::tell_outcome(const Notes& notes) {
  for (const Note& note : notes)
    if (note.severity == Note::Severity::kInfo) info(note.text);
}

bool Shell::overrides(std::string_view objection, std::string_view remedy, bool force) {
  if (!force && !options_.force) return error(fmt::format("{}{}", objection, remedy));
  warn(fmt::format("{}; going on, as forced", objection));
  return true;
}

void Shell::warn(std::string_view message) {
  context().console->flush();
  context().console->err(fmt::format("WARNING: {}\n", message));
}

void Shell::info(std::string_view message) { context().console->out(fmt::format("INFO: {}\n", message)); }

bool Shell::usage(const Invocation& call) {
  return error(fmt::format("usage: {} {}", call.command.name, call.command.usage));
}

bool Shell::ask(std::string_view question) { return interactive ? confirm(question) : options_.force; }

bool Shell::confirm(std::string_view question) {
  if (options_.force) return true;
  if (!ask_line || line_ != nullptr) return false;
  context().console->flush();
  const auto answer = ask_line(fmt::format("{} (y/n)? ", question));
  return answer && (equal_ignoring_case(*answer, "y") || equal_ignoring_case(*answer, "yes"));
}

// -- Session and working copy.

void Shell::use_shadow(const std::string& name, bool keep_changes) {
  switch_to_shadow(name);
  if (!keep_changes || !changed()) working_.reset();
}

void Shell::forget_old() {
  forget_missing_agents();
  known_failures_.reset();
  if (!changed()) working_.reset();
}

Result<WorkingCopy*> Shell::working() {
  if (!working_) {
    auto document = fresh_document();
    if (!document) return fail(document.error());
    working_ = WorkingCopy::of(std::move(*document));
    excused_.clear();
  }
  return &*working_;
}

bool Shell::commit(bool force) {
  auto copy = working();
  if (!copy) return error(copy.error());
  if (!(*copy)->changed()) return true;
  warn_of_clones();
  return commit_copy(*this, **copy, force || options_.force || options_.relaxed, options_.check) && settle();
}

void Shell::warn_of_clones() {
  if (!changed()) return;
  const UnsetCloneOptions told = excused_;
  excuse_clones();
  UnsetCloneOptions fresh = excused_;
  std::erase_if(fresh, [&](const UnsetCloneOption& each) { return told.contains(each); });
  if (fresh.empty()) return;
  for (const UnsetCloneOption& old : unset_clone_options(working_->base, local_time(context().now())))
    fresh.erase(old);
  report(clone_warnings(*this, fresh));
}

void Shell::excuse_clones() {
  if (working_) excused_ = unset_clone_options(working_->mine, local_time(context().now()));
}

bool Shell::change(const std::function<Result<void>(Configuration&)>& edit) {
  auto document = fresh_document();
  if (!document) return error(document.error());
  Change change{WorkingCopy::of(std::move(*document))};
  Configuration configuration = change.configuration();
  const auto done = edit(configuration);
  return done ? carry_out(change) : error(done.error());
}

bool Shell::perform(const Operation& operation) {
  auto change = fresh_document().and_then(
      [&](cib::Document live) { return prepare(*this, std::move(live), operation); });
  if (change && known_failures_) forget_wanted(operation, change->configuration(), *known_failures_);
  if (change) warn_of_standstills(*this, operation, *change);
  return change ? carry_out(*change) : error(change.error());
}

bool Shell::carry_out(Change& change) {
  if (refuses(change.notes)) return report(change.notes);
  const Words remarks = remarks_on_switchovers(*this, change);
  if (!commit_change(*this, change)) return false;
  if (auto sent = send_orders(**session(), change.orders); !sent) return error(sent.error());
  tell_outcome(change.notes);
  for (const std::string& remark : remarks) info(remark);
  return report(change.notes);
}

bool Shell::settle(bool always) {
  if ((!options_.wait && !always) || !live()) return true;
  auto waited = known_failures_ ? wait_for_rollouts(*this, known_failures_->rollouts, named_, kSettleTimeout)
                                : wait_idle_and_report(*this, kSettleTimeout);
  // A command that always waits judges itself whether the work that the DC has left undone matters.
  if (always && !waited && waited.error().code == Errc::kConflict) waited = {};
  // Other failures are only warnings: the cluster may have recovered, or they may have another cause.
  Words failed;
  if (known_failures_) {
    const RecordedFailures before = *std::exchange(known_failures_, present_failures());
    const RecordedFailures after = known_failures_.value_or(RecordedFailures());
    for (const std::string& text : new_failures(before, after)) warn(text);
    // A start that is repeated causes no action, but has worked no better than the first.
    failed = left_failed(named_.contains("resource start") ? RecordedFailures() : before, after, named_);
  }
  const std::set<std::string> named = std::exchange(named_, {});
  if (!waited) return error(waited.error());
  if (const Words running = named.contains("resource stop") ? still_running(*this, named) : Words();
      !running.empty())
    return error(cli::printable(
        fmt::format("The change was made, but {0} still runs; `crm explain {0}` says why", running.front())));
  for (const std::string& id : failed)
    error(cli::printable(
        fmt::format("The change was made, but {0} does not work; `crm explain {0}` says why", id)));
  return failed.empty();
}

std::optional<RecordedFailures> Shell::present_failures() {
  if (!live()) return std::nullopt;
  auto failures = recorded_failures(**session(), local_time(context().now()));
  return failures ? std::optional(std::move(*failures)) : std::nullopt;
}

// -- Levels.

std::string Shell::prompt() const {
  const std::string& shadow = context().choice.shadow;
  const std::string& file = context().choice.file;
  const std::string place = !file.empty()    ? file.substr(file.rfind('/') + 1)
                            : shadow.empty() ? "live"
                                             : shadow;
  return fmt::format("crm({}){}{}# ", place, path_.back()->name, changed() ? "*" : "");
}

void Shell::enter(const Level& level) {
  if (path_.back() != &level) path_.push_back(&level);
}

bool Shell::is_within(const Level& level) const { return std::ranges::find(path_, &level) != path_.end(); }

bool Shell::go_up() {
  if (path_.size() == 1) return true;
  const bool left = path_.back() != &configure_level() || leave_configure();
  if (left || !interactive) path_.pop_back();
  return left;
}

bool Shell::leave_configure() {
  if (!changed()) {
    working_.reset();
    return true;
  }
  if (!one_shot_) last_command = "configure commit";
  if (!interactive && working_->rehearsed) {
    info("Dry run: the changes were not committed");
    working_.reset();
    return true;
  }
  if (!interactive) {
    const bool done = commit(false);
    working_.reset();
    return done;
  }
  const auto answer =
      ask_line ? ask_line("There are changes pending. Commit them (y/n/c: stay here)? ") : std::nullopt;
  if (!answer || equal_ignoring_case(*answer, "c")) return !answer ? (working_.reset(), true) : false;
  if ((equal_ignoring_case(*answer, "y") || equal_ignoring_case(*answer, "yes")) && !commit(false))
    return false;
  working_.reset();
  return true;
}

bool Shell::finish() {
  const bool left = leave_configure();
  if (!left) quit_ = false;
  context().console->flush();
  return left;
}

// -- Lines.

bool Shell::run_command(const Command& command, Words args, std::string_view raw) {
  if (!args.empty() && (args.back() == "--help" || (args.size() == 1 && args.back() == "-h"))) {
    out(help_of_command(level(), command, options_.columns));
    return true;
  }
  // Two levels change this host's files and services, whatever file or shadow is in use.
  const bool on_cluster = (context().choice.file.empty() && context().choice.shadow.empty()) ||
                          &level() == &cluster_level() || &level() == &corosync_level();
  if (on_cluster && std::ranges::count(level().commands, command.name, &Command::name) > 0)
    if (const auto local = cli::check_no_cib_server(); !local) return error(local.error());
  if (working_ && command.run != run_define) working_->index.reset();
  if (options_.wait && !known_failures_) known_failures_ = present_failures();
  if (options_.wait) {
    named_.insert(args.begin(), args.end());
    if (&level() == &resource_level()) named_.insert("resource " + std::string(command.name));
  }
  last_command = fmt::format("{}{}{}", level().name, level().name.empty() ? "" : " ", command.name);
  return command.run(*this, Invocation{command, std::move(args), raw});
}

bool Shell::run_words(const Words& words, std::string_view raw) {
  if (words.size() == 1 && (words.front() == "--help" || words.front() == "-h")) {
    out(help_of_level(level(), options_.columns));
    return true;
  }
  const auto found = find_command(level(), words.front());
  if (!found.candidates.empty())
    return error(fmt::format("'{}' is ambiguous: {}", words.front(), join(found.candidates, ", ")));
  if (found.command != nullptr)
    return run_command(*found.command, Words(words.begin() + 1, words.end()), raw);
  if (found.level == nullptr) {
    if (const auto missing = not_offered(level().name, words.front()); !missing.empty())
      return error(missing);
    const auto where = level().name.empty() ? std::string{} : fmt::format(" in {}", level().name);
    std::string hint = suggest_command(level(), words.front());
    if (is_clause_word(words.front()) || is_assignment(words.front()))
      hint = "; does the line before lack its backslash?";
    else if (level().name.empty() && kind_named(words.front()) != nullptr)
      hint =
          "; objects are defined in `configure`, and a file of them is read by `configure load update FILE`";
    return error(fmt::format("no such command: {}{} (`help` lists what there is){}",
                             beginning(words.front(), 80), where, hint));
  }
  const std::size_t depth = path_.size();
  enter(*found.level);
  if (words.size() == 1) return true;
  // `configure show` at the top: done there, then back here, unless the command itself went elsewhere.
  const bool done = run_words(Words(words.begin() + 1, words.end()), behind_word(raw));
  if (path_.size() == depth + 1 && path_.back() == found.level && !one_shot_) {
    if (found.level == &configure_level() && !interactive && !done) forget_working();
    return go_up() && done;
  }
  return done;
}

bool Shell::run_line(std::string_view line) {
  const auto text = decode_text(line);
  if (!text) return error(text.error());
  return std::ranges::all_of(logical_lines(*text),
                             [&](const LogicalLine& each) { return run_statement(each); });
}

bool Shell::run_statement(const LogicalLine& statement) {
  for (const auto& warning : statement.warnings)
    warn(line_ == nullptr ? warning : fmt::format("{}: {}", line_->number, warning));
  const std::string_view line = statement.text;
  auto words = split_words(line);
  if (!words) {
    // XML may hold what the shell takes for an open quote.
    if (behind_word(line).empty() || !line.starts_with("xml")) return error(words.error());
    words = Words{"xml"};
  }
  if (words->empty()) return true;
  if (interactive) forget_old();
  const bool done = run_words(*words, line);
  // A person can still act on it before the commit. A batch may set the attribute in a later line.
  if (interactive) warn_of_clones();
  context().console->flush();
  return done;
}

bool Shell::start_at_level(const Words& words) {
  const auto found = words.size() == 1 ? find_command(level(), words.front()) : Found{};
  if (found.level != nullptr) enter(*found.level);
  return found.level != nullptr;
}

int Shell::run_once(const Words& arguments) {
  one_shot_ = true;
  const auto read = read_arguments(arguments);
  if (!read) return error(read.error()), 1;
  for (const auto& warning : read->warnings) warn(warning);
  const Words& words = read->words;
  Words quoted;
  for (const auto& word : words) {
    const auto equals = word.find('=');
    quoted.push_back(is_assignment(word)
                         ? word.substr(0, equals + 1) + quote(std::string_view(word).substr(equals + 1))
                         : word);
  }
  const bool done = run_words(words, join(quoted, " "));
  if (!done) forget_working();
  const bool left = !done || finish();
  context().console->flush();
  return done && left ? 0 : 1;
}

int Shell::run_batch(std::string_view text, const std::string& from) {
  int code = 0;
  const auto decoded = decode_text(text);
  if (!decoded) return error(fmt::format("{}: {}", from, decoded.error().message)), 1;
  for (const auto& line : logical_lines(*decoded)) {
    line_ = &line;
    const bool done = run_statement(line);
    line_ = nullptr;
    if (!done) code = 1;
    if (quit_) break;
    if (!done && !options_.force) {
      if (changed()) {
        error(fmt::format("{}: stopped at line {}; nothing that was not committed before it is kept", from,
                          line.number));
        forget_working();
      }
      return 1;
    }
  }
  return finish() ? code : 1;
}

}  // namespace systole::crm
