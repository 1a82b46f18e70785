// An agent that runs on this host with the environment that a cluster gives it. The cluster's tools, when the
// agent calls them, work on a scratch CIB with this one node, so a running cluster is not changed.
#pragma once

#include <memory>

#include "admin/session/context.h"
#include "cli/agent/descendants.h"
#include "cli/agent/exercise.h"

namespace systole::cli::agent {

class LocalSubject final : public Subject {
 public:
  // `path` is absolute. `instance` is the resource's name.
  static Result<std::unique_ptr<LocalSubject>> create(const Context& context, std::string path,
                                                      const std::string& instance);
  LocalSubject(const LocalSubject&) = delete;
  LocalSubject& operator=(const LocalSubject&) = delete;
  ~LocalSubject() override;

  Result<Answer> run(const std::string& action, const Parameters& parameters, Milliseconds timeout) override;
  bool has_promotion_score() override;
  std::vector<std::string> survivors(Milliseconds patience) override {
    return descendants_.survivors(patience);
  }

 private:
  LocalSubject(std::string path, std::string scratch)
      : path_(std::move(path)), scratch_(std::move(scratch)) {}
  std::string cib_file() const { return scratch_ + "/cib.xml"; }

  std::string path_, scratch_;
  std::map<std::string, std::string> environment_;
  Descendants descendants_;
};

}  // namespace systole::cli::agent
