#include "cli/crm/properties.h"

#include <fmt/format.h>

namespace systole::crm {

std::vector<std::string> option_names(cib::OptionScope scope, std::string_view suffix) {
  std::vector<std::string> names;
  for (const cib::Option& option : cib::options_of(scope))
    if (option.support == cib::OptionSupport::kImplemented)
      names.push_back(fmt::format("{}{}", option.name, suffix));
  return names;
}

std::string option_list(cib::OptionScope scope) {
  std::string text = "\nNames and defaults (`help NAME` describes one):\n";
  for (const cib::Option& option : cib::options_of(scope)) {
    if (option.support != cib::OptionSupport::kImplemented) continue;
    text += option.default_value.empty() ? fmt::format("  {}\n", option.name)
                                         : fmt::format("  {:<28}{}\n", option.name, option.default_value);
  }
  return text;
}

std::string option_help(cib::OptionScope scope, std::string_view name) {
  const cib::Option* option = cib::find_option(scope, name);
  if (option == nullptr) return "";
  std::string text = fmt::format("{} ({})\n\n", option->name, cib::scope_noun(scope));
  if (option->support == cib::OptionSupport::kNotImplemented)
    return text + fmt::format("Not implemented: {}.\n", option->description);
  text += fmt::format("{}.\nValue: {}\n", option->description, option->expected());
  if (!option->default_value.empty()) text += fmt::format("Default: {}\n", option->default_value);
  for (const auto alias : {option->newer_name, option->older_name})
    if (!alias.empty()) text += fmt::format("Also: {}\n", alias);
  return text;
}

std::string option_help(std::string_view name) {
  using enum cib::OptionScope;
  std::string text;
  for (const auto scope : {kCluster, kResource, kOperation, kFencing, kNode})
    if (const std::string one = option_help(scope, name); !one.empty())
      text += (text.empty() ? "" : "\n") + one;
  return text;
}

}  // namespace systole::crm
