// Who made a change. The journal and the local API hold it as "alice as root@n1 via crm undo 0.12.0" or
// "root@n1 via crm_attribute agent=pgsql", and only this file knows that form. Pure.
#pragma once

#include <string>
#include <string_view>

namespace systole::cib {

// An agent is named by the id of its resource, or by one of these.
inline constexpr const char *kAlertAgent = "(alert)", *kDrbdHandler = "(drbd)", *kUnknownAgent = "(unknown)";
inline bool names_resource(std::string_view agent) { return !agent.empty() && !agent.starts_with('('); }
std::string agent_text(std::string_view agent);  // "the agent of pgsql"

// What a client appends to its name when it updates the record of agents' state.
inline constexpr const char* kRecordRemark = "agent-record";

struct Author {
  std::string user, node, client;
  std::string undoes;  // The version that the change takes back.
  std::string agent;   // Empty: a person, the cluster, or a tool that does not say.
  std::string login;   // Who has logged in, if that is known and is not `user`.

  static Author parse(std::string_view text);
  std::string text() const;
  bool is_cluster() const {
    return (user == "hacluster" && client.starts_with("crmd")) || client.ends_with(kRecordRemark);
  }
};

// The user of a change: "alice as root", or the account alone.
std::string with_login(const std::string& user, const std::string& login);
// `remark` with the value of SUDO_USER, for a daemon that cannot tell the login. That daemon takes it out of
// the client's name again. It stands first, because earlier daemons leave it in, and read the name's end.
std::string with_sudo_remark(const std::string& remark, std::string_view user);
std::string take_sudo_remark(std::string& client);

// What a client appends to its name for a change that takes `version` back.
std::string undo_remark(std::string_view version);
// `remark`, which may be empty, for a change that an agent makes.
std::string with_agent_remark(std::string remark, std::string_view agent);

}  // namespace systole::cib
