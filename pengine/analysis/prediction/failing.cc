#include "pengine/analysis/prediction/failing.h"

#include "pengine/analysis/service_review.h"

namespace systole::pengine {

std::vector<std::string> failing_services(const cib::Document& document, LocalTime now,
                                          const Present& present) {
  const std::vector<CrashLoop> loops = crash_loops(document, now);
  if (loops.empty()) return {};
  Situation running{document.clone()};
  settle(running, now, present);
  const std::vector<Service> services = services_of(running.document, now);
  Situation again = running.copy();
  for (const CrashLoop& loop : loops) {
    fail_resource(again, services, loop.last.resource, loop.last.node, false, now);
    again.touched.insert(loop.last.resource);
  }
  settle(again, now, present);
  return {again.touched.begin(), again.touched.end()};
}

}  // namespace systole::pengine
