// What this node knows of its instance until the next boot, and the agent's processes. The files are root's.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "agents/postgresql/settings.h"
#include "base/os/fd.h"

namespace systole::agents::postgresql {

// These run beside PostgreSQL while the instance is active. The archiver runs while the archive has a gap to
// close or segments to look for, and while there is a backlog, also after a stop.
enum class Process : std::uint8_t { kKeeper, kSentry, kTester, kArchiver };
std::optional<Process> process_started_by(std::string_view argument);
bool rest_unless_woken(Duration time);  // Returns whether Instance::wake() has ended it.

class Instance {
 public:
  Instance();  // The one that OCF_RESOURCE_INSTANCE names.
  const std::string& resource() const { return resource_; }

  enum class Role : std::uint8_t { kStopped, kReplica, kPrimary };
  Role role() const;
  Result<void> set_role(Role role);

  // The layout of its start, so that a later mistake in postgresql.conf fails no monitor and no stop. The
  // process acts as the owner afterwards.
  Result<Layout> layout() const;
  Result<void> begin(const Layout& layout, Role role);

  // Another resource that is active with this data directory, such as this one under its former id.
  std::optional<std::string> other_user(const Layout& layout) const;
  // No start has checked the configuration: the server was found running, or the check took too long.
  bool is_unchecked() const { return read("unchecked").has_value(); }
  Result<void> set_unchecked(bool unchecked);
  // What the keeper has then found wrong. It outlasts a stop, so that the next start can fail with it.
  std::optional<std::string> refusal() const { return read("refusal"); }
  Result<void> set_refusal(const std::optional<std::string>& reason) { return write("refusal", reason); }

  Result<Life> life(std::uint64_t incarnation);  // A new one if the daemon has restarted.
  std::optional<Life> present_life(std::uint64_t incarnation) const;  // It begins none.
  Result<void> end_life();

  std::optional<std::string> failure() const { return read("failure"); }
  Result<void> set_failure(const std::string& reason) { return write("failure", reason); }
  unsigned deaths() const;  // See Situation::deaths. This outlasts a stop.
  Result<void> set_deaths(unsigned deaths);
  bool resumes() const { return read("resumes").has_value(); }  // See Situation::resumes.
  Result<void> set_resumes(bool resumes);

  // Those of the start or the last reload. If the environment's are invalid, a reload keeps the former ones.
  Parameters parameters() const;
  Result<void> take_parameters();
  std::string bad_parameter() const { return read("bad-parameter").value_or(""); }

  std::string archive_error() const { return read("archive-error").value_or(""); }
  Result<void> set_archive_error(const std::string& error) { return write("archive-error", error); }
  std::set<std::uint32_t> closed_gaps() const;  // See DataFacts::closed_gaps. A start forgets them.
  Result<void> add_closed_gap(std::uint32_t timeline);
  std::map<Position, Position> found_segments() const;  // See DataFacts. A start forgets them too.
  Result<void> add_found_segments(Position from, Position to);

  // An action holds this lock while it has ended the keeper. Nothing: another process has it.
  std::optional<Fd> lock_keeper(Duration patience) const;

  // See Situation::attempt. It outlasts a stop, and the first attempt among the same members counts.
  std::optional<Life> attempt(std::uint64_t incarnation, std::uint64_t ring) const;
  Result<void> begin_attempt(Life life, std::uint64_t ring);
  Result<void> end_attempt() { return write("attempt", std::nullopt); }

  std::uint64_t question() const;  // See SentryFacts::question.
  Result<void> set_question(std::uint64_t question);

  // The tester's notes.
  struct DiskTest {
    Disk result = Disk::kUnproven;
    std::string problem = {};
    Time began{};        // The write that is under way, if there is one.
    Duration stalled{};  // Before that write.
    Time proven{};

    DiskFacts at(Time now) const;
  };
  Result<void> note(const DiskTest& test);
  // A tester that hangs outlasts a stop, so the next start knows of that hang.
  std::optional<DiskTest> disk_test() const;
  DiskFacts disk() const;

  Result<void> note(const KeeperProgress& progress);
  KeeperProgress progress() const;

  bool runs(Process process) const { return pid_of(process).has_value(); }
  bool is_stuck(Process process) const;
  Result<void> start(Process process);
  void wake(Process process) const;
  void reap();  // The processes that this one has started, and that have ended.
  Result<void> end(Process process, Duration limit = Seconds(10));  // With the tools that it runs.
  // In that process. The first fails if there is another, or if the one that started it has ended.
  Result<void> become(Process process);
  void show_progress() const;

 private:
  std::optional<std::string> read(const char* name) const;
  Result<void> write(const char* name, const std::optional<std::string>& text);
  std::optional<pid_t> pid_of(Process process) const;

  std::string resource_;
  Path directory_;
  Fd lock_;
  std::vector<pid_t> started_;
};

}  // namespace systole::agents::postgresql
