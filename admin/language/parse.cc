#include "admin/language/parse.h"

#include "admin/language/comments.h"
#include "admin/language/parse_parts.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document.h"
#include "cib/document/nearest.h"

namespace systole::crm {
namespace {

using Parser = Result<void> (*)(Parsing&);

Parser parser_of(std::string_view keyword) {
  static constexpr std::pair<std::string_view, Parser> kParsers[] = {{"node", parse_node},
                                                                     {"primitive", parse_primitive},
                                                                     {"rsc_template", parse_primitive},
                                                                     {"group", parse_container},
                                                                     {"clone", parse_container},
                                                                     {"ms", parse_container},
                                                                     {"location", parse_location},
                                                                     {"colocation", parse_colocation},
                                                                     {"order", parse_order},
                                                                     {"rsc_ticket", parse_ticket},
                                                                     {"tag", parse_tag},
                                                                     {"fencing_topology", parse_topology},
                                                                     {"property", parse_options},
                                                                     {"rsc_defaults", parse_options},
                                                                     {"op_defaults", parse_options},
                                                                     {"alert", parse_alert},
                                                                     {"bundle", parse_bundle},
                                                                     {"role", parse_role},
                                                                     {"acl_target", parse_acl_target},
                                                                     {"acl_group", parse_acl_target}};
  for (const auto& [name, parser] : kParsers)
    if (name == keyword) return parser;
  return nullptr;
}

std::string_view trim_left(std::string_view s) {
  const auto first = s.find_first_not_of(" \t");
  return first == std::string_view::npos ? std::string_view{} : s.substr(first);
}

// An element given without its section: the first kind with that element.
const Kind* kind_of_loose(pugi::xml_node element) {
  for (const Kind& kind : kinds())
    if (kind.element == name_of(element)) return &kind;
  return nullptr;
}

std::unexpected<Error> unknown_keyword(std::string_view word) {
  Words names = {"xml"};
  for (const Kind& kind : kinds()) names.emplace_back(kind.keyword);
  std::string hint = cib::did_you_mean(word, names);
  if (is_clause_word(word) || is_assignment(word)) hint = "; does the line before lack its backslash?";
  for (const std::string_view command :
       {"crm", "sudo", "configure", "commit", "verify", "delete", "end", "cib"})
    if (word == command) hint = "; a file of commands is run with `crm -f FILE` or by a shell";
  return fail(Errc::kParse, "Unknown object type '{}'{}", beginning(word, 80),
              hint.empty() ? "; `crm help configure` lists them" : hint);
}

std::unexpected<Error> unexpected_word(const Cursor& c) {
  if (c.peek().starts_with('#')) return c.error("not understood: a comment needs a line of its own,");
  if (c.peek().starts_with('=') || c.peek(1).starts_with('='))
    return c.error("not understood: NAME=VALUE is written without blanks,");
  if (kind_named(c.peek()) != nullptr)
    return c.error("not understood: does the line before end in a backslash by mistake?");
  return c.error("not understood", c.peek(), clause_words());
}

}  // namespace

Result<Object> parse_object(const Words& words, std::size_t* words_left) {
  Cursor c(words);
  const Kind* kind = kind_named(c.peek());
  if (words_left != nullptr) *words_left = words.size();
  const Parser parser = kind == nullptr ? nullptr : parser_of(kind->keyword);
  if (parser == nullptr) return unknown_keyword(c.peek());
  const std::string keyword = lower_case(c.next());
  Object object{kind, std::make_unique<pugi::xml_document>()};
  Parsing p{c, add_child(*object.document, kind->element), keyword, {}};
  const auto parsed = parser(p);
  if (words_left != nullptr) *words_left = c.words_left();
  if (!parsed) return fail(parsed.error());
  if (!c.done()) return unexpected_word(c);
  const auto name = attr(p.node, kind->keyword == "node" ? "uname" : "id");
  for (const auto& warning : c.warnings()) object.warnings.push_back(fmt::format("{}: {}", name, warning));
  object.given_ids = c.given_ids();
  object.provider_assumed = p.provider_assumed;
  return object;
}

Result<Object> parse_xml_object(std::string_view xml) {
  auto tree = cib::parse_xml(xml, kMaxStatement);
  if (!tree) return fail(Errc::kParse, "xml: {}", tree.error().message);
  Object object{nullptr, std::make_unique<pugi::xml_document>(std::move(*tree))};
  // The sections of defaults hold the same elements, so one may be given with its section around it.
  if (const Kind* kind = kind_named(name_of(object.node())); kind != nullptr && kind->attribute_set) {
    const auto sets = elements(object.node());
    if (sets.size() != 1) return fail(Errc::kParse, "xml: <{}> must hold one set", kind->section);
    auto document = std::make_unique<pugi::xml_document>();
    document->append_copy(sets.front());
    return Object{kind, std::move(document)};
  }
  object.kind = kind_of_loose(object.node());
  if (object.kind == nullptr)
    return fail(Errc::kParse, "xml: <{}> is not a configuration object", name_of(object.node()));
  if (elements(*object.document).size() != 1)
    return fail(Errc::kParse, "xml: exactly one element is expected");
  return object;
}

Result<Object> parse_statement(std::string_view line, std::size_t* words_left) {
  line = trim_left(line);
  if (line.starts_with("xml ") || line.starts_with("xml\t")) {
    const auto xml = trim_left(line.substr(4));
    if (xml.starts_with('<')) return parse_xml_object(xml);
    const auto quoted = split_words(xml);
    if (!quoted) return fail(quoted.error());
    return parse_xml_object(join(*quoted, " "));
  }
  auto words = split_words(line);
  if (!words) return fail(words.error());
  if (words->empty()) return fail(Errc::kParse, "an empty line");
  return parse_object(*words, words_left);
}

Result<Object> parse_line(const LogicalLine& line) {
  std::size_t words_left = std::string::npos;
  auto object = parse_statement(line.text, &words_left);
  if (!object)
    return fail(Errc::kParse, "line {}: {}", line.line_of_word(words_left), object.error().message);
  if (!line.comments.empty()) set_comments(object->node(), line.comments);
  object->warnings.insert(object->warnings.begin(), line.warnings.begin(), line.warnings.end());
  object->line = line.number;
  return object;
}

}  // namespace systole::crm
