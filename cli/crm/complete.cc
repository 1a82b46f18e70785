// Completion: the candidates for the word before the cursor, from the tables of commands and what the cluster
// has.
#include <algorithm>

#include "admin/language/cursor.h"
#include "admin/language/xml.h"
#include "admin/session/host.h"
#include "cli/crm/commands/undo.h"
#include "cli/crm/properties.h"
#include "cli/crm/shell.h"
#include "cli/crm/status/status_command.h"
#include "cli/tool/output.h"

namespace systole::crm {
namespace {

using std::string_view;

// "name" of the word "name=val"; empty while the name is still being typed.
string_view name_assigned(string_view word) {
  return word.find('=') == string_view::npos ? string_view{} : word.substr(0, word.find('='));
}

template <typename Values>
void add_values(string_view name, const Values& values, bool boolean, Words& to) {
  for (const auto& value : values) to.push_back(fmt::format("{}={}", name, value));
  if (boolean)
    for (const char* value : {"true", "false"}) to.push_back(fmt::format("{}={}", name, value));
}

// The options' names, or the values and the help of the one that `word` assigns.
void add_options(cib::OptionScope scope, string_view suffix, string_view word, Completion& to) {
  const string_view name = name_assigned(word);
  if (name.empty()) {
    for (auto& each : option_names(scope, suffix)) to.candidates.push_back(std::move(each));
  } else if (const cib::Option* option = cib::find_option(scope, name); option != nullptr && suffix == "=") {
    add_values(name, option->word_list(), option->type == cib::OptionType::kBoolean, to.candidates);
    to.help = option_help(scope, name);
  }
}

void add_commands(const Level& level, Words& to) {
  for (const auto& command : level.commands) to.emplace_back(command.name);
  for (const auto& command : common_commands()) to.emplace_back(command.name);
  if (level.name.empty())
    for (const auto* sub : levels()) to.emplace_back(sub->name);
}

// Agents in steps: class, then provider, then type, so that lists stay short.
void add_agents(Shell& shell, string_view word, Words& to) {
  auto session = shell.session();
  if (!session) return;
  const auto first = word.find(':');
  if (first == string_view::npos) {
    if (auto classes = (*session)->agent_classes())
      for (const auto& name : *classes) to.push_back(name + ':');
    return;
  }
  const std::string agent_class(word.substr(0, first));
  const auto second = word.find(':', first + 1);
  if (agent_class == "ocf" && second == string_view::npos) {
    if (auto providers = (*session)->agent_providers(agent_class))
      for (const auto& name : *providers) to.push_back(fmt::format("{}:{}:", agent_class, name));
    return;
  }
  const std::string provider(agent_class == "ocf" ? word.substr(first + 1, second - first - 1)
                                                  : string_view{});
  const std::string prefix = provider.empty() ? agent_class + ':' : agent_class + ':' + provider + ':';
  if (auto types = (*session)->agent_types(agent_class, provider))
    for (const auto& name : *types) to.push_back(prefix + name);
}

void add_parameters(Shell& shell, const std::string& agent_name, string_view word, Completion& to) {
  auto object = parse_object({"primitive", "x", agent_name});
  if (!object) return;
  const auto node = object->node();
  const auto& agent = shell.agent(std::string(attr(node, "class")), std::string(attr(node, "provider")),
                                  std::string(attr(node, "type")));
  if (!agent) return;
  const string_view name = name_assigned(word);
  if (name.empty()) {
    for (const auto& parameter : agent->parameters) to.candidates.push_back(parameter.name + "=");
  } else if (const AgentParameter* parameter = agent->parameter(name)) {
    add_values(name, parameter->options, parameter->type == "boolean", to.candidates);
    to.help = cli::printable_lines(format_parameter_info(*parameter));
  }
}

// Inside a primitive: the clause that was begun last says what may come.
void add_definition(Shell& shell, const Words& words, string_view word, Completion& found) {
  Words& to = found.candidates;
  string_view clause = "params";
  std::size_t since = 0;
  for (std::size_t i = 2; i < words.size(); ++i)
    for (const string_view keyword : {"params", "meta", "op", "utilization", "operations"})
      if (words[i] == keyword) clause = keyword, since = i;
  if (clause == "op" && since + 1 == words.size()) {
    for (const char* name : {"monitor", "start", "stop", "promote", "demote"}) to.emplace_back(name);
    return;
  }
  if (clause == "params" && words.size() > 2) add_parameters(shell, words[2], word, found);
  if (clause == "meta") add_options(cib::OptionScope::kResource, "=", word, found);
  if (clause == "op") add_options(cib::OptionScope::kOperation, "=", word, found);
  if (clause == "op" && name_assigned(word).empty()) to.emplace_back("OCF_CHECK_LEVEL=");
  for (const char* keyword : {"params", "meta", "op", "utilization"}) to.emplace_back(keyword);
}

void add_objects(Shell& shell, Arg kind, Words& to) {
  auto copy = shell.working();
  if (!copy) return;
  for (const auto object : Configuration((*copy)->mine.root()).objects()) {
    const Kind* of = kind_of(object);
    const bool wanted =
        kind == Arg::kObject || (kind == Arg::kResource && of->resource) ||
        (kind == Arg::kGroup && of->keyword == "group") ||
        (kind == Arg::kPrimitive && of->keyword == "primitive") ||
        (kind == Arg::kNode && of->keyword == "node") ||
        (kind == Arg::kStatusWord && (of->resource || of->keyword == "tag" || of->keyword == "node"));
    if (wanted) to.push_back(object_id(object));
  }
}

// Filters in two steps: first "type:", and then the kinds that the configuration has.
void add_filters(Shell& shell, string_view word, Words& to) {
  add_objects(shell, Arg::kObject, to);
  if (word.find(':') == string_view::npos) {
    if (!word.empty()) to.insert(to.end(), {"type:", "tag:", "related:"});
    return;
  }
  auto copy = shell.working();
  if (!copy) return;
  for (const auto object : Configuration((*copy)->mine.root()).objects()) {
    const string_view keyword = kind_of(object)->keyword;
    to.push_back(fmt::format("type:{}", keyword));
    to.push_back("related:" + object_id(object));
    if (keyword == "tag") to.push_back("tag:" + object_id(object));
  }
}

void add_resource_parameters(Shell& shell, const std::string& id, Words& to) {
  auto copy = shell.working();
  if (!copy) return;
  const auto resource = Configuration((*copy)->mine.root()).find_resource(id);
  if (name_of(resource) != "primitive") return;
  const auto& agent =
      shell.agent(std::string(attr(resource, "class")), std::string(attr(resource, "provider")),
                  std::string(attr(resource, "type")));
  if (!agent) return;
  for (const auto& parameter : agent->parameters) to.push_back(parameter.name);
}

void add_files(string_view word, Words& to) {
  const auto slash = word.rfind('/');
  const std::string folder(slash == string_view::npos ? string_view{} : word.substr(0, slash + 1));
  for (const auto& name : cli::list_folder(folder.empty() ? "." : folder)) to.push_back(folder + name);
}

void add_shadows(Shell& shell, Words& to) {
  const auto& choice = shell.context().choice;
  for (const auto& file :
       cli::list_folder(choice.shadow_dir.empty() ? shell.context().paths.cib : choice.shadow_dir))
    if (file.starts_with("shadow.")) to.push_back(file.substr(7));
  to.emplace_back("live");
}

void add_argument(Shell& shell, const Command& command, const Words& words, string_view word,
                  Completion& found) {
  Words& to = found.candidates;
  // The last kind named holds for all further arguments; a kNone behind it ends them.
  std::size_t named = 0;
  while (named < 4 && command.args[named] != Arg::kNone) ++named;
  for (std::size_t i = named; i < 4; ++i)
    if (command.args[i] != Arg::kNone) named = i + 1;
  if (named == 0) return;
  const std::size_t index = std::min(words.size() - 1, named - 1);
  switch (command.args[index]) {
    case Arg::kNone:
      return;
    case Arg::kObject:
    case Arg::kResource:
    case Arg::kGroup:
    case Arg::kPrimitive:
    case Arg::kNode:
      return add_objects(shell, command.args[index], to);
    case Arg::kFilter:
      return add_filters(shell, word, to);
    case Arg::kScore:
      to = {"inf:", "-inf:"};
      return;
    case Arg::kOrderKindOrResource:
      to = {"Mandatory:", "Optional:", "Serialize:"};
      return add_objects(shell, Arg::kResource, to);
    case Arg::kAgent:
      return add_agents(shell, word, to);
    case Arg::kDefinition:
      return add_definition(shell, words, word, found);
    case Arg::kProperty:
      return add_options(cib::OptionScope::kCluster, command.name == "property" ? "=" : "", word, found);
    case Arg::kMetaAttribute: {
      const bool assigns = command.name == "rsc_defaults" || command.name == "clone" || command.name == "ms";
      if (command.name == "clone" || command.name == "ms") to.emplace_back("meta");
      return add_options(cib::OptionScope::kResource, assigns ? "=" : "", word, found);
    }
    case Arg::kOpAttribute:
      return add_options(cib::OptionScope::kOperation, "=", word, found);
    case Arg::kShadow:
      return add_shadows(shell, to);
    case Arg::kFile:
      return add_files(word, to);
    case Arg::kCommand:
      return add_commands(shell.level(), to);
    case Arg::kParameter:
      return words.size() > 1 ? add_resource_parameters(shell, words[1], to) : void();
    case Arg::kClass:
      if (auto session = shell.session())
        if (auto classes = (*session)->agent_classes()) to = *classes;
      return;
    case Arg::kProvider:
      if (auto session = shell.session())
        if (auto providers = (*session)->agent_providers("ocf")) to = *providers;
      return;
    case Arg::kAction:
      to = {"set", "delete", "show"};
      return;
    case Arg::kOnOff:
      to = {"on", "off"};
      return;
    case Arg::kMethod:
      to = {"update", "replace", "push", "xml"};
      return;
    case Arg::kOption:
      to = {"editor", "pager",      "output",          "sort-elements",  "wait",
            "force",  "check-mode", "check-frequency", "manage-children"};
      return;
    case Arg::kCommitOption:
      to = {"--dry-run", "force"};
      return;
    case Arg::kUndoOption:
      to = undoable_versions(shell);
      to.emplace_back("--dry-run");
      return;
    case Arg::kStatusWord:
      to = status_option_words();
      return add_objects(shell, Arg::kStatusWord, to);
  }
}

}  // namespace

Completion Shell::complete(std::string_view line) {
  const auto blank = line.find_last_of(" \t");
  const string_view word = blank == string_view::npos ? line : line.substr(blank + 1);
  // An open quote: nothing that could be known.
  auto words = split_words(blank == string_view::npos ? string_view{} : line.substr(0, blank));
  if (!words) return {};
  const Level* level = path_.back();
  std::size_t at = 0;
  Completion completion;
  Words& candidates = completion.candidates;
  const Command* command = nullptr;
  while (at < words->size()) {
    const auto found = find_command(*level, (*words)[at]);
    if (found.command == nullptr && found.level == nullptr) return {};
    ++at;
    command = found.command;
    if (command != nullptr) break;
    level = found.level;
  }
  if (command == nullptr)
    add_commands(*level, candidates);
  else
    add_argument(*this, *command, Words(words->begin() + static_cast<std::ptrdiff_t>(at) - 1, words->end()),
                 word, completion);
  std::erase_if(candidates, [&](const auto& candidate) { return !candidate.starts_with(word); });
  std::sort(candidates.begin(), candidates.end());
  candidates.erase(std::unique(candidates.begin(), candidates.end()), candidates.end());
  if (!word.ends_with('=')) completion.help.clear();
  return completion;
}

}  // namespace systole::crm
