// The local API's trial of a health check, on the members where its resource runs.
#include <csignal>

#include "base/timer.h"
#include "controller/api/service_state.h"
#include "lrmd/health_check.h"
#include "lrmd/secrets/secret_processes.h"

namespace systole::controller {

// Response.text is the reason if the check has not passed. An error says that it was not tried.
void Service::State::run_health_check(const ipc::HealthCheckRequest& body,
                                      const MemberPoll::Respond& respond) {
  constexpr Seconds kLongestTrial{65};
  if (std::ranges::count(body.nodes(), node.name()) == 0) return respond({});
  HealthCheckOptions options;
  for (const auto& [name, value] : body.options())
    if (is_health_check_option(name)) options.emplace(name, value);
  // The callback of the process keeps it alive.
  const auto processes = std::make_shared<lrmd::SecretProcesses>(ports, log, node.paths());
  const auto limit = std::make_shared<Timer>(*ports.timers);
  const auto id =
      processes->start_device(body.resource(), lrmd::check_invocation(options, node.paths()),
                              [processes, limit, options, respond](const ProcessResult& process) {
                                limit->cancel();
                                const auto answer = lrmd::check_answer(options, process);
                                Response response;
                                if (answer.exit != CheckExit::kPassed)
                                  response.set_text(answer.reason.empty() ? "No answer" : answer.reason);
                                respond(response);
                              });
  limit->start(kLongestTrial, [processes = processes.get(), id] { processes->kill(id, SIGKILL); });
}

void Service::State::try_health_check(const Request& request, const Reply& reply) {
  poll.ask(request, reply.timeout() * 9 / 10, [reply](const Result<MemberPoll::Answers>& answers) {
    if (!answers) return reply(fail(answers.error()));
    Response response;
    for (const MemberPoll::Answer& answer : *answers) {
      ipc::NodeAnswer& summary = *response.add_answers() = answer.summary;
      if (summary.state() != ipc::NodeAnswer::DONE || answer.response.text().empty()) continue;
      summary.set_state(ipc::NodeAnswer::FAILED);
      summary.set_message(answer.response.text());
      response.add_items(summary.node());
    }
    reply(std::move(response));
  });
}

}  // namespace systole::controller
