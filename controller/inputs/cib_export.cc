#include "controller/inputs/cib_export.h"

#include <algorithm>

namespace systole::controller {
namespace {

bool is_our_export(const Bytes& content) { return as_text(content).starts_with(cib::kExportMark); }

}  // namespace

CibExport::CibExport(Files& files, Logger log, const std::string& directory, cib::ExportState found)
    : files_(files),
      log_(std::move(log)),
      directory_(directory),
      path_(directory + "/cib.xml"),
      found_(found) {}

std::string CibExport::marked(std::string_view xml) {
  return fmt::format(
      "{} a copy of the configuration. A changed file is loaded only when the whole cluster starts. -->\n{}",
      cib::kExportMark, xml);
}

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
  checkpoints_.emplace();
  for (auto& [changed, path] : found) checkpoints_->push_back(std::move(path));
}

Result<void> CibExport::add_checkpoint(std::string_view text, const cib::Version& version) {
  if (!checkpoints_) find_checkpoints();
  const std::string path = fmt::format("{}/cib-{}.raw", directory_, version.epoch);
  const auto present = files_.read(path);
  if (present && (!is_our_export(*present) || as_text(*present) == text)) return {};
  if (auto written = files_.write_atomic(path, as_bytes(text), 0600); !written) return written;
  std::erase(*checkpoints_, path);
  checkpoints_->push_back(path);
  for (; checkpoints_->size() > kMostCheckpoints; checkpoints_->pop_front())
    if (auto removed = files_.remove(checkpoints_->front()); !removed) return removed;
  return {};
}

Result<bool> CibExport::write(std::string_view text, bool has_resources, const cib::ExportRecord& record) {
  using enum cib::ExportState;
  // A daemon that starts on a full disk has not made it.
  if (auto made = files_.make_directory(directory_, 0750); !made) return fail(made.error());
  const auto present = files_.read(path_);
  if (!present && present.error().code != Errc::kNotFound) return fail(present.error());
  const bool predates_record =
      present && record.on_disk.empty() && found_ == kUnchanged && is_our_export(*present);
  if (present && !predates_record && !record.knows(as_text(*present))) {
    const bool is_pacemakers =
        !is_our_export(*present) && (found_ == kPacemakers || files_.status(path_ + ".sig"));
    if (!has_resources && (is_pacemakers || found_ == kNewerThanJournal)) return false;
    if (auto kept = keep(is_pacemakers ? "pacemaker" : "previous"); !kept) return fail(kept.error());
  }
  return files_.write_atomic(path_, as_bytes(text), 0600).transform([this] {
    found_ = kUnchanged;
    seen_.reset();
    return true;
  });
}

std::optional<CibExport::Unknown> CibExport::look(const cib::ExportRecord& record) {
  const auto status = files_.status(path_);
  if (!status || (seen_ && seen_->size == status->size && seen_->changed == status->changed)) return {};
  const auto content = files_.read(path_);
  if (!content) return {};
  seen_ = *status;
  if (record.knows(as_text(*content))) return {};
  return Unknown{std::string(as_text(*content)), files_.status(path_ + ".sig").has_value()};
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
