// The local API's requests about node attributes, which may be written a while later.
#include "cib/document/author.h"
#include "cib/reading/nodes.h"
#include "controller/api/service_state.h"
#include "controller/attributes/dampener.h"
#include "controller/records/attributes.h"

namespace systole::controller {
namespace {

// The ring stands still while a member is paused. An agent that sets a transient attribute on a healthy node
// must not time out meanwhile.
constexpr Seconds kLongestTransientWrite{2};

}  // namespace

// A fence agent may leave a message about its target, such as OpenStack's `evacuate`. What the cluster and
// resource agents know of the target must not outlast the fencing.
bool Service::State::is_from_fence_agent(const ipc::AttributeRequest& body, const std::string& agent) const {
  if (body.kind() != ipc::AttributeRequest::SET || body.permanent() || cib::names_resource(agent) ||
      pengine::is_cluster_attribute(body.name()) || body.name().starts_with(pengine::kPromotionScore))
    return false;
  return std::ranges::any_of(node.fencer().open_requests(), [&](const stonith::OpenRequest& open) {
    return open.request.target == body.node() && open.request.action != "on";
  });
}

void Service::State::attribute(const ipc::AttributeRequest& body, const Reply& reply, bool outlasts_fencing) {
  const std::string on = body.node().empty() ? node.name() : body.node();
  if (body.kind() == ipc::AttributeRequest::QUERY) return query_attribute(body, on, reply);
  if (body.kind() == ipc::AttributeRequest::WAITING) return waiting_attributes(body.name(), reply);
  if (body.kind() == ipc::AttributeRequest::SET_DAMPENING) return dampen(body, on, reply);
  const bool sets = body.kind() == ipc::AttributeRequest::SET;
  if (!sets && body.kind() != ipc::AttributeRequest::DELETE)
    return reply(fail(Errc::kUnsupported, "this daemon does not know this request about attributes"));
  if (sets && body.value().empty()) {
    return reply(
        fail(Errc::kInvalidArgument, "no value given for the attribute {}: delete it instead", body.name()));
  }
  if (!outlasts_fencing && (body.dampen_ms() > 0 || node.dampener().handles(body.name(), body.permanent())))
    return dampen(body, on, reply);
  const std::string value = sets ? body.value() : std::string();
  // A count is made from the present value, so the next one must not begin before this one is written.
  const bool counts =
      value.size() > 1 && (value[0] == '+' || value[0] == '-') && (value[1] == value[0] || value[1] == '=');
  body.permanent() || counts ? reply.arm() : reply.succeed_after(kLongestTransientWrite);
  const auto set = [self = shared_from_this(), on, body, value, reply, outlasts_fencing] {
    const auto done = [self, reply, permanent = body.permanent(),
                       name = body.name()](const Result<void>& result) {
      if (!result && result.error().code == Errc::kUnavailable)
        self->log.warning("The attribute {} was not written: {}", name, result.error().message);
      if (!result || self->over) return reply(result);
      reply(self->accepted(permanent, "a node attribute request"));
    };
    if (!outlasts_fencing)
      return self->node.set_attribute(on, body.name(), value, body.permanent(), done, body.is_private());
    const auto op = attribute_op(self->node.cib().document(), self->node.config(), on, body.name(), value,
                                 false, body.is_private());
    if (!op) return done(fail(op.error()));
    self->node.cib().submit(outlasting_fencing(*op), [done](const Result<cib::Applied>& applied) {
      done(applied.transform([](const auto&) {}));
    });
  };
  if (body.permanent()) return gate.pass(reply.timeout() / 2, set);
  set();
}

// A deletion waits only if its own request has a delay.
void Service::State::dampen(const ipc::AttributeRequest& body, const std::string& on, const Reply& reply,
                            bool own_delay) {
  wire::AttributeChange change;
  if (body.kind() == ipc::AttributeRequest::SET_DAMPENING) change.set_kind(wire::AttributeChange::DELAY);
  if (body.kind() == ipc::AttributeRequest::DELETE && body.dampen_ms() == 0)
    change.set_kind(wire::AttributeChange::IMMEDIATE);
  if (body.kind() == ipc::AttributeRequest::SET) change.set_value(body.value());
  change.set_name(body.name());
  change.set_permanent(body.permanent());
  change.set_node(on);
  change.set_is_private(body.is_private());
  own_delay ? change.set_own_delay_ms(body.dampen_ms())
            : change.set_delay_ms(std::min(body.dampen_ms(), kTimeoutMostMs));
  body.permanent() ? reply.arm() : reply.succeed_after(kLongestTransientWrite);
  node.dampener().request(std::move(change), reply);
}

// If the attribute `name` is known, the text repeats the name. The items are then the nodes that have had a
// value, and that are still in the cluster.
void Service::State::waiting_attributes(const std::string& name, const Reply& reply) {
  Response response;
  for (const std::string& each : known_attributes.nodes_of(name)) {
    response.set_text(name);
    if (cib::node_state(node.cib().document(), each).attribute("in_ccm").as_bool()) response.add_items(each);
  }
  for (const wire::AttributeChange& change : node.dampener().waiting()) {
    ipc::AttributeRequest& item = *response.add_waiting();
    item.set_kind(change.value().empty() ? ipc::AttributeRequest::DELETE : ipc::AttributeRequest::SET);
    item.set_name(change.name());
    item.set_value(change.value());
    item.set_node(change.node());
    item.set_permanent(change.permanent());
    item.set_is_private(change.is_private());
  }
  reply(std::move(response));
}

// Items are "NODE=VALUE".
void Service::State::query_attribute(const ipc::AttributeRequest& body, const std::string& on,
                                     const Reply& reply) {
  Response response;
  auto values = attribute_values(node.cib().document(), body.name(), body.permanent());
  for (const wire::AttributeChange& change : node.dampener().waiting()) {
    if (change.name() != body.name() || change.permanent() != body.permanent()) continue;
    values[change.node()] = change.value();
    if (change.value().empty()) values.erase(change.node());
  }
  for (const auto& [name, value] : values) {
    if (on == "*" || on == name) response.add_items(fmt::format("{}={}", name, value));
  }
  if (response.items_size() == 0) {
    return reply(
        fail(Errc::kNotFound, "no attribute {} is set on {}", body.name(), on == "*" ? "any node" : on));
  }
  if (on != "*") response.set_text(response.items(0).substr(on.size() + 1));
  reply(std::move(response));
}

}  // namespace systole::controller
