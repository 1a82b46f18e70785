// The local API's requests about node attributes, which may be written a while later.
#include "controller/attributes.h"
#include "controller/service_state.h"

namespace systole::controller {

void Service::State::attribute(const ipc::AttributeRequest& body, const Reply& reply) {
  const std::string on = body.node().empty() ? node.name() : body.node();
  if (body.kind() == ipc::AttributeRequest::QUERY) return query_attribute(body, on, reply);
  const bool sets = body.kind() == ipc::AttributeRequest::SET;
  if (!sets && body.kind() != ipc::AttributeRequest::DELETE)
    return reply(fail(Errc::kUnsupported, "this daemon does not know this request about attributes"));
  if (sets && body.value().empty()) {
    return reply(
        fail(Errc::kInvalidArgument, "no value given for the attribute {}: delete it instead", body.name()));
  }
  const AttributeKey key{on, body.name(), body.permanent()};
  const std::string value = sets ? body.value() : std::string();
  const bool later = sets && body.dampen_ms() > 0;
  if (const auto waits = dampened.find(key); waits != dampened.end()) {
    if (later && waits->second.value == value) return reply(Result<void>());
    ports.timers->cancel(waits->second.timer);  // It is out of date now.
    dampened.erase(waits);
  }
  if (later) return dampen(key, value, body.is_private(), Milliseconds(body.dampen_ms()), reply);
  reply.arm();
  const auto set = [self = shared_from_this(), on, body, value, reply] {
    const auto done = [self, reply, permanent = body.permanent()](const Result<void>& result) {
      if (!result || self->over) return reply(result);
      reply(self->accepted(permanent, "a node attribute request"));
    };
    self->node.set_attribute(on, body.name(), value, body.permanent(), done, body.is_private());
  };
  if (body.permanent()) return gate.pass(reply.timeout() / 2, set);
  set();
}

// The caller need not wait; the value counts if it is still the same after that time.
void Service::State::dampen(const AttributeKey& key, const std::string& value, bool is_private,
                            Milliseconds time, const Reply& reply) {
  const auto& [on, name, permanent] = key;
  if (auto op = attribute_op(node.cib().document(), node.config(), on, name, value, permanent); !op)
    return reply(fail(std::move(op.error())));
  dampened[key].value = value;
  dampened[key].timer = ports.timers->after(
      std::min(time, Milliseconds(kTimeoutMostMs)),
      [this, self = shared_from_this(), key, value, is_private] {
        dampened.erase(key);
        if (over) return;
        const auto& [where, what, stays] = key;
        const auto done = [self, where = where, what = what](const Result<void>& r) {
          if (!r)
            self->log.warning("the attribute {} of {} could not be set: {}", what, where, r.error().message);
        };
        node.set_attribute(where, what, value, stays, done, is_private);
      });
  reply(Result<void>());
}

// Items are "NODE=VALUE".
void Service::State::query_attribute(const ipc::AttributeRequest& body, const std::string& on,
                                     const Reply& reply) {
  Response response;
  for (const auto& [name, value] : attribute_values(node.cib().document(), body.name(), body.permanent())) {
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
