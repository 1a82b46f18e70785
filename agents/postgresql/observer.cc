#include "agents/postgresql/observer.h"

#include <algorithm>

#include "agents/postgresql/archive/backlog.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kListEvery{2};

// What pg_rewind calls on its source, and the replication user may not call yet.
constexpr const char* kUngranted = R"(
  FROM pg_roles, unnest(ARRAY['pg_ls_dir(text, boolean, boolean)', 'pg_stat_file(text, boolean)',
    'pg_read_binary_file(text)', 'pg_read_binary_file(text, bigint, bigint, boolean)']) AS needed
  WHERE rolname = :'user' AND rolreplication AND NOT has_function_privilege(oid, needed, 'EXECUTE'))";

// Each row begins with its kind. No field is empty, so that splitting keeps their places. The senders come
// before the primary's position, so that none of them is ahead of it.
constexpr const char* kFacts = R"(
SELECT 'settings', '=' || current_setting('synchronous_standby_names'),
  coalesce(current_setting('sync_replication_slots', true), 'off'), pg_conf_load_time();
SELECT 'unsafe', name FROM unnest(ARRAY['fsync', 'full_page_writes', 'synchronous_commit']) AS name
  WHERE current_setting(name) NOT IN ('on', 'remote_apply');
SELECT pg_is_in_recovery() AS replica \gset
\if :replica
SELECT 'replica', coalesce(pg_last_wal_replay_lsn(), '0/0'), coalesce(pg_last_wal_receive_lsn(), '0/0'),
  count(*) FILTER (WHERE wait_event IN ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')),
  coalesce((SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming'), 0),
  count(*) FILTER (WHERE wait_event_type IN ('Lock', 'BufferPin') OR starts_with(wait_event, 'RecoveryConflict'))
  FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup';
SELECT 'paused', name, setting FROM pg_settings WHERE (SELECT pg_is_wal_replay_paused()) AND starts_with(name, 'max_');
SELECT 'failover', slot_name FROM pg_replication_slots AS slot
  WHERE slot_type = 'logical' AND to_jsonb(slot) @> jsonb_build_object('failover', true, 'synced', false);
\else
SELECT 'sender', slot_name, state, coalesce(flush_lsn, '0/0'), coalesce(replay_lsn, '0/0'),
  coalesce(host(client_addr), 'a socket')
  FROM pg_stat_replication JOIN pg_replication_slots ON active_pid = pid WHERE application_name = slot_name;
SELECT 'namesake', lower(application_name), coalesce(host(client_addr), 'a socket') FROM pg_stat_replication
  WHERE state = 'streaming' AND pid NOT IN (SELECT active_pid FROM pg_replication_slots WHERE active AND slot_name = application_name);
SELECT 'waiting', backend_xid FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep' AND backend_xid IS NOT NULL
  ORDER BY age(backend_xid) DESC LIMIT 1;
SELECT 'primary', pg_current_wal_flush_lsn(), pg_walfile_name(pg_current_wal_flush_lsn()), timeline_id, checkpoint_lsn,
  redo_lsn, (SELECT count(*) {}), pg_current_wal_insert_lsn(), current_setting('archive_mode')
  FROM pg_control_checkpoint();
\endif
SELECT 'slot', slot_name, CASE wal_status WHEN 'lost' THEN '0/0' ELSE coalesce(restart_lsn, '0/0') END,
  coalesce(xmin, catalog_xmin) IS NOT NULL
  FROM pg_replication_slots WHERE slot_type = 'physical' AND starts_with(slot_name, 'systole_');
)";

}  // namespace

Result<Session::Rows> Observer::query(const std::string& statements) {
  return session_.query(layout_.owner, psql_command(layout_, sight_.postmaster, parameters_.replication_user),
                        statements);
}

void Observer::disconnect() {
  session_.close();
  checkpoint_.reset();
  proven_.reset();
  identified_ = {};
  inserted_ = durable_ = 0;
  listed_ = {};
}

ServerFacts Observer::look(const ClusterFacts& cluster, const Control& control, std::uint32_t timeline) {
  using enum ServerFacts::Starter;
  const auto found = find_postmaster(layout_);
  if (!found || !found->ready || found->pid != sight_.postmaster.pid) disconnect();
  sight_ = {.postmaster = found.value_or(Postmaster{.pid = sight_.postmaster.pid}),
            .runs = found.has_value(),
            .has_own_config = found && has_own_config(*found),
            .names = replica_names(cluster)};
  if (!found) return {};
  ServerFacts facts{.has_raised_limits = sight_.has_own_config && has_options(layout_, *found),
                    .starter = sight_.has_own_config ? kAgent : kPerson};
  if (!found->ready) {
    const Recovery recovery = recovery_of(layout_, control.segment_size);
    facts.phase = ServerFacts::Phase::kStarting;
    facts.position = recovery.receives ? Position{} : recovery.segment;
    facts.starts_alone = !recovery.receives && is_replica(layout_);
    facts.sleeps = recovery.waits;
    return facts;
  }

  follow_checkpoint();  // First, so that the positions are from after its end.
  paused_for_.reset();
  const auto read = query(fmt::format(kFacts, kUngranted)).and_then([&](const Session::Rows& rows) {
    for (const auto& row : rows) read_row(row, cluster, facts);
    return find_timeline(facts, timeline);
  });
  if (!read || facts.phase == ServerFacts::Phase::kDown) {
    proven_.reset();
    return {.phase = ServerFacts::Phase::kSilent,
            .problem = read ? "its answer was not understood" : read.error().message};
  }
  sight_.answers = true;
  if (proving_ && standby_names(*proving_) != sight_.standby_names) forget_proof();
  facts.proven = proven_;
  facts.forks = forks_of(layout_, facts.position.timeline);
  read_wal_directory(facts, control);
  return facts;
}

void Observer::read_row(const Session::Row& row, const ClusterFacts& cluster, ServerFacts& facts) {
  const auto is = [&](const char* kind, std::size_t fields) {
    return row.size() == fields && row[0] == kind;
  };
  const auto lsn = [&](std::size_t field) { return parse_lsn(row[field]).value_or(0); };
  if (is("settings", 4)) {
    sight_.standby_names = row[1].substr(1);
    sight_.synchronizes_slots = row[2] == "on";
    sight_.loaded = row[3];
  } else if (is("replica", 6)) {
    facts.phase = ServerFacts::Phase::kReplica;
    facts.position.lsn = lsn(1);
    facts.received = lsn(2);
    facts.replayed_all = row[3] != "0";
    facts.streams_timeline = leading_number<std::uint32_t>(row[4]);
    facts.replay_blocked = row[5] != "0";
  } else if (is("primary", 9)) {
    read_primary(row, facts);
  } else if (is("sender", 6)) {
    for (const auto& [node, name] : sight_.names)
      if (name == row[1]) facts.senders[node] = {row[2] == "streaming", lsn(3), lsn(4), row[5]};
  } else if (is("namesake", 3)) {
    for (const auto& [node, name] : sight_.names)
      if (name == row[1] && node != cluster.self) facts.namesakes[node] = row[2];
  } else if (is("waiting", 2)) {
    facts.waiting_commit = leading_number<std::uint64_t>(row[1]);
  } else if (is("paused", 3)) {
    if (!paused_for_) paused_for_ = read_control(layout_, layout_.data).value_or(Control{}).least;
    facts.needs_restart |= leading_number<unsigned>(row[2]) < (*paused_for_)[row[1]];
  } else if (is("unsafe", 2)) {
    sight_.unsafe.push_back(row[1]);
  } else if (is("failover", 2)) {
    facts.failover_slots.insert(row[1]);
  } else if (is("slot", 4)) {
    read_slot(row, facts);
  }
}

void Observer::read_primary(const Session::Row& row, ServerFacts& facts) {
  constexpr std::uint64_t kLargestPageHeader = 40;
  const auto lsn = [&](std::size_t field) { return parse_lsn(row[field]).value_or(0); };
  facts.phase = ServerFacts::Phase::kPrimary;
  facts.position = {segment_start(row[2], 1).value_or(Position{}).timeline, lsn(1)};
  facts.rewindable = leading_number<std::uint32_t>(row[3]) == facts.position.timeline && row[6] == "0";
  facts.checkpoint = lsn(4);
  facts.redo = lsn(5);
  facts.in_force = awaited_by(sight_.standby_names, sight_.names);
  // A flush can end within a record, which a replay would not reach. The next record is inserted where the
  // last one ends, or after the header of the next page.
  for (const std::uint64_t inserted : {inserted_, lsn(7)})
    if (inserted != 0 && inserted <= facts.position.lsn) durable_ = inserted - kLargestPageHeader;
  if (inserted_ <= facts.position.lsn) inserted_ = lsn(7);
  facts.durable = durable_;
  if (row[8] != "off") facts.archived.timeline = facts.position.timeline;  // The files tell the rest.
}

// A slot also counts under its old name, so that its WAL is kept until it is renamed.
void Observer::read_slot(const Session::Row& row, ServerFacts& facts) {
  const std::uint64_t lsn = sight_.slots[row[1]] = parse_lsn(row[2]).value_or(0);
  for (const auto& [node, name] : sight_.names) {
    if (row[1] != name && row[1] != old_slot_name(node)) continue;
    if (row[1] == name || !facts.slots.contains(node)) facts.slots[node] = lsn;
    if (row[3] == "t") facts.pinning_slots.insert(node);
  }
}

// A replica's timeline is no older than its control file says, and no newer than its history files. Where
// these differ, only the replication protocol tells, which costs another connection.
Result<Position> Observer::ask_position() {
  const auto least = query(
      "SELECT greatest(timeline_id, min_recovery_end_timeline), pg_last_wal_replay_lsn() "
      "FROM pg_control_checkpoint(), pg_control_recovery();");
  if (!least) return fail(least.error());
  if (least->size() == 1 && least->front().size() == 2)
    if (const auto timeline = leading_number<std::uint32_t>(least->front()[0]);
        timeline == newest_timeline(layout_))
      return Position{timeline, parse_lsn(least->front()[1]).value_or(0)};

  std::vector<std::string> words = psql_command(layout_, sight_.postmaster, "", true);
  words.insert(words.end(), {"-c", "IDENTIFY_SYSTEM", "-c", "SELECT pg_catalog.pg_last_wal_replay_lsn()"});
  const auto said = run_tool(layout_.owner, words, Session::kLimit);
  if (!said) return fail(said.error());
  const auto fields = said->size() < 2 ? std::vector<std::string>() : split(said->at(said->size() - 2), "\t");
  if (fields.size() < 2)
    return fail(Errc::kParse, "IDENTIFY_SYSTEM was answered with: {}", last_words(*said));
  return Position{leading_number<std::uint32_t>(fields[1]), parse_lsn(said->back()).value_or(0)};
}

Result<void> Observer::find_timeline(ServerFacts& facts, std::uint32_t timeline) {
  if (facts.phase != ServerFacts::Phase::kReplica) return {};
  if (facts.streams_timeline != 0 && facts.streams_timeline == timeline) {
    facts.position.timeline = timeline;
    return {};
  }
  if (!facts.replayed_all) return {};
  if (identified_.lsn != facts.position.lsn) {
    const auto asked = ask_position();
    if (!asked) return fail(asked.error());
    // The two belong together only if it has replayed nothing in between.
    facts.replayed_all = asked->lsn == facts.position.lsn;
    if (!facts.replayed_all) return {};
    identified_ = *asked;
  }
  facts.position = identified_;
  return {};
}

void Observer::read_wal_directory(ServerFacts& facts, const Control& control) {
  if (clock_now() - listed_ >= kListEvery) {
    listed_ = clock_now();
    newest_timeline_ = newest_timeline(layout_);
    oldest_wal_ = facts.position.lsn;
    for (const std::string& name : names_in(layout_.data / "pg_wal"))
      if (const auto start = segment_start(name, control.segment_size))
        oldest_wal_ = std::min(oldest_wal_, start->lsn);
  }
  facts.oldest_wal = oldest_wal_;
  facts.newest_timeline = std::max(newest_timeline_, facts.position.timeline);
  if (facts.archived.timeline == 0) return;
  // PostgreSQL removes a segment only when it is archived.
  const std::uint64_t begin = std::max(oldest_wal_, facts.forks.empty() ? 0 : facts.forks.back().lsn);
  const std::vector<std::string> statuses = names_in(layout_.data / "pg_wal/archive_status");
  facts.archived = first_pending(statuses, {facts.position.timeline, begin}, control.segment_size);
  const std::string history = history_name(facts.position.timeline);
  facts.history_pending =
      std::ranges::count(statuses, history + ".ready") > 0 || is_there(backlog_directory(layout_) / history);
  for (const Path status : statuses)
    if (const auto file = status.extension() == ".ready"
                              ? wal_file(status.stem().string(), control.segment_size)
                              : std::nullopt;
        file && file->start.timeline < facts.position.timeline)
      facts.pending_of_former_timelines.push_back(status.stem());
}

// The checkpointer decides whether commits wait at all, and reads its settings only between two pieces of
// work. It has read them once it has finished a second checkpoint.
void Observer::begin_checkpoint(const Awaited& in_force) {
  if (checkpoint_) return;
  auto started =
      Child::start(layout_.owner, {psql_command(layout_, sight_.postmaster, parameters_.replication_user)});
  if (!started) return;
  checkpoint_ = std::move(*started);
  checkpoint_->send("SET synchronous_commit = local;\n");
  checkpoint_->send(
      fmt::format("SELECT format('GRANT EXECUTE ON FUNCTION %s TO %I', needed, rolname) {} "
                  "\\gexec\nCHECKPOINT;\nCHECKPOINT;\n",
                  kUngranted));
  checkpoint_->end_input();
  proving_ = in_force;
}

void Observer::follow_checkpoint() {
  if (!checkpoint_ || !checkpoint_->exit_code()) return;
  if (checkpoint_->exit_code() == 0) proven_ = proving_;
  checkpoint_.reset();
}

}  // namespace systole::agents::postgresql
