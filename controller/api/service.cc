#include "controller/api/service.h"

#include "cib/document/author.h"
#include "controller/api/service_state.h"
#include "controller/dc/cluster_properties.h"
#include "controller/dc/dc.h"
#include "controller/fencing/detection.h"

namespace systole::controller {
namespace {

// The others may have to time out this node's previous incarnation before they admit the new one.
Duration startup_wait(const membership::ClusterConfig& config) {
  constexpr Duration kShortest = Seconds(5), kLongest = Seconds(15);
  return std::clamp<Duration>(longest_detection(config), kShortest, kLongest);
}

// A lone node of two may be quorate and still be superseded by the other.
bool has_joined(Node& node) {
  return node.cib().synced() && node.quorum().quorate &&
         (excludes_others(node.quorum()) || node.view().members.size() == node.config().nodes.size());
}

}  // namespace

Service::State::State(Ports p, Logger l, Node& n, std::function<void(Connection, const Response&)> s)
    : ports(p),
      log(std::move(l)),
      node(n),
      send(std::move(s)),
      gate(*ports.clock, *ports.timers, startup_wait(node.config()), [&n] { return has_joined(n); }),
      poll(ports, log, node,
           [this](const Request& request, const MemberPoll::Respond& respond) {
             do_members_part(request, respond);
           }),
      fence_history(*ports.timers, log, node),
      wiring(*ports.timers, log, node, fence_history),
      down_hosts(*ports.clock, *ports.timers,
                 [&n](auto done) { n.membership().read_engine(std::move(done)); }) {}

void add_outcome(Response& response, const stonith::Outcome& outcome) {
  *response.add_fencing() = to_event(outcome);
}

void set_error(Response& response, const Error& error) {
  response.set_error(static_cast<int>(error.code) + 1);
  response.set_message(error.message);
}

// --- Events -----------------------------------------------------------------------------------------------

template <typename Wanted, typename Fill>
void Service::State::tell(Wanted wanted, Fill fill) {
  if (over || subscribers.empty()) return;
  Response event;
  event.set_event(true);
  fill(event);
  const auto now = subscribers;  // Sending may close a connection.
  for (const auto& [connection, list] : now) {
    for (const Subscriber& s : list) {
      if (!(s.*wanted)) continue;
      event.set_id(s.id);
      const EventRights rights = restricts(s.caller) ? s.rights : EventRights{true, true, true};
      if (!(wanted == &Subscriber::fencing ? rights.fencing : rights.changes)) continue;
      std::string withheld;
      std::string* secret = event.mutable_text();
      if (!event.fencing().empty() && event.fencing(0).has_cause())
        secret = event.mutable_fencing(0)->mutable_cause()->mutable_resource();
      if (!rights.patches) withheld.swap(*secret);
      send(connection, event);
      if (!rights.patches) withheld.swap(*secret);
    }
  }
}

void Service::State::count_joins(const membership::View& view) {
  for (const NodeLife& member : view.members) {
    const auto& before = last_view.members;
    if (std::find(before.begin(), before.end(), member) == before.end()) ++joins[member.node];
  }
  last_view = view;
}

void Service::State::observe() {
  count_joins(node.view());
  const std::weak_ptr<State> weak = weak_from_this();
  node.on_change([weak](const cib::Change& change) {
    const auto self = weak.lock();
    if (!self) return;
    self->for_remotes.reset();
    self->device_retries.on_change(change);
    self->known_attributes.on_change(change, self->node.cib().document());
    if (change.configuration || change.op == nullptr) self->remote_rights.reset();
    if (change.configuration || change.op == nullptr)
      for (auto& entry : self->subscribers)
        for (Subscriber& subscriber : entry.second) self->update_event_rights(subscriber);
    self->tell(&Subscriber::cib, [&change](Response& event) {
      event.set_text(std::string(change.patch));
      event.add_items(change.configuration ? "configuration" : "status");
      event.add_items(cib::to_string(change.after));
    });
  });
  node.on_view([weak](const membership::View& view) {
    const auto self = weak.lock();
    if (!self) return;
    self->count_joins(view);
    self->poll.on_view();
    self->wiring.on_view();
    self->fence_history.on_view();
    self->tell(&Subscriber::view, [&view](Response& event) {
      event.add_items("view");
      for (const NodeLife& member : view.members) event.add_items(std::to_string(raw(member.node)));
    });
  });
  node.on_remote_request(
      [weak](const RemoteAddress& remote, const std::string& request, const RemoteAnswer& answer) {
        if (const auto self = weak.lock(); self && !self->over) self->remote_request(remote, request, answer);
      });
  node.on_view_end([weak] {
    if (const auto self = weak.lock()) self->wiring.on_view_end();
  });
  node.on_fencing([weak](const stonith::Outcome& outcome) {
    const auto self = weak.lock();
    if (!self) return;
    self->fence_history.refresh();
    self->tell(&Subscriber::fencing, [&outcome](Response& event) { add_outcome(event, outcome); });
  });
  node.screen_fencing([weak](const stonith::Outcome& outcome) {
    const auto self = weak.lock();
    return self && self->wiring.on_outcome(outcome);
  });
  node.on_fence_order([weak](const stonith::Request& request) {
    const auto self = weak.lock();
    if (!self) return;
    self->wiring.on_order(request.target);
    if (self->node.config().provider != membership::Provider::kRing)
      self->down_hosts.on_ordered({self->target_id(request), request.life.incarnation});
  });
  node.on_believed_fencing([weak](const stonith::Outcome& outcome) {
    if (const auto self = weak.lock()) self->note_fenced(outcome);
  });
  node.on_shared([weak](NodeId sender, ByteView message) {
    const auto self = weak.lock();
    if (!self || self->over) return;
    const auto kind = static_cast<Shared>(message[0]);
    self->poll.on_message(sender, kind, message.subspan(1));
    self->wiring.on_message(sender, kind, message.subspan(1));
  });
}

// --- Service ----------------------------------------------------------------------------------------------

Service::Service(Ports ports, Logger log, Node& node, std::function<void(Connection, const Response&)> send,
                 Host host)
    : state_(std::make_shared<State>(ports, std::move(log), node, std::move(send))) {
  state_->host = std::move(host);
  state_->observe();
}
Service::~Service() {
  state_->over = true;
  state_->gate.clear();
}

void Service::request(Connection from, const Caller& caller, Request request) {
  const State::Reply reply(state_, from, request);
  if (caller.unrestricted) return state_->dispatch(from, caller, request, reply);
  state_->admit(from, caller, request, reply);
}

void Service::State::dispatch(Connection from, const Caller& caller, const Request& request,
                              const Reply& reply) {
  const std::string& user = caller.user;
  switch (request.body_case()) {
    case Request::kCib:
      return cib(request.cib(), caller, request.client(), reply);
    case Request::kStatus:
      return status(request.status(), reply);
    case Request::kAttribute:
      return attribute(request.attribute(), reply,
                       is_from_fence_agent(request.attribute(), cib::Author::parse(request.client()).agent));
    case Request::kAgent:
      return agent(request.agent(), reply);
    case Request::kFence:
      return fence(request.fence(), user, request.client(), reply);
    case Request::kControl:
      return control(request.control(), user, reply);
    case Request::kCleanup:
      return cleanup(request.cleanup(), user, reply);
    case Request::kHistory:
      return history(request.history(), reply);
    case Request::kSubscribe: {
      const ipc::SubscribeRequest& body = request.subscribe();
      auto& list = subscribers[from];
      if (list.size() >= 16)
        return reply(fail(Errc::kUnavailable, "this connection has 16 subscriptions already"));
      list.push_back({request.id(), body.cib(), body.view(), body.fencing(), caller, {}});
      update_event_rights(list.back());
      return reply(Result<void>());
    }
    case Request::kDropped:
      return dropped(request.dropped(), reply);
    case Request::kSecret:
      return secret(request.secret(), caller, reply);
    case Request::kInput:
      return inputs(request.input(), reply);
    case Request::kAvailability:
      return availability(request.availability(), reply);
    case Request::kDirector:
      return directors(request.director(), reply);
    case Request::kTestAlert:
      return test_alert(request, reply);
    case Request::kHostHealth:
      return host_health(request, reply);
    case Request::kHostReports:
      if (!host.host_reports) break;
      return reply(host.host_reports());
    case Request::kHealthCheck:
      return try_health_check(request, reply);
    case Request::kResourceReload:
      return reload_resource(request, user, reply);
    case Request::kResourceLog:
      return resource_log(request, reply);
    case Request::kExamine:
      if (!host.examination) break;
      return examine(request, reply);
    case Request::BODY_NOT_SET:
      break;
  }
  reply(fail(Errc::kUnsupported, "this daemon does not know this request: is the tool of another version?"));
}

void Service::State::availability(const ipc::AvailabilityRequest& body, const Reply& reply) {
  if (!host.availability) return reply(fail(Errc::kUnsupported, "This daemon keeps no availability record"));
  auto answer = host.availability(body);
  if (!answer) return reply(fail(std::move(answer.error())));
  Response response;
  *response.mutable_availability() = std::move(*answer);
  reply(std::move(response));
}

void Service::closed(Connection connection) { state_->subscribers.erase(connection); }

void Service::stopped() {
  for (const State::Reply& reply : std::exchange(state_->stopping, {})) reply(Result<void>());
}

}  // namespace systole::controller
