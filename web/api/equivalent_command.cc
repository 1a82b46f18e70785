#include "web/api/equivalent_command.h"

#include <algorithm>

#include "admin/edit/fit.h"
#include "admin/edit/select.h"
#include "admin/language/attributes.h"
#include "admin/language/comments.h"
#include "admin/language/xml.h"
#include "admin/operations/operations.h"
#include "base/shell_quoted.h"

namespace systole::web {
namespace {

std::string shell_word(std::string_view word) {
  const auto equals = word.find('=');
  if (equals != std::string_view::npos && is_plain_word(word.substr(0, equals)))
    return std::string(word.substr(0, equals + 1)) + shell_quoted(word.substr(equals + 1));
  return shell_quoted(word);
}

// The shell keeps the old value for a mask, or stores a mask within a value as it stands.
std::string with_mask_remark(const std::string& command) {
  if (command.find(crm::kObscured) == std::string::npos) return command;
  return fmt::format("# First replace each {} with the real password: a mask sets none.\n{}", crm::kObscured,
                     command);
}

// `load update` merges a node or a set of properties with the old one, so it takes nothing away from them.
bool is_loadable(pugi::xml_node old, const std::string& definition) {
  const crm::ReadObjects read = crm::read_objects(definition, false);
  if (read.objects.size() != 1 || crm::name_of(old) == "node") return false;
  if (!read.objects[0].kind->attribute_set) return true;
  const pugi::xml_node fresh = read.objects[0].node();
  return crm::attr(old, "score") == crm::attr(fresh, "score") &&
         crm::comments_of(old) == crm::comments_of(fresh) &&
         std::ranges::all_of(crm::elements(old), [&](pugi::xml_node part) {
           return crm::name_of(part) == "nvpair" && crm::find_nvpair(fresh, crm::attr(part, "name"));
         });
}

// A word selects all objects of that name or kind, and `filter` would delete those that its output lacks.
bool selects_only(const cib::Document& document, const crm::Words& ids) {
  const crm::WorkingCopy copy{cib::Document::empty(), document.clone()};
  const crm::Selection selection = crm::parse_selection(ids);
  const auto selected = crm::select_objects(copy, selection, true);
  return selection.filters == ids && selected && selected->size() == ids.size() &&
         std::ranges::none_of(ids, [](const std::string& id) { return id == "and" || id == "or"; });
}

}  // namespace

std::string command_line(const crm::Words& words, bool force) {
  std::string line = force ? "crm -F" : "crm";
  for (const std::string& word : words) line += ' ' + shell_word(word);
  return line;
}

std::string edit_command(const cib::Document& before, const Json& difference, bool force) {
  if (difference.empty()) return "# Nothing changes.";
  const crm::Configuration configuration(before.root());
  crm::Words deletion = {"configure", "delete"};
  crm::Words existing;
  std::string definitions;
  bool loadable = true;
  for (const Json& change : difference) {
    const std::string key = change["object"];
    const std::string definition = change["after"];
    if (!definition.empty()) definitions += definition + '\n';
    if (change["change"] == "added") continue;
    const pugi::xml_node old = configuration.find(key);
    existing.push_back(key.substr(key.find(':') + 1));
    deletion.push_back(configuration.find(existing.back()) == old ? existing.back() : key);
    loadable = loadable && !definition.empty() && is_loadable(old, definition);
  }
  if (definitions.empty()) return command_line(deletion, force);
  if (loadable)
    return with_mask_remark(fmt::format(
        "{} <<'EOF'\n{}EOF", command_line({"configure", "load", "update", "-"}, force), definitions));
  if (!selects_only(before, existing))
    return "# No command selects just these objects. Make the same change in the editor:\n" +
           command_line({"configure", "edit"}, force);
  crm::Words replacement = {"configure", "filter", fmt::format("cat <<\"EOF\"\n{}EOF", definitions)};
  replacement.insert(replacement.end(), existing.begin(), existing.end());
  return with_mask_remark(command_line(replacement, force));
}

std::string create_command(const cib::Document& before, const Json& difference, bool force) {
  const std::string definition = difference.size() == 1 ? difference[0]["after"].get<std::string>() : "xml";
  const auto lines = crm::logical_lines(definition);
  auto words = crm::split_words(lines.size() == 1 ? lines[0].text : "xml");
  // In its arguments, crm takes typographic quotes for a slip and removes them.
  const bool is_ascii = std::ranges::all_of(definition, [](unsigned char c) { return c < 0x80; });
  if (!words || words->front() == "xml" || !is_ascii) return edit_command(before, difference, force);
  words->insert(words->begin(), "configure");
  return with_mask_remark(command_line(*words, force));
}

}  // namespace systole::web
