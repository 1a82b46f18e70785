// Remote nodes, a guest node and a bundle with a promotable primitive, and what draws other resources to
// them.
#include "sim/draft.h"

namespace systole::sim {
namespace {

std::string connection_xml(const std::string& node, bool reconnects) {
  const std::string interval = reconnects ? nvpair(node, "reconnect_interval", "20s") : "";
  return fmt::format(
      R"(<primitive id="{0}" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="{0}-params">{1})"
      R"(</instance_attributes><operations><op id="{0}-mon" name="monitor" interval="60s" timeout="10s"/>)"
      R"(<op id="{0}-start" name="start" interval="0" timeout="15s"/></operations></primitive>)",
      node, interval);
}

std::string agent_xml(const std::string& id, const char* type, const MetaValues& values,
                      const char* more = "") {
  return fmt::format(
      R"(<primitive id="{0}" class="ocf" provider="pacemaker" type="{1}">{2}<operations>)"
      R"(<op id="{0}-mon" name="monitor" interval="7s" timeout="5s"/>{3}</operations></primitive>)",
      id, type, meta(id, values), more);
}

Part promotable_bundle(SeededRandom& random, RemoteShape& shape) {
  const unsigned replicas = 1 + static_cast<unsigned>(random.below(3));
  const bool notified = random.chance(0.7);
  Part part{.id = "box",
            .xml = {},
            .services = {{.id = "db", .top = "box", .most = replicas, .promoted = 1, .notified = notified}}};
  part.xml = fmt::format(
      R"(<bundle id="box"><podman image="db:1" replicas="{}" promoted-max="1"/><network control-port="3122"/>{}</bundle>)",
      replicas,
      agent_xml("db", "Stateful", {{"notify", notified ? "true" : "false"}},
                R"(<op id="db-pmon" name="monitor" interval="5s" timeout="5s" role="Promoted"/>)"));
  part.habits["db"].scores = {"", "5", "10"};
  for (unsigned i = 0; i < replicas; ++i) {
    part.services.push_back({.id = fmt::format("box-podman-{}", i), .top = part.id});
    shape[fmt::format("box-{}", i)] = part.services.back().id;
  }
  return part;
}

}  // namespace

RemoteShape draw_remotes(SeededRandom& random, std::vector<Part>& parts, std::vector<Tie>& ties) {
  RemoteShape shape;
  const std::size_t ordinary = parts.size();
  for (std::uint64_t i = random.below(3); i > 0; --i) {
    const std::string node = fmt::format("far{}", i);
    shape[node] = "";
    parts.push_back(
        {.id = node, .xml = connection_xml(node, random.chance(0.7)) + bmc_xml(node), .services = {}});
  }
  if (shape.empty() || random.chance(0.3)) {
    shape["guest1"] = "kvm1";
    parts.push_back(
        {"kvm1", agent_xml("kvm1", "Dummy", {{"remote-node", "guest1"}}), {{"kvm1", "kvm1"}}, true});
  }
  for (std::size_t at = 0; at < ordinary; ++at) {
    if (!random.chance(parts[at].stacked ? 0.3 : 0.6)) continue;
    const std::string& node = std::next(shape.begin(), static_cast<int>(random.below(shape.size())))->first;
    ties.push_back({fmt::format(R"(<rsc_location id="away{}" rsc="{}" node="{}" score="{}"/>)", at,
                                parts[at].id, node, 50 + random.below(500)),
                    {at}});
  }
  if (random.chance(0.4)) parts.push_back(promotable_bundle(random, shape));
  return shape;
}

}  // namespace systole::sim
