#include "cli/crm/commands/report_nodes.h"

#include <algorithm>
#include <filesystem>

#include "admin/session/node_names.h"
#include "base/shell_quoted.h"
#include "base/text.h"
#include "cli/crm/bootstrap/conf_file.h"
#include "cli/crm/support/scratch.h"
#include "membership/config/conf_tree.h"

namespace systole::crm {

Result<std::vector<ReportNode>> other_nodes(Shell& shell, const ReportRequest& request) {
  std::vector<ReportNode> nodes;
  const auto session = shell.session();
  if (!session) return fail(session.error());
  const auto info = (*session)->info();
  const auto add_node = [&](const std::string& name) {
    const cli::ClusterInfo::Node* known = info ? info->find(name) : nullptr;
    const Words addresses = known == nullptr ? Words() : bootstrap::addresses_in_use(known->addresses);
    nodes.push_back({name, addresses.empty() ? "" : addresses.front()});
  };
  if (!request.nodes.empty()) {
    std::ranges::for_each(request.nodes, add_node);
  } else if (info) {
    for (const cli::ClusterInfo::Node& node : info->nodes) add_node(node.name);
  } else if ((*session)->place() == cli::Session::Place::kLive) {
    const auto conf = cli::read_file(shell.context().paths.conf);
    if (!conf) return fail(conf.error());
    std::ranges::for_each(membership::ConfTree(*conf).values("nodelist.node.name"), add_node);
  }
  const std::string local = info ? info->local_node : cli::host_name();
  std::erase_if(nodes, [&](const ReportNode& node) { return equal_ignoring_case(node.name, local); });
  for (const ReportNode& node : nodes)
    if (node.name.starts_with('-') || node.name.starts_with('.') || node.name.find('/') != std::string::npos)
      return fail(Errc::kInvalidArgument, "'{}' is not the name of a node", node.name);
  return nodes;
}

Result<void> fetch_report(const cli::Context& context, const ReportRequest& request, const ReportNode& node,
                          const Words& options, const std::string& directory) {
  std::string make = "systole crm report -S";
  for (const std::string& option : options) make += ' ' + shell_quoted(option);
  const std::string script = fmt::format(
      R"(PATH=$PATH:/usr/sbin:/usr/local/sbin; d=$(mktemp -d) || exit; {} "$d/r" >&2 && cat "$d/r.tar.gz"; s=$?; rm -rf "$d"; exit $s)",
      make);
  const std::string command = (request.user == "root" ? "sh -c " : "sudo -n sh -c ") + shell_quoted(script);
  const auto run_on = [&](const std::string& host) {
    Words words = request.remote_shell;
    words.insert(words.end(), {"-l", request.user, host, command});
    return run_with_input(context, words);
  };
  constexpr int kNotReached = 255;
  auto ran = run_on(node.name);
  if (ran && ran->code == kNotReached && !node.address.empty() && node.address != node.name)
    ran = run_on(node.address);
  if (!ran) return fail(ran.error());
  if (ran->code != 0)
    return fail(Errc::kIo, "{} ended with status {}: {}", request.remote_shell.front(), ran->code,
                trimmed(ran->errors));
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return fail(Errc::kIo, "Could not make {}: {}", directory, error.message());
  return output_of(context, {"tar", "-xzf", "-", "--no-same-owner", "--strip-components=1", "-C", directory},
                   ran->output)
      .transform([](const std::string&) {});
}

}  // namespace systole::crm
