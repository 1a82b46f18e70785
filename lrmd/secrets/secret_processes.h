// SecretProcesses: starts agents with their secrets filled in, and removes the secrets from what they print.
// A secret goes where the specification has "lrm://": an environment value, or a NAME=VALUE line of standard
// input. It never goes into an argument.
//
// An agent that is not run for lack of a secret ends as kFailedToStart with ENOKEY; `errors` says why.
#pragma once

#include <map>
#include <memory>

#include "base/lifetime.h"
#include "base/log.h"
#include "lrmd/secrets/secret.h"

namespace systole::lrmd {

class SecretProcesses {
 public:
  using Id = Processes::Id;
  using Done = std::function<void(ProcessResult)>;
  SecretProcesses(Ports ports, Logger log, Paths paths);
  ~SecretProcesses();

  // A start needs readable secrets. Other tasks fall back on the values that were read last. Without those, a
  // stop or demote is tried without the parameters, because its failure would get the node fenced.
  Id start_operation(const std::string& resource, const std::string& task, ProcessSpec spec, Done done);
  // A fence agent always needs readable secrets.
  Id start_device(const std::string& device, ProcessSpec spec, Done done);

  void kill(Id id, int signal);  // As Processes::kill().

 private:
  using Values = std::map<std::string, std::string>;  // By parameter.
  struct Launch {
    std::string resource;
    std::string task;  // Empty for a fence agent.
    std::vector<std::string> names;
    ProcessSpec spec;
    Done done;
    Id id = 0;       // The reader's, by which the caller knows it.
    Id process = 0;  // The reader's, then the agent's.
    bool killed = false;
  };
  using LaunchPtr = std::shared_ptr<Launch>;

  Id start(ProcessSpec spec, Done done);
  Id launch(const std::string& resource, const std::string& task, ProcessSpec spec, Done done);
  void on_read(const LaunchPtr& job, const ProcessResult& read);
  void fall_back(const LaunchPtr& job, const std::string& problem);
  // `problem`: why `values` is empty.
  void run(const LaunchPtr& job, const Values& values, const std::string& problem = {});
  void finish(const LaunchPtr& job, ProcessResult result);

  Ports ports_;
  Logger log_;
  Paths paths_;
  std::map<Id, LaunchPtr> launches_;
  struct Remembered {
    Values values;
    bool reported = false;  // The log says that the files are unreadable.
  };
  std::map<std::string, Remembered> remembered_;  // By resource, until its stop.
  Lifetime alive_;
};

}  // namespace systole::lrmd
