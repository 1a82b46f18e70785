#include "web/http/route.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace systole::web {

std::string Request::parameter(const std::string& name) const {
  const auto found = query.find(name);
  return found == query.end() ? std::string() : found->second;
}

Response error_response(unsigned status, std::string_view code, std::string_view message,
                        const std::vector<std::string>& details) {
  const nlohmann::json body = {{"error", {{"code", code}, {"message", message}, {"details", details}}}};
  return {status, kJsonType, body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

Response error_response(const Error& error) {
  switch (error.code) {
    case Errc::kInvalidArgument:
    case Errc::kParse:
      return error_response(400, "invalid", error.message);
    case Errc::kDenied:
      return error_response(403, "forbidden", error.message);
    case Errc::kNotFound:
      return error_response(404, "not_found", error.message);
    case Errc::kConflict:
    case Errc::kOld:
      return error_response(409, "conflict", error.message);
    case Errc::kInvalidConfig:
    case Errc::kExists:
    case Errc::kNoQuorum:
    case Errc::kUnsupported:
    case Errc::kCancelled:
      return error_response(422, "rejected", error.message);
    case Errc::kTimeout:
    case Errc::kUnavailable:
      return error_response(503, "unavailable", error.message);
    case Errc::kCorrupt:
    case Errc::kIo:
      break;
  }
  return error_response(500, "internal", error.message);
}

void RouteTable::add(Route route) { routes_.push_back(std::move(route)); }

const Route* RouteTable::find(std::string_view method, std::string_view path) const {
  const auto found = std::find_if(routes_.begin(), routes_.end(), [&](const Route& route) {
    return route.method == method && route.path == path;
  });
  return found == routes_.end() ? nullptr : &*found;
}

std::string RouteTable::methods_for(std::string_view path) const {
  std::string methods;
  for (const Route& route : routes_)
    if (route.path == path) methods += (methods.empty() ? "" : ", ") + route.method;
  return methods;
}

}  // namespace systole::web
