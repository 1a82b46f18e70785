#include "lrmd/secrets/secret_processes.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <set>
#include <utility>

#include "base/secrets.h"
#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

using SecretValues = std::map<std::string, std::string>;

std::string parameter_of(std::string_view variable) {
  constexpr std::string_view kPrefix = "OCF_RESKEY_";
  return std::string(variable.starts_with(kPrefix) ? variable.substr(kPrefix.size()) : variable);
}

// The pieces of `text` that `end` terminates.
std::vector<std::string> terminated(std::string_view text, char end) {
  std::vector<std::string> pieces;
  for (std::size_t at = 0; (at = text.find(end)) != std::string_view::npos; text.remove_prefix(at + 1))
    pieces.emplace_back(text.substr(0, at));
  return pieces;
}

// NAME of a line "NAME=lrm://"; otherwise empty.
std::string secret_in_line(const std::string& line) {
  const std::size_t equals = line.find('=');
  return equals != std::string::npos && line.substr(equals + 1) == kSecretReference ? line.substr(0, equals)
                                                                                    : "";
}

std::vector<std::string> secret_names(const ProcessSpec& spec) {
  std::set<std::string> names;
  for (const auto& [variable, value] : spec.environment)
    if (value == kSecretReference) names.insert(parameter_of(variable));
  for (const std::string& line : terminated(spec.input, '\n'))
    if (const std::string name = secret_in_line(line); !name.empty()) names.insert(name);
  return {names.begin(), names.end()};
}

// Variables without a value are left out.
Result<void> fill_secrets(ProcessSpec& spec, const SecretValues& values) {
  std::erase_if(spec.environment, [&](const auto& variable) {
    return variable.second == kSecretReference && !values.contains(parameter_of(variable.first));
  });
  for (auto& [variable, value] : spec.environment)
    if (value == kSecretReference) value = values.at(parameter_of(variable));
  std::string input;
  for (const std::string& line : terminated(spec.input, '\n')) {
    const auto found = values.find(secret_in_line(line));
    if (found != values.end() && found->second.find_first_of("\r\n") != std::string::npos)
      return fail(Errc::kInvalidConfig, "Secret {} has a line break, which a fence agent cannot read",
                  found->first);
    input += (found == values.end() ? line : found->first + "=" + found->second) + "\n";
  }
  spec.input = std::move(input);
  return {};
}

void hide_secrets(std::string& text, const SecretValues& values) {
  std::vector<std::string_view> secrets;
  for (const auto& [name, value] : values) {
    secrets.emplace_back(value);
    std::ranges::copy(secrets_of("", value, {}), std::back_inserter(secrets));  // As in "A=1 PASSWORD=…".
  }
  text = without_values(std::move(text), std::move(secrets));
}

ProcessResult without_secret(std::string problem) {
  ProcessResult result;
  result.end = ProcessResult::End::kFailedToStart;
  result.code = ENOKEY;
  result.errors = std::move(problem);
  return result;
}

bool exited_well(const ProcessResult& result) {
  return result.end == ProcessResult::End::kExited && result.code == 0;
}

}  // namespace

std::string secret_tool_failure(const ProcessResult& result) {
  if (exited_well(result)) return {};
  if (result.end == ProcessResult::End::kFailedToStart)
    return fmt::format("cibsecret cannot be executed: {}", std::strerror(result.code));
  const std::string said = printable(result.errors.substr(0, result.errors.find('\n')), 1000);
  return said.empty() ? fmt::format("cibsecret ended with {}", result.code) : said;
}

SecretProcesses::SecretProcesses(Ports ports, Logger log, Paths paths)
    : ports_(ports), log_(std::move(log)), paths_(std::move(paths)) {}

SecretProcesses::~SecretProcesses() { alive_.end(); }

Processes::Id SecretProcesses::start(ProcessSpec spec, Done done) {
  return ports_.processes->start(std::move(spec), std::move(done));
}

Processes::Id SecretProcesses::start_operation(const std::string& resource, const std::string& task,
                                               ProcessSpec spec, Done done) {
  return launch(resource, task, std::move(spec), std::move(done));
}

Processes::Id SecretProcesses::start_device(const std::string& device, ProcessSpec spec, Done done) {
  return launch(device, "", std::move(spec), std::move(done));
}

void SecretProcesses::kill(Id id, int signal) {
  const auto found = launches_.find(id);
  if (found == launches_.end()) return ports_.processes->kill(id, signal);
  found->second->killed = true;
  ports_.processes->kill(found->second->process, signal);
}

Processes::Id SecretProcesses::launch(const std::string& resource, const std::string& task, ProcessSpec spec,
                                      Done done) {
  std::vector<std::string> names = secret_names(spec);
  if (names.empty()) return start(std::move(spec), std::move(done));
  // The instances of a clone share their secrets.
  ProcessSpec reader = secret_tool(paths_, "read", resource.substr(0, resource.find(':')), names);
  reader.urgent = spec.urgent;
  const auto job =
      std::make_shared<Launch>(Launch{resource, task, std::move(names), std::move(spec), std::move(done)});
  job->id = job->process =
      start(std::move(reader), [this, alive = alive_.watch(), job](const ProcessResult& read) {
        if (alive) on_read(job, read);
      });
  launches_[job->id] = job;
  return job->id;
}

void SecretProcesses::on_read(const LaunchPtr& job, const ProcessResult& read) {
  if (job->killed) {
    ProcessResult killed;
    killed.end = ProcessResult::End::kKilledByUs;
    killed.code = SIGKILL;
    killed.waited = read.waited;
    killed.ran = read.ran;
    return finish(job, std::move(killed));
  }
  if (!exited_well(read)) return fall_back(job, secret_tool_failure(read));
  const std::vector<std::string> pieces = terminated(read.output, '\0');
  if (pieces.size() != job->names.size())
    return fall_back(job, fmt::format("cibsecret did not print the secrets of {}", job->resource));
  Values values;
  for (std::size_t i = 0; i < pieces.size(); ++i) values[job->names[i]] = pieces[i];
  if (!job->task.empty()) remembered_[job->resource] = {values};
  run(job, values);
}

void SecretProcesses::fall_back(const LaunchPtr& job, const std::string& problem) {
  const std::string& task = job->task;
  const auto last = remembered_.find(job->resource);
  const bool starts = task == "start" || task == "migrate_from";
  if (!starts && last != remembered_.end() &&
      std::ranges::all_of(job->names, [&](const auto& name) { return last->second.values.contains(name); })) {
    if (!std::exchange(last->second.reported, true))
      log_.warning("{}. Until {} stops, it gets the value that was read last", problem, job->resource);
    return run(job, last->second.values);
  }
  if (task != "stop" && task != "demote") return finish(job, without_secret(problem));
  log_.warning("{}. Trying to {} {} without its secrets", problem, task, job->resource);
  run(job, {}, problem);
}

void SecretProcesses::run(const LaunchPtr& job, const Values& values, const std::string& problem) {
  if (const auto filled = fill_secrets(job->spec, values); !filled)
    return finish(job, without_secret(filled.error().message));
  job->process =
      start(std::move(job->spec), [this, alive = alive_.watch(), job, values, problem](ProcessResult result) {
        if (!alive) return;
        const bool succeeded = exited_well(result);
        if (!problem.empty() && !succeeded && !job->killed) return finish(job, without_secret(problem));
        if (succeeded && job->task == "stop") remembered_.erase(job->resource);
        hide_secrets(result.errors, values);
        // The output of a fence agent that succeeded is a list of outlets, which is parsed.
        if (!succeeded || !job->task.empty()) hide_secrets(result.output, values);
        finish(job, std::move(result));
      });
}

void SecretProcesses::finish(const LaunchPtr& job, ProcessResult result) {
  launches_.erase(job->id);
  job->done(std::move(result));
}

}  // namespace systole::lrmd
