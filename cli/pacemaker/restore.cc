#include "cli/pacemaker/restore.h"

#include "admin/edit/agent_state.h"
#include "admin/session/node_list.h"
#include "base/text.h"
#include "cib/agents/guarded_change.h"
#include "cib/document/author.h"

namespace systole::cli {
namespace {

// The <nodes> of a <cib>, of a <configuration>, or the section itself.
pugi::xml_node nodes_in(pugi::xml_node element) {
  if (std::string_view(element.name()) == "cib") element = element.child("configuration");
  if (std::string_view(element.name()) == "configuration") element = element.child("nodes");
  return std::string_view(element.name()) == "nodes" ? element : pugi::xml_node();
}

}  // namespace

Result<std::vector<std::string>> fit_backup(Session& session, cib::Op& op) {
  std::vector<std::string> warnings;
  const bool covers_nodes = op.section.empty() || op.section == "configuration" || op.section == "nodes";
  if (session.place() != Session::Place::kLive || op.kind != cib::Op::Kind::kReplace || !covers_nodes)
    return warnings;
  const auto backup = cib::parse_xml(op.xml);
  const pugi::xml_node saved = backup ? nodes_in(backup->document_element()) : pugi::xml_node();
  if (!saved) return warnings;
  const auto info = session.info();
  if (!info) return fail(info.error());
  const auto current = session.document();
  if (!current) return fail(current.error());
  for (NodeListChange& change : fit_node_list(saved, current->section("nodes"), info->nodes))
    warnings.push_back(std::move(change.message));
  if (!warnings.empty()) op.xml = cib::to_xml(backup->document_element());
  return warnings;
}

Result<std::string> send_and_warn(Session& session, const cib::Op& op, bool dry_run,
                                  std::vector<std::string>& warnings) {
  using enum cib::Op::Kind;
  const bool replaces = op.kind == kReplace || op.kind == kPatch;
  const bool deletes = op.kind == kDelete || op.kind == kDeleteAll;
  const auto send = [&] {
    auto answer = session.cib(op, dry_run);
    if (answer && op.kind != kQuery)
      for (std::string& kept : split(std::exchange(*answer, {}), "\n")) warnings.push_back(std::move(kept));
    return answer;
  };
  if (session.place() != Session::Place::kLive || !(replaces || deletes) || op.section == "status" ||
      run_by_agent())
    return send();
  const auto current = session.document();
  auto answer = send();
  if (!current || !answer) return answer;
  cib::Document literal = current->clone();
  if (!cib::apply(literal, op)) return answer;
  const crm::Configuration before(current->root()), asked(literal.root());
  const auto at_risk = replaces ? crm::differing_agent_state(before, before, asked) : crm::AgentsParts();
  if (at_risk.empty() && crm::check_record_kept(before, asked).empty()) return answer;
  // A dry run leaves no result to look at. The daemon has then named what it would keep.
  const bool may_be_kept = dry_run && cib::may_restore_agents_state(op);
  const auto result = dry_run ? Result<cib::Document>(literal.clone()) : session.document();
  if (!result) return answer;
  const crm::Configuration after(result->root());
  for (const crm::AgentsPart& each : at_risk)
    if (cib::same_part(elements_of(asked, each.part), elements_of(after, each.part)))
      warnings.push_back(fmt::format("This replaces the {}, which {} writes{}", each.part.description(),
                                     cib::agent_text(each.agent),
                                     may_be_kept ? ", unless a warning above says that it stays"
                                                 : ". `crm configure load replace` would keep it"));
  if (may_be_kept) return answer;
  for (const crm::Note& note : crm::check_record_kept(before, after)) warnings.push_back(note.text);
  return answer;
}

}  // namespace systole::cli
