#include "lrmd/watch/crash_watch.h"

#include <fmt/format.h>

#include <utility>

#include "base/text.h"

namespace systole::lrmd {
namespace {

// A daemon that forks twice may do so for the second time just after its agent has ended.
constexpr Duration kLateFork = Milliseconds(100);

}  // namespace

CrashWatch::~CrashWatch() {
  for (auto& [resource, service] : services_) end_watch(service);
}

void CrashWatch::note_task(const std::string& resource, const std::string& task, Time began) {
  // Some agents restart their daemon to change its role or its parameters.
  const bool launches = is_one_of(task, "start promote demote migrate_from reload reload-agent");
  if (adopted_ == nullptr || (!launches && task != "stop")) return;
  Service& service = services_[resource];
  end_watch(service);
  if (!launches) {
    services_.erase(resource);
    return;
  }
  service.tasks[task] = {began, ports_.clock->now() + kLateFork};
  if (!service.entries.empty()) begin_watch(resource, service);
}

void CrashWatch::add(const std::string& resource, int key, Crashed crashed) {
  const auto found = services_.find(resource);
  if (found == services_.end()) return;
  found->second.entries[key] = std::move(crashed);
  if (found->second.watch == 0) begin_watch(resource, found->second);
}

void CrashWatch::remove(const std::string& resource, int key) {
  const auto found = services_.find(resource);
  if (found == services_.end()) return;
  found->second.entries.erase(key);
  if (found->second.entries.empty()) end_watch(found->second);
}

void CrashWatch::begin_watch(const std::string& resource, Service& service) {
  end_watch(service);
  std::vector<AdoptedProcesses::Period> periods;
  periods.reserve(service.tasks.size());
  for (const auto& [task, period] : service.tasks) periods.push_back(period);
  service.watch = adopted_->watch(
      std::move(periods), [this, resource](const ProcessResult& crash) { on_crash(resource, crash); });
}

void CrashWatch::end_watch(Service& service) {
  if (service.watch != 0) adopted_->unwatch(std::exchange(service.watch, 0));
  ports_.timers->cancel(std::exchange(service.report, 0));
}

void CrashWatch::on_crash(const std::string& resource, const ProcessResult& crash) {
  Service& service = services_.at(resource);
  service.watch = 0;
  const std::string news =
      fmt::format("A daemon that began while the agent of {} ran has {} {}", resource,
                  crash.end == ProcessResult::End::kSignalled ? "died of signal" : "exited with", crash.code);
  service.report = ports_.timers->after(service.backoff.delay_after(resource, ports_.clock->now()),
                                        [this, resource, news] {
                                          Service& crashed = services_.at(resource);
                                          crashed.report = 0;
                                          for (const auto& [key, tell] : std::exchange(crashed.entries, {}))
                                            tell(news);
                                        });
}

}  // namespace systole::lrmd
