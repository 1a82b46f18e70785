#include "admin/findings/host/lock_manager.h"

#include <fmt/ranges.h>

#include <filesystem>
#include <map>

#include "admin/findings/config/configuration.h"
#include "admin/session/host.h"
#include "admin/session/session.h"
#include "base/text.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

using Words = std::vector<std::string>;

constexpr const char* kStonith = "dlm_stonith";
constexpr std::string_view kNul("\0", 1);

// The value of an option that is given in dlm.conf, or on the command line, which wins.
std::string dlm_option(const Words& arguments, const std::string& conf, const std::string& name,
                       std::string value) {
  for (const std::string& line : split(conf, "\n"))
    if (const Words words = split(line, " \t="); words.size() > 1 && words[0] == name) value = words[1];
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (word.starts_with("--" + name + "=")) value = word.substr(name.size() + 3);
    if (word == "--" + name && i + 1 < arguments.size()) value = arguments[i + 1];
  }
  return value;
}

Result<std::string> ask_dlm_tool(const char* command) {
  const auto end = run_isolated({"/usr/sbin/dlm_tool", command}, {}, "", Seconds(10));
  if (!end) return fail(end.error());
  if (end->code != 0) return fail(Errc::kIo, "dlm_tool {} exited with {}", command, end->code);
  return end->output;
}

// By what they wait for: "fencing", "quorum", "messages" or "ringid".
std::map<std::string, Words> waiting_lockspaces(const std::string& listing) {
  std::map<std::string, Words> waiting;
  std::string name;
  for (const std::string& line : split(listing, "\n")) {
    const Words words = split(line, " \t");
    if (words.size() > 1 && words[0] == "name") name = printable(words[1]);
    if (words.size() > 3 && words[0] == "new" && words[1] == "status" && words[2] == "wait")
      waiting[printable(words[3])].push_back(name);
  }
  return waiting;
}

Words awaited_nodes(const std::string& status, const ClusterInfo& info) {
  Words names;
  for (const std::string& line : split(status, "\n")) {
    const Words words = split(line, " \t");
    const auto id =
        words.size() > 1 && words[0] == "fence" ? number_from<std::uint32_t>(words[1]) : std::nullopt;
    if (!id) continue;
    const ClusterInfo::Node* node = info.find(*id);
    names.push_back(node != nullptr ? printable(node->name) : fmt::format("node {}", *id));
  }
  return names;
}

}  // namespace

Words stonith_places(const std::string& arguments, const std::string& environment, const std::string& conf) {
  const Words words = split(arguments, kNul);
  const std::string program = dlm_option(words, conf, "fence_all", kStonith);
  if (!dlm_option(words, conf, "device", "").empty() || std::filesystem::path(program).filename() != kStonith)
    return {};
  if (program != kStonith) return {program};
  Words places{"/bin", "/usr/bin"};  // Without a PATH; see execvp(3).
  for (const std::string& variable : split(environment, kNul))
    if (variable.starts_with("PATH=")) places = split(variable.substr(variable.find('=') + 1), ":");
  for (std::string& place : places) place += "/" + program;
  return places;
}

std::optional<LockManager> read_lock_manager() {
  const Words pid = split(read_file("/run/dlm_controld/dlm_controld.pid").value_or(""), "\n");
  if (pid.empty() || !number_from<std::uint32_t>(pid[0])) return {};
  const std::string process = "/proc/" + pid[0];
  const auto environment = read_file(process + "/environ");
  if (!environment || read_file(process + "/comm").value_or("") != "dlm_controld\n") return {};
  LockManager manager{ask_dlm_tool("ls"), ask_dlm_tool("status"), ask_dlm_tool("dump_config")};
  const Words places = stonith_places(read_file(process + "/cmdline").value_or(""), *environment,
                                      read_file("/etc/dlm/dlm.conf").value_or(""));
  const auto found = std::ranges::find_if(places, is_executable);
  if (found == places.end())
    manager.foreign_stonith = places.empty() ? "" : kStonith;
  else if (std::filesystem::path(resolved_path(*found)).filename() != "systole")
    manager.foreign_stonith = *found;
  return manager;
}

Findings lock_policy_findings(const cib::Document& document) {
  const std::string policy = property(document, "no-quorum-policy", "stop");
  if ((policy != "stop" && policy != "demote") || lock_manager_users(document).empty()) return {};
  return {
      {.grade = Finding::Grade::kNote,
       .area = "dlm",
       .text = fmt::format("with no-quorum-policy={}, a node without quorum tries to stop what uses DLM, and "
                           "fails because its locks are blocked",
                           policy),
       .remedy = "crm configure property no-quorum-policy=freeze",
       .own_scope = Finding::Scope::kCluster}};
}

Findings lock_fencing_findings(const LockManager& manager) {
  Findings findings;
  for (const auto& [name, harm] :
       {std::pair("enable_fencing", "it gives away a lost node's locks while that node may still write"),
        std::pair("repeat_failed_fencing", "after one failed fencing, all locks would wait for ever")}) {
    if (dlm_option({}, manager.settings.value_or(""), name, "1") != "0") continue;
    findings.push_back({Finding::Grade::kWrong, "dlm",
                        fmt::format("dlm_controld on this node has {}=0: {}", name, harm),
                        "remove that from dlm.conf or from its arguments, and restart it",
                        Finding::Kind::kLockManager, name});
  }
  if (manager.foreign_stonith.empty()) return findings;
  const auto ours = std::filesystem::path(own_program()).replace_filename(kStonith);
  findings.push_back(
      {Finding::Grade::kWrong, "dlm",
       fmt::format("dlm_controld on this node would run {}, which is not Systole's: after the loss of a "
                   "node, all locks would wait for ever",
                   printable(manager.foreign_stonith)),
       fmt::format("on all nodes: ln -s {} /usr/local/sbin/; and name no other path in dlm.conf",
                   ours.string()),
       Finding::Kind::kLockManager, kStonith});
  return findings;
}

Findings lock_manager_findings(const LockManager& manager, const ClusterInfo& info) {
  Findings findings = lock_fencing_findings(manager);
  const auto add = [&](Finding::Grade grade, std::string text, std::string remedy) {
    findings.push_back({grade, "dlm", std::move(text), std::move(remedy)});
  };
  const auto wrong = [&](const char* object, std::string text, std::string remedy) {
    findings.push_back({Finding::Grade::kWrong, "dlm", std::move(text), std::move(remedy),
                        Finding::Kind::kLockManager, object});
  };
  if (const auto& answer = manager.lockspaces ? manager.settings : manager.lockspaces; !answer)
    wrong("dlm_controld", "dlm_controld does not answer: " + printable(answer.error().message),
          "see its messages in the system log");
  for (const auto& [cause, names] : waiting_lockspaces(manager.lockspaces.value_or(""))) {
    const std::string blocked = fmt::format("all locks in {} are blocked", fmt::join(names, ", "));
    const Words nodes = awaited_nodes(manager.status.value_or(""), info);
    if (cause == "fencing")
      wrong("fencing",
            fmt::format("{}: DLM waits for the fencing of {}", blocked,
                        nodes.empty() ? "a node" : fmt::format("{}", fmt::join(nodes, ", "))),
            "see stonith_admin --history '*'; if you have switched the node off: crm cluster start-without "
            "NODE");
    else if (cause == "quorum")
      wrong("quorum", blocked + ": DLM waits for quorum", "bring the missing nodes back");
    else
      add(Finding::Grade::kNote, blocked + " while their members change", "if that lasts, see: dlm_tool ls");
  }
  if (findings.empty()) add(Finding::Grade::kGood, "no lockspace on this node is waiting", "");
  return findings;
}

}  // namespace systole::cli
