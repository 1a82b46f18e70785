#include "admin/edit/agent_state.h"

#include <algorithm>
#include <limits>

#include "admin/language/xml.h"
#include "base/sha256.h"
#include "base/text.h"
#include "cib/document.h"
#include "cib/document/author.h"
#include "cib/document/options.h"

namespace systole::crm {
namespace {

// An agent that makes up a new name each time must not fill the CIB.
constexpr std::size_t kMostEntries = 2000;

using Record = std::map<std::string, std::string, std::less<>>;  // Agents by key.

// What Debian's agents and DRBD's handler write. What is between the two ends may be the resource's id.
struct KnownName {
  Part::Of of;
  std::string_view prefix, suffix;
};
constexpr KnownName kKnownNames[] = {{Part::Of::kNode, "", "-data-status"},
                                     {Part::Of::kNode, "rmq-node-attr-last-known-", ""},
                                     {Part::Of::kNode, "db2hadr_", "_fal"},
                                     {Part::Of::kSection, "", "_REPL_INFO"},
                                     {Part::Of::kObject, "drbd-fence-by-", ""}};

pugi::xml_node record_set(const Configuration& configuration) {
  return configuration.section("crm_config").find_child_by_attribute("id", kAgentRecord);
}

Record record_of(const Configuration& configuration) {
  Record record;
  for (const pugi::xml_node entry : record_set(configuration).children("nvpair"))
    record.emplace(attr(entry, "name"), attr(entry, "value"));
  return record;
}

// Two agents that add the same entry at once give it the same id.
void add_entry(pugi::xml_node set, const std::string& key, const std::string& agent,
               std::string_view old_id = {}) {
  constexpr std::size_t kDigits = 16;
  Sha256 sha;
  sha.add(key);
  const std::string id = fmt::format("{}-{}", kAgentRecord, hex(sha.finish()).substr(0, kDigits));
  const pugi::xml_node entry = add_child(set, "nvpair", old_id.empty() ? std::string_view(id) : old_id);
  set_attr(entry, "name", key);
  set_attr(entry, "value", agent);
}

// Nothing: the part is no agent's. `configuration` has the resources that a known name may contain.
std::optional<std::string> agent_of(const Part& part, const Record& record,
                                    const Configuration& configuration) {
  if (const auto entry = record.find(part.key()); entry != record.end()) return entry->second;
  for (const auto& [of, prefix, suffix] : kKnownNames) {
    const std::size_t ends = prefix.size() + suffix.size();
    if (part.of != of || part.name.size() <= ends || !part.name.starts_with(prefix) ||
        !part.name.ends_with(suffix))
      continue;
    const std::string between = part.name.substr(prefix.size(), part.name.size() - ends);
    return configuration.find_resource(between) ? between : "";
  }
  return std::nullopt;
}

// An agent whose resource is not known may be that of any service.
bool may_have_run(const std::string& agent, const Configuration& configuration) {
  if (cib::names_resource(agent)) return !configuration.find_resource(agent).empty();
  return std::ranges::any_of(configuration.resources(),
                             [](pugi::xml_node resource) { return attr(resource, "class") != "stonith"; });
}

bool is_shared_with_people(const Part& part) {
  using enum cib::OptionScope;
  if (part.of == Part::Of::kObject) return true;
  if (part.set == "meta_attributes")
    return cib::find_option(part.owner == "op_defaults" ? kOperation : kResource, part.name) != nullptr;
  return part.of != Part::Of::kResource &&
         cib::find_option(part.of == Part::Of::kNode ? kNode : kCluster, part.name) != nullptr;
}

struct Difference {
  Part part;
  std::vector<pugi::xml_node> a, b;
};

// What others may need comes first: resources, then other objects, then values. The record's own entries are
// no parts.
std::vector<Difference> differing_parts(const Configuration& a, const Configuration& b) {
  std::map<std::string, Difference> all;
  for (auto& [key, placed] : parts_of(a))
    all.emplace(key, Difference{placed.part, std::move(placed.elements), {}});
  for (auto& [key, placed] : parts_of(b))
    all.try_emplace(key, Difference{placed.part, {}, {}}).first->second.b = std::move(placed.elements);
  std::vector<Difference> differences;
  for (auto& [key, each] : all)
    if (attr((each.a.empty() ? each.b : each.a).front().parent(), "id") != kAgentRecord &&
        !same_part(each.a, each.b))
      differences.push_back(std::move(each));
  std::ranges::stable_sort(differences, {}, [](const Difference& each) {
    return each.part.of == Part::Of::kObject ? kind_named(each.part.owner)->place
                                             : std::numeric_limits<int>::max();
  });
  return differences;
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
bool differs_by_itself(const Difference& each, const Configuration& before, const Configuration& after) {
  if (each.part.of == Part::Of::kResource)
    return has_room_for(before, {each.part, {}}) && has_room_for(after, {each.part, {}});
  if (each.a.empty() || each.b.empty() || !is_resource(each.a.front())) return true;
  return !same_definition(outline_of(each.a.front()).first_child(), outline_of(each.b.front()).first_child());
}

// The present record, and the restored entries of agents that are coming back with their resources.
void merge_records(const Configuration& present, Configuration restored) {
  const Record known = record_of(present), saved = record_of(restored);
  pugi::xml_node properties = restored.section("crm_config");
  properties.remove_child(record_set(restored));
  if (const pugi::xml_node set = record_set(present))
    insert_in_place(restored.make_section("crm_config"), set);
  for (const auto& [key, agent] : saved) {
    if (known.contains(key) || may_have_run(agent, present)) continue;
    if (!record_set(restored)) add_child(properties, "cluster_property_set", kAgentRecord);
    add_entry(record_set(restored), key, agent);
  }
}

Words entries_of_absent_parts(const Configuration& configuration, std::size_t most) {
  const Parts parts = parts_of(configuration);
  Words ids;
  for (const pugi::xml_node entry : record_set(configuration).children("nvpair"))
    if (ids.size() < most && !parts.contains(std::string(attr(entry, "name"))))
      ids.emplace_back(attr(entry, "id"));
  return ids;
}

}  // namespace

Note AgentsPart::note() const {
  const std::string what = part.description(), who = cib::agent_text(agent);
  return {
      Note::Severity::kWarning, Note::Kind::kOutcome, part.key(),
      fate == Fate::kRestored
          ? fmt::format("The {} is restored as it was saved, although {} writes it. Check that it fits the "
                        "service's present data",
                        what, who)
          : fmt::format(
                "The {} stays as it is now, because {} writes it. To change it, set or delete it by itself",
                what, who)};
}

Result<AgentsParts> keep_agent_state(const Configuration& present, Configuration restored,
                                     const Configuration* origin) {
  using Fate = AgentsPart::Fate;
  merge_records(present, restored);
  const Record record = record_of(restored);
  AgentsParts found;
  for (const Difference& difference : differing_parts(present, restored)) {
    const auto agent = agent_of(difference.part, record, restored);
    if (!agent) continue;
    // Looked up again, because an object that was put back may have replaced it.
    const PlacedPart now{difference.part, difference.a}, old{now.part, elements_of(restored, now.part)};
    if (same_part(now.elements, old.elements) || !has_room_for(restored, now)) continue;
    if (origin != nullptr && !same_part(elements_of(*origin, now.part), old.elements)) continue;
    if (now.elements.empty() && !(may_have_run(*agent, present) && has_room_for(present, old))) {
      found.push_back({now.part, *agent, Fate::kRestored});
      continue;
    }
    if (auto put = put_part(restored, now); !put)
      return fail(put.error().code, "The {}, which {} writes, cannot be kept: {}", now.part.description(),
                  cib::agent_text(*agent), put.error().message);
    found.push_back({now.part, *agent, old.elements.empty() ? Fate::kKeptLacking : Fate::kKept});
  }
  return found;
}

AgentsParts differing_agent_state(const Configuration& present, const Configuration& a,
                                  const Configuration& b) {
  const Record record = record_of(present);
  AgentsParts found;
  for (const Difference& difference : differing_parts(a, b))
    if (auto agent = agent_of(difference.part, record, present))
      found.push_back({difference.part, std::move(*agent)});
  return found;
}

AgentsParts newly_agents(const Configuration& present, const Configuration& a, const Configuration& b) {
  const Record earlier = record_of(a);
  if (earlier == record_of(present)) return {};
  AgentsParts found = differing_agent_state(present, a, b);
  std::erase_if(found, [&](const AgentsPart& each) { return agent_of(each.part, earlier, a).has_value(); });
  return found;
}

RecordChange record_agents_change(const Configuration& before, const Configuration& after,
                                  const std::string& agent) {
  pugi::xml_document added;
  const pugi::xml_node set = add_child(added, "cluster_property_set", kAgentRecord), old = record_set(before);
  for (const Difference& difference : differing_parts(before, after)) {
    const std::string key = difference.part.key();
    const pugi::xml_node entry = old.find_child_by_attribute("nvpair", "name", key.c_str());
    // Agents that write one value in turn do not take the entry from each other.
    const bool renamed = !before.find_resource(attr(entry, "value")) && before.find_resource(agent);
    if ((!entry || renamed) && differs_by_itself(difference, before, after))
      add_entry(set, key, agent, attr(entry, "id"));
  }
  if (!set.first_child()) return {};
  const std::size_t entries = elements(old).size() + elements(set).size();
  return {cib::to_xml(set),
          entries > kMostEntries ? entries_of_absent_parts(before, entries - kMostEntries) : Words()};
}

RecordChange record_persons_change(const Configuration& before, const Configuration& after) {
  RecordChange change;
  for (const Difference& difference : differing_parts(before, after))
    if (const auto entry =
            record_set(before).find_child_by_attribute("nvpair", "name", difference.part.key().c_str());
        entry && is_shared_with_people(difference.part))
      change.removed.emplace_back(attr(entry, "id"));
  return change;
}

}  // namespace systole::crm
