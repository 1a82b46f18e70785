#include "controller/standby/examiner.h"

#include <csignal>
#include <ranges>
#include <set>

#include "cib/reading/resources.h"
#include "controller/records/results.h"
#include "controller/secrets/exchange.h"
#include "controller/sharing/shared.h"
#include "pengine/analysis/standby/drift_objects.h"

namespace systole::controller::standby {
namespace {

constexpr Seconds kBackgroundBudget{10};
constexpr Seconds kBeyondBudget{60};  // For the last validation, and for a busy host.
constexpr Duration kQuickValidations = Seconds(1), kFreshValidation = Seconds(30);
constexpr int kMostUrgentRuns = 3;
constexpr std::size_t kBytesPerMessage = 32 << 10;

ipc::Response refusal_of(const Error& error) {
  ipc::Response response;
  response.set_error(static_cast<int>(error.code) + 1);
  response.set_message(error.message);
  return response;
}

}  // namespace

Examiner::Examiner(Ports ports, Logger log, Node& node, AlertQueue::Environment environment)
    : ports_(ports),
      log_(std::move(log)),
      node_(node),
      environment_(std::move(environment)),
      rested_at_(ports.clock->now()),
      timer_(*ports.timers),
      servers_timer_(*ports.timers) {
  node.on_view([this](const membership::View& view) { on_view(view); });
  node.on_shared([this](NodeId sender, ByteView message) {
    if (static_cast<Shared>(message[0]) == Shared::kExamination) on_results(sender, message.subspan(1));
  });
  // Agents write attributes all the time, so of the status only the history counts.
  node.on_change([this](const cib::Change& change) {
    if (change.configuration || change.op == nullptr || change.patch.contains("lrm_r")) on_change();
  });
  node.on_operation([this](const Recorded& op) {
    if (op.node != node_.name() || op.task != "start" || op.rc != 0) return;
    const std::int64_t now = to_ms(ports_.clock->wall().time_since_epoch());
    ipc::exam::Task::Starts& starts = starts_[cib::configured_id(op.resource)];
    starts.mutable_last()->set_begin_ms(now - op.exec_ms);
    starts.mutable_last()->set_end_ms(now);
    if (!starts.has_first()) *starts.mutable_first() = starts.last();
  });
}

void Examiner::finish() {
  finished_ = true;
  timer_.cancel();
  servers_timer_.cancel();
}

void Examiner::on_view(const membership::View& view) {
  std::erase_if(senders_, [&](const auto& sender) {
    const bool has_left = !std::ranges::contains(view.members, sender.second);
    if (has_left) board_.forget(sender.first);
    return has_left;
  });
  sent_.reset();
  on_change();
}

void Examiner::on_results(NodeId sender, ByteView body) {
  const auto member = std::ranges::find(node_.view().members, sender, &NodeLife::node);
  const membership::ConfiguredNode* configured = node_.config().find(sender);
  ipc::exam::Results results;
  if (member == node_.view().members.end() || configured == nullptr ||
      !results.ParseFromArray(body.data(), static_cast<int>(body.size())))
    return;
  senders_.insert_or_assign(configured->name, *member);
  board_.take(configured->name, results, to_ms(ports_.clock->wall().time_since_epoch()) / 1000);
}

void Examiner::on_change() {
  const Time now = ports_.clock->now();
  changed_since_ = changed_since_.value_or(now);
  if (finished_ || in_background_) return;
  const Time due = std::max<Time>(rested_at_, std::min<Time>(now + kQuiet, *changed_since_ + kLongestUnrest));
  timer_.start(std::max<Duration>(due - now, {}), [this] { run_in_background(); });
}

void Examiner::run_in_background() {
  changed_since_.reset();
  if (!node_.cib().synced()) return on_change();
  in_background_ = true;
  run(task(kBackgroundBudget, false), kBackgroundBudget + kBeyondBudget,
      [this, began = ports_.clock->now()](const Result<ipc::exam::Results>& results) {
        in_background_ = false;
        if (finished_) return;
        if (!std::exchange(failing_, !results) && !results)
          log_.warning("This node could not be examined: {}", results.error().message);
        const Time now = ports_.clock->now();
        if (results) {
          // A busy host would make the pause last for hours, so a longer time counts only slowly.
          const Duration took = std::max<Duration>(now - began - Milliseconds(results->validating_ms()), {});
          looking_ = std::min<Duration>(took, 2 * looking_ + Milliseconds(200));
        } else {
          // Old results must not pass for present ones.
          reports_.clear();
          sent_.reset();
          publish(false);
        }
        rested_at_ = now + std::min<Duration>(20 * looking_, kLongestUnrest);
        if (changed_since_ || (results && results->more())) return on_change();
        timer_.start(std::max<Duration>(kFilesPeriod, kRestPerWork * looking_),
                     [this] { run_in_background(); });
      });
}

void Examiner::ask_servers_later() {
  if (finished_ || asking_servers_ || servers_.empty() || servers_timer_.pending()) return;
  servers_timer_.start(std::clamp<Duration>(50 * looking_, kServersPeriod, kLongestUnrest), [this] {
    ipc::exam::Task wanted;
    wanted.set_node(node_.name());
    wanted.set_only_servers(true);
    asking_servers_ = true;
    run(std::move(wanted), kLongestUnrest, [this](const Result<ipc::exam::Results>& results) {
      asking_servers_ = false;
      if (!results) {
        for (ipc::exam::Server& server : servers_) {
          ipc::exam::Server unknown;
          unknown.set_resource(server.resource());
          unknown.set_detail("it could not be asked");
          server = std::move(unknown);
        }
        publish(false);
      }
      ask_servers_later();
    });
  });
}

void Examiner::examine(const ipc::ExamineRequest& request, Duration timeout, const Respond& respond) {
  if (urgent_runs_ == kMostUrgentRuns)
    return respond(refusal_of({Errc::kUnavailable, "too many commands examine it just now"}));
  ipc::exam::Task wanted = task(timeout * 3 / 4, true);
  *wanted.mutable_first() = request.resources();
  for (const std::string& resource : request.resources()) wanted.mutable_validated()->erase(resource);
  ++urgent_runs_;
  run(std::move(wanted), timeout + kBeyondBudget, [this, respond](const Result<ipc::exam::Results>& results) {
    --urgent_runs_;
    if (results && results->more()) on_change();
    respond(results ? ipc::Response() : refusal_of(results.error()));
  });
}

ipc::exam::Task Examiner::task(Duration budget, bool urgent) const {
  ipc::exam::Task wanted;
  wanted.set_node(node_.name());
  wanted.set_urgent(urgent);
  wanted.set_budget_ms(static_cast<std::uint32_t>(to_ms(budget)));
  wanted.mutable_starts()->insert(starts_.begin(), starts_.end());
  // A finding should end soon after its cause.
  std::set<std::string_view> failed;
  for (const ipc::Memory::Drift& drift : board_.drifts())
    if (drift.kind() == ipc::Memory::Drift::NOT_READY && drift.node() == node_.name() &&
        (drift.object() == pengine::kFailedValidation || drift.object() == pengine::kRejectedParameters))
      failed.insert(drift.resource());
  Duration all{}, of_failed{};
  for (const auto& [resource, last] : validations_) {
    all += last.took;
    if (failed.contains(resource)) of_failed += last.took;
  }
  // A person who asks gets new validations too, if they are quick.
  const Duration period = urgent && all < kQuickValidations
                              ? kFreshValidation
                              : std::clamp<Duration>(kRestPerWork * all, kValidationPeriod, kLongestPeriod);
  const Duration retry =
      urgent ? Duration() : std::clamp<Duration>(kRestPerWork * of_failed, kFilesPeriod / 2, period);
  for (const auto& [resource, last] : validations_)
    if (ports_.clock->now() < last.at + (failed.contains(resource) ? retry : period))
      (*wanted.mutable_validated())[resource] = last.signature;
  return wanted;
}

void Examiner::run(ipc::exam::Task wanted, Duration limit, Done done) {
  secrets::ask_if_encrypted(node_, [this, alive = alive_.watch(), wanted = std::move(wanted), limit,
                                    done = std::move(done)](bool encrypted) mutable {
    if (!alive) return;
    wanted.set_with_sums(encrypted);
    start_tool(wanted, limit,
               [this, done, serial = ++serial_, only_servers = wanted.only_servers()](const auto& results) {
                 if (results) take(*results, serial, only_servers);
                 done(results);
               });
  });
}

void Examiner::start_tool(const ipc::exam::Task& wanted, Duration limit, Done done) {
  auto environment = environment_();
  environment.erase("CIB_user");
  ProcessSpec spec{.argv = {node_.paths().tools + "/systole", "examine"},
                   .environment = {environment.begin(), environment.end()},
                   .input = wanted.SerializeAsString(),
                   .output_limit = 1 << 20,
                   .urgent = true};  // Its timeout runs from now.
  const auto timer = std::make_shared<Timer>(*ports_.timers);
  const Processes::Id id = ports_.processes->start(
      std::move(spec),
      [alive = alive_.watch(), timer, limit, done = std::move(done)](const ProcessResult& end) {
        if (!alive) return;
        timer->cancel();
        if (ipc::exam::Results results;
            end.end == ProcessResult::End::kExited && end.code == 0 && results.ParseFromString(end.output))
          return done(std::move(results));
        const bool timed_out = end.end == ProcessResult::End::kKilledByUs;
        done(fail(Errc::kIo, "systole examine {}",
                  how_it_failed(end, timed_out ? std::optional(Milliseconds(to_ms(limit))) : std::nullopt)));
      });
  timer->start(limit, [processes = ports_.processes, id] { processes->kill(id, SIGKILL); });
}

void Examiner::take(const ipc::exam::Results& results, std::uint64_t serial, bool only_servers) {
  if (serial > serial_of_servers_) {
    serial_of_servers_ = serial;
    servers_ = results.servers();
  }
  const bool is_newest = !only_servers && serial > serial_of_reports_;
  if (is_newest) {
    serial_of_reports_ = serial;
    reports_.clear();
  }
  for (const std::string& resource : results.deleted()) starts_.erase(resource);
  const auto validated = std::ranges::count_if(results.reports(), &ipc::exam::Report::has_validation);
  for (const ipc::exam::Report& report : results.reports()) {
    if (is_newest) (reports_[report.resource()] = report).clear_validation();
    const auto present = reports_.find(report.resource());
    if (!report.has_validation() || present == reports_.end() ||
        present->second.signature() != report.signature())
      continue;
    validations_.insert_or_assign(report.resource(),
                                  Validated{report.signature(), report.validation(), ports_.clock->now(),
                                            Milliseconds(results.validating_ms()) / validated});
  }
  std::erase_if(validations_, [&](const auto& each) {
    const auto report = reports_.find(each.first);
    return report == reports_.end() || report->second.signature() != each.second.signature;
  });
  publish(!only_servers);
  ask_servers_later();
}

// Sends the reports that have changed.
void Examiner::publish(bool examined) {
  if (finished_) return;
  std::vector<ipc::exam::Results> messages(1);
  messages.front().set_anew(!sent_);
  examined |= !sent_ && !reports_.empty();
  auto before = std::exchange(sent_, std::map<std::string, std::string>()).value_or({});
  std::size_t bytes = 0;
  for (auto [resource, report] : reports_) {
    if (const auto last = validations_.find(resource); last != validations_.end())
      *report.mutable_validation() = last->second.result;
    const std::string& text = (*sent_)[resource] = report.SerializeAsString();
    if (const auto old = before.extract(resource); old && old.mapped() == text) continue;
    if ((bytes += text.size()) > kBytesPerMessage) {
      messages.emplace_back();
      bytes = text.size();
    }
    *messages.back().add_reports() = std::move(report);
  }
  for (const std::string& resource : before | std::views::keys) messages.back().add_gone(resource);
  for (ipc::exam::Results& message : messages) {
    *message.mutable_servers() = servers_;
    message.set_examined(examined);
    if (share(node_, Shared::kExamination, message.SerializeAsString())) continue;
    sent_.reset();
    return on_change();
  }
}

}  // namespace systole::controller::standby
