#include "importers/output/crm_text.h"

#include <algorithm>

#include "balancer/config/values.h"
#include "base/text.h"

namespace systole::importers {
namespace {

constexpr std::string_view kNextLine = " \\\n    ";
constexpr std::size_t kLongestId = 80;

struct Timing {
  std::string_view type;  // The agent's name, or its class with the colon.
  int start, stop, monitor, interval;
};

constexpr Timing kUsualTiming{"", 60, 60, 60, 30};
constexpr Timing kTimings[] = {
    {"IPaddr2", 20, 20, 20, 10},
    {"Route", 20, 20, 20, 10},
    {"ldirectord", 60, 60, 20, 10},
    {"LVS", 60, 60, 20, 10},
    {"LVM-activate", 90, 90, 90, 30},
    {"exportfs", 60, 120, 60, 30},
    {"VirtualDomain", 120, 120, 60, 30},
    {"Xen", 120, 120, 60, 30},
    {"mysql", 120, 120, 60, 30},
    {"pgsql", 120, 120, 60, 30},
    {"db2", 120, 120, 60, 30},
    {"ids", 120, 120, 60, 30},
    {"oracle", 120, 120, 60, 30},
    {"oralsnr", 120, 120, 60, 30},
    {"WAS", 300, 300, 60, 30},
    {"SAPInstance", 180, 240, 60, 120},
    {"SAPDatabase", 1800, 1800, 60, 120},
    {"service:", 100, 100, 100, 30},
    {"stonith:", 60, 60, 60, 600},
};

const Timing& timing_of(std::string_view agent) {
  const std::string_view key =
      agent.starts_with("ocf:") ? agent.substr(agent.rfind(':') + 1) : agent.substr(0, agent.find(':') + 1);
  const auto* found = std::ranges::find(kTimings, key, &Timing::type);
  return found == std::end(kTimings) ? kUsualTiming : *found;
}

std::string crm_word(std::string_view value) {
  if (std::ranges::any_of(
          value, [](char letter) { return letter != '\t' && static_cast<unsigned char>(letter) < ' '; }))
    balancer::refuse("the value {} has a control character; remove it", balancer::shown(value));
  return shell_word(value);
}

// Nothing if there are no pairs.
std::string clause(std::string_view keyword, const Pairs& pairs, std::string_view separator = kNextLine) {
  if (pairs.all().empty()) return "";
  std::string text = fmt::format("{}{}", separator, keyword);
  for (const auto& [name, value] : pairs.all())
    text += fmt::format(" {}={}", crm_word(name), crm_word(value));
  return text;
}

std::string ban_outside(const std::set<std::string>& nodes) {
  if (nodes.empty()) return "-inf: defined #uname";
  return fmt::format("-inf: #uname ne {}", fmt::join(nodes, " and #uname ne "));
}

std::string_view without_suffix(std::string_view operand) { return operand.substr(0, operand.find(':')); }

}  // namespace

std::string shell_word(std::string_view text) {
  const auto plain = [](char letter) {
    return is_id_character(letter) || std::string_view("/:,@+%").find(letter) != std::string_view::npos;
  };
  if (!text.empty() && std::ranges::all_of(text, plain)) return std::string(text);
  if (text.find_first_of("\"\\$`") == std::string_view::npos) return fmt::format("\"{}\"", text);
  std::string word = "'";
  for (const char letter : text) word += letter == '\'' ? std::string("'\"'\"'") : std::string(1, letter);
  return word + "'";
}

Pairs::Pairs(std::initializer_list<Pair> pairs) {
  for (const auto& [name, value] : pairs) set(name, value);
}

void Pairs::set(const std::string& name, const std::string& value) {
  if (value.empty()) return;
  const auto found = std::ranges::find(pairs_, name, &Pair::first);
  if (found == pairs_.end()) {
    pairs_.emplace_back(name, value);
  } else {
    found->second = value;
  }
}

std::string Pairs::get(std::string_view name) const {
  const auto found = std::ranges::find(pairs_, name, &Pair::first);
  return found == pairs_.end() ? "" : found->second;
}

Primitive::Primitive(std::string_view agent_name, Pairs parameters)
    : agent(agent_name), params(std::move(parameters)) {
  const Timing& timing = timing_of(agent);
  const auto time = [](int seconds) { return fmt::format("{}s", seconds); };
  monitor = {{"interval", time(timing.interval)}, {"timeout", time(timing.monitor)}};
  if (agent.starts_with("stonith:")) return;  // Fence agents have no start and stop.
  start = {{"timeout", time(timing.start)}};
  stop = {{"timeout", time(timing.stop)}};
}

// Words of crm's grammar would end a list of members or start a clause.
CrmText::CrmText()
    : ids_{"meta", "params", "op",  "operations", "rule",   "utilization", "attributes",
           "role", "to",     "xml", "inf",        "select", "description"} {}

void CrmText::add_node(const std::string& name) {
  ids_.insert(name);
  nodes_.push_back(name);
}

std::string CrmText::reserve_id(std::string_view name, std::string_view prefix) {
  std::string base;
  for (const char letter : name.substr(0, kLongestId)) {
    if (is_id_character(letter)) {
      base += letter;
    } else if (!base.empty() && !base.ends_with('-')) {
      base += '-';
    }
  }
  while (base.ends_with('-')) base.pop_back();
  if (base.empty()) base = prefix;
  if (base.find_first_of("0123456789.-") == 0) base = fmt::format("{}-{}", prefix, base);
  std::string id = base;
  unsigned& suffix = last_suffixes_.try_emplace(base, 1).first->second;
  while (!ids_.insert(id).second) id = fmt::format("{}-{}", base, ++suffix);
  return id;
}

std::string CrmText::add_primitive(std::string_view name, const Primitive& primitive) {
  std::string id = new_id(name);
  std::string params = clause("params", primitive.params);
  for (const auto& [node, own] : primitive.node_params)
    params += clause("params 1: rule #uname eq " + node, own);
  resources_ += fmt::format(
      "primitive {} {}{}{}{}{}{}{}{}{}{}\n", id, crm_word(primitive.agent), params,
      clause("meta", primitive.meta), clause("utilization", primitive.utilization),
      clause("op start", primitive.start), clause("op stop", primitive.stop, " "),
      clause("op monitor", primitive.monitor), clause("op monitor", primitive.promoted_monitor),
      clause("op migrate_to", primitive.migration), clause("op migrate_from", primitive.migration, " "));
  return id;
}

void CrmText::add_group(const std::string& reserved_id, const std::vector<std::string>& members,
                        const Pairs& meta) {
  resources_ += fmt::format("group {} {}{}\n", reserved_id, fmt::join(members, " "), clause("meta", meta));
}

std::string CrmText::add_clone(const std::string& primitive, const Pairs& meta) {
  std::string id = new_id(primitive + "-clone");
  resources_ += fmt::format("clone {} {}{}\n", id, primitive, clause("meta", meta));
  return id;
}

void CrmText::prefer(const std::string& resource, const std::string& node, std::int64_t score) {
  constraints_ += fmt::format("location {} {} {}: {}\n", new_id(fmt::format("{}-on-{}", resource, node)),
                              resource, score, node);
}

void CrmText::add_rule(const std::string& resource, std::string_view name, std::string_view rule) {
  constraints_ +=
      fmt::format("location {} {} rule {}\n", new_id(fmt::format("{}-{}", resource, name)), resource, rule);
}

void CrmText::restrict_to(const std::string& resource, const std::set<std::string>& nodes) {
  add_rule(resource, "restricted", ban_outside(nodes));
}

void CrmText::probe_only_on(const std::string& resource, const std::set<std::string>& nodes) {
  constraints_ += fmt::format("location {} {} resource-discovery=never rule {}\n",
                              new_id(resource + "-probes"), resource, ban_outside(nodes));
}

void CrmText::colocate(std::string_view score, const std::string& dependent, const std::string& with) {
  const std::string name = fmt::format("{}-{}-{}", without_suffix(dependent),
                                       score.starts_with('-') ? "apart-from" : "with", without_suffix(with));
  constraints_ += fmt::format("colocation {} {}: {} {}\n", new_id(name), score, dependent, with);
}

void CrmText::order(std::string_view kind, const std::string& first, const std::string& then,
                    std::string_view options) {
  const std::string name = fmt::format("{}-before-{}", without_suffix(first), without_suffix(then));
  constraints_ += fmt::format("order {} {}: {} {}{}{}\n", new_id(name), kind, first, then,
                              options.empty() ? "" : " ", options);
}

void CrmText::add_fencing_levels(const std::string& node,
                                 const std::vector<std::vector<std::string>>& levels) {
  topology_ += fmt::format("{}{}:", kNextLine, node);
  for (const auto& devices : levels) topology_ += fmt::format(" {}", fmt::join(devices, ","));
}

void CrmText::add_alert(std::string_view name, const std::string& path, const Pairs& attributes,
                        const std::vector<std::string>& recipients) {
  alerts_ += fmt::format("alert {} {}{}", new_id(name), crm_word(path), clause("attributes", attributes));
  for (const std::string& recipient : recipients)
    alerts_ += fmt::format("{}to {}", kNextLine, crm_word(recipient));
  alerts_ += '\n';
}

std::string CrmText::text() const {
  std::string all;
  for (const std::string& node : nodes_)
    all += fmt::format("node {}{}\n", node, clause("utilization", capacity_));
  all += resources_ + constraints_;
  if (!topology_.empty()) all += fmt::format("fencing_topology{}\n", topology_);
  all += alerts_;
  if (!properties_.all().empty()) all += clause("property", properties_, "") + '\n';
  return all;
}

}  // namespace systole::importers
