#include "admin/operations/marked.h"

#include <fmt/format.h>

#include <algorithm>

#include "admin/language/kinds.h"
#include "admin/language/xml.h"
#include "base/shell_quoted.h"
#include "cib/agents/parts.h"
#include "cib/rules/calendar.h"
#include "cib/tree/marks.h"

namespace systole::crm {
namespace {

struct MarkedKind {
  cib::Part::Of of;
  std::string_view name, value, ended_by;
};
constexpr MarkedKind kMarkedKinds[] = {
    {cib::Part::Of::kSection, "maintenance-mode", "true", "crm maintenance off"},
    {cib::Part::Of::kNode, "maintenance", "true", "crm node ready"},
    {cib::Part::Of::kResource, "maintenance", "true", "crm maintenance off"},
    {cib::Part::Of::kResource, "is-managed", "false", "crm resource manage"},
    {cib::Part::Of::kResource, "target-role", "Stopped", "crm resource start"},
    {cib::Part::Of::kResource, "target-role", "Unpromoted", "crm resource promote"}};

struct MarkedPair {
  cib::Part part;
  pugi::xml_node pair;
  std::string ended_by;
};

// Containers come before their members.
std::vector<MarkedPair> marked_pairs(const Configuration& configuration) {
  using enum cib::Part::Of;
  std::vector<MarkedPair> found;
  walk(configuration.node(), [&](pugi::xml_node owner) {
    const bool is_section = name_of(owner) == "crm_config";
    if (!is_section && name_of(owner) != "node" && !is_resource(owner)) return;
    const cib::Part::Of of = is_section ? kSection : is_resource(owner) ? kResource : kNode;
    const std::string id = is_section ? owner.name() : object_id(owner);
    for (const pugi::xml_node set : owner.children())
      for (const pugi::xml_node pair : set.children("nvpair")) {
        if (!cib::tree::has_mark(pair)) continue;
        for (const MarkedKind& kind : kMarkedKinds)
          if (kind.of == of && kind.name == attr(pair, "name") &&
              (kind.value == "Unpromoted") == (attr(pair, "value") == "Unpromoted"))
            found.push_back({{of, id, set.name(), std::string(kind.name)},
                             pair,
                             std::string(kind.ended_by) + (is_section ? "" : " " + shell_quoted(id))});
      }
  });
  return found;
}

pugi::xml_node owner_of(const cib::Part& part, Configuration configuration) {
  if (part.of == cib::Part::Of::kSection) return configuration.make_section(part.owner);
  return part.of == cib::Part::Of::kNode ? configuration.find_node(part.owner)
                                         : configuration.find_resource(part.owner);
}

cib::Part part_of_member(cib::Part part, pugi::xml_node member) {
  part.owner = object_id(member);
  return part;
}

void write_marked(const Attribute& attribute, const std::string& value) {
  cib::tree::add_mark(write_pair(attribute, value, Sharing::kSpared));
}

// A member's own value overrides its container's, so a member keeps what it has now, unless the file gives it
// the marked value. Returns whether that has made a difference.
bool keep_members_values(const MarkedPair& marked, pugi::xml_node container, const Configuration& before,
                         const Configuration& after) {
  bool kept = false;
  for (const pugi::xml_node member : elements(container)) {
    if (!is_resource(member)) continue;
    const cib::Part part = part_of_member(marked.part, member);
    const auto old = cib::elements_of(before, part), wanted = cib::elements_of(after, part);
    const std::vector<pugi::xml_node> inherited{marked.pair};
    const bool overrides = wanted.empty()
                               ? !old.empty() && !cib::same_part(old, inherited)
                               : !cib::same_part(wanted, inherited) && !cib::same_part(wanted, old);
    if (overrides) cib::put_value(after, {part, old});
    kept = keep_members_values(marked, member, before, after) || overrides || kept;
  }
  return kept;
}

// The container is gone. Those of its members that stay get the value that they had through it.
void pass_to_members(const MarkedPair& marked, pugi::xml_node container, const Configuration& before,
                     const Configuration& after, std::vector<KeptMark>& kept) {
  for (const pugi::xml_node member : elements(container)) {
    if (!is_resource(member)) continue;
    const cib::Part part = part_of_member(marked.part, member);
    const auto own = cib::elements_of(before, part);
    if (!own.empty() && !cib::same_part(own, {marked.pair})) continue;
    const pugi::xml_node heir = after.find_resource(part.owner);
    if (heir.empty()) {
      pass_to_members(marked, member, before, after, kept);
      continue;
    }
    const std::string command = marked.ended_by.substr(0, marked.ended_by.rfind(' ') + 1);
    kept.push_back({part.description(), command + part.owner, cib::elements_of(after, part).empty()});
    write_marked({heir, "meta_attributes", part.name}, marked.pair.attribute("value").value());
    keep_members_values(marked, heir, before, after);
  }
}

}  // namespace

void mark_value(const SetValue& request, const Configuration& configuration) {
  if (std::ranges::none_of(kMarkedKinds, [&](const MarkedKind& kind) {
        return kind.name == request.name && request.value == kind.value;
      }))
    return;
  const auto attribute = attribute_of(request, configuration.cib());
  if (const auto source = attribute ? main_source(*attribute) : std::nullopt)
    cib::tree::add_mark(source->pair);
}

void carry_marks(const Configuration& before, const Configuration& after) {
  for (const MarkedPair& marked : marked_pairs(before))
    for (const pugi::xml_node pair : cib::elements_of(after, marked.part))
      cib::tree::copy_marks(marked.pair, pair);
  for (const pugi::xml_node old : before.section("constraints").children("rsc_location"))
    if (cib::tree::has_mark(old))
      cib::tree::copy_marks(old, cib::counterpart(after.section("constraints"), old));
}

bool has_expired(pugi::xml_node constraint, WallTime now) {
  const auto end = cib::rules::read_date(attr(constraint.child("rule").child("date_expression"), "end"),
                                         local_time(now).utc_offset);
  return end && end->seconds < epoch_seconds(now);
}

std::vector<pugi::xml_node> marked_moves(const Configuration& configuration, WallTime now) {
  std::vector<pugi::xml_node> moves = elements(configuration.section("constraints"));
  std::erase_if(moves,
                [&](pugi::xml_node move) { return !cib::tree::has_mark(move) || has_expired(move, now); });
  return moves;
}

std::vector<KeptMark> keep_marked_values(const Configuration& before, const Configuration& after) {
  std::vector<KeptMark> kept;
  for (const MarkedPair& marked : marked_pairs(before)) {
    const cib::Part& part = marked.part;
    const pugi::xml_node owner = owner_of(part, after);
    if (owner.empty()) {
      pass_to_members(marked, marked.pair.parent().parent(), before, after, kept);
      continue;
    }
    const Attribute attribute{owner, part.set.c_str(), part.name};
    const std::string value = marked.pair.attribute("value").value();
    const auto holds = [&] { return main_source(attribute).value_or(Source()).value == value; };
    const bool differs = !holds(), is_lacking = cib::elements_of(after, part).empty();
    // The file's pair goes, and the old one gets its old place, so that the object may turn out to be
    // unchanged.
    if (differs) {
      cib::put_value(after, {part, {}});
      cib::put_value(after, {part, cib::elements_of(before, part)});
    }
    if (!holds()) write_marked(attribute, value);
    if (keep_members_values(marked, owner, before, after) || differs)
      kept.push_back({part.description(), marked.ended_by, is_lacking});
  }
  carry_marks(before, after);
  return kept;
}

}  // namespace systole::crm
