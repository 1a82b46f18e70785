#include "cli/pacemaker/restore.h"

#include "admin/edit/agent_state.h"
#include "admin/session/calling_agent.h"
#include "admin/session/node_list.h"
#include "base/text.h"
#include "cib/agents/guarded_change.h"
#include "cib/agents/kept_state.h"
#include "cib/document/author.h"

namespace systole::cli {
namespace {

// The <nodes> of a <cib>, of a <configuration>, or the section itself.
pugi::xml_node nodes_in(pugi::xml_node element) {
  if (std::string_view(element.name()) == "cib") element = element.child("configuration");
  if (std::string_view(element.name()) == "configuration") element = element.child("nodes");
  return std::string_view(element.name()) == "nodes" ? element : pugi::xml_node();
}

// crmsh sends a backup as an edit of the present configuration, which the daemon takes for intended. So of an
// agent's state, its patch changes only what its command line names.
void keep_state_from_crmsh(Session& session, cib::Op& op, std::vector<std::string>& warnings) {
  const auto words = op.kind == cib::Op::Kind::kPatch ? calling_crmsh() : std::nullopt;
  if (!words || session.place() != Session::Place::kLive || run_by_agent() ||
      cib::may_restore_agents_state(op))
    return;
  const auto present = session.document();
  if (!present) return;
  cib::Document wanted = present->clone();
  if (!cib::apply(wanted, op)) return;  // The daemon will say why.
  const cib::AgentsParts kept = cib::keep_agents_state(*present, wanted, [&](const cib::PlacedPart& placed) {
    return std::ranges::any_of(*words, [&](const std::string& word) {
      return word == placed.part.name || word.starts_with(placed.part.name + "=") ||
             word.ends_with("." + placed.part.name);
    });
  });
  if (kept.empty()) return;
  for (const cib::AgentsPart& each : kept) warnings.push_back(each.sentence());
  op.xml = cib::diff(*present, wanted, false);
  if (op.xml.empty()) op.xml = R"(<diff format="2"/>)";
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

Result<std::string> send_and_warn(Session& session, cib::Op op, bool dry_run,
                                  std::vector<std::string>& warnings) {
  keep_state_from_crmsh(session, op, warnings);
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
