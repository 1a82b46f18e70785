#include "admin/session/fence_requests.h"

#include <algorithm>

#include "report/format/output.h"

namespace systole::cli {
namespace {

// The fencer's own deadline depends on levels, members and delays, and it always answers.
constexpr std::chrono::hours kFencerDecides{24};

ipc::Request fence_request(ipc::FenceRequest::Kind kind, const std::string& target,
                           Milliseconds timeout = {}) {
  ipc::Request request;
  request.mutable_fence()->set_kind(kind);
  request.mutable_fence()->set_target(target);
  request.mutable_fence()->set_timeout_ms(
      static_cast<std::uint32_t>(std::min<Milliseconds>(timeout, kFencerDecides).count()));
  return request;
}

}  // namespace

Result<void> all_members_did(const ipc::Response& response, const std::string& what) {
  std::string failures;
  for (const ipc::NodeAnswer& answer : response.answers()) {
    if (answer.state() == ipc::NodeAnswer::DONE || answer.state() == ipc::NodeAnswer::ABSENT) continue;
    failures += fmt::format("{} on {}: {}", failures.empty() ? "" : "; and", printable(answer.node()),
                            printable(answer.message()));
  }
  if (failures.empty()) return {};
  return fail(Errc::kIo, "{} failed{}", what, failures);
}

Result<void> fence_node(Session& session, const std::string& target, const std::string& action,
                        Milliseconds timeout, Milliseconds delay, FenceAsker asker,
                        const std::string& first_level) {
  ipc::Request request = fence_request(ipc::FenceRequest::FENCE, target, timeout);
  request.mutable_fence()->set_action(action);
  request.mutable_fence()->set_by_person(asker != FenceAsker::kProgram && !run_by_agent());
  request.mutable_fence()->set_test(asker == FenceAsker::kTest);
  request.mutable_fence()->set_first_level(first_level);
  request.mutable_fence()->set_delay_ms(
      static_cast<std::int32_t>(std::clamp<Milliseconds>(delay, Milliseconds(-1), kFencerDecides).count()));
  return session.ask_daemon(request, kFencerDecides).transform([](const ipc::Response&) {});
}

Result<void> query_device(Session& session, const std::string& device, Milliseconds timeout) {
  ipc::Request request = fence_request(ipc::FenceRequest::QUERY, "", timeout);
  request.mutable_fence()->set_device(device);
  return session.ask_daemon(request, kFencerDecides).transform([](const ipc::Response&) {});
}

Result<void> clean_fence_history(Session& session, const std::string& target) {
  const auto response =
      session.ask_daemon(fence_request(ipc::FenceRequest::CLEAN_HISTORY, target), Seconds(60));
  if (!response) return fail(response.error());
  return all_members_did(*response, "Cleaning the fencing history");
}

Result<ipc::FenceCheck> check_fencing(Session& session, const std::string& target,
                                      Milliseconds query_timeout) {
  const auto info = session.info();
  if (!info) return fail(info.error());
  // A device is asked for one node after the other.
  const Duration most = query_timeout * static_cast<int>(2 * info->nodes.size()) + Seconds(30);
  return session.ask_daemon(fence_request(ipc::FenceRequest::CHECK, target, query_timeout), most)
      .transform([](const ipc::Response& response) { return response.fence_check(); });
}

Result<ipc::FenceCheck> read_power(Session& session, const std::string& target, Milliseconds limit) {
  // The members have nine tenths of the request's time.
  return session.ask_daemon(fence_request(ipc::FenceRequest::CHECK, target, limit), limit * 5 / 4)
      .transform([](const ipc::Response& response) { return response.fence_check(); });
}

Result<ipc::FenceCheck> forecast_fencing(Session& session) {
  return session.ask_daemon(fence_request(ipc::FenceRequest::FORECAST, ""), Seconds(30))
      .transform([](const ipc::Response& response) { return response.fence_check(); });
}

Result<ipc::HostState> host_state(Session& session, std::uint32_t node) {
  return session.ask_daemon(fence_request(ipc::FenceRequest::HOST, std::to_string(node)), Seconds(30))
      .transform([](const ipc::Response& response) { return response.host(); });
}

}  // namespace systole::cli
