#include "admin/checks/address_labels.h"

#include "admin/changes/patch.h"
#include "admin/session/agent_call.h"
#include "admin/session/local_agents.h"
#include "base/net/address_label.h"
#include "base/ocf.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

// Without resource-agents, our agent also answers to the provider heartbeat.
std::vector<pugi::xml_node> own_addresses(const cib::Document& document, cib::rules::Resolver& resolver,
                                          const Paths& paths) {
  const bool stands_in = cli::local_agent_program(paths, "ocf", "heartbeat", "IPaddr2")
                             .value_or("")
                             .starts_with(paths.own_agents + "/");
  std::vector<pugi::xml_node> found = cib::primitives_in(document.section("resources"));
  std::erase_if(found, [&](pugi::xml_node primitive) {
    const pugi::xml_node agent = resolver.definition(primitive);
    return !is_one_of(agent.attribute("provider").value(), stands_in ? "systole heartbeat" : "systole") ||
           std::string_view(agent.attribute("type").value()) != "IPaddr2";
  });
  return found;
}

}  // namespace

Notes label_mistakes(const cib::Document& document, LocalTime now, const Paths& paths) {
  cib::rules::Resolver resolver(document.root(), now);
  Notes notes;
  const auto accepts = [&](pugi::xml_node primitive, const std::string& node) {
    const auto given = resolver.parameters(primitive, node);
    const auto label = address_label(
        {given.get("nic"), given.get("iflabel"), given.get("label"), given.get("ip").contains(':')});
    if (label) return true;
    const std::string id = primitive.attribute("id").value();
    notes.push_back(
        {Note::Severity::kError, Note::Kind::kOption, id, fmt::format("{}: {}", id, label.error().message)});
    return false;
  };
  for (const pugi::xml_node primitive : own_addresses(document, resolver, paths)) {
    if (!accepts(primitive, "")) continue;
    for (const pugi::xml_node node : document.section("nodes").children("node"))
      if (!resolver.met_rules() || !accepts(primitive, node.attribute("uname").value())) break;
  }
  return notes;
}

Notes validate_new_labels(Workspace& workspace, const cib::Document& before, const cib::Document& after) {
  const cli::Context& context = workspace.context();
  cib::rules::Resolver resolver(after.root(), local_time(context.now()));
  std::vector<pugi::xml_node> added = own_addresses(after, resolver, context.paths);
  cib::rules::Resolver former(before.root(), local_time(context.now()));
  std::erase_if(added, [&](pugi::xml_node primitive) {
    const auto given = resolver.parameters(primitive, "");
    if (given.get("iflabel").empty() || !given.get("nic").empty()) return true;
    const pugi::xml_node old = cib::find_resource(before, primitive.attribute("id").value());
    return old && std::ranges::equal(former.parameters(old, ""), given);
  });
  if (added.empty() || !would_accept(**workspace.session(), before, after)) return {};
  const std::string here = (*workspace.session())->local_node().value_or("");
  Notes notes;
  for (const pugi::xml_node primitive : added) {
    const auto call = cli::AgentCall::of(resolver, primitive, here, context.paths);
    if (!call) continue;
    if (const auto end = cli::run_agent(context, *call, "validate-all");
        end && end->code == ocf::kNotConfigured)
      notes.push_back({Note::Severity::kError, Note::Kind::kValidation, call->instance,
                       cli::printable(fmt::format("{} would not start on {}: {}", call->instance, here,
                                                  cli::exit_reason_of(*end)))});
  }
  return notes;
}

}  // namespace systole::crm
