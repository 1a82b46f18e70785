// The director's log, scripts and mail, and what it watches on this host.
#pragma once

#include <mutex>

#include "balancer/director/background.h"
#include "balancer/director/director.h"

namespace systole::balancer {

class DirectorLog {
 public:
  // A file, a syslog facility, or "" for standard output. A file is opened for each line, so it may be
  // rotated.
  Result<void> direct_to(const std::string& target);
  void write(Level level, std::string_view message);

 private:
  std::mutex mutex_;
  std::string target_;
};

class HostEffects final : public Effects {
 public:
  explicit HostEffects(Logger log) : log_(std::move(log)) {}

  Time now() override;
  WallTime wall_time() override;
  void run(const Command& command) override;
  void mail(const Alerts& alerts, const std::string& subject, const std::string& body) override;
  void record(const std::string& monitor_file, const std::string& line) override;
  // Gives waiting scripts and mail a few seconds.
  void finish();

 private:
  Logger log_;
  Worker scripts_{10'000};
  Worker mail_{1'000};
  std::set<std::string> unwritable_;
};

// The servers that the files of a maintenance directory name. Host names are looked up once.
class MaintenanceDirectory {
 public:
  std::vector<Endpoint> read(const std::string& directory);

 private:
  std::map<std::string, std::vector<Endpoint>> meanings_;
};

// Changes when one of the files does.
std::string fingerprint(const std::vector<std::string>& files);
Result<void> write_initial_file(const InitialFile& file);

}  // namespace systole::balancer
