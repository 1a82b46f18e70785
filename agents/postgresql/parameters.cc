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

// These have libpq's names after the prefix "replication_".
Result<std::map<std::string, std::string>> tls_parameters() {
  std::map<std::string, std::string> found;
  for (const std::string name : {"sslmode", "sslrootcert", "sslcert", "sslkey"}) {
    const std::string value = parameter(("replication_" + name).c_str());
    if (value.empty()) continue;
    if (name != "sslmode" && !value.starts_with('/'))
      return fail(Errc::kInvalidArgument, "the parameter replication_{}: '{}' is not an absolute path", name,
                  value);
    if (name == "sslmode" && !is_one_of(value, "disable allow prefer require verify-ca verify-full"))
      return fail(Errc::kInvalidArgument,
                  "the parameter replication_sslmode: '{}' is not disable, allow, prefer, require, verify-ca "
                  "or verify-full",
                  value);
    found[name] = value;
  }
  return found;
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

Result<Parameters> read_parameters() {
  Parameters read{.replication_user = parameter("replication_user", "replicator"),
                  .hosts = split(parameter("replication_hosts"), ", ")};
  const std::string mode = parameter("replication", "sync");
  const auto modes = {Mode::kSync, Mode::kStrict, Mode::kAsync};
  const auto* named = std::ranges::find_if(modes, [&](Mode each) { return mode == name_of(each); });
  if (named == modes.end())
    return fail(Errc::kInvalidArgument, "the parameter replication: '{}' is not sync, strict or async", mode);
  if (*named != Mode::kAsync && !parameter("max_lag").empty())
    return fail(Errc::kInvalidArgument, "the parameter max_lag has an effect only with replication=async");
  const auto max_lag = size_parameter("max_lag", read.policy.max_lag),
             wal_limit = size_parameter("wal_limit", 0);
  if (!max_lag || !wal_limit) return fail(max_lag ? wal_limit.error() : max_lag.error());
  const auto timeout = cib::parse_duration(parameter("replica_timeout", "5s"));
  if (!timeout || *timeout < Seconds(1) || *timeout > std::chrono::hours(1))
    return fail(Errc::kInvalidArgument, "the parameter replica_timeout: '{}' is no time from 1s to 1h",
                parameter("replica_timeout"));
  // When the disks of all nodes stall, the replicas need over 10 s to say so.
  const auto disk_timeout = cib::parse_duration(parameter("disk_timeout", "60s"));
  if (!disk_timeout || *disk_timeout < 2 * DiskFacts::kHangsAfter || *disk_timeout > std::chrono::hours(24))
    return fail(Errc::kInvalidArgument, "the parameter disk_timeout: '{}' is no time from 20s to 24h",
                parameter("disk_timeout"));
  for (const char* name : {"data_directory", "config_file", "bin_directory", "log_file"})
    if (!parameter(name, "/").starts_with('/'))
      return fail(Errc::kInvalidArgument, "the parameter {}: '{}' is not an absolute path", name,
                  parameter(name));
  for (const AgentParameter& each : described_parameters())
    if (const std::string name(each.text.name);
        parameter(name.c_str()).find_first_of("\t\r\n") != std::string::npos)
      return fail(Errc::kInvalidArgument, "the parameter {} has a tab or a line break", name);
  const auto tls = tls_parameters();
  if (!tls) return fail(tls.error());
  read.tls = *tls;
  const auto environment = given_variables();
  if (!environment) return fail(environment.error());
  read.environment = *environment;
  read.policy = {*named, *max_lag, *timeout, *disk_timeout};
  read.wal_limit = *wal_limit;
  return read;
}

std::string changeable_values() {
  std::string text;
  for (const AgentParameter& each : described_parameters())
    if (const std::string name(each.text.name); each.reloadable || name == "environment")
      text += fmt::format("{}={}\n", name, parameter(name.c_str()));
  return text;
}

void use_values(std::string_view text) {
  for (const std::string& line : split(text, "\n"))
    if (const std::size_t equals = line.find('='); equals != std::string::npos)
      ::setenv(("OCF_RESKEY_" + line.substr(0, equals)).c_str(), line.substr(equals + 1).c_str(), 1);
}

}  // namespace systole::agents::postgresql
