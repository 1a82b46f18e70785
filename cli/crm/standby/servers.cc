#include "cli/crm/standby/servers.h"

#include <map>

#include "base/text.h"

namespace systole::crm::standby {
namespace {

using ipc::exam::Server;
using Fields = std::map<std::string_view, std::string_view>;

constexpr Seconds kServerPatience{1};

Fields fields_of(std::string_view text, std::string_view separators = "\r\n", char assignment = ':') {
  Fields fields;
  for (std::string_view field : split<std::string_view>(text, separators)) {
    const std::string_view name = take_until(field, assignment);
    fields[name] = field;
  }
  return fields;
}

// The agent takes it from the last such line.
std::string redis_password(const std::string& file) {
  const std::string text = cli::read_file(file).value_or("");
  std::string password;
  for (const std::string_view line : split<std::string_view>(text, "\n"))
    if (const auto words = split(line); words.size() == 2 && words[0] == "requirepass") password = words[1];
  const bool is_quoted = password.size() > 1 && password.front() == '"' && password.back() == '"';
  return is_quoted ? password.substr(1, password.size() - 2) : password;
}

void set_broken(Server& server, std::string why) {
  server.set_state(Server::BROKEN);
  server.set_detail(std::move(why));
}

// The text of an error may quote the data, so only its number is told.
void read_mysql_replica(Fields fields, Server& server) {
  const auto stopped = [&](std::string_view what, const char* error) {
    const std::string_view number = fields[error];
    set_broken(server,
               fmt::format("{}{}", what,
                           leading_number<int>(number) == 0 ? "" : fmt::format(", after error {}", number)));
  };
  if (fields.empty()) return set_broken(server, "it has no source");
  if (fields["Slave_SQL_Running"] != "Yes") return stopped("its SQL thread has stopped", "Last_SQL_Errno");
  if (fields["Slave_IO_Running"] != "Yes")
    return stopped(fields["Slave_IO_Running"] == "No" ? "its I/O thread has stopped"
                                                      : "it is not connected to the primary",
                   "Last_IO_Errno");
  server.set_state(Server::REPLICATING);
  if (const auto lag = number_from<std::int64_t>(fields["Seconds_Behind_Master"]))
    server.set_lag_seconds(*lag);
}

void read_redis_replica(Fields fields, Server& server) {
  if (fields["role"] != "slave") return set_broken(server, "it has no source");
  if (fields["master_sync_in_progress"] == "1") return server.set_state(Server::SYNCING);
  if (fields["master_link_status"] != "up") return set_broken(server, "its link to the primary is down");
  server.set_state(Server::REPLICATING);
}

}  // namespace

std::optional<ServerKind> server_kind(std::string_view provider, std::string_view type) {
  if (provider != "heartbeat" || !is_one_of(type, "mariadb mysql redis")) return std::nullopt;
  return type == "redis" ? ServerKind::kRedis : ServerKind::kMysql;
}

Result<std::string> ask_server(const Paths& paths, ServerKind kind, const cli::AgentCall& call,
                               const Agent* agent) {
  const auto value = [&](const char* name) {
    const AgentParameter* known = agent != nullptr ? agent->parameter(name) : nullptr;
    return std::string(
        call.parameters.get(name, known != nullptr ? std::string_view(known->default_value) : ""));
  };
  const bool is_redis = kind == ServerKind::kRedis;
  const auto end = cli::run_isolated(
      {paths.tools + "/systole-check", is_redis ? "redis-replication" : "mysql-replication"},
      {"SOCKET=" + (is_redis ? value("rundir") + "/" + value("socket_name") : value("socket")),
       "LOGIN=" + value("replication_user"),
       "PASSWORD=" + (is_redis ? redis_password(value("config")) : value("replication_passwd"))},
      "", kServerPatience);
  if (!end && end.error().code == Errc::kTimeout)
    return fail(Errc::kTimeout, "the server did not answer within {} s", kServerPatience.count());
  if (!end) return fail(end.error());
  if (end->code != 0) return fail(Errc::kIo, "{}", trimmed(end->output));
  return end->output;
}

void read_primary(ServerKind kind, std::string_view answer, Server& server) {
  server.set_state(Server::PRIMARY);
  if (kind != ServerKind::kRedis) return;
  Fields fields = fields_of(answer);
  const auto written = leading_number<std::int64_t>(fields["master_repl_offset"]);
  for (const auto& [name, text] : fields) {
    Fields replica = fields_of(text, ",", '=');
    if (name.starts_with("slave") && !replica["ip"].empty())
      (*server.mutable_behind())[std::string(replica["ip"])] =
          std::max<std::int64_t>(0, written - leading_number<std::int64_t>(replica["offset"]));
  }
}

void read_replica(ServerKind kind, std::string_view answer, Server& server) {
  (kind == ServerKind::kRedis ? read_redis_replica : read_mysql_replica)(fields_of(answer), server);
}

}  // namespace systole::crm::standby
