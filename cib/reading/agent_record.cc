#include "cib/reading/agent_record.h"

#include "base/sha256.h"

namespace systole::cib {

std::string record_entry_id(const std::string& key) {
  constexpr std::size_t kDigits = 16;
  return fmt::format("{}-{}", kAgentRecord, sha256_hex(key).substr(0, kDigits));
}

pugi::xml_node record_entry(const Document& document, const std::string& key) {
  return document.section("crm_config")
      .find_child_by_attribute("id", kAgentRecord)
      .find_child_by_attribute("nvpair", "name", key.c_str());
}

}  // namespace systole::cib
