#include "pengine/rights/name_owners.h"

#include "base/secrets.h"
#include "cib/document/configuration_index.h"
#include "cib/document/fail_counts.h"
#include "cib/reading/resources.h"
#include "pengine/observed/refusals.h"

namespace systole::pengine {
namespace {

constexpr AgentsName kAgentsNames[] = {
    {"galera", "", "-bootstrap", NamedValue::Place::kTransient, true},
    {"galera", "", "-last-committed"},
    {"galera", "", "-no-grastate"},
    {"galera", "", "-safe-to-bootstrap"},
    {"mariadb", "", "_REPL_INFO", NamedValue::Place::kProperty},
    {"mariadb", "", "-gtid", NamedValue::Place::kTransient, true},
    {"mariadb", "", "-waiting-for-first-master"},
    {"mysql", "", "_REPL_INFO", NamedValue::Place::kProperty},
    {"pgsql", "", "-data-status", NamedValue::Place::kPermanent, true},
    {"pgsql", "", "-master-baseline"},
    {"pgsql", "", "-receiver-status"},
    {"pgsql", "", "-status", NamedValue::Place::kTransient, true},
    {"pgsql", "", "-xlog-loc"},
    {"rabbitmq-cluster", "rmq-node-attr-", ""},
    {"rabbitmq-cluster", "rmq-node-attr-last-known-", "", NamedValue::Place::kPermanent},
    {"redis", "", "_REPL_INFO", NamedValue::Place::kProperty},
};

bool sets_off_an_id(char c) { return c == '-' || c == '_' || c == '.' || c == ':'; }

}  // namespace

std::span<const AgentsName> agents_names() { return kAgentsNames; }

NameOwners::NameOwners(const cib::Document& document) {
  cib::ConfigurationIndex index(document.section("configuration"));
  for (const pugi::xml_node resource : index.resources()) {
    if (std::string_view(resource.name()) != "primitive") continue;
    // Fencing devices and connections are often named after a node, and have no values of their own.
    const std::string_view type = index.agent_part(resource, "type");
    if (type != "remote" && index.agent_part(resource, "class") != "stonith")
      types_.emplace(resource.attribute("id").value(), type);
  }
}

std::vector<std::string> NameOwners::exact_owners(std::string_view name) const {
  std::vector<std::string> ids;
  if (name.starts_with(kPromotionScore)) {
    const std::string_view id = cib::without_instance(name.substr(kPromotionScore.size()));
    if (has(id)) ids.emplace_back(id);
  }
  for (const AgentsName& each : kAgentsNames) {
    const std::size_t ends = each.prefix.size() + each.suffix.size();
    if (name.size() <= ends || !name.starts_with(each.prefix) || !name.ends_with(each.suffix)) continue;
    const auto found =
        types_.find(cib::without_instance(name.substr(each.prefix.size(), name.size() - ends)));
    if (found != types_.end() && found->second == each.type) ids.push_back(found->first);
  }
  return ids;
}

NameOwners::Owners NameOwners::of(std::string_view name) const {
  Owners owners{exact_owners(name)};
  owners.exact = !owners.ids.empty();
  if (owners.exact) return owners;
  name = cib::without_instance(name);
  if (has(name)) return {{std::string(name)}};
  std::string_view first, last;
  for (std::size_t at = 0; at < name.size(); ++at) {
    if (!sets_off_an_id(name[at])) continue;
    if (has(name.substr(0, at))) first = name.substr(0, at);
    if (last.empty() && has(name.substr(at + 1))) last = name.substr(at + 1);
  }
  for (const std::string_view id : {first, last})
    if (!id.empty()) owners.ids.emplace_back(id);
  return owners;
}

bool NameOwners::is_secret(std::string_view name) const {
  return is_secret_name(name) && !cib::failure_attribute(name) && !name.starts_with(Refusal::attribute("")) &&
         exact_owners(name).empty();
}

}  // namespace systole::pengine
