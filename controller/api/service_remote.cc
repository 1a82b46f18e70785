// The local API's requests of programs on remote nodes.
#include "controller/access/remote_rights.h"
#include "controller/api/service_state.h"
#include "controller/inputs/exported_xml.h"

namespace systole::controller {

void Service::State::remote_request(const RemoteAddress& from, const std::string& bytes,
                                    const RemoteAnswer& answer) {
  Request request;
  const bool understood = request.ParseFromString(bytes);
  constexpr Connection kNobody = 0;
  const Reply reply(shared_from_this(), kNobody, request);
  reply.filter_with([remote = from.node, answer](Response& response) {
    if (response.has_status()) {
      ipc::Status& status = *response.mutable_status();
      status.set_local_node(remote);
      status.set_local_id(0);
      status.clear_warnings();
      for (ipc::Status::Member& member : *status.mutable_nodes()) member.set_local(false);
    }
    answer(response.SerializeAsString());
  });
  if (!understood) return reply(fail(Errc::kParse, "the request is malformed"));
  if (const auto allowed = confine_to_remote(node.cib().document(), from, request); !allowed)
    return reply(allowed);
  if (request.has_status()) return status({}, reply);
  if (request.has_attribute()) return attribute(request.attribute(), reply);
  if (!for_remotes) for_remotes = remote_view(node.cib().document());
  const ipc::CibRequest& body = request.cib();
  auto found = cib::apply(*for_remotes, {.section = body.section(),
                                         .xpath = body.xpath(),
                                         .no_children = body.no_children(),
                                         .node_path = body.node_path()});
  if (!found) return reply(fail(found.error()));
  Response response;
  response.set_text(with_ordered_root(std::move(found->answer)));
  reply(std::move(response));
}

}  // namespace systole::controller
