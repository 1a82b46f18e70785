#include <algorithm>
#include <set>

#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/exit_codes.h"
#include "report/explain_text.h"
#include "report/status/status_words.h"

namespace systole::cli {
namespace {

// The cluster's state, and what the renderers of a status need of it.
struct Seen {
  Seen(const cib::Document& cib, WallTime now) : document(cib), input{&cib, {}, {}, now} {
    options.inactive = true;
    data = {&input, &options, view_cluster(cib, now), {}};
  }
  Seen(const Seen&) = delete;
  Seen& operator=(const Seen&) = delete;

  const cib::Document& document;
  StatusInput input;
  StatusOptions options;
  StatusData data;
};

// -- Lists

int list_raw(const ResourceCall& call, const ClusterView& view) {
  std::vector<std::string> ids;
  for (const ResourceStatus& resource : view.status.resources)
    for (const ResourceStatus* primitive : resource.primitives()) ids.push_back(primitive->id);
  for (const std::string& id : ids) call.answer.text(printable(id) + "\n");
  if (ids.empty()) call.answer.text("NO resources configured\n");
  call.answer.add_list("resource names", "resource", ids);
  return call.answer.finish(ids.empty() ? exit_status::kNoSuch : 0);
}

int list(const ResourceCall& call, const Seen& seen) {
  const ClusterView& view = seen.data.view;
  const pugi::xml_node resources = add(call.answer.root(), "resources");
  for (const ResourceStatus& resource : view.status.resources) add_resource(resources, seen.data, resource);
  StatusOptions options = seen.options;
  options.node_names = call.parsed.has("verbose");
  const std::string body = resources_text(view.status.resources, options, 1);
  call.answer.text("Full List of Resources:\n" + (body.empty() ? "  * No resources\n" : body));
  return call.answer.finish(body.empty() ? exit_status::kNoSuch : 0);
}

// -- One resource

int locate(const ResourceCall& call, const std::vector<const pengine::ResourceStatus*>& instances) {
  const pugi::xml_node nodes = add(call.answer.root(), "nodes");
  set(nodes, "resource", call.resource);
  std::set<std::string> told;
  for (const pengine::ResourceStatus* instance : instances) {
    for (const std::string& node : instance->nodes) {
      if (!told.insert(node).second) continue;
      const bool promoted = instance->role == pengine::Role::kPromoted;
      const pugi::xml_node entry = add(nodes, "node");
      set_text(entry, node);
      if (promoted) set(entry, "state", "promoted");
      call.answer.text(call.quiet ? printable(node) + "\n"
                                  : fmt::format("resource {} is running on: {}{}\n", printable(call.resource),
                                                printable(node), promoted ? " Promoted" : ""));
    }
  }
  // Not on standard output, where scripts expect nodes.
  if (told.empty() && !call.quiet && !call.answer.xml())
    call.err(fmt::format("resource {} is NOT running\n", printable(call.resource)));
  return call.answer.finish();
}

// Each primitive gets its template's agent, sets and operations, after its own.
void expand_templates(const cib::Document& document, pugi::xml_node resource) {
  for (pugi::xml_node primitive : primitives_in(resource)) {
    const pugi::xml_node model =
        document.section("resources")
            .find_child_by_attribute("template", "id", primitive.attribute("template").value());
    if (!model) continue;
    primitive.remove_attribute("template");
    for (const pugi::xml_attribute each : model.attributes())
      if (!primitive.attribute(each.name())) primitive.append_copy(each);
    for (const pugi::xml_node part : model.children()) {
      pugi::xml_node operations = primitive.child("operations");
      if (!operations || std::string_view(part.name()) != "operations") {
        primitive.append_copy(part);
        continue;
      }
      for (const pugi::xml_node op : part.children("op"))
        if (!operations.find_child_by_attribute("op", "name", op.attribute("name").value()))
          operations.append_copy(op);
    }
  }
}

int query_xml(const ResourceCall& call, const Seen& seen, bool expanded) {
  const ClusterView& view = seen.data.view;
  pugi::xml_document copy;
  const pugi::xml_node definition = copy.append_copy(find_resource(seen.document, call.resource));
  if (expanded) expand_templates(seen.document, definition);
  const std::string xml = definition ? xml_text(definition) : "";
  std::string state;
  if (const pengine::ResourceStatus* status = find_status(view.status.resources, call.resource))
    state = resources_text({*status}, seen.options, 0);
  for (std::size_t at = 0; (at = state.find("* ", at)) != std::string::npos;) state.erase(at, 2);
  call.answer.text(state + "Resource XML:\n" + xml);
  const pugi::xml_node config = add(call.answer.root(), "resource_config");
  const ResourceStatus* resource = find_status(view.status.resources, call.resource);
  if (resource == nullptr) resource = find_status(view.status.resources, definition.attribute("id").value());
  if (resource != nullptr) add_resource(config, seen.data, *resource);
  set_text(add(config, "xml"), xml);
  return call.answer.finish();
}

// -- Operations

void print_operation(const ResourceCall& call, pugi::xml_node list, const ClusterView& view,
                     const OperationView& op) {
  const pengine::ResourceStatus* resource = find_status(view.status.resources, op.resource);
  const pugi::xml_node entry = add(list, "operation");
  if (resource != nullptr) {
    set(entry, "rsc", op.resource);
    set(entry, "agent", resource->agent);
  }
  set(entry, "op", op.key);
  set(entry, "node", op.node);
  set(entry, "call", op.call);
  set(entry, "rc", op.rc);
  set(entry, "status", op.status);
  std::string text = fmt::format("{}: {} (node={}, call={}, rc={}",
                                 resource != nullptr ? resource_line(*resource, false) : "Unknown resource",
                                 printable(op.key), printable(op.node), op.call, op.rc);
  if (op.last_change > 0) {
    text += fmt::format(", last-rc-change='{}', exec={}ms", ctime_text(op.last_change), op.exec_ms);
    set(entry, "last-rc-change", ctime_text(op.last_change));
    set(entry, "exec-time", op.exec_ms);
  }
  call.answer.text(fmt::format("{}): {}\n", text, op.status));
}

int operations(const ResourceCall& call, const ClusterView& view, bool all) {
  const pugi::xml_node list = add(call.answer.root(), "operations");
  for (const HistoryView& h : view.history) {
    if (!call.resource.empty() && h.resource != call.resource) continue;
    if (!call.node.empty() && h.node != call.node) continue;
    // What came before the last start is over, and after a stop everything is.
    const auto last = std::find_if(h.operations.rbegin(), h.operations.rend(), [](const OperationView& op) {
      return op.interval_ms == 0 && (op.task == "start" || (op.task == "stop" && op.rc == 0));
    });
    const bool found = !all && last != h.operations.rend();
    if (found && last->task == "stop") {
      for (const OperationView& op : view.failures)
        if (call.parsed.has("with-failures") && op.resource == h.resource && op.node == h.node)
          print_operation(call, list, view, op);
      continue;
    }
    for (auto op = found ? last.base() - 1 : h.operations.begin(); op != h.operations.end(); ++op)
      print_operation(call, list, view, *op);
  }
  if (!list.first_child()) call.answer.root().remove_child(list);
  return call.answer.finish();
}

// -- Why

// Where it is, as Pacemaker says it; then why, from the scheduler's reasons.
std::string why_one(const ResourceCall& call, const ResourceStatus& resource,
                    const pengine::Explanation& explanation) {
  std::string text;
  for (const ResourceStatus* p : resource.primitives()) {
    text += p->nodes.empty() ? fmt::format("Resource {} is not running\n", printable(p->name()))
                             : fmt::format("Resource {} is running on {}\n", printable(p->name()),
                                           printable(fmt::format("{}", fmt::join(p->nodes, ", "))));
  }
  for (const pengine::InstanceExplanation& i : explanation.instances) {
    for (const pengine::NodeExplanation& n : i.nodes) {
      if (!call.node.empty() && n.verdict.node != call.node) continue;
      for (const pengine::Reason& r : n.reasons)
        text += fmt::format("  * {}: {}\n", printable(n.verdict.node), printable(report::reason_text(r)));
    }
  }
  for (const pengine::BlockedAction& b : explanation.blocked)
    text += fmt::format("  * the {} of {} is not possible: {}\n", printable(b.task), printable(b.resource),
                        printable(b.reason));
  return text;
}

// Pacemaker's schema has room for these few causes; `crm explain --output-as=xml` has all.
void add_check(pugi::xml_node parent, const ResourceStatus& resource) {
  const pugi::xml_node check = add(parent, "check");
  set(check, "id", resource.name());
  if (resource.disabled) set(check, "remain_stopped", true);
  if (!resource.managed) set(check, "unmanaged", true);
  if (!resource.locked_to.empty()) set(check, "locked-to", resource.locked_to);
}

int why_as_xml(const ResourceCall& call, const std::vector<const ResourceStatus*>& wanted) {
  const auto runs = [&](const ResourceStatus& resource) {
    return std::ranges::any_of(resource.primitives(), [&](const ResourceStatus* each) {
      return call.node.empty() ? each->active() : std::ranges::count(each->nodes, call.node) > 0;
    });
  };
  const pugi::xml_node reason = add(call.answer.root(), "reason");
  if (!call.resource.empty()) {
    if (call.node.empty()) set(reason, "running", runs(*wanted.front()));
    if (!call.node.empty() && runs(*wanted.front())) set(reason, "running_on", call.node);
    add_check(reason, *wanted.front());
    return call.answer.finish();
  }
  const pugi::xml_node list = add(reason, "resources");
  for (const ResourceStatus* resource : wanted) {
    const pugi::xml_node entry = add(list, "resource");
    set(entry, "id", resource->name());
    set(entry, "running", runs(*resource));
    if (!call.node.empty()) set(entry, "host", call.node);
    add_check(entry, *resource);
  }
  return call.answer.finish();
}

int why(const ResourceCall& call, const cib::Document& document, const ClusterView& view) {
  std::vector<const ResourceStatus*> wanted;
  if (call.resource.empty()) {
    for (const ResourceStatus& resource : view.status.resources) wanted.push_back(&resource);
  } else if (const ResourceStatus* resource = find_status(view.status.resources, call.resource)) {
    wanted.push_back(resource);
  } else {
    return call.not_found();
  }
  if (call.answer.xml()) return why_as_xml(call, wanted);
  pengine::ExplainOptions options;
  options.max_trials = 0;  // `crm explain` says what would change it.
  for (const ResourceStatus* resource : wanted) {
    // There is none for a removed resource that left no trace.
    if (const auto explanation =
            pengine::explain(document, local_time(call.context.now()), resource->name(), options))
      call.answer.text(why_one(call, *resource, *explanation));
  }
  return call.answer.finish();
}

}  // namespace

int resource_query(const ResourceCall& call, const std::string& command) {
  const auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  const Seen seen(*document, call.context.now());
  const ClusterView& view = seen.data.view;
  if (command == "list" || command == "list-cts") return list(call, seen);
  if (command == "list-raw") return list_raw(call, view);
  if (command == "list-operations" || command == "list-all-operations")
    return operations(call, view, command == "list-all-operations");
  if (command == "why") return why(call, *document, view);
  const auto instances = call.instances(view);
  // A clone may have no instance, and an orphan no definition.
  const bool configured = call.resource == find_resource(*document, call.resource).attribute("id").value();
  if (instances.empty() && !configured) return call.not_found();
  return command == "locate" ? locate(call, instances) : query_xml(call, seen, command == "query-xml");
}

}  // namespace systole::cli
