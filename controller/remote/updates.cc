#include "controller/remote/updates.h"

#include <algorithm>

#include "base/monitor_options.h"
#include "controller/remote/limits.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr std::size_t kLongText = 4096;  // Bytes.

// Names end up in XPath expressions, so they have no quotes.
bool is_plain_word(std::string_view text, std::size_t most = limits::kUpdate) {
  return text.size() <= most &&
         std::ranges::none_of(text,
                              [](char c) {
                                return static_cast<unsigned char>(c) < ' ' || c == '\'' || c == '"' ||
                                       c == '\x7f';
                              }) &&
         lrmd::printable(text, most) == text;
}

}  // namespace

wire::Update to_wire(const HistoryUpdate& update) {
  const Recorded& op = update.op;
  wire::Update w;
  w.set_resource(op.resource);
  w.set_agent_class(op.kind.agent_class);
  w.set_provider(op.kind.provider);
  w.set_type(op.kind.type);
  w.set_task(op.task);
  w.set_interval_ms(static_cast<std::uint32_t>(op.interval_ms));
  w.set_transition_key(op.transition_key);
  w.set_digest(op.digest);
  w.set_started_digest(op.started_digest);
  // Without that record a change of any parameter restarts the resource, which is safe.
  if (op.restart && is_plain_word(op.restart->parameters, kLongText)) {
    w.set_restart_parameters(op.restart->parameters);
    w.set_restart_digest(op.restart->digest);
  }
  w.set_migrate_source(op.migrate_source);
  w.set_migrate_target(op.migrate_target);
  w.set_call_id(op.call_id);
  w.set_rc(op.rc);
  w.set_status(op.status);
  w.set_exit_reason(op.exit_reason);
  w.set_changed(op.changed);
  w.set_exec_ms(op.exec_ms);
  w.set_queue_ms(op.queue_ms);
  w.set_shutdown_lock(op.shutdown_lock);
  w.set_degraded(op.degraded);
  w.set_clears_itself(op.clears_itself);
  w.set_by_check(op.by_check);
  w.set_advised_timeouts(op.kind.advice.text());
  w.set_program_ended(op.check.ended);
  w.set_failed_checks(static_cast<std::uint32_t>(op.failed_checks));
  w.set_failing_ms(op.failing_ms);
  w.set_impairment(std::string(impairment_name(op.check.impairment)));
  w.set_impairment_lasts(op.check.lasts);
  w.set_certificate_expires(op.check.certificate_expires);
  for (const Entry& entry : update.entries) w.add_entries(entry.front().second);
  w.set_counts(update.failure.has_value());
  w.set_fatal(update.failure && update.failure->fatal);
  return w;
}

Result<HistoryUpdate> from_wire(const wire::Update& w, const std::string& node) {
  // A wrong clock is no reason to refuse a result.
  const auto in_range = [](std::int64_t time) {
    return std::clamp<std::int64_t>(time, 0, std::int64_t{1} << 33);
  };
  const auto words = {&w.resource(),       &w.agent_class(),    &w.provider(),      &w.type(),
                      &w.task(),           &w.transition_key(), &w.digest(),        &w.started_digest(),
                      &w.restart_digest(), &w.migrate_source(), &w.migrate_target()};
  if (w.resource().empty() || w.task().empty() || w.ByteSizeLong() > limits::kUpdate ||
      !std::ranges::all_of(words, [](const std::string* word) { return is_plain_word(*word); }) ||
      w.status() < static_cast<int>(lrmd::OpStatus::kPending) ||
      w.status() > static_cast<int>(lrmd::OpStatus::kInvalid))
    return fail(Errc::kParse, "it sent a malformed result");
  Recorded op{
      .resource = w.resource(),
      .kind = {w.agent_class(), w.provider(), w.type()},
      .task = w.task(),
      .interval_ms = w.interval_ms(),
      .node = node,
      .transition_key = w.transition_key(),
      .digest = w.digest(),
      .started_digest = w.started_digest(),
      .migrate_source = w.migrate_source(),
      .migrate_target = w.migrate_target(),
      .call_id = w.call_id(),
      .rc = w.rc(),
      .status = w.status(),
      .exit_reason = lrmd::printable(w.exit_reason(), kLongText),
      .changed = in_range(w.changed()),
      .exec_ms = in_range(w.exec_ms()),
      .queue_ms = in_range(w.queue_ms()),
      .shutdown_lock = in_range(w.shutdown_lock()),
      .degraded = w.degraded(),
      .clears_itself = w.clears_itself(),
      .by_check = w.by_check(),
      .failed_checks = static_cast<int>(std::min<std::uint32_t>(w.failed_checks(), kChecksThatConfirm)),
      .failing_ms = in_range(w.failing_ms()),
      .check = {impairment_named(w.impairment()), w.impairment_lasts(), in_range(w.certificate_expires()),
                w.program_ended()}};
  op.kind.advice.add(w.advised_timeouts());
  if (!w.restart_digest().empty() && is_plain_word(w.restart_parameters(), kLongText))
    op.restart = RestartRecord{w.restart_parameters(), w.restart_digest()};
  HistoryUpdate update{op, history_entries(op)};
  std::erase_if(update.entries, [&](const Entry& entry) {
    return std::ranges::count(w.entries(), entry.front().second) == 0;
  });
  if (w.counts()) update.failure = counts_as(op, w.fatal(), w.fatal());
  return update;
}

}  // namespace systole::controller
