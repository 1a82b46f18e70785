// The cluster of a workload: its nodes, resources and constraints. Its faults are drawn in faults.cc.
#include "sim/workload.h"

#include <algorithm>

#include "sim/draft.h"

namespace systole::sim {
namespace {

constexpr unsigned kMostShaped = 8;  // Nodes.

Workload::Order in_order(const std::string& first, const std::string& then) { return {{{first}}, {then}}; }

class Draft {
 public:
  Draft(std::uint64_t seed, unsigned nodes, Shaping shaping)
      : random_(seed ^ 0x776f726b6c6f6164ULL),
        shape_(seed ^ 0x7368617065ULL),
        rare_(seed ^ 0x72617265ULL),
        cables_(seed ^ 0x6361626c6573ULL) {
    draw_nodes();
    if (shaping.remote) w_.nodes = std::clamp(w_.nodes, 2U, 5U);
    if (nodes > 0) w_.nodes = nodes;
    utilization_ = random_.chance(0.2);
    template_ = shape_.chance(0.2);
    w_.takes_turns = SeededRandom(seed ^ 0x7475726e73ULL).chance(0.25);
    if (random_.chance(0.15)) w_.ticket = "ticketA";
    w_.secret = fmt::format("s3cret-{:x}", random_.next());
    for (std::uint64_t i = 0, count = 1 + random_.below(6); i < count; ++i) draw_part(i);
    draw_ties();
    draw_tag();
    draw_date();
    if (shaping.remote) {
      add_shape(seed, shaping);
      SeededRandom remotes(seed ^ 0x72656d6f7465ULL);
      w_.remotes = draw_remotes(remotes, parts_, ties_);
      return;
    }
    for (Tie& tie : draw_rare_ties(rare_, parts_, w_.nodes)) ties_.push_back(std::move(tie));
    SeededRandom bundles(seed ^ 0x62756e646c65ULL);
    draw_bundle(bundles, parts_, ties_, w_.nodes);
    add_shape(seed, shaping);
  }
  Workload assemble(const Drop& drop);

 private:
  void draw_nodes();
  void draw_part(std::uint64_t i);
  void draw_ties();
  void draw_ticket();
  void draw_sets();
  void draw_tag();
  void draw_date();
  void draw_location(std::uint64_t i);
  void allow_promotion(std::size_t at);
  std::string primitive(const std::string& id, bool stateful, bool migrates);
  void add_shape(std::uint64_t seed, Shaping shaping);
  std::string document(const std::string& resources, const std::string& constraints);
  void note_owed(const Part& part);

  SeededRandom random_;
  SeededRandom shape_;   // How the same things are written.
  SeededRandom rare_;    // Constraints that few clusters have.
  SeededRandom cables_;  // Of fencing devices.
  Workload w_;
  bool utilization_ = false;
  bool template_ = false;  // Some primitives are made from one.
  std::string tags_;
  std::vector<Part> parts_;
  std::vector<Tie> ties_;
};

// Rarely the large ones: of 64 nodes a seed takes as long as a hundred others.
void Draft::draw_nodes() {
  const std::uint64_t kind = random_.below(1000);
  w_.nodes = kind < 20    ? 1
             : kind < 170 ? 2
             : kind < 600 ? 3
             : kind < 960 ? static_cast<unsigned>(4 + random_.below(3))
             : kind < 992 ? static_cast<unsigned>(7 + random_.below(6))
             : kind < 998 ? static_cast<unsigned>(13 + random_.below(12))
                          : static_cast<unsigned>(25 + random_.below(40));
  w_.links = random_.chance(0.25) ? 2 : 1;
  if (random_.chance(0.2)) w_.drift = random_.chance(0.2) ? 0.01 : 0.0005;
}

void Draft::add_shape(std::uint64_t seed, Shaping shaping) {
  if (shaping.shape == Shape::kNone || w_.nodes < 2 || w_.nodes > kMostShaped) return;
  if (shaping.alone) {
    parts_.clear();
    ties_.clear();
    tags_.clear();
    w_.ticket.clear();
    w_.ticketed.clear();
    w_.ticket_loss = "stop";
  }
  SeededRandom random(seed ^ 0x737461636b73ULL);
  draw_shape(random, shaping.shape, parts_, ties_, w_.nodes);
  w_.shape = shaping.shape;
  w_.recheck = std::chrono::minutes(15);  // The default: a plan that was left out does not come by itself.
}

std::string Draft::primitive(const std::string& id, bool stateful, bool migrates) {
  const bool made = template_ && !stateful && shape_.chance(0.6);
  std::string xml = made ? fmt::format(R"(<primitive id="{}" template="dummies">)", id)
                         : fmt::format(R"(<primitive id="{}" class="ocf" provider="pacemaker" type="{}">)",
                                       id, stateful ? "Stateful" : "Dummy");
  std::vector<std::pair<std::string, std::string>> values;
  if (random_.chance(0.5)) {
    values.emplace_back("migration-threshold", std::to_string(1 + random_.below(3)));
    values.emplace_back("failure-timeout", "20s");
  }
  if (migrates) values.emplace_back("allow-migrate", "true");
  if (random_.chance(0.2)) values.emplace_back("priority", std::to_string(random_.below(10)));
  xml += meta(id, values);
  if (random_.chance(0.3)) {
    xml += fmt::format(R"(<instance_attributes id="{0}-params">{1}</instance_attributes>)", id,
                       nvpair(id + "-params", "passwd", w_.secret));
  }
  if (utilization_) {
    xml += fmt::format(R"(<utilization id="{0}-util">{1}</utilization>)", id,
                       nvpair(id + "-util", "memory", std::to_string(1 + random_.below(4))));
  }
  xml += fmt::format(R"(<operations><op id="{0}-start" name="start" interval="0" timeout="10s"/>)"
                     R"(<op id="{0}-stop" name="stop" interval="0" timeout="10s"/>)"
                     R"(<op id="{0}-mon" name="monitor" interval="{1}s" timeout="5s"/>)",
                     id, 2 + random_.below(18));
  if (stateful) {
    xml += fmt::format(R"(<op id="{0}-pmon" name="monitor" interval="{1}s" timeout="5s" role="Promoted"/>)",
                       id, 21 + random_.below(10));
  }
  return xml + "</operations></primitive>";
}

void Draft::draw_part(std::uint64_t i) {
  const std::string id = fmt::format("r{}", i);
  const std::uint64_t kind = random_.below(20);
  Part part;
  if (kind < 10) {  // A primitive.
    const bool migrates = random_.chance(0.2);
    part = {id, primitive(id, false, migrates), {{id, id}}, true};
    part.services[0].migrates = migrates;
  } else if (kind < 14) {  // A group.
    part.id = "g" + id;
    part.plain = true;
    const std::uint64_t members = 2 + random_.below(2);
    std::string inside;
    for (std::uint64_t n = 0; n < members; ++n) {
      const std::string member = id + static_cast<char>('a' + n);
      inside += primitive(member, false, false);
      part.services.push_back({member, part.id});
    }
    part.xml = fmt::format(R"(<group id="{}">{}</group>)", part.id, inside);
  } else {  // A clone of a primitive or group, or a promotable one.
    part.id = "c" + id;
    const bool promotable = kind >= 17, group = kind == 16;
    const bool unique = !promotable && !group && random_.chance(0.2);
    std::vector<std::pair<std::string, std::string>> values;
    const unsigned on_node = unique ? 2 : 1;
    const unsigned most =
        random_.chance(0.5) ? static_cast<unsigned>(1 + random_.below(w_.nodes)) : w_.nodes * on_node;
    values.emplace_back("clone-max", std::to_string(most));
    if (unique) values.emplace_back("globally-unique", "true");
    if (unique) values.emplace_back("clone-node-max", std::to_string(on_node));
    if (random_.chance(0.3)) values.emplace_back("interleave", "true");
    const bool notify = random_.chance(0.3);
    if (notify) values.emplace_back("notify", "true");
    if (random_.chance(0.2)) values.emplace_back("ordered", "true");
    unsigned promoted = 0;
    if (promotable) {
      promoted = random_.chance(0.8) ? 1 : 2;
      values.emplace_back("promotable", "true");
      values.emplace_back("promoted-max", std::to_string(promoted));
    }
    std::string inside;
    const auto add = [&](const std::string& member) {
      inside += primitive(member, promotable, false);
      // Of a globally unique clone each instance is a service of its own.
      for (unsigned n = 0; unique && n < most; ++n)
        part.services.push_back({fmt::format("{}:{}", member, n), part.id});
      if (!unique)
        part.services.push_back(
            {.id = member, .top = part.id, .most = most, .promoted = promoted, .notified = notify});
    };
    add(group ? id + "a" : id);
    if (group) {
      add(id + "b");
      inside = fmt::format(R"(<group id="g{}">{}</group>)", id, inside);
    }
    part.xml = fmt::format(R"(<clone id="{}">{}{}</clone>)", part.id, meta(part.id, values), inside);
  }
  parts_.push_back(std::move(part));
}

void Draft::draw_location(std::uint64_t i) {
  const std::size_t at = random_.below(parts_.size());
  const std::string node = fmt::format("n{}", 1 + random_.below(w_.nodes));
  const bool never = random_.chance(0.2);
  const std::string score = never ? "-INFINITY" : std::to_string(random_.below(400));
  const std::string id = fmt::format("loc{}", i), &rsc = parts_[at].id;
  Tie tie{fmt::format(R"(<rsc_location id="{}" rsc="{}" node="{}" score="{}"/>)", id, rsc, node, score),
          {at}};
  if (!random_.chance(0.7)) {
    tie.xml = fmt::format(
        R"(<rsc_location id="{0}" rsc="{1}"><rule id="{0}-r" score="{2}">)"
        R"(<expression id="{0}-e" attribute="#uname" operation="eq" value="{3}"/></rule></rsc_location>)",
        id, rsc, score, node);
  }
  if (never) ban(tie, parts_[at], {.nodes = {node}});
  ties_.push_back(std::move(tie));
}

// Simulated agents give no promotion scores: without these nobody would ever be promoted.
void Draft::allow_promotion(std::size_t at) {
  ties_.push_back(
      {fmt::format(
           R"(<rsc_location id="prom{0}" rsc="{1}"><rule id="prom{0}-r" role="Promoted" score="5">)"
           R"(<expression id="prom{0}-e" attribute="#uname" operation="defined"/></rule></rsc_location>)",
           at, parts_[at].id),
       {at}});
}

// Pairs of neighbours, the later after or with the earlier: no loops.
void Draft::draw_ties() {
  for (std::uint64_t i = random_.below(4); i > 0; --i) draw_location(i);
  for (std::size_t at = 0; at < parts_.size(); ++at)
    if (parts_[at].services[0].promoted > 0) allow_promotion(at);
  for (std::size_t i = 0; i + 1 < parts_.size(); ++i) {
    const Part &a = parts_[i], &b = parts_[i + 1];
    if (random_.chance(0.35)) {
      const std::uint64_t kind = random_.below(10);
      const char* name = kind < 7 ? "Mandatory" : kind < 9 ? "Optional" : "Serialize";
      Tie tie{fmt::format(R"(<rsc_order id="o{}" first="{}" then="{}" kind="{}"/>)", i, a.id, b.id, name),
              {i, i + 1}};
      if (kind < 7 && a.plain && b.plain)
        tie.rules.orders.push_back(in_order(a.services.back().id, b.services.front().id));
      ties_.push_back(std::move(tie));
    }
    const std::uint64_t kind = random_.below(10);
    if (kind < 3) {
      const std::string score = kind == 0 ? "100" : "INFINITY";
      Tie tie{fmt::format(R"(<rsc_colocation id="c{}" rsc="{}" with-rsc="{}" score="{}"/>)", i, b.id, a.id,
                          score),
              {i, i + 1}};
      if (kind != 0 && a.plain && b.plain)
        tie.rules.with.push_back({a.services.back().id, b.services.front().id});
      ties_.push_back(std::move(tie));
    } else if (kind < 5) {
      Tie tie{fmt::format(R"(<rsc_colocation id="c{}" rsc="{}" with-rsc="{}" score="-INFINITY"/>)", i, b.id,
                          a.id),
              {i, i + 1}};
      for (const auto& x : a.services) {
        for (const auto& y : b.services) {
          if (a.plain && b.plain) tie.rules.apart.push_back({x.id, y.id});
        }
      }
      ties_.push_back(std::move(tie));
    } else if (kind < 6 && b.services[0].promoted > 0) {
      ties_.push_back(
          {fmt::format(
               R"(<rsc_colocation id="c{}" rsc="{}" with-rsc="{}" with-rsc-role="Promoted" score="INFINITY"/>)",
               i, a.id, b.id),
           {i + 1, i}});
    }
  }
  draw_sets();
  if (!w_.ticket.empty()) draw_ticket();
}

void Draft::draw_ticket() {
  std::size_t at = random_.below(parts_.size());
  w_.ticket_loss = random_.below(3) == 1 ? "freeze" : "stop";
  if (rare_.chance(0.25)) w_.ticket_loss = "fence";
  if (rare_.chance(0.25)) {
    w_.ticket_loss = "demote";
    const auto promotable =
        std::ranges::find_if(parts_, [](const Part& p) { return p.services[0].promoted > 0; });
    w_.ticket_promotes = promotable != parts_.end();
    if (w_.ticket_promotes) at = static_cast<std::size_t>(promotable - parts_.begin());
  }
  for (const auto& service : parts_[at].services) w_.ticketed.push_back(service.id);
  ties_.push_back(
      {fmt::format(R"(<rsc_ticket id="t0" rsc="{}" {}ticket="{}" loss-policy="{}"/>)", parts_[at].id,
                   w_.ticket_promotes ? R"(rsc-role="Promoted" )" : "", w_.ticket, w_.ticket_loss),
       {at}});
}

// One ordered and one colocated set over the first three primitives, the later after or with the earlier as
// in the pairs above: no loops.
void Draft::draw_sets() {
  std::vector<std::size_t> plain = lone_primitives(parts_);
  if (plain.size() < 3) return;
  plain.resize(3);
  const auto drawn = random_.chance(0.3);
  const bool sequential = drawn && random_.chance(0.7);
  std::string refs;
  for (const std::size_t i : plain) refs += fmt::format(R"(<resource_ref id="{}"/>)", parts_[i].id);
  Tie order{
      fmt::format(
          R"(<rsc_order id="os" kind="Mandatory"><resource_set id="os-0" sequential="{}">{}</resource_set></rsc_order>)",
          sequential, refs),
      plain};
  Tie together{
      fmt::format(
          R"(<rsc_colocation id="cs" score="INFINITY"><resource_set id="cs-0">{}</resource_set></rsc_colocation>)",
          refs),
      plain};
  for (std::size_t i = 0; i + 1 < plain.size(); ++i) {
    const Workload::Pair pair{parts_[plain[i]].services[0].id, parts_[plain[i + 1]].services[0].id};
    if (sequential) order.rules.orders.push_back(in_order(pair.first, pair.then));
    together.rules.with.push_back(pair);
  }
  if (drawn) ties_.push_back(std::move(order));
  if (shape_.chance(0.3)) ties_.push_back(std::move(together));
}

// The first primitives have a name together: what follows them, and where they are best.
void Draft::draw_tag() {
  const std::vector<std::size_t> lone = lone_primitives(parts_);
  if (lone.size() < 3 || !shape_.chance(0.3)) return;
  std::string refs;
  Tie after{R"(<rsc_order id="otag" first="early" then=")" + parts_[lone[2]].id + R"(" kind="Mandatory"/>)",
            {lone[0], lone[1], lone[2]}};
  for (std::size_t i = 0; i < 2; ++i) {
    refs += fmt::format(R"(<obj_ref id="{}"/>)", parts_[lone[i]].id);
    after.rules.orders.push_back(in_order(parts_[lone[i]].services[0].id, parts_[lone[2]].services[0].id));
  }
  tags_ = fmt::format(R"(<tags><tag id="early">{}</tag></tags>)", refs);
  ties_.push_back(std::move(after));
  ties_.push_back({R"(<rsc_location id="loctag" rsc="early" node="n1" score="50"/>)", {lone[0], lone[1]}});
}

// A place that is better from some minute on, by the DC's clock.
void Draft::draw_date() {
  if (!shape_.chance(0.1)) return;
  const std::size_t at = shape_.below(parts_.size());
  ties_.push_back(
      {fmt::format(
           R"(<rsc_location id="later" rsc="{}"><rule id="later-r" score="300" boolean-op="and">)"
           R"(<expression id="later-e" attribute="#uname" operation="eq" value="n{}"/>)"
           R"(<date_expression id="later-d" operation="gt" start="2026-01-01T00:{:02}:00Z"/></rule></rsc_location>)",
           parts_[at].id, 1 + shape_.below(w_.nodes), 1 + shape_.below(9)),
       {at}});
}

std::string Draft::document(const std::string& resources, const std::string& constraints) {
  const bool racks = constraints.find(R"(node-attribute="rack")") != std::string::npos;
  std::string nodes;
  for (unsigned i = 1; i <= w_.nodes; ++i) {
    const std::string capacity = utilization_
                                     ? fmt::format(R"(<utilization id="nodes-{0}-util">{1}</utilization>)", i,
                                                   nvpair(fmt::format("nodes-{}-util", i), "memory", "8"))
                                     : "";
    const std::string rack =
        racks ? fmt::format(R"(<instance_attributes id="nodes-{0}">{1}</instance_attributes>)", i,
                            nvpair(fmt::format("nodes-{}", i), "rack", rack_of(std::to_string(i))))
              : "";
    nodes += fmt::format(R"(<node id="{0}" uname="n{0}">{1}{2}</node>)", i, rack, capacity);
  }
  const std::string set = "cib-bootstrap-options";
  std::string properties = nvpair(set, "stonith-enabled", "true") +
                           nvpair(set, "no-quorum-policy", w_.no_quorum_policy) +
                           nvpair(set, "cluster-recheck-interval", fmt::format("{}s", w_.recheck.count()));
  if (w_.takes_turns) properties += nvpair(set, "stonith-head-start", "turns");
  if (utilization_) properties += nvpair(set, "placement-strategy", "balanced");
  Wiring switches;
  switches.second_switch = random_.chance(0.4);
  switches.two_feeds = w_.two_feeds = switches.second_switch && shape_.chance(0.4) && w_.remotes.empty();
  const FencingSetup fencing = set_up_fencing(draw_wiring(cables_, switches, w_.node_parts), w_.nodes);
  w_.outlets = fencing.outlets;
  const std::string ticket =
      w_.ticket.empty()
          ? ""
          : fmt::format(R"(<tickets><ticket_state id="{}" granted="true"/></tickets>)", w_.ticket);
  const std::string stickiness = std::to_string(random_.below(3) * 100);
  const std::string dummies =
      template_ ? R"(<template id="dummies" class="ocf" provider="pacemaker" type="Dummy"/>)" : "";
  return R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>)" +
         fmt::format(R"(<cluster_property_set id="{}">{}</cluster_property_set></crm_config><nodes>)", set,
                     properties) +
         nodes + "</nodes><resources>" + dummies + resources + fencing.resources +
         "</resources><constraints>" + constraints + "</constraints>" + tags_ + fencing.topology +
         R"(<rsc_defaults><meta_attributes id="rsc-options">)" +
         nvpair("rsc-options", "resource-stickiness", stickiness) +
         "</meta_attributes></rsc_defaults></configuration><status>" + ticket + "</status></cib>";
}

// Each member of a group, some instance of a clone or bundle.
void Draft::note_owed(const Part& part) {
  if (part.services.empty()) return;
  const std::string& first = part.services[0].id;
  if (part.stacked || utilization_ || std::ranges::count(w_.ticketed, first) > 0) return;
  std::vector<std::string> all;
  for (const auto& service : part.services) {
    if (part.plain) w_.owed.push_back({part.id, {service.id}});
    all.push_back(service.id);
  }
  if (!part.plain) w_.owed.push_back({part.id, std::move(all)});
}

Workload Draft::assemble(const Drop& drop) {
  w_.resource_parts = parts_.size();
  w_.constraint_parts = ties_.size();
  w_.no_quorum_policy = random_.chance(0.7) ? "stop" : random_.chance(0.5) ? "freeze" : "suicide";
  if (shape_.chance(0.1)) w_.no_quorum_policy = "demote";
  w_.node_parts = w_.nodes;
  if (drop.nodes > 0) w_.nodes = drop.nodes;
  std::string resources, constraints;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    if (drop.resources.contains(i)) continue;
    resources += parts_[i].xml;
    w_.habits.insert(parts_[i].habits.begin(), parts_[i].habits.end());
    w_.has_bundle |= parts_[i].xml.starts_with("<bundle");
    w_.services.insert(w_.services.end(), parts_[i].services.begin(), parts_[i].services.end());
    for (std::size_t n = 0; parts_[i].plain && n + 1 < parts_[i].services.size(); ++n) {
      w_.rules.orders.push_back(in_order(parts_[i].services[n].id, parts_[i].services[n + 1].id));
    }
  }
  std::set<std::size_t> dependent;
  for (std::size_t i = 0; i < ties_.size(); ++i) {
    const Tie& tie = ties_[i];
    const bool gone = drop.constraints.contains(i) ||
                      std::any_of(tie.parts.begin(), tie.parts.end(),
                                  [&](std::size_t p) { return drop.resources.contains(p); });
    if (gone) continue;
    constraints += tie.xml;
    w_.rules.add(tie.rules);
    if (!tie.parts.empty()) dependent.insert(tie.parts.begin() + 1, tie.parts.end());
  }
  for (std::size_t i = 0; i < parts_.size(); ++i)
    if (!drop.resources.contains(i) && !dependent.contains(i)) note_owed(parts_[i]);
  w_.steady = w_.services.size();
  for (const char* id : {"x0", "x1"}) w_.services.push_back({.id = id, .top = id, .comes_and_goes = true});
  w_.cib = document(resources, constraints);
  return w_;
}

}  // namespace

std::string nvpair(const std::string& id, const std::string& name, const std::string& value) {
  return fmt::format(R"(<nvpair id="{}-{}" name="{}" value="{}"/>)", id, name, name, value);
}

std::string meta(const std::string& id, const MetaValues& values) {
  if (values.empty()) return {};
  std::string xml = fmt::format(R"(<meta_attributes id="{}-meta">)", id);
  for (const auto& [name, value] : values) xml += nvpair(id + "-meta", name, value);
  return xml + "</meta_attributes>";
}

const Workload::Service* Workload::service(const std::string& id) const {
  const auto found =
      std::find_if(services.begin(), services.end(), [&](const Service& s) { return s.id == id; });
  return found == services.end() ? nullptr : &*found;
}

void Workload::Rules::add(const Rules& more) {
  const auto append = [](auto& all, const auto& some) { all.insert(all.end(), some.begin(), some.end()); };
  append(orders, more.orders);
  append(apart, more.apart);
  append(with, more.with);
  append(apart_in_racks, more.apart_in_racks);
  append(with_in_racks, more.with_in_racks);
  append(bans, more.bans);
  append(stacks, more.stacks);
}

std::string rack_of(const std::string& node) { return node.back() % 2 == 0 ? "east" : "west"; }

std::vector<std::size_t> lone_primitives(const std::vector<Part>& parts) {
  std::vector<std::size_t> lone;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].plain && parts[i].services.size() == 1 && !parts[i].services[0].migrates) lone.push_back(i);
  }
  return lone;
}

Workload draw_cluster(std::uint64_t seed, unsigned nodes, const Drop& drop, Shaping shaping) {
  return Draft(seed, nodes, shaping).assemble(drop);
}

void draw_device(SeededRandom& random, Workload& w, Milliseconds timeout) {
  using Options = membership::DeviceOptions;
  Options& d = w.device;
  d.model = random.chance(0.65) ? Options::Model::kNet : Options::Model::kDisk;
  d.timeout = timeout;
  d.host = "arbitrator";
  d.path = "/dev/shared";
  d.sync_timeout = 3 * d.timeout;
  d.connect_timeout = d.timeout * 4 / 5;
  d.interval = d.timeout / 10;
  d.algorithm = random.chance(0.6) ? Options::Algorithm::kFfsplit : Options::Algorithm::kLms;
  d.tie_breaker = random.chance(0.5) ? Options::TieBreaker::kLowest : Options::TieBreaker::kHighest;
  d.keep_active = random.chance(0.5);
  if (random.chance(0.4)) {
    Options::Heuristics& h = d.heuristics;
    h.mode = random.chance(0.5) ? Options::Heuristics::Mode::kOn : Options::Heuristics::Mode::kSync;
    h.timeout = d.timeout / 2;
    h.sync_timeout = d.timeout / 4;
    h.interval = random.chance(0.5) ? 3 * d.timeout : d.timeout / 4;
    h.tko = 1 + static_cast<unsigned>(random.below(3));
    h.commands = {{"ping", {"/bin/ping"}}};
    w.heuristics_take = random.chance(0.5) ? d.timeout / 3 : Milliseconds(20);
  }
  w.device_votes = votes_of(d, w.nodes);
}

unsigned votes_of(const membership::DeviceOptions& device, unsigned nodes) {
  using Options = membership::DeviceOptions;
  const bool one = device.model == Options::Model::kNet && device.algorithm == Options::Algorithm::kFfsplit;
  return one && nodes > 1 ? 1 : nodes - 1;
}

std::string describe(const Workload& w) {
  using Options = membership::DeviceOptions;
  const char* device = w.device_votes == 0                              ? ""
                       : w.device.model == Options::Model::kDisk        ? ", a quorum disk"
                       : w.device.algorithm == Options::Algorithm::kLms ? ", an arbitrator (lms)"
                                                                        : ", an arbitrator (ffsplit)";
  const char* quorum = !w.elects()                   ? ""
                       : !w.quorum.auto_tie_breaker  ? ", last_man_standing"
                       : !w.quorum.last_man_standing ? ", auto_tie_breaker"
                                                     : ", last_man_standing, auto_tie_breaker";
  return fmt::format("{}{} nodes, {} links{}{}{}, {} services, {} faults over {} s",
                     w.scenario.empty() ? "" : w.scenario + ": ", w.nodes, w.links, device, quorum,
                     w.newcomer          ? ", one is added"
                     : w.remotes.empty() ? ""
                                         : fmt::format(", {} remote or guest nodes", w.remotes.size()),
                     w.steady, w.faults.size(), std::chrono::duration_cast<Seconds>(w.faults_end).count());
}

}  // namespace systole::sim
