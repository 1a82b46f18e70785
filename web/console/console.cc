#include "web/console/console.h"

#include <algorithm>

#include "base/text.h"
#include "web/access/secret.h"
#include "web/http/limits.h"

namespace systole::web {
namespace {

constexpr const char* kLoginPath = "/api/v1/login";
constexpr const char* kLogoutPath = "/api/v1/logout";
constexpr const char* kSessionPath = "/api/v1/session";
constexpr const char* kEventsPath = "/api/v1/events";
constexpr const char* kOverviewPath = "/api/v1/overview";
constexpr std::string_view kBearer = "bearer ";
constexpr Seconds kReviewEvery{60};

Response wrong_method(const std::string& allowed) {
  Response response = error_response(405, "method", fmt::format("This path takes only {}", allowed));
  response.headers.emplace_back("Allow", allowed);
  return response;
}

Response token_needed(std::string_view message) {
  Response response = error_response(401, "unauthenticated", message);
  response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

std::optional<Response> check_parameters(const Route& route, const Target& target) {
  for (const auto& given : target.query) {
    if (std::find(route.parameters.begin(), route.parameters.end(), given.first) == route.parameters.end())
      return error_response(400, "invalid", fmt::format("{} takes no parameter {}", route.path, given.first));
  }
  return {};
}

// A form on another site cannot send this type.
bool declares_json(const RequestHead& head) {
  const std::string type = lower_case(head.header("content-type"));
  return type.substr(0, type.find_first_of("; ")) == kJsonType;
}

}  // namespace

Console::Console(ConsoleParts parts)
    : parts_(std::move(parts)),
      site_(parts_.host_names),
      next_review_(parts_.now() + kReviewEvery),
      desk_(parts_.check_account, parts_.lifetime, parts_.now, parts_.log),
      feed_([this](const std::string& user) { return overview_for(user); }),
      workers_(limits::kWorkers, limits::kWaitingRequests) {
  // The console answers these itself.
  for (const char* path : {kLoginPath, kLogoutPath}) parts_.routes.add({"POST", path, nullptr});
  for (const char* path : {kSessionPath, kEventsPath}) parts_.routes.add({"GET", path, nullptr});
}

Admission Console::admit(const RequestHead& head) {
  if (auto refusal = site_.check_host(head)) return *refusal;
  auto target = parse_target(head.target);
  if (!target) return error_response(target.error());
  for (const Asset& asset : parts_.assets) {
    if (asset.path != target->path) continue;
    if (head.method != "GET") return wrong_method("GET");
    return Response{200, std::string(asset.type), std::string(asset.content)};
  }
  return admit_api(head, std::move(*target));
}

Admission Console::admit_api(const RequestHead& head, Target target) {
  if (auto refusal = Site::check_origin(head)) return *refusal;
  const Route* route = parts_.routes.find(head.method, target.path);
  if (route == nullptr) {
    const std::string methods = parts_.routes.methods_for(target.path);
    return methods.empty() ? error_response(404, "not_found", "There is no such path")
                           : wrong_method(methods);
  }
  if (auto refusal = check_parameters(*route, target)) return *refusal;
  if (head.method != "GET" && !declares_json(head))
    return error_response(415, "invalid", "The request needs Content-Type: application/json");

  if (route->path == kLoginPath) {
    return Admitted{limits::kLoginBytes, [this, head](const std::string& body, const auto& exchange) {
                      desk_.log_in(head, body, exchange);
                    }};
  }
  if (route->accepts_token && lower_case(head.header("authorization")).starts_with(kBearer))
    return admit_with_token(head, *route, std::move(target));
  return admit_with_login(head, *route, std::move(target));
}

Admission Console::admit_with_token(const RequestHead& head, const Route& route, Target target) {
  if (!same_secret(head.header("authorization").substr(kBearer.size()), parts_.metrics_token))
    return token_needed("The token is not the one in systole-web's --metrics-token-file");
  return on_workers(route, std::move(target), "");
}

Admission Console::admit_with_login(const RequestHead& head, const Route& route, Target target) {
  const auto login = desk_.login_of(head);
  if (!login && route.accepts_token)
    return token_needed("Send the metrics token as Authorization: Bearer TOKEN");
  if (!login) return not_logged_in();
  if (head.method != "GET" && !same_secret(head.header("x-csrf-token"), login->csrf))
    return error_response(403, "cross_site", "The header X-CSRF-Token is missing or wrong; reload the page");

  if (route.path == kSessionPath) return desk_.describe(*login);
  if (route.path == kLogoutPath) {
    return Admitted{limits::kLoginBytes, [this, head, login](const std::string&, const auto& exchange) {
                      exchange->respond(desk_.log_out(head, *login));
                      end_streams_without_session();
                    }};
  }
  if (route.path == kEventsPath) {
    return Admitted{0, [this, head, login](const std::string&, const auto& exchange) {
                      open_stream({head, login->user, exchange});
                    }};
  }
  return on_workers(route, std::move(target), login->user);
}

Admitted Console::on_workers(const Route& route, Target target, const std::string& user) {
  Request request{route.method, route.path, std::move(target.query), {}, user};
  auto serve = [this, &route, request](std::string body, const std::shared_ptr<Exchange>& exchange) mutable {
    request.body = std::move(body);
    auto job = [this, &route, whole = std::move(request), exchange] { exchange->respond(run(route, whole)); };
    if (!workers_.submit(std::move(job))) exchange->respond(try_later("requests"));
  };
  return {route.method == "GET" ? 0 : limits::kBodyBytes, std::move(serve)};
}

Response Console::run(const Route& route, const Request& request) const {
  try {
    return parts_.run(route, request);
  } catch (const std::exception& error) {
    parts_.log.error("{} {} failed: {}", route.method, route.path, error.what());
    return error_response(500, "internal", "The request failed; see the log of systole-web");
  }
}

Response Console::overview_for(const std::string& user) const {
  const Route* route = parts_.routes.find("GET", kOverviewPath);
  if (route == nullptr) return error_response(404, "not_found", "There is no overview");
  return run(*route, {"GET", kOverviewPath, {}, {}, user});
}

void Console::open_stream(Stream stream) {
  end_streams_without_session();
  const auto own = std::count_if(streams_.begin(), streams_.end(),
                                 [&](const Stream& other) { return other.user == stream.user; });
  if (streams_.size() >= limits::kStreams || static_cast<std::size_t>(own) >= limits::kStreamsPerUser)
    return stream.exchange->respond(try_later("open pages"));
  stream.exchange->send(ping_event());  // Sends the header now: the first overview may take a while.
  feed_.join(stream.user, stream.exchange);
  streams_.push_back(std::move(stream));
}

// Looking a session up uses it, so an open page does not count as idle.
void Console::end_streams_without_session() {
  std::erase_if(streams_, [this](const Stream& stream) {
    if (!stream.exchange->open()) return true;
    if (desk_.login_of(stream.head)) return false;
    stream.exchange->send_last(make_event("end", not_logged_in().body));
    return true;
  });
}

void Console::tick() {
  end_streams_without_session();
  if (const Time now = parts_.now(); now >= next_review_) {
    next_review_ = now + kReviewEvery;
    desk_.review_accounts();
  }
}

}  // namespace systole::web
