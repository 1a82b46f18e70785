#include "admin/state/director_reports.h"

#include <algorithm>

#include "base/os/local_socket.h"
#include "ipc/systole.pb.h"

namespace systole::crm {
namespace {

bool is_server_status(const nlohmann::json& server) {
  return server.is_object() && server.contains("address") && server["address"].is_string() &&
         server.contains("port") && server["port"].is_number() && server.contains("active_connections") &&
         server["active_connections"].is_number();
}

bool is_service_status(const nlohmann::json& service) {
  return service.is_object() && service.contains("service") && service["service"].is_string() &&
         service.contains("servers") && std::ranges::all_of(service["servers"], is_server_status);
}

Result<nlohmann::json> parse_director_status(const std::string& text) {
  nlohmann::json status = nlohmann::json::parse(text, nullptr, false);
  if (!status.is_object() || status["version"] != 1 || !status["services"].is_array() ||
      !std::ranges::all_of(status["services"], is_service_status))
    return fail(Errc::kParse, "the director sent a status that this version cannot read");
  return status;
}

Result<nlohmann::json> ask_local_director(const std::string& path, Seconds timeout) {
  const auto socket = connect_to(path, timeout);
  if (!socket) return fail(socket.error());
  const auto text = receive_all(socket->get());
  if (!text)
    return fail(Errc::kTimeout, "the director at {} did not answer within {} s", path, timeout.count());
  return parse_director_status(*text);
}

Result<nlohmann::json> status_in(const ipc::Response& response, const std::string& resource,
                                 const std::string& node) {
  for (const ipc::DirectorStatus& entry : response.directors()) {
    if (entry.node() != node || entry.resource() != resource) continue;
    if (entry.problem().empty()) return parse_director_status(entry.json());
    return fail(Errc::kIo, "{}", entry.problem());
  }
  const auto answer = std::ranges::find(response.answers(), node, &ipc::NodeAnswer::node);
  if (answer != response.answers().end() && answer->state() != ipc::NodeAnswer::DONE)
    return fail(Errc::kUnavailable, "{}", answer->message());
  return fail(Errc::kNotFound, "no director runs there");
}

std::int64_t active_connections(const ServiceReport& report) {
  std::int64_t total = 0;
  for (const auto& server : (*report.service)["servers"])
    total += server["active_connections"].get<std::int64_t>();
  return total;
}

}  // namespace

std::map<std::string, DirectorReports> ask_directors(
    const cli::Context& context, cli::Session* session,
    const std::map<std::string, std::vector<std::string>>& places, Seconds timeout) {
  const bool is_live = session != nullptr && session->place() == cli::Session::Place::kLive;
  const std::string here = is_live && !places.empty() ? session->local_node().value_or("") : "";
  std::map<std::string, DirectorReports> reports;
  ipc::Request request;
  for (const auto& [resource, nodes] : places) {
    auto local = ask_local_director(context.paths.director_socket(resource), timeout);
    DirectorReports& list = reports[resource];
    if (local || local.error().code != Errc::kNotFound || std::ranges::count(nodes, here) > 0)
      list.push_back({here, std::move(local)});
    if (is_live && std::ranges::any_of(nodes, [&](const std::string& node) { return node != here; }))
      request.mutable_director()->add_resources(resource);
  }
  if (!request.has_director()) return reports;
  request.mutable_director()->set_except_node(here);
  const auto response = session->ask_daemon(request, timeout);
  for (const std::string& resource : request.director().resources()) {
    for (const std::string& node : places.at(resource)) {
      if (node == here) continue;
      reports[resource].push_back({node, response.and_then([&](const ipc::Response& all) {
                                     return status_in(all, resource, node);
                                   })});
    }
  }
  return reports;
}

bool ServiceReport::is_udp() const {
  return service->contains("protocol") && (*service)["protocol"] == "udp";
}

std::vector<std::vector<ServiceReport>> working_directors(const DirectorReports& reports) {
  std::vector<std::vector<ServiceReport>> services;
  std::map<std::string, std::size_t> places;
  for (const DirectorReport& report : reports) {
    if (!report.status) continue;
    for (const nlohmann::json& service : (*report.status)["services"]) {
      const auto [place, is_new] = places.try_emplace(service["service"].get<std::string>(), services.size());
      if (is_new) services.emplace_back();
      services[place->second].push_back({&report, &service});
    }
  }
  for (std::vector<ServiceReport>& directors : services) {
    if (std::ranges::any_of(directors, &ServiceReport::has_address))
      std::erase_if(directors, [](const ServiceReport& director) { return !director.has_address(); });
    std::ranges::stable_sort(directors, std::greater(), active_connections);
  }
  return services;
}

}  // namespace systole::crm
