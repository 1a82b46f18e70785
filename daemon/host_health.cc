#include "daemon/host_health.h"

#include <utility>

namespace systole::daemon {
namespace {

ipc::Response host_response(const Result<std::vector<controller::health::Finding>>& findings) {
  ipc::Response response;
  if (!findings) {
    response.set_error(static_cast<int>(findings.error().code) + 1);
    response.set_message(findings.error().message);
    return response;
  }
  for (const controller::health::Finding& finding : *findings) {
    if (finding.host.empty()) continue;
    ipc::HostFinding& out = *response.add_host_findings();
    out.set_area(finding.area);
    out.set_kind(finding.kind);
    out.set_object(finding.object);
    out.set_text(finding.text);
    out.set_remedy(finding.remedy);
    out.set_wrong(finding.wrong);
  }
  return response;
}

}  // namespace

void HostHealth::answer(const Respond& respond) {
  if (checked_at_ && clock_.now() < *checked_at_ + kFreshFor) return respond(last_);
  waiting_.push_back(respond);
  if (waiting_.size() > 1) return;
  check_({.host = true},
         [this, alive = alive_.watch()](const Result<std::vector<controller::health::Finding>>& findings) {
           if (!alive) return;
           last_ = host_response(findings);
           checked_at_ = clock_.now();
           for (const Respond& each : std::exchange(waiting_, {})) each(last_);
         });
}

}  // namespace systole::daemon
