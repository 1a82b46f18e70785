// The local API's requests about saved scheduler inputs, which each node keeps of its own time as DC.
#include <algorithm>

#include "controller/api/service_state.h"

namespace systole::controller {
namespace {

constexpr std::size_t kLargestSharedInput = 512U << 10;  // Bytes that go through the ring.

Response merge_inputs(const MemberPoll::Answers& answers) {
  Response response;
  for (const MemberPoll::Answer& answer : answers) {
    *response.add_answers() = answer.summary;
    response.mutable_inputs()->MergeFrom(answer.response.inputs());
  }
  return response;
}

}  // namespace

void Service::State::inputs(const ipc::InputRequest& body, const Reply& reply) {
  if (!host.inputs || !ipc::InputRequest::Kind_IsValid(body.kind()))
    return reply(fail(Errc::kUnsupported, "This daemon does not know this request about scheduler inputs"));
  if (body.kind() == ipc::InputRequest::FETCH && body.node() == node.name()) {
    reply.arm();
    return host.inputs(body, [reply](const Response& response) { reply(response); });
  }
  Request request;
  *request.mutable_input() = body;
  poll.ask(request, reply.timeout() * 9 / 10, [reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    reply(merge_inputs(*answers));
  });
}

void Service::State::share_inputs(const ipc::InputRequest& body, const MemberPoll::Respond& respond) {
  if (body.kind() == ipc::InputRequest::FETCH && body.node() != node.name()) return respond({});
  host.inputs(body, [respond](const Response& response) {
    if (response.ByteSizeLong() <= kLargestSharedInput) return respond(response);
    Response refused;
    set_error(refused, {Errc::kUnavailable, "the file is too large to send to other nodes"});
    respond(refused);
  });
}

}  // namespace systole::controller
