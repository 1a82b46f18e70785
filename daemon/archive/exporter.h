// Exporter: keeps cib.xml up to date, one second after each change. The journal records each export before
// and after it is written, so that the next start can tell whether somebody has replaced the file. One export
// is under way at a time, and it is tried again until it succeeds. Runs on the main loop.
//
// A file that somebody replaces while the daemon runs is set aside and written again. Otherwise the next
// start of the whole cluster would load it, perhaps months later.
#pragma once

#include "base/lifetime.h"
#include "base/timer.h"
#include "cib/identity/export_state.h"
#include "cib/journal/journal.h"
#include "controller/inputs/cib_export.h"

namespace systole::daemon {

class Exporter {
 public:
  struct Parts {
    Timers& timers;
    Logger log;
    cib::Journal& journal;
    std::shared_ptr<controller::CibExport> file;
    // Runs the first function on a thread that may wait for the disk, and then the second on the main loop.
    std::function<void(std::function<void()>, std::function<void()>)> in_background;
    std::function<const cib::Document&()> document;
    std::function<bool()> must_wait;                  // The file that is there may still be loaded.
    std::function<cib::ExportRecord()> first_record;  // Asked once that wait is over.
    std::function<void(const cib::Document&)> set_aside;
  };
  static constexpr Seconds kDelay{1}, kRetry{5}, kFinishWithin{2}, kLookEvery{2};

  explicit Exporter(Parts parts)
      : parts_(std::move(parts)), next_(parts_.timers), deadline_(parts_.timers), next_look_(parts_.timers) {}

  void export_soon();
  void finish(std::function<void()> done);  // Exports what is due at once. `done` comes within kFinishWithin.
  const std::string& warning() const { return warning_; }  // Empty unless the last attempt has failed.

 private:
  struct Export {
    std::string text;
    cib::Version version;
    bool has_resources = false;
  };
  void watch();
  void look(std::function<void()> then);
  void examine(const controller::CibExport::Unknown& file);
  void export_at_once();
  void begin();
  void announce();
  void write();
  void record(cib::ExportRecord record, std::function<void()> then);
  void failed(const Error& error);
  void ended();
  void answer_finish();

  Parts parts_;
  std::optional<cib::ExportRecord> record_;  // As the journal was last given it.
  bool due_ = false;                         // The CIB has changed since the last export began.
  std::shared_ptr<const Export> underway_;   // Also while it waits to be tried again.
  std::string warning_;
  std::function<void()> finished_;
  Timer next_, deadline_, next_look_;
  Lifetime alive_;
};

}  // namespace systole::daemon
