#include "admin/session/calling_agent.h"

#include <algorithm>
#include <ranges>
#include "admin/session/host.h"
#include "base/text.h"
#include "cib/document/author.h"
#include "cib/reading/resources.h"

namespace systole::cli {
namespace {

std::string value_after(std::string_view text, std::string_view separator, std::string_view prefix) {
  for (const std::string_view item : split<std::string_view>(text, separator))
    if (item.starts_with(prefix)) return std::string(item.substr(prefix.size()));
  return {};
}

std::optional<std::string> agent_in(std::string_view environment) {
  const auto variable = [&](const char* prefix) { return value_after(environment, {"\0", 1}, prefix); };
  if (const std::string instance = variable("OCF_RESOURCE_INSTANCE="); !instance.empty())
    return cib::configured_id(instance);
  if (!variable("CRM_alert_kind=").empty()) return cib::kAlertAgent;
  if (!variable("DRBD_RESOURCE=").empty()) return cib::kDrbdHandler;
  return std::nullopt;
}

}  // namespace

std::optional<std::string> agent_behind(const std::string& proc) {
  constexpr int kMostAncestors = 100;
  const auto file = [&](const std::string& process, const char* name) {
    return read_file(fmt::format("{}/{}/{}", proc, process, name)).value_or("");
  };
  const std::string login = file("self", "sessionid");
  std::string process = "self";
  for (int i = 0; i < kMostAncestors && !process.empty() && process != "0"; ++i) {
    // Somebody has logged in on the way, perhaps through an sshd that the cluster runs.
    if (file(process, "sessionid") != login) return std::nullopt;
    if (auto agent = agent_in(file(process, "environ"))) return agent;
    // Only root can read its environment. It adopts the daemons that agents start.
    const std::string status = file(process, "status");
    if (value_after(status, "\n", "Name:\t") == "systole-execd") return cib::kUnknownAgent;
    process = value_after(status, "\n", "PPid:\t");
  }
  // Such a daemon stays in the unit when Systole restarts.
  if (file("self", "cgroup").find("/systole.service\n") != std::string::npos) return cib::kUnknownAgent;
  return std::nullopt;
}

std::optional<std::string> calling_agent() { return agent_behind("/proc"); }

std::optional<std::vector<std::string>> calling_crmsh(const std::string& proc) {
  constexpr int kMostAncestors = 3;  // A shell, and sudo for crmsh's option `user`.
  std::string process = "self";
  for (int i = 0; i < kMostAncestors; ++i) {
    process =
        value_after(read_file(fmt::format("{}/{}/status", proc, process)).value_or(""), "\n", "PPid:\t");
    auto words = split(read_file(fmt::format("{}/{}/cmdline", proc, process)).value_or(""), {"\0", 1});
    const auto script = std::ranges::find_if(words | std::views::drop(1),
                                             [](const std::string& word) { return !word.starts_with('-'); });
    if (script != words.end() && words.front().contains("python") &&
        (*script == "crm" || script->ends_with("/crm")))
      return words;
  }
  return std::nullopt;
}

}  // namespace systole::cli
