// `crm cluster roll`: begins a roll, shows it, resumes it or gives it up. The nodes' workers carry it out.
#include <set>

#include "admin/findings/finding_json.h"
#include "admin/operations/roll/roll_plan.h"
#include "admin/operations/roll/roll_proof.h"
#include "admin/operations/roll/roll_record.h"
#include "admin/session/host.h"
#include "admin/state/figures.h"
#include "admin/state/votes.h"
#include "cli/crm/availability/availability_text.h"
#include "cli/crm/bootstrap/local_host.h"
#include "cli/crm/commands/node_files.h"
#include "cli/crm/planned/planned.h"
#include "cli/crm/planned/roll_job.h"
#include "cli/crm/planned/roll_outcome.h"
#include "cli/crm/planned/roll_progress.h"
#include "cli/crm/planned/roll_watch.h"
#include "cli/crm/planned/roll_worker.h"
#include "pengine/analysis/cluster_status.h"
#include "report/status/status_words.h"

namespace systole::crm {
namespace {

using Turns = std::vector<roll::PlannedTurn>;

std::uint64_t unix_now(Shell& shell) {
  return static_cast<std::uint64_t>(epoch_seconds(shell.context().now()));
}

// How long the last planned move of each service has taken.
std::map<std::string, std::int64_t> last_moves(Shell& shell) {
  ipc::AvailabilityRequest request;
  request.set_most_outages(20);
  const auto record = read_availability(**shell.session(), request).value_or(ipc::Availability());
  std::map<std::string, std::int64_t> times;
  for (const auto& resource : record.resources())
    for (const auto& outage : resource.outages())
      if (outage.planned() && outage.end_ms() != 0 && !outage.recovered_on().empty() &&
          outage.recovered_on() != outage.node() && outage.cause() != "stopped")
        times.try_emplace(resource.id(), outage.down_ms());
  return times;
}

// What the proofs of the services that run now would be.
struct ProofPlan {
  Seconds longest{0};
  std::set<std::string> unmonitored;
};

ProofPlan plan_proofs(Shell& shell, const cib::Document& document, const roll::Job& job) {
  const auto status = pengine::cluster_status(document, local_time(shell.context().now()));
  Words nodes;
  for (const pengine::NodeStatus& node : status.nodes) nodes.push_back(node.name);
  ProofPlan plan;
  for (const roll::Proof& proof : roll::proofs_on(document, status, nodes, job.proof_wait())) {
    if (proof.is_monitored)
      plan.longest = std::max(plan.longest, proof.wait);
    else
      plan.unmonitored.insert(cli::printable(proof.resource));
  }
  return plan;
}

std::string proof_text(const ProofPlan& plan, const roll::Job& job) {
  if (job.proof_wait() == Seconds(0))
    return "The roll does not wait to see whether services keep running on updated nodes.\n";
  const std::string wait = cli::duration_text(Milliseconds(plan.longest).count());
  std::string text;
  if (plan.longest > Seconds(0))
    text = fmt::format(
        "Before a node leaves, each service on an updated node must run for {} and pass a monitor.\n",
        job.has_proof_wait ? wait : "one monitor interval (" + wait + " at most)");
  if (!plan.unmonitored.empty())
    text +=
        fmt::format("Without a monitor, only the start is checked: {}.\n", fmt::join(plan.unmonitored, ", "));
  return text;
}

void show_plan(Shell& shell, const Turns& turns, const roll::Job& job, const cib::Document& document,
               const cli::Findings& objections, bool json) {
  const auto times = last_moves(shell);
  std::string text;
  cli::OrderedJson list = cli::OrderedJson::array();
  for (const roll::PlannedTurn& turn : turns) {
    text += fmt::format("{}. {}{}\n", list.size() + 1, cli::printable(turn.node),
                        turn.in_standby              ? " is in standby, and stays so"
                        : turn.interruptions.empty() ? ": no interruption"
                                                     : "");
    const auto described = [&](const roll::Interruption& each) {
      const auto last = times.find(each.service);
      const auto start = roll::recorded_time(document, each.service, "start");
      text += fmt::format("   {} {}{}{}\n", each.service,
                          each.to.empty()        ? "stops"
                          : each.to == each.from ? "restarts"
                                                 : "moves to " + cli::printable(join(each.to, ", ")),
                          each.on_return ? " when the node is back" : "",
                          each.to.empty()       ? ""
                          : last != times.end() ? "; its last move took " + duration_text(last->second)
                          : start               ? "; its start alone took " + duration_text(start->count())
                                                : "");
      return cli::OrderedJson{
          {"service", each.service},
          {"from", each.from},
          {"to", each.to},
          {"on_return", each.on_return},
          {"last_move_ms", last == times.end() ? cli::OrderedJson() : cli::OrderedJson(last->second)}};
    };
    list.push_back({{"node", turn.node},
                    {"in_standby", turn.in_standby},
                    {"interruptions", cli::json_array(turn.interruptions, described)}});
  }
  const ProofPlan proof = plan_proofs(shell, document, job);
  if (!turns.empty()) text += proof_text(proof, job);
  shell.out(json ? cli::json_line({{"turns", list},
                                   {"objections", cli::findings_json(objections)},
                                   {"prove_ms", Milliseconds(proof.longest).count()}})
                 : text);
}

// Tries again while somebody else changes the configuration first.
template <typename T>
Result<T> change_roll(Shell& shell, const std::function<Result<T>(const cib::Document&)>& change) {
  for (int attempt = 1;; ++attempt) {
    auto done = shell.fresh_document().and_then(change);
    if (done || done.error().code != Errc::kOld || attempt == 20) return done;
  }
}

template <typename Request>
Result<Change> commit_request(Shell& shell) {
  return change_roll<Change>(shell, [&](const cib::Document& live) -> Result<Change> {
    Change change{WorkingCopy::of(live.clone())};
    const auto done =
        roll::add(shell, Request{}, change).and_then([&] { return roll::commit_roll(shell, change); });
    if (!done) return fail(done.error());
    return change;
  });
}

bool abandon_roll(Shell& shell) {
  const auto change = commit_request<roll::Abandon>(shell);
  if (!change) return shell.error(change.error());
  // The workers keep the outcome too, but only a few seconds later.
  if (const auto last = cib::roll::read(change->copy.base))
    (void)roll::keep_outcome(shell.context().paths, **shell.session(), {last, false, unix_now(shell)});
  shell.info("the roll is abandoned");
  shell.report(change->notes);
  return shell.settle();
}

// Writes the record in the place of `old`, and then the jobs. The first node gets its job last, so nothing
// begins before all have theirs. `present` is for the node whose turn it is.
Result<roll::Record> enlist_nodes(Shell& shell, roll::Record record, const roll::Job& job,
                                  const roll::Job& present, const std::optional<roll::Record>& old) {
  record.id = fmt::format("{}-{}", cli::host_name(), to_ms(shell.context().now().time_since_epoch()));
  record.runs_command = !job.command.empty();
  record.reboots = job.reboots;
  std::vector<std::pair<std::unique_ptr<bootstrap::Host>, roll::Job>> hosts;
  for (const std::string& node : record.nodes) {
    auto host = host_of_node(shell, node);
    const auto unit = host.and_then([](const auto& each) { return each->unit(bootstrap::kRollUnit); });
    if (!unit) return fail(unit.error());
    if (!unit->installed)
      return fail(Errc::kUnsupported,
                  "{} lacks {}. A roll needs systemd and the packages of Systole on each node", node,
                  bootstrap::kRollUnit);
    if (!(*host)->unit(bootstrap::kUnit).value_or(bootstrap::UnitState()).active)
      return fail(Errc::kUnsupported, "the cluster on {} was not started by {}", node, bootstrap::kUnit);
    roll::Job own = node == record.node() ? present : job;
    own.id = record.id;
    if (hosts.size() < record.turn) own.stage = roll::Job::Stage::kDone;
    hosts.emplace(hosts.begin(), std::move(*host), std::move(own));
  }
  record.since = unix_now(shell);
  const auto written = change_roll<void>(shell, [&](const cib::Document& live) -> Result<void> {
    if (old ? cib::roll::read(live) != old : !cib::roll::property(live).empty())
      return fail(Errc::kExists, "{}",
                  old ? "the roll has changed meanwhile" : "another roll has begun meanwhile");
    return roll::write_record(shell, live, record);
  });
  if (!written) return fail(written.error());
  for (const auto& [host, own] : hosts) {
    if (const auto enlisted = host->enlist(own.text()); !enlisted) {
      (void)abandon_roll(shell);
      return fail(enlisted.error());
    }
  }
  return record;
}

// `job` with what the options say.
Result<roll::Job> with_options(roll::Job job, const PlannedArguments& arguments, Seconds limit) {
  const cli::Parsed& parsed = arguments.parsed;
  job.command = parsed.value("run", job.command);
  job.reboots |= parsed.has("reboot");
  job.loses_quorum |= parsed.has("lose-quorum");
  std::ranges::copy(arguments.tolerance.may_stop, std::back_inserter(job.may_stop));
  std::ranges::copy(arguments.ignored, std::back_inserter(job.ignored));
  if (!parsed.has("prove")) return job;
  const auto wait = cli::parse_interval(parsed.value("prove"));
  if (!wait || *wait < Seconds(0))
    return fail(Errc::kInvalidArgument, "--prove needs a time, such as 5min, or 0");
  if (*wait >= limit)
    return fail(Errc::kInvalidArgument, "--prove must be shorter than --timeout, which is {}",
                cli::duration_text(Milliseconds(limit).count()));
  job.has_proof_wait = true;
  job.proof_seconds = static_cast<std::uint64_t>(std::chrono::ceil<Seconds>(*wait).count());
  return job;
}

Result<roll::Job> present_job(Shell& shell, const roll::Record& record) {
  const auto text = host_of_node(shell, record.node()).and_then([&](const auto& host) {
    return host->read(bootstrap::roll_job_path(shell.context().paths));
  });
  if (!text) return fail(text.error());
  const auto job = roll::Job::from(text->value_or(""));
  if (!job || job->id != record.id)
    return fail(Errc::kNotFound, "{} has lost its job; abandon the roll, and begin a new one",
                cli::printable(record.node()));
  return *job;
}

// Only root may change the jobs, so this takes ssh. It gives the roll a new id, by which the workers notice
// it.
Result<roll::Record> amend_roll(Shell& shell, const PlannedArguments& arguments) {
  const auto seen = await_readiness(shell, {}, {}, [](const cli::Finding&) { return false; });
  if (!seen) return fail(seen.error());
  const auto old = cib::roll::read(seen->document);
  if (!old || old->halted.empty())
    return fail(Errc::kNotFound, "there is no halted roll whose options could be changed");
  if (cli::user_name() != "root")
    return fail(Errc::kInvalidArgument, "only root can change the options of a roll");
  const Seconds limit = arguments.parsed.has("timeout") ? arguments.limit : Seconds(old->limit);
  auto present = present_job(shell, *old).and_then([&](roll::Job job) {
    return with_options(std::move(job), arguments, limit);
  });
  if (!present) return fail(present.error());
  present->knows_failures = false;
  present->trouble.clear();
  roll::Job job = *present;
  job.stage = roll::Job::Stage::kWaiting;
  job.has_left = false;
  job.failure.clear();
  job.last.reset();
  roll::Record record = roll::resumed(*old, unix_now(shell));
  if (arguments.parsed.has("run")) {
    const roll::Correction correction = roll::corrected(*old, unix_now(shell));
    record = correction.record;
    job.repairs = std::max(job.repairs, correction.repairs);
    std::ranges::move(roll::damage_among(seen->objections), std::back_inserter(job.damage));
    *present = job;
  }
  shell.info(cli::printable(
      fmt::format("{} {}", arguments.parsed.has("run") ? "the new command is for" : "the roll goes on with",
                  fmt::join(record.nodes.begin() + record.turn, record.nodes.end(), ", "))));
  record.limit = static_cast<std::uint64_t>(limit.count());
  return enlist_nodes(shell, record, job, *present, old);
}

bool resume_roll(Shell& shell, const PlannedArguments& arguments) {
  const cli::Parsed& parsed = arguments.parsed;
  const bool amends = std::ranges::any_of(
      parsed.given, [](const auto& option) { return option.first != "resume" && option.first != "no-wait"; });
  const auto record = amends ? amend_roll(shell, arguments).transform([](roll::Record next) {
    return std::optional(std::move(next));
  })
                             : commit_request<roll::Resume>(shell).transform([&](const Change& change) {
                                 shell.report(change.notes);
                                 return cib::roll::read(change.copy.mine);
                               });
  return record ? parsed.has("no-wait") || follow_roll(shell, *record) : shell.error(record.error());
}

bool begin_roll(Shell& shell, const PlannedArguments& arguments) {
  const cli::Parsed& parsed = arguments.parsed;
  const bool checks = parsed.has("check"), only_looks = checks || parsed.has("dry-run");
  const auto job = with_options({}, arguments, arguments.limit);
  if (!job) return shell.error(job.error());
  auto seen = await_readiness(shell, arguments.tolerance, Seconds(10), [](const cli::Finding& each) {
    return each.kind == cli::Finding::Kind::kBusy;
  });
  if (!seen) return shell.error(seen.error());
  Words nodes = parsed.operands;
  for (const std::string& name : nodes) {
    if (seen->info.find(name) == nullptr)
      return shell.error(cli::printable(name) + " is not a node in corosync.conf");
    if (std::ranges::count(nodes, name) > 1) return shell.error(cli::printable(name) + " is named twice");
  }
  if (nodes.empty())
    for (const cli::ClusterInfo::Node& node : seen->info.nodes) nodes.push_back(node.name);
  // Where the order makes no difference, this node comes last, so that its terminal shows most of the roll.
  std::ranges::stable_partition(nodes,
                                [&](const std::string& node) { return node != seen->info.local_node; });
  const LocalTime now = local_time(shell.context().now());
  const pengine::Present present = cli::present_of(seen->info);
  for (const std::string& node : nodes) {
    if (!seen->info.find(node)->member)
      seen->objections.push_back({.text = cli::printable(node) + " is not a member",
                                  .kind = cli::Finding::Kind::kNodeAbsent,
                                  .object = node});
    else
      cli::append(seen->objections, roll::objections_to_leaving(shell, *seen, node, *job));
  }
  const Turns turns = checks ? Turns() : roll::plan_turns(seen->document, now, present, nodes);
  if (arguments.json || seen->objections.empty())
    show_plan(shell, turns, *job, seen->document, seen->objections, arguments.json);
  if (!seen->objections.empty()) {
    for (const pengine::NodeStatus& node : pengine::cluster_status(seen->document, now).nodes)
      if (node.standby) shell.warn(cli::printable(node.name) + " is in standby, and takes over nothing");
    return refuse_for(shell, "the cluster is not ready for a roll", seen->objections);
  }
  if (only_looks) return true;
  if (cli::user_name() != "root") return shell.error("only root can begin a roll");
  if (shell.can_ask() && !shell.confirm("Begin the roll")) return shell.error("nothing was changed");
  roll::Record first{.limit = static_cast<std::uint64_t>(arguments.limit.count())};
  for (const roll::PlannedTurn& turn : turns) first.nodes.push_back(turn.node);
  const auto record = enlist_nodes(shell, first, *job, *job, std::nullopt);
  if (!record) return shell.error(record.error());
  shell.info(
      "the roll has begun, and goes on without this command. To watch it from any node: crm cluster roll "
      "--follow");
  return parsed.has("no-wait") || follow_roll(shell, *record);
}

bool goes_with(const std::string& mode, const std::string& option) {
  if (mode.empty() || option == mode) return true;
  if (mode == "status") return option == "output-as";
  const Words resumes{"no-wait", "run", "prove", "may-stop", "ignore", "lose-quorum", "timeout"};
  return mode == "resume" && std::ranges::count(resumes, option) > 0;
}

}  // namespace

bool run_roll(Shell& shell, const Invocation& call) {
  const auto arguments = planned_arguments(shell, call,
                                           {{"run", 0, cli::Option::Takes::kValue, "COMMAND"},
                                            {"reboot"},
                                            {"prove", 0, cli::Option::Takes::kValue, "TIME"},
                                            {"lose-quorum"},
                                            {"dry-run"},
                                            {"check"},
                                            {"no-wait"},
                                            {"status"},
                                            {"follow"},
                                            {"resume"},
                                            {"abandon"},
                                            {"work"}},
                                           std::chrono::hours(1));
  if (!arguments) return shell.error(arguments.error());
  const cli::Parsed& parsed = arguments->parsed;
  const std::string mode = parsed.last_of({"status", "follow", "resume", "abandon", "work"});
  for (const auto& [option, value] : parsed.given)
    if (!goes_with(mode, option))
      return shell.error(fmt::format("--{} cannot be combined with --{}", mode, option));
  if (!mode.empty() && !parsed.operands.empty()) return shell.usage(call);
  if (mode == "work") return roll::work(shell);
  if (mode == "status") return show_roll(shell, arguments->json);
  if (mode == "follow") return follow_roll(shell, std::nullopt);
  if (mode == "abandon") return abandon_roll(shell);
  if (parsed.count("run") > 1 || (parsed.has("run") && parsed.value("run").empty()))
    return shell.error("--run takes one command for /bin/sh; join several with &&");
  if (parsed.value("run").starts_with('-'))
    return shell.error(cli::printable("--run needs a command, and not the option " + parsed.value("run")));
  if (mode == "resume") return resume_roll(shell, *arguments);
  if (arguments->json && !parsed.has("dry-run") && !parsed.has("check"))
    return shell.error("JSON is offered with --dry-run, --check and --status");
  return begin_roll(shell, *arguments);
}

}  // namespace systole::crm
