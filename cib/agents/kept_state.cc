#include "cib/agents/kept_state.h"

#include <set>

#include "cib/agents/record.h"
#include "cib/document/author.h"
#include "cib/tree/elements.h"
#include "cib/tree/kinds.h"

namespace systole::cib {

using namespace tree;

namespace {

// Whether `now` needs a container that `restored` lacks, although it has a primitive of that container.
bool outlives_container(const PlacedPart& now, const Objects& present, const Objects& restored) {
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
std::optional<AgentsPart::Fate> loss_of(const PlacedPart& now, const PlacedPart& old, const Objects& present,
                                        const Objects& restored) {
  const bool is_object = now.part.of == Part::Of::kObject;
  if (is_object && !old.elements.empty() &&
      same_but_for_resources(now.elements.front(), old.elements.front()))
    return std::nullopt;
  if (outlives_container(now, present, restored)) return AgentsPart::Fate::kLostInUse;
  return is_object ? std::optional(AgentsPart::Fate::kLost) : std::nullopt;
}

// Of the agents' parts in which the two differ, those that are `wanted`, given what `restored` has of them.
Result<AgentsParts> keep_parts(const Objects& present, Objects restored,
                               const std::function<bool(const PlacedPart&)>& wanted,
                               const PutObject& put_object) {
  using Fate = AgentsPart::Fate;
  const AgentsByKey record = record_of(restored);
  AgentsParts found;
  for (const PartDifference& difference : differing_parts(present, restored)) {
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
    AgentsPart kept{now.part, *agent, old.elements.empty() ? Fate::kKeptLacking : Fate::kKept};
    if (now.part.of == Part::Of::kSection)
      kept.set_id = attr((now.elements.empty() ? old : now).elements.front().parent(), "id");
    if (now.part.of != Part::Of::kObject)
      put_value(restored, now);
    else if (auto put = put_object(now); !put)
      return fail(put.error().code, "The {}, which {} writes, cannot be kept: {}", now.part.description(),
                  agent_text(*agent), put.error().message);
    found.push_back(std::move(kept));
  }
  return found;
}

}  // namespace

Result<AgentsParts> keep_agents_state(const Objects& present, Objects wanted, const IsMeant& is_meant,
                                      const PutObject& put_object) {
  merge_records(present, wanted);
  return keep_parts(present, wanted, std::not_fn(is_meant), put_object);
}

AgentsParts keep_agents_state(const Document& present, Document& wanted, const IsMeant& is_meant) {
  const Objects into(wanted.root());
  const auto put = [&](const PlacedPart& object) -> Result<void> {
    put_object(into, object);
    return {};
  };
  return keep_agents_state(Objects(present.root()), into, is_meant, put).value();
}

Result<AgentsParts> keep_agents_state_after_edits(const Objects& present, const Objects& edited,
                                                  Objects restored, const PutObject& put_object) {
  merge_records(present, restored);
  const AgentsByKey record = record_of(restored);
  std::set<std::string> by_hand;
  for (const PartDifference& each : differing_parts(present, edited))
    if (const auto agent = agent_of(each.part, record, present, edited);
        agent &&
        (!each.b.empty() || (may_have_run(*agent, edited) && has_room_for(edited, {each.part, each.a}))))
      by_hand.insert(each.part.key());
  const auto is_by_hand = [&](const PlacedPart& old) { return by_hand.contains(old.part.key()); };
  return keep_parts(edited, restored, is_by_hand, put_object).and_then([&](const AgentsParts& first) {
    auto kept = keep_parts(present, restored, std::not_fn(is_by_hand), put_object);
    if (kept) kept->insert(kept->end(), first.begin(), first.end());
    return kept;
  });
}

AgentsParts differing_agent_state(const Objects& present, const Objects& a, const Objects& b) {
  AgentsByKey record = record_of(present);
  record.merge(missing_entries(present, a));
  record.merge(missing_entries(present, b));
  AgentsParts found;
  for (const PartDifference& difference : differing_parts(a, b))
    if (auto agent = agent_of(difference.part, record, present, b))
      found.push_back({difference.part, std::move(*agent)});
  return found;
}

AgentsParts newly_agents(const Objects& present, const Objects& a, const Objects& b) {
  const AgentsByKey earlier = record_of(a), record = record_of(present);
  if (earlier == record) return {};
  AgentsParts found;
  for (const PartDifference& difference : differing_parts(a, b))
    if (const auto entry = record.find(difference.part.key());
        entry != record.end() && !agent_of(difference.part, earlier, a, a))
      found.push_back({difference.part, entry->second});
  return found;
}

}  // namespace systole::cib
