#include "importers/cman/resource_tree.h"
#include "base/text.h"

namespace systole::importers {
namespace {

// Siblings start in this order, and then all other types in the order of the file.
constexpr std::string_view kStartOrder[] = {"lvm",       "fs", "clusterfs", "netfs", "nfsexport",
                                            "nfsclient", "ip", "smb",       "script"};

std::ptrdiff_t start_rank(Element element) {
  return std::ranges::find(kStartOrder, std::string_view(element.name())) - std::begin(kStartOrder);
}

std::string rgmanager_time(const std::string& text) { return all_digits(text) ? text + "s" : text; }

}  // namespace

ResourceTrees::ResourceTrees(ClusterFile& file, Element manager)
    : file_(file), definitions_(file.listed(manager, "resources", "")) {}

FlatTree ResourceTrees::flatten(Element root) {
  FlatTree tree;
  std::string_view(root.name()) == "vm" ? add(root, {}, tree) : add_children(root, {}, tree);
  return tree;
}

void ResourceTrees::add_children(Element parent, const Inherited& inherited, FlatTree& tree) {
  std::vector<Element> children = file_.children(parent);
  std::erase_if(children, [](Element child) { return std::string_view(child.name()) == "action"; });
  std::ranges::stable_sort(children, {}, start_rank);
  for (const Element child : children) add(child, inherited, tree);
}

std::string ResourceTrees::name_of(Element definition) {
  for (const char* attribute : {"name", "address", "InstanceName", "SID"}) {
    if (definition.attribute(attribute)) return file_.text(definition, attribute);
  }
  return "";
}

Element ResourceTrees::definition_of(Element element) {
  const std::string reference = file_.text(element, "ref");
  if (reference.empty()) return element;
  const std::string_view type = element.name();
  Element without_prefix;
  for (const Element definition : definitions_) {
    if (definition.name() != type) continue;
    const std::string name = type == "ip" ? file_.text(definition, "address") : name_of(definition);
    if (name == reference) return definition;
    if (type == "ip" && name.substr(0, name.find('/')) == reference) without_prefix = definition;
  }
  return without_prefix;
}

void ResourceTrees::add(Element element, Inherited inherited, FlatTree& tree) {
  Translation& translation = file_.translation();
  const std::string_view type = element.name();
  const Element definition = definition_of(element);
  const bool again = !used_.insert(definition).second;
  Translated translated = definition ? translate_resource(file_, definition, inherited) : Translated();
  if (!translated.known) {
    translation.warn(file_.place(element), "<{}> {}, so its service is imported as stopped", type,
                     definition ? "has no equivalent" : "refers to nothing in <resources>");
    file_.skip(definition);
    tree.complete = false;
  } else if (again && is_one_of(type, "ip fs lvm")) {
    translation.warn(file_.place(element),
                     "this <{}> can run only once and is in use already; it is left out here", type);
  } else if (const std::string name = name_of(definition); translated.primitive) {
    read_actions(definition, *translated.primitive);
    read_actions(element, *translated.primitive);
    const std::string id = type == "ip" ? "ip-" + translated.primitive->params.get("ip") : name;
    tree.members.push_back(
        {element, definition, id.empty() ? std::string(type) : id, std::move(*translated.primitive)});
  }
  add_children(element, inherited, tree);
}

// <action name="status" interval="20" timeout="30"/>
void ResourceTrees::read_actions(Element element, Primitive& primitive) {
  for (const Element action : file_.children(element, "action")) {
    const std::string name = file_.text(action, "name");
    if (!is_one_of(name, "status monitor start stop")) continue;
    Pairs& operation = name == "start"  ? primitive.start
                       : name == "stop" ? primitive.stop
                                        : primitive.monitor;
    if (const std::string timeout = file_.text(action, "timeout"); timeout != "0")
      operation.set("timeout", rgmanager_time(timeout));
    if (&operation != &primitive.monitor) continue;
    file_.text(action, "depth");
    const std::string interval = file_.text(action, "interval");
    interval == "0" ? operation.set("enabled", "false") : operation.set("interval", rgmanager_time(interval));
  }
}

void ResourceTrees::report_unused() {
  for (const Element definition : definitions_) {
    if (used_.contains(definition)) continue;
    file_.translation().note(file_.place(definition), "no service uses this <{}>, so it is left out",
                             definition.name());
    file_.skip(definition);
  }
}

}  // namespace systole::importers
