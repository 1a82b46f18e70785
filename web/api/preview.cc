#include "web/api/preview.h"

#include <algorithm>
#include <sstream>

#include "admin/changes/difference.h"
#include "admin/changes/forecast.h"
#include "admin/changes/patch.h"
#include "ipc/peer.h"
#include "pengine/analysis/fencing_paths.h"
#include "web/api/actions.h"
#include "web/api/lost_access.h"
#include "web/api/mask.h"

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

// Each on one line.
std::vector<std::string> note_lines(const crm::Change& change, crm::Note::Severity severity) {
  using enum crm::Note::Severity;
  std::vector<std::string> lines;
  for (const crm::Note& note : severity == kInfo ? change.notes : crm::abridged(change.notes)) {
    if (std::min(note.severity, kError) != severity) continue;
    const std::string origin = severity == kError ? change.copy.origin_of(note) : "";
    std::ranges::replace(lines.emplace_back(origin.empty() ? note.text : origin + ": " + note.text), '\n',
                         ' ');
  }
  return lines;
}

// One action, tried on a copy of the cluster's CIB.
class Trial {
 public:
  static Result<std::unique_ptr<Trial>> run(cli::Context context, cli::Session& cluster,
                                            const std::string& user, const Json& request) {
    auto live = cluster.document();
    if (!live) return fail(live.error());
    auto info = cluster.info();
    if (!info) return fail(info.error());
    auto action = read_action(request, *live);
    if (!action && action.error().code == Errc::kInvalidArgument) return fail(action.error());
    if (info->read_only)
      return fail(Errc::kDenied, "Permission denied: user {} may not change any part of the CIB", user);
    Mask mask(*live);
    if (!action) return fail(Error{action.error().code, mask.text(action.error().message)});

    crm::Workspace workspace(context, &cluster);
    auto change = crm::prepare(workspace, std::move(*live), action->operation);
    if (!change) return fail(Error{Errc::kInvalidConfig, mask.text(change.error().message)});
    const crm::WorkingCopy& copy = change->copy;
    (void)mask.masked(copy.mine);
    if (!crm::refuses(change->notes) && copy.changed())
      crm::append(change->notes, crm::review(workspace, copy.base, copy.mine, action->scrutiny));
    if (crm::refuses(change->notes))
      return fail(Error{Errc::kInvalidConfig,
                        mask.text(crm::join(note_lines(*change, crm::Note::Severity::kError), "\n"))});

    auto trial =
        std::make_unique<Trial>(std::move(*change), std::move(*info), context.now(), std::move(mask));
    trial->request_ = json_line(request);
    trial->difference = masked_difference(trial->change.copy.base, trial->after);
    trial->command = action->command(trial->change.copy.base, trial->difference);
    return trial;
  }

  Trial(crm::Change prepared, cli::ClusterInfo cluster, WallTime now, Mask mask)
      : change(std::move(prepared)),
        info(std::move(cluster)),
        after(crm::expected_cib(change, info, now)),
        now_(now),
        mask_(std::move(mask)) {}

  bool predictable() const { return crm::has_status(after) && !info.partial_view; }
  std::string fence_target() const {
    const auto* fence = change.orders.empty() ? nullptr : std::get_if<crm::Fence>(&change.orders.front());
    return fence == nullptr ? "" : fence->node;
  }

  std::vector<std::string> fencing_warnings() const {
    const std::string target = fence_target();
    std::vector<std::string> warnings;
    if (target.empty()) return warnings;
    if (info.quorate && !after.root().attribute("have-quorum").as_bool())
      warnings.push_back(fmt::format("Without {} the cluster loses quorum", target));
    if (target == info.local_node)
      warnings.push_back(
          fmt::format("This console runs on {}, so the connection to it will be lost", target));
    const auto obstacles = pengine::FencingPaths(change.copy.base, local_time(now_))
                               .obstacles(target, pengine::living_nodes(change.copy.base));
    if (obstacles && predictable())
      warnings.push_back(fmt::format("No fencing device is known to be able to fence {}: {}", target,
                                     cib::fencing::cause_text(*obstacles)));
    return warnings;
  }

  Error masked(const Error& error) { return {error.code, mask_.text(error.message)}; }
  std::vector<std::string> masked(std::vector<std::string> messages) {
    for (std::string& message : messages) message = mask_.text(std::move(message));
    return messages;
  }

  // The scheduler plans no fencing if fencing is disabled or quorum is lost, but the node is fenced all the
  // same.
  std::vector<crm::ForecastStep> steps() const {
    std::vector<crm::ForecastStep> list;
    if (predictable()) list = crm::forecast(change.copy.base, after, now_);
    const std::string& target = fence_target();
    if (target.empty()) return list;
    std::erase_if(list, [&](const crm::ForecastStep& step) {
      return step.decision.action == "Fence" && step.decision.from == target;
    });
    list.insert(list.begin(), {{.action = "Fence", .text = "Fence (reboot) " + target, .from = target}});
    return list;
  }

  std::string subject() const {
    std::string text = request_;
    for (const crm::ObjectChange& each : crm::object_changes(change.copy.base, after))
      text += fmt::format("\n{}\n{}", each.object, each.before);
    // A node that has restarted or rejoined since is not the one that the user chose to fence.
    if (const auto* node = info.find(fence_target()))
      text += fmt::format("\n{} {}", node->member, node->incarnation);
    return salted_digest(text);
  }

  std::string circumstances() const {
    const cib::Version version = change.copy.base.version();
    return salted_digest(
        fmt::format("{}.{} {} {}", version.admin_epoch, version.epoch, info.ring_sequence, info.quorate));
  }

  crm::Change change;
  cli::ClusterInfo info;
  cib::Document after;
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
  std::vector<std::string> warnings = trial.fencing_warnings();
  for (std::string& line : trial.masked(note_lines(trial.change, crm::Note::Severity::kWarning)))
    warnings.push_back(std::move(line));
  if (auto loss = lost_access(trial.change.copy.base, trial.after, {user, ipc::groups_of(user)}))
    warnings.insert(warnings.begin(), std::move(*loss));
  if (!trial.info.quorate && !trial.difference.empty())
    warnings.emplace_back(
        "This partition has no quorum. The change may be superseded when the cluster merges");
  if (!crm::has_status(trial.change.copy.base))
    warnings.emplace_back("Your ACLs hide the status section, so the transition cannot be shown");
  else if (!trial.predictable())
    warnings.emplace_back(crm::kCannotPredict);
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
  const auto tried = Trial::run(context, cluster, user, request);
  if (!tried) return fail(tried.error());
  Trial& trial = **tried;
  if (const crm::WorkingCopy& copy = trial.change.copy; copy.changed())
    if (auto allowed = crm::would_accept(cluster, copy.base, copy.mine); !allowed)
      return fail(as_refusal(trial.masked(allowed.error())));
  const auto steps = trial.steps();
  // The note of a fencing is in the past tense.
  const bool fences = !trial.fence_target().empty();
  return Json{
      {"command", trial.command},
      {"transition", transition_json(steps)},
      {"predicted", trial.predictable()},
      {"difference", trial.difference},
      {"warnings", preview_warnings(trial, user)},
      {"notes", fences ? crm::Words{} : trial.masked(note_lines(trial.change, crm::Note::Severity::kInfo))},
      {"token", PreviewToken{trial.subject(), trial.circumstances(), effect_of(steps)}.text()}};
}

Result<Json> confirm(const cli::Context& context, cli::Session& cluster, const std::string& user,
                     Json request) {
  const auto token = PreviewToken::parse(Members(request).text("token"));
  if (!token)
    return fail(Errc::kInvalidArgument, "The member \"token\" must be that of the action's preview");
  request.erase("token");
  for (int attempt = 0; attempt < kConfirmAttempts; ++attempt) {
    const auto tried = Trial::run(context, cluster, user, request);
    // It was possible when it was previewed.
    if (!tried && tried.error().code == Errc::kInvalidConfig)
      return fail(Errc::kConflict, "The cluster has changed since the preview, and nothing was done: {}",
                  tried.error().message);
    if (!tried) return fail(tried.error());
    Trial& trial = **tried;
    if (auto same = still_as_previewed(trial, *token); !same) return fail(same.error());
    auto done =
        trial.change.copy.changed() ? crm::commit_unmerged(cluster, trial.change.copy) : Result<void>();
    if (done) done = crm::send_orders(cluster, trial.change.orders);
    if (done)
      return Json{{"command", trial.command},
                  {"notes", trial.masked(note_lines(trial.change, crm::Note::Severity::kInfo))}};
    if (done.error().code != Errc::kOld) return fail(as_refusal(trial.masked(done.error())));
  }
  return fail(Errc::kConflict,
              "The configuration changed during each of {} attempts. Nothing was done; try again",
              kConfirmAttempts);
}

}  // namespace systole::web
