#include "cli/crm/import/import_check.h"

#include "admin/checks/commit.h"
#include "admin/findings/services.h"
#include "admin/operations/operations.h"
#include "cli/crm/import/own_agents.h"
#include "pengine/analysis/whatif_events.h"
#include "report/status/resource_tree.h"

namespace systole::crm {
namespace {

cli::Context context_on(cib::Document& document, cli::Context context) {
  context.choice = {};
  context.open = [&document, paths = context.paths](const cli::SessionChoice&) {
    return Result<std::unique_ptr<cli::Session>>(cli::memory_session(document, paths, "crm"));
  };
  return context;
}

pengine::Votes imported_votes(const importers::Quorum& quorum) {
  pengine::Votes votes{.expected = static_cast<int>(quorum.expected_votes),
                       .two_node = quorum.two_node,
                       .assumed = false,
                       .device = static_cast<int>(quorum.device_votes)};
  for (const importers::Node& node : quorum.nodes) votes.of_node[node.name] = static_cast<int>(node.votes);
  return votes;
}

// The cluster just before the load: all nodes are up, and nothing is configured.
Result<cib::Document> new_cluster(const importers::Imported& imported, const Paths& paths) {
  cib::Document document = cib::Document::empty();
  std::vector<Order> attributes;
  for (const importers::Node& node : imported.quorum.nodes) {
    pengine::inject_node(document, node.name, true, true);
    for (const auto& [name, value] : imported.healthy_attributes)
      attributes.emplace_back(TransientAttribute{node.name, name, value});
  }
  pengine::follow_membership(document, imported_votes(imported.quorum));
  const auto sent = send_orders(*cli::memory_session(document, paths, "crm"), attributes);
  if (!sent) return fail(sent.error());
  return document;
}

// Promotion is left out: it needs the scores that agents set when they run.
std::vector<IdleService> idle_services(const cib::Document& document, LocalTime now,
                                       const std::vector<IdleService>& known = {}) {
  const cli::Findings findings = cli::service_findings(document, pengine::cluster_status(document, now), now);
  std::vector<IdleService> idle;
  for (const pugi::xml_node service : document.section("resources").children()) {
    const std::string id = object_id(service);
    if (std::ranges::count(known, id, &IdleService::id) > 0) continue;
    for (const pugi::xml_node primitive : cli::primitives_in(service)) {
      const auto found = std::ranges::find(findings, attr(primitive, "id"), &cli::Finding::object);
      if (found == findings.end() || found->kind != cli::Finding::Kind::kNotRunning) continue;
      idle.push_back({id, found->text});
      break;
    }
  }
  return idle;
}

std::set<std::string> manual_devices(const cib::Document& document) {
  std::set<std::string> ids;
  for (const pugi::xml_node primitive : cli::primitives_in(document.section("resources"))) {
    if (cli::agent_name(document, primitive) == "stonith:meatware") ids.insert(object_id(primitive));
  }
  return ids;
}

Failovers lose_each_node(cib::Document loaded, const importers::Quorum& quorum, LocalTime now) {
  const pengine::Present votes{imported_votes(quorum)};
  pengine::Situation running{std::move(loaded)};
  pengine::settle(running, now, votes);
  Failovers failovers{idle_services(running.document, now)};
  for (std::string& assumed : pengine::vote_assumptions(votes))
    failovers.assumptions.insert(std::move(assumed));
  const pengine::FencingPaths fencing(running.document, now);
  const std::set<std::string> manual = manual_devices(running.document);
  for (const importers::Node& node : quorum.nodes) {
    pengine::Situation after = running.copy();
    pengine::fail_node(after, node.name, votes);
    pengine::settle(after, now, votes);
    failovers.losses.push_back({node.name, idle_services(after.document, now, failovers.never_start),
                                after.fenced.contains(node.name) && !fencing.possible(node.name, manual),
                                after.settled});
    failovers.assumptions.merge(after.assumptions);
  }
  return failovers;
}

}  // namespace

CheckedImport::Load CheckedImport::load() const {
  if (refuses(notes)) return Load::kRefused;
  return std::ranges::all_of(unchecked_agents, &UncheckedAgent::installed) ? Load::kAccepted
                                                                           : Load::kNeedsAgents;
}

Notes CheckedImport::all_notes() const {
  Notes all = notes;
  append(all, of_agents);
  return all;
}

ImportCheck::ImportCheck(const cli::Context& context)
    : context_(context_on(empty_, context)), workspace_(context_) {}

std::optional<std::set<std::string>> ImportCheck::fence_parameters(const std::string& type) {
  const auto& agent = workspace_.agent("stonith", "", type);
  if (!agent) return std::nullopt;
  std::set<std::string> names;
  for (const AgentParameter& parameter : agent->parameters) names.insert(parameter.name);
  return names;
}

std::vector<UncheckedAgent> ImportCheck::unchecked_agents(const cib::Document& loaded) {
  std::vector<UncheckedAgent> agents;
  for (const pugi::xml_node primitive : cli::primitives_in(loaded.section("resources"))) {
    const auto part = [&](const char* name) { return cli::agent_part(loaded, primitive, name); };
    const auto& agent = workspace_.agent(part("class"), part("provider"), part("type"));
    if (agent) continue;
    const std::string name = cli::agent_name(loaded, primitive);
    auto known = std::ranges::find(agents, name, &UncheckedAgent::name);
    if (known == agents.end())
      known = agents.insert(known, {name, agent.error().code != Errc::kNotFound, agent.error().message});
    known->resources.push_back(object_id(primitive));
  }
  return agents;
}

CheckedImport ImportCheck::run(const importers::Imported& imported) {
  // The cluster on paper has none of the real one's devices, so it would start nothing with fencing on.
  const std::string text =
      imported.configuration + (imported.needs_present_fencing ? "\nproperty stonith-enabled=false\n" : "");
  const Operation load =
      PutObjects{read_objects(text, false), Configuration::Put::kUpdate, {}, Definitions::From::kFile};
  auto change = new_cluster(imported, context_.paths).and_then([&](cib::Document cluster) {
    return prepare(workspace_, std::move(cluster), load);
  });
  if (!change) return {{{.severity = Note::Severity::kRefusal, .text = change.error().message}}};
  WorkingCopy& copy = change->copy;
  CheckedImport checked{change->notes, unchecked_agents(copy.mine), CheckedImport::Untried::kErrors};
  if (!refuses(checked.notes))
    append(checked.notes, review(workspace_, copy.base, copy.mine, {.deep = true}));
  std::erase_if(checked.notes, [&](const Note& note) {
    return note.kind == Note::Kind::kAgent &&
           std::ranges::any_of(checked.unchecked_agents, [&](const UncheckedAgent& agent) {
             return std::ranges::count(agent.resources, note.object) > 0;
           });
  });
  if (refuses(checked.notes)) return checked;
  checked.of_agents = ask_own_agents(context_, copy.mine);
  if (refuses(checked.of_agents) || imported.has_errors()) return checked;
  if (imported.quorum.nodes.empty()) {
    checked.failovers = CheckedImport::Untried::kNoNodes;
  } else {
    checked.failovers = lose_each_node(std::move(copy.mine), imported.quorum, local_time(context_.now()));
  }
  return checked;
}

}  // namespace systole::crm
