#include "cib/agents/record.h"

#include <algorithm>

#include "cib/document/author.h"
#include "cib/document/options.h"
#include "cib/reading/agent_record.h"
#include "cib/tree/elements.h"
#include "cib/tree/kinds.h"

namespace systole::cib {

using namespace tree;

namespace {

// An agent that makes up a new name each time must not fill the CIB.
constexpr std::size_t kMostEntries = 2000;

// What Debian's agents and DRBD's handler write, and the progress of a roll.
struct KnownName {
  Part::Of of;
  std::string_view prefix, suffix;
  bool has_resource;  // What is between the two ends is the id of the agent's resource.
};
constexpr KnownName kKnownNames[] = {{Part::Of::kNode, "", "-data-status", true},
                                     {Part::Of::kNode, "rmq-node-attr-last-known-", "", true},
                                     {Part::Of::kNode, "db2hadr_", "_fal", false},
                                     {Part::Of::kSection, "", "_REPL_INFO", true},
                                     {Part::Of::kObject, "drbd-fence-by-", "", false},
                                     {Part::Of::kSection, "systole-roll-", "", false}};

pugi::xml_node record_set(const Objects& configuration) {
  return configuration.section("crm_config").find_child_by_attribute("id", kAgentRecord);
}

void add_entry(pugi::xml_node set, const std::string& key, const std::string& agent,
               std::string_view old_id = {}) {
  const std::string id = record_entry_id(key);
  const pugi::xml_node entry = add_child(set, "nvpair", old_id.empty() ? std::string_view(id) : old_id);
  set_attr(entry, "name", key);
  set_attr(entry, "value", agent);
}

// `key`: as by Part::key().
bool is_shared_with_people(std::string_view key) {
  using enum OptionScope;
  const auto is_option = [&](OptionScope scope) {
    return find_option(scope, key.substr(key.rfind('/') + 1)) != nullptr;
  };
  if (key.starts_with("node/")) return is_option(kNode);
  if (key.starts_with("resource/")) return key.find("/meta/") != key.npos && is_option(kResource);
  if (key.starts_with("property/")) return is_option(kCluster);
  if (key.starts_with("rsc_defaults/")) return is_option(kResource);
  if (key.starts_with("op_defaults/")) return is_option(kOperation);
  return true;  // An object.
}

// A resource without its values.
pugi::xml_document outline_of(pugi::xml_node resource) {
  pugi::xml_document outline;
  pugi::xml_node copy = outline.append_copy(resource);
  for (const char* set : {"instance_attributes", "meta_attributes", "utilization"})
    while (copy.remove_child(set)) continue;
  return outline;
}

// An agent that sets one value of a resource does not take the whole resource.
bool differs_by_itself(const PartDifference& each, const Objects& before, const Objects& after) {
  if (each.part.of == Part::Of::kResource)
    return has_room_for(before, {each.part, {}}) && has_room_for(after, {each.part, {}});
  if (each.a.empty() || each.b.empty() || !is_resource(each.a.front())) return true;
  return !same_definition(outline_of(each.a.front()).first_child(), outline_of(each.b.front()).first_child());
}

std::vector<std::string> entries_of_absent_parts(const Objects& configuration, std::size_t most) {
  const Parts parts = parts_of(configuration);
  std::vector<std::string> ids;
  for (const pugi::xml_node entry : record_set(configuration).children("nvpair"))
    if (ids.size() < most && !parts.contains(std::string(attr(entry, "name"))))
      ids.emplace_back(attr(entry, "id"));
  return ids;
}

}  // namespace

AgentsByKey record_of(const Objects& configuration) {
  AgentsByKey record;
  for (const pugi::xml_node entry : record_set(configuration).children("nvpair"))
    record.emplace(attr(entry, "name"), attr(entry, "value"));
  return record;
}

std::optional<std::string> agent_of(const Part& part, const AgentsByKey& record, const Objects& a,
                                    const Objects& b) {
  if (const auto entry = record.find(part.key()); entry != record.end()) return entry->second;
  for (const auto& [of, prefix, suffix, has_resource] : kKnownNames) {
    const std::size_t ends = prefix.size() + suffix.size();
    if (part.of != of || part.name.size() <= ends || !part.name.starts_with(prefix) ||
        !part.name.ends_with(suffix))
      continue;
    if (!has_resource) return "";
    const std::string instance = part.name.substr(prefix.size(), part.name.size() - ends);
    if (std::string id = configured_id(instance); a.find_resource(id) || b.find_resource(id)) return id;
  }
  return std::nullopt;
}

bool may_have_run(const std::string& agent, const Objects& configuration) {
  if (names_resource(agent)) return !configuration.find_resource(agent).empty();
  return std::ranges::any_of(configuration.resources(),
                             [](pugi::xml_node resource) { return attr(resource, "class") != "stonith"; });
}

AgentsByKey missing_entries(const Objects& present, const Objects& saved) {
  const AgentsByKey known = record_of(present);
  AgentsByKey missing = record_of(saved);
  std::erase_if(missing, [&](const auto& entry) {
    const auto& [key, agent] = entry;
    return known.contains(key) ||
           (record_set(present) && is_shared_with_people(key) && may_have_run(agent, present));
  });
  return missing;
}

void merge_records(const Objects& present, Objects restored) {
  const AgentsByKey missing = missing_entries(present, restored);
  pugi::xml_node properties = restored.section("crm_config");
  properties.remove_child(record_set(restored));
  if (const pugi::xml_node set = record_set(present))
    insert_in_place(restored.make_section("crm_config"), set);
  for (const auto& [key, agent] : missing) {
    if (!record_set(restored)) add_child(properties, "cluster_property_set", kAgentRecord);
    add_entry(record_set(restored), key, agent);
  }
}

std::vector<pugi::xml_node> deleted_entries(const Objects& before, const Objects& after) {
  const AgentsByKey left = record_of(after);
  std::vector<pugi::xml_node> deleted;
  for (const pugi::xml_node entry : record_set(before).children("nvpair"))
    if (!left.contains(attr(entry, "name"))) deleted.push_back(entry);
  return deleted;
}

RecordChange record_agents_change(const Objects& before, const Objects& after, const std::string& agent) {
  pugi::xml_document added;
  const pugi::xml_node set = add_child(added, "cluster_property_set", kAgentRecord), old = record_set(before);
  for (const PartDifference& difference : differing_parts(before, after)) {
    const std::string key = difference.part.key();
    const pugi::xml_node entry = old.find_child_by_attribute("nvpair", "name", key.c_str());
    // Agents that write one value in turn do not take the entry from each other.
    const bool renamed = !before.find_resource(attr(entry, "value")) && before.find_resource(agent);
    if ((!entry || renamed) && differs_by_itself(difference, before, after))
      add_entry(set, key, agent, attr(entry, "id"));
  }
  const std::size_t entries = elements(old).size() + elements(set).size();
  for (const pugi::xml_node entry : deleted_entries(before, after))
    if (!counterpart(set, entry))
      add_entry(set, std::string(attr(entry, "name")), std::string(attr(entry, "value")), attr(entry, "id"));
  if (!set.first_child()) return {};
  return {to_xml(set), entries > kMostEntries ? entries_of_absent_parts(before, entries - kMostEntries)
                                              : std::vector<std::string>()};
}

RecordChange record_persons_change(const Objects& before, const Objects& after) {
  RecordChange change;
  for (const PartDifference& difference : differing_parts(before, after))
    if (const auto entry =
            record_set(before).find_child_by_attribute("nvpair", "name", difference.part.key().c_str());
        entry && is_shared_with_people(difference.part.key()))
      change.removed.emplace_back(attr(entry, "id"));
  return change;
}

}  // namespace systole::cib
