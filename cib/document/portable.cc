#include "cib/document/portable.h"

#include "cib/schema/schema.h"

namespace systole::cib {
namespace {

// Replaces an attribute of the first tag, with the blank before it. Values have '>' and '"' escaped.
void replace_root_attribute(std::string& xml, const std::string& name, const std::string& replacement) {
  const std::string opening = " " + name + "=\"";
  const std::string_view tag = std::string_view(xml).substr(0, xml.find('>'));
  const std::size_t begin = tag.find(opening);
  if (begin == std::string_view::npos) return;
  const std::size_t quote = tag.find('"', begin + opening.size());
  if (quote != std::string_view::npos) xml.replace(begin, quote + 1 - begin, replacement);
}

}  // namespace

void make_portable(std::string& xml) {
  if (!xml.starts_with("<cib ")) return;
  replace_root_attribute(xml, "update-quorum", "");
  replace_root_attribute(xml, "crm_feature_set", fmt::format(" crm_feature_set=\"{}\"", kFeatureSet));
}

}  // namespace systole::cib
