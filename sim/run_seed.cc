#include "sim/run_seed.h"

#include "sim/past/run_past.h"
#include "sim/run.h"
#include "sim/sbd/run_sbd.h"

namespace systole::sim {
namespace {

constexpr Duration kLook = Milliseconds(500);
constexpr int kQuietLooks = Bounds::kQuiet / kLook;

Workload draw(std::uint64_t seed, const SeedOptions& options) {
  return options.scenario.empty() ? draw_workload(seed, options.profile, options.drop)
                                  : draw_scenario(options.scenario, seed, options.drop);
}

}  // namespace

Run::Run(std::uint64_t seed, const SeedOptions& options, Workload workload, Time begin, const Adjust& adjust)
    : world_(seed),
      workload_(std::move(workload)),
      begin_(begin),
      cluster_(start(seed, options, adjust)),
      checkers_(*cluster_, workload_) {
  if (options.checker != nullptr) checkers_.add(options.checker(checkers_.bench()));
}

// A life that ends answers what was asked: whoever listens must still be there.
Run::~Run() { cluster_->end(); }

void Run::go(Allows allows) {
  injector_.emplace(
      *cluster_, workload_,
      Injector::Administration{
          [this](const std::string& mark, std::optional<bool> there) { checkers_.acknowledged(mark, there); },
          [this](const std::string& what) { checkers_.asked(what); },
          [this](const std::string& what) { checkers_.answered(what); },
          [this](const std::string& what) { checkers_.bench().violated("S7 outsiders", what); },
          std::move(allows)});
  injector_->schedule();
  const Time end(workload_.faults_end);
  while (world_.now() < end && checkers_.violation().empty()) world_.run_for(Milliseconds(100));
  injector_->calm();
  checkers_.calm();
  if (workload_.has_bundle) looked_at_ = world_.now() + Bounds::kBundle;
  rest();
}

SeedResult Run::result() {
  if (!checkers_.violation().empty() || !restless_input_.empty()) {
    for (const auto& m : cluster_->machines())
      if (m->alive())
        world_.trace(fmt::format("DOCUMENT of {}: {}", m->name, m->node->cib().document().serialize()));
  }
  return {checkers_.violation(), world_.digest(), world_.events(),     workload_.nodes,
          world_.now() - begin_, world_.rested(), describe(workload_), restless_input_};
}

std::unique_ptr<Cluster> Run::start(std::uint64_t seed, const SeedOptions& options, const Adjust& adjust) {
  if (options.trace) {
    world_.on_trace = [this, trace = options.trace](Time when, std::string_view line) {
      look_for_secrets(line);
      trace(Time(when - begin_), line);
    };
  } else if (seed % 16 == 0) {
    world_.on_trace = [this](Time, std::string_view line) { look_for_secrets(line); };
  }
  world_.run_until(begin_);
  world_.trace(describe(workload_));
  ClusterShape shape;
  shape.nodes = workload_.nodes;
  shape.links = workload_.links;
  shape.drift = workload_.drift;
  shape.cib = workload_.cib;
  shape.cib.insert(shape.cib.rfind("</configuration>"), options.alerts);
  shape.older = workload_.older;
  // Any of the versions before this one.
  const auto [oldest, newest] = membership::kLevels;
  shape.before = {oldest, static_cast<std::uint8_t>(oldest + seed % (newest - oldest))};
  shape.device_votes = workload_.device_votes;
  shape.device = workload_.device;
  shape.device_changes = std::ranges::count(workload_.faults, "change-arbitrator", &Fault::kind) > 0;
  shape.quorum = workload_.quorum;
  shape.newcomer = workload_.newcomer;
  shape.remotes = workload_.remotes;
  shape.has_helpers = workload_.sick;
  shape.wait_for_consensus = seed % 3 != 2;
  // S16 makes every plan twice, so it runs in only one of 16 seeds.
  shape.double_checks = seed % 16 == 1;
  if (adjust) adjust(shape);
  auto cluster = std::make_unique<Cluster>(world_, std::move(shape));
  cluster->real().heuristics_take = workload_.heuristics_take;
  cluster->real().two_feeds = workload_.two_feeds;
  cluster->real().outlets = workload_.outlets;
  cluster->real().habits = workload_.habits;
  cluster->real().warm_up = workload_.checks;
  return cluster;
}

void Run::look_for_secrets(std::string_view line) {
  secret_seen_ |= !workload_.secret.empty() && line.find(workload_.secret) != std::string_view::npos;
  secret_seen_ |= shows_a_key(line);
}

// Until all has been well for a while. False: the bound has passed, or something was violated.
bool Run::settle(Duration bound) {
  const Time end = world_.now() + bound;
  std::string missing = "L1 one view: not looked";
  int quiet = 0;
  while (world_.now() < end && checkers_.violation().empty() && quiet < kQuietLooks) {
    world_.run_for(kLook);
    // A host that was powered off by a late device is given power again by the administrator.
    injector_->switch_on();
    const std::string now = checkers_.not_yet_stable();
    quiet = now.empty() && world_.now() > looked_at_ ? quiet + 1 : 0;
    if (!now.empty()) missing = now;  // The last trouble is told, also when it had just gone.
  }
  if (secret_seen_)
    checkers_.bench().violated("S17 secrets", "a log line shows a resource's password, or a key");
  if (!checkers_.violation().empty()) return false;
  if (quiet == kQuietLooks) return true;
  const std::size_t colon = missing.find(": ");
  checkers_.bench().violated(
      missing.substr(0, colon).c_str(),
      fmt::format("{} s after {}: {}", bound / Seconds(1),
                  planned_anew_ ? "it planned anew" : "faults stopped", missing.substr(colon + 2)));
  return false;
}

// A plan's outcome may make another placement the better one: mostly once or twice, and for some
// configurations for ever. tests/differential/restless.py checks that those do not rest under Pacemaker
// either.
void Run::rest() {
  Duration bound = Bounds::kRest + Bounds::kEachNode * cluster_->machines().size();
  for (int plans = 0; settle(bound); ++plans) {
    checkers_.idle();
    const LeftToDo left = checkers_.left_to_do();
    if (left.action.empty()) return checkers_.at_rest();
    if (plans == Bounds::kPlans) {
      if (!left.moves)
        checkers_.bench().violated("L6 no ping-pong",
                                   "the same again whenever it plans anew: " + left.action);
      world_.trace("RESTLESS whenever it plans anew something moves: " + left.action);
      restless_input_ = left.input;
      return checkers_.at_rest();
    }
    if (Cluster::Machine* dc = cluster_->dc()) dc->node->recheck();
    planned_anew_ = true;
    bound = Bounds::kEachPlan;
  }
}

SeedResult run_seed(std::uint64_t seed, const SeedOptions& options) {
  if (options.profile == Profile::kPast && options.scenario.empty()) return run_past(seed, options);
  if (options.profile == Profile::kSbd && options.scenario.empty()) return run_sbd(seed, options);
  Run run(seed, options, draw(seed, options));
  run.go();
  return run.result();
}

}  // namespace systole::sim
