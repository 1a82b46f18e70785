#include "agents/fence/protocol/description.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <pugixml.hpp>
#include <sstream>

namespace systole::fence {
namespace {

const char* content_type(ValueType type) {
  switch (type) {
    case ValueType::kBoolean:
      return "boolean";
    case ValueType::kInteger:
      return "integer";
    case ValueType::kSeconds:
      return "second";
    case ValueType::kSelect:
      return "select";
    default:
      return "string";
  }
}

std::string flag_usage(const Parameter& parameter) {
  std::string flag = "--" + parameter.name;
  std::ranges::replace(flag, '_', '-');
  if (parameter.type != ValueType::kBoolean) flag += fmt::format("=[{}]", content_type(parameter.type));
  return parameter.letter == 0 ? flag : fmt::format("-{}, {}", parameter.letter, flag);
}

pugi::xml_node add_parameter(pugi::xml_node list, const Parameter& parameter, const std::string& name) {
  auto node = list.append_child("parameter");
  node.append_attribute("name") = name.c_str();
  node.append_attribute("unique") = 0;
  node.append_attribute("required") = parameter.required ? 1 : 0;
  node.append_child("getopt").append_attribute("mixed") = flag_usage(parameter).c_str();
  auto content = node.append_child("content");
  content.append_attribute("type") = content_type(parameter.type);
  if (!parameter.standard.empty()) content.append_attribute("default") = parameter.standard.c_str();
  for (const std::string& choice : parameter.choices)
    content.append_child("option").append_attribute("value") = choice.c_str();
  auto text = node.append_child("shortdesc");
  text.append_attribute("lang") = "en";
  text.text() = (name == parameter.name ? parameter.text : "Old name of " + parameter.name).c_str();
  return node;
}

}  // namespace

std::string metadata_xml(const Description& description) {
  pugi::xml_document document;
  auto root = document.append_child("resource-agent");
  root.append_attribute("name") = description.type.c_str();
  root.append_attribute("shortdesc") = description.summary.c_str();
  root.append_child("longdesc").text() = description.text.c_str();
  auto list = root.append_child("parameters");
  for (const Parameter& parameter : description.parameters) {
    auto node = add_parameter(list, parameter, parameter.name);
    if (parameter.old_name.empty()) continue;
    node.append_attribute("obsoletes") = parameter.old_name.c_str();
    add_parameter(list, parameter, parameter.old_name).append_attribute("deprecated") = 1;
  }
  auto actions = root.append_child("actions");
  for (const std::string& name : description.actions) {
    auto action = actions.append_child("action");
    action.append_attribute("name") = name.c_str();
    if (name == "on") action.append_attribute("automatic") = 0;
  }
  std::ostringstream out;
  document.save(out, "  ");
  return out.str();
}

std::string help_text(const Description& description) {
  std::string text = fmt::format(
      "Usage: systole-fence-{} [OPTION...]\n\n{}\n\n"
      "Without options it reads lines of NAME=VALUE from standard input. Prefer that for passwords.\n"
      "Actions: {}\nExit status: 0 success, or the power is on; 2 the power is off (status); 1 failure.\n\n",
      description.type, description.text, fmt::join(description.actions, ", "));
  for (const Parameter& parameter : description.parameters) {
    text += fmt::format("  {}\n      {}", flag_usage(parameter), parameter.text);
    if (!parameter.choices.empty()) text += fmt::format(" [{}]", fmt::join(parameter.choices, "|"));
    if (!parameter.standard.empty()) text += fmt::format(" (default: {})", parameter.standard);
    text += '\n';
  }
  return text;
}

}  // namespace systole::fence
