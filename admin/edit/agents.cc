#include "admin/edit/agents.h"

#include <algorithm>

#include "admin/language/attributes.h"
#include "admin/language/words.h"
#include "admin/language/xml.h"
#include "base/advised_timeouts.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cib/document/options.h"
#include "cib/document/values.h"
#include "cib/fencing/action_parameter.h"

namespace systole::crm {
namespace {

using std::string_view;

std::string squeeze(string_view text) {
  std::string result;
  bool gap = false;
  for (const char c : text) {
    const bool blank = c == ' ' || c == '\t' || c == '\n' || c == '\r';
    if (!blank && gap && !result.empty()) result += ' ';
    gap = blank;
    if (!blank && (static_cast<unsigned char>(c) >= 0x20)) result += c;
  }
  return result;
}

// Paragraphs kept, lines within them joined; control signs dropped: it goes to a terminal.
std::string paragraphs(string_view text, string_view indent) {
  std::string result, paragraph;
  const auto flush = [&] {
    const std::string one = squeeze(paragraph);
    paragraph.clear();
    if (one.empty()) return;
    std::string line(indent);
    for (const std::string& word : split(one, " ")) {
      if (line.size() + word.size() > 78 && line.size() > indent.size()) {
        result += line + '\n';
        line = indent;
      }
      if (line.size() > indent.size()) line += ' ';
      line += word;
    }
    result += line + '\n';
  };
  while (!text.empty()) {
    const auto line = take_until(text, '\n');
    if (squeeze(line).empty()) flush();
    paragraph += ' ';
    paragraph += line;
  }
  flush();
  return result;
}

// English where there are several languages, else the first.
std::string description(pugi::xml_node node, const char* element) {
  pugi::xml_node best = node.child(element);
  for (const auto child : node.children(element))
    if (attr(child, "lang").starts_with("en")) best = child;
  return best.text().get();
}

AgentParameter parse_parameter(pugi::xml_node node) {
  AgentParameter parameter;
  const auto content = node.child("content");
  parameter.name = attr(node, "name");
  parameter.required = cib::is_true(attr(node, "required"));
  parameter.unique = cib::is_true(attr(node, "unique")) || node.attribute("unique-group");
  if (parameter.unique)
    parameter.unique_group = node.attribute("unique-group").as_string(parameter.name.c_str());
  parameter.deprecated = cib::is_true(attr(node, "deprecated")) || node.child("deprecated");
  parameter.type = attr(content, "type");
  parameter.default_value = attr(content, "default");
  parameter.has_default = !parameter.default_value.empty();  // Many agents write default="" for none.
  parameter.is_private = node.attribute("private").as_bool();
  parameter.obsoletes = attr(node, "obsoletes");
  parameter.shortdesc = squeeze(description(node, "shortdesc"));
  parameter.longdesc = description(node, "longdesc");
  for (const auto option : content.children("option")) parameter.options.emplace_back(attr(option, "value"));
  return parameter;
}

// Parameters that every agent of a class takes although its metadata does not say so.
bool always_known(const Agent& agent, string_view name) {
  if (name.starts_with("CRM_meta") || name == "trace_ra" || name == "trace_file" || name == "trace_dir" ||
      name == "OCF_CHECK_LEVEL" || name == "crm_feature_set")
    return true;
  if (agent.agent_class != "stonith") return false;
  return name.starts_with("pcmk_") || name == "priority" || name == "stonith-timeout" || name == "provides" ||
         name == "hostlist" || name == "action" || name == "port" || name == "plug" || name == "nodename" ||
         name == "nodeid";
}

// What the cluster itself reads.
void add_options(Agent& agent, cib::OptionScope scope) {
  for (const cib::Option& option : cib::options_of(scope)) {
    if (option.support != cib::OptionSupport::kImplemented || agent.parameter(option.name) != nullptr)
      continue;
    using enum cib::OptionType;
    const auto type = option.type;
    AgentParameter parameter;
    parameter.name = option.name;
    parameter.type = type == kDuration || type == kTimeout || type == kDelays ? "time"
                     : type == kInteger || type == kCount || type == kScore   ? "integer"
                     : type == kBoolean                                       ? "boolean"
                                                                              : "string";
    parameter.default_value = option.default_value;
    parameter.has_default = !option.default_value.empty();
    parameter.shortdesc = option.description;
    if (type == kChoice) parameter.longdesc = fmt::format("Allowed: {}", fmt::join(option.word_list(), ", "));
    agent.parameters.push_back(std::move(parameter));
  }
}

std::string unknown_parameter(string_view id, string_view name, const Agent& agent) {
  Words names;
  for (const auto& parameter : agent.parameters)
    if (!parameter.deprecated) names.push_back(parameter.name);
  constexpr std::size_t kLongestList = 30;  // A longer one would hide the suggestion.
  const std::string suggestion = cib::did_you_mean(name, names);
  if (names.size() > kLongestList)
    return fmt::format("{}: parameter {} does not exist (`crm ra info {}` lists them){}", id, name,
                       agent.name(), suggestion);
  return fmt::format("{}: parameter {} does not exist ({} has: {}){}", id, name, agent.name(),
                     names.empty() ? std::string("none") : join(names, ", "), suggestion);
}

// A resource has the parameters of its group and clone too.
void add_inherited(pugi::xml_node resource, std::set<string_view>& given) {
  for (auto parent = resource.parent(); parent; parent = parent.parent())
    for (const auto set : parent.children("instance_attributes"))
      for (const auto pair : set.children("nvpair"))
        if (!attr(pair, "name").empty()) given.insert(attr(pair, "name"));
}

// What the cluster fills in itself.
bool filled_in(const Agent& agent, string_view name) {
  return agent.agent_class == "stonith" &&
         (name == "action" || name == "port" || name == "plug" || name == "nodename");
}

void check_timeout(pugi::xml_node resource, string_view op_name, string_view given, string_view advised,
                   bool is_default, Checked& checked) {
  const std::string usual = fmt::format(
      "{}s", (AdvisedTimeouts::covers(op_name) ? kLongestAdvisedTimeout : kDefaultActionTimeout).count());
  if (given == kAdviceApplies) given = usual;
  const auto have = parse_interval(given), want = parse_interval(advised);
  if (have < 0 || want < 0 || have >= want) return;
  checked.warnings.push_back(fmt::format("{}: {} times out after {}{}, but its agent asks for at least {}",
                                         attr(resource, "id"), op_name, given,
                                         is_default ? " by default" : "", advised));
}

// The cluster runs a recurring operation whatever its name, and recovers the resource each time it fails.
// Many agents implement the standard actions without announcing them.
void report_unannounced(pugi::xml_node resource, pugi::xml_node op, const Agent& agent, Checked& checked) {
  static constexpr string_view kStandard[] = {"start",        "stop",       "monitor",      "status",
                                              "promote",      "demote",     "notify",       "reload",
                                              "reload-agent", "migrate_to", "migrate_from", "validate-all"};
  const auto name = attr(op, "name");
  const bool would_fail = parse_interval(attr(op, "interval")) > 0 &&
                          cib::is_true(op.attribute("enabled").as_string("true")) &&
                          std::ranges::find(kStandard, name) == std::end(kStandard);
  Words names;
  for (const auto& action : agent.actions) names.push_back(action.name);
  (would_fail ? checked.errors : checked.warnings)
      .push_back(fmt::format("{}: operation {} is not among those that {} announces{}{}",
                             attr(resource, "id"), name, agent.name(),
                             would_fail ? ", and would fail each time it runs" : "",
                             cib::did_you_mean(name, names)));
}

// The operations that a resource has from its template, or shares with another resource.
std::vector<pugi::xml_node> borrowed_operations(pugi::xml_node resource) {
  auto section = resource;
  while (section && name_of(section) != "resources") section = section.parent();
  const auto operations_of = [&](pugi::xml_node owner) {
    const auto shared = attr(owner.child("operations"), "id-ref");
    if (shared.empty()) return elements(owner.child("operations"));
    return elements(section.find_node([&](pugi::xml_node node) { return attr(node, "id") == shared; }));
  };
  std::vector<pugi::xml_node> borrowed;
  if (resource.child("operations").attribute("id-ref")) borrowed = operations_of(resource);
  if (const auto model = resource.attribute("template"))
    for (const auto op : operations_of(section.find_child_by_attribute("template", "id", model.value())))
      borrowed.push_back(op);
  return borrowed;
}

// Empty: the default applies.
string_view own_timeout(pugi::xml_node op) {
  if (op.attribute("timeout")) return attr(op, "timeout");
  for (const auto set : op.children("meta_attributes"))
    if (const auto pair = find_nvpair(set, "timeout")) return attr(pair, "value");
  return {};
}

// Whether the cluster runs this action of the resource even if no operation of that name is defined.
bool is_run_unasked(string_view action, pugi::xml_node resource) {
  if (action == "start" || action == "stop") return true;
  const auto asks_for = [&](const char* option) {
    for (auto owner = resource; owner.attribute("id"); owner = owner.parent())
      for (const auto set : owner.children("meta_attributes"))
        if (cib::is_true(attr(find_nvpair(set, option), "value"))) return true;
    return false;
  };
  if (action == "migrate_to" || action == "migrate_from") return asks_for("allow-migrate");
  // A monitor for a role shows that a promotable clone is to come.
  const bool has_roles =
      !resource.select_node("ancestor::master | operations/op[@role='Promoted' or @role='Master']")
           .node()
           .empty();
  if (action == "notify")
    return asks_for("notify") || (has_roles && name_of(resource.parent()) == "resources");
  return (action == "promote" || action == "demote") && (has_roles || asks_for("promotable"));
}

void check_operations(pugi::xml_node resource, const Agent& agent, string_view default_timeout,
                      Checked& checked) {
  std::set<string_view> configured;
  std::set<std::pair<string_view, std::int64_t>> recurring;
  std::set<std::pair<string_view, string_view>> single;  // Name and role.
  for (const auto op : elements(resource.child("operations"))) {
    const auto name = attr(op, "name");
    configured.insert(name);
    const auto interval = parse_interval(attr(op, "interval"));
    if (interval == 0 && !single.emplace(name, attr(op, "role")).second)
      checked.warnings.push_back(
          fmt::format("{}: operation {} is defined twice, and only one counts", attr(resource, "id"), name));
    if (interval > 0 && !recurring.emplace(name, interval).second)
      checked.warnings.push_back(fmt::format("{}: two {} operations have the interval {}; each needs its own",
                                             attr(resource, "id"), name, attr(op, "interval")));
    const AgentAction* advised = nullptr;
    bool known = false;
    for (const auto& action : agent.actions) {
      if (action.name != name) continue;
      known = true;
      // Of several monitors the one for the same role, else the first.
      if (advised == nullptr || (equal_ignoring_case(action.attribute("role"), attr(op, "role")) &&
                                 leading_number<int>(action.attribute("depth")) == 0))
        advised = &action;
    }
    if (!known && !agent.actions.empty()) report_unannounced(resource, op, agent, checked);
    if (advised == nullptr) continue;
    const auto own = own_timeout(op);
    check_timeout(resource, name, own.empty() ? default_timeout : own, advised->attribute("timeout"),
                  own.empty(), checked);
  }
  // These are checked with the object that defines them.
  for (const auto op : borrowed_operations(resource)) configured.insert(attr(op, "name"));
  for (const auto& action : agent.actions)
    if (is_run_unasked(action.name, resource) && !configured.contains(action.name))
      check_timeout(resource, action.name, default_timeout, action.attribute("timeout"), true, checked);
}

}  // namespace

string_view AgentAction::attribute(string_view key) const {
  for (const auto& [name_, value] : attributes)
    if (name_ == key) return value;
  return {};
}

SecretNames Agent::private_parameters() const {
  SecretNames names;
  for (const AgentParameter& each : parameters)
    if (each.is_private) names.insert(each.name);
  return names;
}

const AgentParameter* Agent::parameter(string_view wanted) const {
  const auto it =
      std::find_if(parameters.begin(), parameters.end(), [&](const auto& p) { return p.name == wanted; });
  return it == parameters.end() ? nullptr : &*it;
}

std::string Agent::name() const {
  return provider.empty() ? fmt::format("{}:{}", agent_class, type)
                          : fmt::format("{}:{}:{}", agent_class, provider, type);
}

std::int64_t parse_interval(string_view text) {
  return cib::parse_duration(text).value_or(Milliseconds(-1)).count();
}

Result<Agent> parse_metadata(string_view xml, string_view agent_class, string_view provider,
                             string_view type) {
  Agent agent{std::string(agent_class), std::string(provider), std::string(type), {}, {}, {}, {}};
  pugi::xml_document document;
  const auto loaded = document.load_buffer(xml.data(), xml.size());
  const auto root = document.child("resource-agent");
  if (!loaded || !root)
    return fail(Errc::kParse, "{}: the agent's metadata is invalid: {}", agent.name(),
                loaded ? "no <resource-agent>" : loaded.description());
  agent.shortdesc = squeeze(description(root, "shortdesc"));
  if (agent.shortdesc.empty()) agent.shortdesc = squeeze(attr(root, "shortdesc"));
  agent.longdesc = description(root, "longdesc");
  for (const auto node : root.child("parameters").children("parameter"))
    agent.parameters.push_back(parse_parameter(node));
  if (agent_class == "stonith") add_options(agent, cib::OptionScope::kFencing);
  for (const auto node : root.child("actions").children("action")) {
    AgentAction action;
    for (const auto& a : node.attributes())
      if (string_view(a.name()) == "name")
        action.name = a.value();
      else
        action.attributes.emplace_back(a.name(), a.value());
    agent.actions.push_back(std::move(action));
  }
  return agent;
}

Agent describe_options(cib::OptionScope scope, string_view title) {
  Agent agent;
  agent.shortdesc = title;
  add_options(agent, scope);
  return agent;
}

std::string format_parameter_info(const AgentParameter& parameter) {
  std::string type = parameter.type.empty() ? "string" : parameter.type;
  if (parameter.has_default && !parameter.default_value.empty())
    type += fmt::format(", [{}]", squeeze(parameter.default_value));
  if (parameter.deprecated) type += ", deprecated";
  std::string text = fmt::format("{}{} ({}): {}\n", squeeze(parameter.name), parameter.required ? "*" : "",
                                 type, parameter.shortdesc);
  if (!parameter.options.empty()) text += fmt::format("    Allowed: {}\n", join(parameter.options, ", "));
  return text + paragraphs(parameter.longdesc, "    ");
}

std::string format_agent_info(const Agent& agent) {
  std::string text = agent.type.empty()        ? agent.shortdesc
                     : agent.shortdesc.empty() ? agent.name()
                                               : fmt::format("{} ({})", agent.shortdesc, agent.name());
  text += "\n\n";
  if (const std::string longdesc = paragraphs(agent.longdesc, ""); !longdesc.empty()) text += longdesc + '\n';
  if (!agent.parameters.empty()) text += "Parameters (*: required, []: default):\n\n";
  for (const auto& p : agent.parameters) text += format_parameter_info(p) + '\n';
  if (agent.actions.empty()) return text;
  text += "Operations' defaults (advisory minimum):\n\n";
  for (const auto& action : agent.actions) {
    if (action.name == "meta-data" || action.name == "metadata" || action.name == "validate-all") continue;
    std::string line = fmt::format("    {:<13}", squeeze(action.name));
    for (const auto& [name, value] : action.attributes) line += fmt::format(" {}={}", name, squeeze(value));
    while (line.back() == ' ') line.pop_back();
    text += line + '\n';
  }
  return text;
}

bool must_be_given(const Agent& agent, const AgentParameter& parameter) {
  return parameter.required && !parameter.deprecated && !filled_in(agent, parameter.name) &&
         !parameter.has_default;
}

Checked check_resource(pugi::xml_node resource, const std::vector<pugi::xml_node>& sets, const Agent& agent,
                       string_view default_timeout) {
  Checked checked;
  const auto id = attr(resource, "id");
  std::set<string_view> given;  // Never holds the empty name.
  bool by_reference = false;
  for (const auto set : sets)
    for (const auto pair : elements(set)) {
      if (name_of(pair) != "nvpair") continue;
      const auto name = attr(pair, "name");
      by_reference |= pair.attribute("id-ref") && name.empty();
      if (!name.empty() && !given.insert(name).second) continue;
      const AgentParameter* parameter = agent.parameter(name);
      if (parameter == nullptr && !name.empty() && !always_known(agent, name))
        checked.errors.push_back(unknown_parameter(id, name, agent));
      if (agent.agent_class == "stonith" && name == "action" &&
          cib::fencing::fences_nothing(attr(pair, "value")))
        checked.warnings.push_back(fmt::format(
            "{}: action={} is ignored, because it would fence nothing: remove it", id, attr(pair, "value")));
      // Our IPaddr2 may stand in for that of the provider heartbeat. Under its own name, another check tells.
      if (parameter != nullptr && agent.provider != "systole" &&
          parameter->longdesc.contains("Has no effect"))
        checked.warnings.push_back(
            fmt::format("{}: parameter {} has no effect with this node's agent", id, name));
      if (parameter != nullptr && !parameter->options.empty() &&
          std::find(parameter->options.begin(), parameter->options.end(), attr(pair, "value")) ==
              parameter->options.end())
        checked.warnings.push_back(fmt::format("{}: parameter {} is {}, none of: {}", id, name,
                                               attr(pair, "value"), join(parameter->options, ", ")));
    }
  add_inherited(resource, given);
  if (name_of(resource) != "template" && !by_reference)
    for (const auto& parameter : agent.parameters)
      if (must_be_given(agent, parameter) && !given.contains(parameter.name) &&
          !given.contains(parameter.obsoletes))
        checked.errors.push_back(fmt::format("{}: required parameter {} not defined", id, parameter.name));
  check_operations(resource, agent, default_timeout, checked);
  return checked;
}

void Checked::add_to(Notes& notes, Note::Kind kind, const std::string& object) const {
  for (const std::string& text : errors) notes.push_back({Note::Severity::kError, kind, object, text});
  for (const std::string& text : warnings) notes.push_back({Note::Severity::kWarning, kind, object, text});
}

}  // namespace systole::crm
