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
      feed_([this](const std::string& user) { return overview_for(user); }) {
  // The console answers these itself.
  for (const char* path : {kLoginPath, kLogoutPath}) parts_.routes.add({"POST", path, nullptr});
  for (const char* path : {kSessionPath, kEventsPath}) parts_.routes.add({"GET", path, nullptr});
}

Admission Console::admit(RequestHead head) {
  head.address = client_name(client_address(head, parts_.trusted_proxies));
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
  // A proxy with a login of its own may add its token to the requests of a session.
  if (lower_case(head.header("authorization")).starts_with(kBearer) &&
      (route->accepts_token || !desk_.login_of(head)))
    return admit_with_token(head, *route, std::move(target));
  return admit_with_login(head, *route, std::move(target));
}

Admission Console::admit_with_token(const RequestHead& head, const Route& route, Target target) {
  const std::string token = head.header("authorization").substr(kBearer.size());
  Request request{route.method, route.path, std::move(target.query)};
  if (route.accepts_token && same_secret(token, parts_.metrics_token))
    return on_workers(head, route, std::move(request));
  const ApiToken stored = parts_.find_token(token).value_or(ApiToken());
  request.user = stored.user;
  if (request.user.empty())
    return token_needed(
        route.accepts_token
            ? "The token is neither an API token nor the one in systole-web's --metrics-token-file"
            : "This node has no such API token; it may have been revoked");
  if (route.path == kSessionPath || route.path == kLogoutPath || route.path == kEventsPath)
    return error_response(403, "forbidden", "This request needs a login, not an API token");
  return on_workers(head, route, std::move(request), stored.uid);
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
                      open_stream({head, login->account.name, exchange});
                    }};
  }
  return on_workers(
      head, route,
      {route.method, route.path, std::move(target.query), {}, login->account.name, login->account.identity});
}

// The metrics token has workers of its own, so that no user can delay a scrape.
Admission Console::on_workers(const RequestHead& head, const Route& route, Request request,
                              std::optional<unsigned> token_uid) {
  const std::size_t limit = route.method == "GET" ? 0 : limits::kBodyBytes;
  const std::size_t size = std::min(leading_number(head.header("content-length"), limit), limit);
  const std::pair claims((request.user.empty() ? scrapes_ : requests_).claim(request.user),
                         bodies_.claim(request.user, size));
  if (!claims.first || !claims.second) return try_later("requests");
  auto serve = [this, &route, whole = std::move(request), claims, token_uid, address = head.address](
                   std::string body, const std::shared_ptr<Exchange>& exchange) mutable {
    whole.body = std::move(body);
    const std::string user = whole.user;
    (user.empty() ? scrapers_ : workers_)
        .submit(user, [this, &route, asked = std::move(whole), claims, token_uid, address, exchange] {
          exchange->respond(!asked.user.empty() && asked.identity.user.empty()
                                ? run_with_token(route, asked, address, token_uid)
                                : run(route, asked));
        });
  };
  return Admitted{limit, std::move(serve), true};
}

Response Console::run_with_token(const Route& route, Request request, const std::string& address,
                                 std::optional<unsigned> uid) const {
  auto account = parts_.check_account({request.user, std::nullopt, address});
  if (account && uid && account->uid != *uid)
    account =
        fail(Errc::kDenied, "it was made for the uid {}, and the account now has {}", *uid, account->uid);
  if (!account) {
    parts_.log.notice("Refused an API token of {} from {}: {}", request.user, address,
                      account.error().message);
    return account.error().code == Errc::kDenied
               ? token_needed("The token's account may not use the console; see the log of systole-web")
               : error_response(account.error());
  }
  request.identity = account->identity;
  return run(route, request);
}

Response Console::run(const Route& route, const Request& request) const {
  try {
    return parts_.run(route, request);
  } catch (const std::exception& error) {
    parts_.log.error("{} {} failed: {}", route.method, route.path, error.what());
    return error_response(500, "internal", "The request failed; see the log of systole-web");
  }
}

Response Console::overview_for(const std::string& user) {
  const Route* route = parts_.routes.find("GET", kOverviewPath);
  if (route == nullptr) return error_response(404, "not_found", "There is no overview");
  const auto account = desk_.account_of(user);
  return account ? run(*route, {"GET", kOverviewPath, {}, {}, user, account->identity}) : not_logged_in();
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
