// systole-check: runs the health check of a cluster resource. base/monitor_options.h has its input and its
// exit codes.
//
//   systole-check PATIENCE    repeats a check that fails, for up to so many milliseconds
//   systole-check validate    only says whether the check can be run on this host
//   systole-check mysql-replication, systole-check redis-replication
//                             asks the server that the variables SOCKET, LOGIN and PASSWORD describe
#include <unistd.h>

#include <span>

#include "balancer/checks/checker.h"
#include "balancer/checks/replication.h"
#include "balancer/checks/resource_run.h"
#include "base/features.h"
#include "base/os/process/user.h"
#include "base/text.h"
#include "base/version_option.h"

namespace systole::balancer {
namespace {

HealthCheckOptions options_in_environment() {
  constexpr std::string_view kPrefix = "OCF_RESKEY_";
  HealthCheckOptions options;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t equals = text.find('=');
    if (!text.starts_with(kPrefix) || equals == text.npos) continue;
    std::string name(text.substr(kPrefix.size(), equals - kPrefix.size()));
    std::ranges::replace(name, '_', '-');
    if (is_health_check_option(name)) options.emplace(name, text.substr(equals + 1));
  }
  return options;
}

// It reads what a server sends, and no check needs root for that. A user namespace may lack the user.
void give_up_root() {
  constexpr uid_t kNobody = 65534;
  if (::geteuid() == 0) std::ignore = become_user({kNobody, kNobody, std::vector<gid_t>()});
}

// It stays root, as the agent's own client does: the socket may be private, and a login may go by the user.
CheckEnd ask_replication(std::string_view word) {
  const auto variable = [](const char* name) {
    return std::getenv(name) != nullptr ? std::getenv(name) : "";
  };
  const checks::LocalServer server{variable("SOCKET"), variable("LOGIN"), variable("PASSWORD")};
  const auto answer = [&]() -> Result<std::string> {
    if (word.starts_with("redis")) return checks::redis_replication(server);
    if constexpr (features::kMysql.built) return checks::mysql_replication(server);
    return features::left_out(features::kMysql);
  }();
  return answer ? CheckEnd{CheckExit::kPassed, *answer}
                : CheckEnd{CheckExit::kFailed, answer.error().message};
}

CheckEnd run(std::span<char*> words) {
  const std::string_view word = words.size() == 1 ? words[0] : "";
  if (is_one_of(word, "mysql-replication redis-replication")) return ask_replication(word);
  const auto patience = number_from<std::uint16_t>(word);
  if (!patience && word != "validate")
    return {CheckExit::kCannotRun, "systole-check is run by the cluster for a resource with health-check"};
  const auto check = read_resource_check(options_in_environment());
  if (!check) return {CheckExit::kCannotRun, check.error().message};
  if (const auto valid = validate_check(check->check); !valid)
    return {CheckExit::kCannotRun, valid.error().message};
  if (!patience) return {CheckExit::kPassed, ""};
  give_up_root();
  return run_resource_check(*check, addresses_of(check->check.address), Milliseconds(*patience));
}

}  // namespace
}  // namespace systole::balancer

int main(int argc, char** argv) {
  if (systole::answered_version(argc, argv)) return 0;
  const auto end = systole::balancer::run(std::span(argv, static_cast<std::size_t>(argc)).subspan(1));
  fmt::print("{}", end.output());
  return static_cast<int>(end.exit);
}
