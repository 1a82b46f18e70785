#include "cli/crm/commands/configure_files.h"

#include <unistd.h>

#include <algorithm>

#include "cli/crm/commands/configure_commands.h"
#include "cli/crm/language/attributes.h"
#include "cli/crm/language/xml.h"
#include "cli/crm/select.h"
#include "cli/session/host.h"

namespace systole::crm {
namespace {

using std::string_view;

constexpr string_view kOwnProperties[] = {"dc-version", "cluster-infrastructure", "cluster-name",
                                          "have-watchdog"};

// An element of a CIB as objects: members first, then their container with placeholders for them.
void split_element(pugi::xml_node element, std::vector<Object>& objects) {
  const Kind* kind = kind_of(element);
  if (kind == nullptr) return;
  Object object{kind, std::make_unique<pugi::xml_document>()};
  auto copy = object.document->append_copy(element);
  if (kind->container) {
    with_placeholders(copy);
    for (const auto part : elements(element)) split_element(part, objects);
  }
  objects.push_back(std::move(object));
}

ReadObjects read_xml(string_view text) {
  ReadObjects read;
  pugi::xml_document document;
  const auto loaded = document.load_buffer(text.data(), text.size());
  if (!loaded) {
    read.errors.push_back(fmt::format("XML: {} at offset {}", loaded.description(), loaded.offset));
    return read;
  }
  auto configuration = document.document_element();
  if (name_of(configuration) == "cib") configuration = configuration.child("configuration");
  if (name_of(configuration) != "configuration") {
    read.errors.push_back("XML: a <cib> or <configuration> is expected");
    return read;
  }
  for (const auto section : elements(configuration)) {
    if (kind_of(section) != nullptr) split_element(section, read.objects);
    for (const auto element : elements(section)) split_element(element, read.objects);
  }
  return read;
}

// Members that the new definitions have elsewhere leave their old container first, for that may be defined
// after the new one.
void free_members(const Configuration& configuration, const std::vector<Object>& objects,
                  const std::set<std::string>& replaced) {
  std::map<std::string, std::string> homes;  // Of resources: their container; empty: none.
  for (const auto& object : objects) {
    if (!object.kind->resource) continue;
    const auto id = object_id(object.node());
    homes.try_emplace(id);
    for (const auto part : elements(object.node()))
      if (name_of(part) == kMember) homes[object_id(part)] = id;
  }
  for (const auto member : configuration.objects()) {
    const auto container = member.parent();
    const auto home = homes.find(object_id(member));
    if (!is_resource(container) || home == homes.end()) continue;
    const auto id = object_id(container);
    if (home->second != id && (homes.contains(id) || replaced.contains(id)))
      configuration.section("resources").append_move(member);
  }
}

// What the cluster keeps there itself stays when a set is replaced.
void keep_own_properties(const Configuration& before, Configuration& after) {
  auto set = after.find("cib-bootstrap-options");
  if (!set) return;
  auto used = ids_in(after.node());
  for (const auto name : kOwnProperties) {
    const std::string value(before.property(name));
    if (!value.empty() && after.property(name).empty()) set_nvpair(set, name, value, used);
  }
}

// What would stop: not containers, whose members stay, but for bundles.
std::vector<std::string> resources_lost(const cib::Document& before, const cib::Document& after) {
  std::set<std::string> left;
  for (const auto object : Configuration(after.root()).objects())
    if (is_resource(object)) left.insert(object_id(object));
  std::vector<std::string> lost;
  for (const auto object : Configuration(before.root()).objects())
    if ((name_of(object) == "primitive" || name_of(object) == "bundle") && !left.contains(object_id(object)))
      lost.push_back(object_id(object));
  return lost;
}

bool put_text(Shell& shell, string_view text, bool xml, Configuration::Put how,
              const std::vector<std::string>* only) {
  auto read = read_objects(text, xml);
  for (const auto& message : read.errors) shell.error(message);
  if (!read.errors.empty()) return shell.error("nothing was changed");
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto attempt = (*copy)->mine.clone();
  Configuration configuration(attempt.root());
  auto also = put_objects(configuration, read.objects, how, only);
  if (!also) shell.error(also.error());
  const auto lost =
      shell.options().force ? std::vector<std::string>{} : resources_lost((*copy)->mine, attempt);
  if (!also || !none_running(shell, lost)) return shell.error("nothing was changed");
  for (const auto& message : *also) shell.info(message);
  keep_own_properties(Configuration((*copy)->mine.root()), configuration);
  (*copy)->mine = std::move(attempt);
  return true;
}

// It may have been the work of an hour.
bool keep_text(Shell& shell, const std::string& text) {
  const std::string folder = shell.context().variable("TMPDIR");
  const std::string file = fmt::format("{}/crm-edit.{}", folder.empty() ? "/tmp" : folder, ::getpid());
  auto written = cli::write_file(file, text);
  return shell.error(written ? fmt::format("the edited text is kept in {}", file) : written.error().message);
}

}  // namespace

ReadObjects read_objects(string_view text, bool xml) {
  if (xml) return read_xml(text);
  ReadObjects read;
  for (const auto& line : logical_lines(text)) {
    auto object = parse_statement(line.text);
    if (!object)
      read.errors.push_back(fmt::format("line {}: {}", line.number, object.error().message));
    else if (object->kind->container)
      split_element(object->node(), read.objects);
    else
      read.objects.push_back(std::move(*object));
  }
  return read;
}

Result<std::vector<std::string>> put_objects(Configuration& configuration, const std::vector<Object>& objects,
                                             Configuration::Put how, const std::vector<std::string>* only) {
  // Members stand before their containers, and what is left out goes last, when nothing needs it any more.
  std::vector<const Object*> order;
  order.reserve(objects.size());
  for (const auto& object : objects) order.push_back(&object);
  std::stable_sort(order.begin(), order.end(),
                   [](auto a, auto b) { return a->kind->place < b->kind->place; });
  std::set<std::string> replaced;
  if (only != nullptr) replaced.insert(only->begin(), only->end());
  free_members(configuration, objects, replaced);
  for (const auto* object : order)
    if (auto put = configuration.put(*object, how); !put) return fail(put.error());
  std::set<std::pair<const Kind*, std::string>> named;
  for (const auto& object : objects) named.emplace(object.kind, object_id(object.node()));
  const auto is_named = [&](pugi::xml_node object) {
    return named.contains({kind_of(object), object_id(object)});
  };
  std::vector<std::string> gone;
  for (const auto object : configuration.objects()) {
    const auto id = object_id(object);
    if (!replaced.contains(id) || is_named(object)) continue;
    // A remote node has the name of its connection, which is what was meant.
    if (name_of(object) == "node" && configuration.find_resource(id)) continue;
    if (is_resource(object) && is_resource(object.parent()) && is_named(object.parent()))
      return fail(Errc::kNotFound, "{}: object {} does not exist", object_id(object.parent()), id);
    gone.push_back(id);
  }
  return configuration.remove(gone);
}

bool run_load(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const bool xml = !args.empty() && args[0] == "xml";
  if (xml) args.erase(args.begin());
  if (args.size() != 2) return shell.usage(call);
  const std::string& method = args[0];
  if (method != "replace" && method != "update" && method != "push") return shell.usage(call);
  auto text = args[1] == "-" ? shell.context().console->input() : cli::read_file(args[1]);
  if (!text) return shell.error(text.error());
  if (method == "update") return put_text(shell, *text, xml, Configuration::Put::kUpdate, nullptr);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  std::vector<std::string> all;
  for (const auto object : Configuration((*copy)->mine.root()).objects())
    if (name_of(object) != "node" && object_id(object) != "cib-bootstrap-options")
      all.push_back(object_id(object));
  return put_text(shell, *text, xml, Configuration::Put::kReplace, &all);
}

bool run_save(Shell& shell, const Invocation& call) {
  Words args = call.args;
  const bool xml = !args.empty() && args[0] == "xml";
  if (xml) args.erase(args.begin());
  if (args.empty()) return shell.usage(call);
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  auto selection = parse_selection(Words(args.begin() + 1, args.end()));
  selection.xml |= xml;
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  if (args[0] == "-") {
    shell.out(*text);
    return true;
  }
  auto written = cli::write_file(args[0], *text);
  return written ? true : shell.error(written.error());
}

bool run_edit(Shell& shell, const Invocation& call) {
  auto copy = shell.working();
  if (!copy) return shell.error(copy.error());
  const auto selection = parse_selection(call.args);
  auto text = show_selection(**copy, selection, shell.options().sort);
  if (!text) return shell.error(text.error());
  if (!shell.edit_text) return shell.error("edit needs a terminal or $EDITOR");
  std::vector<std::string> shown;
  for (const auto& object : read_objects(*text, selection.xml).objects)
    shown.push_back(object_id(object.node()));
  for (;;) {
    auto edited = shell.edit_text(*text);
    if (!edited) return shell.error(edited.error());
    if (*edited == *text) return true;
    // From the command line it ends here, and what the commit has against the text is said here too.
    if (put_text(shell, *edited, selection.xml, Configuration::Put::kReplace, &shown) &&
        (!shell.one_shot() || shell.commit(false)))
      return true;
    if (!shell.interactive || !shell.ask("Edit again")) return keep_text(shell, *edited);
    *text = *edited;
  }
}

}  // namespace systole::crm
