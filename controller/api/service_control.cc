// The local API's requests that change the daemon or the ring, or forget what is known of resources.
#include "controller/api/service_state.h"
#include "controller/records/properties.h"
#include "controller/records/remote_states.h"
#include "lrmd/invocation.h"
#include "membership/quorum/counted_device.h"
#include "pengine/analysis/holdups.h"

namespace systole::controller {
namespace {

// The message names no resource, because any user may wait.
Result<void> settled(const cib::Document& document) {
  if (pengine::read_holdups(document).holdups.empty()) return {};
  return fail(Errc::kConflict,
              "the cluster is idle, but the DC has left work undone: see crm cluster health");
}

// For a request that needs the process helper. Without this, the caller would wait for its whole timeout.
void fail_when_executor_is_silent(const std::shared_ptr<Service::State>& service,
                                  const Service::State::Reply& reply) {
  if (service->over || reply.answered()) return;
  if (service->node.executor().is_silent())
    return reply(fail(Errc::kTimeout, "the process helper systole-execd does not answer on this node"));
  service->ports.timers->after(Seconds(1),
                               [service, reply] { fail_when_executor_is_silent(service, reply); });
}

// After a reload that changed the quorum device, the members have yet to agree on it and to get its vote.
void reply_when_device_works(const std::shared_ptr<Service::State>& service, Time latest,
                             const RingChanges::Outcome& outcome, const Service::State::Reply& reply) {
  if (service->over) return;
  const membership::RingStatus ring = service->node.membership().status();
  const auto gets_vote = [&](const NodeLife& member) {
    const auto heard = ring.device.find(member.node);
    return heard != ring.device.end() && heard->second.casts;
  };
  const bool votes =
      !service->node.config().quorum.device_votes || std::ranges::all_of(ring.view.members, gets_vote);
  if (ring.device_problem.empty() && votes) return reply(outcome);
  if (service->ports.clock->now() >= latest)
    return reply(fail(
        Errc::kTimeout, "Reloaded corosync.conf, but the change of the quorum device is not complete. {}",
        ring.device_problem.empty() ? "Not every node gets its vote: run crm cluster health on each"
                                    : ring.device_problem));
  service->ports.timers->after(Milliseconds(100),
                               [=] { reply_when_device_works(service, latest, outcome, reply); });
}

void reload_and_reply(const std::shared_ptr<Service::State>& service, const Service::State::Reply& reply) {
  service->node.reload_ring(
      [service, reply, before = service->node.config()](const RingChanges::Outcome& outcome) {
        if (!outcome || service->over || before.provider != membership::Provider::kRing ||
            membership::same_device_section(before, service->node.config()))
          return reply(outcome);
        reply_when_device_works(service, service->ports.clock->now() + Seconds(15), outcome, reply);
      });
}

}  // namespace

void Service::State::control(const ipc::ControlRequest& body, const std::string& user, const Reply& reply) {
  switch (body.kind()) {
    case ipc::ControlRequest::SHUTDOWN:
      return shutdown(body.node().empty() ? node.name() : body.node(), reply);
    case ipc::ControlRequest::WAIT_IDLE:
      reply.arm();
      return node.when_idle([&idle = node, reply] { reply(settled(idle.cib().document())); });
    case ipc::ControlRequest::RECHECK:
      node.recheck();
      return reply(Result<void>());
    case ipc::ControlRequest::SET_EXPECTED_VOTES:
      return reply(set_expected_votes(body.value()));
    case ipc::ControlRequest::CANCEL_WAIT_FOR_ALL:
      log.warning("User {} asked to cancel wait_for_all", user);
      return reply(node.cancel_wait_for_all());
    case ipc::ControlRequest::RELOAD:
      reply.arm();
      return reload_and_reply(shared_from_this(), reply);
    case ipc::ControlRequest::ROTATE_KEY:
      reply.arm();
      return node.rotate_key([reply](const RingChanges::Outcome& r) { reply(r); });
    case ipc::ControlRequest::CHECK_FILES:
      reply.arm();
      fail_when_executor_is_silent(shared_from_this(), reply);
      if (reply.answered()) return;
      return node.check_files([reply](const FilesOnDisk& found) {
        Response response;
        ipc::Files& files = *response.mutable_files();
        files.set_conf_problem(found.conf_problem);
        files.set_conf_differs(found.conf_differs);
        files.set_key_problem(found.key_problem);
        files.set_key_differs(found.key_differs);
        reply(std::move(response));
      });
    case ipc::ControlRequest::CHECK_REMOTE_KEYS:
    case ipc::ControlRequest::RENEW_CONNECTIONS:
      return remote_keys(body, reply);
    case ipc::ControlRequest::FAIL_RESOURCE:
      return fail_resource(body, user, reply);
    case ipc::ControlRequest::RESTART:
      return restart(body, user, reply);
    case ipc::ControlRequest::REPROBE:
      reply.arm();
      return node.cleanup("", body.node(),
                          [self = shared_from_this(), reply, on = body.node(), user](const Result<void>& r) {
                            if (r) self->note_cleanup("", on, user);
                            reply(r);
                          });
    default:
      return reply(fail(Errc::kUnsupported, "this daemon does not know this request"));
  }
}

// As votequorum, which never expects fewer votes than are here.
Result<void> Service::State::set_expected_votes(unsigned votes) {
  const unsigned here = node.membership().status().quorum.votes;
  if (votes < here)
    return fail(Errc::kInvalidArgument, "{} votes are present: expected votes must be at least that", here);
  return node.membership().set_expected_votes(votes);
}

void Service::State::shutdown(const std::string& target, const Reply& reply) {
  reply.arm();
  if (target == node.name()) {
    stopping.push_back(reply);
    return node.shutdown();
  }
  const std::string when = std::to_string(epoch_seconds(ports.clock->wall()));
  node.set_attribute(target, "shutdown", when, false, [reply](const Result<void>& r) { reply(r); });
}

void Service::State::note_cleanup(const std::string& resource, const std::string& on,
                                  const std::string& user) const {
  if (over) return;
  log.notice("User {} cleaned up {} on {}", user,
             resource.empty() ? "all resources" : lrmd::printable(resource, 256),
             on.empty() ? "all nodes" : lrmd::printable(on, 256));
  if (host.cleaned) host.cleaned(resource, on, user + "@" + node.name());
}

void Service::State::cleanup(const ipc::CleanupRequest& body, const std::string& user, const Reply& reply) {
  Node::Cleanup what{body.resource(), body.node(), !body.refresh(), body.operation(), Milliseconds(0)};
  if (!body.interval().empty()) {
    const auto interval = parse_interval(body.interval());
    if (!interval)
      return reply(fail(Errc::kInvalidArgument, "{} is not an interval: 10s, 5min, 500ms…", body.interval()));
    what.interval = *interval;
  }
  if (!what.node.empty() && node.config().find(what.node) == nullptr &&
      !is_remote_node(node.cib().document(), what.node)) {
    return reply(fail(Errc::kNotFound, "there is no node {} in this cluster", what.node));
  }
  reply.arm();
  node.cleanup(what, [self = shared_from_this(), reply, what, user](const Result<void>& r) {
    if (r) self->note_cleanup(what.resource, what.node, user);
    if (r && !self->over) self->forget_refusals(what.resource, what.node);
    reply(r);
  });
}

}  // namespace systole::controller
