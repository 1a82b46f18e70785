#include "agents/postgresql/parameters.h"

#include <algorithm>
#include <cstdlib>

#include "base/text.h"
#include "cib/document/values.h"

namespace systole::agents::postgresql {
namespace {

Result<std::uint64_t> size_parameter(const char* name, std::uint64_t otherwise) {
  const std::string text = parameter(name);
  if (text.empty()) return otherwise;
  std::uint64_t factor = 1;
  for (const std::string_view unit : {"kB", "MB", "GB", "TB"}) {
    factor <<= 10U;
    const auto number =
        text.ends_with(unit) ? number_from<std::uint32_t>(text.substr(0, text.size() - 2)) : std::nullopt;
    if (number && *number > 0 && *number < (1U << 20U)) return *number * factor;
  }
  return fail(Errc::kInvalidArgument, "the parameter {}: '{}' is no size, such as 512kB, 16MB or 20GB", name,
              text);
}

Result<std::string> line_parameter(const char* name, const char* otherwise = "") {
  std::string text = parameter(name, otherwise);
  if (text.find_first_of("\t\r\n") != std::string::npos)
    return fail(Errc::kInvalidArgument, "the parameter {} has a tab or a line break", name);
  return text;
}

Result<std::string> absolute_parameter(const char* name) {
  if (!parameter(name, "/").starts_with('/'))
    return fail(Errc::kInvalidArgument, "the parameter {}: '{}' is not an absolute path", name,
                parameter(name));
  return line_parameter(name);
}

Result<Duration> time_parameter(const char* name, const char* otherwise, Duration least, Duration most,
                                std::string_view range) {
  const auto time = line_parameter(name, otherwise).transform([](const std::string& text) {
    return cib::parse_duration(text);
  });
  if (!time) return fail(time.error());
  if (!*time || **time < least || **time > most)
    return fail(Errc::kInvalidArgument, "the parameter {}: '{}' is no time from {}", name, parameter(name),
                range);
  return Duration(**time);
}

Result<Mode> mode_parameter() {
  const std::string text = parameter("replication", "sync");
  for (const Mode mode : {Mode::kSync, Mode::kStrict, Mode::kAsync})
    if (text == name_of(mode)) return mode;
  return fail(Errc::kInvalidArgument, "the parameter replication: '{}' is not sync, strict or async", text);
}

Result<std::uint64_t> lag_parameter(const Policy& policy) {
  if (policy.mode != Mode::kAsync && !parameter("max_lag").empty())
    return fail(Errc::kInvalidArgument, "the parameter max_lag has an effect only with replication=async");
  return size_parameter("max_lag", policy.max_lag);
}

Result<std::string> sslmode_parameter() {
  std::string text = parameter("replication_sslmode");
  if (!text.empty() && !is_one_of(text, "disable allow prefer require verify-ca verify-full"))
    return fail(Errc::kInvalidArgument,
                "the parameter replication_sslmode: '{}' is not disable, allow, prefer, require, verify-ca "
                "or verify-full",
                text);
  return text;
}

}  // namespace

std::vector<AgentParameter> described_parameters() {
  const auto one = [](std::string_view name, std::string_view otherwise, std::string_view summary,
                      std::string_view text) {
    return AgentParameter{
        {.name = name, .type = "string", .default_value = otherwise, .summary = summary, .description = text},
        false,
        true};
  };
  const auto fixed = [&](auto... description) {
    AgentParameter made = one(description...);
    made.reloadable = false;
    return made;
  };
  return {
      one("replication", "sync", "sync, strict or async",
          "With sync, commits wait for the replicas, and the primary goes on alone once it has recorded "
          "that they may not be promoted. With strict, commits wait until there is a replica again. With "
          "async, they do not wait, and a failover can lose up to max_lag."),
      one("max_lag", "16MB", "How far an asynchronous replica may be behind",
          "A replica that lacks more WAL than this is not promoted. Only with replication=async."),
      one("replica_timeout", "5s", "How long commits wait for a replica",
          "The primary goes on without a replica that confirms nothing for this long."),
      one("disk_timeout", "60s", "How long the primary's disk may hang",
          "After this time a replica that is in sync takes over, and the primary's node is fenced if "
          "PostgreSQL cannot be stopped. The time counts only while that replica's own disk works. At "
          "least 20s."),
      one("wal_limit", "", "WAL that is kept for an absent replica",
          "A size such as 20GB. A replica that needs more gets a new copy. Default: a tenth of the file "
          "system."),
      one("replication_user", "replicator", "Role with which replicas log in",
          "It needs REPLICATION, and access to the database postgres. Its password belongs in the "
          "owner's .pgpass."),
      one("replication_hosts", "", "This node's addresses for the replicas",
          "Separated by commas or blanks. Give each node its own with a rule. Default: its addresses in "
          "corosync.conf."),
      one("replication_sslmode", "", "How replicas use TLS",
          "libpq's sslmode, such as verify-full. For that, the primary's certificate must name its "
          "replication_hosts. Default: prefer."),
      one("replication_sslrootcert", "", "Certificates of the authorities that replicas trust",
          "A file that the owner can read. Default: .postgresql/root.crt in the owner's home."),
      one("replication_sslcert", "", "Certificate with which this node logs in",
          "Default: .postgresql/postgresql.crt in the owner's home."),
      one("replication_sslkey", "", "Key of that certificate",
          "Default: .postgresql/postgresql.key in the owner's home."),
      fixed("data_directory", "", "Data directory",
            "Default: that of the only PostgreSQL that is set up on the node, or of the one that the "
            "resource has run there before."),
      fixed("config_file", "", "postgresql.conf",
            "Default: the one in /etc/postgresql on Debian, or else in the data directory."),
      fixed("bin_directory", "", "Directory of PostgreSQL's programs",
            "Default: those that belong to the data directory."),
      fixed("log_file", "", "Where the server's output goes",
            "Default: the usual file in /var/log/postgresql on Debian, or else the data directory's name "
            "with .log added."),
      fixed(
          "environment", "", "Environment variables",
          "A list of NAME=VALUE, quoted as in a shell, for the server and the commands of its archive. They "
          "take precedence over those of Debian's file environment."),
      fixed("user", "postgres", "Owner of the database",
            "It must be able to log in as a superuser of the same name through the socket.")};
}

Parameters usable_parameters() {
  Parameters read;
  const auto take = [&](const auto& given, auto& value) {
    if (given)
      value = *given;
    else if (read.problem.empty())
      read.problem = given.error().message;
  };
  take(mode_parameter(), read.policy.mode);
  take(lag_parameter(read.policy), read.policy.max_lag);
  take(size_parameter("wal_limit", 0), read.wal_limit);
  take(time_parameter("replica_timeout", "5s", Seconds(1), std::chrono::hours(1), "1s to 1h"),
       read.policy.replica_timeout);
  // When the disks of all nodes stall, the replicas need over 10 s to say so.
  take(
      time_parameter("disk_timeout", "60s", 2 * DiskFacts::kHangsAfter, std::chrono::hours(24), "20s to 24h"),
      read.policy.disk_timeout);
  std::string text;
  for (const char* name : {"data_directory", "config_file", "bin_directory", "log_file"})
    take(absolute_parameter(name), text);
  take(line_parameter("user"), text);
  take(line_parameter("replication_user", "replicator"), read.replication_user);
  take(line_parameter("replication_hosts").transform([](const std::string& hosts) {
    return split(hosts, ", ");
  }),
       read.hosts);
  // These have libpq's names after the prefix "replication_".
  take(sslmode_parameter(), read.tls["sslmode"]);
  for (const std::string name : {"sslrootcert", "sslcert", "sslkey"})
    take(absolute_parameter(("replication_" + name).c_str()), read.tls[name]);
  std::erase_if(read.tls, [](const auto& option) { return option.second.empty(); });
  take(given_variables(), read.environment);
  return read;
}

Result<Parameters> read_parameters() {
  Parameters read = usable_parameters();
  if (!read.problem.empty()) return fail(Errc::kInvalidArgument, "{}", read.problem);
  return read;
}

// Each has a line NAME=VALUE. The further lines of a value begin with a tab.
std::string changeable_values() {
  std::string text;
  for (const AgentParameter& each : described_parameters()) {
    const std::string name(each.text.name);
    if (!each.reloadable && name != "environment") continue;
    text += name + '=';
    for (const char letter : parameter(name.c_str()))
      text += letter == '\n' ? "\n\t" : std::string(1, letter);
    text += '\n';
  }
  return text;
}

void use_values(std::string_view text) {
  while (!text.empty()) {
    std::string_view line = take_until(text, '\n');
    const std::string name(take_until(line, '='));
    std::string value(line);
    while (text.starts_with('\t')) value.append("\n").append(take_until(text, '\n').substr(1));
    ::setenv(("OCF_RESKEY_" + name).c_str(), value.c_str(), 1);
  }
}

}  // namespace systole::agents::postgresql
