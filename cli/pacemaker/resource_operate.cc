#include <algorithm>
#include <functional>

#include "admin/session/document_session.h"
#include "admin/session/nvpairs.h"
#include "admin/session/rest.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/output.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

// Nodes whose history of it is to be forgotten.
std::vector<std::string> nodes_for(const ResourceCall& call, const ClusterView& view) {
  if (!call.node.empty()) return {call.node};
  std::vector<std::string> nodes;
  for (const NodeView& node : view.nodes) {
    if (node.online) nodes.push_back(node.name);
  }
  return nodes;
}

// Names under which histories of it are kept: its primitives.
std::vector<std::string> names_for(const ResourceCall& call, pugi::xml_node resource) {
  std::vector<std::string> names;
  for (const pugi::xml_node p : primitives_in(resource)) names.emplace_back(p.attribute("id").value());
  if (names.empty()) names.push_back(call.resource);
  return names;
}

int forget(const ResourceCall& call, bool refresh) {
  const auto document = call.session.document();
  if (!document) return report(call.context, document.error(), call.xml);
  const ClusterView view = view_cluster(*document, call.context.now());
  const std::string operation = call.parsed.value("operation"), interval = call.parsed.value("interval");
  if (call.resource.empty()) {
    const auto done = call.session.cleanup({"", call.node, operation, interval, refresh});
    if (!done) return report(call.context, done.error(), call.xml);
    call.out(fmt::format("Cleaned up all resources on {}\n",
                         call.node.empty() ? "all nodes" : printable(call.node)));
    return 0;
  }
  const pugi::xml_node resource = find_resource(*document, call.resource);
  const bool orphan = !resource && find_view(view.resources, call.resource) != nullptr;
  if (!resource && !orphan) return call.not_found();
  std::size_t replies = 0;
  // The daemon knows what belongs to a resource, a bundle's containers too.
  const bool live = call.session.place() == Session::Place::kLive;
  if (live) {
    const auto done = call.session.cleanup({call.resource, call.node, operation, interval, refresh});
    if (!done) return report(call.context, done.error(), call.xml);
  }
  for (const std::string& name : names_for(call, resource)) {
    if (!live) {
      const auto done = call.session.cleanup({name, call.node, operation, interval, refresh});
      if (!done) return report(call.context, done.error(), call.xml);
    }
    for (const std::string& node : nodes_for(call, view)) {
      call.out(fmt::format("Cleaned up {} on {}\n", printable(name), printable(node)));
      ++replies;
    }
  }
  if (refresh && replies > 0)
    call.out(fmt::format("Waiting for {} repl{} from the controller\n... got reply (done)\n", replies,
                         replies == 1 ? "y" : "ies"));
  return 0;
}

Duration limit(const ResourceCall& call) {
  const auto given = parse_interval(call.parsed.value("timeout", "0"));
  return given && given->count() > 0 ? Duration(*given) : Duration(Seconds(3600));
}

int wait(const ResourceCall& call) {
  const auto idle = call.session.wait_idle(limit(call));
  return idle ? 0 : report(call.context, idle.error(), call.xml);
}

PairPlace target_role_place(pugi::xml_node resource) {
  const std::string id = resource.attribute("id").value();
  return {"resources",       fmt::format("/cib/configuration/resources//*[@id={}]", xpath_literal(id)),
          resource.name(),   id,
          "meta_attributes", id + "-meta_attributes"};
}

// On --node, or anywhere.
bool runs(const ResourceCall& call, const cib::Document& document) {
  const ClusterView view = view_cluster(document, call.context.now());
  const ResourceView* resource = find_view(view.resources, call.resource);
  if (resource == nullptr || call.node.empty()) return resource != nullptr && resource->active();
  const auto instances = primitives_of(*resource);
  return std::ranges::any_of(instances, [&](const ResourceView* instance) {
    return std::ranges::find(instance->nodes, call.node) != instance->nodes.end();
  });
}

// What keeps it from running meanwhile.
struct Hold {
  std::string by;                           // For messages.
  std::function<Result<void>()> take_back;  // So that all is as it was.
};

// Of several instances only the one on --node: by a ban from there. Else by its target-role.
Result<Hold> hold(const ResourceCall& call, const cib::Document& document, pugi::xml_node resource) {
  const pugi::xml_node whole = top_resource(resource);
  if (!call.node.empty() && (is_clone(whole) || std::string_view(whole.name()) == "bundle")) {
    const std::string id = whole.attribute("id").value();
    const auto ban = write_ban(call, id, call.node);
    if (!ban) return fail(ban.error());
    return Hold{"the constraint " + *ban, [&call, ban = *ban] { return erase_location(call, ban, false); }};
  }
  const PairPlace place = target_role_place(resource);
  const auto old = find_pairs(document, place, "target-role");
  const auto set = set_pair(call.session, document, place, "target-role", "Stopped");
  if (!set) return fail(set.error());
  return Hold{
      "its target-role", [&call, place, old, set = *set]() -> Result<void> {
        if (old.empty()) return delete_pair(call.session, set);
        const auto now = call.session.document();
        if (!now) return fail(now.error());
        return set_pair(call.session, *now, place, "target-role", old.front().value).map([](const Pair&) {});
      }};
}

int restart(const ResourceCall& call) {
  const auto document = call.session.document();
  if (!document) return report(call.context, document.error(), call.xml);
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  const std::string what =
      printable(call.resource) + (call.node.empty() ? "" : " on " + printable(call.node));
  const auto failed = [&](const char* problem) {
    call.err(fmt::format("crm_resource: {} {}\n", what, problem));
    return 1;
  };
  if (!runs(call, *document)) return failed("is not running and so cannot be restarted");
  const auto held = hold(call, *document, resource);
  if (!held) return report(call.context, held.error(), call.xml);
  const auto idle = wait_for_rest(call.session, limit(call));
  const auto stopped = call.session.document();
  if (const auto released = held->take_back(); !released) {
    call.err(fmt::format("crm_resource: {} is still held back by {}: remove that once the cluster answers\n",
                         what, printable(held->by)));
    return report(call.context, released.error(), call.xml);
  }
  if (!idle) return report(call.context, idle.error(), call.xml);
  if (!stopped) return report(call.context, stopped.error(), call.xml);
  if (runs(call, *stopped)) return failed("did not stop, so it was not restarted: see crm_resource --why");
  if (const auto rested = wait_for_rest(call.session, limit(call)); !rested)
    return report(call.context, rested.error(), call.xml);
  const auto now = call.session.document();
  if (!now) return report(call.context, now.error(), call.xml);
  return runs(call, *now) ? 0 : failed("was stopped and has not started again: see crm_resource --why");
}

}  // namespace

int resource_operate(const ResourceCall& call, const std::string& command) {
  if (command == "wait") return wait(call);
  if (command == "restart") return restart(call);
  return forget(call, command == "refresh");
}

}  // namespace systole::cli
