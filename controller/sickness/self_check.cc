#include "controller/sickness/self_check.h"

namespace systole::controller {

const cib::Sickness& SelfCheck::look(const std::optional<std::string>& journal_error, bool executor_silent) {
  using enum cib::Sickness::Disk;
  if (++looks_ >= kLooksPerProbe) {
    overdue_ |= probing_;
    if (!probing_) probe();
  }
  const std::optional<std::string>& error = probe_error_ ? probe_error_ : journal_error;
  if (overdue_ || !error)
    found_ = {overdue_ ? kHangs : kWorks};
  else if (found_.disk != kFails)  // The first error stays, because each change makes the DC plan.
    found_ = {kFails, *error};
  found_.executor_silent = executor_silent;
  return found_;
}

void SelfCheck::probe() {
  looks_ = 0;
  probing_ = true;
  journal_.probe([this, alive = alive_.watch()](const Result<void>& written) {
    if (!alive) return;
    probing_ = false;
    overdue_ = looks_ >= kLooksPerProbe;
    probe_error_ = written ? std::nullopt : std::optional(written.error().message);
    if (written && !overdue_) passed_();
  });
}

}  // namespace systole::controller
