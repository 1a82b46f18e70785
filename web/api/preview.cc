#include "web/api/preview.h"

#include <algorithm>
#include <set>
#include <sstream>
#include "admin/changes/patch.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "web/api/disruption/assessment.h"

namespace systole::web {
namespace {

constexpr int kConfirmAttempts = 10;

// What a preview was based on. The client keeps it, so the server needs no state between the two steps.
struct PreviewToken {
  std::string subject;        // The request, and the objects that it changes, as they were.
  std::string circumstances;  // The configuration's version and the membership.
  std::string effect;         // The steps of the transition that it causes.

  std::string shown = {};  // The digests of each Effect, between hyphens.

  std::string text() const { return fmt::format("{}.{}.{}.-{}", subject, circumstances, effect, shown); }

  static std::optional<PreviewToken> parse(std::string text) {
    std::ranges::replace(text, '.', ' ');
    std::istringstream parts(text);
    PreviewToken token;
    if (parts >> token.subject >> token.circumstances >> token.effect >> token.shown) return token;
    return std::nullopt;
  }
};

std::string single_spaced(std::string text) {
  const auto both_blank = [](char a, char b) { return a == ' ' && b == ' '; };
  text.erase(std::unique(text.begin(), text.end(), both_blank), text.end());
  return text;
}

std::string effect_of(const std::vector<crm::ForecastStep>& steps) {
  std::set<std::string> caused;
  for (const auto& [decision, is_caused, unfenceable] : steps)
    if (is_caused)
      caused.insert(fmt::format("{} {} {} {} {}", decision.action, decision.resource, decision.from,
                                decision.to, decision.blocked));
  return salted_digest(fmt::format("{}", fmt::join(caused, "\n")));
}

// Something that an action would do to a service or a node, as short digests.
struct Effect {
  std::string digest;
  bool disrupts = true;
  std::string resource = {}, loose_digest = {};  // Only for a step after which the resource runs.
};

std::vector<Effect> effects_of(const Trial& trial, const std::vector<crm::ForecastStep>& steps,
                               const Json& request) {
  constexpr std::size_t kDigits = 10;
  const auto digest = [](const std::string& text) { return salted_digest(text).substr(0, kDigits); };
  std::vector<Effect> effects;
  if (!trial.has_quorum()) effects.push_back({digest("no quorum")});
  if (!trial.predictable()) effects.push_back({digest("unknown")});
  for (const cli::Finding& harm : harms_of(trial.assessment()))
    effects.push_back({digest(fmt::format("harm {} {}", harm.kind_name(), harm.object))});
  for (const auto& [step, caused, unfenceable] : steps) {
    if (!caused) continue;
    const std::string id(cib::without_instance(step.resource));
    const bool is_asked_for = request.value("action", "") == "stop" && step.reason == "target-role";
    Effect& effect =
        effects.emplace_back(digest(fmt::format("{} {} {} {} {}", step.action, id, step.from,
                                                step.action == "Promote" ? step.to : "", step.blocked)),
                             !is_asked_for && !is_one_of(step.action, "Start Reload"));
    if (!is_one_of(step.action, "Start Recover Restart Move Migrate")) continue;
    effect.resource = id;
    effect.loose_digest = digest(fmt::format("{} {}", step.resource, step.blocked));
  }
  return effects;
}

// A service that keeps crashing is started, recovered or moved, depending on the moment. For one that has
// failed, the preview of one of those steps therefore covers the others.
bool has_new_disruption(const Trial& trial, const std::vector<Effect>& effects, const std::string& shown) {
  const std::set<std::string> failed = trial.failed_resources();
  return std::ranges::any_of(effects, [&](const Effect& effect) {
    return effect.disrupts && !shown.contains(effect.digest) &&
           !(failed.contains(effect.resource) && shown.contains(effect.loose_digest));
  });
}

Json transition_json(const std::vector<crm::ForecastStep>& steps) {
  Json list = Json::array();
  for (const auto& [decision, caused, unfenceable] : steps)
    list.push_back({{"action", decision.action},
                    {"resource", decision.resource},
                    {"from", decision.from},
                    {"to", decision.to},
                    {"text", single_spaced(decision.text)},
                    {"reason", decision.reason},
                    {"blocked", decision.blocked},
                    {"caused", caused},
                    {"unfenceable", unfenceable}});
  return list;
}

// kOld: the configuration has changed meanwhile, and nothing was done.
Result<Json> carry_out(const Actor& actor, Trial& trial, Tasks* background) {
  crm::Change& change = trial.change();
  Quota::Claim room;
  if (background != nullptr &&
      (change.order<crm::Fence>() != nullptr || change.order<crm::AfterStop>() != nullptr ||
       change.order<crm::Restart>() != nullptr)) {
    room = background->reserve(actor.identity.user);
    if (!room)
      return fail(Errc::kInvalidConfig,
                  "Too many actions are under way. Nothing was done; try again when one has ended");
  }
  if (change.copy.changed())
    if (const auto done = crm::commit_unmerged(actor.cluster, change.copy); !done) return fail(done.error());
  if (!room) {
    const auto sent = crm::send_orders(actor.cluster, change.orders);
    // Dismissing needs more rights than the change itself, which has been made.
    if (!sent && (!change.copy.changed() || change.order<crm::Dismiss>() == nullptr))
      return fail(sent.error());
    if (!sent)
      change.tell("The change is applied, but it is still listed as dropped: " + sent.error().message);
    if (const auto info = actor.cluster.info(); change.copy.changed() && info && !info->quorate)
      change.tell("This partition has no quorum. The change may be superseded when the cluster merges");
    return Json{{"command", trial.command()}, {"notes", trial.notes()}};
  }
  const auto work = [connect = actor.connect, who = actor.identity, orders = change.orders] {
    return crm::send_orders(*connect(who), orders);
  };
  return Json{{"command", trial.command()},
              {"notes", Json::array()},
              {"task", background->start(std::move(room), actor.identity.user, trial.command(), work)}};
}

// The body of an error. A restart cannot be overridden: a stop does the same.
Json refusal_json(Trial& trial, const cli::Finding& harm) {
  Json refusal = assessment_json(trial.assessment());
  refusal["override"] = nullptr;
  if (harm.kind == cli::Finding::Kind::kPowerOn)
    refusal["override"] = "ignore_power";
  else if (harm.kind == cli::Finding::Kind::kReplication)
    refusal["override"] = "may_lose_data";
  else if (trial.change().order<crm::Restart>() == nullptr)
    refusal["override"] = "may_stop";
  return {{"error",
           {{"code", "rejected"},
            {"message", harm.sentence()},
            {"details", Json::array()},
            {"refusal", refusal}}}};
}

// It was possible when it was previewed.
Error impossible_by_now(const std::string& reason) {
  return {Errc::kConflict, "The cluster has changed since the preview, and nothing was done: " + reason};
}

Result<void> still_as_previewed(const Trial& trial, const PreviewToken& token, const Json& request) {
  if (const auto& harm = trial.assessment().refusal) return fail(impossible_by_now(harm->sentence()));
  if (trial.subject() != token.subject)
    return fail(
        Errc::kConflict,
        "What this action applies to has changed since the preview. Nothing was done; preview it again");
  const auto steps = trial.steps();
  if (has_new_disruption(trial, effects_of(trial, steps, request), token.shown) ||
      (trial.circumstances() != token.circumstances && effect_of(steps) != token.effect))
    return fail(
        Errc::kConflict,
        "The cluster has changed since the preview, and this action would now cause a different transition. "
        "Nothing was done; preview it again");
  return {};
}

}  // namespace

Result<Json> preview(const Actor& actor, const Json& request) {
  auto trial = Trial::run(actor, request);
  if (!trial) return fail(trial.error());
  if (const auto& harm = trial->assessment().refusal) return refusal_json(*trial, *harm);
  const auto steps = trial->steps();
  PreviewToken token{trial->subject(), trial->circumstances(), effect_of(steps)};
  for (const Effect& effect : effects_of(*trial, steps, request))
    token.shown += fmt::format("{}-{}-", effect.digest, effect.loose_digest);
  // The note of a fencing is in the past tense.
  const bool fences = trial->change().order<crm::Fence>() != nullptr;
  Json answer{{"command", trial->command()},
              {"transition", transition_json(steps)},
              {"predicted", trial->predictable()},
              {"assumptions", trial->assumptions(steps)},
              {"unaffected", trial->unaffected()},
              {"difference", trial->difference()},
              {"warnings", trial->warnings(actor)},
              {"notes", fences ? crm::Words{} : trial->notes()},
              {"token", token.text()}};
  answer.update(assessment_json(trial->assessment()));
  return answer;
}

Result<Json> confirm(const Actor& actor, Json request, Tasks& tasks) {
  const auto token = PreviewToken::parse(Members(request).text("token"));
  if (!token)
    return fail(Errc::kInvalidArgument, "The member \"token\" must be that of the action's preview");
  const Json waits = request.value("wait", Json(true));
  if (!waits.is_boolean()) return fail(Errc::kInvalidArgument, "The member \"wait\" must be true or false");
  request.erase("token");
  request.erase("wait");
  for (int attempt = 0; attempt < kConfirmAttempts; ++attempt) {
    auto trial = Trial::run(actor, request);
    if (!trial && trial.error().code == Errc::kInvalidConfig)
      return fail(impossible_by_now(trial.error().message));
    if (!trial) return fail(trial.error());
    if (auto same = still_as_previewed(*trial, *token, request); !same) return fail(same.error());
    auto done = carry_out(actor, *trial, waits.get<bool>() ? nullptr : &tasks);
    if (done) return done;
    if (done.error().code != Errc::kOld) return fail(trial->refusal(done.error()));
  }
  return fail(Errc::kConflict,
              "The configuration changed during each of {} attempts. Nothing was done; try again",
              kConfirmAttempts);
}

}  // namespace systole::web
