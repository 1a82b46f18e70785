#include "cli/crm/takeover/removed_files.h"

#include <filesystem>
#include <map>

#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "base/os/asio_runtime.h"
#include "base/text.h"
#include "cib/fencing/registry.h"
#include "cib/reading/resources.h"
#include "lrmd/systemd/unit_files.h"

namespace systole::crm::takeover {
namespace {

struct PackagedFile {
  bool kept = false;
  std::string package;
};

// The file itself may be a link, and must keep its name. Its folder may be /lib or /usr/lib.
std::string in_real_folder(const std::filesystem::path& file) {
  const std::string folder = cli::resolved_path(file.parent_path());
  return folder.empty() ? file : folder / file.filename();
}

std::map<std::string, PackagedFile> packaged_files(const std::string& report) {
  std::map<std::string, PackagedFile> files;
  for (const std::string& line : split(report, "\n")) {
    if (const auto words = split(line); words.size() == 3)
      files.emplace(in_real_folder(words[2]), PackagedFile{words[0] == "keeps", words[1]});
  }
  return files;
}

// Empty if it is not installed, or one of ours would take its place.
std::string irreplaceable_agent(const cib::Document& document, pugi::xml_node primitive, const Paths& paths) {
  const std::string provider = cib::agent_part(document, primitive, "provider");
  const std::string type = cib::agent_part(document, primitive, "type");
  const std::string agent_class =
      cli::local_class(paths, cib::agent_part(document, primitive, "class"), type);
  if (agent_class == "systemd")
    return lrmd::find_unit_file(lrmd::unit_name(type), *posix_files()).value_or("");
  Paths only_ours = paths;
  only_ours.ocf_root = "/nonexistent";
  if (agent_class == "ocf" && cli::local_agent_program(only_ours, agent_class, provider, type)) return {};
  // The fencer has this one built in.
  if (agent_class == "stonith" && type == cib::fencing::kWatchdogAgent) return {};
  return cli::local_agent_program(paths, agent_class, provider, type).value_or("");
}

std::string described(const UsedFile& file) {
  if (file.as == UsedFile::As::kParameter)
    return fmt::format("the file in a parameter of {}, {}", file.user, file.path);
  return fmt::format("the agent of {}{}, {}", file.as == UsedFile::As::kAlertAgent ? "alert " : "", file.user,
                     file.path);
}

}  // namespace

std::vector<UsedFile> used_files(const cib::Document& document, const Paths& paths) {
  using enum UsedFile::As;
  std::vector<UsedFile> used;
  const pugi::xml_node configuration = document.section("configuration");
  for (const pugi::xml_node alert : configuration.child("alerts").children("alert"))
    used.push_back({kAlertAgent, alert.attribute("id").value(), alert.attribute("path").value()});
  for (const auto& found : configuration.select_nodes("resources//primitive")) {
    if (std::string agent = irreplaceable_agent(document, found.node(), paths); !agent.empty())
      used.push_back({kAgent, found.node().attribute("id").value(), std::move(agent)});
  }
  for (const auto& found : configuration.select_nodes(".//instance_attributes/nvpair")) {
    for (const std::string& word : split(found.node().attribute("value").value(), " \t\n=\"'"))
      if (word.starts_with('/'))
        used.push_back({kParameter, found.parent().parent().attribute("id").value(), word});
  }
  return used;
}

void check_removed_files(const std::vector<UsedFile>& used, const Result<std::string>& report,
                         Conversion& conversion) {
  if (used.empty()) return;
  if (!report)
    return conversion.warnings.push_back("Files that go with Pacemaker's packages were not checked: " +
                                         report.error().message);
  const auto packaged = packaged_files(*report);
  for (const UsedFile& file : used) {
    const auto found = packaged.find(in_real_folder(file.path));
    if (found == packaged.end()) continue;
    const std::string& package = found->second.package;
    if (found->second.kept && file.as != UsedFile::As::kAgent)
      conversion.notes.push_back(
          fmt::format("Kept when the package {} is removed: {}", package, described(file)));
    else if (found->second.kept)
      conversion.warnings.push_back(
          fmt::format("Missing for a moment when the package {} is removed: {}. Install systole-compat or "
                      "systole-pacemaker "
                      "in maintenance mode",
                      package, described(file)));
    else  // A resource without its agent fails to stop, and that gets its node fenced.
      (file.as == UsedFile::As::kAgent ? conversion.errors : conversion.warnings)
          .push_back(fmt::format("Lost when the package {} is removed: {}. Before that, "
                                 "change {} so that it does without that file",
                                 package, described(file), file.user));
  }
}

}  // namespace systole::crm::takeover
