#include "agents/postgresql/cluster_link.h"

#include <algorithm>

#include "agents/postgresql/child.h"
#include "base/os/run_program.h"
#include "base/paths.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/rules/properties.h"
#include "ipc/systole.pb.h"
#include "pengine/analysis/left_alone.h"
#include "pengine/analysis/replication_status.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kCallLimit{10};
constexpr std::size_t kLargeCib = 64 << 10;

std::string wal_link_attribute(const std::string& resource) { return resource + "-wal-link"; }  // Private.

ipc::Request status_request() {
  ipc::Request request;
  request.mutable_status();
  return request;
}

std::string transient_value(const cib::Document& document, const std::string& node, const std::string& name) {
  const auto is_it = [&](pugi::xml_node pair) { return name == pair.attribute("name").value(); };
  return cib::node_state(document, node)
      .child("transient_attributes")
      .find_node(is_it)
      .attribute("value")
      .value();
}

void read_quorum(const ipc::Status& status, std::string_view no_quorum_policy, ClusterFacts& facts) {
  std::uint64_t all = 0, here = 0;
  for (const ipc::Status::Member& node : status.nodes()) {
    all += node.votes();
    here += node.member() ? node.votes() : 0;
  }
  // Over Corosync, a node votes without a daemon, and so without the CIB.
  facts.by_majority = !status.two_node() && status.device_votes() == 0 && !status.last_man_standing() &&
                      !status.auto_tie_breaker() && !status.allow_downscale() && !status.has_engine() &&
                      status.expected_votes() >= all && no_quorum_policy != "ignore";
  facts.has_majority = facts.by_majority && status.quorate() && 2 * here > all;
}

pengine::Votes votes_in(const ipc::Status& status) {
  pengine::Votes votes{.expected = static_cast<int>(status.expected_votes()),
                       .two_node = status.two_node(),
                       .assumed = false,
                       .device = status.device_casts() ? static_cast<int>(status.device_votes()) : 0,
                       .tie_breaker = status.auto_tie_breaker()};
  for (const ipc::Status::Member& node : status.nodes())
    votes.of_node[node.name()] = static_cast<int>(node.votes());
  votes.without_majority = status.has_engine() || status.last_man_standing() || status.allow_downscale();
  return votes;
}

}  // namespace

std::string score_value(int score) { return score == Decision::kNever ? "-INFINITY" : std::to_string(score); }

std::size_t ClusterView::copies() const {
  const auto has_one = [](const auto& peer) {
    return peer.second.report && !peer.second.report->directory.empty();
  };
  return static_cast<std::size_t>(
      std::max<std::ptrdiff_t>(2, 1 + std::ranges::count_if(facts.peers, has_one)));
}

Result<ipc::Response> ClusterLink::call(ipc::Request request) {
  if (!client_) {
    const AsRoot root;
    auto connected = ipc::Client::connect(paths_from_environment().socket(), "PostgreSQL");
    if (!connected) return fail(connected.error());
    client_ = std::move(*connected);
    subscribed_ = false;
  }
  request.set_timeout_ms(static_cast<std::uint32_t>(to_ms(kCallLimit)));
  auto answer = client_->call(std::move(request));
  if (!answer && (answer.error().code == Errc::kUnavailable || answer.error().code == Errc::kTimeout))
    client_.reset();
  return answer;
}

bool ClusterLink::wait_for_change(Duration limit) {
  const Time deadline = clock_now() + limit;
  pause_for(std::min(deadline, client_ ? rest_until_ : deadline) - clock_now());
  if (!client_ || clock_now() < rest_until_) return false;
  auto event = client_->next_event(std::max<Duration>(deadline - clock_now(), Milliseconds(1)));
  const bool changed = event.has_value();
  while (event) event = client_->next_event(Milliseconds(1));
  if (event.error().code != Errc::kTimeout) client_.reset();
  if (changed) document_.reset();
  return changed;
}

Result<ClusterView> ClusterLink::read() {
  wait_for_change({});
  const auto answer = call(status_request());
  if (!answer) return fail(answer.error());
  const ipc::Status& status = answer->status();
  if (status.local_id() == 0) return fail(Errc::kUnsupported, "it runs only on members");
  if (!subscribed_) {
    ipc::Request subscription;
    subscription.mutable_subscribe()->set_cib(true);
    subscription.mutable_subscribe()->set_view(true);
    if (const auto answered = call(subscription); !answered) return fail(answered.error());
    subscribed_ = true;
    document_.reset();
  }
  // A document from before a change of the members could call a node down that is back.
  if (std::exchange(ring_, status.ring_sequence()) != status.ring_sequence() || !status.synced())
    document_.reset();
  if (!status.synced()) return fail(Errc::kUnavailable, "the members do not agree on the CIB yet");
  if (!document_) {
    const Time began = clock_now();
    ipc::Request query;
    query.mutable_cib()->set_kind(ipc::CibRequest::QUERY);
    const auto whole = call(query);
    if (!whole) return fail(whole.error());
    auto parsed = cib::Document::parse(whole->text());
    if (!parsed) return fail(parsed.error());
    document_ = std::move(*parsed);
    successor_.reset();
    // A small CIB that came late has only waited for the daemon, which is no reason to rest.
    if (whole->text().size() > kLargeCib)
      rest_until_ = clock_now() + std::min<Duration>(4 * (clock_now() - began), Seconds(1));
  }
  const cib::Document& document = *document_;
  const LocalTime now = local_time(std::chrono::system_clock::now());
  const cib::replication::Replication found = cib::replication::read(document, resource_);
  const std::string& self = status.local_node();
  const auto is_chosen = [&](const std::string& node) {
    return cib::is_true(transient_value(document, node, cib::replication::choice_attribute(resource_)));
  };
  ClusterView view{.facts = {.self = self,
                             .record = found.record,
                             .left_alone = !pengine::left_alone(document, now, self, {resource_}).empty(),
                             .chosen = is_chosen(self),
                             .unix_time = static_cast<std::uint64_t>(epoch_seconds(now))},
                   .ring = status.ring_sequence(),
                   .score = transient_value(document, self, "master-" + resource_)};
  const cib::ClusterProperties properties(document.root(), now);
  read_quorum(status, properties.text("no-quorum-policy"), view.facts);
  view.facts.remedies_sickness = cib::parse_boolean(properties.text("sick-node-remedy")).value_or(true);
  view.facts.holes_dismissed =
      cib::is_true(transient_value(document, self, cib::replication::dismissal_attribute(resource_)));
  votes_ = votes_in(status);
  for (const ipc::Status::Member& node : status.nodes()) {
    const auto report = found.reports.find(node.name());
    const bool is_current = node.member() && report != found.reports.end() &&
                            report->second.life.incarnation == node.incarnation();
    const auto current = is_current ? std::optional(report->second) : std::nullopt;
    std::optional<Pulse> pulse;
    if (const auto sent = found.pulses.find(node.name());
        node.member() && sent != found.pulses.end() && sent->second.incarnation == node.incarnation())
      pulse = sent->second;
    const bool down =
        std::string_view(cib::node_state(document, node.name()).attribute("expected").value()) == "down";
    view.wal_links[node.name()] = transient_value(document, node.name(), wal_link_attribute(resource_));
    if (node.name() != self) {
      view.facts.peers[node.name()] = {node.member() ? std::optional(node.incarnation()) : std::nullopt,
                                       !node.member() && down, current,
                                       node.member() && is_chosen(node.name()), pulse};
      continue;
    }
    view.incarnation = node.incarnation();
    view.published = current;
    view.pulse = pulse;
    std::ranges::copy_if(node.addresses(), std::back_inserter(view.addresses),
                         [](const std::string& each) { return !each.empty(); });
  }
  if (view.incarnation == 0) return fail(Errc::kUnavailable, "this node is not in the membership");
  return view;
}

// A primary that gives up its role usually needs no fencing, so a failed device must not keep it from that.
Successor ClusterLink::successor() {
  const pengine::Present present{votes_, {}, true};
  if (!successor_ && document_)
    for (const auto& database :
         pengine::replicated_databases(*document_, local_time(std::chrono::system_clock::now()), present))
      if (database.id == resource_)
        successor_ =
            Successor{database.strands_dependent ? "" : database.successor, database.fences_failed_stop};
  return successor_.value_or(Successor());
}

Result<void> ClusterLink::set_attribute(const std::string& name, const std::optional<std::string>& value,
                                        bool is_private, const std::string& node) {
  ipc::Request request;
  ipc::AttributeRequest& attribute = *request.mutable_attribute();
  attribute.set_kind(value ? ipc::AttributeRequest::SET : ipc::AttributeRequest::DELETE);
  attribute.set_name(name);
  attribute.set_node(node);
  attribute.set_value(value.value_or(""));
  attribute.set_is_private(is_private);
  document_.reset();
  const auto answer = call(request);
  return answer || answer.error().code == Errc::kNotFound ? Result<void>() : fail(answer.error());
}

Result<void> ClusterLink::publish(const Report& report) {
  return set_attribute(cib::replication::report_attribute(resource_), report.text(), true);
}

Result<void> ClusterLink::set_pulse(const std::optional<Pulse>& pulse) {
  return set_attribute(cib::replication::pulse_attribute(resource_),
                       pulse ? std::optional(pulse->text()) : std::nullopt, true);
}

Result<void> ClusterLink::set_wal_link(const std::string& target) {
  return set_attribute(wal_link_attribute(resource_), target.empty() ? std::nullopt : std::optional(target),
                       true);
}

Result<void> ClusterLink::set_score(std::optional<int> score) {
  return set_attribute("master-" + resource_, score ? std::optional(score_value(*score)) : std::nullopt,
                       false);
}

Result<void> ClusterLink::unchoose(const std::string& node) {
  return set_attribute(cib::replication::choice_attribute(resource_), std::nullopt, false, node);
}

Result<void> ClusterLink::end_dismissal() {
  return set_attribute(cib::replication::dismissal_attribute(resource_), std::nullopt, false);
}

Result<void> ClusterLink::report_failure(const std::string& node, const std::string& reason) {
  ipc::Request request;
  request.mutable_control()->set_kind(ipc::ControlRequest::FAIL_RESOURCE);
  request.mutable_control()->set_resource(resource_);
  request.mutable_control()->set_node(node);
  request.mutable_control()->set_reason(reason);
  return call(request).transform([](const ipc::Response&) {});
}

// The tool marks the property as an agent's state, so that an undo or a loaded configuration leaves it alone.
Result<void> ClusterLink::send_record(const Record& record, Duration limit) {
  const AsRoot root;
  document_.reset();
  const auto ended = run_program(
      {.words = {"crm_attribute", "--type", "crm_config", "--set-name", cib::replication::kRecordSet,
                 "--name", cib::replication::record_property(resource_), "--update", record.text()},
       .capture = ProgramCall::Capture::kMerged,
       .timeout = limit});
  if (!ended)
    return fail(ended.error().code, "cannot write the record into the CIB: {}", ended.error().message);
  if (ended->code != 0)
    return fail(Errc::kIo, "cannot write the record into the CIB: {}",
                last_words(split(ended->output, "\n")));
  return {};
}

Result<void> ClusterLink::write(const Record& record, const ClusterView& view) {
  // The tool waits for the members' disks, so it is given little time at first. It is enough that the change
  // is in effect.
  for (Duration limit = Milliseconds(250); !needs_durable_cib(view.facts); limit *= 3) {
    auto sent = send_record(record, limit);
    if (sent) return sent;
    if (const auto now = read(); now && now->facts.record == record && !needs_durable_cib(now->facts))
      return {};
    if (sent.error().code != Errc::kTimeout || 3 * limit > kCallLimit) return sent;
  }
  if (auto sent = send_record(record, kCallLimit); !sent) return sent;
  const auto after = call(status_request());
  if (!after) return fail(after.error());
  if (view.facts.has_majority && after->status().ring_sequence() == view.ring && after->status().synced())
    return {};
  return fail(Errc::kNoQuorum, "it is not certain that a majority has stored the record");
}

}  // namespace systole::agents::postgresql
