// Defines and deletes objects. Both are done whole or not at all, so a working copy stays usable.
#include "admin/edit/attribute_sets.h"
#include "admin/language/attributes.h"
#include "admin/operations/marked.h"
#include "admin/operations/operations.h"
#include "admin/operations/redis_options.h"
#include "admin/state/running.h"
#include "base/text.h"
#include "cib/rules/properties.h"

namespace systole::crm {
namespace {

constexpr std::string_view kOwnProperties[] = {"dc-version", "cluster-infrastructure", "cluster-name",
                                               "have-watchdog"};

// What the cluster keeps there itself stays when a set is replaced.
void keep_own_properties(const Configuration& before, Configuration& after) {
  auto set = after.find("cib-bootstrap-options");
  if (!set) return;
  auto used = ids_in(after.node());
  const cib::ClusterProperties old(before.cib(), {}), fresh(after.cib(), {});
  for (const auto name : kOwnProperties) {
    const std::string_view value = old.all().get(name);
    // Only the cluster's name is the administrator's to change.
    const auto now = fresh.all().get(name);
    if (!value.empty() && now != value && (now.empty() || name != "cluster-name"))
      set_nvpair(set, name, value, used);
  }
}

// What would stop: not containers, whose members stay, but for bundles.
std::vector<std::string> resources_lost(const cib::Document& before, const cib::Document& after) {
  std::set<std::string> left;
  for (const auto object : Configuration(after.root()).objects())
    if (is_resource(object)) left.insert(object_id(object));
  std::vector<std::string> lost;
  for (const auto object : Configuration(before.root()).objects())
    if ((name_of(object) == "primitive" || name_of(object) == "bundle") && !left.contains(object_id(object)))
      lost.push_back(object_id(object));
  return lost;
}

}  // namespace

std::optional<std::string> find_running(Workspace& workspace, const std::vector<std::string>& resources) {
  if (resources.empty() || !workspace.live()) return std::nullopt;
  const auto document = (*workspace.session())->document();
  if (!document) return std::nullopt;
  const auto status = pengine::cluster_status(*document, local_time(workspace.context().now()));
  for (const auto& id : resources)
    if (!places_of(status, id).empty()) return id;
  return std::nullopt;
}

Notes check_inactive(Workspace& workspace, const Words& resources, bool force) {
  const auto running = find_running(workspace, resources);
  if (!running) return {};
  if (force)
    return {{Note::Severity::kWarning, Note::Kind::kActive, *running,
             *running + " is still active; going on, as forced"}};
  return {{Note::Severity::kRefusal, Note::Kind::kActive, *running,
           fmt::format("{0} is still active: to delete it, use `resource stop {0}` beforehand", *running)}};
}

Result<void> add(Workspace& workspace, const Delete& request, Change& change) {
  Configuration configuration = change.configuration();
  Words stopping;  // Not containers, whose members stay, but for bundles.
  for (const auto& id : request.objects) {
    const auto object = configuration.find(id);
    if (!object) return fail(Errc::kNotFound, "{}", configuration.missing("object", id));
    if (name_of(object) == "primitive" || name_of(object) == "bundle") stopping.push_back(object_id(object));
  }
  append(change.notes, check_inactive(workspace, stopping, request.force));
  if (refuses(change.notes)) return {};
  return configuration.remove(request.objects).transform([&](const Words& also) {
    for (const std::string& text : also) change.tell(text);
  });
}

Result<void> add(Workspace& workspace, const PutObjects& request, Change& change) {
  constexpr std::size_t kMostErrors = 25;
  const ReadObjects& read = request.read;
  const auto refuse = [&](const std::string& text) {
    change.notes.push_back({Note::Severity::kRefusal, Note::Kind::kDefinition, "", text});
  };
  const auto give_up = [&] {
    refuse("nothing was changed");
    return Result<void>();
  };
  Checked{{}, read.warnings}.add_to(change.notes, Note::Kind::kDefinition, "");
  for (std::size_t i = 0; i < std::min(kMostErrors, read.errors.size()); ++i) refuse(read.errors[i]);
  if (read.errors.size() > kMostErrors) refuse(fmt::format("and {} more", read.errors.size() - kMostErrors));
  if (!read.errors.empty()) return give_up();

  auto attempt = change.copy.mine.clone();
  Configuration configuration(attempt.root());
  Definitions definitions(workspace, request.from, change.notes);
  auto also = put_objects(configuration, read.objects, request.how, &request.replaced,
                          [&](const Object& object, const IdIndex& ids) {
                            return definitions.fit(object, configuration, ids, line_of(object));
                          });
  const auto kept = also.and_then([&](const Words&) {
    return request.keeps_agent_state ? keep_agent_state_after_edits(Configuration(change.copy.base.root()),
                                                                    change.configuration(), configuration)
                                     : AgentsParts();
  });
  if (kept)
    append(change.notes, check_inactive(workspace, resources_lost(change.copy.mine, attempt), request.force));
  else
    refuse(kept.error().message);
  if (refuses(change.notes)) return give_up();
  for (const AgentsPart& each : *kept) change.tell(each, request.may_lose_agent_state);
  if (refuses(change.notes)) return give_up();
  for (const AgentsPart& each : *kept) {
    if (each.is_lost()) continue;
    // A container that went with its last member is back.
    std::erase_if(*also, [&](const std::string& text) {
      return text.starts_with(fmt::format("{}:{} ", each.part.owner, each.part.name));
    });
  }
  keep_own_properties(change.configuration(), configuration);
  carry_marks(change.configuration(), configuration);
  append(
      change.notes,
      RedisOptions(change.configuration()).add_to(configuration, request.from == Definitions::From::kFile));
  change.copy.mine = std::move(attempt);
  for (const auto& object : read.objects) note_origin(change.copy, object, line_of(object));
  for (const std::string& text : *also) change.tell(text);
  return {};
}

}  // namespace systole::crm
