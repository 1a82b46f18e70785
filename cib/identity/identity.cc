#include "cib/identity/identity.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "base/text.h"

namespace systole::cib {
namespace {

constexpr std::string_view kIdentityLead = "systole-cluster 1 ";
constexpr std::string_view kSetAsideField = " aside=";
constexpr std::string_view kOwnProperties = "cluster-infrastructure cluster-name dc-version have-watchdog";

// A comment must not contain two hyphens, so only letters and digits stand for themselves.
std::string percent_encoded(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    encoded += byte < 0x80 && std::isalnum(byte) != 0 ? std::string(1, c) : fmt::format("%{:02x}", byte);
  }
  return encoded;
}

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '%' && at + 2 < text.size()) {
      byte = leading_number(text.substr(at + 1, 2), byte, 16);
      at += 2;
    }
    decoded += static_cast<char>(byte);
  }
  return decoded;
}

// Node attributes are left out, because the daemons write standby themselves.
bool has_only_what_daemons_write(const Document& document) {
  for (const pugi::xml_node section : document.section("configuration").children()) {
    if (!is_one_of(section.name(), "crm_config nodes") && !section.first_child().empty()) return false;
  }
  for (const pugi::xml_node set : document.section("crm_config").children())
    for (const pugi::xml_node pair : set.children("nvpair"))
      if (!is_one_of(pair.attribute("name").value(), kOwnProperties)) return false;
  return true;
}

}  // namespace

bool ClusterIdentity::was_stored_under(const ClusterLabel& configured) const {
  const bool name_unknown = id.empty() && label.name.empty();
  return (name_unknown || label.name == configured.name) &&
         (label.uuid.empty() || configured.uuid.empty() || label.uuid == configured.uuid);
}

std::string ClusterIdentity::text() const {
  return fmt::format("{}id={} counts={:d} name={} uuid={}", kIdentityLead, percent_encoded(id), counts,
                     percent_encoded(label.name), percent_encoded(label.uuid));
}

std::optional<ClusterIdentity> ClusterIdentity::parse(std::string_view text) {
  if (!text.starts_with(kIdentityLead)) return std::nullopt;
  ClusterIdentity identity;
  for (const std::string_view field : split<std::string_view>(text.substr(kIdentityLead.size()))) {
    const std::size_t equals = field.find('=');
    if (equals == std::string_view::npos) return std::nullopt;
    const std::string_view key = field.substr(0, equals);
    const std::string value = percent_decoded(field.substr(equals + 1));
    if (key == "id") identity.id = value;
    if (key == "counts") identity.counts = value == "1";
    if (key == "name") identity.label.name = value;
    if (key == "uuid") identity.label.uuid = value;
  }
  return identity;
}

std::string ClusterIdentity::as_comment(std::string_view set_aside) const {
  return fmt::format("<!-- {}{}{} -->", text(), set_aside.empty() ? "" : kSetAsideField, set_aside);
}

std::optional<ClusterIdentity> ClusterIdentity::take_from(Document& stored, std::string* set_aside) {
  const pugi::xml_node comment = stored.root().previous_sibling();
  if (comment.type() != pugi::node_comment) return std::nullopt;
  const std::string text(trimmed(comment.value()));
  auto identity = parse(text);
  if (const std::size_t field = text.find(kSetAsideField);
      set_aside != nullptr && field != std::string::npos) {
    const std::size_t value = field + kSetAsideField.size();
    *set_aside = text.substr(value, text.find(' ', value) - value);
  }
  stored.root().parent().remove_child(comment);
  return identity;
}

ClusterIdentity ClusterIdentity::infer(const Document& document) {
  const pugi::xml_node name = document.section("crm_config").find_node([](pugi::xml_node pair) {
    return std::string_view(pair.attribute("name").value()) == "cluster-name";
  });
  return {{}, !has_only_what_daemons_write(document), {name.attribute("value").value(), {}}};
}

bool lists_most_of(const Document& document, const std::set<std::string>& nodes) {
  const auto listed = std::ranges::count_if(nodes, [&](const std::string& node) {
    return !document.section("nodes").find_child_by_attribute("node", "uname", node.c_str()).empty();
  });
  return 2 * static_cast<std::size_t>(listed) > nodes.size();
}

}  // namespace systole::cib
