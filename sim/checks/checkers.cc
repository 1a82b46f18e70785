#include "sim/checks/checkers.h"

#include <algorithm>

#include "sim/checks/check_sickness.h"

namespace systole::sim {
namespace {

using Kind = ClusterWorld::Event::Kind;

constexpr CheckerName kNames[] = {
    {"S1 single activation",
     "what may be active once is active once, a clone no oftener than it may, on hosts with power"},
    {"S2 fencing before recovery",
     "what a lost node may hold starts elsewhere only after that life of it is confirmed down"},
    {"S3 true fencing",
     "a fencing counts as done only if the target had no power at some moment of the life it was meant for"},
    {"S4 who may fence",
     "nobody without quorum shoots whom it cannot see; of two nodes only one shoots, and none that has not "
     "seen the other since it started"},
    {"S5 stale orders",
     "no action of another view, another DC or an earlier life runs, none oftener than ordered; activation "
     "tokens grow"},
    {"S6 views", "a view's id means one set of members, ids of a node grow over its lives, lives grow"},
    {"S6 quorum",
     "who is quorate has more than half of the votes, its device's among them, or is one of two and has seen "
     "the other since it started"},
    {"S6 one quorum",
     "with a quorum device, or where nodes elect whose votes decide: never are two views quorate that share "
     "no member"},
    {"S6 device's vote",
     "and never is its vote counted in two such views, nor, of a disk, where heuristics have not passed for "
     "long"},
    {"S7 total order",
     "members of a view deliver the same messages in the same order, and those who move on together the "
     "same "
     "set"},
    {"S7 outsiders", "no altered, foreign or repeated datagram is taken"},
    {"S8 one document", "members of a view have one document under one version"},
    {"S8 continued CIB", "no node drops a change that was made with quorum for a CIB that its own continues"},
    {"S8 acknowledged change",
     "what was acknowledged is still so in the end, set or deleted, after crashes and power losses"},
    {"S9 valid", "every configuration on the way is a valid document"},
    {"S9 replay", "a digest kept step by step is the document's; the journal gives back the configuration"},
    {"S10 order",
     "`then` starts (or is promoted) only while `first` is not stopped (demoted), is not ordered to 30 s "
     "after it is known dead, and is stopped before it"},
    {"S10 colocation",
     "what must not be together is not together; at rest what must run with something does"},
    {"S10 location",
     "no agent starts anything where a location forbids it, or looks for it where resource-discovery does"},
    {"S11 one action", "a resource on a node has one action at a time"},
    {"S12 promoted", "no more instances are promoted than may be"},
    {"S16 pure plans",
     "the same document gives the same plan, whether planned anew or followed step by step"},
    {"S17 secrets", "no parameter's secret and no key is in a log"},
    {"S18 maintenance",
     "in maintenance mode nothing is started, stopped, promoted or demoted, nobody fenced"},
    {"S19 wrong node", "a fencing device cuts the power only of a node whose fencing was ordered"},
    {"S20 one survivor",
     "two nodes never switch each other off with devices that act within 4 s, or with turns"},
    {"S21 verified plans", "the verifier finds no harm in any plan, with orders and colocations too"},
    {"S22 live migration", "a virtual machine that is only ever moved is booted once"},
    {"S23 invariants", "after every event, the state of each node passes its own check_invariants()"},
    {"S24 needless harm",
     "nothing is fenced, stopped or demoted for a lone brief fault (brief-faults) or a sick disk (sick)"},
    {"N no-quorum-policy", "nothing starts without quorum, and what runs stops where the policy says so"},
    {"S15 fencing storm",
     "a minority shoots no more nodes in 10 s than it has members, a majority none of its members but where "
     "a stop failed"},
    {"L1 one view", "once faults have stopped there is one view of all nodes"},
    {"L2 one DC", "and one DC, which is idle"},
    {"L3 what runs", "and every service runs where the document says, and nothing remains to be done"},
    {"L4 fencing ends",
     "whoever asks for a fencing hears how it ended, at most 15 s after the timeout of the last device that "
     "was tried"},
    {"L4 first turn",
     "one of two nodes that take turns waits no longer than its forecast says, unless it stood still or a "
     "fencing came before"},
    {"L5 one configuration", "and one document on all nodes"},
    {"L6 no ping-pong", "no service is started more than 30 times on the way"},
    {"L7 answers", "every administrator's question is answered"},
    {"L8 calm ring", "20 views within a second at most; no more than 40 on the way to calm, none then"},
    {"L9 silent hosts",
     "a node that dies is out of its peers' views in 2 s, in 6 s while others come and die, if nothing ails "
     "them; plus the wait for `consensus`"},
    {"L10 a side goes on",
     "with a quorum device that works: somebody is quorate four of its timeouts after the last trouble; and "
     "the "
     "last node alive stays so"},
    {"L11 stored key",
     "at rest each node's disk has the cluster's key, or its daemon has said that it has not"},
    {"L12 failover",
     "what nothing keeps from running runs: at rest, and in each part with quorum two minutes after the last "
     "trouble, whoever stays dead, and without a cleanup after failed checks or crashes; and its DC plans "
     "anew as often as cluster-recheck-interval says"},
    {"L13 no fencing loop",
     "no node is fenced three times for failed stops of a resource, with no successful action of it there in "
     "between; nor five times if the resource runs elsewhere"},
    {"L14 stack runs",
     "if a healthy node with quorum could hold a whole stack, it runs and is promoted within 90 s"},
    {"L15 notifications",
     "an instance that is active through another's start, stop, promotion or demotion is told afterwards, "
     "within 90 s"},
    {"L16 sickness known", "every member knows a sickness, its cause and its end within 15 s (sick)"},
    {"L17 changes go on",
     "a change is acknowledged as if the sick members were off: in 3 s, or 75 s into a hang (sick)"},
    {"L18 healthy node admitted", "a sick disk does not keep a healthy node out of the ring (sick)"},
    {"L19 stuck executor", "a stuck executor leaves no service unmonitored for more than 75 s (sick)"},
    {"H1 no false pass",
     "health fails for a service that is down beyond its timeouts, or after a failed attempt (--health)"},
    {"H2 no false alarm", "a minute after all is well, health fails only for what is still true (--health)"},
    {"H3 alerts",
     "each lasting outage has one alert at its beginning, and each incident one at its end (--health)"},
    {"H4 sick nodes", "health and its alerts name the sick members, and no others (sick, --health)"},
    {"P1 committed configuration",
     "no node gives up what people have committed, and each chapter ends with all of it (past)"},
    {"P2 foreign resource", "no resource of another cluster starts on a node (past)"},
    {"P3 set aside",
     "a foreign configuration is set aside and reported, and the cluster's own never is (past)"},
    {"P4 removed node", "a removed node is fenced at most once in a view, and does not stay unclean (past)"},
    {"P5 twin", "a twin of a running node starts nothing, fences nobody and changes no view (past)"},
    {"P6 no command", "the cluster forms, and takes changes, whatever its disks hold (past)"},
    {"D determinism", "one seed gives one story (--twice)"},
};

}  // namespace

std::span<const CheckerName> checker_names() { return kNames; }

void Bench::violated(const char* checker, const std::string& what) {
  if (!violation.empty()) return;
  violation = fmt::format("{}: {}", checker, what);
  world().trace("VIOLATION " + violation);
}

bool Bench::quorate(const Cluster::Machine& m) const {
  const unsigned device = cluster.shape().device_votes;
  const std::size_t votes = m.view.members.size() + (m.quorum.device_casts ? device : 0);
  if (m.quorum.two_node) return m.seen_all;            // wait_for_all
  if (workload.votes_vary()) return m.quorum.quorate;  // S6 one quorum judges that.
  return 2 * votes > workload.nodes + device;
}

bool Bench::majority(const Cluster::Machine& m) const {
  return workload.votes_vary() ? m.quorum.quorate : 2 * m.view.members.size() > workload.nodes;
}

bool shows_a_key(std::string_view line) {
  constexpr std::size_t kLongest = 64;  // Of a SHA-256 digest in hexadecimal.
  std::size_t run = 0;
  for (const char c : line) {
    const bool coded = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                       c == '+' || c == '/' || c == '=';
    run = coded ? run + 1 : 0;
    if (run > kLongest) return true;
  }
  return false;
}

bool ticket_granted(const cib::Document& document) {
  const pugi::xml_node ticket = document.section("status").child("tickets").child("ticket_state");
  return ticket.attribute("granted").as_bool();
}

LastAction last_action(pugi::xml_node lrm_resource) {
  LastAction last;
  int call = -1;
  for (const pugi::xml_node op : lrm_resource.children("lrm_rsc_op")) {
    const int at = op.attribute("call-id").as_int(-1);
    if (at < call || op.attribute("interval").as_int(0) != 0) continue;
    call = at;
    last = {op.attribute("operation").value(), op.attribute("rc-code").as_int(-1)};
  }
  return last;
}

Checkers::Checkers(Cluster& cluster, const Workload& workload) : bench_{cluster, workload, {}} {
  auto promises = std::make_unique<Promises>(bench_);
  auto rest = std::make_unique<Rest>(bench_);
  promises_ = promises.get();
  rest_ = rest.get();
  checkers_.push_back(check_services(bench_));
  checkers_.push_back(check_recovery(bench_));
  checkers_.push_back(check_agents(bench_));
  checkers_.push_back(check_views(bench_));
  checkers_.push_back(check_delivery(bench_));
  checkers_.push_back(check_departures(bench_));
  checkers_.push_back(check_device(bench_));
  checkers_.push_back(check_elections(bench_));
  checkers_.push_back(check_documents(bench_));
  checkers_.push_back(check_failover(bench_));
  checkers_.push_back(check_power_cuts(bench_));
  checkers_.push_back(check_fencing(bench_));
  checkers_.push_back(check_fencing_loops(bench_));
  checkers_.push_back(check_requests(bench_));
  checkers_.push_back(check_orders(bench_));
  checkers_.push_back(check_places(bench_));
  checkers_.push_back(check_plans(bench_));
  checkers_.push_back(check_keys(bench_));
  checkers_.push_back(check_harm(bench_));
  checkers_.push_back(check_stacks(bench_));
  checkers_.push_back(check_notifications(bench_));
  if (workload.sick) {
    checkers_.push_back(check_sickness(bench_));
    checkers_.push_back(check_sick_changes(bench_));
  }
  checkers_.push_back(std::move(promises));
  checkers_.push_back(std::move(rest));
  for (auto& checker : checkers_) cluster.observe(checker.get());
  cluster.real().listen([this](const ClusterWorld::Event& event) {
    story(event);
    for (auto& checker : checkers_) checker->happened(event);
  });
  cluster.world().checker = [this](const Host* host) { check_invariants(host); };
}

// An event of one host changes no other host's node.
void Checkers::check_invariants(const Host* host) {
  for (const auto& m : bench_.cluster.machines()) {
    if ((host != nullptr && m->host != host) || !m->alive()) continue;
    if (const auto holds = m->node->check_invariants(); !holds)
      bench_.violated("S23 invariants", fmt::format("{}: {}", m->name, holds.error().message));
  }
}

Checkers::~Checkers() { bench_.cluster.forget_observers(); }

void Checkers::story(const ClusterWorld::Event& event) {
  if (!bench_.world().traced()) return;
  const char* verb = nullptr;
  switch (event.kind) {
    case Kind::kStarted:
      verb = "runs";
      break;
    case Kind::kStopped:
      verb = "is stopped";
      break;
    case Kind::kDied:
      verb = "has died";
      break;
    case Kind::kPromoted:
      verb = "is promoted";
      break;
    case Kind::kDemoted:
      verb = "is demoted";
      break;
    case Kind::kAgentRuns:
      if (event.notice.starts_with("post"))
        bench_.world().trace(
            fmt::format("WORLD {} is told {} on {}", event.resource, event.notice, event.node));
      return;
    case Kind::kPowerOff:
      return bench_.world().trace(fmt::format("WORLD {} has no power, by {}", event.node, event.by));
    case Kind::kPowerOn:
      return bench_.world().trace(fmt::format("WORLD {} has power again, by {}", event.node, event.by));
    case Kind::kFenceRuns:
      return bench_.world().trace(
          fmt::format("WORLD {} asks a device: {} {}", event.by, event.action, event.node));
    default:
      return;
  }
  bench_.world().trace(fmt::format("WORLD {} {} on {}", event.resource, verb, event.node));
}

void Checkers::acknowledged(const std::string& mark, std::optional<bool> there) {
  promises_->acknowledged(mark, there);
}
void Checkers::asked(const std::string& what) { promises_->asked(what); }
void Checkers::answered(const std::string& what) { promises_->answered(what); }
std::string Checkers::not_yet_stable() { return rest_->not_yet_stable(); }
LeftToDo Checkers::left_to_do() { return rest_->left_to_do(); }
void Checkers::calm() { rest_->calm(); }

void Checkers::idle() {
  for (auto& checker : checkers_) checker->idle();
}

void Checkers::add(std::unique_ptr<Checker> checker) {
  bench_.cluster.observe(checkers_.emplace_back(std::move(checker)).get());
}

void Checkers::at_rest() {
  for (auto& checker : checkers_) checker->at_rest();
}

// --- S8 and L7 --------------------------------------------------------------------------------------------

void Promises::acknowledged(const std::string& mark, std::optional<bool> there) {
  if (there)
    marks_[mark] = *there;
  else
    marks_.erase(mark);
}

// A disk that lied may have lost what a majority was told by then.
void Promises::on_end(Cluster::Machine& m) {
  if (m.disk.lied > std::exchange(lied_[m.id], m.disk.lied)) marks_.clear();
}

void Promises::answered(const std::string& what) {
  if (--owed_[what] < 0) bench_.violated("L7 answers", what + " was answered twice");
}

void Promises::at_rest() {
  for (const auto& [what, owed] : owed_) {
    if (owed > 0) return bench_.violated("L7 answers", what + " was never answered");
  }
  const std::string document = bench_.cluster.machines()[0]->node->cib().document().serialize();
  for (const auto& [mark, there] : marks_) {
    if ((document.find('"' + mark + '"') != std::string::npos) != there)
      return bench_.violated("S8 acknowledged change",
                             mark + (there ? " is lost" : " was deleted and is back"));
  }
}

}  // namespace systole::sim
