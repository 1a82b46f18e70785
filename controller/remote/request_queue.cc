#include "controller/remote/request_queue.h"

#include "controller/remote/limits.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

std::string too_large_answer(std::size_t bytes) {
  ipc::Response response;
  response.set_error(static_cast<int>(Errc::kInvalidArgument) + 1);
  response.set_message(
      fmt::format("the answer has {} bytes, and a remote node can be sent {}: ask for a part of the CIB",
                  bytes, limits::kAnswer));
  return response.SerializeAsString();
}

}  // namespace

Result<void> RequestQueue::add(wire::ApiMessage request) {
  if (open_ == limits::kOpenRequests)
    return fail(Errc::kParse, "it has more than {} requests under way", limits::kOpenRequests);
  ++open_;
  waiting_.push_back(std::move(request));
  go_on();
  return {};
}

void RequestQueue::begin(Serve serve) {
  serve_ = std::move(serve);
  go_on();
}

void RequestQueue::on_second() {
  served_ = 0;
  go_on();
}

bool RequestQueue::may_serve() const {
  return serve_ && !waiting_.empty() && served_ < limits::kRequestsPerSecond &&
         leaving_.size() < limits::kAnswersInParts;
}

void RequestQueue::go_on() {
  if (std::exchange(going_, true)) return;
  const auto alive = alive_.watch();
  while (link_.queued() < limits::kPart && (may_serve() || !leaving_.empty())) {
    if (may_serve()) serve_next();
    if (!alive) return;
    if (!leaving_.empty()) send_part();
  }
  going_ = false;
}

void RequestQueue::serve_next() {
  const wire::ApiMessage request = std::move(waiting_.front());
  waiting_.pop_front();
  const auto alive = alive_.watch();
  const auto is_answered = std::make_shared<bool>(false);
  const Serve serve = serve_;  // It may destroy this.
  serve(request.message(), [this, alive, is_answered, id = request.id()](std::string response) {
    *is_answered = true;
    if (alive) answered(id, std::move(response));
  });
  if (alive) served_ += *is_answered ? 1 : limits::kRequestsPerSecond / limits::kChangesPerSecond;
}

void RequestQueue::answered(std::uint64_t id, std::string response) {
  if (response.size() > limits::kAnswer) return send_end(id, too_large_answer(response.size()));
  if (response.size() <= limits::kPart) return send_end(id, std::move(response));
  leaving_.push_back({id, std::move(response)});
  go_on();
}

void RequestQueue::send_part() {
  Answer answer = std::move(leaving_.front());
  leaving_.pop_front();
  std::string part = answer.bytes.substr(answer.sent, limits::kPart);
  answer.sent += part.size();
  if (answer.sent == answer.bytes.size()) return send_end(answer.id, std::move(part));
  wire::ToRemote message;
  message.mutable_answer_part()->set_id(answer.id);
  message.mutable_answer_part()->set_message(std::move(part));
  link_.send(message);
  leaving_.push_back(std::move(answer));
}

void RequestQueue::send_end(std::uint64_t id, std::string bytes) {
  --open_;
  wire::ToRemote message;
  message.mutable_answer()->set_id(id);
  message.mutable_answer()->set_message(std::move(bytes));
  link_.send(message);
}

bool RequestQueue::is_sound() const {
  return waiting_.size() + leaving_.size() <= open_ && open_ <= limits::kOpenRequests;
}

}  // namespace systole::controller
