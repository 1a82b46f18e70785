// The fencer as its users see it: configuration, views, questions.
#include "lrmd/glue_plugins.h"
#include "stonith/fencer_state.h"

namespace systole::stonith {
namespace {

constexpr std::size_t kHistoryBytes = 512 * 1024;  // Of one message; a message may have 1 MiB.

}  // namespace

Fencer::Fencer(Ports ports, Logger log, Paths paths, NodeLife self, std::string node_name, Effects effects)
    : state_(std::make_unique<State>(ports, std::move(log), std::move(paths), self, std::move(node_name),
                                     std::move(effects))) {}

Fencer::~Fencer() {
  State& s = *state_;
  *s.alive = false;
  s.ports.timers->cancel(s.outbox_timer);
  for (auto& [id, p] : s.pending) {
    for (const auto timer : {p.deadline_timer, p.last_timer, p.hold_timer}) s.ports.timers->cancel(timer);
  }
  for (auto& [key, execution] : s.executions) execution.shot->abandon();
}

void Fencer::configure(const cib::Document& document) { state_->configure(document); }

// Rules depend on the time and on transient attributes, and neither is a change of the configuration.
void Fencer::State::evaluate_rules() {
  if (registry.has_rules && effects.document) configure(effects.document());
}

void Fencer::State::configure(const cib::Document& document) {
  Registry before = std::exchange(registry, parse_registry(document.root(), name, effects.rule_holds));
  elsewhere.clear();
  for (const auto& [node, id] : registry.nodes)
    if (registry.has_rules && node != name)
      elsewhere[node] = parse_registry(document.root(), node, effects.rule_holds);
  for (const auto& [id, device] : registry.devices) {
    const auto known = before.devices.find(id);
    const bool same = known != before.devices.end() && known->second.type == device.type &&
                      known->second.parameters == device.parameters &&
                      known->second.defect == device.defect &&
                      known->second.host_check == device.host_check && known->second.hosts == device.hosts &&
                      known->second.host_map == device.host_map;
    if (same) continue;
    lists.erase(id);
    if (!device.defect.empty()) log.error("fencing device {} cannot be used: {}", id, device.defect);
    if (device.type != kWatchdogAgent) refresh_list(device);
  }
  std::erase_if(lists, [&](const auto& item) { return registry.devices.count(item.first) == 0; });
}

void Fencer::set_nodes(std::size_t configured) { state_->configured = configured; }

void Fencer::set_fallback(Fallback* fallback) { state_->fallback = fallback; }

void Fencer::on_quorum(bool quorate, bool sole) {
  state_->sole_quorum = sole;
  if (std::exchange(state_->quorate, quorate) && !quorate) state_->fail_what_must_not_go_on();
}

void Fencer::name_member(const NodeLife& member, const std::string& name) {
  state_->last_lives.erase(std::exchange(state_->names[member.node], name));
  state_->last_lives[name] = member;
}

void Fencer::on_view(const membership::View& view, const std::vector<std::string>& names, bool slept) {
  State& s = *state_;
  s.slept = slept;
  const membership::View before = std::exchange(s.view, view);
  s.names.clear();
  for (std::size_t i = 0; i < view.members.size() && i < names.size(); ++i) {
    s.names[view.members[i].node] = names[i];
    s.last_lives[names[i]] = view.members[i];
  }
  for (const auto& [id, entry] : s.open) {
    if (!cuts(entry.request.action)) continue;
    s.brake.saw(entry.request.target, s.ports.clock->now());
    if (entry.request.target != s.name) continue;
    s.expect_late_shot(entry.request, s.name_of(entry.executor));
    if (s.member(entry.executor) == nullptr) s.orphaned_until = s.exposed_until;
  }
  if (view.members.size() > 1) {
    s.race_began.reset();
    s.send(TakesTurns{s.self.incarnation});
  }
  s.open.clear();
  s.successes.clear();
  s.stop_what_must_not_go_on();
  const auto stayed = [&](const NodeLife& member) {
    return std::find(before.members.begin(), before.members.end(), member) != before.members.end();
  };
  const bool somebody_new = !std::all_of(view.members.begin(), view.members.end(), stayed);
  const auto first = std::find_if(view.members.begin(), view.members.end(), stayed);
  if (somebody_new && first != view.members.end() && *first == s.self) s.send_history();
  std::vector<State::Key> mine;
  for (const auto& [key, p] : s.pending) {
    mine.push_back(key);
    const bool own = p.request.target == s.name && cuts(p.request.action);
    if (own && raw(p.executor.node) != 0 && s.member(p.executor.node) == nullptr)
      s.expect_late_shot(p.request, s.name_of(p.executor.node));
  }
  for (const auto key : mine) {
    const auto found = s.pending.find(key);
    if (found == s.pending.end()) continue;
    Pending& p = found->second;
    // What was ended in another partition under the old name does not end it here.
    Details::Entry known = std::move(s.details[p.id]);
    s.details.erase(p.id);
    known.id = p.id = {s.self, s.next_number++};
    p.merged = false;
    p.let_go = false;
    const NodeLife* executor = s.member(p.executor.node);
    if (raw(p.executor.node) != 0 && (executor == nullptr || *executor != p.executor)) {
      p.failures.push_back(
          fmt::format("{} left the membership during the attempt", s.name_of(p.executor.node)));
      known.attempts.push_back({0, "", s.name_of(p.executor.node), p.request.action, "left the cluster"});
      p.executor = {};
    }
    if (!known.attempts.empty()) s.send(Details{{std::move(known)}});
    s.issue(key);
  }
}

void Fencer::State::send_history() {
  HistoryPage page;
  Details more;
  std::size_t size = 0;
  for (const auto& entry : history) {
    size += encode(Message(entry)).size();
    if (size > kHistoryBytes) break;
    page.entries.push_back(entry);
    if (entry.outcome.called_off || !entry.outcome.attempts.empty())
      more.entries.push_back({entry.id, entry.outcome.attempts, entry.outcome.called_off});
  }
  if (!more.entries.empty()) send(std::move(more));
  if (!page.entries.empty()) send(std::move(page));
}

const NodeLife* Fencer::State::member(NodeId node) const {
  const auto found = std::find_if(view.members.begin(), view.members.end(),
                                  [&](const NodeLife& m) { return m.node == node; });
  return found == view.members.end() ? nullptr : &*found;
}

std::string Fencer::State::name_of(NodeId node) const {
  if (node == self.node) return name;
  if (const auto found = names.find(node); found != names.end()) return found->second;
  for (const auto& [known, id] : registry.nodes) {
    if (id == node) return known;
  }
  return fmt::format("node {}", raw(node));
}

NodeId Fencer::State::id_of(const std::string& node) const {
  for (const auto& [id, known] : names) {
    if (known == node) return id;
  }
  const auto found = registry.nodes.find(node);
  return found == registry.nodes.end() ? NodeId{} : found->second;
}

std::vector<OpenRequest> Fencer::open_requests() const {
  const State& s = *state_;
  const Time now = s.ports.clock->now();
  std::vector<OpenRequest> list;
  for (const auto& [key, p] : s.pending) {
    const auto left = std::chrono::ceil<Milliseconds>(std::max(p.not_before.value_or(now), now) - now);
    list.push_back({p.request, s.name, raw(p.executor.node) == 0 ? "" : s.name_of(p.executor.node),
                    left > Milliseconds::zero() ? Wait::kTurn : Wait::kNone, left,
                    s.ports.clock->wall() - (now - p.began)});
  }
  return list;
}

Forecast Fencer::forecast(const std::string& target) const {
  Forecast forecast;
  for (const auto& [node, id] : state_->registry.nodes) {
    const Plan mine = plan(target, state_->registry.action, node);
    if (node == target || mine.empty()) continue;
    forecast.executor = node;
    if (state_->nodes() != 2) break;
    const Plan theirs = plan(node, state_->registry.action, target);
    forecast.least = forecast.most = two_node_turns(mine, theirs, id < state_->id_of(target)).first_start;
    if (forecast.most > Milliseconds::zero()) forecast.wait = Wait::kTurn;
  }
  return forecast;
}

Result<void> Fencer::check_invariants() const {
  for (const auto& [id, entry] : state_->open)
    if (state_->ended.contains(id)) return fail(Errc::kCorrupt, "a fencing request is open and has ended");
  return {};
}

std::vector<Outcome> Fencer::history() const {
  std::vector<Outcome> outcomes;
  for (const auto& entry : state_->history) outcomes.push_back(entry.outcome);
  return outcomes;
}

std::vector<std::string> Fencer::devices(const std::string& target) const {
  std::set<std::string> ids;
  if (!target.empty()) {
    for (const auto& level : plan_levels(state_->registry, state_->lists, target, "off"))
      ids.insert(level.begin(), level.end());
    if (state_->has_fallback(target)) ids.emplace(kWatchdogDevice);
  } else {
    for (const auto& [id, device] : state_->registry.devices) ids.insert(id);
  }
  return {ids.begin(), ids.end()};
}

bool Fencer::can_fence(const std::string& target) const {
  Request request;
  request.target = target;
  request.action = "off";
  const auto& members = state_->view.members;
  return state_->has_fallback(target) || std::any_of(members.begin(), members.end(), [&](const NodeLife& m) {
           return state_->able(state_->name_of(m.node), request);
         });
}

bool Fencer::State::has_fallback(const std::string& target) const {
  return fallback != nullptr && fallback->time_needed({target, completed(target, {}), "reboot"}).has_value();
}

Plan Fencer::State::plan(const Task& what) const {
  const auto there = elsewhere.find(what.executor);
  return plan_fencing(
      there == elsewhere.end() ? registry : there->second, lists,
      [this](const Device& device) { return runner.known_facts(device); }, what);
}

Plan Fencer::plan(const std::string& target, const std::string& action, const std::string& executor) const {
  return state_->plan({target, action, executor.empty() ? state_->name : executor, state_->registry.timeout});
}

const Registry& Fencer::registry() const { return state_->registry; }

const AgentFacts& Fencer::facts(const Device& device) const { return state_->runner.known_facts(device); }

bool Fencer::gives_power() const { return state_->runner.has("on"); }

void Fencer::metadata(const std::string& type, std::function<void(Result<std::string>)> done) {
  state_->runner.metadata(type, std::move(done));
}

std::vector<std::string> Fencer::types() const {
  std::vector<std::string> found;
  const auto names = state_->ports.files->list(state_->paths.fence_agents);
  const std::set<std::string> no_agents{"fence_ack_manual", "fence_legacy",   "fence_node",    "fence_tool",
                                        "fence_pcmk",       "fence_sanlockd", "fence_watchdog"};
  for (const auto& agent : names.value_or(std::vector<std::string>{})) {
    if (!is_agent_type(agent) || no_agents.count(agent) != 0) continue;
    const auto status = state_->ports.files->status(state_->paths.fence_agents + "/" + agent);
    if (status && !status->directory && (status->mode & 0111U) != 0) found.push_back(agent);
  }
  const auto tools = state_->ports.files->list(state_->paths.tools);
  for (const auto& program : tools.value_or(std::vector<std::string>{})) {
    if (!program.starts_with(kPluginPrefix)) continue;
    const std::string type = program.substr(kPluginPrefix.size());
    if (type != kGlueAdapter) found.push_back(type);
  }
  if (std::ranges::count(tools.value_or(std::vector<std::string>{}),
                         fmt::format("{}{}", kPluginPrefix, kGlueAdapter)) != 0)
    std::ranges::copy(lrmd::glue_plugins(*state_->ports.files), std::back_inserter(found));
  found.emplace_back(kTestAgent);
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

}  // namespace systole::stonith
