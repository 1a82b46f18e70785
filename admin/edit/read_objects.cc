// read_objects: a file in the shell's language, or a CIB's XML, as single objects.
#include <algorithm>

#include <map>
#include "admin/edit/advised_monitors.h"
#include "admin/edit/agents.h"
#include "admin/edit/read_objects.h"
#include "admin/language/comments.h"
#include "admin/language/format.h"
#include "admin/language/input_text.h"
#include "admin/language/text.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cib/schema/upgrade.h"
#include "cib/tree/marks.h"

namespace systole::crm {
namespace {

std::pair<std::string_view, std::string_view> split_at_colon(std::string_view word) {
  const auto colon = std::min(word.find(':'), word.size());
  return {word.substr(0, colon), word.substr(std::min(colon + 1, word.size()))};
}

class ObjectReader {
 public:
  explicit ObjectReader(const Configuration* current) : current_(current) {}

  ReadObjects take() { return std::move(read_); }

  void read_text(std::string_view text) {
    for (const auto& line : logical_lines(text)) {
      if (line.text.starts_with("monitor ")) {
        read_monitor(line);
      } else if (auto object = parse_line(line); !object) {
        read_.errors.push_back(object.error().message);
      } else if (object->kind->container && !object->node().child(kMember)) {
        split(object->node(), line.number);
        read_.objects.back().warnings = std::move(object->warnings);
      } else {
        add(std::move(*object));
      }
    }
  }

  void read_xml(std::string_view bytes) {
    const auto text = cli::decode_xml(std::string(bytes));
    auto tree = text ? cib::parse_xml(*text) : fail(text.error());
    if (!tree) return read_.errors.push_back("XML: " + tree.error().message);
    auto root = tree->document_element();
    std::optional<cib::Upgraded> upgraded;
    if (name_of(root) == "cib") {
      if (const auto document = cib::Document::parse(*text)) upgraded = cib::upgraded(*document);
      if (upgraded) read_.warnings = upgraded->notes;
      root = (upgraded ? upgraded->document.root() : root).child("configuration");
      if (!root) return read_.errors.emplace_back("XML: the <cib> has no <configuration>"), void();
    }
    referenced_ = referenced_ids(root);
    if (name_of(root) != "configuration") return read_section(root);
    for (const auto section : elements(root)) read_section(section);
  }

 private:
  // A section of the configuration, or an object by itself.
  void read_section(pugi::xml_node section) {
    if (kind_of(section) != nullptr) return split(section, 0);
    Words names;
    for (const Kind& kind : kinds()) names.emplace_back(kind.section);
    if (std::ranges::find(names, name_of(section)) == names.end())
      return read_.errors.push_back(fmt::format("XML: <{}> is not a section of a configuration{}",
                                                name_of(section),
                                                cib::did_you_mean(name_of(section), names)));
    for (const auto element : elements(section)) {
      const Kind* kind = kind_of(element);
      if (kind != nullptr && kind->section == name_of(section))
        split(element, 0);
      else
        read_.errors.push_back(fmt::format("XML: <{} id=\"{}\"> does not belong in <{}>", name_of(element),
                                           attr(element, "id"), name_of(section)));
    }
  }

  // Members first, then their container with placeholders for them.
  void split(pugi::xml_node element, int line) {
    Object object{kind_of(element), std::make_unique<pugi::xml_document>()};
    object.line = line;
    const auto copy = object.document->append_copy(element);
    if (object.kind->container) {
      with_placeholders(copy);
      for (const auto part : elements(element))
        if (is_resource(part)) split(part, line);
    }
    walk(copy, [&](pugi::xml_node part) {
      const std::string id(attr(part, "id"));
      if (part != copy && has_unique_id(part) && referenced_.contains(id)) object.given_ids.insert(id);
    });
    add(std::move(object));
  }

  void add(Object object) {
    const auto node = object.node();
    const bool adds_up = object.kind->attribute_set || object.kind->keyword == "node";
    const auto [entry, first] =
        places_.emplace(has_unique_id(node) ? object_id(node) : describe(node), read_.objects.size());
    if (first || adds_up || same_definition(read_.objects[entry->second].node(), node))
      return read_.objects.push_back(std::move(object));
    const int earlier = read_.objects[entry->second].line;
    read_.errors.push_back(earlier == 0 ? fmt::format("XML: {} is defined twice", object_id(node))
                                        : fmt::format("line {}: {} is defined already, in line {}",
                                                      object.line, object_id(node), earlier));
    read_.objects.push_back(std::move(object));
  }

  void read_monitor(const LogicalLine& line) {
    const Words words = split_words(line.text).value_or(Words{});
    const std::string id = words.size() == 3 ? words[1].substr(0, words[1].find(':')) : "";
    if (current_ != nullptr && !places_.contains(id)) {
      if (const auto known = current_->find_resource(id); name_of(known) == "primitive")
        split(known, line.number);
    }
    const auto place = places_.find(id);
    const auto primitive = place == places_.end() ? pugi::xml_node{} : read_.objects[place->second].node();
    auto used = ids_in(primitive);
    const auto added =
        name_of(primitive) == "primitive"
            ? add_monitor(primitive, words[1], words[2], used)
            : fail(Errc::kParse, "expected monitor ID[:ROLE] INTERVAL[:TIMEOUT], of a primitive above");
    if (!added) read_.errors.push_back(fmt::format("line {}: {}", line.number, added.error().message));
  }

  const Configuration* current_;
  ReadObjects read_;
  std::map<std::string, std::size_t> places_;  // In read_.objects, by id.
  Ids referenced_;
};

}  // namespace

ReadObjects read_objects(std::string_view text, bool xml, const Configuration* current) {
  ObjectReader reader(current);
  const auto decoded = decode_text(text);
  if (xml || trim_blanks(decoded ? std::string_view(*decoded) : text).starts_with('<'))
    reader.read_xml(text);
  else if (decoded)
    reader.read_text(*decoded);
  else
    return {{}, {decoded.error().message}, {}};
  ReadObjects read = reader.take();
  // A text from cibadmin or crmsh may have marks, but only a command sets one.
  for (const Object& object : read.objects) cib::tree::remove_marks(object.node());
  return read;
}

Result<void> add_monitor(pugi::xml_node primitive, std::string_view target, std::string_view times,
                         Ids& used) {
  const auto [id, given_role] = split_at_colon(target);
  const auto [interval, timeout] = split_at_colon(times);
  if (parse_interval(interval) <= 0)
    return fail(Errc::kParse, "'{}' is not an interval (examples: 10s, 1min)", interval);
  const Words words = {"monitor", std::string(target)};
  const auto role = given_role.empty() ? std::string{} : parse_role_name(Cursor(words, 1), given_role);
  if (!role) return fail(role.error());
  auto operations = primitive.child("operations");
  if (const auto owner = attr(operations, "id-ref"); !owner.empty())
    return fail(Errc::kInvalidConfig, "{} takes its operations from {}: add the monitor there", id, owner);
  // A script that names its monitors after the primitive gets what it got without the advised ones.
  const auto is_promoted = [](std::string_view name) { return is_one_of(name, "Promoted Master"); };
  for (pugi::xml_node op : elements(operations)) {
    if (!attr(op, "id").contains(kAdvisedMonitorId)) continue;
    if (is_promoted(attr(op, "role")) == is_promoted(*role) && *role != "Stopped")
      operations.remove_child(op);
    else if (parse_interval(attr(op, "interval")) == parse_interval(interval))
      set_attr(op, "interval", fmt::format("{}s", parse_interval(interval) / 1000 + 1));
  }
  for (const auto op : elements(operations))
    if (attr(op, "name") == "monitor" && parse_interval(attr(op, "interval")) == parse_interval(interval))
      return fail(Errc::kExists, "{} has a monitor with interval {} already", id, interval);
  if (!operations) operations = add_child(primitive, "operations");
  auto op = add_child(operations, "op", unused_id(fmt::format("{}-monitor-{}", id, interval), used));
  set_attr(op, "name", "monitor");
  set_attr(op, "interval", interval);
  if (!timeout.empty()) set_attr(op, "timeout", timeout);
  if (!role->empty()) set_attr(op, "role", *role);
  return {};
}

}  // namespace systole::crm
