#include "web/api/sight.h"

#include "admin/edit/configuration.h"
#include "admin/language/kinds.h"
#include "admin/language/xml.h"
#include "base/secrets.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/reading/replication.h"
#include "pengine/analysis/vrrp/agents.h"

namespace systole::web {
namespace {

std::string configured_id(std::string_view instance) {
  return std::string(instance.substr(0, instance.find(':')));
}

// These come from what the daemon has told the user itself, not from the CIB.
bool is_about_membership(const cli::Finding& finding) {
  constexpr std::string_view kAreas[] = {"ring",  "nodes",  "quorum",  "links",  "frames",
                                         "clock", "daemon", "changes", "release"};
  return std::ranges::count(kAreas, finding.area) > 0;
}

std::string without_cause(const cli::Finding& finding) {
  using enum cli::Finding::Kind;
  if (finding.kind == kRoll)
    return finding.grade == cli::Finding::Grade::kWrong
               ? "the roll needs you, for a reason that your ACLs hide"
               : "a roll is under way";
  const char* what = finding.kind == kUnfenceable  ? "cannot be fenced"
                     : finding.kind == kNotRunning ? "is not running"
                     : finding.kind == kNoPrimary  ? "has no primary"
                                                   : "needs attention";
  return fmt::format("{} {}, for a reason that your ACLs hide",
                     finding.object.empty() ? "the cluster" : finding.object, what);
}

}  // namespace

Result<Sight> Sight::read(cli::Session& cluster, const ipc::Identity& who, const Connect& connect,
                          bool ring) {
  auto info = cluster.info(ring);
  if (!info) return fail(info.error());
  auto document = info->partial_view ? connect({})->document() : cluster.document();
  if (!document) return fail(document.error());
  Sight sight(std::move(*info), std::move(*document));
  if (sight.info_.partial_view)
    sight.restrict_to(cib::acl::permissions_of(sight.whole_, {who.user, who.groups}));
  return sight;
}

void Sight::restrict_to(const cib::acl::Permissions& permissions) {
  info_.read_only = cib::acl::is_read_only(permissions);
  info_.partial_view = cib::acl::has_partial_view(permissions, whole_);
  if (!info_.partial_view) {
    whole_ = cib::acl::readable_part(permissions, whole_);
    return;
  }
  const auto readable_ids =
      crm::ids_in(part_.emplace(cib::acl::readable_part(permissions, whole_)).section("configuration"));
  const cib::acl::Rights rights(permissions, whole_);
  for (const char* section :
       {"resources", "constraints", "tags", "crm_config", "nodes", "rsc_defaults", "op_defaults"})
    crm::walk(whole_.section(section),
              [&](pugi::xml_node element) { note_definition(rights, element, readable_ids); });
  std::erase_if(hidden_, [this](const std::string& name) { return visible_.contains(name); });
  note_states(rights);
  for (const std::string& name : hidden_) longest_hidden_ = std::max(longest_hidden_, name.size());
}

void Sight::note_definition(const cib::acl::Rights& rights, pugi::xml_node element,
                            const std::set<std::string>& readable_ids) {
  const std::string_view name = crm::name_of(element);
  const std::string id(crm::attr(element, "id"));
  if (crm::is_resource(element) || name.starts_with("rsc_") || name == "rule" || name == "tag" ||
      name == "template") {
    // A container is known by its id to whoever may read a member.
    const bool known = rights.of(element).read ||
                       (crm::is_resource(element) && name != "primitive" && readable_ids.contains(id));
    for (const char* attribute : {"id", "ticket"})
      if (element.attribute(attribute)) (known ? visible_ : hidden_).emplace(crm::attr(element, attribute));
  } else if (name == "nvpair" && !rights.of(element).read) {
    const pugi::xml_node owner = element.parent().parent();
    const std::string_view text =
        crm::attr(element, crm::name_of(element.parent()) == "instance_attributes" ? "value" : "name");
    const bool owner_is_hidden = crm::is_resource(owner) && !readable_ids.contains(crm::object_id(owner));
    if (!owner_is_hidden && text.size() >= kShortestSearchedSecret && !cib::parse_boolean(text))
      hidden_texts_.emplace(text);
  }
}

void Sight::note_states(const cib::acl::Rights& rights) {
  sees_states_ = !readable().section("status").empty();
  std::set<std::string> stateless;
  for (const pugi::xml_node state : cib::all_node_states(whole_)) {
    sees_states_ = sees_states_ && rights.of(state).read;
    for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children())
      if (!rights.may_read_all(history)) stateless.insert(configured_id(crm::attr(history, "id")));
  }
  if (!sees_states_)
    for (const pugi::xpath_node& primitive : whole_.section("resources").select_nodes(".//primitive"))
      stateless.insert(crm::object_id(primitive.node()));
  for (const std::string& id : stateless) {
    if (visible_.erase(id) > 0) unknown_.insert(id);
    hidden_.insert(id);
  }
}

bool Sight::hides(const std::string& id) const {
  return restricted() && !visible_.contains(configured_id(id)) && (hidden_.contains(id) || is_revealing(id));
}

bool Sight::is_hidden_name(std::string_view word) const { return hidden_.contains(configured_id(word)); }

// The cluster derives names from ids, such as db_start_0 and fail-count-db, so the parts of a word count too.
bool Sight::is_revealing(std::string_view text) const {
  if (!restricted()) return false;
  for (std::string_view word : split<std::string_view>(text, " \t\n,;:()[]'\"`#=/")) {
    if (word.ends_with('.') && !hidden_.contains(word)) word.remove_suffix(1);
    if (visible_.contains(word)) continue;
    if (hidden_.contains(word)) return true;
    const auto parts = split<std::string_view>(word, "-_.");
    for (auto first = parts.begin(); first != parts.end(); ++first)
      for (auto last = first; last != parts.end(); ++last) {
        const std::string_view span(first->begin(), last->end());
        if (span.size() > longest_hidden_) break;
        if (hidden_.contains(span)) return true;
      }
  }
  return std::ranges::any_of(hidden_texts_,
                             [&](const std::string& hidden) { return text.find(hidden) != text.npos; });
}

void Sight::prune(std::vector<pengine::ResourceStatus>& resources) const {
  for (pengine::ResourceStatus& resource : resources) prune(resource.children);
  std::erase_if(resources, [this](const pengine::ResourceStatus& resource) {
    return hides(resource.id) ||
           (resource.kind != pengine::ResourceStatus::Kind::kPrimitive && resource.children.empty());
  });
}

pengine::ClusterStatus Sight::shown(pengine::ClusterStatus status) const {
  if (!restricted()) return status;
  if (!sees_states_) return {status.properties};
  prune(status.resources);
  std::erase_if(status.failures,
                [this](const pengine::FailureStatus& failure) { return hides(failure.resource); });
  return status;
}

bool Sight::hides_vrrp_reasons() const {
  for (const pengine::VrrpAgent& agent : pengine::vrrp_agents(whole()))
    for (const pugi::xml_node state : cib::all_node_states(whole()))
      if (const std::string node = state.attribute("uname").value();
          pengine::vrrp_condition(whole(), agent, node) != pengine::vrrp_condition(readable(), agent, node))
        return true;
  return false;
}

cli::Findings Sight::shown(cli::Findings findings) const {
  if (!restricted()) return findings;
  cli::Findings kept{{cli::Finding::Grade::kNote, "access",
                      "your ACLs hide part of the cluster, and its problems are not listed",
                      "ask a user who may read the whole CIB", cli::Finding::Kind::kHidden}};
  for (cli::Finding& finding : findings) {
    const bool from_cib = !is_about_membership(finding);
    if (from_cib && (!sees_states_ || (info_.find(finding.object) == nullptr && hides(finding.object))))
      continue;
    std::erase_if(finding.fixes, [this](const cli::Fix& fix) { return hides(fix.object); });
    if (is_revealing(finding.follows)) finding.follows.clear();
    if (from_cib && finding.kind != cli::Finding::Kind::kUnclean) {
      // The findings of a replicated database quote its agent's reports, and those of a tracker its script.
      const bool quotes = finding.kind == cli::Finding::Kind::kVrrpFault
                              ? hides_vrrp_reasons()
                              : !cib::replication::read(whole(), finding.object)
                                     .has_same_reports(cib::replication::read(readable(), finding.object));
      const bool is_roll = finding.kind == cli::Finding::Kind::kRoll;
      const auto reveals = [&](const std::string& text) { return quotes || is_revealing(text); };
      if (reveals(finding.text) && finding.grade != cli::Finding::Grade::kWrong && !is_roll) continue;
      if (reveals(finding.text)) finding.text = without_cause(finding);
      if (reveals(finding.cause)) finding.cause.clear();
      if (hides(finding.group)) finding.group.clear();
      if (reveals(finding.remedy)) finding.remedy = kept.front().remedy;
    }
    if (finding.text != kept.back().text) kept.push_back(std::move(finding));
  }
  return kept;
}

cli::ClusterInfo Sight::unrestricted_info() const {
  cli::ClusterInfo info = info_;
  info.partial_view = false;
  return info;
}

}  // namespace systole::web
