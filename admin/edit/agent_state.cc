#include "admin/edit/agent_state.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <set>

#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document.h"
#include "cib/document/author.h"
#include "cib/document/options.h"
#include "cib/reading/resources.h"

namespace systole::crm {
namespace {

// An agent that makes up a new name each time must not fill the CIB.
constexpr std::size_t kMostEntries = 2000;

using Record = std::map<std::string, std::string, std::less<>>;  // Agents by key.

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

pugi::xml_node record_set(const Configuration& configuration) {
  return configuration.section("crm_config").find_child_by_attribute("id", kAgentRecord);
}

Record record_of(const Configuration& configuration) {
  Record record;
  for (const pugi::xml_node entry : record_set(configuration).children("nvpair"))
    record.emplace(attr(entry, "name"), attr(entry, "value"));
  return record;
}

void add_entry(pugi::xml_node set, const std::string& key, const std::string& agent,
               std::string_view old_id = {}) {
  const std::string id = cib::record_entry_id(key);
  const pugi::xml_node entry = add_child(set, "nvpair", old_id.empty() ? std::string_view(id) : old_id);
  set_attr(entry, "name", key);
  set_attr(entry, "value", agent);
}

// Nothing: the part is no agent's. A known name may contain a resource of `a` or of `b`.
std::optional<std::string> agent_of(const Part& part, const Record& record, const Configuration& a,
                                    const Configuration& b) {
  if (const auto entry = record.find(part.key()); entry != record.end()) return entry->second;
  for (const auto& [of, prefix, suffix, has_resource] : kKnownNames) {
    const std::size_t ends = prefix.size() + suffix.size();
    if (part.of != of || part.name.size() <= ends || !part.name.starts_with(prefix) ||
        !part.name.ends_with(suffix))
      continue;
    if (!has_resource) return "";
    const std::string instance = part.name.substr(prefix.size(), part.name.size() - ends);
    if (std::string id = cib::configured_id(instance); a.find_resource(id) || b.find_resource(id)) return id;
  }
  return std::nullopt;
}

// An agent whose resource is not known may be that of any service.
bool may_have_run(const std::string& agent, const Configuration& configuration) {
  if (cib::names_resource(agent)) return !configuration.find_resource(agent).empty();
  return std::ranges::any_of(configuration.resources(),
                             [](pugi::xml_node resource) { return attr(resource, "class") != "stonith"; });
}

// `key`: as by Part::key().
bool is_shared_with_people(std::string_view key) {
  using enum cib::OptionScope;
  const auto is_option = [&](cib::OptionScope scope) {
    return cib::find_option(scope, key.substr(key.rfind('/') + 1)) != nullptr;
  };
  if (key.starts_with("node/")) return is_option(kNode);
  if (key.starts_with("resource/")) return key.find("/meta/") != key.npos && is_option(kResource);
  if (key.starts_with("property/")) return is_option(kCluster);
  if (key.starts_with("rsc_defaults/")) return is_option(kResource);
  if (key.starts_with("op_defaults/")) return is_option(kOperation);
  return true;  // An object.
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

// The entries of `saved` that `present` lacks, but for those of parts that a person has taken over since.
Record missing_entries(const Configuration& present, const Configuration& saved) {
  const Record known = record_of(present);
  Record missing = record_of(saved);
  std::erase_if(missing, [&](const auto& entry) {
    const auto& [key, agent] = entry;
    return known.contains(key) ||
           (record_set(present) && is_shared_with_people(key) && may_have_run(agent, present));
  });
  return missing;
}

void merge_records(const Configuration& present, Configuration restored) {
  const Record missing = missing_entries(present, restored);
  pugi::xml_node properties = restored.section("crm_config");
  properties.remove_child(record_set(restored));
  if (const pugi::xml_node set = record_set(present))
    insert_in_place(restored.make_section("crm_config"), set);
  for (const auto& [key, agent] : missing) {
    if (!record_set(restored)) add_child(properties, "cluster_property_set", kAgentRecord);
    add_entry(record_set(restored), key, agent);
  }
}

std::vector<pugi::xml_node> deleted_entries(const Configuration& before, const Configuration& after) {
  const Record left = record_of(after);
  std::vector<pugi::xml_node> deleted;
  for (const pugi::xml_node entry : record_set(before).children("nvpair"))
    if (!left.contains(attr(entry, "name"))) deleted.push_back(entry);
  return deleted;
}

// Whether `now` needs a container that `restored` lacks, although it has a primitive of that container.
bool outlives_container(const PlacedPart& now, const Configuration& present, const Configuration& restored) {
  bool found = false;
  const auto need = [&](std::string_view id) {
    const pugi::xml_node container = present.find_resource(id);
    if (!container || restored.find_resource(id)) return;
    walk(container, [&](pugi::xml_node member) {
      found = found || (name_of(member) == "primitive" && restored.find_resource(attr(member, "id")));
    });
  };
  if (now.part.of == Part::Of::kResource) need(now.part.owner);
  for (const pugi::xml_node object : now.elements)
    walk(object, [&](pugi::xml_node element) {
      for (const char* name : kRscAttributes) need(attr(element, name));
      if (names_object(element)) need(attr(element, "id"));
    });
  return found;
}

// Whether two constraints differ only in their resources, as after a rename.
bool same_but_for_resources(pugi::xml_node a, pugi::xml_node b) {
  pugi::xml_document copies;
  for (const pugi::xml_node constraint : {a, b}) {
    pugi::xml_node copy = copies.append_copy(constraint);
    for (const char* name : kRscAttributes)
      if (copy.attribute(name)) set_attr(copy, name, "any");
  }
  return same_definition(copies.first_child(), copies.last_child());
}

// The fate of a part for which `restored` has no room. Nothing: that is not worth a word.
std::optional<AgentsPart::Fate> loss_of(const PlacedPart& now, const PlacedPart& old,
                                        const Configuration& present, const Configuration& restored) {
  const bool is_object = now.part.of == Part::Of::kObject;
  if (is_object && !old.elements.empty() &&
      same_but_for_resources(now.elements.front(), old.elements.front()))
    return std::nullopt;
  if (outlives_container(now, present, restored)) return AgentsPart::Fate::kLostInUse;
  return is_object ? std::optional(AgentsPart::Fate::kLost) : std::nullopt;
}

// Of the agents' parts in which the two differ, those that are `wanted`, given what `restored` has of them.
Result<AgentsParts> keep_parts(const Configuration& present, Configuration restored,
                               const std::function<bool(const PlacedPart&)>& wanted) {
  using Fate = AgentsPart::Fate;
  const Record record = record_of(restored);
  AgentsParts found;
  for (const Difference& difference : differing_parts(present, restored)) {
    const auto agent = agent_of(difference.part, record, present, restored);
    if (!agent) continue;
    // Looked up again, because an object that was put back may have replaced it.
    const PlacedPart now{difference.part, difference.a}, old{now.part, elements_of(restored, now.part)};
    if (same_part(now.elements, old.elements) || !wanted(old)) continue;
    if (!has_room_for(restored, now)) {
      if (const auto fate = loss_of(now, old, present, restored)) found.push_back({now.part, *agent, *fate});
      continue;
    }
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

Words entries_of_absent_parts(const Configuration& configuration, std::size_t most) {
  const Parts parts = parts_of(configuration);
  Words ids;
  for (const pugi::xml_node entry : record_set(configuration).children("nvpair"))
    if (ids.size() < most && !parts.contains(std::string(attr(entry, "name"))))
      ids.emplace_back(attr(entry, "id"));
  return ids;
}

}  // namespace

Note AgentsPart::note(bool force) const {
  const std::string what = part.description(), who = cib::agent_text(agent);
  Note note{Note::Severity::kWarning, Note::Kind::kOutcome, part.key(), ""};
  if (fate == Fate::kLostInUse && !force) {
    note.severity = Note::Severity::kError;
    note.text = fmt::format(
        "The {}, which {} writes, would be lost: the group, clone or bundle that it needs goes, but the "
        "service stays. Keep that container's present id, or use crm -F",
        what, who);
  } else if (is_lost()) {
    note.text = fmt::format(
        "The {}, which {} writes, is not kept, because a resource that it needs goes. If the service stays "
        "under another id, check that it is safe without it",
        what, who);
  } else if (fate == Fate::kRestored) {
    note.text = fmt::format(
        "The {} is restored as it was saved, although {} writes it. Check that it fits the service's present "
        "data",
        what, who);
  } else {
    note.text = fmt::format(
        "The {} stays as it is now, because {} writes it. To change it, set or delete it by itself", what,
        who);
  }
  return note;
}

Result<AgentsParts> keep_agent_state(const Configuration& present, Configuration restored,
                                     const Configuration* origin) {
  merge_records(present, restored);
  return keep_parts(present, restored, [&](const PlacedPart& old) {
    return origin == nullptr || same_part(elements_of(*origin, old.part), old.elements);
  });
}

Result<AgentsParts> keep_agent_state_after_edits(const Configuration& present, const Configuration& edited,
                                                 Configuration restored) {
  merge_records(present, restored);
  const Record record = record_of(restored);
  std::set<std::string> by_hand;
  for (const Difference& each : differing_parts(present, edited))
    if (const auto agent = agent_of(each.part, record, present, edited);
        agent &&
        (!each.b.empty() || (may_have_run(*agent, edited) && has_room_for(edited, {each.part, each.a}))))
      by_hand.insert(each.part.key());
  const auto is_by_hand = [&](const PlacedPart& old) { return by_hand.contains(old.part.key()); };
  return keep_parts(edited, restored, is_by_hand).and_then([&](const AgentsParts& first) {
    auto kept = keep_parts(present, restored, std::not_fn(is_by_hand));
    if (kept) kept->insert(kept->end(), first.begin(), first.end());
    return kept;
  });
}

AgentsParts differing_agent_state(const Configuration& present, const Configuration& a,
                                  const Configuration& b) {
  Record record = record_of(present);
  record.merge(missing_entries(present, a));
  record.merge(missing_entries(present, b));
  AgentsParts found;
  for (const Difference& difference : differing_parts(a, b))
    if (auto agent = agent_of(difference.part, record, present, b))
      found.push_back({difference.part, std::move(*agent)});
  return found;
}

AgentsParts newly_agents(const Configuration& present, const Configuration& a, const Configuration& b) {
  const Record earlier = record_of(a), record = record_of(present);
  if (earlier == record) return {};
  AgentsParts found;
  for (const Difference& difference : differing_parts(a, b))
    if (const auto entry = record.find(difference.part.key());
        entry != record.end() && !agent_of(difference.part, earlier, a, a))
      found.push_back({difference.part, entry->second});
  return found;
}

Notes check_record_kept(const Configuration& before, const Configuration& after) {
  const std::vector<pugi::xml_node> deleted = deleted_entries(before, after);
  if (deleted.empty()) return {};
  return {{Note::Severity::kWarning, Note::Kind::kOutcome, kAgentRecord,
           fmt::format("The record {} loses the entry {}{}. Without its entry, a restore can put back an old "
                       "value of what an agent writes. `crm configure undo` brings entries back",
                       kAgentRecord, attr(deleted.front(), "name"),
                       deleted.size() > 1 ? fmt::format(" and {} more", deleted.size() - 1) : "")}};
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
  const std::size_t entries = elements(old).size() + elements(set).size();
  for (const pugi::xml_node entry : deleted_entries(before, after))
    if (!counterpart(set, entry))
      add_entry(set, std::string(attr(entry, "name")), std::string(attr(entry, "value")), attr(entry, "id"));
  if (!set.first_child()) return {};
  return {cib::to_xml(set),
          entries > kMostEntries ? entries_of_absent_parts(before, entries - kMostEntries) : Words()};
}

RecordChange record_persons_change(const Configuration& before, const Configuration& after) {
  RecordChange change;
  for (const Difference& difference : differing_parts(before, after))
    if (const auto entry =
            record_set(before).find_child_by_attribute("nvpair", "name", difference.part.key().c_str());
        entry && is_shared_with_people(difference.part.key()))
      change.removed.emplace_back(attr(entry, "id"));
  return change;
}

}  // namespace systole::crm
