#include "daemon/resource_log.h"

#include <csignal>
#include <filesystem>

#include "base/timer.h"
#include "cib/reading/resources.h"
#include "ipc/systole.pb.h"
#include "lrmd/agents.h"
#include "lrmd/systemd/unit_files.h"

namespace systole::daemon {
namespace {

constexpr Seconds kLongestLogReading{20};
constexpr long kMostLogReaders = 4;

// The options of `systole resource-log` that select a resource and those in it.
void select_resource(const cib::Document& document, pugi::xml_node resource, const Paths& paths, Files& files,
                     std::vector<std::string>& words) {
  const std::string id = resource.attribute("id").value();
  words.push_back("--resource=" + id);
  for (const pugi::xml_node child : resource.children())
    if (cib::is_resource(child)) select_resource(document, child, paths, files, words);
  const auto part = [&](const char* name) { return cib::agent_part(document, resource, name); };
  const lrmd::AgentId agent =
      lrmd::resolve_class({part("class"), part("provider"), part("type")}, paths, files);
  if (agent == lrmd::AgentId{"ocf", "systole", "Process"}) words.emplace_back("--has-program");
  if (const std::string unit = lrmd::unit_name(agent.type);
      agent.agent_class == "systemd" && lrmd::is_unit_name(unit))
    words.push_back("--unit=" + unit);
}

// Nothing if the daemon logs to the journal, and empty if it logs to no file either.
std::optional<std::string> file_with_lines(const LogTargets& targets) {
  if (targets.uses_journal()) return std::nullopt;
  if (!targets.file.empty() || !targets.standard_error) return targets.file;
  std::error_code ignored;
  const std::filesystem::path redirected = std::filesystem::read_symlink("/proc/self/fd/2", ignored);
  return std::filesystem::is_regular_file(redirected, ignored) ? redirected.string() : "";
}

ipc::Response log_error(const std::string& message) {
  ipc::Response response;
  response.set_error(static_cast<int>(Errc::kIo) + 1);
  response.set_message(message);
  return response;
}

}  // namespace

LogTargets daemon_log_targets(const membership::ClusterConfig& config, const Paths& paths) {
  if (!paths.log.empty()) return {paths.log};
  return {config.log_file, config.log_to_stderr, config.log_to_syslog};
}

ResourceLog::ResourceLog(Ports ports, controller::Node& node, controller::AlertQueue::Environment environment)
    : ports_(ports),
      node_(node),
      environment_(std::move(environment)),
      file_(file_with_lines(daemon_log_targets(node.config(), node.paths()))) {}

void ResourceLog::read(const ipc::ResourceLogRequest& request,
                       const std::function<void(const ipc::Response&)>& done) {
  const cib::Document& document = node_.cib().document();
  const pugi::xml_node resource = cib::find_resource(document, request.resource());
  if (!resource) return done(log_error("it does not know the resource"));
  if (readers_.use_count() > kMostLogReaders)
    return done(log_error("too many commands read its log just now"));
  ProcessSpec spec;
  spec.argv = {node_.paths().tools + "/systole", "resource-log", fmt::format("--lines={}", request.lines()),
               fmt::format("--since={}", request.since_ms()), fmt::format("--until={}", request.until_ms())};
  if (file_) spec.argv.push_back("--daemon-file=" + *file_);
  select_resource(document, resource, node_.paths(), *ports_.files, spec.argv);
  const auto environment = environment_();
  spec.environment.assign(environment.begin(), environment.end());
  spec.output_limit = 1 << 20;
  spec.urgent = true;  // Its timeout runs from now.
  const auto limit = std::make_shared<Timer>(*ports_.timers);
  const auto id =
      ports_.processes->start(std::move(spec), [limit, done, reader = readers_](const ProcessResult& result) {
        limit->cancel();
        ipc::Response response;
        if (result.end == ProcessResult::End::kExited && result.code == 0 &&
            response.ParseFromString(result.output))
          return done(response);
        const bool timed_out = result.end == ProcessResult::End::kKilledByUs;
        done(log_error(
            "the reader of its log " +
            controller::how_it_failed(result, timed_out ? std::optional(kLongestLogReading) : std::nullopt)));
      });
  limit->start(kLongestLogReading, [processes = ports_.processes, id] { processes->kill(id, SIGKILL); });
}

}  // namespace systole::daemon
