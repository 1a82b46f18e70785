#include "controller/health/host_reports.h"

#include <algorithm>
#include <ranges>
#include <utility>

namespace systole::controller::health {
namespace {

constexpr int kMostReported = 32;  // Even with the longest texts, the ring takes that.

// A member that can send a report has a membership and the CIB, whatever its last check has seen.
bool is_passing(const Finding& finding) {
  return finding.kind == "no-membership" || finding.kind == "not-synchronised";
}

void fill(ipc::HostFinding& out, const Finding& finding) {
  out.set_area(finding.area);
  out.set_kind(finding.kind);
  out.set_object(finding.object);
  out.set_text(finding.text);
  out.set_remedy(finding.remedy);
  out.set_wrong(finding.wrong);
  out.set_follows(finding.follows);
  out.set_of_cluster(finding.host.empty());
}

ipc::Response response_with(const ipc::HostReport& report) {
  ipc::Response response;
  for (const ipc::HostFinding& finding : report.findings())
    if (!finding.of_cluster()) *response.add_host_findings() = finding;
  return response;
}

}  // namespace

HostReports::HostReports(Ports ports, Logger log, Node& node, Check check)
    : ports_(ports), log_(std::move(log)), node_(node), check_(std::move(check)), timer_(*ports.timers) {
  node.on_view([this](const membership::View& view) { on_view(view); });
  node.on_shared([this](NodeId sender, ByteView message) {
    if (static_cast<Shared>(message[0]) == Shared::kHostReport) on_report(sender, message.subspan(1));
  });
  timer_.start(kShortestPause, [this] { check_regularly(); });
}

void HostReports::finish() {
  finished_ = true;
  timer_.cancel();
}

void HostReports::check_regularly() {
  if (!node_.cib().synced()) return timer_.start(kShortestPause, [this] { check_regularly(); });
  // Secrets and keys concern all members, so one looks at them for all. Corosync may not encrypt their sums.
  const bool secrets = node_.status().dc == node_.name() &&
                       node_.config().provider == membership::Provider::kRing &&
                       (!secrets_checked_ || ports_.clock->now() - *secrets_checked_ >=
                                                 (of_secrets_.empty() ? kSecretsPeriod : kPeriod));
  check({.host = true, .secrets = secrets}, [this](const Result<std::vector<Finding>>& findings) {
    if (!std::exchange(failing_, !findings) && !findings && !finished_)
      log_.warning("This host cannot be checked: {}", findings.error().message);
  });
}

void HostReports::check(Extras extras, Checked done) {
  timer_.cancel();
  check_(extras, [this, alive = alive_.watch(), extras,
                  done = std::move(done)](Result<std::vector<Finding>> findings) {
    if (!alive) return;
    if (findings) publish(*findings, extras.secrets);
    const Duration pause = wrong_since_ ? std::clamp<Duration>((ports_.clock->now() - *wrong_since_) / 4,
                                                               kShortestPause, kPauseWhileWrong)
                                        : kPeriod;
    if (!finished_) timer_.start(pause, [this] { check_regularly(); });
    done(std::move(findings));
  });
}

void HostReports::publish(std::vector<Finding> findings, bool with_secrets) {
  const Time now = ports_.clock->now();
  // If they are not renewed, another member looks at the secrets now.
  if (with_secrets || now - secrets_checked_.value_or(now) > 2 * kPeriod) of_secrets_.clear();
  if (with_secrets) secrets_checked_ = now;
  std::ranges::copy_if(findings, std::back_inserter(of_secrets_), &Finding::needs_root);
  std::erase_if(findings, [](const Finding& each) { return each.host.empty() || is_passing(each); });
  findings.append_range(of_secrets_);
  std::ranges::stable_partition(findings, &Finding::wrong);
  ipc::HostReport report;
  for (const Finding& each : findings | std::views::take(kMostReported)) fill(*report.add_findings(), each);
  report.set_lacks_two_node(!node_.quorum().two_node &&
                            std::ranges::contains(findings, "no-device-vote", &Finding::kind));
  const bool is_wrong = std::ranges::any_of(
      report.findings(), [](const auto& each) { return each.wrong() && !each.of_cluster(); });
  wrong_since_ = is_wrong ? std::optional(wrong_since_.value_or(now)) : std::nullopt;
  kept_.insert_or_assign(node_.self().node, Kept{node_.self().incarnation, std::move(report), now});
  send();
}

// One that cannot be sent is sent again in the next view.
void HostReports::send() {
  const auto own = kept_.find(node_.self().node);
  if (own == kept_.end() || finished_) return;
  own->second.report.set_age_ms(static_cast<std::uint64_t>(to_ms(ports_.clock->now() - own->second.made)));
  (void)share(node_, Shared::kHostReport, own->second.report.SerializeAsString());
}

void HostReports::on_view(const membership::View& view) {
  std::erase_if(kept_, [&](const auto& each) {
    return !std::ranges::contains(view.members, NodeLife{each.first, each.second.life});
  });
  ports_.timers->post([this, alive = alive_.watch()] {
    if (alive) send();
  });
}

void HostReports::on_report(NodeId sender, ByteView body) {
  const auto member = std::ranges::find(node_.view().members, sender, &NodeLife::node);
  ipc::HostReport report;
  if (sender == node_.self().node || member == node_.view().members.end() ||
      !report.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return;
  const Time made = ports_.clock->now() - Milliseconds(std::min<std::uint64_t>(report.age_ms(), UINT32_MAX));
  kept_.insert_or_assign(sender, Kept{member->incarnation, std::move(report), made});
}

void HostReports::answer(const Respond& respond) {
  const auto own = kept_.find(node_.self().node);
  if (own != kept_.end() && ports_.clock->now() < own->second.made + kFreshFor)
    return respond(response_with(own->second.report));
  waiting_.push_back(respond);
  if (waiting_.size() > 1) return;
  check({.host = true}, [this](const Result<std::vector<Finding>>& findings) {
    ipc::Response response;
    if (findings) {
      response = response_with(kept_.at(node_.self().node).report);
    } else {
      response.set_error(static_cast<int>(findings.error().code) + 1);
      response.set_message(findings.error().message);
    }
    for (const Respond& each : std::exchange(waiting_, {})) each(response);
  });
}

ipc::Response HostReports::shared() const {
  ipc::Response response;
  for (const auto& [id, kept] : kept_) {
    const membership::ConfiguredNode* node = node_.config().find(id);
    if (node == nullptr) continue;
    ipc::HostReport& report = *response.add_host_reports() = kept.report;
    report.set_node(node->name);
    report.set_age_ms(static_cast<std::uint64_t>(to_ms(ports_.clock->now() - kept.made)));
  }
  return response;
}

bool HostReports::lacks_two_node(NodeId member) const {
  const auto found = kept_.find(member);
  return found != kept_.end() && found->second.report.lacks_two_node();
}

}  // namespace systole::controller::health
