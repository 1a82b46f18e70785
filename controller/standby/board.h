// Board: what the members have shared of their examinations and their database servers. Pure.
#pragma once

#include <optional>

#include "controller/standby/comparison.h"

namespace systole::controller::standby {

class Board {
 public:
  void take(const std::string& node, const ipc::exam::Results& results, std::int64_t now);  // Unix seconds.
  void forget(const std::string& node);

  enum class Detail { kProblems, kAll };  // kAll: also what was not examined.
  void recall(ipc::Memory& memory, Detail detail) const;
  const Drifts& drifts() const { return comparison().drifts; }

 private:
  struct Server {
    ipc::exam::Server told;
    std::int64_t since = 0;  // It has worked, or has not.
  };
  struct Member {
    Reports reports;
    bool examined = false;  // It has results.
    std::map<std::string, Server> servers;
  };

  const Comparison& comparison() const;
  void recall_servers(ipc::Memory& memory) const;
  std::optional<std::int64_t> bytes_behind(const ipc::exam::Server& replica) const;

  std::map<std::string, Member> members_;
  mutable std::optional<Comparison> comparison_;  // Nothing: a report has changed.
};

}  // namespace systole::controller::standby
