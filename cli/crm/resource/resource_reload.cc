#include "cli/crm/resource/resource_reload.h"

#include <algorithm>
#include <ranges>

#include "cib/reading/resources.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "ipc/systole.pb.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm {
namespace {

// The node ends a reload at its own timeout, and the wait also ends if that node leaves.
constexpr std::chrono::hours kLongestReload{1};

struct ReloadTarget {
  std::string instance, node;
  bool primary = false;
  std::string name() const { return fmt::format("{} on {}", instance, node); }
};

// The id of the one primitive that `id` stands for.
Result<std::string> primitive_to_reload(const cib::Document& document, const std::string& id) {
  const Configuration configuration(document.root());
  const pugi::xml_node resource = configuration.find_resource(id);
  if (!resource) return fail(Errc::kNotFound, "{}", configuration.missing("resource", id));
  if (std::string_view(cib::top_resource(resource).name()) == "bundle")
    return fail(Errc::kUnsupported, "a bundle and the resource in it cannot be reloaded; restart it instead");
  Words ids;
  for (const pugi::xml_node primitive : cib::primitives_in(resource))
    ids.emplace_back(primitive.attribute("id").value());
  if (ids.size() == 1) return ids.front();
  return fail(Errc::kInvalidArgument, "{} holds several resources; name the one to reload: {}", id,
              join(ids, ", "));
}

// Primaries come last, so that a bad file is found on a replica.
Result<std::vector<ReloadTarget>> reload_targets(const pengine::ClusterStatus& status,
                                                 const std::string& primitive, const std::string& only_node) {
  if (!only_node.empty() && !std::ranges::contains(status.nodes, only_node, &pengine::NodeStatus::name))
    return fail(Errc::kNotFound, "there is no node {} in this cluster", only_node);
  std::vector<ReloadTarget> targets;
  for (const pengine::ResourceStatus& top : status.resources)
    for (const pengine::ResourceStatus* instance : top.primitives()) {
      if (cib::without_instance(instance->id) != primitive) continue;
      // The history numbers only the instances of a globally unique clone.
      for (const auto& [node, verdict] : std::views::zip(instance->nodes, instance->verdicts))
        if (only_node.empty() || node == only_node)
          targets.push_back({top.unique ? instance->id : primitive, node, verdict.primary});
    }
  if (targets.empty())
    return fail(Errc::kNotFound, "{} is not running{}", primitive,
                only_node.empty() ? "" : " on " + only_node);
  for (const pengine::NodeStatus& node : status.nodes)
    if (node.kind != pengine::NodeStatus::Kind::kMember &&
        std::ranges::contains(targets, node.name, &ReloadTarget::node))
      return fail(
          Errc::kUnsupported,
          "{} runs on the remote or guest node {}, where it cannot be reloaded; restart it, or name a member",
          primitive, node.name);
  std::ranges::sort(
      targets, {}, [](const ReloadTarget& each) { return std::tie(each.primary, each.node, each.instance); });
  return targets;
}

std::string target_names(std::span<const ReloadTarget> targets) {
  Words names;
  for (const ReloadTarget& target : targets) names.push_back(target.name());
  return names.empty() ? "none" : join(names, ", ");
}

bool reload_in_turn(Shell& shell, std::span<const ReloadTarget> targets) {
  for (std::size_t done = 0; done < targets.size(); ++done) {
    const ReloadTarget& target = targets[done];
    ipc::Request request;
    request.mutable_resource_reload()->set_resource(target.instance);
    request.mutable_resource_reload()->set_node(target.node);
    const auto response = shell.session().and_then(
        [&](cli::Session* session) { return session->ask_daemon(request, kLongestReload); });
    if (!response) {
      shell.error(fmt::format("{}: {}", target.name(), cli::printable(response.error().message)));
      return targets.size() > 1 &&
             shell.error(fmt::format("the reload has stopped at {}. Reloaded: {}. Not reloaded: {}",
                                     target.name(), target_names(targets.first(done)),
                                     target_names(targets.subspan(done + 1))));
    }
    shell.out(fmt::format("{} was reloaded, and its check has passed\n", target.name()));
    shell.context().console->flush();
  }
  return true;
}

}  // namespace

bool run_resource_reload(Shell& shell, const Invocation& call) {
  const auto parsed = command_options(call, {});
  if (!parsed) return shell.error(parsed.error());
  const Words& words = parsed->operands;
  if (words.empty() || words.size() > 2 || words.back().empty()) return shell.usage(call);
  const auto document = shell.fresh_document();
  if (!document) return shell.error(document.error());
  const auto targets =
      primitive_to_reload(*document, words.front()).and_then([&](const std::string& primitive) {
        return reload_targets(pengine::cluster_status(*document, local_time(shell.context().now())),
                              primitive, words.size() == 2 ? words.back() : "");
      });
  return targets ? reload_in_turn(shell, *targets) : shell.error(targets.error());
}

}  // namespace systole::crm
