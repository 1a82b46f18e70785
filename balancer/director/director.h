// Director: keeps the table in step with the configuration and the checks' results. It reaches the outside
// only through the interfaces that it is given.
#pragma once

#include <map>
#include <set>
#include <unordered_map>

#include "balancer/director/pool.h"
#include "balancer/ipvs/table.h"
#include "base/log.h"

namespace systole::balancer {

// None of these waits for its work to finish.
class Effects {
 public:
  virtual ~Effects() = default;
  virtual Time now() = 0;
  virtual WallTime wall_time() = 0;
  virtual void run(const Command& command) = 0;
  virtual void mail(const Alerts& alerts, const std::string& subject, const std::string& body) = 0;
  virtual void record(const std::string& monitor_file, const std::string& line) = 0;
};

class Director {
 public:
  Director(Table& table, Checker& checker, Effects& effects, Logger log)
      : table_(table), checker_(checker), effects_(effects), log_(std::move(log)) {}

  // Writes the services to the table. Services that it no longer lists are for the caller to remove.
  Result<void> configure(const Config& config);
  // Only takes note. flush() acts on it.
  void on_result(CheckId id, const CheckResult& result);
  void set_maintenance(std::vector<Endpoint> servers);
  void set_addresses(HostAddresses addresses);
  bool needs_flush() const { return !dirty_.empty(); }
  void flush();
  // Undoes what others did to its services, drops removed servers that are idle, and repeats alerts that are
  // due.
  void inspect();
  // Whether persistent clients would return to a server that must not have them. The kernel can only send the
  // clients of all servers of weight 0 elsewhere, so it is asked to do that no longer than necessary.
  bool must_expire_templates();
  // False on a host that only serves. It sees the connections of the active director too, and what it told of
  // them would arrive late, and make closed ones count as established there.
  bool must_send_connections();
  // Sends the notifications of a shutdown.
  void announce_stop();
  struct Process {
    std::string name;
    int pid = 0;
    std::string revision;  // The parameter, as of the last reload.
    std::string refused;   // Why that reload was refused, if it was.
    std::string digest;    // Equal on directors whose copies of a file agree.
  };
  // JSON, described in docs/reference/ldirectord.md.
  std::string status(const Process& process);

 private:
  struct Managed {
    Pool pool;
    std::optional<TableService> written;  // What the table holds, as far as is known.
    std::optional<bool> announced_quorum;
  };
  struct Watched {
    CheckHistory history;
    std::vector<std::pair<Managed*, std::size_t>> servers;
    std::vector<ServiceId> left;  // The services in which a leaving server has this check.
  };

  void assign_checks();
  void decide(Managed& managed, unsigned phase);
  Result<void> write(Managed& managed, bool repairing);
  Result<void> write_options(Managed& managed, const ServiceOptions& options, bool repairing);
  Result<void> write_servers(Managed& managed, const TableService& wanted, bool repairing);
  void note_repair(const Managed& managed, std::string_view fault) const;
  void retire_servers(Managed& managed);
  void announce_drains(const Config& config);
  void repair();
  void note_foreign_services(const TableContents& table);
  bool only_serves() const;
  void announce_server(Pool& pool, const Pool::Change& change, unsigned phase);
  void announce_quorum(Managed& managed, unsigned phase);
  void alert_server(Pool& pool, std::size_t index, const char* event, unsigned phase);
  void alert(const VirtualService& service, const std::string& subject, const std::string& detail,
             unsigned phase);
  void run(Command command, const std::vector<std::string>& arguments = {});

  Table& table_;
  Checker& checker_;
  Effects& effects_;
  Logger log_;
  std::map<ServiceId, Managed> services_;
  std::unordered_map<CheckId, Watched> checks_;
  std::set<ServiceId> dirty_;
  std::vector<ServiceId> foreign_;  // The table's other services, as of the last inspection.
  Time sends_until_ = Time::min();
  Circumstances circumstances_;
  bool has_spare_checks_ = false;  // Of servers that have left.
  bool configured_ = false;
  bool notify_at_start_ = false;
  std::string last_error_;
};

}  // namespace systole::balancer
