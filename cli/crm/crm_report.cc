// crm_report: `crm report` under Pacemaker's name and options.
#include "base/text.h"
#include "cli/crm/commands/report.h"
#include "cli/crm/main.h"
#include "cli/tool/output.h"

namespace systole::crm {
namespace {

cli::Manual crm_report_manual() {
  using Takes = cli::Option::Takes;
  return {
      "write an archive of configuration, status, logs and scheduler inputs from all nodes",
      "--from TIME [options] [DEST]",
      {{"What",
        {{"from", 'f', Takes::kValue, "TIME", "The beginning of the period (default: 12 hours ago)"},
         {"to", 't', Takes::kValue, "TIME", "Its end (default: now)"},
         {"logfile", 'l', Takes::kValue, "FILE", "Another log file; may be repeated"},
         {"sanitize", 'p', Takes::kValue, "REGEX", "Also hide attributes whose names match; may be repeated"},
         {"no-search", 'M', Takes::kNothing, "", "No effect: logs are never searched for"},
         {"max-depth", 'D', Takes::kValue, "DEPTH", "No effect: logs are never searched for"}}},
       {"From where",
        {{"nodes", 'n', Takes::kValue, "NODES", "These other nodes, instead of all; may be repeated"},
         {"single-node", 'S', Takes::kNothing, "", "This node alone"},
         {"sos-mode", 0, Takes::kNothing, "", "For sos: the same as --single-node"},
         {"user", 'u', Takes::kValue, "USER", "Log in as this user, who then needs sudo (default: root)"},
         {"rsh", 'e', Takes::kValue, "COMMAND", "Instead of ssh; it is given -l USER, a node and a command"},
         {"cluster", 'c', Takes::kValue, "corosync", "No effect: there is one type of cluster"},
         {"corosync", 'C', Takes::kNothing, "", "No effect: there is one type of cluster"}}},
       {"Result",
        {{"dest", 0, Takes::kValue, "DEST", "Its name, without .tar.gz"},
         {"as-directory", 'd', Takes::kNothing, "", "Write a directory, not an archive"},
         {"features", 0, Takes::kNothing, "", "Print the version and features"},
         {"version", 'v', Takes::kNothing, "", "Show the version"},
         {"verbose", 'V', Takes::kNothing, "", "No effect: progress is always shown"}}},
       cli::refused_options(
           {{"cts", 'T', Takes::kValue, "TEST", "Name the period with --from and --to"},
            {"cts-log", 0, Takes::kValue, "FILE", "Name the file with --logfile"},
            {"analysis", 'L', Takes::kValue, "REGEX", "Search the logs in the report with grep"}})},
      "  crm_report --from '2026-03-01 02:00' failover\n"};
}

}  // namespace

int run_crm_report(cli::Context& context) {
  cli::Parsed parsed;
  if (const auto done = cli::begin(context, crm_report_manual(), parsed)) return *done;
  const cli::Answer answer(context, parsed);
  if (parsed.has("features")) {
    answer.text(fmt::format("{}-{}: {}\n", cli::kPacemakerVersion, cli::kBuild, cli::kFeatures));
    return 0;
  }
  if (parsed.operands.size() + parsed.values("dest").size() > 1) return answer.usage("takes one destination");
  if (parsed.value("cluster", "corosync") != "corosync") return answer.usage("--cluster takes corosync");
  ReportRequest request;
  request.from = parsed.value("from");
  request.to = parsed.value("to");
  request.destination = parsed.operands.empty() ? parsed.value("dest") : parsed.operands.front();
  request.logs = parsed.values("logfile");
  request.patterns = parsed.values("sanitize");
  for (const std::string& nodes : parsed.values("nodes"))
    for (std::string& node : split(nodes)) request.nodes.push_back(std::move(node));
  request.user = parsed.value("user", request.user);
  if (parsed.has("rsh")) request.remote_shell = split(parsed.value("rsh"));
  if (request.remote_shell.empty()) return answer.usage("--rsh needs a command");
  request.single_node = parsed.has("single-node") || parsed.has("sos-mode");
  request.directory = parsed.has("as-directory");
  Shell shell(context);
  return make_report(shell, request) ? 0 : 1;
}

}  // namespace systole::crm
