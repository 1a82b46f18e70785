#include "web/api/preview.h"

#include <algorithm>
#include <sstream>

#include "admin/changes/difference.h"
#include "admin/changes/forecast.h"
#include "ipc/peer.h"
#include "web/api/actions.h"
#include "web/api/lost_access.h"
#include "web/api/mask.h"
#include "web/api/rehearsal.h"

namespace systole::web {
namespace {

constexpr int kConfirmAttempts = 10;

// What a preview was based on. The client keeps it, so the server needs no state between the two steps.
struct PreviewToken {
  std::string subject;        // The request, and the objects that it changes, as they were.
  std::string circumstances;  // The configuration's version and the membership.
  std::string effect;         // The steps of the transition that it causes.

  std::string text() const { return fmt::format("{}.{}.{}", subject, circumstances, effect); }

  static std::optional<PreviewToken> parse(std::string text) {
    std::ranges::replace(text, '.', ' ');
    std::istringstream parts(text);
    PreviewToken token;
    if (parts >> token.subject >> token.circumstances >> token.effect) return token;
    return std::nullopt;
  }
};

std::string single_spaced(std::string text) {
  const auto both_blank = [](char a, char b) { return a == ' ' && b == ' '; };
  text.erase(std::unique(text.begin(), text.end(), both_blank), text.end());
  return text;
}

// One action, tried on a copy of the cluster's CIB.
class Trial {
 public:
  static Result<std::unique_ptr<Trial>> run(const cli::Context& context, cli::Session& cluster,
                                            const Json& request) {
    auto live = cluster.document();
    if (!live) return fail(live.error());
    auto info = cluster.info();
    if (!info) return fail(info.error());
    auto action = read_action(request, *live);
    if (!action && action.error().code == Errc::kInvalidArgument) return fail(action.error());
    if (auto allowed = may_change_anything(cluster); !allowed) return fail(allowed.error());
    auto trial = std::make_unique<Trial>(context, cluster, std::move(*live), std::move(*info));
    const auto done = action.and_then([&](const Action& each) { return trial->rehearsal.run(each.run); });
    if (!done) return fail(trial->masked(done.error()));
    (void)trial->mask_.masked(trial->rehearsal.after());
    trial->request_ = json_line(request);
    trial->difference = masked_difference(trial->rehearsal.before(), trial->rehearsal.after());
    trial->command = action->command(trial->rehearsal.before(), trial->difference);
    return trial;
  }

  Trial(const cli::Context& context, cli::Session& cluster, cib::Document live, cli::ClusterInfo info)
      : rehearsal(context, cluster, std::move(live), std::move(info)),
        now_(context.now()),
        mask_(rehearsal.before()) {}

  Error masked(const Error& error) { return {error.code, mask_.text(error.message)}; }
  std::vector<std::string> masked(std::vector<std::string> messages) {
    for (std::string& message : messages) message = mask_.text(std::move(message));
    return messages;
  }

  // The scheduler plans no fencing if fencing is disabled or quorum is lost, but the node is fenced all the
  // same.
  std::vector<crm::ForecastStep> steps() const {
    std::vector<crm::ForecastStep> list;
    if (crm::has_status(rehearsal.after())) list = crm::forecast(rehearsal.before(), rehearsal.after(), now_);
    const std::string& target = rehearsal.fence_target();
    if (target.empty()) return list;
    std::erase_if(list, [&](const crm::ForecastStep& step) {
      return step.decision.action == "Fence" && step.decision.from == target;
    });
    list.insert(list.begin(), {{.action = "Fence", .text = "Fence (reboot) " + target, .from = target}});
    return list;
  }

  std::string subject() const {
    std::string text = request_;
    for (const crm::ObjectChange& change : crm::object_changes(rehearsal.before(), rehearsal.after()))
      text += fmt::format("\n{}\n{}", change.object, change.before);
    // A node that has restarted or rejoined since is not the one that the user chose to fence.
    if (const auto* node = rehearsal.info().find(rehearsal.fence_target()))
      text += fmt::format("\n{} {}", node->member, node->incarnation);
    return salted_digest(text);
  }

  std::string circumstances() const {
    const cib::Version version = rehearsal.before().version();
    return salted_digest(fmt::format("{}.{} {} {}", version.admin_epoch, version.epoch,
                                     rehearsal.info().ring_sequence, rehearsal.info().quorate));
  }

  Rehearsal rehearsal;
  Json difference;
  std::string command;

 private:
  WallTime now_;
  Mask mask_;
  std::string request_;
};

std::string effect_of(const std::vector<crm::ForecastStep>& steps) {
  std::set<std::string> caused;
  for (const auto& [decision, is_caused] : steps)
    if (is_caused)
      caused.insert(fmt::format("{} {} {} {} {}", decision.action, decision.resource, decision.from,
                                decision.to, decision.blocked));
  return salted_digest(fmt::format("{}", fmt::join(caused, "\n")));
}

Json transition_json(const std::vector<crm::ForecastStep>& steps) {
  Json list = Json::array();
  for (const auto& [decision, caused] : steps)
    list.push_back({{"action", decision.action},
                    {"resource", decision.resource},
                    {"from", decision.from},
                    {"to", decision.to},
                    {"text", single_spaced(decision.text)},
                    {"reason", decision.reason},
                    {"blocked", decision.blocked},
                    {"caused", caused}});
  return list;
}

std::vector<std::string> preview_warnings(Trial& trial, const std::string& user) {
  std::vector<std::string> warnings = trial.masked(trial.rehearsal.warnings());
  if (auto loss =
          lost_access(trial.rehearsal.before(), trial.rehearsal.after(), {user, ipc::groups_of(user)}))
    warnings.insert(warnings.begin(), std::move(*loss));
  if (!trial.rehearsal.info().quorate && !trial.difference.empty())
    warnings.emplace_back(
        "This partition has no quorum. The change may be superseded when the cluster merges");
  if (!crm::has_status(trial.rehearsal.before()))
    warnings.emplace_back("Your ACLs hide the status section, so the transition cannot be shown");
  return warnings;
}

Result<void> still_as_previewed(const Trial& trial, const PreviewToken& token) {
  if (trial.subject() != token.subject)
    return fail(
        Errc::kConflict,
        "What this action applies to has changed since the preview. Nothing was done; preview it again");
  if (trial.circumstances() != token.circumstances && effect_of(trial.steps()) != token.effect)
    return fail(
        Errc::kConflict,
        "The cluster has changed since the preview, and this action would now cause a different transition. "
        "Nothing was done; preview it again");
  return {};
}

// What the cluster objects to in a well-formed request is a refusal of the action.
Error as_refusal(Error error) {
  for (const Errc passed : {Errc::kDenied, Errc::kUnavailable, Errc::kTimeout})
    if (error.code == passed) return error;
  return {Errc::kInvalidConfig, std::move(error.message)};
}

}  // namespace

Result<Json> preview(const cli::Context& context, cli::Session& cluster, const std::string& user,
                     const Json& request) {
  const auto tried = Trial::run(context, cluster, request);
  if (!tried) return fail(tried.error());
  Trial& trial = **tried;
  if (auto allowed = trial.rehearsal.check(); !allowed)
    return fail(as_refusal(trial.masked(allowed.error())));
  const auto steps = trial.steps();
  // The shell reports a fencing in the past tense.
  const bool fences = !trial.rehearsal.fence_target().empty();
  return Json{{"command", trial.command},
              {"transition", transition_json(steps)},
              {"difference", trial.difference},
              {"warnings", preview_warnings(trial, user)},
              {"notes", fences ? crm::Words{} : trial.masked(trial.rehearsal.notes())},
              {"token", PreviewToken{trial.subject(), trial.circumstances(), effect_of(steps)}.text()}};
}

Result<Json> confirm(const cli::Context& context, cli::Session& cluster, Json request) {
  const auto token = PreviewToken::parse(Members(request).text("token"));
  if (!token)
    return fail(Errc::kInvalidArgument, "The member \"token\" must be that of the action's preview");
  request.erase("token");
  for (int attempt = 0; attempt < kConfirmAttempts; ++attempt) {
    const auto tried = Trial::run(context, cluster, request);
    // It was possible when it was previewed.
    if (!tried && tried.error().code == Errc::kInvalidConfig)
      return fail(Errc::kConflict, "The cluster has changed since the preview, and nothing was done: {}",
                  tried.error().message);
    if (!tried) return fail(tried.error());
    Trial& trial = **tried;
    if (auto same = still_as_previewed(trial, *token); !same) return fail(same.error());
    const auto done = trial.rehearsal.perform();
    if (done) return Json{{"command", trial.command}, {"notes", trial.masked(trial.rehearsal.notes())}};
    if (done.error().code != Errc::kOld) return fail(as_refusal(trial.masked(done.error())));
  }
  return fail(Errc::kConflict,
              "The configuration changed during each of {} attempts. Nothing was done; try again",
              kConfirmAttempts);
}

// The daemon checks for a write permission before it looks at a change. This one has a version that no CIB
// may have, so it is turned away next, without the cost of trying it on a copy.
Result<void> may_change_anything(cli::Session& cluster) {
  const auto answer =
      cluster.cib({.kind = cib::Op::Kind::kModify, .xml = R"(<cib epoch="99999999999"/>)"}, true);
  if (!answer && answer.error().code == Errc::kDenied) return fail(answer.error());
  return {};
}

}  // namespace systole::web
