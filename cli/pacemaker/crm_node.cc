// crm_node: the nodes, as the membership knows them.

#include "admin/session/document_session.h"
#include "admin/session/node_names.h"
#include "admin/session/rest.h"
#include "base/text.h"
#include "cli/tool/attributes.h"
#include "cli/tool/exit_codes.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"
#include "report/status/cluster_view.h"

namespace systole::cli {
namespace {

constexpr std::chrono::minutes kLongestDeparture{15};

using T = Option::Takes;

Manual node_manual() {
  return {"the cluster's nodes, as the membership knows them",
          "COMMAND [options]",
          {{"Commands",
            {{"list", 'l', T::kNothing, "", "All nodes: id, name, member or lost"},
             {"partition", 'p', T::kNothing, "", "Names of this partition's members"},
             {"name", 'n', T::kNothing, "", "This node's name"},
             {"name-for-id", 'N', T::kValue, "ID", "The name of the node with this id"},
             {"cluster-id", 'i', T::kNothing, "", "This node's id"},
             {"quorum", 'q', T::kNothing, "", "1 if this partition has quorum, 0 if not"},
             {"remove", 'R', T::kValue, "NODE", "Remove a stopped node from configuration and status"},
             {"cluster-type", 'C', T::kNothing, "", "Print corosync"}}},
           {"Options", {{"force", 'f', T::kNothing, "", "Needed for --remove"}}},
           output_options()},
          "  crm_node -l\n  crm_node --remove node3 --force\n"};
}

const std::vector<std::string_view> kNodeCommands{"list",       "partition", "name",   "name-for-id",
                                                  "cluster-id", "quorum",    "remove", "cluster-type"};

int print_node(Answer& answer, std::uint32_t id, const std::string& name) {
  // Pacemaker's schema wants an id, which is 0 where only the name was asked for.
  const pugi::xml_node node = add(answer.root(), "node-info");
  set(node, "nodeid", std::int64_t{id});
  if (!name.empty()) set(node, "uname", name);
  answer.text(name.empty() ? fmt::format("{}\n", id) : printable(name) + "\n");
  return answer.finish();
}

int print_members(Answer& answer, const ClusterInfo& info, bool partition) {
  const pugi::xml_node list = add(answer.root(), "nodes");
  for (const auto& node : info.nodes) {
    if (partition && !node.member) continue;
    const char* state = node.member ? "member" : "lost";
    answer.text(partition ? printable(node.name) + " "
                          : fmt::format("{} {} {}\n", node.id, printable(node.name), state));
    const pugi::xml_node entry = add(list, "node");
    set(entry, "id", std::int64_t{node.id});
    set(entry, "name", node.name);
    set(entry, "state", state);
  }
  if (partition) answer.text("\n");
  return answer.finish();
}

int print_info(Answer& answer, const ClusterInfo& info, const std::string& command,
               const std::string& value) {
  if (command == "list" || command == "partition") return print_members(answer, info, command == "partition");
  if (command == "cluster-id") return print_node(answer, info.local_id, "");
  if (command == "quorum") {
    set(add(answer.root(), "cluster-info"), "quorum", info.quorate);
    answer.text(info.quorate ? "1\n" : "0\n");
    return answer.finish();
  }
  const ClusterInfo::Node* node = info.find(leading_number<std::uint32_t>(value));
  if (node == nullptr) return answer.fail(exit_status::kNoHost, fmt::format("no node has the id {}", value));
  return print_node(answer, 0, node->name);
}

// At once: a node that is configured and has no state is taken for lost, and fenced.
Result<void> erase_node(Session& session, const std::string& node) {
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  op.force = true;
  op.xpath = fmt::format("/cib/status/node_state[@uname={0}] | /cib/configuration/nodes/node[@uname={0}]",
                         xpath_literal(node));
  const auto done = session.cib(std::move(op));
  if (!done && done.error().code != Errc::kNotFound) return fail(done.error());
  return {};
}

// A name goes before an id.
std::string name_or_id(Session& session, const std::string& given) {
  std::string name = node_name(session, given);
  const auto document = session.document();
  if (!document) return name;
  const pugi::xml_node nodes = document->section("nodes");
  if (nodes.find_child_by_attribute("node", "uname", name.c_str())) return name;
  return nodes.find_child_by_attribute("node", "id", given.c_str())
      .attribute("uname")
      .as_string(name.c_str());
}

int remove_node(const Context& context, Answer& answer, Session& session, const std::string& node,
                bool force) {
  if (!force)
    return answer.fail(exit_status::kUsage,
                       fmt::format("removing {} deletes its configuration: repeat it with --force", node));
  if (const auto info = session.info()) {
    const ClusterInfo::Node* known = info->find(node);
    if (known != nullptr && known->member)
      return answer.fail(exit_status::kUnsafe,
                         fmt::format("{} is an active member: stop the cluster there first", node));
  }
  const auto document = session.document();
  if (!document) return answer.fail(document.error());
  const ClusterView view = view_cluster(*document, context.now());
  if (const NodeStatus* known = view.node(node); known != nullptr && !known->online && known->expected_up)
    return answer.fail(
        exit_status::kUnsafe,
        fmt::format("{0} was lost and not fenced: its resources may still run there, and would be "
                    "started elsewhere. Make sure that it is off, then: stonith_admin --confirm {0}",
                    node));
  // pcs removes a remote or guest node right after its connection, while its resources still stop.
  if (const NodeStatus* known = view.node(node); known != nullptr && known->reachable && known->shutdown)
    if (const auto rest = wait_for_rest(session, kLongestDeparture); !rest) return answer.fail(rest.error());
  return answer.finish(erase_node(session, node));
}

}  // namespace

int run_crm_node(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, node_manual(), parsed)) return *done;
  Answer answer(context, parsed);
  const std::string command = parsed.last_of(kNodeCommands);
  if (command.empty()) return answer.usage("needs a command, for example --list");
  if (command == "cluster-type") {
    answer.text("corosync\n");
    return answer.finish();
  }
  auto session = context.session();
  if (!session) return answer.fail(session.error());
  if (command == "remove")
    return remove_node(context, answer, **session, name_or_id(**session, parsed.value("remove")),
                       parsed.has("force"));
  if (command == "name") {
    const auto name = default_node(context, **session);
    return name ? print_node(answer, 0, *name) : answer.fail(name.error());
  }
  const auto info = (*session)->info();
  if (!info) return answer.fail(info.error());
  return print_info(answer, *info, command, parsed.value(command));
}

}  // namespace systole::cli
