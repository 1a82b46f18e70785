#include "controller/standby/board.h"

#include <ranges>

namespace systole::controller::standby {

void Board::take(const std::string& node, const ipc::exam::Results& results, std::int64_t now) {
  Member& member = members_[node];
  if (results.anew()) {
    member.reports.clear();
    member.examined = false;
  }
  if (results.examined()) member.examined = true;
  for (const std::string& resource : results.gone()) member.reports.erase(resource);
  for (const ipc::exam::Report& report : results.reports()) member.reports[report.resource()] = report;
  if (results.anew() || !results.gone().empty() || !results.reports().empty()) comparison_.reset();
  const auto works = [](const ipc::exam::Server& server) {
    return server.state() == ipc::exam::Server::PRIMARY || server.state() == ipc::exam::Server::REPLICATING;
  };
  const auto before = std::exchange(member.servers, {});
  for (const ipc::exam::Server& told : results.servers()) {
    const auto known = before.find(told.resource());
    const bool stays = known != before.end() && works(known->second.told) == works(told);
    member.servers[told.resource()] = {told, stays ? known->second.since : now};
  }
}

void Board::forget(const std::string& node) {
  members_.erase(node);
  comparison_.reset();
}

const Comparison& Board::comparison() const {
  if (comparison_) return *comparison_;
  std::map<std::string, const Reports*> reports;
  for (const auto& [node, member] : members_) reports.emplace(node, &member.reports);
  return comparison_.emplace(compare(reports));
}

void Board::recall(ipc::Memory& memory, Detail detail) const {
  for (const ipc::Memory::Drift& drift : drifts())
    if (detail == Detail::kAll || drift.kind() != ipc::Memory::Drift::UNEXAMINED)
      *memory.add_drifts() = drift;
  for (const auto& [node, member] : members_) {
    if (!member.examined) continue;
    ipc::Memory::Examined& examined = *memory.add_examined();
    examined.set_node(node);
    if (const auto count = comparison().compared.find(node); count != comparison().compared.end())
      examined.set_resources(count->second);
  }
  recall_servers(memory);
}

void Board::recall_servers(ipc::Memory& memory) const {
  std::map<std::pair<std::string, std::string>, const Server*> servers;  // By resource and node.
  for (const auto& [node, member] : members_)
    for (const auto& [resource, server] : member.servers) {
      for (const std::string& other : server.told.nodes()) servers.try_emplace({resource, other}, nullptr);
      servers[{resource, node}] = &server;
    }
  for (const auto& [place, server] : servers) {
    ipc::Memory::Copy& copy = *memory.add_copies();
    copy.set_resource(place.first);
    copy.set_node(place.second);
    copy.set_detail(server == nullptr ? "its node has not reported" : server->told.detail());
    if (server == nullptr || !ipc::Memory::Copy::State_IsValid(server->told.state())) continue;
    copy.set_state(static_cast<ipc::Memory::Copy::State>(server->told.state()));
    copy.set_since(server->since);
    if (server->told.has_lag_seconds()) copy.set_lag_seconds(server->told.lag_seconds());
    const auto bytes = bytes_behind(server->told);
    if (bytes && copy.state() == ipc::Memory::Copy::REPLICATING) copy.set_lag_bytes(*bytes);
    // A Redis replica that its primary refuses asks again each second, and calls each try a synchronization.
    const auto is_its_primary = [&](const auto& other) {
      return other.first.first == place.first && other.second != nullptr &&
             other.second->told.state() == ipc::exam::Server::PRIMARY;
    };
    if (copy.state() == ipc::Memory::Copy::SYNCING && !bytes &&
        std::ranges::any_of(servers, is_its_primary)) {
      copy.set_state(ipc::Memory::Copy::BROKEN);
      copy.set_detail("the primary does not serve it");
    }
  }
}

std::optional<std::int64_t> Board::bytes_behind(const ipc::exam::Server& replica) const {
  for (const Member& member : members_ | std::views::values)
    if (const auto primary = member.servers.find(replica.resource()); primary != member.servers.end())
      for (const auto& [address, bytes] : primary->second.told.behind())
        if (std::ranges::contains(replica.addresses(), address)) return bytes;
  return std::nullopt;
}

}  // namespace systole::controller::standby
