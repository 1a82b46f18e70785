// Operation: one run of a bootstrap command, with its connections to hosts, its progress and its undo log.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <string>

#include "base/time.h"
#include "cli/crm/bootstrap/conf_file.h"
#include "cli/crm/bootstrap/host.h"
#include "cli/crm/bootstrap/undo_log.h"

namespace systole::crm::bootstrap {

// kStopQuorum: the nodes that stay lose quorum, by what the daemons that are to stop say.
enum class Switch : std::uint8_t { kStart, kStop, kStopQuorum };

// What a command needs besides hosts.
class Environment {
 public:
  virtual ~Environment() = default;
  virtual std::unique_ptr<Host> local_host() = 0;
  virtual std::unique_ptr<Host> remote_host(const std::string& destination) = 0;  // Connects at first use.
  // Runs a shell script as root on a host that need not have the program systole, and returns its output.
  virtual Result<std::string> run_script(const std::string& destination, const std::string& script) = 0;
  virtual Time now() = 0;
  virtual void sleep(Duration time) = 0;
  virtual bool interrupted() = 0;  // By a signal. Reports each signal once.
  virtual Result<std::string> random_bytes(std::size_t count) = 0;
  virtual void info(const std::string& message) = 0;
  virtual void warn(const std::string& message) = 0;
  virtual Result<void> confirm(const std::string& question) = 0;  // Error: declined, or nobody to ask.
  // The check before the cluster stops or starts on these nodes, of which this one has an empty name. Error:
  // a person has declined.
  virtual Result<void> approve(const std::vector<std::string>& nodes, Switch what) = 0;
};

// A host that has answered.
struct Machine {
  std::unique_ptr<Host> host;
  HostFacts facts;

  const std::string& name() const { return facts.name; }
  bool has_address(const std::string& address) const;
  // Its entry in the node list, found as the daemon finds it; null: none.
  const ConfiguredNode* entry_in(const ConfFile& conf) const;
  std::string key_path(const ConfFile& conf) const;
};

struct Flags {
  bool yes = false, quiet = false;
  bool force = false;  // Turns the checks that may be wrong about a site into warnings.
};

class Operation {
 public:
  Operation(Environment& environment, Flags flags) : environment_(environment), flags_(flags) {}

  // Runs `command`. If it fails, undoes its changes; the error says whether that worked.
  Result<void> run(const std::function<Result<void>()>& command);

  // Each machine is connected once, and lives as long as the operation.
  Result<Machine*> local();
  Result<Machine*> reach(const std::string& destination);  // A host name or address.
  Result<Machine*> reach(const ConfFile& conf, const ConfiguredNode& node);

  // Announces a step. Error: the user has interrupted the command.
  Result<void> step(const std::string& message);
  void info(const std::string& message);
  void warn(const std::string& message) { environment_.warn(message); }
  Result<void> confirm(const std::string& question);
  // An error, or with --force a warning.
  Result<void> refuse_unless_forced(const std::string& problem);
  // Polls until `done` returns true or an error. `what` completes "Waiting for". Error: kTimeout, kCancelled.
  Result<void> wait_for(const std::string& what, Duration limit, const std::function<Result<bool>()>& done);

  Environment& environment() { return environment_; }
  UndoLog& undo() { return undo_; }
  bool forced() const { return flags_.force; }

 private:
  Result<Machine*> adopt(std::unique_ptr<Host> host);
  Result<void> check_interrupt();

  Environment& environment_;
  Flags flags_;
  std::list<Machine> machines_;  // The local one first.
  UndoLog undo_;
};

}  // namespace systole::crm::bootstrap
