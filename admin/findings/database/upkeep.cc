#include "admin/findings/database/upkeep.h"

#include <fmt/ranges.h>

#include <map>

#include "base/shell_quoted.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

class UpkeepJudge {
 public:
  explicit UpkeepJudge(const pengine::ReplicatedDatabase& database) : database_(database) {}

  Findings run(const std::set<std::string>& told) {
    for (const Copy& copy : database_.copies) {
      if (!copy.report) continue;
      if (!told.contains(copy.node))
        for (const ServerFault& fault : promotion_faults(copy)) add(Grade::kWrong, copy, fault);
      for (const ServerFault& fault : start_faults(database_, copy)) add(Grade::kWrong, copy, fault);
      judge_server(copy, *copy.report);
      judge_left_slots(copy);
      note_failover_slots(copy);
      judge_timeline(copy);
    }
    judge_old_agents();
    note_pending_restarts();
    judge_archive_mode();
    note_differences();
    return std::move(findings_);
  }

 private:
  using Copy = pengine::DatabaseCopy;
  using Grade = Finding::Grade;
  using Names = std::set<std::string>;

  void judge_server(const Copy& copy, const cib::replication::Report& report) {
    if (report.disk_full)
      add(Grade::kWrong, copy,
          {"has a full disk",
           fmt::format(
               "make room on the file systems of {} and of its pg_wal (df -h shows them). Never delete "
               "files in pg_wal",
               report.directory)});
    for (const auto& [node, address] : report.impostors)
      add(Grade::kWrong, copy,
          {fmt::format("sends WAL to another server, at {}, under the name of {}", address, node),
           fmt::format("stop that server, or remove application_name from its primary_conninfo and give it "
                       "another primary_slot_name. Until then, {} may be unable to replicate",
                       node)});
    if (const std::string& file = report.checks.unloaded_file; !file.empty())
      add(Grade::kNote, copy,
          {fmt::format("has not read {} since that was changed", file),
           "run SELECT pg_reload_conf() there. The command systemctl reload postgresql does not reach this "
           "server"});
    if (!report.taken_back.empty())
      add(Grade::kNote, copy,
          {fmt::format("has undone ALTER SYSTEM for {}", fmt::join(report.taken_back, ", ")),
           "the agent manages those settings itself, so leave them alone. This note ends after an hour"});
    if (report.by_hand)
      add(Grade::kNote, copy,
          {"was started by hand, and is not in sync", "end the maintenance, and the agent restarts it"});
  }

  static std::string sql_text(const std::string& text) {
    std::string quoted = "'";
    for (const char each : text) quoted.append(each == '\'' ? 2 : 1, each);
    return quoted + "'";
  }

  void judge_left_slots(const Copy& copy) {
    const bool feeds_back = copy.checks().feeds_back;
    std::vector<std::string> slots;  // The agent is about to drop those that the primary has too.
    const Copy* primary = database_.find(database_.primary);
    std::ranges::set_difference(copy.checks().left_slots,
                                primary != nullptr ? primary->checks().failover_slots : Names(),
                                std::back_inserter(slots));
    for (const std::string& slot : slots)
      add(feeds_back ? Grade::kWrong : Grade::kNote, copy,
          {fmt::format("has the unused replication slot {}, which {}", slot,
                       feeds_back ? "holds back vacuum on the primary"
                                  : "would hold back vacuum after a promotion of that node"),
           fmt::format("if nothing needs it any more, run this on {}: SELECT pg_drop_replication_slot({})",
                       copy.node, sql_text(slot))});
  }

  // A replica that streams tells a timeline only if it has seen one above the primary's.
  void judge_timeline(const Copy& copy) {
    const Copy* primary = database_.find(database_.primary);
    if (primary == nullptr || !primary->report || !copy.report ||
        !copy.is(cib::replication::State::kStreaming))
      return;
    const std::uint32_t used = copy.report->position.timeline, archived = primary->report->archived.timeline;
    if (archived == 0 || used <= archived) return;
    add(Grade::kWrong,
        fmt::format("a copy of {} was promoted by hand to timeline {}, and the primary is on timeline {}. If "
                    "that copy has archived its history, restores follow it, and lack what is written now",
                    database_.id, used, archived),
        fmt::format("switch over once, which gives the cluster the newest timeline: crm resource restart {} "
                    "--rolling",
                    shell_quoted(database_.clone)));
  }

  void note_failover_slots(const Copy& copy) {
    const Copy* primary = database_.find(database_.primary);
    if (primary == nullptr || !copy.checks().done || !copy.is(cib::replication::State::kStreaming)) return;
    std::vector<std::string> missing;
    std::ranges::set_difference(primary->checks().failover_slots, copy.checks().failover_slots,
                                std::back_inserter(missing));
    if (missing.empty()) return;
    add(Grade::kNote, copy,
        {fmt::format("has not synchronized the failover {} {}, which a promotion of that node would lose",
                     missing.size() == 1 ? "slot" : "slots", fmt::join(missing, ", ")),
         "set wal_level=logical, sync_replication_slots=on and hot_standby_feedback=on on every node. A new "
         "slot is synchronized only after its subscriber has read on from it"});
  }

  void judge_old_agents() {
    Names nodes;
    for (const Copy& copy : database_.copies)
      if (copy.runs && copy.report && (copy.report->is_of_old_agent() || copy.report->old_name))
        nodes.insert(copy.node);
    if (nodes.empty()) return;
    std::string remedy =
        "put each node in standby and bring it back, one at a time: crm --wait node standby NODE, and then "
        "crm --wait node online NODE";
    if (nodes.contains(database_.primary))
      remedy += fmt::format(". If no replica is in sync, the database is down while {} is in standby",
                            database_.primary);
    add(Grade::kWrong,
        fmt::format("{} on {} still has processes of the agent of release 0.3.0, with which this release "
                    "does not replicate",
                    database_.id, fmt::join(nodes, ", ")),
        remedy, Finding::Kind::kPostgresqlOldAgent);
  }

  void note_pending_restarts() {
    std::map<Names, Names> nodes_by_settings;
    for (const Copy& copy : database_.copies)
      if (const Names& settings = copy.checks().pending_restart; !settings.empty())
        nodes_by_settings[settings].insert(copy.node);
    for (const auto& [settings, nodes] : nodes_by_settings)
      add(Grade::kNote,
          fmt::format("{} on {} needs a restart for {}", database_.id, fmt::join(nodes, ", "),
                      fmt::join(settings, ", ")),
          fmt::format("crm resource restart {} --rolling", shell_quoted(database_.clone)));
  }

  // The agent lists this setting only while it is in force.
  void judge_archive_mode() {
    Names archiving, others;
    for (const Copy& copy : database_.copies)
      if (!copy.checks().settings.empty())
        (copy.checks().settings.contains("archive_mode") ? archiving : others).insert(copy.node);
    if (archiving.empty() || others.empty()) return;
    add(Grade::kWrong,
        fmt::format("{} has archive_mode on for {}, but not for {}, so the WAL archive gets a hole while the "
                    "primary is there",
                    database_.id, fmt::join(archiving, " and "), fmt::join(others, " and ")),
        fmt::format("set it alike on every node, and run crm resource restart {} --rolling. If such a node "
                    "has been the primary, take a new base backup",
                    shell_quoted(database_.clone)));
  }

  void note_differences() {
    const Copy* first = nullptr;
    Names nodes, differing;
    for (const Copy& copy : database_.copies) {
      if (copy.checks().settings.empty()) continue;  // Its files could not be read.
      if (first == nullptr) first = &copy;
      std::vector<std::pair<std::string, std::string>> unshared;
      std::ranges::set_symmetric_difference(first->checks().settings, copy.checks().settings,
                                            std::back_inserter(unshared));
      for (const auto& [name, checksum] : unshared) differing.insert(name);
      if (!unshared.empty()) nodes.insert({first->node, copy.node});
    }
    if (differing.empty()) return;
    add(Grade::kNote,
        fmt::format("the configuration of {} differs between {}: {}", database_.id, fmt::join(nodes, " and "),
                    fmt::join(differing, ", ")),
        "make it the same, or a failover changes it. The configuration files and ALTER SYSTEM each affect "
        "only one node");
  }

  void add(Grade grade, const std::string& text, const std::string& remedy,
           Finding::Kind kind = Finding::Kind::kUpkeep) {
    findings_.push_back({grade, "resource", printable(text), printable(remedy), kind, database_.id});
  }
  void add(Grade grade, const Copy& copy, const ServerFault& fault) {
    add(grade, fmt::format("{} on {} {}", database_.id, copy.node, fault.text), fault.remedy);
  }

  const pengine::ReplicatedDatabase& database_;
  Findings findings_;
};

}  // namespace

ServerFaults promotion_faults(const pengine::DatabaseCopy& copy) {
  ServerFaults faults;
  if (const std::string& error = copy.checks().refused_reload; !error.empty())
    faults.push_back(
        {fmt::format(
             "refuses every reload of its configuration, so commits can hang when it is the primary ({})",
             error),
         fmt::format("correct that on {}, and run SELECT pg_reload_conf() there. The view pg_file_settings "
                     "lists the errors",
                     copy.node)});
  if (const std::string& error = copy.checks().login_error; !error.empty())
    faults.push_back(
        {fmt::format("refuses the agent's login, so a promotion could not succeed there ({})", error),
         fmt::format("let the agent's user connect locally without a password on {} (in pg_hba.conf: local "
                     "all postgres peer), and run SELECT pg_reload_conf() there",
                     copy.node)});
  return faults;
}

ServerFaults start_faults(const pengine::ReplicatedDatabase& database, const pengine::DatabaseCopy& copy) {
  ServerFaults faults;
  if (const std::string& error = copy.checks().refused_start; !error.empty())
    faults.push_back(
        {fmt::format("would fail at its next start ({})", error),
         fmt::format("correct that on {}, in the configuration files or with ALTER SYSTEM, and run "
                     "SELECT pg_reload_conf() there",
                     copy.node)});
  if (copy.report && !copy.report->bad_parameter.empty())
    faults.push_back(
        {fmt::format("still runs with its former parameters, and would fail at its next start ({})",
                     copy.report->bad_parameter),
         fmt::format("correct the parameter: crm resource param {} set NAME VALUE",
                     shell_quoted(database.id))});
  return faults;
}

Findings upkeep_findings(const pengine::ReplicatedDatabase& database, const std::set<std::string>& told) {
  return UpkeepJudge(database).run(told);
}

}  // namespace systole::cli
