#include "daemon/alerts/health_command.h"

#include <csignal>
#include <nlohmann/json.hpp>

#include "base/text.h"

namespace systole::daemon {
namespace {

using HealthFindings = std::vector<controller::health::Finding>;

constexpr std::size_t kMostHealthOutput = 1 << 20;  // The process helper's limit.
constexpr std::size_t kLongestFindingText = 2000;

// Nothing: it is not a list of findings.
std::optional<HealthFindings> parse_health(const std::string& output, const std::string& host) {
  HealthFindings findings;
  try {
    const nlohmann::json whole = nlohmann::json::parse(output);
    for (const nlohmann::json& each : whole.at("findings").get_ref<const nlohmann::json::array_t&>()) {
      const auto text = [&each](const char* name) {
        return std::string(beginning(each.at(name).get_ref<const std::string&>(), kLongestFindingText));
      };
      if (text("grade") == "ok") continue;
      findings.push_back({text("area"), text("kind"), text("object"), text("scope") == "host" ? host : "",
                          text("text"), text("remedy"), text("grade") == "wrong"});
      each.at("follows").get_to(findings.back().follows);
      if (each.at("since").is_number())
        findings.back().since = WallTime(Seconds(each.at("since").get<std::uint32_t>()));
    }
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
  return findings;
}

// The command also exits with 1 when it has found something wrong.
Result<HealthFindings> health_of(const ProcessResult& result, const std::string& host, bool timed_out) {
  if (result.output_truncated) return fail(Errc::kIo, "crm cluster health printed more than 1 MiB");
  if (result.end == ProcessResult::End::kExited && result.code <= 1) {
    if (auto findings = parse_health(result.output, host)) return std::move(*findings);
    if (result.code == 0) return fail(Errc::kParse, "crm cluster health printed no list of findings");
  }
  const std::optional<Milliseconds> timeout =
      timed_out ? std::optional(HealthCommand::kTimeout) : std::nullopt;
  return fail(Errc::kIo, "crm cluster health {}", controller::how_it_failed(result, timeout));
}

}  // namespace

HealthCommand::HealthCommand(Timers& timers, Processes& processes, Paths paths, std::string node_name,
                             controller::AlertQueue::Environment environment)
    : timers_(timers),
      processes_(processes),
      paths_(std::move(paths)),
      node_name_(std::move(node_name)),
      environment_(std::move(environment)) {}

void HealthCommand::check(controller::health::Extras extras, controller::health::Checked done) {
  std::map<std::string, std::string> environment = environment_();
  environment.erase("CIB_user");
  environment["SYSTOLE_STATE_DIR"] = paths_.state;
  environment["SYSTOLE_CIB_DIR"] = paths_.cib;
  environment["SYSTOLE_LOG"] = paths_.log;
  ProcessSpec spec;
  spec.argv = {paths_.tools + "/systole",
               "crm",
               "cluster",
               "health",
               "--output-as=json",
               fmt::format("--skip=failover{}{}", extras.host ? ",cluster,others" : ",host",
                           extras.secrets ? "" : ",secrets")};
  spec.environment.assign(environment.begin(), environment.end());
  spec.output_limit = kMostHealthOutput;
  spec.urgent = true;  // Its timeout runs from now, and few run at once.
  struct Run {
    Timers::Id deadline = 0;
    bool timed_out = false;
  };
  const auto run = std::make_shared<Run>();
  const Processes::Id process = processes_.start(
      std::move(spec),
      [this, alive = alive_.watch(), run, done = std::move(done)](const ProcessResult& result) {
        if (!alive) return;
        timers_.cancel(run->deadline);
        done(health_of(result, node_name_, run->timed_out));
      });
  run->deadline = timers_.after(kTimeout, [this, alive = alive_.watch(), run, process] {
    run->timed_out = true;
    if (alive) processes_.kill(process, SIGKILL);
  });
}

}  // namespace systole::daemon
