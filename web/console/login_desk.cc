#include "web/console/login_desk.h"

#include <nlohmann/json.hpp>

#include "web/http/limits.h"
#include "web/http/site.h"
#include "web/http/target.h"

namespace systole::web {
namespace {

constexpr std::size_t kLongestUser = 256;

// Browsers share cookies between the ports of a host, and tunnels to several nodes differ only in the port.
std::string cookie_name(const RequestHead& head) {
  const unsigned port = parse_authority(head.header("host")).value_or(Authority{}).port;
  return fmt::format("{}systole-{}", head.tls ? "__Host-" : "", port);
}

std::string session_id(const RequestHead& head) {
  return cookie_value(head.header("cookie"), cookie_name(head));
}

// An empty `id` deletes the cookie.
void set_cookie(Response& response, const RequestHead& head, const std::string& id) {
  const bool secure = head.tls || head.header("origin").starts_with("https:");
  response.headers.emplace_back(
      "Set-Cookie", fmt::format("{}={}; Path=/; HttpOnly; SameSite=Strict{}{}", cookie_name(head), id,
                                secure ? "; Secure" : "", id.empty() ? "; Max-Age=0" : ""));
}

Result<Credentials> parse_credentials(const std::string& body, const std::string& address) {
  const auto json = nlohmann::json::parse(body, nullptr, false);
  const auto has_text = [&json](const char* name) {
    return json.contains(name) && json.at(name).is_string();
  };
  if (!json.is_object() || json.size() != 2 || !has_text("user") || !has_text("password"))
    return fail(Errc::kInvalidArgument, R"(The body must be {{"user": "NAME", "password": "PASSWORD"}})");
  Credentials credentials{json.at("user").get<std::string>(), json.at("password").get<std::string>(),
                          address};
  if (credentials.user.empty() || credentials.password->empty())
    return fail(Errc::kInvalidArgument, "Enter a user name and a password");
  if (credentials.user.size() > kLongestUser || !is_plain_text(credentials.user))
    return fail(Errc::kInvalidArgument, "A user name has at most {} bytes and no control characters",
                kLongestUser);
  return credentials;
}

Response rate_limited(Seconds wait) {
  Response response = error_response(429, "rate_limited",
                                     fmt::format("Too many failed logins; try again in {} s", wait.count()));
  response.headers.emplace_back("Retry-After", std::to_string(wait.count()));
  return response;
}

}  // namespace

Response not_logged_in() {
  return error_response(401, "unauthenticated", "You are not logged in, or your session has ended");
}

Response try_later(std::string_view what) {
  Response response = error_response(503, "busy", fmt::format("Too many {} at once; try again", what));
  response.headers.emplace_back("Retry-After", "2");
  return response;
}

LoginDesk::LoginDesk(CheckAccount check, LoginLifetime lifetime, Now now, Logger log)
    : check_(std::move(check)),
      now_(std::move(now)),
      log_(std::move(log)),
      logins_(lifetime),
      reviewer_(1, 1),
      checkers_(limits::kLoginWorkers, limits::kLoginWorkersPerAddress) {}

void LoginDesk::log_in(const RequestHead& head, const std::string& body,
                       const std::shared_ptr<Exchange>& exchange) {
  const auto credentials = parse_credentials(body, head.address);
  if (!credentials) return exchange->respond(error_response(credentials.error()));
  if (const Seconds wait = throttle_.attempt(credentials->user, head.address, now_());
      wait != Seconds::zero())
    return exchange->respond(rate_limited(wait));
  if (const Quota::Claim claim = checks_.claim(head.address))
    return checkers_.submit(head.address, [this, head, credentials, exchange, claim] {
      exchange->respond(check(head, *credentials));
    });
  throttle_.refund(credentials->user, head.address);
  exchange->respond(try_later("logins"));
}

Response LoginDesk::check(const RequestHead& head, const Credentials& credentials) {
  const auto user = check_(credentials);
  if (!user && user.error().code == Errc::kDenied) {
    log_.notice("Refused a login from {}: {}", head.address, user.error().message);
    return error_response(401, "login_failed",
                          "Wrong name or password, or the account is not a member of haclient");
  }
  if (!user) {
    log_.error("Could not check a login from {}: {}", head.address, user.error().message);
    return error_response(503, "unavailable",
                          "The password could not be checked; see the log of systole-web");
  }
  throttle_.refund(credentials.user, head.address);
  logins_.end(session_id(head));
  logins_.update(*user);
  const auto [id, login] = logins_.begin(*user, head.address, now_());
  log_.notice("{} logged in from {}", user->name, head.address);
  Response response = describe(login);
  set_cookie(response, head, id);
  return response;
}

Response LoginDesk::log_out(const RequestHead& head, const Login& login) {
  logins_.end(session_id(head));
  log_.notice("{} logged out", login.account.name);
  Response response{200, kJsonType, "{}"};
  set_cookie(response, head, "");
  return response;
}

std::optional<Login> LoginDesk::login_of(const RequestHead& head) {
  return logins_.use(session_id(head), now_());
}

Response LoginDesk::describe(const Login& login) const {
  const std::int64_t expires = epoch_seconds(std::chrono::system_clock::now() + (login.ends - now_()));
  const nlohmann::json body = {{"user", login.account.name}, {"csrf", login.csrf}, {"expires", expires}};
  return {200, kJsonType, body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

void LoginDesk::review_accounts() {
  const Quota::Claim claim = reviews_.claim("");
  if (!claim) return;
  reviewer_.submit("", [this, claim] {
    for (const auto& [user, address] : logins_.users(now_())) {
      const auto account = check_({user, std::nullopt, address});
      if (account && logins_.update(*account))
        log_.notice("Ended the sessions of {}: the password has changed", user);
      if (account || account.error().code != Errc::kDenied) continue;
      log_.notice("Ended the sessions of {}: {}", user, account.error().message);
      logins_.end_all_of(user);
    }
  });
}

}  // namespace systole::web
