// bundle.
#include "admin/language/parse_parts.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/schema/schema_grammar.h"

namespace systole::crm {
namespace {

// NAME=VALUE words as attributes of `element`; the schema says which there are.
Result<void> bundle_options(Parsing& p, pugi::xml_node element) {
  const auto* grammar = cib::Grammar::find(name_of(element));
  while (is_assignment(p.c.peek()) && !accept_description(p.c, p.node)) {
    const auto option = split_assignment(p.c.peek());
    if (grammar->attribute(option.name) == nullptr) {
      Words names;
      for (const auto& known : grammar->attributes) names.emplace_back(known.name);
      return p.c.error(fmt::format("{} has no option {}", name_of(element), option.name), option.name, names);
    }
    if (option.name == "id") {
      if (auto given = take_given_id(p.c, option.value, p.used); !given) return given;
    }
    set_attr(element, option.name, option.value);
    p.c.next();
  }
  return {};
}

pugi::xml_node bundle_part(Parsing& p, const char* element) {
  const auto part = p.node.child(element);
  return part ? part : add_child(p.node, element);
}

Result<void> bundle_mapping(Parsing& p, const char* within, const std::string& element) {
  auto mapping = add_child(bundle_part(p, within), element);
  if (auto options = bundle_options(p, mapping); !options) return options;
  if (!mapping.attribute("id"))
    set_attr(mapping, "id", unused_id(fmt::format("{}-{}", attr(p.node, "id"), element), p.used));
  return {};
}

Result<void> bundle_primitive(Parsing& p) {
  if (!valid_id(p.c.peek())) return p.c.error("a primitive's id is expected");
  if (p.node.child(kMember)) return p.c.error("a bundle has at most one primitive");
  add_child(p.node, kMember, p.c.next());
  return {};
}

}  // namespace

Result<void> parse_bundle(Parsing& p) {
  if (auto id = parse_id(p, "the bundle's id"); !id) return fail(id.error());
  bool has_runtime = false;
  while (!p.c.done()) {
    const std::string word = lower_case(p.c.peek());
    const bool runtime = word == "docker" || word == "podman" || word == "rkt";
    if (runtime && has_runtime) return p.c.error("a bundle has one of docker, podman and rkt");
    has_runtime |= runtime;
    Result<void> parsed;
    if (runtime || word == "network" || word == "storage") {
      p.c.next();
      parsed = bundle_options(p, bundle_part(p, word.c_str()));
    } else if (p.c.accept("port-mapping") || p.c.accept("storage-mapping")) {
      parsed = bundle_mapping(p, word == "port-mapping" ? "network" : "storage", word);
    } else if (p.c.accept("primitive")) {
      parsed = bundle_primitive(p);
    } else if (word == "meta" || word == "params" || p.c.peek().starts_with("description=")) {
      parsed = parse_clauses(p, false);
    } else {
      return {};
    }
    if (!parsed) return parsed;
  }
  if (!has_runtime) return p.c.error("docker, podman or rkt with image=IMAGE is missing");
  return {};
}

}  // namespace systole::crm
