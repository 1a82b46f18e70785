// The local API's requests that every member takes part in: secrets, fencing checks, history cleanups,
// declared failures, the directors' status and test alerts.
#include <algorithm>

#include "cib/document/member_release.h"
#include "controller/api/service_state.h"
#include "controller/fencing/fence_check.h"
#include "controller/records/remote_states.h"
#include "controller/secrets/exchange.h"
#include "lrmd/invocation.h"
#include "lrmd/secrets/secret.h"

namespace systole::controller {
namespace {

Response response_of(const Result<void>& result) {
  Response response;
  if (!result) set_error(response, result.error());
  return response;
}

// Response.text is the digest of a checked secret, if it `tells` that.
void check_secret(Processes& processes, const Paths& paths, const ipc::SecretRequest& body, bool tells,
                  const MemberPoll::Respond& respond) {
  ProcessSpec spec = lrmd::secret_tool(paths, "digest", body.resource(), {body.parameter()});
  processes.start(std::move(spec), [respond, tells](const ProcessResult& result) {
    Response response;
    if (const std::string failure = lrmd::secret_tool_failure(result); !failure.empty())
      set_error(response, {Errc::kIo, failure});
    if (tells) response.set_text(result.output);
    respond(response);
  });
}

// Digests do not leave the daemons: a password can be guessed from one. Response.items names the members
// whose value differs from this node's, or from the first one if this node has none.
Response summarize_answers(const MemberPoll::Answers& answers, const std::string& local) {
  const auto has_value = [](const MemberPoll::Answer& answer) {
    return answer.summary.state() == ipc::NodeAnswer::DONE && !answer.response.text().empty();
  };
  auto model = std::ranges::find(answers, local, [](const auto& answer) { return answer.summary.node(); });
  if (model == answers.end() || !has_value(*model)) model = std::ranges::find_if(answers, has_value);
  const std::string digest = model == answers.end() ? "" : model->response.text();
  Response response;
  for (const MemberPoll::Answer& answer : answers) {
    ipc::NodeAnswer& summary = *response.add_answers() = answer.summary;
    if (!has_value(answer) || answer.response.text() == digest) continue;
    summary.set_state(ipc::NodeAnswer::FAILED);
    summary.set_message(fmt::format("its value differs from the one on {}", model->summary.node()));
    response.add_items(summary.node());
  }
  return response;
}

}  // namespace

void Service::State::do_members_part(const Request& request, const MemberPoll::Respond& respond) {
  const ipc::FenceRequest& body = request.fence();
  if (request.has_secret() && request.secret().kind() == ipc::SecretRequest::CHECK)
    return secrets::ask_if_encrypted(
        node, [weak = weak_from_this(), asked = request.secret(), respond](bool encrypted) {
          const auto self = weak.lock();
          if (!self) return;
          // A member of release 0.4.0 would take a missing digest for another value.
          const bool is_mixed =
              !cib::all_members_speak(self->node.cib().document().section("status"), cib::kLevelOfRelease05);
          check_secret(*self->ports.processes, self->node.paths(), asked, encrypted || is_mixed, respond);
        });
  if (request.has_secret() && host.change_secret && ipc::SecretRequest::Kind_IsValid(request.secret().kind()))
    return host.change_secret(request.secret(),
                              [weak = weak_from_this(), respond,
                               resource = request.secret().resource()](const Result<void>& changed) {
                                if (const auto self = weak.lock(); self && changed)
                                  self->device_retries.try_soon(resource);
                                respond(response_of(changed));
                              });
  if (request.has_input() && host.inputs && ipc::InputRequest::Kind_IsValid(request.input().kind()))
    return share_inputs(request.input(), respond);
  if (request.has_history()) return share_history(request.history(), respond);
  if (request.has_director() && host.directors)
    return request.director().except_node() == node.name() ? respond({})
                                                           : host.directors(request.director(), respond);
  if (request.has_test_alert() && host.test_alert) return host.test_alert(request.test_alert(), respond);
  if (request.has_health_check()) return run_health_check(request.health_check(), respond);
  if (request.has_host_health() && host.host_health) return host.host_health(respond);
  if (request.has_examine() && host.examine)
    return host.examine(request.examine(), Milliseconds(request.timeout_ms()), respond);
  if (request.has_resource_log() && host.resource_log)
    return host.resource_log(request.resource_log(), respond);
  if (request.has_resource_reload()) {
    if (request.resource_reload().node() != node.name()) return respond({});
    return node.reload_resource(request.resource_reload().resource(),
                                [respond](const Result<void>& outcome) { respond(response_of(outcome)); });
  }
  if (request.control().kind() == ipc::ControlRequest::CHECK_REMOTE_KEYS ||
      request.control().kind() == ipc::ControlRequest::RENEW_CONNECTIONS)
    return share_remote_keys(request.control(), respond);
  if (const ipc::ControlRequest& control = request.control();
      control.kind() == ipc::ControlRequest::FAIL_RESOURCE) {
    if (control.node() != node.name()) return respond({});
    const Response outcome = response_of(node.declare_failed(control.resource(), control.reason()));
    // After the failure has been submitted, so that whoever then waits for the cluster waits for its
    // recovery.
    ports.timers->post([respond, outcome] { respond(outcome); });
    return;
  }
  if (body.kind() == ipc::FenceRequest::CHECK) {
    return read_devices(node, *ports.clock, body,
                        [weak = weak_from_this(), respond](const Response& response) {
                          if (const auto self = weak.lock())
                            self->device_retries.on_readings(response.fence_check());
                          respond(response);
                        });
  }
  if (body.kind() == ipc::FenceRequest::CLEAN_HISTORY)
    return fence_history.clean(body.target(),
                               [respond](const Result<void>& stored) { respond(response_of(stored)); });
  respond(response_of(fail(Errc::kUnsupported, "its daemon does not know this request")));
}

void Service::State::ask_members(const Request& request, const Reply& reply) {
  // The members' answers must be in before the caller gives up.
  poll.ask(request, reply.timeout() * 9 / 10, [this, reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    reply(summarize_answers(*answers, node.name()));
  });
}

void Service::State::directors(const ipc::DirectorRequest& body, const Reply& reply) {
  Request request;
  *request.mutable_director() = body;
  poll.ask(request, reply.timeout() * 9 / 10, [reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    Response response;
    for (const MemberPoll::Answer& answer : *answers) {
      *response.add_answers() = answer.summary;
      for (const ipc::DirectorStatus& status : answer.response.directors())
        (*response.add_directors() = status).set_node(answer.summary.node());
    }
    reply(std::move(response));
  });
}

void Service::State::test_alert(const Request& request, const Reply& reply) {
  if (!request.test_alert().all_members()) {
    reply.arm();
    return do_members_part(request, [reply](const Response& response) { reply(response); });
  }
  poll.ask(request, reply.timeout() * 9 / 10, [reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    Response response;
    for (const MemberPoll::Answer& answer : *answers) {
      *response.add_answers() = answer.summary;
      response.mutable_tested_alerts()->MergeFrom(answer.response.tested_alerts());
    }
    reply(std::move(response));
  });
}

void Service::State::host_health(const Request& request, const Reply& reply) {
  poll.ask(request, reply.timeout() * 9 / 10, [reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    Response response;
    for (const MemberPoll::Answer& answer : *answers) {
      *response.add_answers() = answer.summary;
      for (const ipc::HostFinding& finding : answer.response.host_findings())
        (*response.add_host_findings() = finding).set_node(answer.summary.node());
    }
    reply(std::move(response));
  });
}

// Each member's results are in the ring before its answer.
void Service::State::examine(Request request, const Reply& reply) {
  const Duration timeout = reply.timeout() * 9 / 10;
  request.set_timeout_ms(static_cast<std::uint32_t>(to_ms(timeout)));
  poll.ask(request, timeout, [this, reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    Response response;
    for (const MemberPoll::Answer& answer : *answers) *response.add_answers() = answer.summary;
    host.examination(*response.mutable_status()->mutable_memory());
    reply(std::move(response));
  });
}

void Service::State::fail_resource(const ipc::ControlRequest& body, const std::string& user,
                                   const Reply& reply) {
  Request request;
  *request.mutable_control() = body;
  const std::string on = body.node().empty() ? node.name() : body.node();
  if (is_remote_node(node.cib().document(), on))
    return reply(fail(Errc::kUnsupported,
                      "a resource on a remote or guest node cannot be declared failed: restart it instead"));
  if (node.config().find(on) == nullptr)
    return reply(fail(Errc::kNotFound, "there is no node {} in this cluster", on));
  request.mutable_control()->set_node(on);
  const std::string resource = lrmd::printable(body.resource(), 256);
  log.about(on, resource).notice("User {} asked to declare {} failed on {}", user, resource, on);
  poll.ask(request, reply.timeout() * 9 / 10, [on, reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    const auto there = std::ranges::find(*answers, on, [](const auto& each) { return each.summary.node(); });
    if (there != answers->end() && there->summary.state() == ipc::NodeAnswer::DONE)
      return reply(Result<void>());
    reply(fail(Errc::kIo, "{} has not recorded the failure: {}", on,
               there == answers->end() ? "it is no member" : there->summary.message()));
  });
}

void Service::State::secret(const ipc::SecretRequest& body, const Caller& caller, const Reply& reply) {
  if (!caller.unrestricted)
    return reply(fail(Errc::kDenied, "User {} may not manage secrets: run this as root", caller.user));
  if (!ipc::SecretRequest::Kind_IsValid(body.kind()))
    return reply(fail(Errc::kUnsupported, "This daemon does not know this request about secrets"));
  if (body.value().size() > lrmd::kLongestSecret)
    return reply(fail(Errc::kInvalidArgument, "A secret has at most {} bytes", lrmd::kLongestSecret));
  Request request;
  *request.mutable_secret() = body;
  ask_members(request, reply);
}

}  // namespace systole::controller
