#include "cli/pacemaker/restore.h"

#include "admin/edit/agent_state.h"
#include "admin/session/node_list.h"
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

std::vector<std::string> replaced_agent_state(Session& session, const cib::Op& op) {
  using enum cib::Op::Kind;
  const bool replaces = op.kind == kReplace || op.kind == kPatch;
  const bool deletes = op.kind == kDelete || op.kind == kDeleteAll;
  if (session.place() != Session::Place::kLive || !(replaces || deletes) || op.section == "status" ||
      run_by_agent())
    return {};
  const auto current = session.document();
  if (!current) return {};
  cib::Document replaced = current->clone();
  if (!cib::apply(replaced, op)) return {};
  const crm::Configuration present(current->root()), after(replaced.root());
  std::vector<std::string> warnings;
  for (const crm::AgentsPart& each :
       replaces ? crm::differing_agent_state(present, present, after) : crm::AgentsParts())
    warnings.push_back(
        fmt::format("This replaces the {}, which {} writes. `crm configure load replace` would keep it",
                    each.part.description(), cib::agent_text(each.agent)));
  for (const crm::Note& note : crm::check_record_kept(present, after)) warnings.push_back(note.text);
  return warnings;
}

}  // namespace systole::cli
