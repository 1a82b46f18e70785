#include "pengine/verify/wording.h"

#include <fmt/format.h>

namespace systole::pengine::engine::verifier {

std::string_view noun(std::string_view task) {
  if (task == "promote") return "promotion";
  if (task == "demote") return "demotion";
  if (task == "notify") return "notification";
  return task;
}

std::string sentence(const Violation& violation, std::string_view harm) {
  const std::string action =
      fmt::format("The {} of {} on {}", noun(violation.task), violation.resource, violation.node);
  if (!violation.withheld) return fmt::format("{} is wrong: {}", action, harm);
  const std::size_t more = violation.dependents.size();
  if (more == 0) return fmt::format("{} is withheld: {}", action, harm);
  return fmt::format("{} is withheld, with {} {} on it: {}", action, more,
                     more == 1 ? "action that depends" : "actions that depend", harm);
}

}  // namespace systole::pengine::engine::verifier
