#include "admin/findings/host/missing_secrets.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "admin/findings/host/copy_command.h"
#include "admin/session/secret_transport.h"
#include "base/shell_quoted.h"
#include "cib/document/values.h"
#include "cib/reading/used_secrets.h"
#include "ipc/systole.pb.h"
#include "lrmd/secrets/secret.h"
#include "pengine/config/basics.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

constexpr Seconds kSecretCheckTime{8};

using cib::UsedSecret;

Result<ipc::Response> check_on_members(Session& session, const UsedSecret& secret) {
  ipc::Request request;
  request.mutable_secret()->set_kind(ipc::SecretRequest::CHECK);
  request.mutable_secret()->set_resource(secret.resource);
  request.mutable_secret()->set_parameter(secret.parameter);
  return session.ask_daemon(request, kSecretCheckTime);
}

// A ban by a rule may end at any time, so it does not count.
bool is_banned_for_good(const cib::Document& document, const std::string& resource, const std::string& node) {
  return !document.section("constraints")
              .find_child([&](pugi::xml_node location) {
                return std::string_view(location.name()) == "rsc_location" &&
                       resource == location.attribute("rsc").value() &&
                       node == location.attribute("node").value() &&
                       cib::parse_score(location.attribute("score").value()) <= -pengine::kInfinity;
              })
              .empty();
}

// `all.items()` names the members whose value differs. Nobody knows then which value is the stale one.
std::string secret_remedy(Session& session, const UsedSecret& secret, const std::string& node,
                          const ipc::Response& all) {
  const std::string set =
      fmt::format("crm resource secret {} set {}", secret.resource, shell_quoted(secret.parameter));
  const auto transport = check_secret_transport(session);
  if (!transport && transport.error().code == Errc::kDenied)
    return fmt::format(
        "Corosync does not encrypt, so run on a node with the right value: {}",
        copy_command(fmt::format("{}/{}", lrmd::secrets_directory(paths_from_environment()), secret.resource),
                     node));
  if (!all.items().empty()) return "the members' values differ, so store the right one again: " + set;
  const auto holder = std::ranges::find(all.answers(), ipc::NodeAnswer::DONE, &ipc::NodeAnswer::state);
  if (holder == all.answers().end()) return "no member that answered has it: " + set;
  return fmt::format("run on a node with the right value ({} has one): cibsecret sync", holder->node());
}

Finding lacking_secret(Session& session, const cib::Document& document, const UsedSecret& secret,
                       const ipc::NodeAnswer& answer, const ipc::Response& all) {
  const bool banned = is_banned_for_good(document, secret.resource, answer.node());
  return {banned ? Finding::Grade::kNote : Finding::Grade::kWrong,
          "secrets",
          printable(fmt::format("{} cannot rely on secret {} of {}{}: {}", answer.node(), secret.parameter,
                                secret.fences ? "fencing device " : "", secret.resource, answer.message())),
          printable(secret_remedy(session, secret, answer.node(), all)),
          Finding::Kind::kMissingSecret,
          secret.resource};
}

Finding unchecked_secrets(const std::string& why) {
  return {Finding::Grade::kNote, "secrets", "they were not checked everywhere: " + printable(why),
          "run this as root while all members answer"};
}

}  // namespace

std::vector<Finding> secret_findings(Session& session, const cib::Document& document) {
  const std::vector<UsedSecret> secrets = cib::used_secrets(document, lrmd::kSecretReference);
  std::vector<Finding> findings;
  std::set<std::string> silent;
  for (const UsedSecret& secret : secrets) {
    // Each question waits for a silent member again. Only a fencing device is worth that.
    if (!silent.empty() && !secret.fences) continue;
    const auto response = check_on_members(session, secret);
    if (!response) {
      findings.push_back(unchecked_secrets(response.error().message));
      return findings;
    }
    for (const ipc::NodeAnswer& answer : response->answers()) {
      if (answer.timed_out()) {
        if (silent.insert(answer.node()).second)
          findings.push_back(unchecked_secrets(fmt::format("{}: {}", answer.node(), answer.message())));
      } else if (answer.state() == ipc::NodeAnswer::FAILED) {
        findings.push_back(lacking_secret(session, document, secret, answer, *response));
      }
    }
  }
  if (!findings.empty() || secrets.empty()) return findings;
  if (const auto transport = check_secret_transport(session);
      !transport && transport.error().code == Errc::kDenied)
    findings.push_back(
        {Finding::Grade::kNote, "secrets",
         "they are intact on all members, but were not compared, because Corosync does not encrypt",
         "set totem.crypto_cipher in corosync.conf"});
  else
    findings.push_back({Finding::Grade::kGood, "secrets", "they are intact and the same on all members", ""});
  return findings;
}

}  // namespace systole::cli
