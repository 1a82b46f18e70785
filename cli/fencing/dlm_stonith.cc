// dlm_stonith: the program that dlm_controld runs to learn that a failed node is down.
#include <optional>

#include "admin/session/fence_requests.h"
#include "admin/session/host.h"
#include "base/local_time.h"
#include "base/text.h"
#include "cib/fencing/registry.h"
#include "cli/fencing/dlm_patience.h"
#include "cli/tool/options.h"
#include "cli/tool/output.h"
#include "cli/tools.h"

namespace systole::cli {
namespace {

constexpr const char* kPacemakersProgram = "/usr/sbin/dlm_stonith";
constexpr Milliseconds kPoll{200};

Manual dlm_stonith_manual() {
  using T = Option::Takes;
  return {"tell dlm_controld when a failed node is down, and have it fenced if the cluster does not do so",
          "[options]",
          {{"Options",
            {{"node", 'n', T::kValue, "ID", "The node's id. By default, the line node=ID of standard input"},
             {"fail-time", 't', T::kValue, "TIME",
              "When it failed. Passed on to /usr/sbin/dlm_stonith if Systole is not running"}}}},
          "  dlm_stonith -n 3\n",
          "0: the node is confirmed down since Corosync last had it as a member. Otherwise it is not.",
          false};
}

struct Failure {
  std::string node, time;
};

Result<Failure> read_failure(Context& context, const Parsed& parsed) {
  Failure failure{parsed.value("node"), parsed.value("fail-time")};
  if (failure.node.empty() && !context.console->terminal()) {
    for (const std::string& line : split(context.console->input().value_or(""), "\n")) {
      if (line.starts_with("node=")) failure.node = line.substr(line.find('=') + 1);
      if (line.starts_with("fail_time=")) failure.time = line.substr(line.find('=') + 1);
    }
  }
  if (number_from<std::uint32_t>(failure.node).value_or(0) == 0 || !parsed.operands.empty())
    return fail(Errc::kInvalidArgument, "name a node by its id, as in dlm_stonith -n 3");
  return failure;
}

// A dlm_controld outlives the change back to Pacemaker, and goes on running this program.
Result<void> ask_pacemaker(const Failure& failure, Error why) {
  if (!is_executable(kPacemakersProgram) || resolved_path(kPacemakersProgram) == own_program())
    return fail(std::move(why));
  ProgramCall call{.words = {kPacemakersProgram, "-n", failure.node}};
  if (!failure.time.empty()) call.words.insert(call.words.end(), {"-t", failure.time});
  const auto end = run_program(std::move(call));
  if (end && end->code == 0) return {};
  return fail(why.code, "{}; and Pacemaker has not fenced the node either", why.message);
}

Result<void> fence_as_configured(Session& session, const std::string& name) {
  const auto document = session.document();
  if (!document) return fail(document.error());
  const std::string action =
      cib::fencing::parse_registry(document->root(), "", local_time(host_now())).action;
  return fence_node(session, name, action, {}, {}, FenceAsker::kProgram);
}

Result<void> await_down(Session& session, std::uint32_t id) {
  DlmPatience patience(std::chrono::steady_clock::now());
  std::optional<std::uint64_t> failed_stay;  // Not known until Corosync is seen without the node.
  for (;; sleep_for(kPoll)) {
    const auto info = session.info();
    if (!info) return fail(info.error());
    const auto state = host_state(session, id);
    if (!state) return fail(state.error());
    if (!state->present()) failed_stay = state->stay();
    if (failed_stay && *failed_stay < state->confirmed_below()) return {};
    const ClusterInfo::Node* node = info->find(id);
    if (node == nullptr)
      return fail(
          Errc::kNotFound,
          "corosync.conf has no node with the id {}, so only stonith_admin --confirm can declare it down",
          id);
    const DlmPatience::Seen seen{state->present(), state->being_fenced(), info->quorate};
    if (!patience.is_over(seen, std::chrono::steady_clock::now())) continue;
    if (auto fenced = fence_as_configured(session, node->name); !fenced) return fenced;
    patience.restart(std::chrono::steady_clock::now());
  }
}

}  // namespace

int run_dlm_stonith(Context& context) {
  Parsed parsed;
  if (const auto done = begin(context, dlm_stonith_manual(), parsed)) return *done;
  const auto down = read_failure(context, parsed).and_then([&](const Failure& failure) {
    return context.cluster().and_then([&](const std::unique_ptr<Session>& session) {
      const auto running = session->info();
      if (!running && running.error().code == Errc::kUnavailable)
        return ask_pacemaker(failure, running.error());
      return await_down(*session, *number_from<std::uint32_t>(failure.node));
    });
  });
  if (down) return 0;
  context.console->err(fmt::format("dlm_stonith: {}\n", printable(down.error().message)));
  return exit_code(down.error().code);
}

}  // namespace systole::cli
