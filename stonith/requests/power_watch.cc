#include "stonith/requests/power_watch.h"

#include <algorithm>

namespace systole::stonith {

PowerWatch::PowerWatch(const Context& context, DevicePool& devices, const Request& request,
                       std::function<void()> off)
    : context_(context), devices_(devices), target_(request.target), off_(std::move(off)) {
  const Plan plan = devices.plan(task_of(request, context.name));
  for (const PlannedLevel& level : plan) {
    const auto conclusive = [&](const Step& step) {
      if (devices.runner().is_miswired(target_, step.device)) return false;
      const Device& device = devices.registry().devices.at(step.device);
      const AgentFacts& facts = devices.runner().known_facts(device);
      // A node that a later level shows as cut off from its storage still runs, and the first would hit it.
      const bool power = facts.offers("reboot") && !device.unfences && !facts.unfences;
      return facts.offers("status") && (power || &level == &plan.front());
    };
    if (std::ranges::all_of(level.steps, conclusive)) levels_.push_back({level.steps});
  }
  for (Reading& level : levels_) read(level, 0);
}

PowerWatch::~PowerWatch() {
  for (const Reading& level : levels_) {
    devices_.runner().cancel(level.query);
    context_.ports.timers->cancel(level.timer);
  }
}

void PowerWatch::read(Reading& level, std::size_t next) {
  if (next == level.steps.size()) {
    if (const auto off = std::exchange(off_, nullptr)) off();
    return;
  }
  const Step& step = level.steps[next];
  level.query = devices_.query(
      step.device, "status", target_, step.status_timeout, [this, &level, next](const DeviceReply& reply) {
        level.query = 0;
        if (reply.power == DeviceReply::Power::kOff) return read(level, next + 1);
        level.timer = context_.ports.timers->after(kPause, [this, &level] { read(level, 0); });
      });
}

}  // namespace systole::stonith
