#include "controller/fencing/member_poll.h"

#include <algorithm>

namespace systole::controller {

MemberPoll::MemberPoll(Ports ports, Logger log, Node& node, Handler handler)
    : timers_(*ports.timers),
      log_(std::move(log)),
      node_(node),
      handler_(std::move(handler)),
      random_(*ports.random) {}

MemberPoll::~MemberPoll() {
  alive_.end();
  for (const auto& [id, round] : rounds_) timers_.cancel(round.deadline);
}

void MemberPoll::ask(const ipc::Request& request, Duration timeout,
                     std::function<void(const Result<Answers>&)> done) {
  constexpr std::size_t kMostRounds = 64;
  const std::vector<NodeLife>& members = node_.view().members;
  if (members.empty())
    return done(fail(Errc::kUnavailable, "Node {} has not joined a ring yet", node_.name()));
  if (rounds_.size() >= kMostRounds)
    return done(fail(Errc::kUnavailable, "{} requests are already waiting for other nodes", rounds_.size()));
  ipc::Request question = request;
  const std::uint64_t id = random_.next();
  question.set_id(id);
  if (const auto sent = share(node_, Shared::kQuestion, question.SerializeAsString()); !sent)
    return done(fail(sent.error()));
  Round& round = rounds_[id];
  round.done = std::move(done);
  for (const auto& configured : node_.config().nodes) {
    Asked& asked = round.nodes.emplace_back();
    asked.answer.summary.set_node(configured.name);
    const auto member = std::ranges::find(members, configured.id, &NodeLife::node);
    if (member != members.end()) asked.life = *member;
  }
  round.deadline = timers_.after(timeout, [this, id, timeout] {
    settle(
        id, [](const Asked&) { return true; }, ipc::NodeAnswer::FAILED,
        fmt::format("it did not answer within {} s", timeout / Seconds(1)));
  });
  settle(
      id, [](const Asked& asked) { return raw(asked.life.node) == 0; }, ipc::NodeAnswer::ABSENT,
      "it is not a member");
}

void MemberPoll::on_message(NodeId sender, Shared kind, ByteView body) {
  const int size = static_cast<int>(body.size());
  if (kind == Shared::kQuestion) {
    if (ipc::Request request; request.ParseFromArray(body.data(), size)) on_question(sender, request);
  } else if (kind == Shared::kAnswer) {
    if (ipc::Response response; response.ParseFromArray(body.data(), size)) on_answer(sender, response);
  }
}

void MemberPoll::on_question(NodeId, const ipc::Request& request) {
  handler_(request, [this, alive = alive_.watch(), id = request.id()](ipc::Response response) {
    if (!alive) return;
    response.set_id(id);
    if (const auto sent = share(node_, Shared::kAnswer, response.SerializeAsString()); !sent)
      log_.warning("The answer to another node's request was not sent: {}", sent.error().message);
  });
}

void MemberPoll::on_answer(NodeId sender, const ipc::Response& response) {
  const std::uint64_t id = response.id();
  const auto found = rounds_.find(id);
  if (found == rounds_.end()) return;
  Round& round = found->second;
  const auto is_sender = [sender](const Asked& asked) { return asked.life.node == sender; };
  const auto asked = std::ranges::find_if(round.nodes, is_sender);
  if (asked == round.nodes.end() || asked->settled) return;
  asked->answer.response = response;
  settle(id, is_sender, response.error() == 0 ? ipc::NodeAnswer::DONE : ipc::NodeAnswer::FAILED,
         response.message());
}

void MemberPoll::on_view() {
  std::vector<std::uint64_t> ids;
  ids.reserve(rounds_.size());
  for (const auto& [id, round] : rounds_) ids.push_back(id);
  const auto has_left = [this](const Asked& asked) {
    return std::ranges::count(node_.view().members, asked.life) == 0;
  };
  for (const std::uint64_t id : ids)
    settle(id, has_left, ipc::NodeAnswer::ABSENT, "it left before it answered");
}

void MemberPoll::settle(std::uint64_t id, const std::function<bool(const Asked&)>& which,
                        ipc::NodeAnswer::State state, const std::string& message) {
  const auto found = rounds_.find(id);
  if (found == rounds_.end()) return;
  for (Asked& asked : found->second.nodes) {
    if (asked.settled || !which(asked)) continue;
    asked.settled = true;
    asked.answer.summary.set_state(state);
    asked.answer.summary.set_message(message);
    asked.answer.summary.set_timed_out(state == ipc::NodeAnswer::FAILED &&
                                       asked.answer.response.error() == 0);
  }
  if (!std::ranges::all_of(found->second.nodes, &Asked::settled)) return;
  Round round = std::move(found->second);
  rounds_.erase(found);
  timers_.cancel(round.deadline);
  Answers answers;
  for (Asked& asked : round.nodes) answers.push_back(std::move(asked.answer));
  round.done(answers);
}

}  // namespace systole::controller
