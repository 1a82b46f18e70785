#include "cib/ops/formats.h"

#include <cstdlib>

#include "base/text.h"
#include "cib/schema/schema.h"
#include "cib/schema/upgrade.h"

namespace systole::cib {
namespace {

constexpr const char* kLatestKnownSchema = "pacemaker-4.0";
constexpr std::pair kLatestKnownFeatures{3UL, 20UL};

bool is_newer_feature_set(std::string_view text) {
  const unsigned long major = take_number<unsigned long>(text).value_or(0);
  const unsigned long minor = text.starts_with('.') ? leading_number<unsigned long>(text.substr(1)) : 0;
  return std::pair(major, minor) > kLatestKnownFeatures;
}

// What the CIB already says is accepted, so that one that an earlier release stored can still be replaced.
Result<void> refuse_newer(pugi::xml_node root, std::string_view name, const char* value) {
  if (std::string_view(value) == root.attribute(std::string(name).c_str()).value()) return {};
  if (name == "validate-with" && value != std::string_view("pacemaker-next") &&
      schema_rank(value) > schema_rank(kLatestKnownSchema))
    return fail(Errc::kInvalidConfig, "the schema {} is newer than this release supports (up to {})", value,
                kLatestKnownSchema);
  if (name == "crm_feature_set" && is_newer_feature_set(value))
    return fail(Errc::kInvalidConfig, "the feature set {} is newer than this release supports (up to {}.{})",
                beginning(value, 40), kLatestKnownFeatures.first, kLatestKnownFeatures.second);
  return {};
}

Result<void> refuse_newer(pugi::xml_node root, pugi::xml_node given) {
  if (given.name() == std::string_view("cib"))
    for (const pugi::xml_attribute attribute : given.attributes())
      if (auto ok = refuse_newer(root, attribute.name(), attribute.value()); !ok) return ok;
  for (const pugi::xml_node change : given.children("change")) {
    if (change.attribute("path").value() != std::string_view("/cib")) continue;
    for (const pugi::xml_node set : change.child("change-list").children("change-attr"))
      if (auto ok = refuse_newer(root, set.attribute("name").value(), set.attribute("value").value()); !ok)
        return ok;
  }
  return {};
}

bool may_name_a_format(const Op& op) {
  const bool writes =
      op.kind == Op::Kind::kReplace || op.kind == Op::Kind::kModify || op.kind == Op::Kind::kPatch;
  return writes && !op.of_dc && op.section != "status" &&
         (op.xml.find("validate-with") != std::string::npos ||
          op.xml.find("crm_feature_set") != std::string::npos);
}

}  // namespace

Result<Op> with_formats_resolved(const Document& document, Op op) {
  if (op.kind == Op::Kind::kUpgrade) {
    if (const auto after = upgraded(document)) {
      op.kind = Op::Kind::kPatch;
      op.xml = diff(document, after->document, false);
    }
  } else if (may_name_a_format(op)) {
    if (const auto given = parse_xml(op.xml))
      if (auto ok = refuse_newer(document.root(), given->document_element()); !ok)
        return fail(std::move(ok.error()));
  }
  return op;
}

}  // namespace systole::cib
