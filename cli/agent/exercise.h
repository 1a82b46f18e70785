// Takes an OCF agent through the life of a resource, and judges each exit code as the cluster would.
#pragma once

#include <map>

#include "base/result.h"
#include "cli/agent/description.h"
#include "cli/agent/hiding.h"

namespace systole::cli::agent {

using Parameters = std::map<std::string, std::string>;  // Without OCF_RESKEY_.

struct Answer {
  int code = 0;
  std::string output, errors;
  Milliseconds took{};
};

struct Call {
  std::string action;
  Parameters parameters;
  Milliseconds timeout = kDefaultTimeout;
  Programs hidden = {};  // They do not exist for this action.
};

enum class Origin { kStart, kAnyAction };  // Of a process.

// The agent under test.
class Subject {
 public:
  virtual ~Subject() = default;
  // Error: kTimeout if it had to be killed, kUnsupported if the programs cannot be hidden, any other if it
  // could not be run.
  virtual Result<Answer> run(const Call& call) = 0;
  virtual bool has_promotion_score() = 0;
  // The processes that its actions created and that still run after at most `patience`.
  virtual std::vector<Process> survivors(Origin origin, Milliseconds patience) = 0;
  // Kills the processes that its starts created, and no other.
  virtual Result<void> kill_service() = 0;
};

enum class Killing { kAllowed, kForbidden };

// Leaves the resource stopped if the agent can stop it. Touches nothing if the resource is active at first.
void exercise(Subject& subject, const Description& description, const Parameters& parameters, Killing killing,
              const Report& report);

}  // namespace systole::cli::agent
