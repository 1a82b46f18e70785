#include "cib/identity/export_state.h"

#include <fmt/format.h>

#include "base/sha256.h"
#include "base/text.h"

namespace systole::cib {
namespace {

constexpr std::string_view kExportRecordLead = "systole-export 1\n";

// Pacemaker signs each file that it writes. A backup of its CIB has no signature, but names its release.
bool is_from_pacemaker(const Document& document, bool is_signed) {
  const pugi::xml_node pair = document.section("crm_config").find_node([](pugi::xml_node node) {
    return std::string_view(node.attribute("name").value()) == "dc-version";
  });
  return is_signed || (pair && !std::string_view(pair.attribute("value").value()).ends_with("-systole"));
}

}  // namespace

std::string ExportRecord::digest_of(std::string_view content) { return sha256_hex(content); }

bool ExportRecord::knows(std::string_view content) const {
  const std::string digest = digest_of(content);
  return digest == on_disk || digest == being_written;
}

std::string ExportRecord::text() const {
  return fmt::format("{}on-disk {}\nbeing-written {}\n", kExportRecordLead, on_disk, being_written);
}

ExportRecord ExportRecord::parse(std::string_view text) {
  ExportRecord record;
  if (!text.starts_with(kExportRecordLead)) return record;
  for (const std::string_view line : split<std::string_view>(text, "\n")) {
    const std::vector<std::string> words = split(line);
    if (words.size() == 2 && words[0] == "on-disk") record.on_disk = words[1];
    if (words.size() == 2 && words[0] == "being-written") record.being_written = words[1];
  }
  return record;
}

bool have_same_configuration(const Document& a, const Document& b) {
  return to_xml(a.section("configuration")) == to_xml(b.section("configuration"));
}

Document with_status_of(const Document& own, const Document& other) {
  Document joined = own.clone();
  pugi::xml_node root = joined.root();
  for (const pugi::xml_attribute attribute : own.root().attributes())
    if (classify_root_attribute(attribute.name()) == RootAttribute::kRuntime)
      root.remove_attribute(attribute.name());
  for (const pugi::xml_attribute attribute : other.root().attributes())
    if (classify_root_attribute(attribute.name()) == RootAttribute::kRuntime) root.append_copy(attribute);
  root.remove_child("status");
  root.append_copy(other.section("status"));
  joined.set_version({own.version().admin_epoch, own.version().epoch, 0});
  return joined;
}

FoundExport examine_export(const std::optional<std::string>& content, bool is_signed,
                           const ExportRecord& record, const Document& journaled) {
  if (!content) return {record.on_disk.empty() ? ExportState::kUnchanged : ExportState::kGone};
  if (record.knows(*content)) return {};
  auto document = Document::parse(*content);
  const bool is_marked = content->starts_with(kExportMark);
  if (!is_marked && (document ? is_from_pacemaker(*document, is_signed) : is_signed))
    return {ExportState::kPacemakers};
  if (!document || !document->section("configuration")) return {ExportState::kTorn};
  if (have_same_configuration(*document, journaled)) return {};
  // Without a record, nothing shows that anybody has touched an export of ours.
  const bool is_unrecorded = is_marked && record.on_disk.empty();
  if (is_unrecorded && document->version() <= journaled.version()) return {ExportState::kNoNewerThanJournal};
  return {is_unrecorded ? ExportState::kNewerThanJournal : ExportState::kReplaced, std::move(*document),
          ExportRecord::digest_of(*content)};
}

}  // namespace systole::cib
