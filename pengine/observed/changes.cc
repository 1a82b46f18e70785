#include "pengine/observed/changes.h"

#include "pengine/observed/presence.h"

namespace systole::pengine::engine {
namespace {

bool has_word(std::string_view list, std::string_view word) {
  while (!list.empty()) {
    const std::size_t end = std::min(list.find_first_of(" ,"), list.size());
    if (list.substr(0, end) == word) return true;
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return false;
}

bool is_masked(std::string_view value) {
  return !value.empty() && value.find_first_not_of('*') == std::string_view::npos;
}

}  // namespace

const std::string& ChangeDetector::digest_of(const AttributeMap& parameters) {
  key_.clear();
  for (const auto& [name, value] : parameters)
    key_.append(name).append(1, '\0').append(value).append(1, '\0');
  std::string& known = digests_[key_];
  if (known.empty()) known = digest(parameters);
  return known;
}

// Pacemaker's reports have their passwords masked. Its op-secure-digest covers the other parameters, except
// the timeout and those that only the fencer reads. Few failures have one, so it is used for none.
bool ChangeDetector::only_masked_differ(ResourceId resource, const Entry& entry, AttributeMap parameters) {
  const std::string_view secret = entry.text("op-secure-params"), recorded = entry.text("op-secure-digest");
  const auto masked = [&](const auto& each) {
    return is_masked(each.second) && has_word(secret, each.first);
  };
  if (recorded.empty() || is_failure(entry, true) || std::ranges::none_of(parameters, masked)) return false;
  const bool device = config_.definition(resource).fence_device;
  parameters.erase_if([&](const auto& each) {
    return has_word(secret, each.first) || each.first == "CRM_meta_timeout" ||
           (device && each.first.starts_with("pcmk_"));
  });
  return digest_of(parameters) == recorded;
}

Change ChangeDetector::change(ResourceId resource, NodeId node, const Entry& entry, NodeId host) {
  // A promotion or a probe shows with which parameters it runs, as a start would.
  const std::string_view operation = entry.recurring() ? entry.operation : "start";
  AttributeMap parameters = digest_parameters(config_, {resource, node, operation, entry.interval}, host);
  // A change of role repeats the digest of the operation that started the resource or first found it running.
  const bool changes_role = entry.task == Task::kPromote || entry.task == Task::kDemote;
  const std::string_view started = changes_role ? entry.text("op-started-digest") : "";
  const std::string_view in_effect = started.empty() ? entry.digest : started;
  const auto is_digest_of = [&](std::string_view other) {
    return digest_of(digest_parameters(config_, {resource, node, other}, host)) == in_effect;
  };
  if (digest_of(parameters) == in_effect) return Change::kNone;
  if (started.empty() ? operation != entry.operation && is_digest_of(entry.operation)
                      : is_digest_of("monitor") || is_digest_of("promote"))
    return Change::kNone;
  if (only_masked_differ(resource, entry, parameters)) return Change::kNone;
  // A reload cannot follow a start that is under way, nor pass on parameters that only the start has.
  const Operation* start = find_operation(config_.definition(resource), "start", {});
  if (entry.pending() || (start && !start->parameters.empty())) return Change::kRestart;
  const std::string_view needs_restart = entry.text("op-force-restart"),
                         recorded = entry.text("op-restart-digest");
  if (entry.xml.attribute("op-force-restart"))
    parameters.erase_if([&](const auto& each) { return !has_word(needs_restart, each.first); });
  return digest_of(parameters) == recorded ? Change::kReload : Change::kRestart;
}

std::vector<ResourceId> stale_unfencing(const Configuration& config, NodeId node) {
  const AttributeMap& attributes = config[node].attributes;
  const std::string_view all = attributes.get("#digests-all"), secure = attributes.get("#digests-secure");
  std::vector<ResourceId> stale;
  if (all.empty()) return stale;
  for (const ResourceId id : config.resources.ids()) {
    if (!config.definition(id).unfences || config[id].removed) continue;
    const DeviceDigests now = device_digests(config, id, node);
    const std::string prefix = config.definition(id).id + ":" + config.definition(id).agent.type + ":";
    const bool masked = std::ranges::any_of(parameters(config, id, node),
                                            [](const auto& each) { return is_masked(each.second); });
    if (!has_word(all, prefix + now.all) && !(masked && has_word(secure, prefix + now.secure)))
      stale.push_back(id);
  }
  return stale;
}

}  // namespace systole::pengine::engine
