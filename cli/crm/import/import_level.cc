#include "cli/crm/import/import_level.h"

#include <filesystem>

#include "admin/findings/ports/host_networks.h"
#include "base/os/asio_runtime.h"
#include "cli/crm/import/import_output.h"
#include "cli/crm/shell.h"
#include "cli/crm/support/command_options.h"
#include "cli/crm/takeover/takeover.h"
#include "cli/tool/output.h"
#include "importers/import.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::crm {
namespace {

struct ImportOptions {
  importers::Request request;
  std::string corosync_conf;
  bool json = false, check = true;
};

Result<ImportOptions> read_import_options(const Invocation& call) {
  const auto parsed = command_options(
      call,
      {{"nodes", 0, kWithValue, "NODES"}, {"corosync-conf", 0, kWithValue, "FILE"}, {"no-check"}, kOutputAs});
  if (!parsed) return fail(parsed.error());
  ImportOptions options{.corosync_conf = parsed->value("corosync-conf"),
                        .json = wants_json(*parsed),
                        .check = !parsed->has("no-check")};
  if (parsed->has("corosync-conf") &&
      (options.corosync_conf.empty() || options.corosync_conf.starts_with("--")))
    return fail(Errc::kInvalidArgument, "--corosync-conf needs a value");
  if (std::ranges::count(parsed->operands, "-") > 0)
    return fail(Errc::kInvalidArgument, "an import cannot read standard input; name a file");
  options.request.files = parsed->operands;
  if (parsed->has("nodes")) {
    auto nodes = importers::parse_nodes(join(parsed->values("nodes"), ","));
    if (!nodes) return fail(nodes.error());
    options.request.nodes = std::move(*nodes);
  }
  std::error_code ignored;
  options.request.directory = std::filesystem::current_path(ignored).string();
  return options;
}

Result<void> write_corosync_conf(const std::string& path, const std::string& text, bool force) {
  if (text.empty())
    return fail(Errc::kInvalidArgument, "--corosync-conf needs the nodes' names; add --nodes");
  const auto files = posix_files();
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored) && !std::filesystem::is_regular_file(path, ignored))
    return fail(Errc::kInvalidArgument, "{} is not a regular file; name another", path);
  if (const auto old = files->read(path); old && !old->empty() && as_text(*old) != text && !force)
    return fail(Errc::kExists, "{} exists; name another file, or replace it with `crm --force import ...`",
                path);
  return files->write_atomic(std::filesystem::absolute(path, ignored).string(), as_bytes(text), 0644);
}

std::vector<balancer::Network> addresses_of(const std::string& interface) {
  std::vector<balancer::Network> found;
  for (const cli::HostNetwork& each : cli::host_networks()) {
    if (each.interface == interface) found.push_back(each.network);
  }
  return found;
}

// An import needs no cluster, so it is no error if none answers.
bool cluster_fences(const cli::Context& context) {
  const auto session = context.session();
  if (!session) return false;
  const auto document = (*session)->document();
  if (!document) return false;
  const auto properties = pengine::cluster_status(*document, local_time(context.now())).properties;
  return properties.fencing && properties.can_fence;
}

template <importers::Format kFormat>
bool run_import(Shell& shell, const Invocation& call) {
  auto options = read_import_options(call);
  if (!options) return shell.error(options.error());
  if (options->request.files.empty()) return shell.usage(call);
  ImportCheck check(shell.context());
  options->request.format = kFormat;
  options->request.fence_parameters = [&](const std::string& type) { return check.fence_parameters(type); };
  options->request.interface_addresses = addresses_of;
  options->request.cluster_fences = cluster_fences(shell.context());
  const auto imported = importers::import_files(options->request, balancer::real_system());
  if (!imported) return shell.error(imported.error());
  if (!options->corosync_conf.empty()) {
    const auto written =
        write_corosync_conf(options->corosync_conf, imported->corosync_conf, shell.options().force);
    if (!written) return shell.error(written.error());
  }
  const std::optional<CheckedImport> checked =
      options->check ? std::optional(check.run(*imported)) : std::nullopt;
  // Standard output is the configuration alone, so that it can be redirected, and corrected if it is refused.
  shell.out(options->json ? import_json(*imported, checked) : imported->configuration);
  shell.context().console->flush();
  if (!options->json) shell.context().console->err(import_messages(*imported, checked));
  return !imported->has_errors() && (!checked || !refuses(checked->all_notes()));
}

constexpr std::string_view kImportUsage =
    "<file>... [--nodes <name>[=<address>[+<address>]],...] [--corosync-conf <file>] [--output-as=text|json] "
    "[--no-check]";

constexpr Command kImportCommands[] = {
    {.name = "pacemaker",
     .usage = kImportPacemakerUsage,
     .brief = kImportPacemakerBrief,
     .help = kImportPacemakerHelp,
     .run = run_import_pacemaker,
     .args = {Arg::kFile}},
    {.name = "keepalived",
     .usage = kImportUsage,
     .brief = "translate keepalived.conf",
     .help = "Prints VRRP instances as groups, and virtual servers as a cloned director. keepalived.conf "
             "names no\n"
             "nodes: name them with --nodes, and give one file for each node in the same order. The\n"
             "addresses are those of the instance's interface.\n"
             "  import keepalived lb1.conf lb2.conf --nodes lb1=192.0.2.1,lb2=192.0.2.2 --corosync-conf "
             "corosync.conf",
     .run = run_import<importers::Format::kKeepalived>,
     .args = {Arg::kFile}},
    {.name = "heartbeat",
     .usage = kImportUsage,
     .brief = "translate ha.cf, haresources and authkeys",
     .help = "Prints each line of haresources as a group, with the ping nodes and fencing devices of ha.cf.\n"
             "  import heartbeat /etc/ha.d/ha.cf /etc/ha.d/haresources --corosync-conf corosync.conf",
     .run = run_import<importers::Format::kHeartbeat>,
     .args = {Arg::kFile}},
    {.name = "cman",
     .usage = kImportUsage,
     .brief = "translate the cluster.conf of cman and rgmanager",
     .help = "Prints each service as a group, with its failover domain and the nodes' fence methods.\n"
             "  import cman /etc/cluster/cluster.conf --corosync-conf corosync.conf",
     .run = run_import<importers::Format::kCman>,
     .args = {Arg::kFile}},
};

}  // namespace

const Level& import_level() {
  static constexpr Level kImportLevel{
      "import", "the configuration of another cluster manager",
      "keepalived, heartbeat and cman only read files and need no cluster. They print text for\n"
      "`crm configure load update`, and report by file and line what they do not translate.\n"
      "--corosync-conf writes the membership and quorum settings to a file.\n"
      "Unless --no-check is given, the text is checked as the load would check it, and the loss of each\n"
      "node is simulated. Systole's own agents check their parameters. Nothing is started.",
      kImportCommands};
  return kImportLevel;
}

}  // namespace systole::crm
