#include "sim/past/play.h"

#include "membership/crypto/key.h"

namespace systole::sim {
namespace {

// The clocks of one chapter may have jumped by hours, and other clusters run on the first day.
Time beginning_of_chapter(unsigned number) { return Time(std::chrono::days(1 + number)); }

}  // namespace

Play::Play(const Workload& workload, const Chapter& chapter, Heritage& heritage, const SeedOptions& options)
    : chapter_(chapter),
      heritage_(heritage),
      random_(chapter.draw ^ 0x706c6179ULL),
      run_(chapter.draw, options, workload_of(workload), beginning_of_chapter(heritage.chapters),
           [&](ClusterShape& shape) {
             shape.unlisted = workload.nodes - shape.nodes;
             renew(shape);
           }),
      cluster_(run_.cluster()),
      administrator_(run_.checkers().bench()) {
  auto judge = std::make_unique<PastJudge>(run_.checkers().bench(), heritage_.committed);
  judge_ = judge.get();
  run_.checkers().add(std::move(judge));
}

Workload Play::workload_of(Workload workload) {
  workload.newcomer = chapter_.event == Chapter::Event::kAddNode && chapter_.live;
  workload.nodes = chapter_.nodes + (workload.newcomer ? 1 : 0);
  workload.earlier_marks = 100 * heritage_.chapters;
  return workload;
}

// The details are drawn whether or not they are used, so that leaving one out changes no other.
void Play::renew(ClusterShape& shape) {
  const bool founds = chapter_.event == Chapter::Event::kFounding;
  const std::string uuid = fmt::format("{:016x}{:016x}", random_.next(), chapter_.draw);
  const bool founded_with_uuid = random_.chance(0.5);
  Bytes key(membership::kNewKey);
  random_.fill(key);
  if (chapter_.renewed.name) heritage_.name = fmt::format("sim{}", heritage_.chapters);
  if (chapter_.renewed.uuid || (founds && founded_with_uuid)) heritage_.uuid = uuid;
  if (chapter_.renewed.key || founds) heritage_.key = key;
  if (chapter_.renewed.addresses) ++heritage_.subnet;
  shape.name = heritage_.name;
  shape.uuid = heritage_.uuid;
  shape.key = heritage_.key;
  shape.subnet = heritage_.subnet;
  shape.boots = false;
  shape.labels_quorum_state = true;
}

SeedResult Play::go() {
  cluster_.world().trace(fmt::format("PAST chapter {}: {}", ++heritage_.chapters, describe(chapter_)));
  for (const auto& m : cluster_.machines()) {
    cluster_.crash_host(*m);
    const auto disks = heritage_.disks.find(m->name);
    if (disks == heritage_.disks.end()) continue;
    const StoredState& stored = disks->second.back();
    (random_.chance(0.3) ? stored.without_oldest_entries() : stored).put_on(cluster_, *m);
  }
  if (chapter_.event == Chapter::Event::kFounding) {
    found();
  } else if (chapter_.live) {
    boot_all();
    if (administrator_.wait_until_settled()) bring_event();
  } else {
    bring_event();
    boot_all();
  }
  if (run_.checkers().violation().empty()) {
    schedule_faults();
    run_.go(std::bind_front(&Play::allows, this));
  }
  if (run_.checkers().violation().empty()) close();
  return run_.result();
}

// Those that boot much later than the others are fenced by them.
void Play::boot_all() {
  const Duration spread = chapter_.live ? Milliseconds(300) : Seconds(random_.chance(0.7) ? 1 : 30);
  for (const auto& m : cluster_.machines()) {
    const auto late = boots_late_.find(m->name);
    const Duration after = late == boots_late_.end() ? random_.between({}, spread) : spread + late->second;
    cluster_.boot_after(*m, after);
  }
  if (needs_calm_) administrator_.wait_until_settled();
}

void Play::schedule_faults() {
  Workload& workload = run_.workload();
  Duration from = cluster_.world().now().time_since_epoch();
  if (workload.newcomer) workload.faults.push_back({"add-node", from, random_.next()});
  if (workload.newcomer && needs_calm_) from += Seconds(25);
  workload.faults.insert(workload.faults.end(), chapter_.faults.begin(), chapter_.faults.end());
  for (Fault& fault : std::span(workload.faults).last(chapter_.faults.size())) fault.when += from;
  // Hosts that are still off when the faults end are started then.
  Duration last = from;
  for (const Fault& fault : workload.faults) last = std::max(last, fault.when);
  for (const auto& [node, late] : boots_late_) last = std::max(last, from + late);
  workload.faults_end = last + Seconds(5);
}

// People change only a configuration that they recognise: a change on a blank node would found another
// cluster. Some of them go on later at whichever node is DC. A node whose new disk lacks its last incarnation
// needs a clock that has not gone back.
bool Play::allows(const Fault& fault, const Machine& m) {
  const std::string& kind = fault.kind;
  if (kind == "add-node" || judge_->all_disks_hold()) return true;
  if (needs_calm_ || kind == "admin-maintenance" || kind == "admin-role" || kind == "clock-jump")
    return false;
  return judge_->holds(m) || !(kind.starts_with("admin-") || kind == "foreign-features");
}

void Play::close() {
  const std::string seal = fmt::format("seal-{}", heritage_.chapters);
  const ClusterShape& shape = cluster_.shape();
  for (unsigned id = shape.nodes + 1; id <= shape.nodes + shape.unlisted; ++id)
    if (random_.chance(0.3)) administrator_.delete_node(fmt::format("n{}", id));
  administrator_.set_property(seal, 3);
  if (!run_.checkers().violation().empty()) return;
  judge_->close_chapter(seal);
  const Machine& first = *cluster_.machines()[0];
  heritage_.has_identity = true;
  heritage_.key = first.ring_files->keys().key;
  administrator_.take_all_down(random_.chance(0.5));
  for (const auto& m : cluster_.machines()) heritage_.disks[m->name].push_back(StoredState::of(*m));
}

}  // namespace systole::sim
