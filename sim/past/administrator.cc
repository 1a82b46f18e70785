#include "sim/past/administrator.h"

#include <algorithm>

namespace systole::sim {

using Machine = Cluster::Machine;

bool Administrator::wait_for(const std::string& what, const std::function<bool()>& is_done) {
  constexpr Seconds kPatience{300};
  World& world = bench_.world();
  for (const Time end = world.now() + kPatience; bench_.violation.empty() && !is_done();) {
    if (world.now() > end) bench_.violated("P6 no command", "the administrator waits in vain for " + what);
    world.run_for(Milliseconds(100));
  }
  return bench_.violation.empty();
}

void Administrator::pause(Duration time) {
  wait_for("time to pass", [&, end = bench_.world().now() + time] { return bench_.world().now() >= end; });
}

bool Administrator::is_settled() {
  const Machine* dc = cluster_.dc();
  if (dc == nullptr || !dc->quorum.quorate || dc->node->status().state != "S_IDLE") return false;
  const std::string digest = dc->node->cib().document().configuration_digest();
  return std::ranges::all_of(cluster_.machines(), [&](const auto& m) {
    if (m->awaited) return std::ranges::count(dc->view.members, m->id, &NodeLife::node) == 0;
    return m->alive() && m->view == dc->view && m->node->status().synced && !m->disk.entries.empty() &&
           m->disk.entries.back().digest == digest && m->disk.pending == 0;
  });
}

// A host that was fenced with stonith-action=off needs a person to switch it on.
bool Administrator::wait_until_settled() {
  return wait_for("a settled cluster", [this] {
    const Machine* dc = cluster_.dc();
    for (const auto& m : cluster_.machines()) {
      if (m->awaited || (dc != nullptr && dc->node->status().state != "S_IDLE")) continue;
      cluster_.real().mend_feeds(m->name);
      cluster_.set_power(m->name, true, "an administrator");
    }
    return is_settled();
  });
}

void Administrator::submit(cib::Op::Kind kind, const std::string& section, const std::string& xml) {
  Machine* dc = cluster_.dc();
  if (dc == nullptr) return bench_.violated("P6 no command", "a settled cluster has lost its DC");
  const cib::Op op{.kind = kind,
                   .section = section,
                   .xml = xml,
                   .allow_create = true,
                   .user = "root",
                   .client = "sim",
                   .origin = dc->name,
                   .when = bench_.world().wall()};
  ++*unanswered_;
  dc->node->cib().submit(
      op, [&bench = bench_, unanswered = unanswered_](const Result<cib::Applied>& applied) {
        --*unanswered;
        if (!applied) bench.violated("P6 no command", "a change is refused: " + applied.error().message);
      });
}

void Administrator::wait_for_answers() {
  wait_for("an answer", [this] { return *unanswered_ == 0; });
}

void Administrator::load(const std::string& cib) {
  if (!wait_until_settled()) return;
  submit(cib::Op::Kind::kReplace, "configuration",
         cib::to_xml(cib::Document::parse(cib)->root().child("configuration")));
  wait_for_answers();
  wait_until_settled();
}

// Many changes at once need few plans.
void Administrator::set_property(const std::string& name, unsigned times) {
  constexpr unsigned kAtOnce = 128;
  if (!wait_until_settled()) return;
  for (unsigned value = 1; value <= times; ++value) {
    submit(cib::Op::Kind::kModify, "crm_config",
           fmt::format(R"(<cluster_property_set id="past"><nvpair id="{0}" name="{0}" value="{1}"/>)"
                       "</cluster_property_set>",
                       name, value));
    if (value % kAtOnce == 0 || value == times) wait_for_answers();
  }
  wait_until_settled();
}

void Administrator::delete_node(const std::string& name) {
  if (!wait_until_settled()) return;
  bench_.world().trace("PAST " + name + " is deleted from the CIB");
  submit(cib::Op::Kind::kDelete, "nodes", fmt::format(R"(<node uname="{}"/>)", name));
  submit(cib::Op::Kind::kDelete, "status", fmt::format(R"(<node_state uname="{}"/>)", name));
  wait_for_answers();
  wait_until_settled();
}

void Administrator::take_down(Machine& m, bool in_order) {
  m.awaited = true;
  if (in_order && m.alive()) {
    m.node->shutdown();
    wait_for("the shutdown of " + m.name, [&] { return !m.alive(); });
  }
  cluster_.crash_host(m);
}

void Administrator::take_all_down(bool in_order) {
  const auto& all = cluster_.machines();
  for (const auto& m : all) {
    m->awaited = true;
    if (in_order && m->alive()) m->node->shutdown();
  }
  if (in_order)
    wait_for("the shutdown of all nodes", [&] { return std::ranges::none_of(all, &Machine::alive); });
  for (const auto& m : all) cluster_.crash_host(*m);
}

void Administrator::bring_up(Machine& m, Duration after) {
  m.awaited = false;
  cluster_.boot_after(m, after);
}

void Administrator::remove_last_node() {
  cluster_.unlist_last();
  for (const auto& m : cluster_.machines())
    check(
        m->ring_files->copy_conf({cluster_.config().totem.token, 1, cluster_.machines().size()}).has_value(),
        "no disk is full before the faults");
  if (!wait_until_settled()) return;
  ++*unanswered_;
  cluster_.dc()->node->reload_ring([&bench = bench_, unanswered = unanswered_](const auto& outcome) {
    --*unanswered;
    if (!outcome) bench.violated("P6 no command", "a reload is refused: " + outcome.error().message);
  });
  wait_for_answers();
}

}  // namespace systole::sim
