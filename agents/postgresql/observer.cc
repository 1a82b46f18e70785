#include "agents/postgresql/observer.h"

#include <algorithm>

#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kQueryLimit{3}, kListEvery{2};

// The agent's own statements must not depend on what users have set.
constexpr const char* kLocal =
    "dbname=postgres application_name=systole-agent options='-c "
    "search_path=pg_catalog "
    "-c statement_timeout=0 -c idle_session_timeout=0 -c default_transaction_read_only=off -c "
    "log_statement=none "
    "-c log_min_duration_statement=-1 -c client_min_messages=error'";

// What pg_rewind calls on its source, and the replication user may not call yet.
constexpr const char* kUngranted = R"(
  FROM pg_roles, unnest(ARRAY['pg_ls_dir(text, boolean, boolean)', 'pg_stat_file(text, boolean)',
    'pg_read_binary_file(text)', 'pg_read_binary_file(text, bigint, bigint, boolean)']) AS needed
  WHERE rolname = :'user' AND rolreplication AND NOT has_function_privilege(oid, needed, 'EXECUTE'))";

// Each row begins with its kind. No field is empty, so that splitting keeps their places. The senders come
// before the primary's position, so that none of them is ahead of it.
constexpr const char* kFacts = R"(
SELECT 'names', '=' || current_setting('synchronous_standby_names');
SELECT 'unsafe', name FROM unnest(ARRAY['fsync', 'full_page_writes', 'synchronous_commit']) AS name
  WHERE current_setting(name) NOT IN ('on', 'remote_apply');
SELECT pg_is_in_recovery() AS replica \gset
\if :replica
SELECT 'replica', coalesce(pg_last_wal_replay_lsn(), '0/0'), coalesce(pg_last_wal_receive_lsn(), '0/0'),
  (SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup'
    AND wait_event IN ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')),
  coalesce((SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming'), 0);
SELECT 'paused', name, setting FROM pg_settings WHERE (SELECT pg_is_wal_replay_paused()) AND starts_with(name, 'max_');
\else
SELECT 'sender', slot_name, state, coalesce(flush_lsn, '0/0'), coalesce(replay_lsn, '0/0')
  FROM pg_stat_replication JOIN pg_replication_slots ON active_pid = pid WHERE application_name = slot_name;
SELECT 'primary', pg_current_wal_flush_lsn(), pg_walfile_name(pg_current_wal_flush_lsn()), timeline_id, checkpoint_lsn,
  redo_lsn, (SELECT count(*) {}) FROM pg_control_checkpoint();
\endif
SELECT 'slot', slot_name, CASE wal_status WHEN 'lost' THEN '0/0' ELSE coalesce(restart_lsn, '0/0') END
  FROM pg_replication_slots WHERE slot_type = 'physical' AND starts_with(slot_name, 'systole_');
)";

std::vector<std::string> psql_for(const Layout& layout, const Postmaster& postmaster,
                                  const char* connection) {
  std::vector<std::string> words = {layout.tool("psql"), "-XAtqw", "-F",      "\t", "-v",
                                    "ON_ERROR_STOP=1",   "-d",     connection};
  std::ranges::copy(postmaster.address(layout.owner), std::back_inserter(words));
  return words;
}

}  // namespace

std::vector<std::string> Observer::psql(const char* connection) const {
  std::vector<std::string> words = psql_for(layout_, postmaster_, connection);
  words.insert(words.end(), {"-v", "user=" + user_});
  return words;
}

Result<Observer::Rows> Observer::query(const std::string& statements) {
  if (!session_) {
    auto started = Child::start(layout_.owner, {psql(kLocal)});
    if (!started) return fail(started.error());
    session_ = std::move(*started);
  }
  session_->send(statements + "\nSELECT 'end';\n");
  const Time deadline = clock_now() + kQueryLimit;
  std::vector<std::string> lines;
  Rows rows;
  while (auto line = session_->line(deadline)) {
    if (*line == "end") return rows;
    rows.push_back(split(*line, "\t"));
    lines.push_back(std::move(*line));
  }
  const bool refused = session_->has_closed();
  session_.reset();
  return fail(Errc::kIo, "{}",
              refused ? last_words(lines) : fmt::format("no answer within {} s", kQueryLimit.count()));
}

void Observer::disconnect() {
  session_.reset();
  checkpoint_.reset();
  proven_.reset();
  identified_ = {};
  listed_ = {};
}

ServerFacts Observer::look(const std::vector<std::string>& nodes, const Control& control,
                           std::uint32_t timeline) {
  const auto found = find_postmaster(layout_);
  if (!found || !found->ready || found->pid != postmaster_.pid) disconnect();
  postmaster_ = found.value_or(Postmaster{.pid = postmaster_.pid});
  if (!found) return {};
  if (!found->ready) {
    recovery_ = recovery_of(layout_, control.segment_size);
    return {.phase = ServerFacts::Phase::kStarting,
            .position = recovery_.receives ? Position{} : recovery_.segment};
  }

  std::map<std::string, std::string> node_of;
  for (const std::string& node : nodes) node_of[replica_name(node)] = node;
  follow_checkpoint();  // First, so that the positions are from after its end.
  ServerFacts facts;
  slots_.clear();
  unsafe_.clear();
  paused_for_.reset();
  const auto read = query(fmt::format(kFacts, kUngranted)).and_then([&](const Rows& rows) {
    for (const auto& row : rows) read_row(row, node_of, facts);
    return find_timeline(facts, timeline);
  });
  if (!read || facts.phase == ServerFacts::Phase::kDown) {
    proven_.reset();
    return {.phase = ServerFacts::Phase::kSilent,
            .problem = read ? "its answer was not understood" : read.error().message};
  }
  if (proving_ && standby_names(*proving_) != standby_names_) proving_ = proven_ = std::nullopt;
  facts.proven = proven_;
  facts.forks = forks_of(layout_, facts.position.timeline);
  read_wal_directory(facts, control);
  return facts;
}

void Observer::read_row(const std::vector<std::string>& row,
                        const std::map<std::string, std::string>& node_of, ServerFacts& facts) {
  const auto is = [&](const char* kind, std::size_t fields) {
    return row.size() == fields && row[0] == kind;
  };
  const auto lsn = [&](std::size_t field) { return parse_lsn(row[field]).value_or(0); };
  if (is("names", 2)) {
    standby_names_ = row[1].substr(1);
  } else if (is("replica", 5)) {
    facts.phase = ServerFacts::Phase::kReplica;
    facts.position.lsn = lsn(1);
    facts.received = lsn(2);
    facts.replayed_all = row[3] != "0";
    facts.streams_timeline = leading_number<std::uint32_t>(row[4]);
  } else if (is("primary", 7)) {
    facts.phase = ServerFacts::Phase::kPrimary;
    facts.position = {segment_start(row[2], 1).value_or(Position{}).timeline, lsn(1)};
    facts.rewindable = leading_number<std::uint32_t>(row[3]) == facts.position.timeline && row[6] == "0";
    facts.checkpoint = lsn(4);
    facts.redo = lsn(5);
  } else if (is("sender", 5) && node_of.contains(row[1])) {
    facts.senders[node_of.at(row[1])] = {row[2] == "streaming", lsn(3), lsn(4)};
  } else if (is("paused", 3)) {
    if (!paused_for_) paused_for_ = read_control(layout_, layout_.data).value_or(Control{}).least;
    facts.needs_restart |= leading_number<unsigned>(row[2]) < (*paused_for_)[row[1]];
  } else if (is("unsafe", 2)) {
    unsafe_.push_back(row[1]);
  } else if (is("slot", 3)) {
    slots_[row[1]] = lsn(2);
    if (node_of.contains(row[1])) facts.slots[node_of.at(row[1])] = lsn(2);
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

  std::vector<std::string> words =
      psql("dbname=postgres replication=database application_name=systole-agent");
  words.insert(words.end(), {"-c", "IDENTIFY_SYSTEM", "-c", "SELECT pg_catalog.pg_last_wal_replay_lsn()"});
  const auto said = run_tool(layout_.owner, words, kQueryLimit);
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
}

Result<bool> Observer::await(const Awaited& awaited, Settings settings) {
  const std::string wanted = standby_names(awaited);
  settings["synchronous_standby_names"] = wanted;
  for (const std::string& name : unsafe_) settings[name] = "on";
  auto changed = configure(layout_, settings);
  if (!changed) return changed;
  if (!*changed && !postmaster_.ready) return false;
  if (!*changed && wanted == standby_names_) return release_commits(awaited).map([] { return true; });
  proving_ = proven_ = std::nullopt;
  if (postmaster_.listening) reload(postmaster_);
  return false;
}

// Commits that waited for a replica that has left go on only when a remaining one next answers, which without
// new WAL takes up to 10 s. A transaction that only takes an id writes a little WAL, and does not wait for
// replicas itself.
Result<void> Observer::release_commits(const Awaited& in_force) {
  const std::size_t count = in_force.nodes.size();
  if (std::exchange(awaited_count_, count) <= count || count == 0) return {};
  return query("SELECT pg_current_xact_id() WHERE NOT pg_is_in_recovery();").map([](const Rows&) {});
}

Result<void> Observer::set_source(const std::string& connection, const std::string& slot) {
  return configure(layout_, {{"primary_conninfo", connection}, {"primary_slot_name", slot}})
      .map([&](bool changed) {
        // A new keeper cannot know whether the one before it has sent the signal.
        if ((std::exchange(source_, connection) != connection || changed) && find_postmaster(layout_))
          reload(postmaster_);
      });
}

Result<void> Observer::keep_slots(const std::map<std::string, std::uint64_t>& slots) {
  std::map<std::string, std::uint64_t> wanted;
  for (const auto& [node, lsn] : slots) wanted[replica_name(node)] = lsn;
  std::string statements;
  for (const auto& [name, lsn] : slots_)
    if (!wanted.contains(name) || lsn == 0)
      statements += fmt::format(
          "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '{}' AND "
          "NOT active;\n",
          name);
  for (const auto& [name, lsn] : wanted) {
    const auto present = slots_.find(name);
    if (present == slots_.end())
      statements += fmt::format("SELECT pg_create_physical_replication_slot('{}', true);\n", name);
    else if (present->second != 0 && present->second < lsn)
      statements += fmt::format(
          "SELECT pg_replication_slot_advance(slot_name, '{1}') FROM pg_replication_slots WHERE slot_name = "
          "'{0}' AND NOT active"
          " AND (NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() >= '{1}');\n",
          name, lsn_text(lsn));
  }
  return statements.empty() || !postmaster_.ready ? Result<void>()
                                                  : query(statements).map([](const Rows&) {});
}

// The checkpointer decides whether commits wait at all, and reads its settings only between two pieces of
// work. It has read them once it has finished a second checkpoint.
void Observer::begin_checkpoint(const Awaited& in_force) {
  if (checkpoint_) return;
  auto started = Child::start(layout_.owner, {psql(kLocal)});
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

void checkpoint_now(const Layout& layout, const Postmaster& postmaster, Duration limit) {
  std::vector<std::string> words = psql_for(layout, postmaster, kLocal);
  words.insert(words.end(), {"-c", "CHECKPOINT"});
  if (const auto done = run_tool(layout.owner, words, limit); !done)
    say("The checkpoint before the shutdown failed: " + done.error().message);
}

}  // namespace systole::agents::postgresql
