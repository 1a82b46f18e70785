#include "lrmd/watch/monitor_watches.h"

#include <algorithm>

#include "base/monitor_options.h"
#include "lrmd/agents.h"
#include "lrmd/invocation.h"
#include "lrmd/systemd/unit_files.h"
#include "lrmd/watch/watching_agents.h"

namespace systole::lrmd {

MonitorWatches::MonitorWatches(Ports ports, const Logger& log, const Paths& paths)
    : units_(ports, log, unit_program(paths), "only monitors notice failed units"),
      addresses_(ports, log, address_program(paths), "only monitors notice deleted addresses"),
      programs_(ports, log, process_program(paths), "only monitors notice programs that end"),
      daemons_(ports) {}

Watch* MonitorWatches::watch_of(const std::string& program) {
  if (program.ends_with(kAddressAgent)) return &addresses_;
  return program.ends_with(kProcessAgent) ? &programs_ : nullptr;
}

void MonitorWatches::add(const Operation& monitor, int key, const Offer& offer, const Alarm& alarm) {
  const bool switched_off = std::ranges::any_of(
      monitor.meta, [](const auto& each) { return monitor_option_in(each.first) == kMonitorOnCrash; });
  if (switched_off && !notices_only_crashes(monitor)) return remove(monitor.resource, key);
  const auto with_news = [&](std::string news) { return [alarm, news = std::move(news)] { alarm(news); }; };
  if (monitor.agent.agent_class == "systemd") {
    const std::string unit = unit_name(monitor.agent.type);
    units_.add(key, unit, with_news(fmt::format("systemd reports that {} is no longer active", unit)));
  } else if (offer.watch == nullptr) {
    daemons_.add(monitor.resource, key, alarm);
  } else if (offer.subject.empty()) {
    remove(monitor.resource, key);
  } else {
    offer.watch->add(key, offer.subject,
                     with_news(offer.watch == &addresses_ ? "The kernel reports that an address was deleted"
                                                          : "The kernel reports that a program has ended"));
  }
}

void MonitorWatches::remove(const std::string& resource, int key) {
  for (Watch* each : {&units_, &addresses_, &programs_}) each->remove(key);
  daemons_.remove(resource, key);
}

}  // namespace systole::lrmd
