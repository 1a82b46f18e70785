#include "cli/findings/missing_secrets.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "cib/document/configuration_index.h"
#include "cli/session/output.h"
#include "ipc/systole.pb.h"
#include "lrmd/secrets/secret.h"

namespace systole::cli {
namespace {

// Longer than the wait by which a member with an old daemon is recognised.
constexpr Seconds kSecretCheckTime{8};

struct UsedSecret {
  std::string resource, parameter;
  bool fences = false;
};

std::vector<UsedSecret> used_secrets(const cib::Document& document) {
  std::vector<UsedSecret> secrets;
  cib::ConfigurationIndex index(document.root().child("configuration"));
  for (const pugi::xml_node resource : index.resources()) {
    if (std::string_view(resource.name()) != "primitive") continue;
    std::set<std::string_view> seen;
    for (const pugi::xml_node owner : {resource, index.template_of(resource)}) {
      for (const cib::ConfigurationIndex::Pair& pair : index.pairs(owner, "instance_attributes")) {
        if (!seen.insert(pair.name).second || pair.value != lrmd::kSecretReference) continue;
        secrets.push_back({resource.attribute("id").value(), std::string(pair.name),
                           index.agent_part(resource, "class") == "stonith"});
      }
    }
  }
  return secrets;
}

Result<ipc::Response> check_on_members(Session& session, const UsedSecret& secret) {
  ipc::Request request;
  request.mutable_secret()->set_kind(ipc::SecretRequest::CHECK);
  request.mutable_secret()->set_resource(secret.resource);
  request.mutable_secret()->set_parameter(secret.parameter);
  auto response = session.ask_daemon(request, kSecretCheckTime);
  if (!response) return response;
  for (const ipc::NodeAnswer& answer : response->answers()) {
    if (answer.state() == ipc::NodeAnswer::OLD_DAEMON || answer.timed_out())
      return fail(Errc::kUnavailable, "{}: {}", answer.node(), answer.message());
  }
  return response;
}

Finding lacking_secret(const UsedSecret& secret, const ipc::NodeAnswer& answer, const ipc::Response& all) {
  const auto holder = std::ranges::find(all.answers(), ipc::NodeAnswer::DONE, &ipc::NodeAnswer::state);
  return {secret.fences ? Finding::Grade::kWrong : Finding::Grade::kNote, "secrets",
          printable(fmt::format("{} cannot rely on secret {} of {}{}: {}", answer.node(), secret.parameter,
                                secret.fences ? "fencing device " : "", secret.resource, answer.message())),
          printable(holder != all.answers().end()
                        ? fmt::format("run on a node with the right value ({} has one): cibsecret sync",
                                      holder->node())
                        : fmt::format("no member has it: crm resource secret {} set {}", secret.resource,
                                      secret.parameter))};
}

}  // namespace

std::vector<Finding> secret_findings(Session& session, const cib::Document& document) {
  const std::vector<UsedSecret> secrets = used_secrets(document);
  std::vector<Finding> findings;
  for (const UsedSecret& secret : secrets) {
    const auto response = check_on_members(session, secret);
    if (!response) {
      findings.push_back({Finding::Grade::kNote, "secrets",
                          "they were not checked: " + printable(response.error().message),
                          "run this as root while all members answer"});
      return findings;
    }
    for (const ipc::NodeAnswer& answer : response->answers())
      if (answer.state() == ipc::NodeAnswer::FAILED)
        findings.push_back(lacking_secret(secret, answer, *response));
  }
  if (findings.empty() && !secrets.empty())
    findings.push_back({Finding::Grade::kGood, "secrets", "they are intact and the same on all members", ""});
  return findings;
}

}  // namespace systole::cli
