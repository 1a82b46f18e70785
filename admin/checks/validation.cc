#include "admin/checks/validation.h"

#include "admin/changes/patch.h"
#include "admin/edit/configuration.h"
#include "admin/language/xml.h"
#include "admin/session/agent_call.h"
#include "admin/state/running.h"
#include "balancer/config/load.h"
#include "base/ocf.h"
#include "base/secrets.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/fencing_paths.h"
#include "report/format/output.h"
#include "report/status/resource_tree.h"

namespace systole::crm {
namespace {

constexpr std::size_t kMostValidations = 25;  // In one change. Each may take its agent's whole timeout.

std::string refusal_text(const cli::AgentCall& call, const ProgramEnd& end, const Agent& agent) {
  std::string text = cli::exit_reason_of(end);
  if (const Words lines = split(end.errors, "\n"); text.empty())
    text = lines.empty() ? ocf_text(end.code) : lines.back();
  text = without_values(std::move(text), {call.secrets.begin(), call.secrets.end()});
  return cli::printable(beginning(without_secrets(text, call.parameters, agent.private_parameters()), 500));
}

class Validation {
 public:
  Validation(Workspace& workspace, const cib::Document& before, const cib::Document& after)
      : workspace_(workspace),
        now_(local_time(workspace.context().now())),
        before_(before.root(), now_),
        after_(after.root(), now_),
        old_ids_(before.section("configuration")) {}

  // Whether the cluster would restart or reload the primitive on that node, if it ran there.
  bool is_changed(pugi::xml_node primitive, const std::string& node) {
    const pugi::xml_node old = old_ids_.resource(attr(primitive, "id"));
    if (!old || attr(after_.definition(primitive), "class") != "ocf" ||
        before_.parameters(old, node) == after_.parameters(primitive, node))
      return false;
    return !equal_ignoring_case(after_.meta(primitive, node).get("target-role"), "Stopped");
  }

  bool is_new(pugi::xml_node primitive) {
    return !old_ids_.resource(attr(primitive, "id")) && attr(after_.definition(primitive), "class") == "ocf";
  }

  bool met_rules() const { return before_.met_rules() || after_.met_rules(); }

  // With the parameters that it has on `node`.
  std::optional<Note> check(pugi::xml_node primitive, const std::string& node, const std::string& here) {
    const bool runs_here = node == here;
    const cli::Context& context = workspace_.context();
    const std::string id = object_id(primitive);
    const auto unchecked = [&](const std::string& why) {
      return Note{Note::Severity::kWarning, Note::Kind::kValidation, id,
                  fmt::format("{}: its new parameters could not be checked on this node: {}", id, why)};
    };
    const auto call = cli::AgentCall::of(after_, primitive, node, context.paths);
    if (!call) return unchecked(call.error().message);
    const auto& agent = workspace_.agent(call->agent_class, call->provider, call->type);
    if (!agent || std::ranges::count(agent->actions, "validate-all", &AgentAction::name) == 0)
      return std::nullopt;
    const auto end = cli::run_agent(context, *call, "validate-all");
    if (!end) return unchecked(end.error().message);
    if (end->code == ocf::kOk || end->code == ocf::kUnimplemented) return std::nullopt;
    const std::string reason = refusal_text(*call, *end, *agent);
    if (end->code == ocf::kInsufficientPrivileges) return unchecked(reason);
    // The console is not root, and the node may lack the resource's files. Other codes say little then.
    if (is_new(primitive) && end->code != ocf::kNotConfigured && end->code != ocf::kInvalidArgs)
      return std::nullopt;
    if (is_new(primitive))
      return Note{Note::Severity::kWarning, Note::Kind::kValidation, id,
                  fmt::format("{} may fail to start: on {}, {} refuses its parameters: {}", id, here,
                              call->name(), reason)};
    // Many agents fail where the resource's files are not mounted, whatever the parameters are. Ours make the
    // same checks in validate-all as in a start.
    const bool exact = runs_here && call->provider == "systole" && cli::user_name() == "root";
    if ((!exact || only_drains(primitive, node)) && !accepts_present(id, node))
      return unchecked(fmt::format("{} refuses the present ones here too ({})", call->name(), reason));
    return Note{
        Note::Severity::kError, Note::Kind::kValidation, id,
        fmt::format("{}: it is running, and {} refuses its new parameters: {}{}", id, call->name(), reason,
                    runs_here ? ""
                              : fmt::format(". It does not run on {}, where this was checked; if they name "
                                            "files of another node, make the change there",
                                            here))};
  }

 private:
  // A director applies a drain whatever else is wrong with its configuration.
  bool only_drains(pugi::xml_node primitive, const std::string& node) {
    const auto parameters = [&](cib::rules::Resolver& resolver, pugi::xml_node of) {
      balancer::Parameters all;
      for (const auto& [name, value] : resolver.parameters(of, node)) all.emplace(name, value);
      return all;
    };
    return balancer::only_drains_differ(parameters(before_, old_ids_.resource(attr(primitive, "id"))),
                                        parameters(after_, primitive));
  }

  bool accepts_present(const std::string& id, const std::string& node) {
    const auto end = cli::AgentCall::of(before_, old_ids_.resource(id), node, workspace_.context().paths)
                         .and_then([&](const cli::AgentCall& call) {
                           return cli::run_agent(workspace_.context(), call, "validate-all");
                         });
    return end && end->code == ocf::kOk;
  }

  Workspace& workspace_;
  LocalTime now_;
  cib::rules::Resolver before_, after_;
  IdIndex old_ids_;
};

}  // namespace

Notes validate_changes(Workspace& workspace, const cib::Document& before, const cib::Document& after) {
  if (!workspace.live() || cli::run_by_agent() ||
      same_tree(before.section("resources"), after.section("resources")))
    return {};
  cli::Session& session = **workspace.session();
  const std::string here = session.local_node().value_or("");
  Validation validation(workspace, before, after);
  std::vector<pugi::xml_node> changed = cli::primitives_in(after.section("resources"));
  const std::set<std::string> members = pengine::living_nodes(before);
  std::erase_if(changed, [&](pugi::xml_node primitive) {
    return !validation.is_changed(primitive, here) &&
           (!validation.met_rules() || std::ranges::none_of(members, [&](const std::string& node) {
             return validation.is_changed(primitive, node);
           }));
  });
  if (changed.empty() || !would_accept(session, before, after)) return {};

  const auto status = pengine::cluster_status(before, local_time(workspace.context().now()));
  Notes notes;
  std::size_t running = 0;
  for (const pugi::xml_node primitive : changed) {
    auto places = places_of(status, attr(primitive, "id"));
    std::erase_if(places, [&](const Place& place) { return !validation.is_changed(primitive, place.node); });
    if (places.empty() || ++running > kMostValidations) continue;
    if (auto note = validation.check(
            primitive, std::ranges::count(places, here, &Place::node) > 0 ? here : places.front().node, here))
      notes.push_back(std::move(*note));
  }
  if (running > kMostValidations)
    notes.push_back(
        {Note::Severity::kWarning, Note::Kind::kValidation, "",
         fmt::format("The new parameters of only {} of {} running resources were checked by their agents",
                     kMostValidations, running)});
  return notes;
}

Notes validate_new_resources(Workspace& workspace, const cib::Document& before, const cib::Document& after,
                             std::string_view only_agent) {
  Validation validation(workspace, before, after);
  std::vector<pugi::xml_node> added = cli::primitives_in(after.section("resources"));
  std::erase_if(added, [&](pugi::xml_node primitive) {
    return !validation.is_new(primitive) ||
           (!only_agent.empty() && cib::agent_name(after, primitive) != only_agent);
  });
  if (!only_agent.empty() && (added.empty() || !would_accept(**workspace.session(), before, after)))
    return {};
  added.resize(std::min(added.size(), kMostValidations));
  Notes notes;
  for (const pugi::xml_node primitive : added) {
    const std::string here = (*workspace.session())->local_node().value_or("");
    if (auto note = validation.check(primitive, here, here)) notes.push_back(std::move(*note));
  }
  return notes;
}

}  // namespace systole::crm
