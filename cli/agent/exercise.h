// Takes an OCF agent through the life of a resource, and judges each exit code as the cluster would.
#pragma once

#include <map>

#include "base/result.h"
#include "cli/agent/description.h"

namespace systole::cli::agent {

using Parameters = std::map<std::string, std::string>;  // Without OCF_RESKEY_.

struct Answer {
  int code = 0;
  std::string output, errors;
  Milliseconds took{};
};

// The agent under test.
class Subject {
 public:
  virtual ~Subject() = default;
  // Error: kTimeout if it had to be killed, any other if it could not be run.
  virtual Result<Answer> run(const std::string& action, const Parameters& parameters,
                             Milliseconds timeout) = 0;
  virtual bool has_promotion_score() = 0;
  // The processes that its actions started and that still run after at most `patience`.
  virtual std::vector<std::string> survivors(Milliseconds patience) = 0;
};

// Leaves the resource stopped if the agent can stop it. Touches nothing if the resource is active at first.
void exercise(Subject& subject, const Description& description, const Parameters& parameters,
              const Report& report);

}  // namespace systole::cli::agent
