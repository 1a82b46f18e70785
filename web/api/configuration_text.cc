#include "web/api/configuration_text.h"

#include "admin/edit/select.h"
#include "admin/language/comments.h"
#include "admin/language/format.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "web/api/mask.h"

namespace systole::web {
namespace {

Result<std::string> masked_text(const cib::Document& document, const std::string& id,
                                const SecretNames& declared) {
  const crm::WorkingCopy copy{cib::Document::empty(), Mask(declared).masked(document)};
  if (id.empty()) return crm::show_selection(copy, {}, true);
  const crm::Configuration configuration(copy.mine.root());
  const pugi::xml_node object = configuration.find(id);
  if (!object) return fail(Errc::kNotFound, "{}", configuration.missing("object", id));
  return crm::format_object(object, {crm::referenced_ids(configuration.node())}) + '\n';
}

// Reading a statement takes far more time and memory than its text. What the configuration has already is not
// counted.
Result<void> check_edited_extent(const std::string& present, const std::string& edited) {
  const auto refuse = [](std::size_t most, const char* what) {
    return fail(Errc::kInvalidArgument,
                "One edit in the console may add or change at most {} {}; use crm configure load for more",
                most, what);
  };
  constexpr std::ptrdiff_t kAddedLines = 10 * limits::kEditedStatements;
  const auto lines = [](const std::string& text) {
    return std::max(std::ranges::count(text, '\n'), std::ranges::count(text, '\r'));
  };
  if (edited.size() > present.size() + limits::kEditedBytes) return refuse(limits::kEditedBytes, "bytes");
  if (lines(edited) > lines(present) + kAddedLines) return refuse(kAddedLines, "lines");
  std::set<std::string> known;
  for (crm::LogicalLine& line : crm::logical_lines(present)) known.insert(std::move(line.text));
  std::size_t statements = 0, bytes = 0;
  for (const crm::LogicalLine& line : crm::logical_lines(edited)) {
    if (known.erase(line.text) > 0) continue;
    if (++statements > limits::kEditedStatements) return refuse(limits::kEditedStatements, "statements");
    if ((bytes += line.text.size()) > limits::kEditedBytes) return refuse(limits::kEditedBytes, "bytes");
    if (split<std::string_view>(line.text, " \t<").size() > limits::kStatementWords)
      return refuse(limits::kStatementWords, "words in one statement");
  }
  return {};
}

// A comment is stored with the definition below it, so those at the end of a text go to the last one.
void keep_last_comments(std::string_view text, crm::ReadObjects& read) {
  const auto lines = crm::logical_lines(fmt::format("{}\n\nend", text));
  const crm::Words& last = lines.back().comments;
  if (last.empty() || lines.back().text != "end") return;
  if (read.objects.empty())
    return void(read.warnings.emplace_back("A comment is not stored without a definition"));
  crm::Words comments = crm::comments_of(read.objects.back().node());
  comments.insert(comments.end(), last.begin(), last.end());
  crm::set_comments(read.objects.back().node(), comments);
  read.warnings.push_back(
      fmt::format("The comment at the end is stored with {}, and is shown above it from now on",
                  key_of(read.objects.back())));
}

}  // namespace

Result<ConfigurationText> configuration_text(const cib::Document& document, const std::string& id,
                                             const SecretNames& declared) {
  auto text = masked_text(document, id, declared);
  if (!text) return fail(text.error());
  NamedValues base = base_of(crm::read_objects(*text, false), objects_by_key(document), declared);
  return ConfigurationText{std::move(*text), std::move(base)};
}

Result<crm::PutObjects> prepare_edit(const cib::Document& live, const TextEdit& edited,
                                     const SecretNames& declared) {
  const auto present_text = masked_text(live, "", declared);
  if (!present_text) return fail(present_text.error());
  std::string opened;
  for (const auto& [key, value] : edited.base) opened.append(opened_definition(value)).push_back('\n');
  for (const std::string* text : {&edited.text, &std::as_const(opened)})
    if (auto modest = check_edited_extent(*present_text, *text); !modest) return fail(modest.error());
  crm::PutObjects edit{crm::read_objects(edited.text, false)};
  if (!edit.read.errors.empty()) return edit;
  keep_last_comments(edited.text, edit.read);
  if (edited.from_form)
    for (crm::Object& object : edit.read.objects) object.line = 0;
  crm::ReadObjects present = crm::read_objects(*present_text, false);
  const ObjectsByKey real = objects_by_key(live);
  if (auto merged = merge_edit(edited.base, edit.read, std::move(present), real, declared, edited.winner);
      !merged)
    return fail(merged.error());

  for (const crm::Object& object : edit.read.objects) {
    const auto old = real.find(key_of(object));
    if (auto restored =
            restore_masked(object.node(), old == real.end() ? pugi::xml_node() : old->second, declared);
        !restored)
      return fail(Errc::kInvalidConfig, "{}{}{}", crm::line_of(object), object.line > 0 ? ": " : "",
                  restored.error().message);
  }
  for (const auto& [key, object] : real)
    if (edited.base.contains(key)) edit.replaced.push_back(crm::replacement_key(object));
  return edit;
}

}  // namespace systole::web
