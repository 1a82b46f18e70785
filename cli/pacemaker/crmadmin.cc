// crmadmin: the DC, and what the controllers are doing.
#include <algorithm>

#include "admin/session/node_names.h"
#include "admin/session/rest.h"
#include "base/text.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

using T = Option::Takes;

Manual admin_manual() {
  return {
      "controllers: the DC, and what it is doing",
      "COMMAND [options]",
      {{"Commands",
        {{"dc_lookup", 'D', T::kNothing, "", "Print the Designated Controller (DC)"},
         {"status", 'S', T::kMaybe, "NODE", "Print the state of a node's controller"},
         {"nodes", 'N', T::kMaybe, "TYPES", "The nodes; TYPES may have all, cluster, remote and guest"},
         {"pacemakerd", 'P', T::kNothing, "", "The state of the daemon"}}},
       {"Options",
        {{"timeout", 't', T::kValue, "TIME", "Give up after this time; a number alone counts milliseconds"},
         {"bash-export", 'B', T::kNothing, "", "With --nodes: as shell commands"},
         {"ipc-name", 'i', T::kValue, "NAME", "With --pacemakerd: the name under which it asks"},
         {"health", 'H', T::kNothing, "", nullptr}}},
       output_options('q')},
      "  crmadmin -D\n  crmadmin -S node1\n"};
}

int print_dc(Answer& answer, const ClusterInfo& info, bool quiet) {
  if (info.dc.empty()) {
    answer.text(quiet ? "\n" : "Designated Controller not yet elected\n");
    return answer.finish(answer.xml() ? 0 : exit_code(Errc::kUnavailable));
  }
  set(add(answer.root(), "dc"), "node_name", info.dc);
  answer.text(fmt::format("{}{}\n", quiet ? "" : "Designated Controller is: ", printable(info.dc)));
  return answer.finish();
}

// The state of another node follows from what all agree on: who is a member, who is DC, and whether the
// cluster is at rest.
std::string state_of(Session& session, const ClusterInfo& info, const std::string& node) {
  if (node == info.local_node) return info.state;
  const ClusterInfo::Node* known = info.find(node);
  if (known == nullptr || !known->member) return "S_OFFLINE";
  if (node != info.dc) return "S_NOT_DC";
  return wait_for_rest(session, Milliseconds(200)) ? "S_IDLE" : "S_TRANSITION_ENGINE";
}

int print_state(Answer& answer, Session& session, const ClusterInfo& info, std::string node, bool quiet) {
  if (node.empty()) node = info.dc.empty() ? info.local_node : info.dc;
  if (info.find(node) == nullptr)
    return answer.fail({Errc::kNotFound, fmt::format("there is no node {}", node)});
  const std::string state = state_of(session, info, node);
  // DRBD's handler takes "ok" for a peer that answers.
  if (state == "S_OFFLINE")
    return answer.fail({Errc::kUnavailable, fmt::format("the controller on {} is in state S_OFFLINE", node)});
  const pugi::xml_node controller = add(answer.root(), "crmd");
  set(controller, "node_name", node);
  set(controller, "state", state);
  set(controller, "result", "ok");
  answer.text(quiet ? state + "\n"
                    : fmt::format("Controller on {} in state {}: ok\n", printable(node), state));
  return answer.finish();
}

int print_daemon(const Context& context, Answer& answer, bool quiet) {
  const std::string now = iso_text(epoch_seconds(context.now()));
  const pugi::xml_node daemon = add(answer.root(), "pacemakerd");
  set(daemon, "sys_from", "systoled");
  set(daemon, "state", "running");
  set(daemon, "last_updated", now);
  answer.text(quiet ? "running\n"
                    : fmt::format("Status of pacemakerd: 'Pacemaker is running' (last updated {})\n", now));
  return answer.finish();
}

int print_nodes(Answer& answer, Session& session, const Parsed& parsed, WallTime now) {
  const auto types = split(parsed.value("nodes"), ",");
  for (const std::string& type : types)
    if (type != "all" && type != "cluster" && type != "remote" && type != "guest")
      return answer.usage(fmt::format("there is no type of node \"{}\"", type));
  const auto document = session.document();
  if (!document) return answer.fail(document.error());
  const pugi::xml_node list = add(answer.root(), "nodes");
  const ClusterView view = view_cluster(*document, now);
  for (const NodeStatus& node : view.status.nodes) {
    const std::string name = printable(node.name), id = printable(node.id);
    const char* type = node.kind == NodeStatus::Kind::kRemote  ? "remote"
                       : node.kind == NodeStatus::Kind::kGuest ? "guest"
                                                               : "cluster";
    const auto names_it = [&](const std::string& given) { return given == "all" || given == type; };
    if (!types.empty() && std::ranges::none_of(types, names_it)) continue;
    answer.text(parsed.has("bash-export") ? fmt::format("export {}={}\n", name, id)
                : parsed.has("quiet")     ? name + "\n"
                                          : fmt::format("{} node: {} ({})\n", type, name, id));
    const pugi::xml_node entry = add(list, "node");
    set(entry, "type", type);
    set(entry, "name", name);
    set(entry, "id", id);
  }
  if (!list.first_child() && !parsed.has("quiet") && !parsed.has("bash-export"))
    answer.text("No nodes configured\n");
  return answer.finish();
}

}  // namespace

int run_crmadmin(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, admin_manual(), parsed)) return *done;
  Answer answer(context, parsed);
  const std::string command = parsed.last_of({"dc_lookup", "status", "nodes", "pacemakerd"});
  if (command.empty()) return answer.usage("needs a command, for example -D");
  const auto timeout = time_option(parsed, "timeout", Milliseconds(1));
  if (!timeout) return answer.fail(timeout.error());
  auto session = parsed.has("ipc-name")
                     ? open_session(context.choice, context.paths, parsed.value("ipc-name"))
                     : context.session();
  if (!session) return answer.fail(session.error());
  if (*timeout > Milliseconds(0)) (*session)->set_timeout(**timeout);
  if (command == "nodes") return print_nodes(answer, **session, parsed, context.now());
  const auto info = (*session)->info();
  if (!info) return answer.fail(info.error());
  const bool quiet = parsed.has("quiet");
  if (command == "dc_lookup") return print_dc(answer, *info, quiet);
  if (command == "pacemakerd") return print_daemon(context, answer, quiet);
  std::string node = parsed.value("status");
  if (node.empty() && !parsed.operands.empty()) node = parsed.operands.front();
  return print_state(answer, **session, *info, node_name(**session, node), quiet);
}

}  // namespace systole::cli
