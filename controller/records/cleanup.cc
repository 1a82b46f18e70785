#include "controller/records/cleanup.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "cib/document/fail_counts.h"
#include "cib/document/path.h"
#include "controller/messages.pb.h"
#include "controller/records/configured.h"
#include "controller/records/node_states.h"
#include "controller/records/results.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/verdict/left_services.h"

namespace systole::controller {
namespace {

constexpr std::string_view kOr = " | ";

pugi::xml_node find_by_id(pugi::xml_node in, const std::string& id) {
  if (id == in.attribute("id").value()) return in;
  for (const pugi::xml_node child : in.children()) {
    if (const pugi::xml_node found = find_by_id(child, id)) return found;
  }
  return {};
}

// What is asked for, in terms of histories.
class Scope {
 public:
  Scope(const cib::Document& document, const wire::Cleanup& what)
      : what_(what), configured_(find_by_id(document.section("resources"), what.resource())) {}
  bool node(pugi::xml_node state) const {
    return what_.node().empty() || what_.node() == state.attribute("uname").value();
  }
  bool resource(const std::string& id) const {
    // What is no longer configured may have a history too.
    return what_.resource().empty() || what_.resource() == id || what_.resource() == without_instance(id) ||
           configured_.has(id);
  }
  // Whether a history has a failure of the kind asked for.
  bool failed(pugi::xml_node resource) const {
    if (!what_.failures_only()) return true;
    const std::string id = std::string(resource.attribute("id").value()) + "_last_failure_0";
    const pugi::xml_node failure = resource.find_child_by_attribute("lrm_rsc_op", "id", id.c_str());
    if (!failure || what_.operation().empty()) return static_cast<bool>(failure);
    return what_.operation() == failure.attribute("operation").value() &&
           std::to_string(what_.interval_ms()) == failure.attribute("interval").value();
  }
  // Whether its last start, stop, promotion or demotion has failed, although the entry of that failure is
  // gone.
  bool failed_uncounted(pugi::xml_node resource) const {
    const std::string id = std::string(resource.attribute("id").value()) + "_last_0";
    const pugi::xml_node last = resource.find_child_by_attribute("lrm_rsc_op", "id", id.c_str());
    const std::string_view task = last.attribute("operation").value();
    if (failed(resource) || task == "monitor" || last.attribute("rc-code").as_int() == 0 ||
        last.attribute("op-status").as_int() < 0)
      return false;
    return what_.operation().empty() || (what_.operation() == task && what_.interval_ms() == 0);
  }
  // R, where this is "fail-count-R#start_0" or "last-failure-…" of what is asked for.
  std::optional<std::string> counted(std::string_view name) const {
    for (const std::string_view prefix : {cib::kFailCount, cib::kLastFailure}) {
      if (!name.starts_with(prefix)) continue;
      const std::string_view rest = name.substr(prefix.size());
      const std::size_t mark = rest.rfind('#');
      std::string id(rest.substr(0, mark));
      const bool any = what_.operation().empty() || mark == std::string_view::npos;
      if (resource(id) &&
          (any || rest.substr(mark + 1) == fmt::format("{}_{}", what_.operation(), what_.interval_ms())))
        return id;
      return {};
    }
    return {};
  }

 private:
  const wire::Cleanup& what_;
  ConfiguredResources configured_;
};

// A history or a counter that goes.
struct Erased {
  std::string node, resource, path;
};

std::vector<Erased> erased(const cib::Document& document, const wire::Cleanup& what) {
  const Scope scope(document, what);
  std::vector<Erased> all;
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    if (!scope.node(state)) continue;
    const std::string node = state.attribute("uname").value();
    const std::string base = fmt::format("/cib/status/node_state[@id='{}']", state.attribute("id").value());
    for (const pugi::xml_node resource : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
      const std::string id = resource.attribute("id").value();
      if (!scope.resource(id) || !scope.failed(resource)) continue;
      all.push_back({node, id, fmt::format("{}/lrm/lrm_resources/lrm_resource[@id='{}']", base, id)});
    }
    for (const pugi::xml_node set : state.child("transient_attributes").children("instance_attributes")) {
      for (const pugi::xml_node pair : set.children("nvpair")) {
        const auto resource = scope.counted(pair.attribute("name").value());
        if (!resource) continue;
        all.push_back({node, *resource,
                       fmt::format("{}/transient_attributes/instance_attributes/nvpair[@id='{}']", base,
                                   pair.attribute("id").value())});
      }
    }
  }
  return all;
}

// The scheduler erases a failure's entry when the parameters change, but a failed stop goes on blocking.
// Every release must erase the same for one message, so such a history gets a message of its own.
std::vector<wire::Cleanup> uncounted_failures(const cib::Document& document, const wire::Cleanup& what,
                                              const std::set<std::string>& spared) {
  const Scope scope(document, what);
  std::vector<wire::Cleanup> parts;
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    const std::string node = state.attribute("uname").value();
    if (!scope.node(state) || spared.contains(node)) continue;
    for (const pugi::xml_node resource : state.child("lrm").child("lrm_resources").children("lrm_resource")) {
      const std::string id = resource.attribute("id").value();
      if (!scope.resource(id) || !scope.failed_uncounted(resource)) continue;
      parts.emplace_back().set_node(node);
      parts.back().set_resource(id);
    }
  }
  return parts;
}

}  // namespace

std::optional<cib::Op> cleanup_op(const cib::Document& document, const wire::Cleanup& what) {
  std::string paths;
  for (const Erased& e : erased(document, what)) paths.append(paths.empty() ? "" : kOr).append(e.path);
  if (paths.empty()) return {};
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  op.xpath = std::move(paths);
  op.user = "hacluster";
  op.client = clients::kCleanup;
  return op;
}

// Members refuse an XPath that is too long, and all alike, so it is the sender that keeps it short: then it
// does not matter which version they have. One message for each node, or for each resource where a node has
// too many.
std::vector<wire::Cleanup> cleanup_parts(const cib::Document& document, const wire::Cleanup& what) {
  constexpr std::size_t kMost = cib::kMaxPath / 2;  // More may have failed until the message arrives.
  std::size_t whole = 0;
  std::map<std::string, std::size_t> nodes, resources;
  for (const Erased& e : erased(document, what)) {
    const std::size_t length = kOr.size() + e.path.size();
    whole += length;
    nodes[e.node] += length;
    resources[e.resource] += length;
  }
  if (whole <= kMost) return {what};
  const bool by_node =
      what.node().empty() && std::ranges::all_of(nodes, [](const auto& n) { return n.second <= kMost; });
  std::vector<wire::Cleanup> parts;
  for (const auto& [name, length] : by_node ? nodes : resources) {
    wire::Cleanup& part = parts.emplace_back(what);
    by_node ? part.set_node(name) : part.set_resource(name);
  }
  return parts;
}

Result<std::vector<wire::Cleanup>> cleanup_messages(const cib::Document& document, const wire::Cleanup& what,
                                                    WallTime now) {
  std::set<std::string> spared;
  const std::set<std::string> living = pengine::living_nodes(document);
  const auto is_no_member = [&](pugi::xml_node state) {
    return !living.contains(state.attribute("uname").value());
  };
  if (std::ranges::any_of(document.section("status").children("node_state"), is_no_member)) {
    const pengine::ClusterStatus status = pengine::cluster_status(document, local_time(now));
    for (const pengine::NodeStatus& node : status.nodes) {
      const bool has_left = pengine::has_left_services(status, node);
      if (has_left && node.name == what.node())
        return fail(Errc::kUnavailable, "the history of {} is kept, because {}", node.name,
                    pengine::left_services_text(node.name));
      if (has_left || (node.kind == pengine::NodeStatus::Kind::kRemote && node.lost))
        spared.insert(node.name);
    }
  }
  std::vector<wire::Cleanup> parts = uncounted_failures(document, what, spared);
  const auto add = [&](const wire::Cleanup& some) {
    std::ranges::move(cleanup_parts(document, some), std::back_inserter(parts));
  };
  if (spared.empty()) {
    add(what);
    return parts;
  }
  if (spared.contains(what.node()))
    return fail(Errc::kUnavailable,
                "the remote node {} is lost, and its history is kept until it is fenced or connected",
                what.node());
  std::set<std::string> nodes;
  for (const Erased& e : erased(document, what))
    if (!spared.contains(e.node)) nodes.insert(e.node);
  for (const std::string& node : nodes) {
    wire::Cleanup one = what;
    one.set_node(node);
    add(one);
  }
  return parts;
}

std::map<std::string, bool> erased_histories(std::string_view patch, std::string_view node_id) {
  constexpr std::string_view kHistory = "/lrm_resource[@id='";
  const std::string here = fmt::format("/cib/status/node_state[@id='{}']/", node_id);
  std::map<std::string, bool> resources;
  if (patch.find(here) == std::string_view::npos) return resources;
  pugi::xml_document diff;
  diff.load_buffer(patch.data(), patch.size());
  for (const pugi::xml_node change : diff.child("diff").children("change")) {
    const std::string_view path = change.attribute("path").value();
    const std::size_t at = path.find(kHistory);
    if (std::string_view(change.attribute("operation").value()) != "delete" || !path.starts_with(here) ||
        at == std::string_view::npos)
      continue;
    const std::string_view rest = path.substr(at + kHistory.size());
    const std::size_t end = rest.find('\'');
    resources[std::string(rest.substr(0, end))] |= rest.substr(end) == "']";
  }
  return resources;
}

}  // namespace systole::controller
