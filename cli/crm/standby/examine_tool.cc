#include "cli/crm/standby/examine_tool.h"

#include <sys/resource.h>
#include <set>

#include "admin/session/workspace.h"
#include "base/ocf.h"
#include "base/os/addresses.h"
#include "base/secrets.h"
#include "base/sha256.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cli/crm/standby/inspection.h"
#include "cli/crm/standby/servers.h"
#include "cli/crm/support/side_by_side.h"
#include "pengine/analysis/standby/takeovers.h"
#include "report/format/output.h"

namespace systole::crm::standby {
namespace {

using ipc::exam::Report;
using ipc::exam::Validation;
using Stopwatch = std::chrono::steady_clock;

constexpr Seconds kLongestValidation{30};
constexpr std::size_t kValidationsAtOnce = 4, kLongestReason = 300;
constexpr std::size_t kMostReportBytes = 700 << 10;  // The daemon reads at most 1 MiB.

std::string short_sum(std::string_view text) { return sha256_hex(text).substr(0, 16); }

std::string definition_text(const cli::AgentCall& call) {
  std::string text = fmt::format("{}\n{}\n", call.name(), call.meta.get("examine-files"));
  for (const auto& [name, value] : call.parameters) text += fmt::format("{}={}\n", name, value);
  return text;
}

// `agent` may be null.
std::string safe_text(std::string text, const cli::AgentCall& call, const Agent* agent) {
  text = without_values(std::move(text), {call.secrets.begin(), call.secrets.end()});
  text = without_secrets(std::move(text), call.parameters,
                         agent != nullptr ? agent->private_parameters() : SecretNames());
  return cli::printable(beginning(text, kLongestReason));
}

// With replication, the agent pgsql edits postgresql.conf when it validates.
bool validates_harmlessly(const cli::AgentCall& call) {
  return call.type != "pgsql" || call.parameters.get("rep_mode", "none") == "none";
}

class Examination {
 public:
  Examination(Workspace& workspace, const ipc::exam::Task& task, const cib::Document& document,
              Stopwatch::time_point began)
      : workspace_(workspace),
        task_(task),
        document_(document),
        now_(local_time(workspace.context().now())),
        deadline_(began + Milliseconds(task.budget_ms())),
        resolver_(document.root(), now_),
        around_{workspace.context().paths, task, {}} {
    for (const pugi::xml_node top : document.section("resources"))
      for (const pugi::xml_node primitive : cib::primitives_in(top))
        primitives_.emplace(primitive.attribute("id").value(), primitive);
  }

  ipc::exam::Results run() && {
    const bool examines = !task_.only_servers() && resolver_.properties().flag("examine-standbys");
    if (examines) find_provided();
    for (const auto& [id, starts] : task_.starts())
      if (!primitives_.contains(id)) results_.add_deleted(id);
    const std::vector<pengine::Takeover> takeovers = pengine::takeovers(document_, now_);
    for (const pengine::Takeover& takeover : takeovers) around_.earlier[takeover.id] = takeover.earlier;
    for (const pengine::Takeover& takeover : takeovers) {
      const auto primitive = primitives_.find(takeover.id);
      if (primitive == primitives_.end()) continue;
      if (takeover.promotable && std::ranges::contains(takeover.working, task_.node()))
        add_server(takeover, primitive->second);
      if (examines) add_report(takeover, primitive->second);
    }
    const std::set<std::string> first(task_.first().begin(), task_.first().end());
    std::ranges::stable_partition(due_,
                                  [&](const Due& each) { return first.contains(each.report->resource()); });
    std::atomic<std::uint32_t> spent = 0;
    run_side_by_side(task_.urgent() ? kValidationsAtOnce : 1, due_.size(), [&](std::size_t i) {
      const auto began = Stopwatch::now();
      validate(due_[i]);
      spent += static_cast<std::uint32_t>((Stopwatch::now() - began) / Milliseconds(1));
    });
    results_.set_validating_ms(spent);
    results_.set_more(
        std::ranges::any_of(due_, [](const Due& each) { return !each.report->has_validation(); }));
    return std::move(results_);
  }

 private:
  struct Due {
    Report* report;
    cli::AgentCall call;
    const Agent* agent;
  };

  // With the references to secrets, and not their values.
  cli::AgentCall configured(pugi::xml_node primitive, const std::string& node) {
    const pugi::xml_node agent = resolver_.definition(primitive);
    return {agent.attribute("class").value(),      agent.attribute("provider").value(),
            agent.attribute("type").value(),       primitive.attribute("id").value(),
            resolver_.parameters(primitive, node), resolver_.meta(primitive)};
  }

  const Agent* metadata(const cli::AgentCall& call) {
    if (call.agent_class != "ocf") return nullptr;
    const Result<Agent>& agent = workspace_.agent(call.agent_class, call.provider, call.type);
    return agent ? &*agent : nullptr;
  }

  void find_provided() {
    for (const auto& [id, primitive] : primitives_) {
      const std::string_view type = resolver_.definition(primitive).attribute("type").value();
      if (type != "Filesystem" && type != "symlink") continue;
      const std::string path(
          resolver_.parameters(primitive, task_.node()).get(type == "symlink" ? "link" : "directory"));
      if (path.size() > 1 && path.starts_with('/')) around_.provided.push_back(path);
    }
  }

  void add_server(const pengine::Takeover& takeover, pugi::xml_node primitive) {
    const pugi::xml_node agent = resolver_.definition(primitive);
    const auto kind = server_kind(agent.attribute("provider").value(), agent.attribute("type").value());
    if (!kind) return;
    ipc::exam::Server& server = *results_.add_servers();
    server.set_resource(takeover.id);
    server.mutable_nodes()->Assign(takeover.working.begin(), takeover.working.end());
    if (takeover.primaries.empty()) return server.set_detail("there is no primary");
    const auto call = cli::AgentCall::of(resolver_, primitive, task_.node(), around_.paths);
    if (!call) return server.set_detail(cli::printable(call.error().message));
    const auto answer = ask_server(around_.paths, *kind, *call, metadata(*call));
    if (!answer) return server.set_detail(safe_text(answer.error().message, *call, metadata(*call)));
    if (std::ranges::contains(takeover.primaries, task_.node())) return read_primary(*kind, *answer, server);
    read_replica(*kind, *answer, server);
    for (const HostAddress& own : host_addresses().value_or({}))
      if (*kind == ServerKind::kRedis && !own.on_loopback) server.add_addresses(to_string(own.address));
  }

  void add_report(const pengine::Takeover& takeover, pugi::xml_node primitive) {
    const bool runs = std::ranges::contains(takeover.working, task_.node());
    std::vector<pengine::Takeover::Standby> standbys = takeover.standbys;
    std::erase_if(standbys,
                  [&](const auto& each) { return each.left_alone || (!runs && each.node != task_.node()); });
    if (standbys.empty() || takeover.left_alone) return;
    const cli::AgentCall resource = configured(primitive, task_.node());
    if (!cib::is_true(resource.meta.get("examine-standbys", "true"))) return;
    Report& report = *results_.add_reports();
    report.set_resource(takeover.id);
    report.set_definition(short_sum(definition_text(configured(primitive, takeover.working.front()))));
    report.set_runs(runs);
    report.set_cloned(takeover.cloned);
    const Agent* agent = metadata(resource);
    const bool uses_storage = bytes_ < kMostReportBytes && inspect(around_, resource, agent, report);
    if ((bytes_ += report.ByteSizeLong()) >= kMostReportBytes) {
      report.clear_needs();
      report.clear_doubts();
      report.add_doubts("the resources name too many files");
    }
    report.set_signature(short_sum(definition_text(resource) + report.SerializeAsString()));
    for (const auto& standby : standbys)
      runs ? report.add_standbys(standby.node) : report.set_missing(standby.missing);
    if (agent == nullptr || !std::ranges::contains(agent->actions, "validate-all", &AgentAction::name))
      return;
    if (!validates_harmlessly(resource))
      return report.add_doubts("validate-all is not run, because it changes files");
    const bool is_free = std::ranges::contains(standbys, "", &pengine::Takeover::Standby::missing);
    // A file system names its own mount point.
    if (is_free && (!uses_storage || resource.type == "Filesystem"))
      plan_validation(primitive, report);
    else if (!runs)
      report.add_doubts(is_free ? "validate-all is not run, because it uses storage that the cluster mounts"
                                : fmt::format("validate-all is not run without {}", report.missing()));
  }

  void plan_validation(pugi::xml_node primitive, Report& report) {
    report.set_validates(true);
    if (const auto last = task_.validated().find(report.resource());
        last != task_.validated().end() && last->second == report.signature())
      return;
    auto call = cli::AgentCall::of(resolver_, primitive, task_.node(), around_.paths);
    if (!call) return set_outcome(report, Validation::UNKNOWN, cli::printable(call.error().message));
    call->parameters["OCF_CHECK_LEVEL"] = "10";  // The agent is to look at the host, too.
    call->meta["on_node"] = task_.node();
    const Agent* agent = metadata(*call);
    due_.push_back({&report, std::move(*call), agent});
  }

  static void set_outcome(Report& report, Validation::Outcome outcome, std::string reason) {
    report.mutable_validation()->set_outcome(outcome);
    report.mutable_validation()->set_reason(std::move(reason));
  }

  // What an agent prints may quote a file, so only its exit reason is told.
  void validate(const Due& due) const {
    const auto left = std::chrono::ceil<Milliseconds>(deadline_ - Stopwatch::now());
    if (left <= Milliseconds(0)) return;
    const bool is_hurried = task_.urgent() && left < kLongestValidation;
    const auto end = cli::run_agent(workspace_.context(), due.call, "validate-all",
                                    is_hurried ? left : kLongestValidation);
    if (!end && is_hurried && end.error().code == Errc::kTimeout) return;
    if (!end) return set_outcome(*due.report, Validation::UNKNOWN, cli::printable(end.error().message));
    if (end->code == 0) return set_outcome(*due.report, Validation::PASSED, "");
    const std::string reason = cli::exit_reason_of(*end);
    due.report->mutable_validation()->set_exit_code(end->code);
    set_outcome(*due.report, end->signal != 0 ? Validation::UNKNOWN : Validation::FAILED,
                reason.empty() ? ocf_text(end->code) : safe_text(reason, due.call, due.agent));
  }

  Workspace& workspace_;
  const ipc::exam::Task& task_;
  const cib::Document& document_;
  LocalTime now_;
  Stopwatch::time_point deadline_;
  cib::rules::Resolver resolver_;
  Surroundings around_;
  std::map<std::string, pugi::xml_node> primitives_;
  ipc::exam::Results results_;
  std::vector<Due> due_;
  std::size_t bytes_ = 0;
};

}  // namespace

int run_examine_tool(cli::Context& context) {
  const auto began = Stopwatch::now();
  ipc::exam::Task task;
  if (context.console->terminal() || !task.ParseFromString(context.console->input().value_or("")) ||
      task.node().empty()) {
    context.console->err("This is run by systoled. Use crm cluster examine instead.\n");
    return 1;
  }
  // A recovery must not wait for a processor because of this.
  if (!task.urgent() && !task.only_servers()) ::setpriority(PRIO_PROCESS, 0, 10);
  Workspace workspace(context);
  const auto document = workspace.fresh_document();
  if (!document) {
    context.console->err(document.error().message + "\n");
    return 1;
  }
  context.console->out(Examination(workspace, task, *document, began).run().SerializeAsString());
  return 0;
}

}  // namespace systole::crm::standby
