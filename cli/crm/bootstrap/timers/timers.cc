#include "cli/crm/bootstrap/timers/timers.h"

#include "cli/crm/bootstrap/timers/platform.h"
#include "cli/crm/support/patience.h"

namespace systole::crm::bootstrap {
namespace {

std::string survived_pause(const ConfFile& conf) {
  return patience_text(conf.over_corosync() ? corosync_patience(conf.text(), conf.config())
                                            : ring_patience(conf.config()));
}

}  // namespace

Result<TokenChoice> choose_token(Operation& op, const std::vector<Machine*>& machines,
                                 std::optional<Milliseconds> given) {
  if (given) return TokenChoice{given, "--token was given"};
  TokenChoice choice{std::nullopt, "no cloud platform was recognized"};
  for (Machine* machine : machines) {
    const auto found = find_platform(op, *machine);
    if (!found) return fail(found.error());
    const std::optional<Platform>& platform = *found;
    if (platform && platform->token > choice.token) choice = {platform->token, platform->evidence};
  }
  return choice;
}

void explain_token(Operation& op, const TokenChoice& choice, const ConfFile& conf) {
  op.info(fmt::format("Using {}, because {}",
                      choice.token ? fmt::format("token: {}", choice.token->count()) : "the default token",
                      choice.reason));
  op.info(fmt::format(
      "A node survives a pause of {}{}, and a node that hangs is recovered only after that time. To change "
      "it, give init --token MS, or later set totem.token in corosync.conf on all nodes and run: crm cluster "
      "reload",
      survived_pause(conf), conf.over_corosync() ? " (longer with more than two nodes)" : ""));
}

Result<void> warn_of_short_token(Operation& op, Machine& machine, const ConfFile& conf) {
  const auto found = find_platform(op, machine);
  if (!found) return fail(found.error());
  const std::optional<Platform>& platform = *found;
  if (platform && platform->token > conf.config().totem.token)
    op.warn(fmt::format(
        "{}. Clusters there usually have token: {}, but this one keeps its shorter token, and a node "
        "survives a pause of only {}. To change that, set totem.token in corosync.conf on all nodes and run: "
        "crm cluster reload",
        platform->evidence, platform->token.count(), survived_pause(conf)));
  return {};
}

}  // namespace systole::crm::bootstrap
