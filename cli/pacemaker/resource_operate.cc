#include <algorithm>
#include <optional>

#include "admin/operations/operations.h"
#include "admin/operations/restart.h"
#include "admin/session/rest.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/attributes.h"
#include "cli/tool/exit_codes.h"
#include "ipc/systole.pb.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

// Nodes whose history of it is to be forgotten.
std::vector<std::string> nodes_for(const ResourceCall& call, const ClusterView& view) {
  if (!call.node.empty()) return {call.node};
  std::vector<std::string> nodes;
  for (const NodeStatus& node : view.status.nodes) {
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
  if (!document) return call.answer.fail(document.error());
  const ClusterView view = view_cluster(*document, call.context.now());
  const std::string operation = call.parsed.value("operation"), interval = call.parsed.value("interval");
  if (call.resource.empty()) {
    const auto done = call.session.cleanup({"", call.node, operation, interval, refresh});
    if (!done) return call.answer.fail(done.error());
    call.answer.text(fmt::format("Cleaned up all resources on {}\n",
                                 call.node.empty() ? "all nodes" : printable(call.node)));
    return call.answer.finish();
  }
  // A member of a group or clone stands for the whole.
  pugi::xml_node resource = find_resource(*document, call.resource);
  const bool whole = !call.force && resource != top_resource(resource);
  if (whole) resource = top_resource(resource);
  const std::string id = whole ? resource.attribute("id").value() : call.resource;
  const bool orphan = !resource && find_status(view.status.resources, call.resource) != nullptr;
  if (!resource && !orphan) return call.not_found();
  std::size_t replies = 0;
  // The daemon knows what belongs to a resource, a bundle's containers too.
  const bool live = call.session.place() == Session::Place::kLive;
  if (live) {
    const auto done = call.session.cleanup({id, call.node, operation, interval, refresh});
    if (!done) return call.answer.fail(done.error());
  }
  for (const std::string& name : names_for(call, resource)) {
    if (!live) {
      const auto done = call.session.cleanup({name, call.node, operation, interval, refresh});
      if (!done) return call.answer.fail(done.error());
    }
    for (const std::string& node : nodes_for(call, view)) {
      call.answer.text(fmt::format("Cleaned up {} on {}\n", printable(name), printable(node)));
      ++replies;
    }
  }
  if (refresh && replies > 0)
    call.answer.text(fmt::format("Waiting for {} repl{} from the controller\n... got reply (done)\n", replies,
                                 replies == 1 ? "y" : "ies"));
  return call.answer.finish();
}

Duration limit(const ResourceCall& call) {
  const auto given = parse_interval(call.parsed.value("timeout", "0"));
  return given && given->count() > 0 ? Duration(*given) : Duration(Seconds(3600));
}

// Beside a rollout that has halted, the cluster may never be idle.
Result<void> wait_for_all(Session& session, Duration most) {
  if (session.place() != Session::Place::kLive) return session.wait_idle(most);
  const auto end = std::chrono::steady_clock::now() + most;
  const auto left = [&] {
    return std::max<Duration>(end - std::chrono::steady_clock::now(), Milliseconds(1));
  };
  for (;;) {
    auto idle = session.wait_idle(std::min<Duration>(left(), Seconds(2)));
    if (!idle && idle.error().code != Errc::kTimeout) return idle;
    bool went_on = false;
    const auto note = [&](const cib::restarts::Rollout& rollout) {
      went_on |= rollout.state == cib::restarts::Rollout::State::kGoesOn;
      return true;
    };
    if (auto ended = crm::await_rollouts(session, note, left()); !ended) return ended;
    if (idle && !went_on) return idle;
    if (std::chrono::steady_clock::now() >= end)
      return fail(Errc::kTimeout, "no result within {} s; the operation may still complete",
                  most / Seconds(1));
  }
}

int wait(const ResourceCall& call) {
  const auto idle = wait_for_all(call.session, limit(call));
  return idle ? call.answer.finish() : call.answer.fail(idle.error());
}

int restart(const ResourceCall& call) {
  const auto document = call.session.document();
  if (!document) return call.answer.fail(document.error());
  const pugi::xml_node resource = find_resource(*document, call.resource);
  if (!resource) return call.not_found();
  crm::Workspace workspace(call.context, &call.session);
  const auto change =
      crm::prepare(workspace, document->clone(), crm::Restart{{crm::object_id(resource)}, call.node});
  if (!change && change.error().code == Errc::kInvalidConfig)
    return call.answer.fail(exit_status::kError, change.error().message);
  if (!change) return call.answer.fail(change.error());
  if (const auto restarted =
          crm::restart_and_watch(call.session, *change->order<crm::Restart>(), limit(call));
      !restarted)
    return call.answer.finish(restarted);
  return call.answer.finish(wait_for_rest(call.session, limit(call)));
}

int declare_failed(const ResourceCall& call) {
  const auto node = call.node.empty() ? default_node(call.context, call.session) : call.node;
  const auto document = call.session.document();
  if (!node || !document) return call.answer.fail(node ? document.error() : node.error());
  const pugi::xml_node primitive = find_resource(*document, call.resource);
  if (!primitive) return call.not_found();
  if (std::string_view(primitive.name()) != "primitive")
    return call.answer.usage(
        fmt::format("--fail needs a primitive, and {} is a {}", call.resource, primitive.name()));
  // The history numbers only the instances of a globally unique clone.
  std::string id = call.resource;
  const ClusterView view = view_cluster(*document, call.context.now());
  const pengine::ResourceStatus* top =
      find_status(view.status.resources, top_resource(primitive).attribute("id").value());
  if (top == nullptr || !top->unique) {
    id = primitive.attribute("id").value();
  } else {
    for (const pengine::ResourceStatus* instance : call.instances(view))
      if (std::ranges::count(instance->nodes, *node) > 0) id = instance->id;
  }
  ipc::Request request;
  request.mutable_control()->set_kind(ipc::ControlRequest::FAIL_RESOURCE);
  request.mutable_control()->set_resource(id);
  request.mutable_control()->set_node(*node);
  const auto done = call.session.ask_daemon(request, Seconds(30));
  if (!done) return call.answer.fail(done.error());
  if (!call.quiet)
    call.answer.text(fmt::format("Declared {} failed on {}\n", printable(id), printable(*node)));
  return call.answer.finish();
}

}  // namespace

int resource_operate(const ResourceCall& call, const std::string& command) {
  if (command == "fail") return declare_failed(call);
  if (command == "wait") return wait(call);
  if (command == "restart") return restart(call);
  return forget(call, command == "refresh");
}

}  // namespace systole::cli
