#include "admin/findings/checks/check_needs.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "base/monitor_options.h"
#include "base/net/address.h"
#include "base/text.h"
#include "pengine/config/operations.h"

namespace systole::crm {
namespace {

namespace engine = pengine::engine;

// Agents that start nothing that could answer a check.
constexpr std::string_view kAgentsWithoutServer =
    "Filesystem IPaddr IPaddr2 IPsrcaddr IPv6addr LVM LVM-activate MailTo Raid1 Route SendArp drbd portblock";
constexpr std::string_view kAgentsThatServeOnlyPromoted = "galera";

Note need_note(std::string text, Note::Severity severity = Note::Severity::kError) {
  return {.severity = severity, .text = std::move(text)};
}

std::string after_advice(std::string_view needed) {
  return fmt::format("set the meta attribute {}={}", kHealthCheckAfter, needed);
}

std::string role_advice() { return fmt::format("set the meta attribute {}=Promoted", kHealthCheckRole); }

}  // namespace

CheckNeeds::CheckNeeds(const cib::Document& document, LocalTime now)
    : config_(engine::read_configuration(document, now)) {
  for (const engine::Order& order : config_.orders)
    if (order.kind != engine::OrderKind::kSerialize)
      link(order.first, order.first_task, order.then, order.then_task);
  for (const ResourceId id : config_.resources.ids()) {
    const engine::Resource& resource = config_[id];
    if (resource.is_primitive() && config_.promotable(id)) link(id, Task::kStart, id, Task::kPromote);
    if (resource.kind != engine::Resource::Kind::kGroup || !config_.arrangement(id).ordered) continue;
    for (const auto& [first, then] : std::views::pairwise(resource.children))
      link(first, Task::kStart, then, Task::kStart);
  }
}

std::set<engine::ResourceId> CheckNeeds::first_instances(ResourceId resource) const {
  std::set<ResourceId> found;
  for (const ResourceId primitive : config_.primitives(resource))
    if (const ResourceId first = config_.find_resource(name(primitive))) found.insert(first);
  return found;
}

void CheckNeeds::link(ResourceId first, Task first_task, ResourceId then, Task then_task) {
  for (const Task task : {first_task, then_task})
    if (task != Task::kStart && task != Task::kPromote) return;
  const std::set<ResourceId> followers = first_instances(then);
  for (const ResourceId before : first_instances(first)) {
    for (const ResourceId after : followers) {
      later_[{before, first_task}].emplace(after, then_task);
      earlier_[{after, then_task}].emplace(before, first_task);
    }
  }
}

std::vector<engine::ResourceId> CheckNeeds::reached(const Links& links, Step from) {
  std::vector<Step> steps{from};
  std::set<Step> seen{from};
  std::vector<ResourceId> found;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const auto linked = links.find(steps[i]);
    if (linked == links.end()) continue;
    for (const Step& next : linked->second) {
      if (!seen.insert(next).second) continue;
      steps.push_back(next);
      if (next.second == Task::kStart && next.first != from.first) found.push_back(next.first);
    }
  }
  return found;
}

bool CheckNeeds::may_serve(ResourceId primitive) const {
  return !is_one_of(config_.definition(primitive).agent.type, kAgentsWithoutServer);
}

bool CheckNeeds::has_address(ResourceId primitive, const std::string& host) const {
  const auto address = parse_ip(host);
  if (!address || address->loopback()) return false;
  // Other agents, such as portblock, have a parameter `ip` for an address that they do not bring.
  const std::string& type = config_.definition(primitive).agent.type;
  if (!is_one_of(type, "IPaddr IPaddr2 IPv6addr")) return false;
  const auto parameters = engine::parameters(config_, primitive, {});
  return parse_ip(parameters.get(type == "IPv6addr" ? "ipv6addr" : "ip")) == address;
}

bool CheckNeeds::names_port(ResourceId primitive, std::uint16_t port) const {
  return std::ranges::any_of(engine::parameters(config_, primitive, {}), [&](const auto& parameter) {
    return std::ranges::contains(split(parameter.second, " :=,/'\""), std::to_string(port));
  });
}

// Of a resource that cannot answer its check itself, such as an address.
Notes CheckNeeds::lack_of_server(ResourceId primitive, std::vector<ResourceId> later,
                                 std::uint16_t port) const {
  std::erase_if(later, [&](ResourceId id) { return !may_serve(id); });
  std::vector<ResourceId> earlier = reached(earlier_, {primitive, Task::kStart});
  std::erase_if(earlier, [&](ResourceId id) { return !may_serve(id); });
  const auto has_port = [&](ResourceId id) { return names_port(id, port); };
  if (later.empty() || std::ranges::any_of(earlier, has_port)) return {};
  const auto by_port = std::ranges::find_if(later, has_port);
  const std::string& server = name(by_port == later.end() ? later.front() : *by_port);
  if (by_port == later.end() && !earlier.empty())
    return {need_note(fmt::format("if {}, which starts later, answers its health check, no start can pass "
                                  "it; put the check on the resource that answers, or {}",
                                  server, after_advice(server)),
                      Note::Severity::kWarning)};
  return {
      need_note(fmt::format("no start can pass its health check, because {} starts only afterwards; put "
                            "the check on the resource that answers, or {}",
                            server, after_advice(server)))};
}

Notes CheckNeeds::mistakes_of_order(ResourceId primitive, const balancer::Check& check) const {
  const auto& meta = config_.definition(primitive).meta;
  const std::string_view named = meta.get(kHealthCheckAfter);
  const auto address = parse_ip(check.address);
  const bool is_loopback = address ? address->loopback() : check.address == "localhost";
  if (named.empty() && is_loopback && may_serve(primitive)) return {};
  const std::vector<ResourceId> later = reached(later_, {primitive, Task::kStart});
  if (!named.empty()) {
    const ResourceId needed = config_.find_resource(named);
    if (needed && std::ranges::any_of(first_instances(needed),
                                      [&](ResourceId id) { return std::ranges::contains(later, id); }))
      return {};
    return {
        need_note(fmt::format("{} names {}, which is no resource that a group or an order starts after it",
                              kHealthCheckAfter, named))};
  }
  const auto brings_host = [&](ResourceId id) { return has_address(id, check.address); };
  if (const auto holder = std::ranges::find_if(later, brings_host); holder != later.end()) {
    const bool follows_promotion =
        std::ranges::contains(reached(later_, {primitive, Task::kPromote}), *holder);
    const bool has_role = !meta.get(kHealthCheckRole).empty();
    return {need_note(
        fmt::format("its health check asks the address of {}, which starts only afterwards{}; "
                    "write 127.0.0.1, or {}{}",
                    name(*holder), has_role ? "" : ", so no start can pass it", after_advice(name(*holder)),
                    follows_promotion && !has_role ? " and health-check-role=Promoted" : ""))};
  }
  const bool asks_this_node = is_loopback || brings_host(primitive) ||
                              std::ranges::any_of(reached(earlier_, {primitive, Task::kStart}), brings_host);
  return asks_this_node && !may_serve(primitive) ? lack_of_server(primitive, later, check.port) : Notes();
}

Notes CheckNeeds::mistakes_of_role(ResourceId primitive) const {
  const engine::Definition& definition = config_.definition(primitive);
  const bool promotable = config_.promotable(primitive);
  if (definition.meta.get(kHealthCheckRole).empty()) {
    if (!promotable || !is_one_of(definition.agent.type, kAgentsThatServeOnlyPromoted)) return {};
    return {
        need_note("no start can pass its health check, because its agent runs no server until the "
                  "promotion; " +
                  role_advice())};
  }
  if (!promotable)
    return {
        need_note(fmt::format("its health check is never run, because {} is set and it is in no "
                              "promotable clone",
                              kHealthCheckRole))};
  if (std::ranges::any_of(definition.operations, [](const engine::Operation& op) {
        return op.task == Task::kMonitor && op.enabled && op.interval.count() > 0 &&
               op.role == engine::Role::kPromoted;
      }))
    return {};
  return {need_note("its health check is never run; add `op monitor interval=11s role=Promoted`")};
}

Notes CheckNeeds::mistakes(const std::string& id, const balancer::Check& check) const {
  const ResourceId primitive = config_.find_resource(id);
  if (!primitive) return {};
  Notes notes = mistakes_of_order(primitive, check);
  append(notes, mistakes_of_role(primitive));
  return notes;
}

std::string CheckNeeds::advice(const std::string& id) const {
  const ResourceId primitive = config_.find_resource(id);
  if (!primitive || !start_waits_for_check(config_.definition(primitive).meta)) return {};
  std::vector<std::string> cases;
  if (config_.promotable(primitive))
    cases.push_back("if it serves only when it is promoted, " + role_advice());
  if (const auto later = reached(later_, {primitive, Task::kStart}); !later.empty())
    cases.push_back(fmt::format("if the check needs a resource that starts later, such as {}, {}",
                                name(later.front()), after_advice(name(later.front()))));
  return fmt::to_string(fmt::join(cases, "; "));
}

}  // namespace systole::crm
