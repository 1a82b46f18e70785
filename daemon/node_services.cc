#include "daemon/node_services.h"

#include <unistd.h>

#include "cib/document/fail_counts.h"
#include "cib/document/values.h"
#include "controller/health/trial.h"
#include "controller/records/attributes.h"
#include "ipc/systole.pb.h"
#include "lrmd/invocation.h"
#include "lrmd/remote_keys.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::daemon {
namespace {

lrmd::PassingFailures::Cluster failures_of(controller::Node& node) {
  using Counter = lrmd::PassingFailures::Counter;
  const auto attribute = [](const Counter& counter) { return cib::kFailCount + counter.suffix(); };
  return {.count =
              [&node, attribute](const Counter& counter) {
                return cib::parse_score(
                    controller::attribute_value(node.cib().document(), node.name(), attribute(counter), false)
                        .value_or("0"));
              },
          .set_count =
              [&node, attribute](const Counter& counter, int count, lrmd::PassingFailures::Done done) {
                if (count > 0)
                  return node.set_attribute(node.name(), attribute(counter), std::to_string(count), false,
                                            std::move(done));
                node.cleanup({counter.resource, node.name(), true, counter.task, counter.interval},
                             std::move(done));
              },
          .running =
              [&node] {
                std::set<std::string> names;
                const pengine::ClusterStatus status =
                    pengine::cluster_status(node.cib().document(), node.local_now());
                for (const pengine::ResourceStatus& top : status.resources)
                  for (const pengine::ResourceStatus* one : top.primitives())
                    if (one->is_sound()) names.insert(one->name());
                return names;
              }};
}

}  // namespace

NodeServices::NodeServices(Ports ports, Logger log, const Paths& paths, const std::string& node_name)
    : ports_(ports),
      as_root_(ports),
      log_(std::move(log)),
      paths_(paths),
      archiver_(*ports.timers, *ports.files, log_.named("archive"), paths, node_name),
      directors_(ports, paths),
      unprivileged_(*ports.processes, paths, UnprivilegedProcesses::Root::kAvoid),
      as_daemon_(*ports.processes, paths, UnprivilegedProcesses::Root::kKeepUser) {
  ports_.processes = &unprivileged_;
}

void NodeServices::observe(controller::Node& node, std::function<lrmd::Environment()> inherited) {
  node_ = &node;
  const auto environment = [this, own = std::move(inherited)] {
    return lrmd::common_environment(paths_, own());
  };
  alerts_.emplace(ports_, log_.named("alerts"), node, environment);
  cluster_check_.emplace(*ports_.timers, as_daemon_, paths_, node.name(), environment);
  host_check_.emplace(*ports_.timers, *as_root_.processes, paths_, node.name(), environment);
  resource_log_.emplace(as_root_, node, environment);
  examiner_.emplace(as_root_, log_.named("standby"), node, environment);
  host_reports_.emplace(ports_, log_.named("health"), node,
                        std::bind_front(&HealthCommand::check, &*host_check_));
  health_alerts_.emplace(ports_, log_.named("alerts"), node, *alerts_,
                         [this](controller::health::Extras extras, controller::health::Checked done) {
                           if (extras.host) return host_reports_->check(extras, std::move(done));
                           cluster_check_->check(extras, std::move(done));
                         });
  node.on_change([this](const cib::Change& change) {
    if (change.configuration && exporter_) exporter_->export_soon();
    passing_failures_->on_change();
  });
  passing_failures_.emplace(as_root_, log_.named("lrmd"), paths_, failures_of(node));
  node.on_operation([this](const controller::Recorded& op) {
    if (op.node != node_->name()) return;
    if (!op.by_check && controller::counts_as(op, false, false))
      passing_failures_->on_failure({op.resource, op.task, Milliseconds(op.interval_ms)}, op.obstacle);
  });
  secrets_.emplace(as_root_, log_.named("secrets"), node,
                   controller::secrets::Store::Place{paths_, node.config().totem.cluster_name,
                                                     lrmd::remote_key_path(), ::getegid()});
  const Logger log = log_.named("availability");
  const auto open = [this, log](const std::string& set_aside,
                                std::function<void(RecordFile::Record)> loaded) {
    record_file_ =
        std::make_unique<RecordFile>(*ports_.timers, *ports_.files, log, paths_.state + "/availability",
                                     std::move(loaded), set_aside, std::move(record_file_));
  };
  recorder_.emplace(ports_, log, node,
                    controller::availability::Recorder::File{
                        open, [this](const RecordFile::Batch& batch) { record_file_->add(batch); }});
}

controller::Service::Host NodeServices::for_api() {
  return {
      .inputs = std::bind_front(&Archiver::answer, &archiver_),
      .warnings = [this] { return warnings(); },
      .recall = std::bind_front(&NodeServices::recall, this),
      .host_reports = [this] { return host_reports_->shared(); },
      .availability = [this](const ipc::AvailabilityRequest& request) { return recorder_->answer(request); },
      .cleaned =
          [this](const std::string& resource, const std::string& node, const std::string& author) {
            recorder_->note(controller::availability::cleanup_entry(resource, node, author));
          },
      .directors = std::bind_front(&DirectorReader::read, &directors_),
      .test_alert = std::bind_front(&NodeServices::test_alert, this),
      .host_health = std::bind_front(&controller::health::HostReports::answer, &*host_reports_),
      .resource_log = std::bind_front(&ResourceLog::read, &*resource_log_),
      .examine = std::bind_front(&controller::standby::Examiner::examine, &*examiner_),
      .examination =
          [this](ipc::Memory& memory) {
            examiner_->board().recall(memory, controller::standby::Board::Detail::kAll);
          },
      .change_secret = std::bind_front(&controller::secrets::Exchange::change, &*secrets_)};
}

std::map<std::string, std::string> NodeServices::warnings() {
  std::map<std::string, std::string> all = alerts_->failures();
  all.merge(health_alerts_->warnings());
  all.merge(archiver_.warnings());
  if (exporter_ && !exporter_->warning().empty()) all.emplace("cib.xml", exporter_->warning());
  if (std::string warning = record_file_ ? record_file_->warning() : ""; !warning.empty())
    all.emplace("availability", std::move(warning));
  return all;
}

void NodeServices::recall(ipc::Status& status) const {
  recorder_->recall(*status.mutable_memory());
  examiner_->board().recall(*status.mutable_memory(), controller::standby::Board::Detail::kProblems);
  for (ipc::Status::Member& member : *status.mutable_nodes())
    member.set_lacks_two_node(host_reports_->lacks_two_node(NodeId{member.id()}));
}

void NodeServices::test_alert(const ipc::TestAlertRequest& request,
                              const std::function<void(const ipc::Response&)>& done) {
  using controller::health::Trial;
  const auto answer = [done, node = node_->name()](const Result<std::vector<Trial>>& trials) {
    ipc::Response response;
    if (!trials) {
      response.set_error(static_cast<int>(trials.error().code) + 1);
      response.set_message(trials.error().message);
      return done(response);
    }
    for (const Trial& trial : *trials) {
      ipc::TestedAlert& tested = *response.add_tested_alerts();
      tested.set_node(node);
      tested.set_alert(trial.alert);
      tested.set_recipient(trial.recipient);
      tested.set_failure(trial.failure);
    }
    done(response);
  };
  controller::health::send_test_alerts(*node_, *alerts_, *ports_.random, request.alert(), answer);
}

void NodeServices::started(controller::Node& node) {
  const Logger log = log_.named("archive");
  cib::Replica& replica = node.cib();
  exporter_.emplace(Exporter::Parts{
      *ports_.timers, log, node.journal(),
      std::make_shared<controller::CibExport>(*ports_.files, log, paths_.cib, replica.export_state()),
      std::bind_front(&Archiver::run, &archiver_), std::bind_front(&cib::Replica::document, &replica),
      std::bind_front(&cib::Replica::awaits_export, &replica),
      std::bind_front(&cib::Replica::export_record, &replica),
      std::bind_front(&cib::Replica::set_aside_export, &replica)});
  exporter_->export_soon();
  recorder_->start();
}

void NodeServices::finish(std::function<void()> done) {
  recorder_->finish();
  health_alerts_->finish();
  host_reports_->finish();
  examiner_->finish();
  exporter_->finish([this, done = std::move(done)] { alerts_->drain(done); });
}

controller::Service::Caller caller_of(const ipc::Peer& peer, const ipc::Request& request) {
  const std::string& acting_as = request.user();
  constexpr std::size_t kLongestUserName = 256;
  if (!peer.unrestricted || acting_as.empty() || acting_as == peer.user)
    return {peer.user, peer.unrestricted, peer.group_names};
  std::vector<std::string> groups = ipc::groups_of(acting_as);
  groups.insert(groups.end(), request.groups().begin(), request.groups().end());
  return {lrmd::printable(acting_as, kLongestUserName), acting_as == "root" || acting_as == "hacluster",
          std::move(groups)};
}

}  // namespace systole::daemon
