#include "cib/document/options.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>

#include "places.h"

namespace systole::cib {
namespace {

constexpr std::pair<OptionScope, const char*> kOptionSections[] = {
    {OptionScope::kCluster, "Cluster properties"},     {OptionScope::kResource, "Resource meta attributes"},
    {OptionScope::kOperation, "Operation attributes"}, {OptionScope::kFencing, "Fencing device parameters"},
    {OptionScope::kNode, "Node attributes"},           {OptionScope::kAlert, "Alert meta attributes"}};

TEST(OptionTable, NamesAreUniqueAndDefaultsAreValid) {
  for (const auto& [scope, title] : kOptionSections) {
    std::set<std::string_view> seen;
    for (const Option& option : options_of(scope)) {
      for (const std::string_view name : option.names()) {
        if (name.empty()) continue;
        EXPECT_TRUE(seen.insert(name).second) << name;
        EXPECT_EQ(find_option(scope, name), &option) << name;
      }
      EXPECT_TRUE(option.accepts(option.default_value)) << option.name;
      EXPECT_TRUE(option.accepts(option.harmless_value)) << option.name;
      EXPECT_FALSE(option.description.empty()) << option.name;
    }
  }
}

std::string option_names_cell(const Option& option) {
  std::string cell = fmt::format("`{}`", option.name);
  for (const std::string_view alias : {option.newer_name, option.older_name})
    if (!alias.empty()) cell += fmt::format(", `{}`", alias);
  return cell;
}

std::string option_type_cell(const Option& option) {
  switch (option.type) {
    case OptionType::kBoolean:
      return "boolean";
    case OptionType::kScore:
      return "score";
    case OptionType::kDuration:
      return "duration";
    case OptionType::kTimeout:
      return "duration above 0";
    default:
      return option.expected();
  }
}

std::string option_section(OptionScope scope, const char* title) {
  std::string implemented, missing;
  for (const Option& option : options_of(scope)) {
    const std::string names = option_names_cell(option);
    if (option.support == OptionSupport::kNotImplemented) {
      missing += fmt::format("| {} | {} | {} |\n", names, option.description, option.harmless_value);
    } else {
      implemented += fmt::format(
          "| {} | {} | {} | {} |\n", names,
          option.support == OptionSupport::kSetByCluster ? "informational" : option_type_cell(option),
          option.default_value, option.description);
    }
  }
  if (!missing.empty())
    missing.insert(0,
                   "\nNot implemented:\n\n| Name and aliases | Instead | No warning for |\n|---|---|---|\n");
  return fmt::format("\n## {}\n\n| Name and aliases | Value | Default | Meaning |\n|---|---|---|---|\n{}{}",
                     title, implemented, missing);
}

TEST(OptionTable, TheReferencePageIsCurrent) {
  const std::string path = SYSTOLE_SOURCE_DIR "/docs/reference/options.md";
  std::ostringstream page;
  page << std::ifstream(path).rdbuf();
  const std::string marker = "<!-- Generated from cib/document/option_table.cc. -->\n";
  const std::size_t at = page.str().find(marker);
  ASSERT_NE(at, std::string::npos) << path;
  std::string wanted = page.str().substr(0, at) + marker;
  for (const auto& [scope, title] : kOptionSections) wanted += option_section(scope, title);
  if (std::getenv("SYSTOLE_UPDATE_DOCS") != nullptr) std::ofstream(path) << wanted;
  EXPECT_EQ(page.str(), wanted) << "Run this test with SYSTOLE_UPDATE_DOCS=1 to rewrite the page.";
}

}  // namespace
}  // namespace systole::cib
