#include "cli/crm/commit.h"

#include "admin/changes/forecast.h"
#include "admin/checks/rule_dates.h"
#include "admin/edit/merge.h"
#include "admin/edit/unique_values.h"
#include "admin/language/attributes.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "cib/document/agent_limits.h"
#include "cib/document/check.h"
#include "cib/document/nearest.h"
#include "cib/ops/ops.h"
#include "cib/schema/schema.h"
#include "pengine/analysis/verify.h"

namespace systole::crm {
namespace {

using std::string_view;

constexpr int kMostTries = 50;  // Somebody else was faster this often: something is wrong.
constexpr std::size_t kMostTold = 25;

Configuration in(const cib::Document& document) { return Configuration(document.root()); }

using Messages = std::set<std::string>;

Messages as_set(const std::vector<std::string>& list) { return {list.begin(), list.end()}; }

void append(std::vector<std::string>& to, std::vector<std::string> more) {
  for (auto& item : more) to.push_back(std::move(item));
}

// A configuration with its elements by id.
struct Indexed {
  Configuration configuration;
  IdIndex ids{configuration.node()};
};

// Empty where op_defaults have several: which one applies depends on their rules and scores.
std::string default_timeout(const Configuration& configuration) {
  std::set<string_view> values;
  bool unconditional = false;
  for (const auto set : elements(configuration.section("op_defaults")))
    if (const auto pair = find_nvpair(set, "timeout")) {
      values.insert(attr(pair, "value"));
      unconditional |= !set.child("rule");
    }
  if (!unconditional) values.insert(cib::find_option(cib::OptionScope::kOperation, "timeout")->default_value);
  return values.size() == 1 ? std::string(*values.begin()) : std::string();
}

// The element that names a resource's agent: its template, or itself. Null for a template that is missing.
pugi::xml_node definition_of(const IdIndex& ids, pugi::xml_node resource) {
  return resource.attribute("template") ? ids.holder(attr(resource, "template")) : resource;
}

// The sets that give a resource its parameters: its own, those it refers to, its template's.
std::vector<pugi::xml_node> parameter_sets(const IdIndex& ids, pugi::xml_node resource) {
  std::vector<pugi::xml_node> sets;
  const auto add_sets_of = [&](pugi::xml_node owner) {
    for (const auto set : owner.children("instance_attributes"))
      sets.push_back(set.attribute("id-ref") ? ids.holder(attr(set, "id-ref")) : set);
  };
  add_sets_of(resource);
  if (resource.attribute("template")) add_sets_of(definition_of(ids, resource));
  return sets;
}

// The installed agent that `definition` probably means: one with a similar name, or of another provider.
std::string suggest_agent(Shell& shell, pugi::xml_node definition) {
  const auto session = shell.session();
  if (!session) return {};
  const std::string agent_class(attr(definition, "class")), provider(attr(definition, "provider")),
      type(attr(definition, "type"));
  const auto types_of = [&](const std::string& of) {
    return (*session)->agent_types(agent_class, of).value_or(Words{});
  };
  const auto hint = [&](const std::string& of, const std::string& name) {
    return fmt::format("; did you mean {}?", Agent{agent_class, of, name}.name());
  };
  if (const auto nearest = cib::nearest_name(type, types_of(provider)); !nearest.empty())
    return hint(provider, nearest);
  if (agent_class != "ocf") return {};
  for (const auto& other : (*session)->agent_providers(agent_class).value_or(Words{})) {
    const Words types = types_of(other);
    if (other != provider && std::find(types.begin(), types.end(), type) != types.end())
      return hint(other, type);
  }
  return {};
}

const Result<Agent>& agent_of(Shell& shell, pugi::xml_node definition) {
  return shell.agent(std::string(attr(definition, "class")), std::string(attr(definition, "provider")),
                     std::string(attr(definition, "type")));
}

void judge_resource(Shell& shell, const Indexed& where, pugi::xml_node resource, Judgement& judgement,
                    bool suggest = true) {
  const auto definition = definition_of(where.ids, resource);
  if (!definition) return;                                            // Told as a dangling reference.
  if (!cib::is_implemented_class(attr(definition, "class"))) return;  // Told by judge_options().
  const auto& agent = agent_of(shell, definition);
  const auto id = attr(resource, "id");
  if (!agent) {
    const std::string message = fmt::format("{}: {}", id, agent.error().message);
    if (agent.error().code != Errc::kNotFound)
      judgement.warnings.push_back(message);
    else
      judgement.errors.push_back(message + (suggest ? suggest_agent(shell, definition) : ""));
    return;
  }
  auto checked = check_resource(resource, parameter_sets(where.ids, resource), *agent,
                                default_timeout(where.configuration));
  append(judgement.errors, std::move(checked.errors));
  append(judgement.warnings, std::move(checked.warnings));
}

// Warns only of `changed` primitives, and asks no agent of a type that none of them has. Only OCF agents
// count: fencing plugins mark user names and passwords as unique, which devices rightly share.
void judge_uniqueness(Shell& shell, const Indexed& where, const std::vector<pugi::xml_node>& changed,
                      const std::vector<pugi::xml_node>& unchanged, Judgement& judgement) {
  std::set<string_view> types;
  for (const auto object : changed) types.insert(attr(definition_of(where.ids, object), "type"));
  UniqueValues values;
  const auto add = [&](pugi::xml_node object) {
    const auto definition = definition_of(where.ids, object);
    if (name_of(object) != "primitive" || attr(definition, "class") != "ocf" ||
        !types.contains(attr(definition, "type")))
      return Words{};
    const auto& agent = agent_of(shell, definition);
    return agent ? values.add(object, parameter_sets(where.ids, object), *agent) : Words{};
  };
  for (const auto object : unchanged) add(object);
  for (const auto object : changed) append(judgement.warnings, add(object));
}

// A warning, because the agent may be installed later. A relative path is told by judge_options().
void judge_alert(pugi::xml_node alert, Judgement& judgement) {
  const std::string path(attr(alert, "path"));
  if (!path.starts_with('/') || (cli::is_regular_file(path) && cli::is_executable(path))) return;
  judgement.warnings.push_back(fmt::format("{}: alert agent {} {} on this node; install it on every node",
                                           attr(alert, "id"), path,
                                           cli::file_exists(path) ? "is not executable" : "does not exist"));
}

void judge_agents(Shell& shell, const Indexed& before, const Indexed& after, Judgement& judgement) {
  std::vector<pugi::xml_node> changed, unchanged;
  for (const auto object : after.configuration.objects()) {
    const bool alert = name_of(object) == "alert";
    if (!alert && name_of(object) != "primitive" && name_of(object) != "template") continue;
    const auto old = before.ids.holder(attr(object, "id"));
    if (old && same_tree(old, object)) {
      unchanged.push_back(object);
      continue;
    }
    if (alert) {
      judge_alert(object, judgement);
      continue;
    }
    changed.push_back(object);
    Judgement now, earlier;
    const bool suggest = judgement.errors.size() < kMostTold;
    judge_resource(shell, after, object, now, suggest);
    if (name_of(old) == name_of(object) && !now.errors.empty())
      judge_resource(shell, before, old, earlier, suggest);
    const Messages known = as_set(earlier.errors);
    // What was wrong with it already does not hold up another change of it.
    for (auto& message : now.errors)
      append(known.contains(message) ? judgement.warnings : judgement.errors, {message});
    append(judgement.warnings, std::move(now.warnings));
  }
  judge_uniqueness(shell, after, changed, unchanged, judgement);
}

// Only what is new is told: `before` is empty when the whole is judged.
void judge_options(const cib::Document& before, const cib::Document& after, Judgement& judgement) {
  using Problem = cib::ConfigProblem;
  auto problems = cib::check_configuration(after);
  if (problems.empty()) return;
  std::set<std::string> known;
  for (Problem& problem : cib::check_configuration(before)) known.insert(std::move(problem.message));
  const auto unpassable = [](const Problem& problem) { return problem.kind == Problem::Kind::kUnpassable; };
  // A value that was too long before may be changed to another such.
  const bool refused =
      std::any_of(problems.begin(), problems.end(), unpassable) && !cib::refuse_new_unpassable(before, after);
  for (Problem& problem : problems) {
    if (known.contains(problem.message)) continue;
    const bool error = problem.kind == Problem::Kind::kBadValue || problem.kind == Problem::Kind::kCannotRun;
    auto& list = unpassable(problem) && refused ? judgement.refusals
                 : error                        ? judgement.errors
                                                : judgement.warnings;
    list.push_back(std::move(problem.message));
  }
}

void judge_references(const Configuration& before, const Configuration& after, Judgement& judgement) {
  const auto found = dangling_references(after);
  if (found.empty()) return;
  const Messages known = as_set(dangling_references(before));
  const auto told = dangling_references(after, true);
  for (std::size_t i = 0; i < found.size(); ++i)
    if (!known.contains(found[i])) append(judgement.refusals, {told[i]});
}

// A device that does not exist is told as a dangling reference.
std::vector<std::string> false_fence_devices(const Configuration& configuration) {
  std::vector<std::string> problems;
  const auto topology = configuration.section("fencing-topology");
  if (!topology.first_child()) return problems;
  const IdIndex ids(configuration.node());
  for (const auto level : topology.children("fencing-level")) {
    for (string_view rest = attr(level, "devices"); !rest.empty();) {
      const string_view id = rest.substr(0, rest.find(','));
      rest.remove_prefix(std::min(id.size() + 1, rest.size()));
      const auto device = ids.holder(id);
      if (device &&
          (name_of(device) != "primitive" || attr(definition_of(ids, device), "class") != "stonith"))
        problems.push_back(
            fmt::format("fencing_topology: {} is not a fence device; name a primitive of class stonith", id));
    }
  }
  return problems;
}

std::vector<std::string> complaints(const std::vector<pengine::Problem>& problems,
                                    pengine::Problem::Severity severity) {
  std::vector<std::string> messages;
  for (const auto& problem : problems)
    if (problem.severity == severity) messages.push_back(problem.message);
  return messages;
}

// What it complained of before is no fault of this change: errors are only warned of, warnings not repeated.
void judge_schedule(const cib::Document* before, const cib::Document& after, WallTime now,
                    Judgement& judgement) {
  using Severity = pengine::Problem::Severity;
  const auto earlier =
      before == nullptr ? std::vector<pengine::Problem>{} : pengine::verify(*before, local_time(now));
  const auto problems = pengine::verify(after, local_time(now));
  const Messages old_errors = as_set(complaints(earlier, Severity::kError)),
                 old_warnings = as_set(complaints(earlier, Severity::kWarning));
  for (auto& message : complaints(problems, Severity::kError))
    append(old_errors.contains(message) ? judgement.warnings : judgement.errors, {message});
  for (auto& message : complaints(problems, Severity::kWarning))
    if (!old_warnings.contains(message)) append(judgement.warnings, {message});
}

// A bulk load may have one mistake a thousand times.
void tell(const std::vector<std::string>& messages, const std::function<void(std::string_view)>& say) {
  Messages told;
  for (const auto& message : messages)
    if (told.insert(message).second && told.size() <= kMostTold) say(message);
  if (told.size() > kMostTold) say(fmt::format("and {} more of this kind", told.size() - kMostTold));
}

// None: there are conflicts, which were reported.
std::optional<cib::Document> merge_into(Shell& shell, const WorkingCopy& copy, const cib::Document& live) {
  auto merged = live.clone();
  const auto conflicts = merge_configuration(in(copy.base).node(), in(copy.mine).node(), in(merged).node());
  for (const auto& conflict : conflicts)
    shell.error(fmt::format("conflict in {}: {}", conflict.object, conflict.what));
  if (!conflicts.empty()) {
    shell.error(
        "somebody else has changed the same objects; nothing was committed. `refresh` (of a shadow `cib "
        "reset`) drops your changes");
    return std::nullopt;
  }
  for (const char* name : {"validate-with"})
    if (attr(copy.mine.root(), name) != attr(copy.base.root(), name))
      set_attr(merged.root(), name, attr(copy.mine.root(), name));
  return merged;
}

Judgement judge_commit(Shell& shell, const cib::Document& live, const cib::Document& merged, bool force,
                       bool deep) {
  auto judgement = judge(shell, &live, merged, deep);
  if (force && judgement.refusals.empty()) append(judgement.warnings, std::exchange(judgement.errors, {}));
  return judgement;
}

// Gives `merged` the version after that of `live`.
cib::Op next_version_patch(const cib::Document& live, cib::Document& merged) {
  auto version = live.version();
  version.epoch += 1;
  version.num_updates = 0;
  merged.set_version(version);
  return {.kind = cib::Op::Kind::kPatch, .xml = cib::diff(live, merged, true)};
}

}  // namespace

bool Judgement::report(Shell& shell, const WorkingCopy* copy) const {
  const auto refuse = [&](std::string_view message) {
    copy == nullptr ? shell.error(message) : shell.error_at_origin(*copy, message);
  };
  tell(warnings, [&](std::string_view message) { shell.warn(message); });
  tell(refusals, refuse);
  tell(errors, refuse);
  return refusals.empty() && errors.empty();
}

Judgement judge(Shell& shell, const cib::Document* before, const cib::Document& after, bool deep) {
  Judgement judgement;
  const auto nothing = cib::Document::empty();
  const cib::Document& old = before == nullptr ? nothing : *before;
  const auto add_new = [](std::vector<std::string>& to, std::vector<std::string> found,
                          const std::vector<std::string>& earlier) {
    const Messages known = as_set(earlier);
    for (auto& problem : found)
      if (!known.contains(problem)) to.push_back(std::move(problem));
  };
  judge_references(in(old), in(after), judgement);
  if (judgement.refusals.empty()) {
    auto findings = cib::validate(after);
    Messages known;
    if (!findings.empty())
      for (auto& finding : cib::validate(old)) known.insert(std::move(finding.message));
    for (auto& finding : findings)
      if (!known.contains(finding.message))
        (finding.error ? judgement.refusals : judgement.warnings).push_back(std::move(finding.message));
  }
  if (judgement.refusals.empty()) judge_options(old, after, judgement);
  if (!judgement.refusals.empty() || !deep) return judgement;
  add_new(judgement.warnings, unknown_nodes(in(after)), unknown_nodes(in(old)));
  add_new(judgement.errors, false_fence_devices(in(after)), false_fence_devices(in(old)));
  if (Checked dates = check_rule_dates(in(after)); !dates.errors.empty() || !dates.warnings.empty()) {
    const Checked earlier = check_rule_dates(in(old));
    add_new(judgement.errors, std::move(dates.errors), earlier.errors);
    add_new(judgement.warnings, std::move(dates.warnings), earlier.warnings);
  }
  judge_agents(shell, {in(old)}, {in(after)}, judgement);
  judge_schedule(before, after, shell.context().now(), judgement);
  return judgement;
}

void warn_of_parameters(Shell& shell, const Configuration& configuration, pugi::xml_node resource) {
  if (name_of(resource) != "primitive") return;
  Judgement judgement;
  judge_resource(shell, {configuration}, resource, judgement);
  tell(judgement.errors, [&](std::string_view message) { shell.warn(message); });
}

bool commit_copy(Shell& shell, WorkingCopy& copy, bool force, bool deep) {
  for (int tries = 0; tries < kMostTries; ++tries) {
    auto live = shell.fresh_document();
    if (!live) return shell.error(live.error());
    auto session = shell.session();
    if (!session) return shell.error(session.error());
    auto merged = merge_into(shell, copy, *live);
    if (!merged) return false;
    // Judged once: a merge with what came meanwhile is judged by the cluster itself.
    if (tries == 0) {
      const auto judgement = judge_commit(shell, *live, *merged, force, deep);
      const bool good = judgement.report(shell, &copy);
      if (!judgement.refusals.empty()) return false;
      if (!good && !shell.ask("There are errors. Commit all the same")) return false;
    }
    cib::Op op = next_version_patch(*live, *merged);
    op.client = copy.remark;
    auto done = op.xml.empty() ? Result<std::string>(std::string{}) : (*session)->cib(std::move(op), false);
    if (!done && (done.error().code == Errc::kOld || done.error().code == Errc::kConflict)) continue;
    if (!done) return shell.error(done.error());
    copy.base = merged->clone();
    copy.mine = std::move(*merged);
    copy.index.reset();
    copy.origins.clear();
    copy.rehearsed = false;
    return true;
  }
  return shell.error("the configuration changes faster than this commit can follow; try again");
}

bool rehearse_commit(Shell& shell, const WorkingCopy& copy, bool force, bool deep) {
  const auto live = shell.fresh_document();
  if (!live) return shell.error(live.error());
  const auto session = shell.session();
  if (!session) return shell.error(session.error());
  auto merged = merge_into(shell, copy, *live);
  if (!merged) return false;
  const auto judgement = judge_commit(shell, *live, *merged, force, deep);
  const bool good = judgement.report(shell, &copy);
  if (!judgement.refusals.empty()) return false;
  shell.out(preview_text(*live, *merged, shell.context().now()));
  cib::Op op = next_version_patch(*live, *merged);
  op.force = true;  // A change of status meanwhile does not matter.
  const auto allowed = (*session)->cib(std::move(op), true);
  return allowed ? good : shell.error(allowed.error());
}

}  // namespace systole::crm
