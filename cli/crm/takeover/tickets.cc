#include "cli/crm/takeover/tickets.h"

#include <fmt/format.h>

#include <set>

#include "base/local_time.h"
#include "base/shell_quoted.h"
#include "cib/document/values.h"
#include "pengine/observed/observed.h"

namespace systole::crm::takeover {
namespace {

namespace engine = pengine::engine;

pugi::xml_node saved_tickets(const Conversion& conversion) {
  return conversion.status.child("status").child("tickets");
}

pugi::xml_node state_of(pugi::xml_node tickets, const std::string& ticket) {
  return tickets.find_child_by_attribute("ticket_state", "id", ticket.c_str());
}

std::set<std::string> ticket_ids(const Conversion& conversion) {
  std::set<std::string> ids;
  for (const pugi::xml_node constraint : conversion.document.section("constraints").children("rsc_ticket"))
    ids.emplace(constraint.attribute("ticket").value());
  for (const pugi::xml_node state : saved_tickets(conversion).children("ticket_state"))
    ids.emplace(state.attribute("id").value());
  return ids;
}

// Booth writes its lease into the ticket. Without a saved state, its daemon's resource is the only sign.
bool is_of_booth(const Conversion& conversion, const std::string& ticket) {
  if (const pugi::xml_node state = state_of(saved_tickets(conversion), ticket))
    return !state.attribute("owner").empty() || !state.attribute("expires").empty();
  return !conversion.document.section("resources").select_node(".//*[@type='booth-site']").node().empty();
}

// Whether the cluster would have ended this state of the resource on losing the ticket.
bool needs_ticket(const engine::TicketDependency& dependency, const engine::ResourceState& state) {
  if (state.active.empty() || state.failed || dependency.loss_policy == engine::LossPolicy::kFreeze)
    return false;
  if (dependency.role != engine::Role::kUnknown) return state.role == dependency.role;
  return dependency.loss_policy != engine::LossPolicy::kDemote || state.role == engine::Role::kPromoted;
}

// A resource that runs as it could not without the ticket. Empty if there is none.
std::string witness_of(const engine::Cluster& cluster, const std::string& ticket) {
  for (const engine::TicketDependency& dependency : cluster.config.tickets) {
    if (dependency.ticket != ticket) continue;
    for (const engine::ResourceId id : cluster.config.primitives(dependency.resource))
      if (cluster.config.settings(id).managed && needs_ticket(dependency, cluster.observed[id]))
        return cluster.config.definition(id).id;
  }
  return {};
}

std::string advice(const std::string& ticket, std::string_view reason) {
  return fmt::format(
      "Ticket {0} is not granted, because {1}. If no other site holds it, grant it before you leave "
      "maintenance mode: "
      "crm_ticket --ticket {0} --grant --force",
      shell_quoted(ticket), reason);
}

}  // namespace

void announce_tickets(Conversion& conversion) {
  for (const std::string& ticket : ticket_ids(conversion)) {
    if (is_of_booth(conversion, ticket))
      conversion.warnings.push_back(
          fmt::format("The import does not grant ticket {}, because only booth knows which site holds it "
                      "now. Booth needs "
                      "Systole's crm_ticket under that name. Stay in maintenance mode until crm_ticket "
                      "--info agrees with booth list",
                      ticket));
    else
      conversion.notes.push_back(
          fmt::format("The import grants ticket {} only if a CIB that was saved in maintenance mode has it "
                      "granted, and a service "
                      "that needs it is found running",
                      ticket));
  }
}

RestoredTickets restored_tickets(const Conversion& conversion, const cib::Document& probed, WallTime now) {
  // Without the import's maintenance mode, it shows which resources were unmanaged before, and so prove
  // nothing.
  const cib::Document usual = probed.clone();
  for (const auto& pair : usual.section("crm_config").select_nodes("*/nvpair[@name='maintenance-mode']"))
    pair.parent().remove_child(pair.node());
  const engine::Cluster cluster = engine::read_cluster(usual, local_time(now));
  RestoredTickets restored;
  for (const std::string& ticket : ticket_ids(conversion)) {
    if (state_of(probed.section("tickets"), ticket) || is_of_booth(conversion, ticket)) continue;
    if (!conversion.status.first_child())
      restored.warnings.push_back(advice(ticket, "the file does not tell whether this site held it"));
    pugi::xml_document copy;
    pugi::xml_node state = copy.append_copy(state_of(saved_tickets(conversion), ticket));
    if (!state) continue;
    if (cib::is_true(state.attribute("granted").value())) {
      if (const std::string witness = witness_of(cluster, ticket); witness.empty()) {
        state.attribute("granted") = "false";
        restored.warnings.push_back(advice(ticket, "no running service shows that this site still holds it"));
      } else {
        restored.notes.push_back(fmt::format(
            "Ticket {} is granted, as it was under Pacemaker: {} needs it and runs here", ticket, witness));
      }
    }
    restored.states.push_back(cib::to_xml(state));
  }
  return restored;
}

}  // namespace systole::crm::takeover
