// Records the calls of remote nodes that this member refuses, so that health shows them on every member.
#include "base/text.h"
#include "cib/document/author.h"
#include "controller/api/service_state.h"
#include "controller/records/configured.h"
#include "controller/records/properties.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr std::size_t kMostRefusals = 16;  // Of one node.
constexpr std::size_t kLongestRefusedText = 300;
// A refusal that is repeated is recorded once in this time, and a node's refusals are logged once in it.
constexpr Seconds kRefusalPause{60};

std::string refused_text(const std::string& text) {
  return lrmd::printable(beginning(text, kLongestRefusedText), kLongestRefusedText);
}

}  // namespace

// If the call names no agent that may run on the node, the name of the value has to tell.
std::string Service::State::agent_behind(const RemoteCall& call, const RemoteWrite* write) {
  const pengine::WriteRights& rights = rights_of_remotes();
  const auto is_active = [&](const std::string& id) {
    return pengine::may_be_active(node.cib().document(), call.from.node, id);
  };
  if (rights.names().has(call.agent) && (rights.may_run(call.agent, call.from.node) || is_active(call.agent)))
    return call.agent;
  if (write != nullptr)
    for (const std::string& id : rights.names().of(write->what.name).ids)
      if (is_active(id)) return id;
  return call.agent.empty() ? "" : cib::kUnknownAgent;
}

void Service::State::refuse_remote(const RemoteCall& call, const Error& error, const RemoteWrite* write) {
  if (error.code != Errc::kDenied) return call.reply(fail(error));
  const auto answer =
      fail(Errc::kDenied, "Permission denied: the remote node {} {}", call.from.node, error.message);
  if (call.purpose.empty()) return call.reply(answer);

  const WallTime now = ports.clock->wall();
  pengine::Refusal refusal{
      .node = call.from.node,
      .host = call.from.replica_host,
      .agent = agent_behind(call, write),
      .call = refused_text(
          fmt::format("{} {}", call.program, write != nullptr ? "to " + write->description() : call.purpose)),
      .reason = error.message,
      .since = now,
      .last = now,
      .by_rights = write != nullptr &&
                   !rights_of_remotes().check(node.cib().document(), {call.from.node, call.from.replica_host},
                                              write->what, !write->value)};
  if (write != nullptr)
    refusal.value = {write->what.place, refused_text(write->what.node), refused_text(write->what.name)};
  if (const auto [logged, first] = refusal_logged.try_emplace(refusal.node, ports.clock->now());
      first || ports.clock->now() - logged->second >= kRefusalPause) {
    logged->second = ports.clock->now();
    log.warning("Refused a call of {}: the remote node {} {}", refusal.call, refusal.node, refusal.reason);
  }

  std::vector<pengine::Refusal> known =
      pengine::refusals_in(node_state(node.cib().document(), std::string_view(refusal.node)));
  const auto earlier = std::ranges::find(known, refusal.agent, &pengine::Refusal::agent);
  if (earlier != known.end()) {
    if (earlier->call == refusal.call && earlier->reason == refusal.reason &&
        now - earlier->last < kRefusalPause)
      return call.reply(answer);
    if (now - earlier->last < pengine::Refusal::kFaultFor) refusal.since = earlier->since;
  } else if (known.size() >= kMostRefusals) {
    forget_refusal(std::ranges::min(known, {}, &pengine::Refusal::last));
    if (known.size() > kMostRefusals) return call.reply(answer);  // Several have taken one place at once.
  }
  // The answer follows the record, unless the ring stands still. A node that waits for it cannot flood the
  // ring.
  constexpr Seconds kLongestRecording{2};
  const auto answer_now = [reply = call.reply, answer] { reply(answer); };
  ports.timers->after(kLongestRecording, answer_now);
  node.set_attribute(
      refusal.node, pengine::Refusal::attribute(refusal.agent), refusal.text(), false,
      [answer_now](const Result<void>&) { answer_now(); }, true);
}

void Service::State::forget_refusal(const pengine::Refusal& refusal) {
  node.set_attribute(refusal.node, pengine::Refusal::attribute(refusal.agent), "", false,
                     [](const Result<void>&) {});
}

void Service::State::forget_refusals_of(const RemoteCall& call, const RemoteWrite& write) {
  for (const pengine::Refusal& each :
       pengine::refusals_in(node_state(node.cib().document(), std::string_view(call.from.node))))
    if (write.value && each.value == write.what) forget_refusal(each);
}

void Service::State::forget_refusals(const std::string& resource, const std::string& on) {
  const cib::Document& document = node.cib().document();
  const ConfiguredResources meant(cib::find_resource(document, resource));
  for (const pengine::Refusal& each : pengine::refusals_in(document))
    if ((on.empty() || on == each.node || on == each.host) &&
        (resource.empty() || resource == each.agent || meant.has(each.agent)))
      forget_refusal(each);
}

}  // namespace systole::controller
