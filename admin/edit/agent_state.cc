#include "admin/edit/agent_state.h"

#include "admin/edit/put_objects.h"
#include "admin/language/xml.h"
#include "cib/agents/record.h"
#include "cib/document/author.h"

namespace systole::crm {
namespace {

using cib::PlacedPart;

Result<void> put_whole_object(Configuration configuration, const PlacedPart& placed) {
  if (placed.elements.empty())
    return configuration.remove({describe(elements_of(configuration, placed.part).front())})
        .transform([](auto&&) {});
  const pugi::xml_node original = placed.elements.front();
  const bool is_new = elements_of(configuration, placed.part).empty();
  ReadObjects read = read_objects(cib::to_xml(original), true);
  if (!read.errors.empty()) return fail(Errc::kInvalidConfig, "{}", read.errors.front());
  // Members are parts of their own.
  std::erase_if(read.objects, [&](const Object& object) {
    const std::string id = object_id(object.node());
    return id != placed.part.name && configuration.find_resource(id);
  });
  if (auto put = put_objects(configuration, read.objects, Configuration::Put::kReplace, nullptr); !put)
    return fail(put.error());
  // At its old place, so that an unchanged configuration is equal in its order too.
  for (const pugi::xml_node put :
       is_new ? elements_of(configuration, placed.part) : std::vector<pugi::xml_node>()) {
    const pugi::xml_node place = cib::insert_in_place(put.parent(), original);
    put.parent().insert_move_after(put, place);
    put.parent().remove_child(place);
  }
  return {};
}

}  // namespace

Note note_of(const AgentsPart& part, bool force) {
  if (part.fate != AgentsPart::Fate::kLostInUse || force)
    return {Note::Severity::kWarning, Note::Kind::kOutcome, part.part.key(), part.sentence()};
  return {
      Note::Severity::kError, Note::Kind::kOutcome, part.part.key(),
      fmt::format(
          "The {}, which {} writes, would be lost: the group, clone or bundle that it needs goes, but the "
          "service stays. Keep that container's present id, or use crm -F",
          part.part.description(), cib::agent_text(part.agent))};
}

Result<AgentsParts> keep_agent_state(const Configuration& present, Configuration restored,
                                     const Configuration* origin) {
  const auto is_edited = [&](const PlacedPart& old) {
    return origin != nullptr && !cib::same_part(elements_of(*origin, old.part), old.elements);
  };
  return cib::keep_agents_state(present, restored, is_edited, std::bind_front(put_whole_object, restored));
}

Result<AgentsParts> keep_agent_state_after_edits(const Configuration& present, const Configuration& edited,
                                                 Configuration restored) {
  return cib::keep_agents_state_after_edits(present, edited, restored,
                                            std::bind_front(put_whole_object, restored));
}

Notes check_record_kept(const Configuration& before, const Configuration& after) {
  const std::vector<pugi::xml_node> deleted = cib::deleted_entries(before, after);
  if (deleted.empty()) return {};
  return {{Note::Severity::kWarning, Note::Kind::kOutcome, kAgentRecord,
           fmt::format("The record {} loses the entry {}{}. Without its entry, a restore can put back an old "
                       "value of what an agent writes. `crm configure undo` brings entries back",
                       kAgentRecord, attr(deleted.front(), "name"),
                       deleted.size() > 1 ? fmt::format(" and {} more", deleted.size() - 1) : "")}};
}

}  // namespace systole::crm
