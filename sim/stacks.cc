// Configurations that people run: PostgreSQL with addresses on its primary, a file server on DRBD, and
// virtual machines. They are written as those agents' manuals advise, with details drawn.
#include "sim/draft.h"

namespace systole::sim {
namespace {

using Up = Workload::Up;

// How the constraints of the layer above a clone are written.
enum class Follows {
  kBothWays,   // One mandatory order.
  kStartOnly,  // A mandatory order of the start, and an optional one of the stop.
};

class Shaper {
 public:
  Shaper(SeededRandom& random, std::vector<Part>& parts, unsigned nodes)
      : random_(random), parts_(parts), nodes_(nodes) {}

  Tie postgres();
  Tie nfs();
  Tie machines();

 private:
  std::string primitive(const Workload::Service& service, MetaValues values);
  void add(Part part);
  void add_clone(const Workload::Service& service, MetaValues values, AgentHabits habits);
  void add_group(const std::string& id, std::vector<Workload::Service> members, const MetaValues& values);
  void put_on(const Up& below, const std::string& below_top, const Workload::Service& above, Follows follows);
  void prefer(const std::string& top);
  MetaValues limits();
  Duration slowness() { return random_.between(Milliseconds(200), Seconds(8)); }

  SeededRandom& random_;
  std::vector<Part>& parts_;
  unsigned nodes_;
  Tie tie_;
};

std::string Shaper::primitive(const Workload::Service& service, MetaValues values) {
  const auto op = [&](const char* id, const char* name, std::uint64_t interval, const char* more) {
    return fmt::format(R"(<op id="{}-{}" name="{}" interval="{}s" timeout="20s"{}/>)", service.id, id, name,
                       interval, more);
  };
  const std::uint64_t interval = 4 + random_.below(12);
  std::string ops = op("start", "start", 0, "") + op("mon", "monitor", interval, "") +
                    op("stop", "stop", 0, service.blocks ? R"( on-fail="block")" : "");
  if (service.promoted > 0) ops += op("pmon", "monitor", interval - 1, R"( role="Promoted")");
  if (service.migrates) values.emplace_back("allow-migrate", "true");
  return fmt::format(
      R"(<primitive id="{}" class="ocf" provider="pacemaker" type="{}">{}<operations>{}</operations></primitive>)",
      service.id, service.promoted > 0 ? "Stateful" : "Dummy", meta(service.id, values), ops);
}

void Shaper::add(Part part) {
  part.stacked = true;
  tie_.parts.push_back(parts_.size());
  parts_.push_back(std::move(part));
}

void Shaper::add_clone(const Workload::Service& service, MetaValues values, AgentHabits habits) {
  values.emplace_back("clone-max", std::to_string(service.most));
  if (service.promoted > 0) values.emplace_back("promotable", "true");
  if (service.notified) values.emplace_back("notify", "true");
  add({.id = service.top,
       .xml = fmt::format(R"(<clone id="{}">{}{}</clone>)", service.top, meta(service.top, values),
                          primitive(service, {})),
       .services = {service},
       .habits = {{service.id, std::move(habits)}}});
}

void Shaper::add_group(const std::string& id, std::vector<Workload::Service> members,
                       const MetaValues& values) {
  std::string inside;
  for (Workload::Service& member : members) {
    member.top = id;
    inside += primitive(member, {});
    tie_.rules.stacks.back().push_back({member.id});
  }
  add({.id = id,
       .xml = fmt::format(R"(<group id="{}">{}{}</group>)", id, meta(id, values), inside),
       .services = std::move(members),
       .plain = true});
}

// A colocation and an order.
void Shaper::put_on(const Up& below, const std::string& below_top, const Workload::Service& above,
                    Follows follows) {
  const bool both_ways = follows == Follows::kBothWays;
  tie_.xml += fmt::format(
      R"(<rsc_colocation id="{0}-with" rsc="{0}" with-rsc="{1}"{2} score="INFINITY"/>)"
      R"(<rsc_order id="{0}-after" first="{1}" first-action="{3}" then="{0}" then-action="start" symmetrical="{4}"/>)",
      above.top, below_top, below.promoted ? R"( with-rsc-role="Promoted")" : "",
      below.promoted ? "promote" : "start", both_ways);
  if (!both_ways) {
    tie_.xml += fmt::format(
        R"(<rsc_order id="{0}-stops" first="{1}" first-action="demote" then="{0}" then-action="stop" kind="Optional" symmetrical="false"/>)",
        above.top, below_top);
  }
  using Down = Workload::Order::Down;
  tie_.rules.orders.push_back({{below}, {above.id}, both_ways ? Down::kBefore : Down::kFreely});
  tie_.rules.with.push_back({below.service, above.id});
}

void Shaper::prefer(const std::string& top) {
  tie_.xml += fmt::format(R"(<rsc_location id="{0}-prefers" rsc="{0}" node="n{1}" score="50"/>)", top,
                          1 + random_.below(nodes_));
}

// Without a threshold, a resource whose monitor always fails is restarted in place for ever.
MetaValues Shaper::limits() {
  const char* const stickiness[] = {"0", "100", "1000", "INFINITY"};
  MetaValues values{{"resource-stickiness", stickiness[random_.below(std::size(stickiness))]}};
  values.emplace_back("migration-threshold", std::to_string(1 + random_.below(2)));
  return values;
}

Tie Shaper::postgres() {
  const MetaValues values{{"resource-stickiness", random_.chance(0.8) ? "INFINITY" : "100"},
                          {"migration-threshold", "1"}};
  const Workload::Service database{
      .id = "pg", .top = "pg-clone", .most = nodes_, .promoted = 1, .notified = true};
  // Some agents leave their score behind when they stop.
  const AgentHabits::Scores scores = random_.chance(0.7) ? AgentHabits::Scores{"", "100", "1000"}
                                                         : AgentHabits::Scores{"1000", "1000", "1001"};
  add_clone(database, values, {scores, slowness()});
  tie_.rules.stacks.push_back({{database.id, true}});
  const bool blocks = random_.chance(0.4);
  std::vector<Workload::Service> addresses;
  for (std::uint64_t i = 0, count = 2 + random_.below(2); i < count; ++i)
    addresses.push_back({.id = fmt::format("vip{}", i), .blocks = blocks});
  add_group("vips", addresses, values);
  put_on({database.id, true}, database.top, parts_.back().services.front(),
         random_.chance(0.7) ? Follows::kBothWays : Follows::kStartOnly);
  return tie_;
}

Tie Shaper::nfs() {
  const MetaValues values = limits();
  const Workload::Service disk{.id = "drbd", .top = "drbd-clone", .most = 2, .promoted = 1, .notified = true};
  add_clone(disk, values, {AgentHabits::Scores{"", "10000", "10000"}, slowness()});
  Workload::Ban diskless;
  for (unsigned i = 3; i <= nodes_; ++i) {  // Two nodes have a copy.
    tie_.xml += fmt::format(R"(<rsc_location id="no-disk{0}" rsc="{1}" node="n{0}" score="-INFINITY"/>)", i,
                            disk.top);
    diskless.nodes.insert(diskless.nodes.end(), fmt::format("n{}", i));
  }
  ban(tie_, parts_.back(), diskless);
  tie_.rules.stacks.push_back({{disk.id, true}});
  std::vector<Workload::Service> members;
  for (const char* id : {"fs", "nfsd", "export", "nfs-ip"}) members.push_back({.id = id, .top = id});
  if (random_.chance(0.5)) {
    add_group("nfs", members, values);
    put_on({disk.id, true}, disk.top, parts_.back().services.front(), Follows::kBothWays);
  } else {
    for (const Workload::Service& member : members) {
      put_on(tie_.rules.stacks.back().back(), parts_.back().id, member, Follows::kBothWays);
      add({.id = member.id, .xml = primitive(member, values), .services = {member}, .plain = true});
      tie_.rules.stacks.back().push_back({member.id});
    }
  }
  if (random_.chance(0.4)) prefer(parts_.back().id);
  return tie_;
}

Tie Shaper::machines() {
  const MetaValues values = limits();
  const Workload::Service storage{.id = "store", .top = "store-clone", .most = nodes_};
  const bool stored = random_.chance(0.5);
  if (stored) add_clone(storage, values, {});
  for (std::uint64_t i = 0, count = 1 + random_.below(3); i < count; ++i) {
    const std::string id = fmt::format("vm{}", i);
    const Workload::Service machine{.id = id, .top = id, .migrates = true};
    add({.id = id,
         .xml = primitive(machine, values),
         .services = {machine},
         .plain = true,
         .habits = {{id, {.slow = slowness()}}}});
    Workload::Stack& stack = tie_.rules.stacks.emplace_back();
    if (stored) stack.push_back({storage.id});
    stack.push_back({id});
    if (stored) put_on({storage.id}, storage.top, machine, Follows::kBothWays);
    if (random_.chance(0.3)) prefer(id);
  }
  return tie_;
}

}  // namespace

void draw_shape(SeededRandom& random, Shape shape, std::vector<Part>& parts, std::vector<Tie>& ties,
                unsigned nodes) {
  Shaper shaper(random, parts, nodes);
  ties.push_back(shape == Shape::kPostgres ? shaper.postgres()
                 : shape == Shape::kNfs    ? shaper.nfs()
                                           : shaper.machines());
}

}  // namespace systole::sim
