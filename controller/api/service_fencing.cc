// The local API's requests about agents and fencing.
#include "base/text.h"
#include "controller/api/service_state.h"
#include "controller/fencing/fence_check.h"
#include "controller/fencing/second_readings.h"
#include "controller/records/known_nodes.h"
#include "controller/records/node_states.h"
#include "controller/records/remote_states.h"
#include "pengine/analysis/guests.h"

namespace systole::controller {
namespace {

FenceCause::Kind requested_cause(const ipc::FenceRequest& body, const std::string& client) {
  if (client == "dlm_stonith") return FenceCause::Kind::kLockManager;
  if (body.test()) return FenceCause::Kind::kTest;
  return body.by_person() ? FenceCause::Kind::kAdministrator : FenceCause::Kind::kProgram;
}

std::optional<std::string> refusal_for_guest(const cib::Document& document, LocalTime now,
                                             const std::string& target) {
  return pengine::guest_fencing_refusal(pengine::cluster_status(document, now),
                                        pengine::FencingPaths(document, now), target);
}

}  // namespace

void Service::State::agent(const ipc::AgentRequest& body, const Reply& reply) {
  Response response;
  const auto add = [&response](const std::vector<std::string>& names) {
    for (const std::string& name : names) response.add_items(name);
  };
  const bool device = body.agent_class() == "stonith";
  switch (body.kind()) {
    case ipc::AgentRequest::CLASSES: {
      std::vector<std::string> classes = node.executor().classes();
      if (std::find(classes.begin(), classes.end(), "stonith") == classes.end())
        classes.emplace_back("stonith");
      add(classes);
      break;
    }
    case ipc::AgentRequest::PROVIDERS:
      add(node.executor().providers(body.agent_class()));
      break;
    case ipc::AgentRequest::TYPES:
      add(device ? node.fencer().types() : node.executor().types(body.agent_class(), body.provider()));
      break;
    case ipc::AgentRequest::METADATA: {
      reply.arm();
      const auto answer = [reply](const Result<std::string>& xml) {
        if (!xml) return reply(fail(xml.error()));
        Response with;
        with.set_text(*xml);
        reply(std::move(with));
      };
      if (device) return node.fencer().metadata(body.type(), answer);
      return node.executor().metadata({body.agent_class(), body.provider(), body.type()}, answer);
    }
    default:
      return reply(fail(Errc::kUnsupported, "this daemon does not know this request about agents"));
  }
  reply(std::move(response));
}

bool Service::State::is_member(const std::string& name) const {
  const auto* configured = node.config().find(name);
  return configured != nullptr && std::ranges::any_of(node.view().members, [&](const NodeLife& member) {
           return member.node == configured->id;
         });
}

void Service::State::query_device(const ipc::FenceRequest& body, const Reply& reply) {
  if (std::ranges::count(node.fencer().devices(), body.device()) == 0)
    return reply(fail(Errc::kNotFound, "there is no fencing device {}", body.device()));
  const Milliseconds timeout(body.timeout_ms() > 0 ? std::min(body.timeout_ms(), kTimeoutMostMs)
                                                   : kDefaultTimeoutMs);
  node.fencer().query(
      body.device(), "monitor", "", timeout,
      [reply, device = body.device()](const stonith::DeviceReply& said) {
        if (said.succeeded) return reply(Result<void>());
        reply(fail(Errc::kIo, "Query of device {} failed: {}", device, said.reason));
      },
      true);
}

NodeId Service::State::target_id(const stonith::Request& request) const {
  const auto known = known_node(node.cib().document(), node.config(), request.target);
  return known ? known->id : NodeId{};
}

void Service::State::note_fenced(const stonith::Outcome& outcome) {
  if (node.config().provider == membership::Provider::kRing || outcome.request.action == "on") return;
  if (outcome.succeeded)
    down_hosts.on_fenced({target_id(outcome.request), outcome.request.life.incarnation},
                         2 * node.membership().status().patience);
}

void Service::State::host_state(const std::string& id, const Reply& reply) {
  if (node.config().provider == membership::Provider::kRing)
    return reply(
        fail(Errc::kUnsupported, "DLM needs `provider: corosync` in the section systole of corosync.conf"));
  const NodeId asked{number_from<std::uint32_t>(id).value_or(0)};
  if (raw(asked) == 0) return reply(fail(Errc::kInvalidArgument, "{} is not a node id", id));
  reply.arm();
  down_hosts.ask(asked, [this, asked, reply](const std::optional<DownHosts::State>& state) {
    if (!state) return reply(fail(Errc::kUnavailable, "Corosync does not answer on this node"));
    const auto cuts_it = [&](const stonith::OpenRequest& open) {
      return target_id(open.request) == asked && open.request.action != "on";
    };
    Response response;
    ipc::HostState& said = *response.mutable_host();
    said.set_stay(state->stay);
    said.set_present(state->present);
    said.set_confirmed_below(state->confirmed_below);
    said.set_being_fenced(state->awaits_loss || std::ranges::any_of(node.fencer().open_requests(), cuts_it));
    reply(std::move(response));
  });
}

void Service::State::ask_fencer(stonith::Request request, bool test, const Reply& reply) {
  const auto answer = [reply](const stonith::Outcome& outcome) {
    Response with;
    add_outcome(with, outcome);
    if (!outcome.succeeded) {
      set_error(with, Error{Errc::kIo, fmt::format("{} could not be fenced: {}", outcome.request.target,
                                                   outcome.reason)});
    }
    reply(std::move(with));
  };
  // Whoever runs a test gets the device's word at once, and watches the membership.
  node.fencer().fence(std::move(request), test ? WiringWatch::Done(answer) : wiring.screened(answer));
}

void Service::State::fence(const ipc::FenceRequest& body, const std::string& user, const std::string& client,
                           const Reply& reply) {
  Response response;
  switch (body.kind()) {
    case ipc::FenceRequest::FENCE: {
      stonith::Request request;
      request.target = body.target();
      request.action = body.action().empty() ? "reboot" : body.action();
      if (request.target.empty() ||
          (request.action != "off" && request.action != "reboot" && request.action != "on")) {
        return reply(
            fail(Errc::kInvalidArgument, "a target node and an action (off, reboot or on) are required"));
      }
      // The fencer would record a failure, although nothing is wrong with the guest or with any device.
      if (node.config().find(request.target) == nullptr)
        if (const auto refusal = refusal_for_guest(node.cib().document(), node.local_now(), request.target))
          return reply(fail(Errc::kIo, "{}", *refusal));
      request.life = known_life(node.cib().document(), request.target);
      request.life.node = target_id(request);
      request.timeout = body.timeout_ms() > 0 ? Milliseconds(std::min(body.timeout_ms(), kTimeoutMostMs))
                                              : node.fencer().registry().timeout;
      request.delay = Milliseconds(std::clamp<std::int64_t>(body.delay_ms(), -1, kTimeoutMostMs));
      // Scripts know the requests of the administrator's tools as stonith_admin's.
      request.requester = {client == "systole-web" || client == "dlm_stonith" ? client : "stonith_admin",
                           user, node.name()};
      request.origin = origin_text(request.requester);
      request.cause.kind = requested_cause(body, client);
      request.by_administrator = body.by_person();
      reply.arm();
      const bool test = body.test() && request.action != "on";
      request.first_level = body.first_level();
      if (!test && !request.first_level.empty())
        return reply(fail(Errc::kInvalidArgument, "only a test can begin with a later level"));
      if (const auto announced = test ? wiring.announce_test(request, ports.clock->wall()) : Result<void>();
          !announced)
        return reply(announced);
      return ask_fencer(std::move(request), test, reply);
    }
    case ipc::FenceRequest::CONFIRM:
      if (!known_node(node.cib().document(), node.config(), body.target()))
        return reply(fail(Errc::kNotFound, "there is no node {} in this cluster", body.target()));
      // Nobody would believe it.
      if (is_member(body.target()))
        return reply(fail(Errc::kUnavailable,
                          "{} is still a member: if it is off, confirm it again once the others have noticed",
                          body.target()));
      if (remote_nodes(node)[body.target()])
        return reply(
            fail(Errc::kUnavailable,
                 "{} is still connected: if it is off, confirm it again once the cluster has noticed",
                 body.target()));
      node.fencer().confirm(body.target(), user);
      break;
    case ipc::FenceRequest::FORECAST:
      *response.mutable_fence_check() = assemble_check(node, body.target(), {});
      response.mutable_fence_check()->clear_remote_targets();
      for (ipc::FenceCheck::Target& target : *response.mutable_fence_check()->mutable_targets()) {
        // Whoever may read the status section may ask, so devices and their parameters are left out.
        target.clear_levels();
        target.clear_conflicts();
        target.clear_watchdog_problem();
      }
      break;
    case ipc::FenceRequest::HISTORY:
      if (body.with_open())
        for (const stonith::OpenRequest& open : node.fencer().open_requests())
          *response.add_fencing() = to_event(open);
      for (ipc::FenceOutcome& event : fence_history.events()) *response.add_fencing() = std::move(event);
      break;
    case ipc::FenceRequest::CHECK:
    case ipc::FenceRequest::CLEAN_HISTORY: {
      // The history may name a node that has been removed.
      const auto events =
          body.kind() == ipc::FenceRequest::CHECK ? std::vector<ipc::FenceOutcome>() : fence_history.events();
      if (!body.target().empty() && !known_node(node.cib().document(), node.config(), body.target()) &&
          std::ranges::count(events, body.target(), &ipc::FenceOutcome::target) == 0)
        return reply(fail(Errc::kNotFound, "there is no node {} in this cluster", body.target()));
      Request request;
      *request.mutable_fence() = body;
      if (body.kind() == ipc::FenceRequest::CLEAN_HISTORY) return ask_members(request, reply);
      // The members' answers must be in before the caller gives up.
      return survey_devices(
          poll, *ports.clock, request, reply.timeout() * 9 / 10,
          [this, target = body.target(), reply](const Result<MemberPoll::Answers>& answers) {
            if (!answers) return reply(fail(answers.error()));
            Response with;
            *with.mutable_fence_check() = assemble_check(node, target, *answers);
            reply(std::move(with));
          });
    }
    case ipc::FenceRequest::HOST:
      return host_state(body.target(), reply);
    case ipc::FenceRequest::QUERY:
      return query_device(body, reply);
    case ipc::FenceRequest::DEVICES:
      for (const std::string& device : node.fencer().devices(body.target())) response.add_items(device);
      break;
    default:
      return reply(fail(Errc::kUnsupported, "this daemon does not know this request about fencing"));
  }
  reply(std::move(response));
}

}  // namespace systole::controller
