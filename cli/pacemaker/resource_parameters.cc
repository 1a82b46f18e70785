#include <algorithm>

#include "admin/checks/validation.h"
#include "admin/session/document_session.h"
#include "admin/session/nvpairs.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/option_guard.h"

namespace systole::cli {
namespace {

std::string set_option(const ResourceCall& call) {
  return call.parsed.last_of({"meta", "utilization", "element"});
}
bool is_meta(const ResourceCall& call) { return set_option(call) == "meta"; }

PairPlace place_of(const ResourceCall& call, pugi::xml_node resource) {
  const std::string id = resource.attribute("id").value();
  const std::string set = set_option(call);
  const char* tag = set == "utilization" ? "utilization"
                    : set == "meta"      ? "meta_attributes"
                                         : "instance_attributes";
  return {"resources",
          fmt::format("/cib/configuration/resources//*[@id={}]", xpath_literal(id)),
          resource.name(),
          id,
          tag,
          id + "-" + tag};
}

int print_value(const ResourceCall& call, const std::string& name, const std::optional<std::string>& value) {
  if (value) {
    call.answer.text(value_line(*call.context.console, *value));
    call.answer.add_list("attributes", name, {*value});
  } else if (!call.answer.xml()) {
    call.err(fmt::format("Attribute '{}' not found for '{}'\n", printable(name), printable(call.resource)));
  }
  return call.answer.finish();  // Also without a value, as in Pacemaker: agents look at the output only.
}

// Rules are evaluated for that node. Empty if the resource runs on none, or on several.
std::string only_node_of(const ResourceCall& call, const cib::Document& document) {
  const ClusterView view = view_cluster(document, call.context.now());
  std::set<std::string> nodes;
  for (const pengine::ResourceStatus* instance : call.instances(view))
    nodes.insert(instance->nodes.begin(), instance->nodes.end());
  return nodes.size() == 1 ? *nodes.begin() : "";
}

int get(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
        const std::string& name) {
  cib::rules::Resolver resolver(document.root(), local_time(call.context.now()));
  const auto values = set_option(call) == "utilization" ? resolver.utilization(resource)
                      : is_meta(call) ? resolver.meta(resource, only_node_of(call, document))
                                      : resolver.parameters(resource, only_node_of(call, document));
  const auto found = values.find(name);
  return print_value(call, name, found == values.end() ? std::nullopt : std::optional(found->second));
}

// Where a meta attribute has to be changed to hold for `resource`: a clone's child leaves it to the clone,
// and children that have a value of their own would override their container's. With --force only there.
std::vector<pugi::xml_node> holders_of(const ResourceCall& call, const cib::Document& document,
                                       pugi::xml_node resource, const std::string& name) {
  if (!is_meta(call) || call.force || call.parsed.has("set-name") || call.parsed.has("nvpair"))
    return {resource};
  const auto has_own = [&](pugi::xml_node each) {
    return !find_pairs(document, place_of(call, each), name).empty();
  };
  if (is_clone(resource.parent()) && !has_own(resource)) resource = resource.parent();
  std::vector<pugi::xml_node> holders{resource};
  for (const pugi::xml_node child : resource.children()) {
    if (!is_resource(child) || !has_own(child)) continue;
    if (is_clone(resource)) holders.clear();
    holders.push_back(child);
  }
  return holders;
}

// The resource and, with --recursive, all that are colocated with it by a positive score, directly or not.
std::vector<pugi::xml_node> with_dependents(const ResourceCall& call, const cib::Document& document,
                                            pugi::xml_node resource) {
  std::vector<pugi::xml_node> all{resource};
  if (!call.parsed.has("recursive") || !is_meta(call)) return all;
  for (std::size_t next = 0; next < all.size(); ++next) {
    for (const pugi::xml_node colocation : document.section("constraints").children("rsc_colocation")) {
      const pugi::xml_node dependent = find_resource(document, colocation.attribute("rsc").value());
      const pugi::xml_node primary = find_resource(document, colocation.attribute("with-rsc").value());
      if (dependent && (primary == all[next] || (is_clone(primary) && primary == all[next].parent())) &&
          cib::parse_score(colocation.attribute("score").value()) > 0 &&
          std::ranges::count(all, dependent) == 0)
        all.push_back(dependent);
    }
  }
  return all;
}

// Tries `edit` on a copy, and asks the agents of running resources about the result.
Result<void> guard_parameters(const ResourceCall& call, const cib::Document& document,
                              const std::function<void(Session&)>& edit) {
  if (call.force || is_meta(call) || call.session.place() != Session::Place::kLive) return {};
  cib::Document changed = document.clone();
  edit(*memory_session(changed, call.context.paths, call.context.name));
  cib::Document after = document.clone();  // Without the session's marks on <cib>, which ACLs may forbid.
  after.root().remove_child("configuration");
  after.root().prepend_copy(changed.section("configuration"));
  crm::Workspace workspace(call.context, &call.session);
  for (const crm::Note& note : crm::validate_changes(workspace, document, after)) {
    if (note.severity == crm::Note::Severity::kError)
      return fail(Errc::kInvalidConfig, "{} (--force makes the change all the same)", note.text);
    call.err(fmt::format("{}: warning: {}\n", call.context.name, note.text));
  }
  return {};
}

Result<void> set_in(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                    const std::string& name) {
  const PairPlace place = place_of(call, resource);
  const std::string set_id = call.parsed.value("set-name"), pair_id = call.parsed.value("nvpair");
  const auto edit = [&](Session& session) {
    return set_pair(session, document, place, name, call.parsed.value("parameter-value"), set_id, pair_id);
  };
  const auto done = guard_parameters(call, document, edit).and_then([&] { return edit(call.session); });
  if (!done) return fail(done.error());
  const bool is_new = find_pairs(document, place, name, set_id, pair_id).empty();
  if (!call.quiet)
    call.answer.text(
        printable(fmt::format("Set '{}' option: id={}{} name={} value={}", resource.attribute("id").value(),
                              done->id, is_new ? " set=" + done->set : "", name, done->value)) +
        "\n");
  return {};
}

int set_parameter(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                  const std::string& name) {
  if (!call.parsed.has("parameter-value"))
    return call.answer.usage("--set-parameter needs --parameter-value");
  const bool meta = is_meta(call);
  if (set_option(call) != "utilization" && (meta || agent_part(document, resource, "class") == "stonith")) {
    const auto allowed =
        guard_option(call.context, meta ? cib::OptionScope::kResource : cib::OptionScope::kFencing, name,
                     call.parsed.value("parameter-value"), call.force);
    if (!allowed) return call.answer.fail(allowed.error());
  }
  for (const pugi::xml_node each : with_dependents(call, document, resource))
    for (const pugi::xml_node holder : holders_of(call, document, each, name))
      if (const auto done = set_in(call, document, holder, name); !done)
        return call.answer.fail(done.error());
  return call.answer.finish();
}

int erase_parameter(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                    const std::string& name) {
  for (const pugi::xml_node holder : holders_of(call, document, resource, name)) {
    for (const Pair& pair : find_pairs(document, place_of(call, holder), name, call.parsed.value("set-name"),
                                       call.parsed.value("nvpair"))) {
      const auto delete_in = [&](Session& session) { return delete_pair(session, pair); };
      const auto done =
          guard_parameters(call, document, delete_in).and_then([&] { return delete_in(call.session); });
      if (!done) return call.answer.fail(done.error());
      if (!call.quiet)
        call.answer.text(fmt::format("Deleted '{}' option: id={} name={}\n",
                                     printable(holder.attribute("id").value()), printable(pair.id),
                                     printable(name)));
    }
  }
  return call.answer.finish();
}

// An attribute of the definition's own element: --element, --get-property and --set-property.
int element_attribute(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource,
                      const std::string& command) {
  const std::string name = call.parsed.value(command);
  if (command.starts_with("get-")) {
    const std::string value = agent_part(document, resource, name.c_str());
    if (value.empty() && command == "get-property")
      return call.answer.fail(exit_status::kNoSuch,
                              fmt::format("{} has no attribute {}", call.resource, name));
    return print_value(call, name, value.empty() ? std::nullopt : std::optional(value));
  }
  if (name == "id" || xml_id(name) != name)
    return call.answer.usage(fmt::format("\"{}\" is no attribute that can be changed", name));
  const bool sets = command.starts_with("set-");
  if (sets && !call.parsed.has("parameter-value"))
    return call.answer.usage("--" + command + " needs --parameter-value");
  // As a patch, which touches nothing else.
  cib::Document changed = document.clone();
  pugi::xml_node element = find_resource(changed, call.resource);
  element.remove_attribute(name.c_str());
  if (sets) set(element, name.c_str(), call.parsed.value("parameter-value"));
  cib::Op op;
  op.kind = cib::Op::Kind::kPatch;
  op.xml = cib::diff(document, changed, false);
  if (op.xml.empty()) return call.answer.finish();
  return call.answer.finish(call.session.cib(std::move(op)).map([](const std::string&) {}));
}

int erase_resource(const ResourceCall& call, pugi::xml_node resource) {
  const std::string tag = call.parsed.value("resource-type", resource.name());
  cib::Op op;
  op.kind = cib::Op::Kind::kDelete;
  op.xpath =
      fmt::format("/cib/configuration/resources//{}[@id={}]", xml_id(tag), xpath_literal(call.resource));
  const auto done = call.session.cib(std::move(op));
  return done ? call.answer.finish() : call.answer.fail(done.error());
}

}  // namespace

int resource_parameters(const ResourceCall& call, const std::string& command) {
  const auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  const std::string name = call.parsed.value(command);
  if (command == "delete") return erase_resource(call, resource);
  if (name.empty()) return call.answer.usage("--" + command + " needs a name");
  if (set_option(call) == "element" || command.ends_with("-property"))
    return element_attribute(call, *document, resource, command);
  if (command == "get-parameter") return get(call, *document, resource, name);
  const auto pairs = find_pairs(*document, place_of(call, resource), name, call.parsed.value("set-name"),
                                call.parsed.value("nvpair"));
  if (pairs.size() > 1)
    return call.answer.fail(exit_status::kMultiple,
                            fmt::format("{} has {} in {} sets: choose one by --set-name or --nvpair",
                                        call.resource, name, pairs.size()));
  if (command == "set-parameter") return set_parameter(call, *document, resource, name);
  return erase_parameter(call, *document, resource, name);
}

}  // namespace systole::cli
