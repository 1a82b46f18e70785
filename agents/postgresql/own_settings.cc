#include "agents/postgresql/own_settings.h"

#include <sys/stat.h>

#include <algorithm>

#include "base/os/asio_runtime.h"
#include "base/sha256.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr const char* kNobody = "no_replica_is_in_sync";
// A replica must replay all WAL at once, and only from the primary. From an archive, a diverged copy would
// get a history with which it cannot start.
constexpr std::string_view kCleared =
    "primary_conninfo primary_slot_name promote_trigger_file recovery_end_command recovery_min_apply_delay "
    "recovery_target recovery_target_action recovery_target_inclusive recovery_target_lsn "
    "recovery_target_name recovery_target_time recovery_target_xid restore_command";

std::string setting_line(const std::string& name, const std::optional<std::string>& value) {
  return value ? fmt::format("{} = {}\n", name, quoted_setting(*value)) : "";
}

std::string name_in(const std::string& line) {
  const auto words = split(line, " \t=");
  return words.empty() ? "" : lower_case(words.front());
}

std::string with_settings(std::string_view old, const Settings& settings) {
  Settings missing = settings;
  std::string text;
  for (const std::string& line : split(old, "\n")) {
    const auto ours = settings.find(name_in(line));
    if (ours == settings.end())
      text += line + "\n";
    else if (missing.erase(ours->first) > 0)
      text += setting_line(ours->first, ours->second);
  }
  for (const auto& [name, value] : missing) text += setting_line(name, value);
  return text;
}

Result<std::string> read_auto_config(const Layout& layout) {
  const auto text = read_text(layout.auto_config());
  if (!text && is_there(layout.auto_config()))
    return fail(Errc::kIo, "cannot read {}", layout.auto_config().string());
  return text.value_or("");
}

// The owner must be able to read it, whatever the daemon's umask is.
Result<void> write_own_config(const std::string& text) {
  const AsRoot root;
  const mode_t before = ::umask(022);
  auto written = posix_files()->write_atomic(own_config(), as_bytes(text), 0644);
  ::umask(before);
  return written;
}

}  // namespace

std::string quoted_setting(std::string_view value) {
  std::string text = "'";
  for (const char c : value) text.append(c == '\'' || c == '\\' ? 2 : 1, c);
  return text + "'";
}

Settings lasting_settings(const Layout& layout, const Parameters& parameters) {
  std::error_code error;
  const std::uint64_t limit =
      parameters.wal_limit != 0 ? parameters.wal_limit : space(layout.data / "pg_wal", error).capacity / 10;
  // In whole gigabytes if it is large, because some file systems change their size all the time.
  const std::uint64_t megabytes =
      parameters.wal_limit == 0 && limit >> 32U != 0 ? limit >> 30U << 10U : limit >> 20U;
  Settings settings = {
      {"hot_standby", "on"},
      {"wal_log_hints", "on"},
      {"recovery_target_timeline", "latest"},
      {"wal_retrieve_retry_interval", "1s"},
      {"max_slot_wal_keep_size", fmt::format("{}MB", std::clamp<std::uint64_t>(megabytes, 1, 1U << 30U))}};
  for (const std::string& name : split(kCleared)) settings[name] = std::nullopt;
  return settings;
}

bool is_cleared_by_agent(const std::string& setting) { return is_one_of(setting, kCleared); }

Result<Settings> missing_in_auto_config(const Layout& layout, const Settings& settings) {
  return read_auto_config(layout).transform([&](const std::string& text) {
    std::map<std::string, std::string> last_line;
    for (const std::string& line : split(text, "\n")) last_line[name_in(line)] = line + "\n";
    Settings missing = settings;
    std::erase_if(missing, [&](const auto& each) {
      return last_line[each.first] == setting_line(each.first, each.second);
    });
    return missing;
  });
}

Result<void> write_auto_config(const Layout& layout, const Settings& settings) {
  return read_auto_config(layout).and_then([&](const std::string& old) {
    const std::string text = with_settings(old, settings);
    return text == old ? Result<void>() : write_text(layout.auto_config(), text);
  });
}

Path own_config() { return Path(state_directory()) / fmt::format("PostgreSQL-{}.conf", resource_name()); }

// If ALTER SYSTEM RESET ALL removes synchronous_standby_names, commits wait until the agent has put it back.
Result<void> reset_own_config(const Layout& layout) {
  return write_own_config(
      "# The cluster's agent writes this file. Make your changes in the one that it includes.\n" +
      setting_line("include", layout.config.string()) +
      with_settings("", {{"primary_conninfo", ""},
                         {"primary_slot_name", ""},
                         {"restore_command", ""},
                         {"synchronous_standby_names", kNobody}}));
}

Result<bool> update_own_config(const Settings& settings) {
  const auto old = read_text(own_config());
  if (!old) return fail(Errc::kIo, "cannot read {}", own_config().string());
  const std::string text = with_settings(*old, settings);
  if (text == old) return false;
  return write_own_config(text).transform([] { return true; });
}

Result<void> make_replica(const Layout& layout) {
  if (!is_there(layout.data / "standby.signal"))
    if (auto written = write_text(layout.data / "standby.signal", ""); !written) return written;
  return write_auto_config(layout, {{"synchronous_standby_names", kNobody}});
}

bool is_left_by_stop(const Layout& layout, const std::string& name) {
  return name == "standby.signal" ||
         (name == layout.auto_config().filename() &&
          read_text(layout.auto_config()) == setting_line("synchronous_standby_names", kNobody));
}

std::string old_slot_name(const std::string& node) {
  constexpr std::size_t kLongest = 40, kDigits = 8;
  std::string name = node.substr(0, kLongest);
  for (char& c : name)
    if ((c < 'a' || c > 'z') && (c < '0' || c > '9')) c = c >= 'A' && c <= 'Z' ? ascii_lower(c) : '_';
  return "systole_" + name + (name == node ? "" : "_" + sha256_hex(node).substr(0, kDigits));
}

std::string replica_name(const std::string& node) { return old_slot_name(node) + "_node"; }

Names replica_names(const ClusterFacts& cluster) {
  Names names = {{cluster.self, replica_name(cluster.self)}};
  for (const auto& [node, peer] : cluster.peers) names[node] = replica_name(node);
  return names;
}

std::string standby_names(const Awaited& awaited) {
  if (awaited.blocked) return kNobody;
  std::vector<std::string> list;
  list.reserve(awaited.nodes.size());
  for (const std::string& node : awaited.nodes) list.push_back(replica_name(node));
  return list.empty() ? "" : fmt::format("FIRST {} ({})", list.size(), fmt::join(list, ", "));
}

Awaited awaited_by(std::string_view text, const Names& names) {
  Awaited awaited;
  const auto words = split(text, " ,()");
  for (const auto& [node, name] : names)
    if (std::ranges::count(words, name) > 0) awaited.nodes.insert(node);
  return standby_names(awaited) == text ? awaited : Awaited{.blocked = true};
}

}  // namespace systole::agents::postgresql
