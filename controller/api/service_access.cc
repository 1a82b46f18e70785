// The local API's requests of users whom ACLs may restrict. The node that receives a request decides.
#include "cib/acl/operations.h"
#include "controller/api/service_state.h"
#include "controller/records/properties.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr Milliseconds kSyncPoll{20};
constexpr int kCheckedAttempts = 20;

}  // namespace

bool Service::State::restricts(const Caller& caller) const {
  return !caller.unrestricted && property_is(node.cib().document(), "enable-acl", false, node.local_now());
}

cib::acl::Permissions Service::State::permissions(const Caller& caller) const {
  return cib::acl::permissions_of(node.cib().document(), {caller.user, caller.groups});
}

std::unexpected<Error> Service::State::refusal(const Caller& caller, const Error& error) const {
  if (error.code != Errc::kDenied) return fail(error);
  const std::string message = fmt::format("Permission denied: user {} {}", caller.user, error.message);
  log.info("{}", lrmd::printable(message, 500));
  return fail(Errc::kDenied, "{}", message);
}

// A node that has just started, or is merging, may not have the cluster's ACLs yet.
void Service::State::admit(Connection from, const Caller& caller, const Request& request,
                           const Reply& reply) {
  if (only_reads(request)) return judge(from, caller, request, reply);
  const Time latest = ports.clock->now() + reply.timeout() / 2;
  gate.pass(reply.timeout() / 2, [this, from, caller, request, reply, latest] {
    when_synced(latest, reply, [this, from, caller, request, reply] { judge(from, caller, request, reply); });
  });
}

void Service::State::when_synced(Time latest, const Reply& reply, std::function<void()> then) {
  if (node.cib().synced()) return then();
  if (ports.clock->now() >= latest)
    return reply(
        fail(Errc::kUnavailable, "Node {} has not synchronized its CIB yet; try again", node.name()));
  ports.timers->after(kSyncPoll, [self = shared_from_this(), latest, reply, then = std::move(then)] {
    if (!self->over) self->when_synced(latest, reply, then);
  });
}

void Service::State::judge(Connection from, const Caller& caller, const Request& request,
                           const Reply& reply) {
  if (!restricts(caller)) return dispatch(from, caller, request, reply);
  if (!request.user().empty() && request.user() != caller.user)
    return reply(
        refusal(caller, {Errc::kDenied, "may not act as another user: only root and hacluster may"}));
  const cib::acl::Permissions granted = permissions(caller);
  const auto allowed = check_request({node.cib().document(), granted, node.config(), node.name()}, request);
  if (!allowed) return reply(refusal(caller, allowed.error()));
  if (!request.has_cib()) {
    reply.filter_with([this, granted, request](Response& response) {
      hide_unreadable({node.cib().document(), granted, node.config(), node.name()}, request, response);
    });
  }
  dispatch(from, caller, request, reply);
}

// The patch fits one version of the CIB. If another change comes first, the request is judged again.
void Service::State::submit_checked(const Caller& caller, cib::Op op, const cib::Replica::Done& done,
                                    int attempt) {
  if (!restricts(caller)) return node.cib().submit(std::move(op), done);
  auto patch = cib::acl::authorize(node.cib().document(), permissions(caller), op);
  if (!patch) return done(refusal(caller, patch.error()));
  node.cib().submit(std::move(*patch), [self = shared_from_this(), caller, op, done,
                                        attempt](const Result<cib::Applied>& applied) {
    if (applied || applied.error().code != Errc::kOld || self->over) return done(applied);
    if (attempt == kCheckedAttempts)
      return done(fail(Errc::kConflict, "The CIB changed during each of {} ACL checks; try again", attempt));
    self->ports.timers->post([self, caller, op, done, attempt] {
      if (!self->over) self->submit_checked(caller, op, done, attempt + 1);
    });
  });
}

void Service::State::update_event_rights(Subscriber& subscriber) const {
  if (!subscriber.caller.unrestricted)
    subscriber.rights = event_rights(node.cib().document(), permissions(subscriber.caller));
}

}  // namespace systole::controller
