#include "sim/past/judge.h"

#include <algorithm>

#include "base/paths.h"
#include "sim/past/other_cluster.h"
#include "sim/past/stored_state.h"

namespace systole::sim {
namespace {

using Machine = Cluster::Machine;

constexpr const char* kKept = "P1 committed configuration";
constexpr const char* kSetAside = "P3 set aside";

std::map<std::string, std::string> objects_of(const cib::Document& document) {
  static const pugi::xpath_query kObjects(
      "configuration/*[not(self::crm_config or self::nodes)]/* | configuration/crm_config/*/nvpair["
      "not(@name='cluster-name' or @name='dc-version' or @name='have-watchdog' or "
      "@name='cluster-infrastructure' or @name='last-lrm-refresh')]");
  std::map<std::string, std::string> objects;
  for (const pugi::xpath_node& found : document.root().select_nodes(kObjects))
    objects[found.node().attribute("id").value()] = cib::to_xml(found.node());
  return objects;
}

}  // namespace

void PastJudge::expect(const Machine& m, Origin origin) {
  lacking_.insert(m.name);
  // A host with this cluster's name and a journal without an identity may be merged as an outdated node.
  if (origin == Origin::kOtherCluster) foreign_.insert(m.name);
  if (origin == Origin::kOtherCluster || origin == Origin::kOldNamesake)
    committed_.foreign_hosts.insert(m.name);
}

bool PastJudge::holds(const Machine& m) const {
  if (!m.alive()) return false;
  const pugi::xml_node properties = m.node->cib().document().section("crm_config");
  return committed_.seal.empty() || properties.find_child_by_attribute("id", "past")
                                        .find_child_by_attribute("id", committed_.seal.c_str());
}

bool PastJudge::all_disks_hold() {
  std::erase_if(lacking_, [this](const std::string& name) {
    const Machine& m = bench_.cluster.machine(name);
    return holds(m) && m.quorum.quorate && m.node->status().synced && !m.disk.entries.empty() &&
           m.disk.entries.back().digest == m.node->cib().document().configuration_digest();
  });
  return lacking_.empty();
}

void PastJudge::on_change(Machine& m, const cib::Change& change) {
  if (!change.configuration) return;
  if (change.op != nullptr && change.op->client == "sim") edits_.insert(change.op->xml);
  if (change.op == nullptr && m.host->files().full) were_full_.insert(m.name);
  if (holds(m))
    holders_.insert(m.name);
  else if (holders_.contains(m.name) || !lacking_.contains(m.name))
    bench_.violated(kKept, fmt::format("{} has given up the committed configuration for the CIB {}", m.name,
                                       cib::to_string(change.after)));
}

void PastJudge::happened(const ClusterWorld::Event& event) {
  if (event.kind == ClusterWorld::Event::Kind::kAgentRuns && event.action == "start" &&
      event.resource == kForeignResource)
    bench_.violated("P2 foreign resource", fmt::format("{} starts on {}", event.resource, event.node));
}

bool PastJudge::is_unlisted(const std::string& node) const {
  return std::ranges::none_of(bench_.cluster.machines(), [&](const auto& m) { return m->name == node; });
}

// A later view may have lost the record of a fencing, with its DC or with all statuses.
void PastJudge::on_fencing(Machine& m, const stonith::Outcome& outcome) {
  const std::string& target = outcome.request.target;
  if (!outcome.succeeded || outcome.request.action == "on" || !is_unlisted(target)) return;
  if (!fenced_[m.name].insert(target).second)
    bench_.violated("P4 removed node", fmt::format("{} is fenced again in one view of {}", target, m.name));
}

void PastJudge::idle() {
  for (const auto& m : bench_.cluster.machines()) {
    compare(*m);
    check_set_aside(*m);
    check_notices(*m);
  }
  if (const Machine* dc = bench_.cluster.dc()) check_unlisted(*dc);
}

// S8 judges the objects that people have changed in this chapter.
void PastJudge::compare(const Machine& m) {
  if (committed_.seal.empty()) return;
  const auto present = objects_of(m.node->cib().document());
  std::vector<std::pair<std::string, std::string>> differing;
  std::ranges::set_symmetric_difference(committed_.objects, present, std::back_inserter(differing));
  for (const auto& [id, xml] : differing) {
    const std::string named = fmt::format(R"( id="{}")", id);
    if (std::ranges::any_of(edits_, [&](const std::string& edit) { return edit.find(named) != edit.npos; }))
      continue;
    const char* how = !present.contains(id) ? "lost" : committed_.objects.contains(id) ? "changed" : "new";
    bench_.violated(kKept, fmt::format("{} is {} on {}, and nobody has asked for that", id, how, m.name));
  }
}

void PastJudge::check_set_aside(const Machine& m) {
  bool has_foreign = false;
  for (const auto& [path, content] : StoredState::of(m).files) {
    if (!path.starts_with(Paths().state + "/set-aside-")) continue;
    has_foreign = true;
    if (as_text(content).find(kForeignResource) == std::string_view::npos)
      bench_.violated(kSetAside,
                      fmt::format("{} has set this cluster's configuration aside in {}", m.name, path));
  }
  // A full disk has no room for the file.
  if (foreign_.contains(m.name) && !has_foreign && !were_full_.contains(m.name))
    bench_.violated(kSetAside, m.name + " has not kept the configuration of its former cluster");
}

void PastJudge::check_notices(const Machine& m) {
  const std::vector<cib::Notice> notices = m.node->cib().notices();
  for (const cib::Notice& notice : notices)
    if (notice.kind != cib::Notice::Kind::kOtherCluster || !committed_.foreign_hosts.contains(notice.node))
      bench_.violated(kSetAside, fmt::format("{} reports without cause: {}", m.name, notice.sentence()));
  for (const std::string& host : foreign_)
    if (std::ranges::count(notices, host, &cib::Notice::node) == 0)
      bench_.violated(kSetAside,
                      fmt::format("{} does not report the foreign configuration of {}", m.name, host));
}

void PastJudge::check_unlisted(const Machine& dc) {
  pengine::Options options;
  options.now = bench_.world().wall();
  for (const pengine::Decision& decision : pengine::schedule(dc.node->cib().document(), options).decisions)
    if (decision.action == "Fence" && is_unlisted(decision.from))
      bench_.violated("P4 removed node", decision.from + " is still unclean at rest");
}

void PastJudge::close_chapter(const std::string& seal) {
  idle();
  committed_.seal = seal;
  committed_.objects = objects_of(bench_.cluster.machines()[0]->node->cib().document());
}

}  // namespace systole::sim
