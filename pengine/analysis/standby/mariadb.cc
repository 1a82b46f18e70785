#include "pengine/analysis/standby/mariadb.h"

#include "base/text.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/prediction/paper_values.h"
#include "pengine/config/configuration.h"

namespace systole::pengine {
namespace {

constexpr int kScoreOfChosen = 100;

// The copy with the highest position wins. Among equal ones, it is the first of the parameter node_list.
void choose_mariadb(Situation& situation, const Service& service, LocalTime now, const Memory& memory) {
  const engine::Configuration config = engine::read_configuration(situation.document, now);
  const engine::ResourceId instance = config.find_resource(service.id);
  if (!instance || !config.promotable(instance)) return;
  const auto parameters =
      cib::rules::Resolver(situation.document.root(), now)
          .parameters(cib::find_resource(situation.document, service.id), service.nodes.front());
  std::vector<std::string> voters = split(parameters.get("node_list"));
  std::erase_if(voters, [&](const std::string& node) { return !std::ranges::contains(service.nodes, node); });
  if (voters.empty() || std::ssize(voters) < mariadb_voters(config.arrangement(config[instance].clone).max))
    return;
  std::ranges::stable_partition(voters, [&](const std::string& node) {
    const ServerCopy* copy = memory.find_copy(service.id, node);
    return copy == nullptr || !copy->lacks_changes();
  });
  set_paper_score(situation.document, service.id, voters.front(), kScoreOfChosen);
  situation.doubts.places = true;
  situation.assumptions.insert(fmt::format(
      "the agent of {} chooses the copy with the newest data, which may be on another node", service.id));
}

}  // namespace

std::vector<std::string> replicated_mariadbs(const cib::Document& document, const Memory& memory) {
  constexpr std::string_view kSuffix = "_REPL_INFO";  // Of the property that a promotion writes.
  std::vector<std::string> databases;
  for (const pugi::xml_node properties : document.section("crm_config"))
    for (const pugi::xml_node pair : properties.children("nvpair")) {
      std::string_view id = pair.attribute("name").value();
      if (!id.ends_with(kSuffix)) continue;
      id.remove_suffix(kSuffix.size());
      const pugi::xml_node primitive = cib::find_resource(document, id);
      if (memory.find(id) == nullptr && is_mariadb_agent(cib::agent_part(document, primitive, "provider"),
                                                         cib::agent_part(document, primitive, "type")))
        databases.emplace_back(id);
    }
  return databases;
}

void follow_mariadb(Situation& situation, const std::vector<std::string>& databases,
                    const std::vector<SimulatedStep>& previous, LocalTime now, const Memory& memory) {
  if (databases.empty()) return;
  const std::vector<Service> services = services_of(situation.document, now);
  for (const std::string& id : databases) {
    const Service* service = find_service(services, id);
    if (service == nullptr) continue;
    for (const SimulatedStep& step : previous)
      if (step.kind == SimulatedStep::Kind::kResource && cib::without_instance(step.resource) == id &&
          is_one_of(step.name, "start stop demote") && !std::ranges::contains(service->promoted, step.node))
        set_paper_score(situation.document, id, step.node, std::nullopt);
    const auto has_score = [&](const std::string& node) {
      return paper_score(situation.document, id, node).has_value();
    };
    if (!service->nodes.empty() && service->promoted.empty() &&
        std::ranges::none_of(service->occupied, has_score))
      choose_mariadb(situation, *service, now, memory);
  }
}

}  // namespace systole::pengine
