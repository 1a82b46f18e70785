#include "cib/agents/basis.h"

#include <algorithm>

#include "base/sha256.h"
#include "cib/agents/record.h"
#include "cib/tree/elements.h"

namespace systole::cib {

using namespace tree;

namespace {

constexpr std::string_view kBaseMark = " base=";

// Empty if the document has no agents' state.
std::string remark_for(const Document& document) {
  constexpr std::size_t kDigits = 16;
  const Objects configuration(document.root());
  const AgentsByKey record = record_of(configuration);
  std::string state;
  for (const auto& [key, agent] : record) state += key + '\n';
  for (const auto& [key, placed] : parts_of(configuration))
    if (agent_of(placed.part, record, configuration, configuration))
      for (const pugi::xml_node element : placed.elements) state += key + to_xml(element) + '\n';
  if (state.empty()) return {};
  return std::string(kBaseMark) +
         sha256_hex(to_string(configuration_version(document.version())) + state).substr(0, kDigits);
}

std::string_view remark_in(pugi::xml_node root) {
  const std::string_view client = attr(root, "update-client");
  return client.substr(std::min(client.rfind(kBaseMark), client.size()));
}

Basis basis_of_cib(pugi::xml_node given, const Document& present) {
  const Version version = configuration_version(version_of(given)),
                now = configuration_version(present.version());
  const auto is_equal = [&](const char* name) { return attr(given, name) == attr(present.root(), name); };
  if (version == now &&
      std::ranges::all_of(std::array{"cib-last-written", "update-origin", "update-client", "update-user"},
                          is_equal))
    return Basis::kPresent;
  if (const std::string_view remark = remark_in(given); !remark.empty())
    return remark == remark_for(present) ? Basis::kPresent : Basis::kOlder;
  return version < now ? Basis::kOlder : Basis::kUnknown;
}

}  // namespace

Basis basis_of(pugi::xml_node given, const Document& present) {
  if (name_of(given) == "cib") return basis_of_cib(given, present);
  if (name_of(given) != "diff") return Basis::kUnknown;
  const Version source = configuration_version(version_of(given.child("version").child("source"))),
                target = configuration_version(version_of(given.child("version").child("target")));
  return source == configuration_version(present.version()) && target >= source ? Basis::kPresent
                                                                                : Basis::kOlder;
}

std::string base_remark(const Document& copy) {
  const std::string_view earlier = remark_in(copy.root());
  return earlier.empty() ? remark_for(copy) : std::string(earlier);
}

}  // namespace systole::cib
