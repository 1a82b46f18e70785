// The local API's requests about the keys of remote nodes, in which every member takes part.
#include <map>

#include "controller/api/service_state.h"

namespace systole::controller {
namespace {

// Fingerprints do not leave the daemons, because a guess of a weak key could be checked against one.
void number_keys(ipc::RemoteKeys& report) {
  std::map<std::uint64_t, std::uint64_t> numbers{{0, 0}};
  const auto number_of = [&numbers](std::uint64_t key) {
    return numbers.try_emplace(key, numbers.size()).first->second;
  };
  for (ipc::RemoteKeys::Member& member : *report.mutable_members())
    for (std::uint64_t& key : *member.mutable_keys()) key = number_of(key);
  for (ipc::RemoteKeys::Node& each : *report.mutable_nodes()) {
    each.set_connected_with(number_of(each.connected_with()));
    each.set_accepts(number_of(each.accepts()));
  }
}

}  // namespace

void Service::State::remote_keys(const ipc::ControlRequest& body, const Reply& reply) {
  Request request;
  *request.mutable_control() = body;
  poll.ask(request, reply.timeout() * 9 / 10, [reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    Response response;
    for (const MemberPoll::Answer& answer : *answers) {
      *response.add_answers() = answer.summary;
      response.mutable_remote_keys()->MergeFrom(answer.response.remote_keys());
    }
    number_keys(*response.mutable_remote_keys());
    reply(std::move(response));
  });
}

void Service::State::share_remote_keys(const ipc::ControlRequest& body, const MemberPoll::Respond& respond) {
  node.check_remote_keys(body.kind() == ipc::ControlRequest::RENEW_CONNECTIONS,
                         [respond](const ipc::RemoteKeys& report) {
                           Response response;
                           *response.mutable_remote_keys() = report;
                           respond(response);
                         });
}

}  // namespace systole::controller
