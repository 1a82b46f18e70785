// Runner::reload(): the reload that an administrator asks for, and the check that follows it.
#include "base/monitor_options.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "controller/local/runner.h"
#include "controller/local/tasks.h"
#include "pengine/analysis/left_alone.h"

namespace systole::controller {
namespace {

// Before each check. A signal is only sent, so a program that dies of its new files needs a moment for that.
constexpr Seconds kPauseAfterReload{1};
// For this long a resource may run without passing its health check.
constexpr Seconds kPatienceAfterReload{10};

// Zero if the primitive and its template have no `op reload` with a timeout.
Milliseconds configured_reload_timeout(const cib::Document& document, const std::string& resource) {
  const pugi::xml_node primitive = cib::find_resource(document, resource);
  const pugi::xml_node pattern =
      document.section("resources")
          .find_child_by_attribute("template", "id", primitive.attribute("template").value());
  for (const pugi::xml_node owner : {primitive, pattern}) {
    const pugi::xml_node op = owner.child("operations").find_child_by_attribute("op", "name", "reload");
    if (const auto timeout = cib::parse_duration(op.attribute("timeout").value())) return *timeout;
  }
  return {};
}

// Nothing if the metadata has no action `reload`.
std::optional<Milliseconds> advised_reload_timeout(std::string_view metadata) {
  pugi::xml_document document;
  document.load_buffer(metadata.data(), metadata.size());
  const pugi::xml_node action =
      document.child("resource-agent").child("actions").find_child_by_attribute("action", "name", "reload");
  if (!action) return std::nullopt;
  return std::min<Milliseconds>(
      cib::parse_duration(action.attribute("timeout").value()).value_or(Milliseconds(0)),
      kLongestAdvisedTimeout);
}

lrmd::Operation operation_like(const wire::Action& started, const char* task) {
  lrmd::Operation operation = to_operation(started, "");
  operation.task = task;
  operation.start_delay = {};
  // The executor sets these from the operation, unless it is given them.
  for (const char* name : {"CRM_meta_name", "CRM_meta_interval", "CRM_meta_timeout"})
    operation.meta.erase(name);
  return operation;
}

std::string reason_of_result(const lrmd::OpResult& result) {
  if (result.check.ended) return "the program has ended";
  if (!result.exit_reason.empty()) return result.exit_reason;
  return result.rc == ocf::kNotRunning ? "it is not running"
                                       : fmt::format("the agent exited with {}", result.rc);
}

}  // namespace

struct Runner::Reload {
  std::string resource;
  SharedAction started;
  std::function<void(const Result<void>&)> done;
  Time last_check{};  // None begins later.
};

void Runner::reload(const std::string& resource, LocalTime now,
                    std::function<void(const Result<void>&)> done) {
  const ResourceRecord& record = records_[resource];
  if (!record.started) return done(fail(Errc::kNotFound, "it is not running there"));
  if (is_built_in(*record.started))
    return done(fail(Errc::kUnsupported, "a fencing device or a connection to a remote node has no reload"));
  // An administrator may have restarted it with parameters that this node does not know.
  if (!pengine::left_alone(*effects_.document(), now, name_, {resource}).empty())
    return done(
        fail(Errc::kConflict, "it is unmanaged or in maintenance, so the cluster does not act on it"));
  const auto reload = std::make_shared<Reload>(resource, record.started, std::move(done));
  const lrmd::AgentId agent = operation_like(*record.started, "reload").agent;
  // Only an attempt tells whether a unit or an init script can reload.
  if (agent.agent_class != "ocf") return call_reload(reload, {});
  executor_.metadata(agent, [this, alive = alive_.watch(), reload,
                             agent](const Result<std::string>& metadata) {
    if (!alive) return;
    if (!metadata) return reload->done(fail(metadata.error()));
    if (const auto advised = advised_reload_timeout(*metadata)) return call_reload(reload, *advised);
    reload->done(fail(Errc::kUnsupported, "the agent {} has no action reload; restart the resource instead",
                      lrmd::to_string(agent)));
  });
}

// Whether the start that is to be reloaded still runs, and the cluster is doing nothing to it.
Result<void> Runner::is_undisturbed(const Reload& reload) const {
  for (const auto& [id, job] : in_flight_)
    if (job->action.resource() == reload.resource && task_of(job->action) != Task::kNotify)
      return fail(Errc::kConflict, "a {} of it is under way", job->action.task());
  const ResourceRecord& record = records_[reload.resource];
  if (record.started != reload.started)
    return fail(Errc::kConflict, "the cluster has stopped, restarted or changed it meanwhile");
  if (record.state() != ResourceRecord::State::kActive)
    return fail(Errc::kConflict, "its last action has failed or was interrupted");
  return {};
}

void Runner::call_reload(const ReloadPtr& reload, Milliseconds advised) {
  if (const auto ready = is_undisturbed(*reload); !ready) return reload->done(ready);
  lrmd::Operation operation = operation_like(*reload->started, "reload");
  const Milliseconds configured = configured_reload_timeout(*effects_.document(), reload->resource);
  operation.timeout = configured > Milliseconds::zero() ? configured : std::max(operation.timeout, advised);
  executor_.execute(std::move(operation), [this, reload](const lrmd::OpResult& result) {
    if (result.status != lrmd::OpStatus::kDone || result.rc != ocf::kOk)
      return reload->done(fail(Errc::kIo, "the reload has failed: {}", reason_of_result(result)));
    reload->last_check = ports_.clock->now() + kPatienceAfterReload;
    check_reloaded(reload);
  });
}

void Runner::check_reloaded(const ReloadPtr& reload) {
  // The recurring monitor has today's health check, which may differ from that of the start.
  lrmd::Operation monitor =
      executor_.monitor_of(reload->resource).value_or(operation_like(*reload->started, "monitor"));
  // With an interval it is no probe, in which agents excuse failures.
  if (monitor.interval == Milliseconds::zero()) monitor.interval = kPauseAfterReload;
  monitor.once = true;
  monitor.start_delay = kPauseAfterReload;
  monitor.meta[action_variable(kHealthCheckFailures)] = "1";
  executor_.execute(std::move(monitor), [this, reload](const lrmd::OpResult& result) {
    const auto failure = [&](const std::string& reason) {
      reload->done(fail(Errc::kIo, "it was reloaded, but its check has not passed: {}", reason));
    };
    if (const auto same = is_undisturbed(*reload); !same) return failure(same.error().message);
    const int expected = records_[reload->resource].promoted ? ocf::kRunningPromoted : ocf::kOk;
    if (result.status == lrmd::OpStatus::kDone && result.rc == expected && !result.check.ended)
      return reload->done({});
    const bool may_pass_later = result.failed_checks > 0 || result.check.impairment != Impairment::kNone;
    if (may_pass_later && ports_.clock->now() < reload->last_check) return check_reloaded(reload);
    failure(reason_of_result(result));
  });
}

}  // namespace systole::controller
