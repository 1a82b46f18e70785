#include "importers/cman/exclusive.h"

#include "cib/document/fail_counts.h"
#include "cib/document/values.h"

namespace systole::importers {
namespace {

constexpr const char* kCapacityName = "service-slots";
constexpr std::size_t kLeastCapacity = 1000;  // Leaves room for services that are added later.

// Whether it would leave a node for one that it likes better.
bool seeks_better_node(const Service& service) {
  const auto& scores = service.domain.scores;
  std::set<std::int64_t> different;
  for (const std::string& node : service.nodes) different.insert(scores.contains(node) ? scores.at(node) : 0);
  return service.domain.fails_back && different.size() > 1;
}

}  // namespace

void reserve_exclusive_nodes(ClusterFile& file, std::vector<Service>& services) {
  const auto is_exclusive = [&](const Service& service) { return file.flag(service.element, "exclusive"); };
  if (std::ranges::none_of(services, is_exclusive)) return;
  std::ranges::stable_partition(services, is_exclusive);
  const std::string capacity = std::to_string(std::max(kLeastCapacity, services.size()));
  CrmText& crm = file.translation().crm();
  crm.set_node_capacity(kCapacityName, capacity);
  crm.set_property("placement-strategy",
                   "minimal");  // The other services leave as many nodes empty as they can.

  for (Service& service : services) {
    const bool exclusive = is_exclusive(service);
    const auto is_rival = [&](const Service& other) {
      return &other != &service && (exclusive || is_exclusive(other)) && service.may_meet(other);
    };
    if (!exclusive && std::ranges::none_of(services, is_rival)) continue;
    service.utilization.set(kCapacityName, exclusive ? capacity : "1");
    // What fails back must choose after its rivals, or it would take their nodes. Of two rivals only one can.
    const auto seeker = std::ranges::find_if(
        services, [&](const Service& other) { return is_rival(other) && seeks_better_node(other); });
    const bool gives_up = exclusive && seeks_better_node(service) && seeker != services.end();
    if (gives_up || !seeks_better_node(service))
      service.meta.set("resource-stickiness", std::to_string(kNoFailbackStickiness));
    if (!gives_up) continue;
    service.domain.fails_back = false;
    file.translation().warn(
        file.place(service.element),
        "this exclusive service does not fail back, because it could displace {}; move it "
        "back with `crm resource move`",
        shown(seeker->key));
  }
}

std::size_t fewest_members(const Service& service) { return service.utilization.all().empty() ? 1 : 2; }

void leave_node_with(CrmText& crm, const Service& service, const std::string& id, const Primitive& member) {
  if (service.utilization.all().empty()) return;
  std::string rule = fmt::format("-inf: {}{}#start_0 number:gte 1", cib::kFailCount, id);
  const auto interval = cib::parse_duration(member.monitor.get("interval"));
  if (interval && service.failure_limit > 0) {
    rule += fmt::format(" or {}{}#monitor_{} number:gte {}", cib::kFailCount, id, interval->count(),
                        service.failure_limit);
  }
  crm.add_rule(service.id, "leaves-with-" + id, rule);
}

}  // namespace systole::importers
