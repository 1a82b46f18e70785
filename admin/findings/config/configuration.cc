#include "admin/findings/config/configuration.h"

#include <fmt/ranges.h>

#include <ranges>

#include "admin/edit/redis_clones.h"
#include "admin/findings/config/alert_silences.h"
#include "admin/findings/config/idle_constraints.h"
#include "admin/findings/remote_calls.h"
#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/document/configuration_index.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/rules/properties.h"
#include "pengine/analysis/fencing_paths.h"
#include "pengine/analysis/watchdogs.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

// Empty if the node does not say that it has no watchdog.
std::string_view why_unarmed(pugi::xml_node node_state) {
  const std::string_view report = pengine::watchdog_report(node_state);
  return report.starts_with(pengine::kUnarmed) ? report.substr(pengine::kUnarmed.size()) : std::string_view();
}

std::vector<Fix> fixes_for(const cib::fencing::Obstacles& obstacles) {
  using enum cib::fencing::Obstacle::Kind;
  if (obstacles.empty()) return {{Fix::Kind::kAddDevice}};
  std::vector<Fix> fixes;
  for (const auto& [obstacle, nodes] : obstacles) {
    if (obstacle.kind == kStopped)
      fixes.push_back({Fix::Kind::kStart, obstacle.detail});
    else if (obstacle.kind != kBanned)
      fixes.push_back({Fix::Kind::kEdit, obstacle.device});
  }
  return fixes;
}

// In the primitive or its template. An empty value stands for any.
bool has_pair(cib::ConfigurationIndex& index, pugi::xml_node primitive, const char* tag,
              std::string_view name, std::string_view value = {}) {
  for (const pugi::xml_node owner : {primitive, index.template_of(primitive)})
    for (const auto& pair : index.pairs(owner, tag))
      if (pair.name == name && (value.empty() || equal_ignoring_case(pair.value, value))) return true;
  return false;
}

// The positive colocations, between outermost resources.
class Colocations {
 public:
  explicit Colocations(const cib::Document& document) {
    for (const pugi::xml_node resource :
         cib::ConfigurationIndex(document.section("configuration")).resources())
      tops_[resource.attribute("id").value()] = top_resource(resource);
    for (const pugi::xml_node colocation : document.section("constraints").children("rsc_colocation")) {
      if (cib::parse_score(colocation.attribute("score").value(), 1) <= 0) continue;
      for (const pugi::xpath_node& named : colocation.select_nodes("@rsc | @with-rsc | */resource_ref/@id")) {
        link(colocation, top(named.attribute().value()));
        for (const pugi::xml_node tagged :
             document.section("tags").find_child_by_attribute("id", named.attribute().value()))
          link(colocation, top(tagged.attribute("id").value()));
      }
    }
  }

  pugi::xml_node top(const std::string& id) const {
    return tops_.contains(id) ? tops_.at(id) : pugi::xml_node();
  }

  // Whether they tie `follower` to the promoted role of `clone`, directly or through other resources.
  bool follows_primary(pugi::xml_node follower, pugi::xml_node clone) {
    std::set<pugi::xml_node> seen{clone};
    std::vector<pugi::xml_node> open;
    for (const pugi::xml_node colocation : links_[clone])
      if (colocation.select_node("(.|resource_set)/@*[.='Promoted' or .='Master']"))
        open.push_back(colocation);
    while (!open.empty() && !seen.contains(follower)) {
      const pugi::xml_node next = open.back();
      open.pop_back();
      if (seen.insert(next).second) open.insert(open.end(), links_[next].begin(), links_[next].end());
    }
    return seen.contains(follower);
  }

 private:
  void link(pugi::xml_node colocation, pugi::xml_node resource) {
    if (!resource) return;
    links_[colocation].push_back(resource);
    links_[resource].push_back(colocation);
  }

  std::map<std::string, pugi::xml_node> tops_;
  std::map<pugi::xml_node, std::vector<pugi::xml_node>> links_;  // Between colocations and their resources.
};

// Pairs of what a mandatory order promotes, and what it starts next.
std::vector<std::pair<std::string, std::string>> starts_after_promotion(pugi::xml_node order) {
  const auto is = [](pugi::xml_node element, const char* name, std::string_view value,
                     const char* otherwise = "") {
    return element.attribute(name).as_string(otherwise) == value;
  };
  std::vector<std::pair<std::string, std::string>> pairs;
  if (!is(order, "kind", "Mandatory", "Mandatory") || is(order, "score", "0")) return pairs;
  if (is(order, "first-action", "promote") && is(order, "then-action", "start"))
    pairs.emplace_back(order.attribute("first").value(), order.attribute("then").value());
  for (const pugi::xml_node set : order.children("resource_set"))
    if (const pugi::xml_node next = set.next_sibling("resource_set");
        next && is(set, "action", "promote") && is(next, "action", "start", "start"))
      for (const pugi::xml_node first : set.children("resource_ref"))
        pairs.emplace_back(first.attribute("id").value(), next.child("resource_ref").attribute("id").value());
  return pairs;
}

}  // namespace

Findings unfenceable_node_findings(const cib::Document& document, LocalTime now) {
  // A guest node has no connection resource, and needs no device.
  const auto nodes = document.section("nodes").select_nodes(
      "node[not(@type='remote') or @uname = ../../resources//primitive[@type='remote']/@id]");
  if (nodes.size() < 2 || !cib::ClusterProperties(document.root(), now).flag("stonith-enabled")) return {};
  const pugi::xml_node status = document.section("status");
  const bool watchdogs =
      status.find_child([](pugi::xml_node state) { return pengine::has_armed_watchdog(state); });
  if (!watchdogs && !document.section("resources").select_node(".//*[@class='stonith']")) return {};
  const pengine::FencingPaths paths(document, now);
  Findings findings;
  for (const pugi::xpath_node& node : nodes) {
    const std::string name = node.node().attribute("uname").value();
    const auto obstacles = paths.obstacles(name, paths.peers_of(name));
    const pugi::xml_node state = cib::node_state(document, name);
    if (!obstacles || (watchdogs && std::string_view(state.attribute("expected").value()) == "down"))
      continue;
    std::string text =
        fmt::format("no device can fence {}: if it fails, its resources are not recovered", name);
    std::string remedy = cib::fencing::remedy_text(*obstacles);
    if (const std::string_view why = why_unarmed(state); !why.empty()) {
      text = fmt::format("neither a device nor its watchdog can fence {}: {}", name, why);
      remedy.insert(0, "correct that, or: ");
    }
    if (!obstacles->empty()) text += fmt::format(" ({})", cib::fencing::cause_text(*obstacles));
    findings.push_back({Finding::Grade::kWrong, "fencing", printable(text), printable(remedy),
                        Finding::Kind::kUnfenceable, name, fixes_for(*obstacles)});
  }
  return findings;
}

Findings missing_colocation_findings(const cib::Document& document, LocalTime now) {
  cib::rules::Resolver resolver(document.root(), now);
  Findings findings;
  std::optional<Colocations> colocations;
  for (const pugi::xml_node order : document.section("constraints").children("rsc_order")) {
    for (const auto& [first, then] : starts_after_promotion(order)) {
      if (!colocations) colocations.emplace(document);
      const pugi::xml_node follower = colocations->top(then), clone = colocations->top(first);
      if (!follower || !clone || !may_be_promoted(resolver, clone) || is_clone(follower) ||
          colocations->follows_primary(follower, clone))
        continue;
      const std::string id = order.attribute("id").value();
      findings.push_back(
          {Finding::Grade::kNote, "config",
           printable(fmt::format(
               "{}: {} starts after {} is promoted, but no colocation keeps it on the promoted node", id,
               then, first)),
           printable(fmt::format(
               "if it must run there: crm configure colocation {0}-with-{1} inf: {0} {1}:Promoted", then,
               first)),
           Finding::Kind::kMissingColocation, id});
    }
  }
  return findings;
}

Findings lone_real_server_findings(const cib::Document& document) {
  Findings findings;
  const pugi::xml_node resources = document.section("resources");
  if (!resources.select_node(".//*[@type='LVSRealServer']")) return findings;
  cib::ConfigurationIndex index(document.section("configuration"));
  // What a mandatory order starts before something else.
  const pugi::xpath_node_set ordered =
      document.section("constraints")
          .select_nodes(
              "rsc_order[not(@kind!='Mandatory' or @score=0)]/@first | rsc_order[not(@kind!='Mandatory' or "
              "@score=0)]"
              "/*/resource_ref[following-sibling::* or ../following-sibling::*]/@id");
  for (const pugi::xml_node primitive : primitives_in(resources)) {
    if (index.agent_part(primitive, "type") != std::string_view("LVSRealServer")) continue;
    const auto is_named = [&](const pugi::xpath_node& first) {
      for (pugi::xml_node owner = primitive; owner.attribute("id"); owner = owner.parent())
        if (std::string_view(first.attribute().value()) == owner.attribute("id").value()) return true;
      return false;
    };
    const bool is_grouped = std::string_view(primitive.parent().name()) == "group" &&
                            (primitive.next_sibling("primitive") || primitive.previous_sibling("primitive"));
    if (is_grouped || std::ranges::any_of(ordered, is_named)) continue;
    const std::string id = primitive.attribute("id").value();
    findings.push_back(
        {Finding::Grade::kNote, "config",
         printable(fmt::format("{}: no service stops with it, so a node in standby would pass the director's "
                               "checks and drop its clients' packets",
                               id)),
         "put the service after it in a group, or delete it and then start LVSRealServer from a systemd unit",
         Finding::Kind::kLoneRealServer, id});
  }
  return findings;
}

Findings redis_clone_findings(const cib::Document& document) {
  Findings findings;
  for (const crm::RedisClone& clone : crm::redis_clones(document.root())) {
    if (clone.lacking.empty() && clone.promotes_old_data)
      findings.push_back({.grade = Finding::Grade::kNote,
                          .area = "config",
                          .text = printable(fmt::format(
                              "if {} crashes on one node after the other, the server with the oldest data "
                              "returns first and is promoted, and the others discard theirs",
                              clone.primitive)),
                          .remedy = printable(fmt::format(
                              "crm resource param {} set wait_last_known_master true; that restarts it",
                              shell_quoted(clone.primitive))),
                          .kind = Finding::Kind::kEmptiesReplicas,
                          .object = clone.primitive,
                          .fixes = {{Fix::Kind::kEdit, clone.primitive}}});
    if (clone.lacking.empty()) continue;
    std::vector<std::string> commands;
    // The timeout comes first, or the threshold would ban a node for an old failure.
    for (const auto& [name, value] : clone.lacking | std::views::reverse)
      commands.push_back(fmt::format("crm resource meta {} set {} {}", shell_quoted(clone.id), name, value));
    const char* harm = clone.lacks_threshold()
                           ? "a Redis primary that crashes is restarted with the data on its disk, and its "
                             "replicas discard their newer data"
                           : "Redis stays down once it has crashed on every node";
    findings.push_back(
        {.grade = Finding::Grade::kNote,
         .area = "config",
         .text = printable(fmt::format("{} lacks {}, so {}", clone.id, clone.lacking_text(), harm)),
         .remedy = printable(fmt::format("{}", fmt::join(commands, "; "))),
         .kind = Finding::Kind::kEmptiesReplicas,
         .object = clone.id,
         .fixes = {{Fix::Kind::kEdit, clone.id}}});
  }
  return findings;
}

Findings configuration_findings(const cib::Document& document, LocalTime now) {
  Findings findings = unfenceable_node_findings(document, now);
  append(findings, missing_colocation_findings(document, now));
  append(findings, lone_real_server_findings(document));
  append(findings, idle_constraint_findings(document, now));
  append(findings, lacking_rights_findings(document, now));
  append(findings, bad_silence_findings(document, now));
  append(findings, redis_clone_findings(document));
  return findings;
}

Findings new_configuration_findings(const cib::Document& before, const cib::Document& after, LocalTime now) {
  Findings findings = configuration_findings(after, now);
  if (findings.empty()) return findings;
  const Findings known = configuration_findings(before, now);
  std::erase_if(findings, [&](const Finding& each) { return has_finding(known, each.kind, each.object); });
  return findings;
}

std::vector<std::string> lock_manager_users(const cib::Document& document) {
  constexpr std::string_view kLockManagers[] = {"controld", "dlm", "o2cb", "lvmlockd", "clvm", "clvmd"};
  cib::ConfigurationIndex index(document.section("configuration"));
  std::vector<std::string> ids;
  for (const pugi::xml_node primitive : primitives_in(document.section("resources"))) {
    const auto has = [&](std::string_view name, std::string_view value) {
      return has_pair(index, primitive, "instance_attributes", name, value);
    };
    const std::string_view type = index.agent_part(primitive, "type");
    if (std::ranges::count(kLockManagers, type.substr(0, type.find('.'))) > 0 || has("fstype", "gfs2") ||
        has("fstype", "ocfs2") || has("vg_access_mode", "lvmlockd"))
      ids.emplace_back(primitive.attribute("id").value());
  }
  return ids;
}

Findings remote_findings(const cib::Document& document, WallTime now) {
  cib::rules::Resolver resolver(document.root(), local_time(now));
  std::optional<pengine::ClusterStatus> status;
  Findings findings;
  for (const pugi::xml_node primitive : primitives_in(document.section("resources"))) {
    const cib::rules::AttributeMap meta = resolver.meta(primitive);
    const bool bundled = std::string_view(primitive.parent().name()) == "bundle";
    const bool is_remote = agent_name(document, primitive) == "ocf:pacemaker:remote";
    const std::string id = (bundled ? primitive.parent() : primitive).attribute("id").value();
    const std::string node(is_remote ? id : meta.get("remote-node"));
    if (node.empty() && !bundled) continue;
    const std::string address(is_remote ? resolver.parameters(primitive, "").get("server")
                                        : meta.get("remote-addr"));
    const std::string needs =
        bundled ? fmt::format("the image of {} needs no change", id)
                : fmt::format("the host {} needs the package systole-remote and the key of {}",
                              address.empty() ? node : address, node);
    if (!status) status = pengine::cluster_status(document, local_time(now));
    const ResourceStatus* resource = find_status(status->resources, id);
    const bool down = resource != nullptr && resource->disabled && !resource->active();
    const std::string problem = down ? fmt::format("{} is stopped, and {}", id, needs)
                                     : fmt::format(
                                           "{} needs a remote or guest node, which cannot be taken over from "
                                           "pacemaker-remote while it runs",
                                           id);
    findings.push_back(
        {down ? Finding::Grade::kNote : Finding::Grade::kWrong, "config", printable(problem),
         printable(down ? "start it after the import; the guide on remote nodes has the steps"
                        : fmt::format("stop it first with `crm resource stop {}`; {}", id, needs)),
         Finding::Kind::kUnsupported, id});
  }
  return findings;
}

}  // namespace systole::cli
