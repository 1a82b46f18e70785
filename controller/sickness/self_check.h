// SelfCheck: observes whether this node can store. It counts its owner's looks instead of reading a clock, so
// that a pause of the whole machine is not taken for a disk that hangs.
#pragma once

#include "base/lifetime.h"
#include "cib/journal/journal.h"
#include "cib/reading/sickness.h"

namespace systole::controller {

class SelfCheck {
 public:
  static constexpr Milliseconds kLook{2500};
  static constexpr unsigned kLooksPerProbe = 2;  // A probe that takes as long counts as hanging.

  // `passed` is called when a probe has succeeded in time.
  SelfCheck(cib::Journal& journal, std::function<void()> passed)
      : journal_(journal), passed_(std::move(passed)) {}

  // Every kLook. `journal_error`: why the journal refuses its entries, if it does.
  const cib::Sickness& look(const std::optional<std::string>& journal_error, bool executor_silent);
  const cib::Sickness& found() const { return found_; }

 private:
  void probe();

  cib::Journal& journal_;
  std::function<void()> passed_;
  unsigned looks_ = kLooksPerProbe;  // Since the last probe began.
  bool probing_ = false;
  bool overdue_ = false;  // Until a probe ends in time.
  std::optional<std::string> probe_error_;
  cib::Sickness found_;
  Lifetime alive_;
};

}  // namespace systole::controller
