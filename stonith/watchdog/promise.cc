#include "stonith/watchdog/promise.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace systole::stonith {
namespace {

constexpr std::uint64_t kLongestPromiseMs = 86'400'000;
constexpr Milliseconds kSlowProbe{2000};  // Probes that all take this long still keep the watchdog fed.

// Takes `label` and the number after it from the front of `text`.
std::optional<std::uint64_t> take_labelled(std::string_view& text, std::string_view label) {
  if (!text.starts_with(label)) return {};
  text.remove_prefix(label.size());
  std::string_view rest = text;
  const auto number = take_number<std::uint64_t>(rest);
  if (number) text = rest;
  return number;
}

}  // namespace

std::string promise_text(const Promise& promise) {
  return fmt::format("armed incarnation={} notice_ms={} hardware_ms={}", raw(promise.incarnation),
                     promise.notice.count(), promise.hardware.count());
}

std::optional<Promise> parse_promise(std::string_view text) {
  const auto incarnation = take_labelled(text, "armed incarnation=");
  const auto notice = take_labelled(text, " notice_ms=");
  const auto hardware = take_labelled(text, " hardware_ms=");
  if (!incarnation || !notice || !hardware || !(text.empty() || text.front() == ' ')) return {};
  if (*hardware == 0 || std::max(*notice, *hardware) > kLongestPromiseMs) return {};
  return Promise{Incarnation{*incarnation}, Milliseconds(*notice), Milliseconds(*hardware)};
}

Milliseconds ring_pause(const membership::ClusterConfig& config, Duration patience) {
  // Corosync uses all of its patience for every lost node, so the survivors need a margin on top of it.
  const bool corosync = config.provider == membership::Provider::kCorosync;
  const auto ring = std::chrono::ceil<Milliseconds>(corosync ? 2 * patience : patience);
  if (!config.quorum.device_votes) return ring;
  const membership::DeviceOptions& device = config.quorum.device;
  if (device.model == membership::DeviceOptions::Model::kNet) return ring + device.sync_timeout;
  // A quorum disk is not free before the vote of a dead holder has expired.
  return ring + std::max<Milliseconds>(device.sync_timeout, 2 * (device.timeout + ring) + Seconds(4));
}

// The pause may begin one interval after the last probe, and the last feeding may come one interval early.
Milliseconds notice_time(Milliseconds pause, Milliseconds survival) {
  return std::max(pause - survival, kSlowProbe) + 2 * kProbeInterval;
}

}  // namespace systole::stonith
