// One of PostgreSQL's programs, run as the owner while the agent goes on.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agents/postgresql/disk.h"
#include "agents/postgresql/owner.h"
#include "agents/variables/variables.h"
#include "base/os/fd.h"
#include "base/os/pipes.h"
#include "base/time.h"

namespace systole::agents::postgresql {

inline Time clock_now() { return std::chrono::steady_clock::now(); }
void pause_for(Duration time);

class Child {
 public:
  struct Call {
    std::vector<std::string> words;  // The first is a whole path.
    // With a log, it is a server: it writes there, has a session of its own and outlives the agent.
    Path log = {};
    Path directory = "/";
    bool own_group = false;      // It outlives the agent's process group, and is killed with its children.
    Variables environment = {};  // A person's. See environment.h.
  };
  static Result<std::unique_ptr<Child>> start(const Owner& owner, const Call& call);
  // Runs a function in a copy of this process. What it returns is the child's only line.
  static Result<std::unique_ptr<Child>> copy(const std::function<std::string()>& work);
  Child(pid_t pid, Fd output, ProgramInput input = {}, bool own_group = false)
      : pid_(pid), output_(std::move(output)), input_(std::move(input)), own_group_(own_group) {}
  ~Child();  // Kills it, unless it is a server.
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  pid_t pid() const { return pid_; }
  // What its input cannot take at once is passed on by line().
  void send(std::string_view text) { input_.send(text); }
  void end_input() { input_.end(); }
  // The next line of its output or errors. Nothing at their end, or at the deadline.
  std::optional<std::string> line(Time deadline);
  std::optional<int> exit_code();  // Nothing while it runs.
  bool has_closed() const { return closed_; }
  // Its lines. Error: kTimeout, or kIo with what it has said.
  Result<std::vector<std::string>> finish(Duration limit);

 private:
  pid_t pid_;
  Fd output_;  // Not open for a server.
  ProgramInput input_;
  bool own_group_;
  std::string unread_;
  bool closed_ = false;
  std::optional<int> code_;
};

Result<std::vector<std::string>> run_tool(const Owner& owner, std::vector<std::string> words, Duration limit,
                                          const Variables& environment = {});
// A program's last words, as one short line.
std::string last_words(const std::vector<std::string>& lines);

}  // namespace systole::agents::postgresql
