#include "cli/pacemaker/option_lists.h"

namespace systole::cli {
namespace {

// Clients check values by this type, so "string" is for all that takes more than they would allow.
const char* content_type(const cib::Option& option) {
  using enum cib::OptionType;
  if (option.type == kChoice) return "select";
  if (!option.words.empty()) return "string";
  if (option.type == kBoolean) return "boolean";
  if (option.type == kInteger || option.type == kCount || option.type == kScore) return "integer";
  return option.type == kDuration || option.type == kTimeout ? "time" : "string";
}

void add_descriptions(pugi::xml_node parent, std::string_view text) {
  for (const char* kind : {"longdesc", "shortdesc"}) {
    const pugi::xml_node description = add(parent, kind);
    set(description, "lang", "en");
    set_text(description, text);
  }
}

std::string option_text(const cib::Option& option, bool missing) {
  const std::string usual =
      option.default_value.empty() ? "no default" : fmt::format("default: \"{}\"", option.default_value);
  const std::string other =
      option.newer_name.empty() ? "" : fmt::format("    * Also named {}\n", option.newer_name);
  return fmt::format("\n  * {}: {}{}\n    * Possible values: {} ({})\n{}", option.name,
                     missing ? "Not implemented: " : "", option.description, option.expected(), usual, other);
}

pugi::xml_node add_parameter(pugi::xml_node parameters, const cib::Option& option) {
  const pugi::xml_node parameter = add(parameters, "parameter");
  set(parameter, "name", option.name);
  const bool missing = option.support == cib::OptionSupport::kNotImplemented;
  add_descriptions(parameter, fmt::format("{}{}", missing ? "Not implemented: " : "", option.description));
  const pugi::xml_node content = add(parameter, "content");
  set(content, "type", content_type(option));
  if (!option.default_value.empty()) set(content, "default", option.default_value);
  if (option.type == cib::OptionType::kChoice)
    for (const std::string_view word : option.word_list()) set(add(content, "option"), "value", word);
  return parameter;
}

}  // namespace

pugi::xml_node add_option_list(pugi::xml_node parent, std::string_view name, std::string_view description) {
  const pugi::xml_node agent = add(parent, "resource-agent");
  set(agent, "name", name);
  set(agent, "version", kPacemakerVersion);
  set_text(add(agent, "version"), "1.1");
  add_descriptions(agent, description);
  return add(agent, "parameters");
}

std::vector<pugi::xml_node> add_option(pugi::xml_node parameters, const cib::Option& option) {
  std::vector added{add_parameter(parameters, option)};
  if (option.newer_name.empty()) return added;
  const std::string description = fmt::format("Another name of {}, which it overrides", option.name);
  cib::Option newer = option;
  newer.name = option.newer_name;
  newer.description = description;
  newer.default_value = {};  // pcs would show the default beside a value that is set under the usual name.
  added.push_back(add_parameter(parameters, newer));
  return added;
}

int list_options(Answer& answer, cib::OptionScope scope, bool all) {
  const auto [name, title] = scope == cib::OptionScope::kCluster
                                 ? std::pair("cluster-options", "Cluster properties")
                             : scope == cib::OptionScope::kFencing
                                 ? std::pair("fence-attributes", "Parameters that every fencing device takes")
                                 : std::pair("primitive-meta", "Meta attributes of resources");
  const pugi::xml_node parameters = add_option_list(answer.root(), name, title);
  answer.text(fmt::format("{}\n", title));
  for (const cib::Option& option : cib::options_of(scope)) {
    const bool missing = option.support == cib::OptionSupport::kNotImplemented;
    if (all || !missing) answer.text(option_text(option, missing));
    for (const pugi::xml_node parameter : add_option(parameters, option)) {
      set(parameter, "advanced", missing ? 1 : 0);
      set(parameter, "generated", option.support == cib::OptionSupport::kSetByCluster ? 1 : 0);
    }
  }
  return answer.finish();
}

}  // namespace systole::cli
