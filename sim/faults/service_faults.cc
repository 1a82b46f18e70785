// Services that have health checks, keep failing, or take long for their actions.
#include <algorithm>
#include <array>

#include "sim/draft.h"
#include "sim/faults/faults.h"

namespace systole::sim {
namespace {

constexpr std::array<std::string_view, 8> kActions{"start",      "stop",         "promote", "demote",
                                                   "migrate_to", "migrate_from", "notify",  "probe"};
// These make the cluster act, and abort the transition that is running.
constexpr std::array kOccasions{"service-dies", "service-dies",    "service-dies",   "admin-move",
                                "admin-move",   "admin-standby",   "admin-cleanup",  "admin-role",
                                "admin-mark",   "admin-parameter", "admin-resource", "admin-ticket",
                                "shutdown",     "crash-host",      "switchover",     "member-sticks"};
constexpr std::array kRemoteOccasions{"remote-dies", "remote-reset", "remote-leaves", "remote-cut",
                                      "admin-remote"};

template <class Range>
const auto& one_of(const Range& range, SeededRandom& random) {
  return range[random.below(range.size())];
}

// False: it is an instance of a unique clone or a part of a bundle, and has no element of its own.
bool add_check(std::string& cib, const std::string& service) {
  const std::size_t primitive = cib.find(fmt::format(R"(<primitive id="{}")", service));
  if (primitive == std::string::npos) return false;
  const std::string url = fmt::format("tcp://{}:1", service);
  const std::string set = fmt::format(R"(<meta_attributes id="{}-meta">)", service);
  if (const std::size_t at = cib.find(set); at != std::string::npos)
    cib.insert(at + set.size(), nvpair(service + "-meta", "health-check", url));
  else
    cib.insert(cib.find('>', primitive) + 1, meta(service, {{"health-check", url}}));
  return true;
}

// Each service has a random stream of its own, so that leaving one out changes nothing about the others.
void draw_checks(std::uint64_t seed, Workload& w) {
  for (const Workload::Service& service : std::span(w.services).first(w.steady)) {
    std::uint64_t own = seed;
    for (const char c : service.id) own = own * 131 + static_cast<std::uint8_t>(c);
    SeededRandom random(own);
    if (random.chance(0.5) && add_check(w.cib, service.id))
      w.checks[service.id] = random.chance(0.5) ? Duration{} : random.between({}, Seconds(5));
  }
}

}  // namespace

void draw_service_faults(SeededRandom& random, Workload& w) {
  const std::uint64_t checks = random.next();
  const bool checked = random.chance(0.6);
  if (checked) draw_checks(checks, w);
  const Duration end = w.faults_end;
  for (const auto& [kind, often] : {std::pair{"slow-actions", 0.8},
                                    {"slow-actions", 0.5},
                                    {"service-crashes", 0.6},
                                    {"promotion-fails", 0.25},
                                    {"check-fails", checked ? 0.8 : 0},
                                    {"check-fails", checked ? 0.3 : 0}}) {
    if (!random.chance(often)) continue;
    // A few last for so long that a service which fails everywhere tries the next node.
    const bool is_long = std::string_view(kind) != "slow-actions" && random.chance(0.06);
    const Fault fault{
        kind, random.between({}, end), random.next(), 0,
        is_long ? random.between(Seconds(660), Seconds(900)) : random.between(Seconds(20), Seconds(180))};
    w.faults.push_back(fault);
    if (is_long || random.chance(0.5)) w.faults_end = std::max(w.faults_end, fault.when + fault.lasts);
  }
  if (w.faults_end > end) {
    w.faults.push_back({"mended", end, random.next()});
    w.faults.push_back({"heal", end, random.next()});
    w.faults.push_back({"services-good", w.faults_end, random.next()});
  }
  std::ranges::stable_sort(w.faults, {}, &Fault::when);
}

void Injector::give_occasion(SeededRandom& random) {
  const bool remote = !workload_.remotes.empty() && random.chance(0.4);
  inject({remote ? one_of(kRemoteOccasions, random) : one_of(kOccasions, random), {}, random.next()});
}

void Injector::slow_actions(Cluster::Machine& /*unused*/, SeededRandom& random) {
  ClusterWorld& real = cluster_.real();
  real.slow.clear();
  const double often = random.chance(0.5) ? 0.25 : 0.7;
  for (const Workload::Service& service : workload_.services)
    for (const std::string_view action : kActions)
      if (random.chance(often))
        real.slow[{service.id, std::string(action)}] = 10 + static_cast<int>(random.below(71));
  real.on_slow = [this, own = SeededRandom(random.next()), left = 2 + random.below(6),
                  round = flapping_](Duration takes) mutable {
    if (left == 0 || own.chance(0.5)) return;
    --left;
    world_.after(own.between({}, takes), [this, round, details = SeededRandom(own.next())]() mutable {
      if (round == flapping_) give_occasion(details);
    });
  };
  world_.after(lasts_, [&real, round = ++slowness_, this] {
    if (round == slowness_) real.slow.clear();
  });
  give_occasion(random);
}

// On the node where it has its highest role, or on all nodes. Returns that place.
std::optional<ClusterWorld::Place> Injector::keep_failing(ServiceFault fault, SeededRandom& random) {
  std::vector<std::string> services;
  for (const Workload::Service& service : std::span(workload_.services).first(workload_.steady))
    if (fault == ServiceFault::kFailsCheck ? workload_.checks.contains(service.id)
                                           : fault == ServiceFault::kCrashes || service.promoted > 0)
      services.push_back(service.id);
  if (services.empty()) return std::nullopt;
  ClusterWorld& real = cluster_.real();
  const std::string service = one_of(services, random);
  std::vector<std::string> nodes = real.where_promoted(service);
  if (nodes.empty() || random.chance(0.4)) nodes = real.where(service);
  ClusterWorld::Place place{nodes.empty() || random.chance(0.4) ? "" : one_of(nodes, random), service};
  world_.trace(fmt::format("FAULT it is {} on {}, for {} s", service,
                           place.first.empty() ? "all nodes" : place.first, lasts_ / Seconds(1)));
  real.service_faults.emplace(place, fault);
  world_.after(lasts_, [this, place, fault] {
    if (cluster_.real().service_faults.erase({place, fault}) > 0)
      world_.trace(fmt::format("FAULT {} is repaired", place.second));
  });
  return place;
}

void Injector::check_fails(Cluster::Machine& /*unused*/, SeededRandom& random) {
  keep_failing(ServiceFault::kFailsCheck, random);
}

void Injector::promotion_fails(Cluster::Machine& /*unused*/, SeededRandom& random) {
  const auto place = keep_failing(ServiceFault::kFailsPromotion, random);
  if (!place) return;
  for (const std::string& node : cluster_.real().where_promoted(place->second))
    cluster_.real().die(node, place->second);
}

void Injector::service_crashes(Cluster::Machine& /*unused*/, SeededRandom& random) {
  const auto place = keep_failing(ServiceFault::kCrashes, random);
  if (!place) return;
  const Duration lives = random.between(Milliseconds(100), Seconds(random.chance(0.5) ? 2 : 15));
  const auto crash = [this, service = place->second](const std::string& node) {
    if (cluster_.real().has(ServiceFault::kCrashes, node, service)) cluster_.real().die(node, service);
  };
  for (const std::string& node : cluster_.real().where(place->second)) crash(node);
  cluster_.real().listen([this, crash, lives, service = place->second](const ClusterWorld::Event& event) {
    if (event.kind == ClusterWorld::Event::Kind::kStarted && event.resource == service)
      world_.after(lives, [crash, node = event.node] { crash(node); });
  });
}

void Injector::services_good(Cluster::Machine& /*unused*/, SeededRandom& /*unused*/) {
  cluster_.real().service_faults.clear();
  cluster_.real().slow.clear();
}

}  // namespace systole::sim
