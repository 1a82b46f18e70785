#include "cli/agent/description.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <pugixml.hpp>

#include "base/text.h"
#include "cli/agent/metadata_schema.h"
#include "cli/tool/options.h"

namespace systole::cli::agent {
namespace {

using Faults = std::vector<std::string>;

void report_faults(const Report& report, Verdict::Result severity, const char* check, const Faults& faults) {
  report({faults.empty() ? Verdict::Result::kPassed : severity, check,
          fmt::format("{}", fmt::join(faults, "; "))});
}

bool has_text(pugi::xml_node element) {
  return std::string_view(element.text().get()).find_first_not_of(" \t\r\n") != std::string_view::npos;
}

bool is_variable_name(std::string_view name) {
  return !name.empty() &&
         std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

Faults read_parameters(pugi::xml_node root, Description& description) {
  Faults faults;
  for (const pugi::xml_node parameter : root.child("parameters").children("parameter")) {
    const std::string name = parameter.attribute("name").value();
    const pugi::xml_node content = parameter.child("content");
    const std::string_view type = content.attribute("type").value();
    if (name.empty()) faults.emplace_back("a parameter has no name");
    if (std::ranges::count(description.parameters, name) > 0)
      faults.push_back(fmt::format("{} is listed twice", name));
    if (type != "string" && type != "integer" && type != "boolean" && type != "select")
      faults.push_back(
          fmt::format("{} has the content type '{}', not string, integer, boolean or select", name, type));
    description.parameters.push_back(name);
    description.defaults[name] = content.attribute("default").value();
    if (parameter.attribute("required").as_bool() && *content.attribute("default").value() == 0)
      description.required.push_back(name);
  }
  return faults;
}

Faults read_actions(pugi::xml_node root, Description& description) {
  Faults faults;
  for (const pugi::xml_node action : root.child("actions").children("action")) {
    const std::string name = action.attribute("name").value();
    auto timeout = parse_interval(action.attribute("timeout").value());
    if (!timeout || timeout->count() <= 0) {
      faults.push_back(fmt::format("{} has no valid timeout (example: 20s)", name));
      timeout = kDefaultTimeout;
    }
    description.timeouts[name] = std::max(description.timeouts[name], *timeout);
    if (const auto interval = action.attribute("interval");
        name == "monitor" && interval && !parse_interval(interval.value()))
      faults.emplace_back("monitor has no valid interval (example: 10s)");
  }
  for (const char* name : {"start", "stop", "monitor", "meta-data"})
    if (!description.offers(name)) faults.push_back(fmt::format("{} is not listed", name));
  for (const auto& [one, other] : {std::pair("promote", "demote"), std::pair("migrate_to", "migrate_from")})
    if (description.offers(one) != description.offers(other))
      faults.push_back(fmt::format("{} and {} must be listed together", one, other));
  return faults;
}

Faults doubts_about(pugi::xml_node root, const std::string& file_name, const Description& description) {
  Faults faults;
  if (const std::string_view name = root.attribute("name").value(); name != file_name)
    faults.push_back(fmt::format("the agent calls itself '{}', and its file is {}", name, file_name));
  if (!has_text(root.child("version"))) faults.emplace_back("<version> does not name the OCF version (1.1)");
  if (!has_text(root.child("longdesc")) && !has_text(root.child("shortdesc")))
    faults.emplace_back("the agent has no description");
  if (description.offers("monitor") && !root.select_node("actions/action[@name='monitor' and @interval]"))
    faults.emplace_back("no monitor advises an interval (example: 10s)");
  for (const pugi::xml_node parameter : root.child("parameters").children("parameter")) {
    const char* name = parameter.attribute("name").value();
    if (!has_text(parameter.child("longdesc")) && !has_text(parameter.child("shortdesc")))
      faults.push_back(fmt::format("{} has no description", name));
    if (!is_variable_name(name))
      faults.push_back(fmt::format("a shell cannot read the variable OCF_RESKEY_{}", name));
    if (parameter.attribute("reloadable").as_bool() && !description.offers("reload-agent"))
      faults.push_back(fmt::format("{} is reloadable, but reload-agent is not listed", name));
  }
  return faults;
}

}  // namespace

std::optional<Description> check_metadata(std::string_view xml, const std::string& file_name,
                                          const Report& report) {
  const auto document = parse_strictly(xml);
  const pugi::xml_node root = document ? document->child("resource-agent") : pugi::xml_node();
  Faults syntax;
  if (!document) {
    syntax.push_back(document.error().message);
  } else if (!root) {
    syntax.emplace_back("the root element is not <resource-agent>");
  }
  report_faults(report, Verdict::Result::kFailed, "the metadata is well-formed XML", syntax);
  if (!syntax.empty()) return std::nullopt;

  // The schema of OCF 1.0 allowed less than nearly every agent uses, so that of 1.1 judges those too.
  const bool claims_it = trimmed(root.child("version").text().get()) == "1.1";
  report_faults(report, claims_it ? Verdict::Result::kFailed : Verdict::Result::kWarning,
                "the metadata follows the schema of OCF 1.1", schema_faults(root));

  Description description;
  report_faults(report, Verdict::Result::kFailed, "the parameters are declared correctly",
                read_parameters(root, description));
  report_faults(report, Verdict::Result::kFailed, "the actions are declared correctly",
                read_actions(root, description));
  report_faults(report, Verdict::Result::kWarning, "names and descriptions are complete",
                doubts_about(root, file_name, description));
  return description;
}

}  // namespace systole::cli::agent
