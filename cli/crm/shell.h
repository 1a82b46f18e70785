// Shell: the crm shell without its terminal. Takes lines, finds the command in the tables, runs it; holds
// what lasts between lines: the level, the session, the working copy of the configuration, the options.
//
// Everything it needs is given in a cli::Context, so that a test runs it on a document in memory.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/checks/clones.h"
#include "admin/edit/agents.h"
#include "admin/edit/configuration.h"
#include "admin/operations/operations.h"
#include "admin/session/context.h"
#include "admin/state/failures.h"
#include "cib/document.h"
#include "cli/crm/command.h"

namespace systole::crm {

struct Options {
  bool force = false, wait = false, debug = false;
  // Each lifts one kind of refusal. `force` lifts none.
  bool may_fence = false, may_run_twice = false, may_lose_data = false;
  bool colour = true;  // On a terminal only.
  bool sort = true;    // Objects in `show` by kind and id.
  bool colour_always = false;
  bool check = true;           // A commit asks the agents and the scheduler.
  bool relaxed = false;        // What they object to is a warning.
  bool clear_children = true;  // `resource stop` and its like override what a container's members say.
  std::size_t columns = 80;    // Of help texts.
  std::string editor;
  std::string pager;
};

// The status section that `cibstatus` edits and `simulate` uses, with the CIB that it came in.
struct EditedStatus {
  cib::Document cib;
  std::string origin;  // "live", "shadow:NAME" or a file.
  Words changes;
};

struct Completion {
  Words candidates;  // For the last word.
  std::string help;  // Of the parameter or option whose value is to follow.
};

class Shell : public Workspace {
 public:
  explicit Shell(cli::Context& context);

  // -- Lines in. Each returns the exit code (0, or 1 for a command that failed).
  int run_once(const Words& words);                               // crm configure show
  int run_batch(std::string_view text, const std::string& from);  // crm -f FILE: stops at the first error
  bool run_line(std::string_view line);                           // One logical line at the present level.
  // `crm configure` alone: goes to that level, where a batch or the terminal goes on. False: words are a
  // command.
  bool start_at_level(const Words& words);
  // Leaving: changes not committed yet are committed (batch) or asked about. False: stay.
  bool finish();
  bool quit_wanted() const { return quit_; }
  bool one_shot() const { return one_shot_; }  // One command from the command line.

  // -- For the prompt and completion.
  const Level& level() const { return *path_.back(); }
  std::string prompt() const;
  Completion complete(std::string_view line_before_cursor);

  // -- For commands.
  void out(std::string_view text);
  void page(std::string_view text);      // The same, but a person sees a long text in the pager.
  bool error(std::string_view message);  // "ERROR: …"; returns false.
  bool error(const Error& e) { return error(e.message); }
  // In a batch, names the line of the word that `words_left` counts from the end of the statement.
  bool error_at_word(std::size_t words_left, std::string_view message);
  // Prints warnings and errors, with the lines that `copy` knows. False: there is an error among them.
  bool report(const Notes& notes, const WorkingCopy* copy = nullptr);
  void tell_outcome(const Notes& notes);                                    // Prints the others.
  int line_number() const { return line_ == nullptr ? 0 : line_->number; }  // In a batch.
  // Whether to go on in spite of `objection`: with force it is a warning, else an error that ends in
  // `remedy`.
  bool overrides(std::string_view objection, std::string_view remedy, bool force = false);
  void warn(std::string_view message);
  void info(std::string_view message);
  bool usage(const Invocation& call);   // "ERROR: usage: …"
  bool ask(std::string_view question);  // Interactive only; otherwise the answer is no, with force yes.
  // The same, but on any terminal. A question that scripts have never been asked must depend on can_ask().
  bool confirm(std::string_view question);
  bool can_ask() const { return ask_line && line_ == nullptr && (interactive || typed); }

  Options& options() { return options_; }
  bool interactive = false;
  bool typed = false;        // A person has typed this one command at a prompt.
  std::string last_command;  // For the history: "resource stop". Never an argument, which may be a password.
  // Asks a person; set by the terminal.
  std::function<std::optional<std::string>(const std::string& prompt)> ask_line;
  // Shows a text that is longer than the window in the pager; set by the terminal. False: it has not.
  std::function<bool(std::string_view text)> show_in_pager;
  // Runs the person's editor on a text; set by the terminal. None: not possible here.
  std::function<Result<std::string>(const std::string& text)> edit_text;

  // Empty: the cluster (or CIB_file) again. Changes not committed yet are dropped, or kept for a commit
  // there.
  void use_shadow(const std::string& name, bool keep_changes = false);

  // The working copy of the configure level; read from the cluster at first use.
  Result<WorkingCopy*> working();
  void forget_working() { working_.reset(); }
  bool changed() const { return working_ && working_->changed(); }  // And not committed yet.
  bool commit(bool force);
  // Warns once of each clone that commands have left without promotable or interleave in the working copy.
  void warn_of_clones();
  void excuse_clones();  // Those that it has now get no such warning.

  // One change outside of `configure`: on a copy of its own, committed at once. False: said why.
  bool change(const std::function<Result<void>(Configuration&)>& edit);
  // The same for an operation of admin/.
  bool perform(const Operation& operation);
  bool carry_out(Change& change);
  // After a change: with -w, until the cluster has nothing to do. Warns of what has failed meanwhile.
  bool settle(bool always = false);

  std::optional<EditedStatus>& edited_status() { return edited_status_; }

  bool is_within(const Level& level) const;
  bool go_up();  // False: changes could not be committed, or the person stays with them.
  void enter(const Level& level);
  void quit() { quit_ = true; }

 private:
  bool run_statement(const LogicalLine& line);
  bool error_in(std::string_view where, std::string_view message);
  bool run_words(const Words& words, std::string_view raw);
  bool run_command(const Command& command, Words args, std::string_view raw);
  bool leave_configure();
  std::optional<RecordedFailures> present_failures();
  // A person may sit here for days: without changes of their own they see what there is now.
  void forget_old();

  Options options_;
  std::vector<const Level*> path_;

  std::optional<WorkingCopy> working_;
  UnsetCloneOptions excused_;  // Of the working copy: warned of already, or loaded from a file.

  std::optional<RecordedFailures> known_failures_;  // With -w: before the command, or after the last wait.
  std::set<std::string> named_;                     // With -w: the words of the commands since then.

  bool quit_ = false;
  bool one_shot_ = false;
  std::optional<EditedStatus> edited_status_;
  const LogicalLine* line_ = nullptr;  // In a batch.
};

}  // namespace systole::crm
