#include "report/status/vrrp_words.h"

#include <array>

#include "report/format/output.h"
#include "report/status/resource_tree.h"

namespace systole::cli {

std::string vrrp_condition_text(const pengine::VrrpCondition& condition) {
  constexpr std::array kPredicates{"is in FAULT", "fails a check", "is listening for another MASTER"};
  return fmt::format("{} {} ({}){}{}", condition.node,
                     kPredicates.at(static_cast<std::size_t>(condition.state)), condition.resource,
                     condition.reason.empty() ? "" : ": ", condition.reason);
}

void add_vrrp_condition(pugi::xml_node parent, const pengine::VrrpCondition& condition) {
  constexpr std::array kNames{"fault", "lowered", "listening"};
  const pugi::xml_node element = add(parent, "vrrp");
  set(element, "node", condition.node);
  set(element, "resource", condition.resource);
  set(element, "state", kNames.at(static_cast<std::size_t>(condition.state)));
  set(element, "reason", condition.reason);
}

std::vector<pengine::VrrpCondition> shown_vrrp_conditions(const StatusData& data) {
  auto conditions = pengine::vrrp_conditions(*data.input->document, data.view.status);
  std::erase_if(conditions, [&](const pengine::VrrpCondition& each) {
    return find_status(data.view.status.resources, each.resource) == nullptr;
  });
  return conditions;
}

}  // namespace systole::cli
