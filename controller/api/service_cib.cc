// The local API's requests about the document.
#include "cib/acl/operations.h"
#include "cib/agents/basis.h"
#include "cib/agents/guarded_change.h"
#include "cib/document/author.h"
#include "cib/ops/admission.h"
#include "cib/ops/formats.h"
#include "cib/ops/op_target.h"
#include "controller/access/kept_nodes.h"
#include "controller/api/service_state.h"
#include "controller/inputs/exported_xml.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr std::size_t kClientNameMost = 100;  // Bytes: it stands in the document and its journal.
constexpr std::size_t kSentenceMost = 1000;

// Nothing: a newer tool's.
std::optional<cib::Op::Kind> to_kind(ipc::CibRequest::Kind kind) {
  switch (kind) {
    case ipc::CibRequest::QUERY:
      return cib::Op::Kind::kQuery;
    case ipc::CibRequest::CREATE:
      return cib::Op::Kind::kCreate;
    case ipc::CibRequest::MODIFY:
      return cib::Op::Kind::kModify;
    case ipc::CibRequest::REPLACE:
      return cib::Op::Kind::kReplace;
    case ipc::CibRequest::DELETE:
      return cib::Op::Kind::kDelete;
    case ipc::CibRequest::DELETE_ALL:
      return cib::Op::Kind::kDeleteAll;
    case ipc::CibRequest::PATCH:
      return cib::Op::Kind::kPatch;
    case ipc::CibRequest::UPGRADE:
      return cib::Op::Kind::kUpgrade;
    case ipc::CibRequest::ERASE:
      return cib::Op::Kind::kErase;
    case ipc::CibRequest::BUMP:
      return cib::Op::Kind::kBump;
    default:
      return {};
  }
}

cib::Op to_op(cib::Op::Kind kind, const ipc::CibRequest& body, const std::string& user,
              const std::string& client) {
  cib::Op op;
  op.kind = kind;
  op.section = body.section();
  op.xpath = body.xpath();
  op.xml = body.xml();
  op.allow_create = body.allow_create();
  op.force = body.force();
  op.no_children = body.no_children();
  op.node_path = body.node_path();
  op.user = user;
  // The cluster's own names mark changes of its own.
  const std::string name = lrmd::printable(client, kClientNameMost);
  op.client = is_reserved_client(name) ? "user-" + name : name;
  return op;
}

bool edits_present_version(const cib::Op& op, const cib::Document& present) {
  const auto given = cib::parse_xml(op.xml);
  return given && cib::basis_of(given->document_element(), present) == cib::Basis::kPresent;
}

}  // namespace

Result<std::string> Service::State::query(const Caller& caller, const cib::Op& op) {
  if (restricts(caller)) {
    auto answer = cib::acl::query(node.cib().document(), permissions(caller), op);
    return answer ? answer : refusal(caller, answer.error());
  }
  Result<std::string> answer;
  node.cib().submit(op, [&answer](Result<cib::Applied> applied) {
    answer = applied ? Result<std::string>(std::move(applied->answer)) : fail(applied.error());
  });
  return answer;
}

Result<void> Service::State::try_change(const Caller& caller, cib::Op op) const {
  const cib::Document& document = node.cib().document();
  if (restricts(caller)) {
    const auto patch = cib::acl::authorize(document, permissions(caller), op);
    return patch ? Result<void>() : refusal(caller, patch.error());
  }
  if (auto ok = cib::admit(document, op); !ok) return ok;
  op.keep_status = true;
  const auto resolved = cib::with_formats_resolved(document, std::move(op));
  if (!resolved) return fail(resolved.error());
  cib::Document copy = document.clone();
  return cib::apply(copy, *resolved).transform([](const cib::Applied&) {});
}

void Service::State::cib(const ipc::CibRequest& body, const Caller& caller, const std::string& client,
                         const Reply& reply) {
  const std::string user = cib::with_login(caller.user, caller.login);
  const auto kind = to_kind(body.kind());
  if (!kind) return reply(fail(Errc::kUnsupported, "this daemon does not know this request about the CIB"));
  cib::Op op = to_op(*kind, body, user, client);
  op.when = ports.clock->wall();
  op.origin = node.name();
  if (op.kind == cib::Op::Kind::kQuery) {
    auto answer = query(caller, op);
    if (!answer) return reply(fail(answer.error()));
    Response response;
    response.set_text(with_ordered_root(std::move(*answer)));
    return reply(std::move(response));
  }
  const bool dry_run = body.dry_run(), restores = cib::may_restore_agents_state(op);
  // `crm` tries its changes as forced patches. No agent's state is kept against such an edit.
  if (dry_run && (!restores || edits_present_version(op, node.cib().document())) &&
      !changes_nodes(node.cib().document(), op))
    return reply(try_change(caller, std::move(op)));
  reply.arm();
  // A request that changed nothing may rest on an earlier change that is just as provisional.
  const bool of_status = cib::is_for_status(op);
  const auto changed = [self = shared_from_this(), reply, of_status, dry_run,
                        author = fmt::format("{} via {}", user, op.client)](
                           const Result<cib::Applied>& applied, const std::vector<std::string>& kept = {}) {
    if (!applied) return reply(fail(applied.error()));
    if (self->over) return reply(Result<void>());
    if (dry_run) return reply(Result<std::vector<std::string>>(kept));
    Response response =
        self->accepted(applied->changed_configuration || (!applied->changed_status && !of_status), author);
    for (const std::string& sentence : kept) {
      self->log.warning("A change from {} is not applied in full. {}", author,
                        lrmd::printable(sentence, kSentenceMost));
      response.add_items(sentence);
    }
    reply(std::move(response));
  };
  if (dry_run) return submit_guarded(caller, std::move(op), true, changed);
  const Time latest = ports.clock->now() + reply.timeout();
  auto submit = [this, caller, op = std::move(op), changed, restores, latest, reply]() mutable {
    op.when = ports.clock->wall();
    if (!restores && !changes_nodes(node.cib().document(), op))
      return submit_checked(caller, std::move(op), changed);
    // Until this node has the members' CIB, it knows neither what agents have written nor which nodes are
    // lost.
    when_synced(latest, reply,
                [this, caller, op = std::move(op), changed] { submit_guarded(caller, op, false, changed); });
  };
  if (of_status) return submit();
  gate.pass(reply.timeout() / 2, std::move(submit));
}

Response Service::State::accepted(bool configuration, const std::string& author) const {
  const bool at_risk = configuration && !node.quorum().quorate;
  if (at_risk)
    log.warning("Accepted a configuration change from {} without quorum; it may be superseded", author);
  Response response;
  response.set_acceptance(at_risk ? Response::WITHOUT_QUORUM : Response::NORMAL);
  return response;
}

}  // namespace systole::controller
