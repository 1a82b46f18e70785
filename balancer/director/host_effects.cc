#include "balancer/director/host_effects.h"

#include <fcntl.h>
#include <fmt/chrono.h>
#include <sys/stat.h>
#include <syslog.h>

#include <cstring>
#include <filesystem>

#include "balancer/config/values.h"
#include "base/os/fd.h"

namespace systole::balancer {
namespace {

constexpr Seconds kScriptTimeout{60};
constexpr Seconds kTimeToFinish{5};

std::string log_time() { return fmt::format("{:%a %b %e %H:%M:%S %Y}", fmt::localtime(std::time(nullptr))); }

bool write_to_file(const std::string& path, int flags, std::string_view text) {
  const Fd file(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NONBLOCK | flags, 0640));
  return file.open() && write(file.get(), text.data(), text.size()) >= 0;
}

int facility_code(const std::string& name) {
  if (name.starts_with("local")) return LOG_LOCAL0 + (name.back() - '0') * (LOG_LOCAL1 - LOG_LOCAL0);
  static const std::map<std::string, int> kCodes{
      {"auth", LOG_AUTH}, {"authpriv", LOG_AUTHPRIV}, {"cron", LOG_CRON}, {"daemon", LOG_DAEMON},
      {"ftp", LOG_FTP},   {"kern", LOG_KERN},         {"lpr", LOG_LPR},   {"mail", LOG_MAIL},
      {"news", LOG_NEWS}, {"syslog", LOG_SYSLOG},     {"user", LOG_USER}, {"uucp", LOG_UUCP}};
  return kCodes.at(name);
}

std::vector<Endpoint> servers_named(const std::string& name) {
  if (const auto endpoint = parse_endpoint(name)) return {*endpoint};
  const std::size_t colon = name.find(':');
  const auto port = parse_endpoint("0.0.0.0" + name.substr(std::min(colon, name.size())));
  std::vector<Endpoint> servers;
  for (const Family family : {Family::kIpv4, Family::kIpv6}) {
    if (!port || name.starts_with('.')) break;
    if (const auto address = real_system().resolve_host(name.substr(0, colon), family))
      servers.push_back({*address, port->port});
  }
  return servers;
}

}  // namespace

Result<void> DirectorLog::direct_to(const std::string& target) {
  if (target.starts_with('/') && !write_to_file(target, O_APPEND, "")) {
    return fail(Errc::kIo, "cannot write the log {}: {}; correct logfile", target, std::strerror(errno));
  }
  if (!target.empty() && !target.starts_with('/')) openlog("ldirectord", LOG_PID, facility_code(target));
  const std::lock_guard lock(mutex_);
  target_ = target;
  return {};
}

void DirectorLog::write(Level level, std::string_view message) {
  constexpr std::array kPriorities{LOG_DEBUG, LOG_INFO, LOG_NOTICE, LOG_WARNING, LOG_ERR, LOG_CRIT};
  const std::lock_guard lock(mutex_);
  const std::string line = fmt::format("[{}|ldirectord|{}] {}\n", log_time(), getpid(), message);
  if (target_.empty()) {
    std::fputs(line.c_str(), stdout);
    std::fflush(stdout);
  } else if (!target_.starts_with('/') || !write_to_file(target_, O_APPEND, line)) {
    syslog(kPriorities.at(static_cast<std::size_t>(level)), "%s", std::string(message).c_str());
  }
}

Time HostEffects::now() { return std::chrono::steady_clock::now(); }
WallTime HostEffects::wall_time() { return std::chrono::system_clock::now(); }

void HostEffects::run(const Command& command) {
  const bool queued = scripts_.post([command, log = log_] {
    const auto done = run_command(command, "", kScriptTimeout);
    if (!done) log.warning("The script {} failed: {}", command.words[0], done.error().message);
  });
  if (!queued) log_.error("Did not run {}: too many scripts are waiting", command.words[0]);
}

void HostEffects::mail(const Alerts& alerts, const std::string& subject, const std::string& body) {
  const bool queued = mail_.post([alerts, message = compose_mail(alerts, subject, body), log = log_] {
    if (const auto sent = send_mail(alerts, message); !sent)
      log.warning("Could not send an alert: {}", sent.error().message);
  });
  if (!queued) log_.error("Did not send an alert: too many are waiting");
}

void HostEffects::record(const std::string& monitor_file, const std::string& line) {
  if (write_to_file(monitor_file, O_APPEND, fmt::format("[{}|{}|{}]\n", log_time(), getpid(), line))) return;
  const int error = errno;
  if (unwritable_.insert(monitor_file).second)
    log_.warning("Cannot write the monitor file {}: {}", monitor_file, std::strerror(error));
}

void HostEffects::finish() {
  const Time deadline = now() + kTimeToFinish;
  if (!scripts_.wait_until_idle(deadline)) log_.warning("Stopping before all scripts have run");
  if (!mail_.wait_until_idle(deadline)) log_.warning("Stopping before all alerts were sent");
}

std::vector<Endpoint> MaintenanceDirectory::read(const std::string& directory) {
  std::map<std::string, std::vector<Endpoint>> current;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename();
    current[name] = meanings_.contains(name) ? meanings_[name] : servers_named(name);
  }
  meanings_ = std::move(current);
  std::vector<Endpoint> servers;
  for (const auto& [name, named] : meanings_) servers.insert(servers.end(), named.begin(), named.end());
  return servers;
}

std::string fingerprint(const std::vector<std::string>& files) {
  std::string text;
  for (const std::string& file : files) {
    struct stat facts {};
    stat(file.c_str(), &facts);
    text += fmt::format("{} {} {}.{}\n", facts.st_ino, facts.st_size, facts.st_mtim.tv_sec,
                        facts.st_mtim.tv_nsec);
  }
  return text;
}

Result<void> write_initial_file(const InitialFile& file) {
  if (write_to_file(file.path, file.overwrite ? O_TRUNC : O_EXCL, fmt::format("{}\n", file.value)) ||
      errno == EEXIST)
    return {};
  return fail(Errc::kIo, "cannot write the track_file {}: {}", file.path, std::strerror(errno));
}

}  // namespace systole::balancer
