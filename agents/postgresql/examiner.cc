#include "agents/postgresql/examiner.h"

#include "agents/postgresql/config_files.h"
#include "agents/postgresql/environment.h"
#include "agents/postgresql/own_settings.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kUsualPause{10}, kAfterFault{2}, kLeastPause{1}, kLongestLook{60};

// Each node may need its own value of these, or the agent sets them.
constexpr std::string_view kOwnToNode =
    "cluster_name data_directory external_pid_file hba_file hot_standby ident_file listen_addresses "
    "max_slot_wal_keep_size recovery_target_timeline ssl_cert_file ssl_key_file synchronized_standby_slots "
    "synchronous_standby_names wal_log_hints wal_recycle wal_retrieve_retry_interval";

// Each row begins with its kind.
// - Reading pg_file_settings makes pending_restart true to the files, even before a reload. Its texts of
//   errors are not translated. Any but these two make PostgreSQL refuse the whole reload.
// - The rules for the replication role alone often name the other nodes, and so differ.
// - An archiver has caught up when no file is left from before its last failure.
constexpr const char* kExamination = R"(
SELECT CASE error WHEN 'setting could not be applied' THEN 'unapplied' ELSE 'refused' END, coalesce(name, '-'),
  concat_ws(' ', error, '"' || name || '"', 'in ' || sourcefile, 'line ' || sourceline)
  FROM pg_file_settings WHERE error NOT LIKE '%without restarting the server' ORDER BY seqno;
SELECT 'pending', lower(name) FROM pg_settings WHERE pending_restart;
SELECT DISTINCT ON (lower(name)) 'setting', lower(name), left(encode(sha256(textsend(setting)), 'hex'), 6)
  FROM pg_file_settings WHERE lower(name) <> 'archive_mode' ORDER BY lower(name), seqno DESC;
SELECT 'setting', 'archive_mode', 'on' WHERE current_setting('archive_mode') <> 'off';
SELECT 'hba', format('%s in %s line %s', error, current_setting('hba_file'), line_number)
  FROM pg_hba_file_rules WHERE error NOT LIKE '%cannot match because%' LIMIT 1;
SELECT 'setting', 'pg_hba.conf', left(encode(sha256(textsend(coalesce(string_agg(
    ROW(type, database, user_name, address, netmask, auth_method, options)::text, ' '), ''))), 'hex'), 6)
  FROM pg_hba_file_rules WHERE user_name IS DISTINCT FROM ARRAY[:'user'::text];
SELECT 'unloaded', file FROM (SELECT sourcefile FROM pg_file_settings UNION SELECT current_setting('hba_file')) AS each (file)
  WHERE (pg_stat_file(file, true)).modification BETWEEN pg_conf_load_time() AND now() AND file <> :'own'
    AND file NOT LIKE '%/postgresql.auto.conf' LIMIT 1;
SELECT 'left', slot_name, current_setting('hot_standby_feedback') FROM pg_replication_slots AS slot
  WHERE pg_is_in_recovery() AND NOT active AND NOT starts_with(slot_name, 'systole_') AND wal_status <> 'lost'
    AND coalesce(xmin, catalog_xmin) IS NOT NULL AND to_jsonb(slot) ->> 'synced' IS DISTINCT FROM 'true';
SELECT 'failover', slot_name FROM pg_replication_slots AS slot WHERE NOT temporary AND wal_status <> 'lost'
  AND to_jsonb(slot) ->> CASE WHEN pg_is_in_recovery() THEN 'synced' ELSE 'failover' END = 'true';
SELECT 'archive', CASE WHEN last_archived_time > greatest(last_failed_time, now() - interval '1 minute')
    THEN 'it has not caught up since it failed for ' || last_failed_wal
    WHEN last_failed_time >= oldest THEN 'it fails for ' || last_failed_wal
    ELSE 'it has archived nothing for over a minute' END
  FROM pg_stat_archiver, (SELECT min(modification) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready') AS ready (oldest)
  WHERE NOT pg_is_in_recovery() AND current_setting('archive_mode') <> 'off'
    AND (last_failed_time >= oldest OR greatest(oldest, last_archived_time) < now() - interval '1 minute' AND oldest IS NOT NULL);
)";

Checks checks_in(const Session::Rows& rows) {
  Checks checks{.done = true};
  std::map<std::string, std::string> unapplied;
  for (const Session::Row& row : rows) {
    if (row.size() < 2) continue;
    const std::string &kind = row[0], &first = row[1], &last = row.back();
    if (kind == "refused" && checks.refused_reload.empty()) checks.refused_reload = last;
    if (kind == "unapplied") unapplied[lower_case(first)] = last;
    // A restore's recovery target is removed from the file, and means nothing to a primary.
    if (kind == "pending" && (unapplied.erase(first), !first.starts_with("recovery_target")))
      checks.pending_restart.insert(first);
    if (kind == "setting" && !is_one_of(first, kOwnToNode) && !is_cleared_by_agent(first))
      checks.settings[first] = last;
    if (kind == "hba") checks.refused_start = first;
    if (kind == "unloaded") checks.unloaded_file = first;
    if (kind == "left") checks.left_slots.insert(first);
    if (kind == "left") checks.feeds_back = last == "on";
    if (kind == "failover") checks.failover_slots.insert(first);
    if (kind == "archive") checks.archive_error = first;
  }
  // With such an error, PostgreSQL has not looked at the values.
  if (!checks.refused_reload.empty()) checks.settings.clear();
  if (!unapplied.empty()) checks.refused_start = unapplied.begin()->second;
  return checks;
}

// Nothing if the server is too slow to tell.
std::optional<Checks> examine(const Layout& layout, const Postmaster& postmaster,
                              const Examiner::Order& order, bool reads_files) {
  std::vector<std::string> command = psql_command(layout, postmaster, order.user);
  command.insert(command.end(), {"-v", "own=" + own_config().string()});
  Session session;
  auto login = session.query(layout.owner, command, "");
  if (!login) {
    pause_for(Milliseconds(500));  // It may be recovering from the crash of a backend.
    login = session.query(layout.owner, command, "");
  }
  if (!login && login.error().code != Errc::kTimeout)
    return Checks{.done = true, .login_error = login.error().message};
  const auto rows = session.query(layout.owner, command, kExamination);
  if (!rows && rows.error().code == Errc::kTimeout) return std::nullopt;
  if (!rows) return Checks{.done = true, .refused_start = rows.error().message};
  Checks checks = checks_in(*rows);
  if (reads_files && checks.refused_reload.empty())
    if (const auto checked = check_installation(layout, order.nodes, clock_now() + kLongestLook / 2);
        !checked && checked.error().code != Errc::kTimeout)
      checks.refused_start = checked.error().message;
  return checks;
}

}  // namespace

std::string Examiner::state_of_files() {
  std::set<Path> files = {layout_.config, layout_.config.parent_path() / "pg_hba.conf",
                          environment_file(layout_)};
  for (const auto& [name, file] :
       settings_named_in({layout_.config, layout_.auto_config()}).value_or(NamedSettings()))
    files.insert(file);
  std::string state;
  for (const Path& file : files) {
    std::error_code error;
    state += fmt::format("{} {}\n", file.string(), last_write_time(file, error).time_since_epoch().count());
  }
  return state;
}

void Examiner::begin(const Postmaster& postmaster, const Order& order, bool reads_files) {
  began_ = clock_now();
  due_ = began_ + kUsualPause;
  examined_ = postmaster.pid;
  auto forked = Child::copy([&] {
    const auto checks = examine(layout_, postmaster, order, reads_files);
    return checks ? Report{.checks = *checks}.text() : "";
  });
  if (forked) child_ = std::move(*forked);
}

void Examiner::take_result(Time deadline) {
  const auto line = child_->line(deadline);
  if (!line && !child_->has_closed() && clock_now() - began_ < kLongestLook) return;
  child_.reset();
  const auto report = Report::from(line.value_or(""));
  const auto postmaster = find_postmaster(layout_);
  if (report && postmaster && postmaster->ready && postmaster->pid == examined_)
    checks_ = report->checks;
  else
    files_.clear();
  if (!checks_.login_error.empty() || !checks_.archive_error.empty() || !checks_.left_slots.empty())
    due_ = std::min(due_, clock_now() + kAfterFault);
}

void Examiner::tend(const Order& order, const std::string& loaded) {
  if (child_) return take_result({});
  const auto postmaster = find_postmaster(layout_);
  if (!postmaster || !postmaster->ready || clock_now() - began_ < kLeastPause) return;
  const std::string files = state_of_files();
  const bool has_changed = std::exchange(files_, files) != files || !checks_.done;
  if (std::exchange(loaded_, loaded) != loaded || has_changed || clock_now() >= due_)
    begin(*postmaster, order, has_changed || !checks_.refused_start.empty() || !checks_.login_error.empty());
}

void Examiner::examine_now(const Order& order, Time deadline) {
  if (const auto postmaster = find_postmaster(layout_); postmaster && postmaster->ready)
    begin(*postmaster, order, true);
  if (child_) take_result(deadline);
}

}  // namespace systole::agents::postgresql
