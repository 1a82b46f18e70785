#include "daemon/archive/exporter.h"

#include "controller/inputs/exported_xml.h"

namespace systole::daemon {

void Exporter::export_soon() {
  due_ = true;
  if (!underway_ && !next_.pending()) next_.start(kDelay, [this] { begin(); });
}

void Exporter::finish(std::function<void()> done) {
  finished_ = std::move(done);
  deadline_.start(kFinishWithin, [this] { answer_finish(); });
  look([this] { export_at_once(); });
}

void Exporter::watch() {
  next_look_.start(kLookEvery, [this] { look([this] { watch(); }); });
}

// An export that is due replaces the file anyway, and keeps an unknown one as cib.xml.previous.
void Exporter::look(std::function<void()> then) {
  if (!record_ || due_ || underway_) return then();
  const auto unknown = std::make_shared<std::optional<controller::CibExport::Unknown>>();
  parts_.in_background([file = parts_.file, known = *record_, unknown] { *unknown = file->look(known); },
                       [this, alive = alive_.watch(), unknown, then = std::move(then)] {
                         if (!alive) return;
                         if (*unknown) examine(**unknown);
                         then();
                       });
}

void Exporter::examine(const controller::CibExport::Unknown& file) {
  const cib::FoundExport found =
      cib::examine_export(file.text, file.is_signed, record_.value(), parts_.document());
  if (found.state != cib::ExportState::kReplaced) return;
  parts_.set_aside(found.document.value());
  export_soon();
}

void Exporter::export_at_once() {
  if (underway_ && !next_.pending()) return;
  next_.cancel();
  if (underway_) return announce();
  if (due_ && !parts_.must_wait()) return begin();
  answer_finish();
}

void Exporter::answer_finish() {
  deadline_.cancel();
  if (finished_) std::exchange(finished_, nullptr)();
}

void Exporter::begin() {
  if (parts_.must_wait()) return export_soon();
  due_ = false;
  if (!record_) {
    record_ = parts_.first_record();
    watch();
  }
  const cib::Document& document = parts_.document();
  underway_ = std::make_shared<const Export>(
      Export{controller::CibExport::marked(controller::configuration_xml(document)), document.version(),
             !document.section("resources").first_child().empty()});
  announce();
}

void Exporter::announce() {
  record({record_->on_disk, cib::ExportRecord::digest_of(underway_->text)}, [this] { write(); });
}

void Exporter::write() {
  const auto written = std::make_shared<Result<bool>>();
  const auto checkpoint = std::make_shared<Result<void>>();
  parts_.in_background(
      [file = parts_.file, what = underway_, known = *record_, written, checkpoint] {
        *written = file->write(what->text, what->has_resources, known);
        if (*written) *checkpoint = file->add_checkpoint(what->text, what->version);
      },
      [this, alive = alive_.watch(), written, checkpoint] {
        if (!alive) return;
        if (!*written) return failed(written->error());
        const cib::ExportRecord& known = *record_;
        record({**written ? known.being_written : known.on_disk, {}},
               [this, checkpoint] { *checkpoint ? ended() : failed(checkpoint->error()); });
      });
}

void Exporter::record(cib::ExportRecord record, std::function<void()> then) {
  record_ = std::move(record);
  parts_.journal.store({{cib::ExportRecord::kKey, record_->text()}},
                       [this, alive = alive_.watch(), then = std::move(then)](const Result<void>& stored) {
                         if (alive) stored ? then() : failed(stored.error());
                       });
}

// A failure is logged when it begins, not each time.
void Exporter::failed(const Error& error) {
  const bool begins = warning_.empty();
  warning_ = fmt::format("Could not save cib.xml: {}", error.message);
  if (begins) parts_.log.warning("{}", warning_);
  next_.start(kRetry, [this] { announce(); });
  answer_finish();
}

void Exporter::ended() {
  underway_.reset();
  const bool is_late = !std::exchange(warning_, {}).empty();
  if (due_ && (finished_ || is_late)) return begin();
  if (due_) export_soon();
  answer_finish();
}

}  // namespace systole::daemon
