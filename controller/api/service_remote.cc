// The local API's requests of programs on remote nodes.
#include "cib/document/author.h"
#include "cib/ops/attribute_queries.h"
#include "controller/access/remote_rights.h"
#include "controller/api/service_state.h"
#include "controller/inputs/exported_xml.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"

namespace systole::controller {
namespace {

constexpr Seconds kLongestTurn{15};  // That a change of the configuration waits for.

std::string connection_of(const cib::Document& document, const std::string& remote) {
  return node_state(document, std::string_view(remote)).attribute("connection").value();
}

// The name that a program gives itself stands in the journal and in health's findings.
std::string remote_program(const std::string& client) {
  constexpr std::size_t kLongest = 40;
  const std::string name = id_part(client.substr(0, std::min(client.find(' '), kLongest)));
  return name.empty() || is_reserved_client(name) ? "program" : name;
}

}  // namespace

void Service::State::remote_request(const RemoteAddress& from, const std::string& bytes,
                                    const RemoteAnswer& answer) {
  Request request;
  const bool understood = request.ParseFromString(bytes);
  constexpr Connection kNobody = 0;
  const Reply reply(shared_from_this(), kNobody, request);
  reply.filter_with([this, remote = from.node, answer](Response& response) {
    if (response.has_status()) {
      ipc::Status& status = *response.mutable_status();
      status.set_local_node(remote);
      status.set_local_id(0);
      status.clear_warnings();
      status.clear_warning_objects();
      for (ipc::Status::Member& member : *status.mutable_nodes()) member.set_local(false);
    }
    auto& waiting = *response.mutable_waiting();
    const auto is_hidden = [this](const ipc::AttributeRequest& each) {
      return is_hidden_from_remotes(node.cib().document(), each.name());
    };
    waiting.erase(std::remove_if(waiting.begin(), waiting.end(), is_hidden), waiting.end());
    answer(response.SerializeAsString());
  });
  if (!understood) return reply(fail(Errc::kParse, "the request is malformed"));
  const cib::Author author = cib::Author::parse(" via " + request.client());
  RemoteCall call{from, remote_program(author.client), author.agent, purpose_of(request), reply};
  if (request.fence().kind() == ipc::FenceRequest::FENCE && request.has_fence() &&
      !request.fence().by_person())
    call.agent = cib::kUnknownAgent;
  if (const auto allowed = check_remote_request(node.cib().document(), request); !allowed) {
    if (is_optional_request(request)) call.purpose.clear();
    return refuse_remote(call, allowed.error());
  }
  if (request.has_status()) return status({}, reply);
  if (request.has_attribute()) return remote_attribute(call, request.attribute());
  if (request.cib().kind() == ipc::CibRequest::QUERY) return remote_query(request.cib(), reply);
  // The tool wants to record an agent's write. The member does that itself, for the writes that it allows.
  if (author.is_cluster()) return reply(Result<void>());
  remote_change(call, request.cib());
}

void Service::State::remote_query(const ipc::CibRequest& body, const Reply& reply) {
  const cib::Document& document = node.cib().document();
  const cib::Op query{.section = body.section(),
                      .xpath = body.xpath(),
                      .no_children = body.no_children(),
                      .node_path = body.node_path()};
  std::optional<cib::Document> excerpt;
  if (cib::is_attribute_query(query)) excerpt = remote_view(cib::excerpt_for(document, query), document);
  if (!excerpt && !for_remotes) for_remotes = remote_view(document, document);
  auto found = cib::apply(excerpt ? *excerpt : *for_remotes, query);
  if (!found) return reply(fail(found.error()));
  Response response;
  response.set_text(with_ordered_root(std::move(found->answer)));
  reply(std::move(response));
}

void Service::State::remote_attribute(const RemoteCall& call, ipc::AttributeRequest body) {
  using Body = ipc::AttributeRequest;
  const std::string& from = call.from.node;
  if (body.node().empty()) body.set_node(from);
  // Its value is hidden, so the node would take it for deleted.
  if (body.kind() == Body::WAITING && !body.name().empty() &&
      is_hidden_from_remotes(node.cib().document(), body.name()))
    body.clear_name();
  if (body.kind() == Body::QUERY || body.kind() == Body::WAITING) return attribute(body, call.reply);
  if (body.kind() == Body::SET_DAMPENING || body.dampen_ms() > 0) {
    const auto set =
        remote_budgets.set_delay(from, body.name(), Milliseconds(body.dampen_ms()), ports.clock->now());
    if (!set) return refuse_remote(call, set.error());
    if (body.kind() == Body::SET_DAMPENING) return call.reply(Result<void>());
  }
  RemoteWrite write = write_of(node.cib().document(), body);
  // A deletion waits only if its own request has a delay. A first value, and a peer's, do not wait.
  if (write.value) write.delay = remote_budgets.delay(from, body.name());
  if (body.permanent() || (body.node() != from && body.node() != call.from.replica_host) ||
      !present_pair(node.cib().document(), write))
    write.delay = {};
  remote_write(call, std::move(write));
}

void Service::State::remote_change(const RemoteCall& call, const ipc::CibRequest& body) {
  const cib::Document& document = node.cib().document();
  // The path of a deletion could test hidden values.
  const bool has_path = body.kind() == ipc::CibRequest::DELETE;
  if (has_path && !for_remotes) for_remotes = remote_view(document, document);
  auto write = write_of(has_path ? *for_remotes : document, body);
  if (!write) return refuse_remote(call, write.error());
  if (!*write) return call.reply(Result<void>());
  if (!body.dry_run()) return remote_write(call, std::move(**write));
  const auto allowed = confine_remote(call.from, **write);
  allowed ? call.reply(allowed) : refuse_remote(call, allowed.error(), &**write);
}

const pengine::WriteRights& Service::State::rights_of_remotes() {
  if (!remote_rights) remote_rights.emplace(node.cib().document(), node.local_now());
  return *remote_rights;
}

// The rights can grow without a change of the configuration: a member may give the node a transient attribute
// that a location rule tests.
Result<void> Service::State::confine_remote(const RemoteAddress& from, RemoteWrite& write) {
  constexpr Seconds kReviewPause{1};
  const cib::Document& document = node.cib().document();
  const bool were_kept = remote_rights.has_value();
  auto allowed = confine_write(document, rights_of_remotes(), from, write);
  if (allowed || !were_kept || ports.clock->now() < next_rights_review) return allowed;
  next_rights_review = ports.clock->now() + kReviewPause;
  remote_rights.reset();
  return confine_write(document, rights_of_remotes(), from, write);
}

void Service::State::remote_write(const RemoteCall& call, RemoteWrite write, bool in_turn) {
  if (const auto allowed = confine_remote(call.from, write); !allowed)
    return refuse_remote(call, allowed.error(), &write);
  const cib::Document& document = node.cib().document();
  const pengine::WriteRights& rights = rights_of_remotes();
  const pengine::NamedValue& what = write.what;
  const std::string& from = call.from.node;
  const bool by_dampener = !what.in_configuration() && write.set.empty();
  const pugi::xml_node present = present_pair(document, write);
  if (!write.value && !present && (!by_dampener || !has_owner(document, what)))
    return call.reply(Result<void>());
  if (!has_owner(document, what) &&
      (what.place != pengine::NamedValue::Place::kPermanent || !rights.is_remote(what.node)))
    return call.reply(
        fail(Errc::kNotFound, "there is no node {} in this cluster, or it has never been online", what.node));

  // Agents repeat their values, which must use up neither the node's turns nor the time of all members.
  if (remote_changes == 0 && is_stored(document, write)) {
    forget_refusals_of(call, write);
    return call.reply(Result<void>());
  }
  const Time now = ports.clock->now();
  if (what.in_configuration() && !in_turn) {
    // It waits rather than fails, because agents rarely check the result.
    const auto wait =
        remote_budgets.take_turn(from, now, std::min<Duration>(call.reply.timeout() / 2, kLongestTurn));
    if (!wait) return refuse_remote(call, wait.error(), &write);
    if (*wait > Duration::zero()) {
      ports.timers->after(
          *wait, [self = shared_from_this(), call, write, token = connection_of(document, from)] {
            if (self->over) return;
            // The node may have been fenced, and its successor may have written the value.
            if (connection_of(self->node.cib().document(), call.from.node) != token)
              return call.reply(fail(Errc::kUnavailable, "the connection to {} has ended", call.from.node));
            self->remote_write(call, write, true);
          });
      return;
    }
  }
  const auto is_own_id = [&](const std::string& id) {
    const auto owners = rights.names().of(id).ids;
    return !owners.empty() &&
           std::ranges::all_of(owners, [&](const auto& each) { return rights.may_run(each, from); });
  };
  auto op = by_dampener ? Result<cib::Op>() : write_op(document, write, is_own_id);
  if (!op) return refuse_remote(call, op.error(), &write);
  if (const auto charged = remote_budgets.charge(document, from, write, now); !charged)
    return refuse_remote(call, charged.error(), &write);
  by_dampener ? write_through_dampener(call, write) : write_to_cib(call, write, std::move(*op));
  forget_refusals_of(call, write);
}

void Service::State::write_through_dampener(const RemoteCall& call, const RemoteWrite& write) {
  ipc::AttributeRequest body;
  body.set_kind(write.value ? ipc::AttributeRequest::SET : ipc::AttributeRequest::DELETE);
  body.set_node(write.what.node);
  body.set_name(write.what.name);
  body.set_value(write.value.value_or(""));
  body.set_is_private(write.is_private);
  body.set_dampen_ms(static_cast<std::uint32_t>(write.delay.count()));
  body.dampen_ms() > 0 ? dampen(body, body.node(), call.reply, true) : attribute(body, call.reply);
}

// Whoever writes on a remote node counts as an agent, so a restore keeps the value and a merge protects it.
void Service::State::write_to_cib(const RemoteCall& call, const RemoteWrite& write, cib::Op op) {
  std::string agent = agent_behind(call, &write);
  if (agent.empty()) agent = cib::kUnknownAgent;
  const std::string client = fmt::format("{} on {}", call.program, call.from.node);
  const bool configuration = write.what.in_configuration();
  std::vector<cib::Op> ops;
  if (auto record = configuration ? record_op(node.cib().document(), write.what, agent) : std::nullopt) {
    record->client = cib::with_agent_remark(fmt::format("{} {}", client, cib::kRecordRemark), agent);
    ops.push_back(std::move(*record));
  }
  op.client = cib::with_agent_remark(client, agent);
  ops.push_back(std::move(op));
  call.reply.arm();
  if (configuration) ++remote_changes;
  const auto submit = [this, ops = std::move(ops), reply = call.reply, configuration, client] {
    for (std::size_t i = 0; i < ops.size(); ++i) {
      cib::Op each = ops[i];
      each.user = "root";
      each.origin = node.name();
      each.when = ports.clock->wall();
      node.cib().submit(std::move(each), [self = shared_from_this(), reply, configuration, client,
                                          last = i + 1 == ops.size()](const Result<cib::Applied>& applied) {
        if (last && configuration) --self->remote_changes;
        if (!applied) return reply(fail(applied.error()));
        if (last && !self->over) reply(self->accepted(configuration, client));
      });
    }
  };
  configuration ? gate.pass(call.reply.timeout() / 2, submit) : submit();
}

}  // namespace systole::controller
