#include "controller/inputs/cib_export.h"

#include <algorithm>

namespace systole::controller {
namespace {

constexpr std::string_view kExportMark = "<!-- systole-cib-export 1:";

bool is_our_export(const Bytes& content) { return as_text(content).starts_with(kExportMark); }

std::string marked(std::string_view xml) {
  return fmt::format("{} a copy of the configuration. Changes to this file have no effect. -->\n{}",
                     kExportMark, xml);
}

}  // namespace

CibExport::CibExport(Files& files, Logger log, const std::string& directory)
    : files_(files), log_(std::move(log)), directory_(directory), path_(directory + "/cib.xml") {}

void CibExport::find_checkpoints() {
  std::vector<std::pair<WallTime, std::string>> found;
  for (const std::string& name : files_.list(directory_).value_or(std::vector<std::string>())) {
    if (!name.starts_with("cib-") || !name.ends_with(".raw")) continue;
    const std::string path = fmt::format("{}/{}", directory_, name);
    const auto content = files_.read(path);
    const auto status = files_.status(path);
    if (content && status && is_our_export(*content)) found.emplace_back(status->changed, path);
  }
  std::ranges::sort(found);
  checkpoints_.clear();
  for (auto& [changed, path] : found) checkpoints_.push_back(std::move(path));
}

Result<void> CibExport::add_checkpoint(std::string_view xml, const cib::Version& version) {
  const std::string path = fmt::format("{}/cib-{}.raw", directory_, version.epoch), text = marked(xml);
  const auto present = files_.read(path);
  if (present && (!is_our_export(*present) || as_text(*present) == text)) return {};
  if (auto written = files_.write_atomic(path, as_bytes(text), 0600); !written) return written;
  std::erase(checkpoints_, path);
  checkpoints_.push_back(path);
  for (; checkpoints_.size() > kMostCheckpoints; checkpoints_.pop_front())
    if (auto removed = files_.remove(checkpoints_.front()); !removed) return removed;
  return {};
}

void CibExport::start(const cib::Version& loaded) {
  find_checkpoints();
  const auto content = files_.read(path_);
  if (!content && content.error().code == Errc::kNotFound) return;
  if (!content || !is_our_export(*content)) {
    return log_.warning(
        "{} was not written by Systole and is not loaded; to take it over, run: crm import pacemaker", path_);
  }
  const auto document = cib::Document::parse(as_text(*content));
  newer_than_journal_ = !document || document->version() > loaded;
  if (newer_than_journal_) {
    log_.warning(
        "{0} is newer than the journal and is not loaded; if no other node has the configuration, run: "
        "cibadmin --replace --force --xml-file {0}",
        path_);
  }
}

Result<void> CibExport::write(std::string_view xml, bool has_resources) {
  const auto present = files_.read(path_);
  if (!present && present.error().code != Errc::kNotFound) return fail(present.error());
  if (present && (newer_than_journal_ || !is_our_export(*present))) {
    if (!has_resources) return {};
    if (auto kept = keep(is_our_export(*present) ? "previous" : "pacemaker"); !kept) return kept;
  }
  newer_than_journal_ = false;
  return files_.write_atomic(path_, as_bytes(marked(xml)), 0600);
}

// Pacemaker discards a cib.xml that does not match cib.xml.sig, so the signature goes with its file.
Result<void> CibExport::keep(std::string_view suffix) {
  std::string kept = fmt::format("{}.{}", path_, suffix);
  for (int number = 2; files_.status(kept); ++number) kept = fmt::format("{}.{}-{}", path_, suffix, number);
  for (const char* part : {"", ".sig"}) {
    const auto content = files_.read(path_ + part);
    if (!content && content.error().code == Errc::kNotFound) continue;
    if (!content) return fail(content.error());
    if (auto written = files_.write_atomic(kept + part, *content, 0600); !written) return written;
  }
  log_.notice("Kept the earlier {} as {}", path_, kept);
  return files_.remove(path_ + ".sig");
}

}  // namespace systole::controller
