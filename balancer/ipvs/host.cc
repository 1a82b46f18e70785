#include "balancer/ipvs/host.h"

#include <fcntl.h>
#include <sys/file.h>

#include "balancer/ipvs/director_settings.h"

namespace systole::balancer {

class Host::Implementation {
 public:
  Implementation(std::string owner, Table& table, Logger log, Machine& machine, std::string directory)
      : owner_(std::move(owner)),
        log_(std::move(log)),
        directory_(std::move(directory)),
        settings_(table, machine) {}

  Result<void> apply(const Config& config, PresentNeeds present) {
    auto ledger = Ledger::open(directory_);
    if (!ledger) return fail(ledger.error());
    for (const VirtualService& service : config.services)
      if (auto taken = take_over(*ledger, service.id); !taken) return taken;
    if (!running_.open()) {
      running_ = open_lock(owner_, O_CREAT);
      ::flock(running_.get(), LOCK_SH | LOCK_NB);
    }
    return ledger->claim(owner_, settings_.needed(owner_, config, present), settings_, log_);
  }

  Result<void> repair() {
    const auto ledger = Ledger::open(directory_);
    if (!ledger) return fail(ledger.error());
    Result<void> outcome;
    for (const Setting& setting : ledger->in_force(owner_)) {
      // A sysctl goes away with its interface.
      if (settings_.holds(setting) || !settings_.read(setting.key)) continue;
      if (auto written = settings_.write(setting))
        log_.warning("The {} was changed by another program; restored it", setting.key);
      else
        outcome = written;
    }
    return outcome;
  }

  Result<void> undo() {
    auto ledger = Ledger::open(directory_);
    if (!ledger) return fail(ledger.error());
    running_.reset();
    ::unlink(lock_path(owner_).c_str());
    return ledger->claim(owner_, {}, settings_, log_);
  }

 private:
  std::string lock_path(const std::string& owner) const {
    return directory_ + "/" + safe_name(owner) + ".running";
  }
  Fd open_lock(const std::string& owner, int flags) const {
    return Fd(::open(lock_path(owner).c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | flags, 0600));
  }
  bool is_running(const std::string& owner) const {
    const Fd lock = open_lock(owner, 0);
    return lock.open() && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0;
  }

  // A director that has ended gives up its services to the next one that wants them.
  Result<void> take_over(Ledger& ledger, const ServiceId& id) const {
    for (const std::string& other : ledger.owners_of(service_key(id))) {
      if (other == owner_) continue;
      if (is_running(other))
        return fail(Errc::kConflict,
                    "The virtual service {} belongs to {}, which is running; define it only once",
                    to_string(id), other);
      ledger.disown(other, service_key(id));
    }
    return {};
  }

  std::string owner_;
  Logger log_;
  std::string directory_;
  DirectorSettings settings_;
  Fd running_;  // Locked from apply() to undo(), or to the end of the process.
};

Host::Host(std::string owner, Table& table, Logger log)
    : Host(std::move(owner), table, std::move(log), real_machine(), ledger_directory()) {}

Host::Host(std::string owner, Table& table, Logger log, Machine& machine, std::string directory)
    : implementation_(std::make_unique<Implementation>(std::move(owner), table, std::move(log), machine,
                                                       std::move(directory))) {}

Host::~Host() = default;

Result<void> Host::apply(const Config& config, PresentNeeds present) {
  return implementation_->apply(config, present);
}
Result<void> Host::repair() { return implementation_->repair(); }
Result<void> Host::undo() { return implementation_->undo(); }

bool has_host_settings(const std::string& owner) {
  const std::string directory = ledger_directory();
  if (::access(directory.c_str(), F_OK) != 0) return false;
  const auto ledger = Ledger::open(directory);
  return ledger && !ledger->in_force(owner).empty();
}

}  // namespace systole::balancer
