#include "agents/postgresql/steward.h"

#include <algorithm>

#include "base/mutation.h"
#include "base/text.h"

namespace systole::agents::postgresql {

Result<void> Steward::run(const std::string& statements) {
  if (statements.empty() || !sight_.answers) return {};
  return observer_.query(statements).transform([](const Session::Rows&) {});
}

// PostgreSQL's lock keeps a user's ALTER SYSTEM from being overwritten. If the agent cannot use that
// statement, as with a syntax error in the file or with allow_alter_system off, neither can users.
Result<void> Steward::alter_system(const Settings& missing) {
  std::string statements;
  for (const auto& [name, value] : missing)
    statements += value ? fmt::format("ALTER SYSTEM SET {} = E{};\n", name, quoted_setting(*value))
                        : fmt::format("ALTER SYSTEM RESET {};\n", name);
  if (missing.empty()) return {};
  reload_due_ = true;
  return sight_.answers && run(statements) ? Result<void>() : write_auto_config(layout_, missing);
}

void Steward::reload_if_due() {
  if (!reload_due_ || !sight_.postmaster.listening) return;
  reload(sight_.postmaster);
  reload_due_ = false;
  reloaded_ = clock_now();
}

// A subscriber must not get a transaction that a failover could take back. PostgreSQL refuses the name of a
// slot that does not exist.
std::optional<std::string> Steward::standby_slots(const Awaited& awaited) const {
  if (!sight_.synchronizes_slots) return std::nullopt;
  std::vector<std::string> slots;
  for (const auto& [node, name] : sight_.names)
    if (awaited.nodes.contains(node) && sight_.slots.contains(name)) slots.push_back(name);
  return fmt::to_string(fmt::join(slots, ","));
}

// A person has changed a value that was right at the last look. Three settings may also be a person's from
// before the agent's time, unless they are empty.
Result<Settings> Steward::settle(const Settings& lasting) {
  auto missing = missing_in_auto_config(layout_, lasting);
  if (!missing) return missing;
  for (const auto& [name, value] : *missing) {
    const bool is_changed = settled_.contains(name) && settled_.at(name) == value;
    const bool is_foreign =
        is_one_of(name, "restore_command recovery_end_command recovery_min_apply_delay") &&
        missing_in_auto_config(layout_, {{name, ""}}).value_or(Settings()).contains(name);
    if ((sight_.answers && is_changed) || is_foreign || std::ranges::count(sight_.unsafe, name) > 0)
      taken_back_.insert(name);
  }
  settled_.clear();
  if (auto altered = alter_system(*missing); !altered) return fail(altered.error());
  if (sight_.answers) settled_ = lasting;
  return missing;
}

Result<bool> Steward::await(const Awaited& awaited, Settings lasting, Settings own) {
  constexpr Seconds kReloadEvery{2};
  const std::string wanted = standby_names(awaited);
  if (mutation("identity-in-data"))
    std::erase_if(lasting, [](const auto& each) { return each.first.starts_with("primary_"); });
  lasting["synchronous_standby_names"] = wanted;
  for (const std::string& name : sight_.unsafe) lasting[name] = "on";
  // A server that a person has started reads only postgresql.auto.conf.
  own["synchronized_standby_slots"] = standby_slots(awaited);
  if (sight_.synchronizes_slots)
    lasting["synchronized_standby_slots"] = sight_.has_own_config ? std::nullopt : standby_slots(awaited);
  const auto missing = settle(lasting);
  if (!missing) return fail(missing.error());
  auto updated = sight_.has_own_config ? update_own_config(own) : Result<bool>(false);
  const bool in_force =
      sight_.answers && wanted == sight_.standby_names && !missing->contains("synchronous_standby_names");
  if (!in_force) observer_.forget_proof();
  reload_due_ |= updated.value_or(false);
  // An idle session reads the files only at its next query. If a person has corrected them meanwhile, the
  // observer has the new value from a reload that all other processes have refused.
  if (in_force) {
    reload_due_ |= std::exchange(reload_repeated_, false);
  } else if (!reload_due_ && clock_now() - reloaded_ >= kReloadEvery) {
    reload_due_ = reload_repeated_ = true;
  }
  reload_if_due();
  if (!updated) return updated;
  return in_force ? release_commits(awaited).transform([] { return true; }) : Result<bool>(false);
}

// Commits that waited for a replica that has left go on only when a remaining one next answers, which without
// new WAL takes up to 10 s. A transaction that only takes an id writes a little WAL, and does not wait for
// replicas itself.
Result<void> Steward::release_commits(const Awaited& in_force) {
  const std::size_t count = in_force.nodes.size();
  if (std::exchange(awaited_count_, count) <= count || count == 0) return {};
  return run("SELECT pg_current_xact_id() WHERE NOT pg_is_in_recovery();");
}

Result<void> Steward::set_source(const std::string& connection, const std::string& slot) {
  if (!sight_.runs) return {};
  const Settings source = {{"primary_conninfo", connection}, {"primary_slot_name", slot}};
  Result<void> set = sight_.has_own_config && !mutation("identity-in-data")
                         ? update_own_config(source).transform([&](bool changed) { reload_due_ |= changed; })
                         : missing_in_auto_config(layout_, source).and_then([&](const Settings& missing) {
                             return alter_system(missing);
                           });
  reload_if_due();
  return set;
}

Result<void> Steward::keep_slots(const std::map<std::string, std::uint64_t>& slots) {
  std::string statements;
  std::set<std::string> wanted;
  for (const auto& [node, lsn] : slots) {
    const std::string name = sight_.names.at(node), old = old_slot_name(node);
    const auto present = sight_.slots.find(name), former = sight_.slots.find(old);
    const bool is_renamed =
        present == sight_.slots.end() && former != sight_.slots.end() && former->second != 0;
    if (is_renamed) wanted.insert(old);  // Until the next round.
    if (is_renamed)
      statements += fmt::format("SELECT pg_copy_physical_replication_slot('{}', '{}');\n", old, name);
    else if (present == sight_.slots.end())
      statements += fmt::format("SELECT pg_create_physical_replication_slot('{}', true);\n", name);
    else if (present->second != 0 && present->second < lsn)
      statements += fmt::format(
          "SELECT pg_replication_slot_advance(slot_name, '{1}') FROM pg_replication_slots WHERE slot_name = "
          "'{0}' AND NOT active"
          " AND (NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() >= '{1}');\n",
          name, lsn_text(lsn));
    wanted.insert(name);
  }
  std::set<std::string> unwanted;
  for (const auto& [name, lsn] : sight_.slots)
    if (lsn == 0 || !wanted.contains(name)) unwanted.insert(name);
  return drop_slots(unwanted).and_then([&] { return run(statements); });
}

Result<void> Steward::drop_slots(const std::set<std::string>& names) {
  std::string statements;
  for (const std::string& name : names)
    statements += fmt::format(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '{}' AND NOT "
        "active;\n",
        name);
  return run(statements);
}

// Every open transaction holds a lock.
Result<void> Steward::end_queries() {
  return run(
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pg_is_in_recovery() AND backend_type = "
      "'client backend' AND pid <> pg_backend_pid() AND pid IN (SELECT pid FROM pg_locks);");
}

}  // namespace systole::agents::postgresql
