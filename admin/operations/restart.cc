#include "admin/operations/restart.h"

#include <set>
#include "admin/operations/operations.h"
#include "admin/session/host.h"
#include "admin/state/running.h"
#include "base/shell_quoted.h"
#include "cib/reading/resources.h"
#include "ipc/systole.pb.h"
#include "pengine/analysis/prediction/restart_requests.h"
#include "pengine/analysis/replication_status.h"
#include "report/status/cluster_view.h"
#include "report/status/cluster_view_parts.h"
#include "report/status/restart_words.h"

namespace systole::crm {
namespace {

using cib::restarts::Request, cib::restarts::Rollout;

constexpr Seconds kLookEvery{1};
constexpr std::size_t kMostFailedStarts = 3;  // Of a restart that may end on any node.
// Many agents name a candidate only in a later monitor, and the cluster is idle until then.
constexpr Seconds kLongestElection{120};

Result<std::vector<Request>> requests_of(const cib::Document& document, const Restart& restart,
                                         LocalTime now) {
  return pengine::restart_requests(document, now, restart.resources, restart.node, restart.rolling);
}

using Serving = std::pair<int, int>;

// Counts the primitives in `id` that work; with a node, only those there, and in any role.
void count_serving(const std::vector<pengine::ResourceStatus>& resources, std::string_view id,
                   const std::string& node, Serving& count) {
  for (const pengine::ResourceStatus& r : resources) {
    const bool is_inside = id.empty() || cib::without_instance(r.id) == id;
    const bool is_there = node.empty() || std::ranges::contains(r.nodes, node);
    if (!r.children.empty()) {
      count_serving(r.children, is_inside ? "" : id, is_there && r.is_replica() ? "" : node, count);
    } else if (is_inside && is_there && r.verdict().condition >= pengine::Condition::kEnded) {
      ++count.first;
      if (r.verdict().primary) ++count.second;
    }
  }
}

Serving serving_of(const pengine::ClusterStatus& status, const std::string& id, const std::string& node) {
  Serving count;
  count_serving(status.resources, id, node, count);
  return {count.first, node.empty() ? count.second : 0};
}

bool is_active_on(const pengine::ClusterStatus& status, const std::string& instance,
                  const std::string& node) {
  return std::ranges::any_of(status.resources, [&](const pengine::ResourceStatus& top) {
    return std::ranges::any_of(top.primitives(), [&](const pengine::ResourceStatus* each) {
      return each->name() == instance && std::ranges::contains(each->nodes, node);
    });
  });
}

void mention_rolling(const std::string& id, LocalTime now, Change& change) {
  for (const pengine::ReplicatedDatabase& database : pengine::replicated_databases(change.copy.base, now))
    if ((database.id == id || database.clone == id) &&
        std::ranges::count_if(database.copies, &pengine::DatabaseCopy::runs) > 1)
      change.notes.push_back(
          {Note::Severity::kWarning, Note::Kind::kConsequence, id,
           fmt::format(
               "This stops all servers of {} together. To restart one at a time, with only a switchover "
               "for clients, use: crm resource restart {} --rolling",
               database.id, shell_quoted(database.clone))});
}

// Gives `judge` the document until that has an answer. `is_idle`: the cluster had nothing more to do just
// before. It may stay busy with something else for long, such as a fencing that is tried again and again.
using Judge = std::function<std::optional<Result<void>>(const cib::Document&, bool is_idle)>;
Result<void> watch(cli::Session& session, Duration limit, const Judge& judge) {
  for (Duration busy{}; busy < limit;) {
    const auto idle = session.wait_idle(kLookEvery);
    const bool is_idle = idle || idle.error().code == Errc::kConflict;  // The DC has left work undone.
    if (!is_idle && idle.error().code != Errc::kTimeout) return idle;
    const auto document = session.document();
    if (!document) return fail(document.error());
    if (auto answer = judge(*document, is_idle)) return std::move(*answer);
    busy = is_idle ? Duration() : busy + kLookEvery;
    if (is_idle) cli::sleep_for(kLookEvery);
  }
  return fail(Errc::kTimeout, "the cluster is still busy after {} s, and goes on by itself",
              to_ms(limit) / 1000);
}

// Adds the failed starts of the restarted resources. Each has a key of its own.
void note_failed_starts(const cib::Document& document, const Restart& restart, std::set<std::string>& keys) {
  const auto status = pengine::cluster_status(document, local_time(cli::host_now()));
  for (const cli::OperationView& op : cli::read_failures(document, status.failures)) {
    if (op.task != "start" || (!restart.node.empty() && op.node != restart.node)) continue;
    for (pugi::xml_node at = cib::find_resource(document, op.resource); cib::is_resource(at);
         at = at.parent())
      if (std::ranges::contains(restart.resources, object_id(at)))
        keys.insert(fmt::format("{} {} {}", op.node, op.key, op.call));
  }
}

std::optional<Result<void>> judge_rollout(const Rollout& rollout, const Tell& tell) {
  const cli::RestartProgress progress = cli::progress_of(rollout);
  if (progress.has_halted()) return fail(Errc::kConflict, "{}. Remedy: {}", progress.text, progress.remedy);
  if (tell) tell(progress.text);
  return std::nullopt;
}

}  // namespace

Result<void> check_restart(const cib::Document& live) {
  const auto lost = unfenced_nodes(live);
  if (lost.empty()) return {};
  return fail(Errc::kInvalidConfig,
              "{} is lost and not fenced yet. What a restart stops could not start again until then",
              *lost.begin());
}

Result<void> add(Workspace& workspace, const Restart& request, Change& change) {
  const Configuration configuration = change.configuration();
  const LocalTime now = local_time(workspace.context().now());
  const Restart restart{without_tags(configuration, request.resources), request.node, request.rolling};
  for (const std::string& id : restart.resources)
    if (!configuration.find_resource(id))
      return fail(Errc::kNotFound, "{}", configuration.missing("resource", id));
  if (const auto requests = requests_of(change.copy.base, restart, now); !requests)
    return fail(requests.error());
  if (restart.node.empty())
    for (const std::string& id : restart.resources) mention_rolling(id, now, change);
  change.orders.emplace_back(restart);
  return {};
}

Result<void> put_requests(cib::Document& document, const Restart& restart, LocalTime now) {
  return requests_of(document, restart, now).transform([&](const std::vector<Request>& requests) {
    for (const Request& request : requests) cib::restarts::put(document, request.xml());
  });
}

Result<void> send_requests(cli::Session& session, const Restart& restart, bool dry_run) {
  ipc::Request request;
  ipc::ControlRequest& body = *request.mutable_control();
  body.set_kind(ipc::ControlRequest::RESTART);
  body.mutable_resources()->Assign(restart.resources.begin(), restart.resources.end());
  body.set_node(restart.node);
  body.set_rolling(restart.rolling);
  body.set_dry_run(dry_run);
  return session.ask_daemon(request, Seconds(30)).transform([](const ipc::Response&) {});
}

Result<RestartWatch> RestartWatch::ask(cli::Session& session, const Restart& restart, LocalTime now) {
  const auto before = session.document();
  if (!before) return fail(before.error());
  const auto requests = requests_of(*before, restart, now);
  if (!requests) return fail(requests.error());
  RestartWatch watch;
  watch.restart_ = restart;
  for (const Request& request : *requests)
    watch.awaited_.push_back(pengine::engine::announcement_of(*before, pengine::engine::Task::kStart,
                                                              request.instance, request.node));
  // What has failed before must work afterwards, but one broken node does not fail the restart of a clone.
  const auto status = pengine::cluster_status(*before, now);
  for (const std::string& id : restart.resources) {
    const std::string_view kind = cib::top_resource(cib::find_resource(*before, id)).name();
    const bool is_single = kind == "primitive" || kind == "group";
    if (is_single) watch.restart_.node.clear();  // It may come back elsewhere.
    const auto [working, primaries] = serving_of(status, id, watch.restart_.node);
    const bool is_whole_clone = !is_single && restart.node.empty();
    const auto asked = static_cast<int>(std::ranges::count(*requests, id, &Request::subject));
    watch.serving_[id] = {std::max(working, is_whole_clone ? 1 : asked), primaries};
  }
  return send_requests(session, restart).transform([&] { return std::move(watch); });
}

RestartWatch::Stage RestartWatch::look(const cib::Document& document, LocalTime now) {
  using pengine::engine::Announcement;
  const std::vector<Request> open = cib::restarts::read(document).requests;
  const auto is_open = [&](const Announcement& start) {
    return std::ranges::any_of(open, [&](const Request& request) {
      return request.instance == start.instance && request.node == start.node;
    });
  };
  const auto status = pengine::cluster_status(document, now);
  std::erase_if(awaited_, [&](const Announcement& start) {
    return !is_open(start) && (progress_of(start, document) != Announcement::Progress::kNotDone ||
                               !is_active_on(status, start.instance, start.node));
  });
  if (std::ranges::any_of(awaited_, is_open)) {
    has_seen_requests_ = true;
    failure_ =
        fmt::format("{} was not restarted, because the DC has left work undone: see crm cluster health",
                    join(restart_.resources, ", "));
    return Stage::kAsked;
  }
  if (!awaited_.empty()) {
    failure_ = fmt::format("{0} was not restarted on {1}, and the request has lapsed; see: crm explain {0}",
                           cib::configured_id(awaited_.front().instance), awaited_.front().node);
    return Stage::kLapsed;
  }
  for (const auto& [id, before] : serving_) {
    if (serving_of(status, id, restart_.node).first >= before.first) continue;
    const pengine::ResourceStatus* resource = cli::find_status(status.resources, id);
    failure_ =
        resource != nullptr && std::ranges::all_of(resource->primitives(), &pengine::ResourceStatus::disabled)
            ? fmt::format("another command has stopped {} during the restart, so it stays stopped", id)
            : fmt::format("{0} was stopped, and has not come back {1}; see: crm explain {0}", id,
                          restart_.node.empty() ? "in full" : "on " + restart_.node);
    return Stage::kStopped;
  }
  for (const auto& [id, before] : serving_) {
    if (serving_of(status, id, restart_.node).second >= before.second) continue;
    failure_ = fmt::format("{0} was restarted, and lacks a primary; see: crm explain {0}", id);
    return Stage::kUnpromoted;
  }
  return Stage::kDone;
}

Error RestartWatch::failure() const { return {Errc::kConflict, failure_}; }

Result<void> restart_and_watch(cli::Session& session, const Restart& restart, Duration limit,
                               const Tell& tell) {
  using enum RestartWatch::Stage;
  // A start that fails its check is tried again and again, so the cluster may never be idle.
  std::set<std::string> failed_starts;
  if (const auto before = session.document()) note_failed_starts(*before, restart, failed_starts);
  const std::size_t too_many = failed_starts.size() + (restart.node.empty() ? kMostFailedStarts : 1);
  auto progress = RestartWatch::ask(session, restart, local_time(cli::host_now()));
  if (!progress) return fail(progress.error());
  int idle_looks = 0;
  return watch(session, limit,
               [&](const cib::Document& document, bool is_idle) -> std::optional<Result<void>> {
                 const RestartWatch::Stage stage = progress->look(document, local_time(cli::host_now()));
                 const cib::restarts::Notes notes = cib::restarts::read(document);
                 for (const std::string& id : restart.rolling ? restart.resources : Words())
                   if (const Rollout* rollout =
                           notes.rollout_of(object_id(cib::top_resource(cib::find_resource(document, id))));
                       rollout != nullptr && (stage != kAsked || rollout->state != Rollout::State::kHalted))
                     return is_idle && rollout->state == Rollout::State::kPaused
                                ? std::optional<Result<void>>(
                                      fail(Errc::kConflict, "{}", cli::progress_of(*rollout).text))
                                : judge_rollout(*rollout, tell);
                 if (stage == kDone) return Result<void>();
                 note_failed_starts(document, restart, failed_starts);
                 if (stage == kStopped && failed_starts.size() >= too_many) return fail(progress->failure());
                 // The document is read after the answer that the cluster is idle, and may show new work.
                 idle_looks = is_idle && (stage != kAsked || !restart.rolling) ? idle_looks + 1 : 0;
                 if (idle_looks > (stage == kUnpromoted ? kLongestElection / kLookEvery : 1) ||
                     (stage == kLapsed && progress->has_seen_requests()))
                   return fail(progress->failure());
                 if (tell && !is_idle) tell("");
                 return std::nullopt;
               });
}

Result<void> await_rollouts(cli::Session& session, const std::function<bool(const Rollout&)>& is_chosen,
                            Duration limit, const Tell& tell) {
  for (Duration waited{};; waited += kLookEvery) {
    const auto document = session.document();
    if (!document) return fail(document.error());
    std::string open;
    for (const Rollout& rollout : cib::restarts::read(*document).rollouts) {
      if (!is_chosen(rollout)) continue;
      if (auto halted = judge_rollout(rollout, tell)) return *halted;
      if (rollout.state == Rollout::State::kGoesOn) open = cli::progress_of(rollout).text;
    }
    if (open.empty()) return {};
    if (waited >= limit) return fail(Errc::kTimeout, "after {} s, {}", to_ms(limit) / 1000, open);
    cli::sleep_for(kLookEvery);
  }
}

}  // namespace systole::crm
