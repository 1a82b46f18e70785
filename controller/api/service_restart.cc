// The local API's request to restart resources. The scheduler does the rest.
#include <fmt/ranges.h>

#include <ranges>

#include "controller/api/service_state.h"
#include "controller/records/node_states.h"
#include "controller/records/notes.h"
#include "pengine/analysis/prediction/restart_requests.h"

namespace systole::controller {

void Service::State::restart(const ipc::ControlRequest& body, const std::string& user, const Reply& reply) {
  reply.arm();
  when_synced(ports.clock->now() + reply.timeout(), reply, [this, body, user, reply] {
    const std::vector<std::string> resources(std::from_range, body.resources());
    const WallTime now = ports.clock->wall();
    const auto requests = pengine::restart_requests(node.cib().document(), local_time(now), resources,
                                                    body.node(), body.rolling());
    if (!requests || requests->empty() || body.dry_run())
      return reply(requests.transform([](const auto&) {}));
    cib::Op op =
        merge_notes({std::from_range, *requests | std::views::transform(&cib::restarts::Request::xml)});
    op.client = clients::kRestart;
    op.user = user;
    op.when = now;
    op.origin = node.name();
    const std::string& on = requests->front().node;
    for (const std::string& id : resources)
      log.about("", id).notice("User {} asked to restart {}{}", user, id,
                               body.rolling()        ? ", one instance at a time"
                               : body.node().empty() ? ""
                                                     : " on " + on);
    node.cib().submit(std::move(op), [reply](const Result<cib::Applied>& applied) {
      reply(applied.transform([](const cib::Applied&) {}));
    });
  });
}

}  // namespace systole::controller
