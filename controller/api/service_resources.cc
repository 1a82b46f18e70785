// The local API's requests about one resource that go to other members: its reload, and its log lines.
#include <algorithm>

#include "cib/document/member_release.h"
#include "controller/api/service_state.h"
#include "controller/records/configured.h"
#include "controller/records/remote_states.h"

namespace systole::controller {
namespace {

Result<pugi::xml_node> requested_resource(const cib::Document& document, const std::string& id) {
  if (const pugi::xml_node resource = cib::find_resource(document, id)) return resource;
  return fail(Errc::kNotFound, "there is no resource {}", id);
}

Response merge_log_lines(const MemberPoll::Answers& answers, std::ptrdiff_t most) {
  Response response;
  std::vector<ipc::LogLine> lines;
  for (const MemberPoll::Answer& answer : answers) {
    *response.add_answers() = answer.summary;
    for (const ipc::LogLine& line : answer.response.log_lines())
      lines.emplace_back(line).set_node(answer.summary.node());
  }
  std::ranges::stable_sort(lines, {}, &ipc::LogLine::time_us);
  response.mutable_log_lines()->Add(lines.end() - std::min(most, std::ssize(lines)), lines.end());
  return response;
}

void name_remote_nodes(const cib::Document& document, const std::string& id, Response& response) {
  const ConfiguredResources meant(cib::find_resource(document, id));
  const auto is_meant = [&](pugi::xml_node history) { return meant.has(history.attribute("id").value()); };
  for (const pugi::xml_node state : document.section("status").children("node_state")) {
    const std::string name = state.attribute("uname").value();
    if (!is_remote_node(document, name) || !state.child("lrm").child("lrm_resources").find_child(is_meant))
      continue;
    ipc::NodeAnswer& answer = *response.add_answers();
    answer.set_node(name);
    answer.set_state(ipc::NodeAnswer::ABSENT);
    answer.set_message("it is a remote or guest node, whose log can be read only there");
  }
}

}  // namespace

void Service::State::reload_resource(const Request& request, const std::string& user, const Reply& reply) {
  const cib::Document& document = node.cib().document();
  const std::string &id = request.resource_reload().resource(), &on = request.resource_reload().node();
  if (const auto resource = requested_resource(document, id); !resource) return reply(fail(resource.error()));
  if (!cib::all_members_speak(document.section("status"), cib::kLevelOfRelease05))
    return reply(fail(Errc::kUnsupported, "a member runs an older release, which cannot reload resources"));
  if (is_remote_node(document, on))
    return reply(fail(Errc::kUnsupported, "a resource on a remote or guest node cannot be reloaded"));
  if (node.config().find(on) == nullptr)
    return reply(fail(Errc::kNotFound, "there is no node {} in this cluster", on));
  const Logger about = log.about(on, id);
  about.notice("User {} asked to reload {} on {}", user, id, on);
  poll.ask(request, reply.timeout() * 9 / 10,
           [about, id, on, reply](const Result<MemberPoll::Answers>& answers) {
             if (!answers) return reply(fail(answers.error()));
             const auto there =
                 std::ranges::find(*answers, on, [](const auto& each) { return each.summary.node(); });
             if (there != answers->end() && there->summary.state() == ipc::NodeAnswer::DONE) {
               about.notice("{} on {} was reloaded, and its check has passed", id, on);
               return reply(Result<void>());
             }
             const bool has_answered = there != answers->end() && there->response.error() != 0;
             const std::string why =
                 has_answered
                     ? there->summary.message()
                     : fmt::format("the node has not answered, so the outcome is not known ({})",
                                   there == answers->end() ? "it is not a member" : there->summary.message());
             about.warning("The reload of {} on {} has not succeeded: {}", id, on, why);
             reply(fail(Errc::kIo, "{}", why));
           });
}

void Service::State::resource_log(const Request& request, const Reply& reply) {
  const ipc::ResourceLogRequest& body = request.resource_log();
  const auto resource = requested_resource(node.cib().document(), body.resource());
  if (!resource) return reply(fail(resource.error()));
  if (std::string_view(resource->name()) == "bundle")
    return reply(fail(Errc::kUnsupported,
                      "the log of a bundle is in its containers: read it with podman logs or docker logs"));
  if (body.lines() == 0 || body.lines() > ipc::ResourceLogRequest::MOST_LINES)
    return reply(fail(Errc::kInvalidArgument, "the number of lines must be from 1 to {}",
                      std::to_underlying(ipc::ResourceLogRequest::MOST_LINES)));
  poll.ask(request, reply.timeout() * 9 / 10,
           [this, body, reply](const Result<MemberPoll::Answers>& answers) {
             if (!answers) return reply(fail(answers.error()));
             Response response = merge_log_lines(*answers, body.lines());
             name_remote_nodes(node.cib().document(), body.resource(), response);
             reply(std::move(response));
           });
}

}  // namespace systole::controller
