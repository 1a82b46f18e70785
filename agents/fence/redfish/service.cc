#include "agents/fence/redfish/service.h"

#include "agents/fence/protocol/power.h"
#include "base/text.h"

namespace systole::fence::redfish {
namespace {

// A session is kept only while the BMC has no more than this: one for the node that monitors the device, and
// one for the node that asks for the power state.
constexpr std::uint64_t kMostOpenSessions = 2;
// After a login that gave no session to keep.
constexpr std::chrono::minutes kLoginPause{10};
// From the start of the call. The early power query waits 10 s for an answer.
constexpr Seconds kTendWithin{8};
// A login that fails as if the BMC were busy may count against the account all the same.
constexpr Seconds kBetweenFailedLogins{5};
// In one call, after Basic authentication was refused, so that the password may well be wrong.
constexpr unsigned kMostFailedLogins = 3;
constexpr long kBadRequest = 400, kUnauthorized = 401, kForbidden = 403;

Result<Json> document_of(const Response& response, const std::string& path) {
  if (response.status != 200) {
    if (response.may_pass())
      return fail(Errc::kConflict, "{} for {}. Check the BMC", refusal_text(response), path);
    const bool missing = response.status == 404 || response.status == 410;
    return fail(missing ? Errc::kNotFound : Errc::kUnavailable, "{} for {}. Check {}", refusal_text(response),
                path, missing ? "redfish_uri and systems_uri" : "the BMC and the user's rights");
  }
  if (response.cached)
    return fail(Errc::kOld, "the answer for {} comes from a cache. Check that ip is the BMC itself", path);
  Json document = parse_json(response.body);
  if (!document.is_object())
    return fail(Errc::kParse, "the answer for {} is not a JSON object. Check ip and redfish_uri", path);
  return document;
}

std::string message_id(const Response& response) {
  const Json document = parse_json(response.body);
  const Json& details = value_at(document, {"error", "@Message.ExtendedInfo"});
  const std::string id =
      details.is_array() && !details.empty() ? text_at(details.front(), {"MessageId"}) : "";
  return id.empty() ? text_at(document, {"error", "code"}) : id;
}

// The status of these messages differs between BMCs.
bool lacks_session(const Response& response) {
  const std::string id = message_id(response);
  return id.ends_with("SessionLimitExceeded") || id.ends_with("CreateLimitReachedForResource");
}

}  // namespace

std::string shown_word(const std::string& word) {
  return is_plain_word(word) ? std::string(beginning(word, 120)) : "?";
}

std::string refusal_text(const Response& response) {
  const std::string id = message_id(response);
  return fmt::format("the BMC answers {}{}", response.status, id.empty() ? "" : " (" + shown_word(id) + ")");
}

Service::Service(const Options& options, Trace& trace, StateFile& state)
    : options_(options), trace_(trace), state_(state), kept_(state.kept()), https_(options, trace) {}

Service::~Service() {
  if (new_session_) keep_or_log_out();
}

Result<void> Service::open() {
  const auto password = secret_option(options_, "password");
  if (!password) return fail(password.error());
  password_ = *password;
  state_.open(options_);
  if (kept_.session.proof != digest_of(kept_.session.token + password_)) log_out();
  return {};
}

Result<Json> Service::get(const std::string& path) {
  return send({"GET", path}).and_then([&](const Response& response) { return document_of(response, path); });
}

Result<Response> Service::post(const std::string& path, const Json& body) {
  return send({"POST", path, json_text(body)});
}

Result<Json> Service::get_root() {
  auto root = get(options_.text("redfish_uri"));
  if (root) learn_sessions_path(*root);
  return root;
}

void Service::learn_sessions_path(const Json& root) {
  kept_.sessions_path = path_of(text_at(root, {"Links", "Sessions", "@odata.id"})).value_or("");
}

Milliseconds Service::time_limit() const {
  const Milliseconds limit = timeout_option(options_, "shell_timeout");
  return deadline_ ? std::min(limit, std::chrono::ceil<Milliseconds>(*deadline_ - monotonic_now())) : limit;
}

Result<Response> Service::send_in_session(Request request) {
  request.token = kept_.session.token;
  auto response = https_.send(std::move(request), time_limit());
  if (response && response->status == kUnauthorized) {
    trace_.note("The session has expired");
    kept_.session = {};
    state_.save();
  }
  return response;
}

Result<Response> Service::send(Request request) {
  if (!kept_.session.token.empty() && (!proving_ || new_session_)) {
    auto response = send_in_session(request);
    // Not every BMC answers 401 for a session that it does not know, so the password gets a try too.
    const bool doubtful = response && (response->status == kUnauthorized || response->status == kForbidden ||
                                       (request.method == "GET" && response->status >= 400));
    if (!doubtful || (new_session_ && response->status != kUnauthorized)) return response;
    log_out();
  }
  if (login_error_) return fail(*login_error_);
  if (!kept_.needs_session && !basic_refused_) {
    Request basic = request;
    basic.user = options_.text("username");
    basic.password = password_;
    auto response = https_.send(std::move(basic), time_limit());
    if (!response || response->status != kUnauthorized) return response;
    basic_refused_ = true;
  }
  log_out();
  const auto logged_in = log_in();
  if (logged_in || !may_pass(logged_in.error())) kept_.needs_session = logged_in.has_value();
  state_.save();
  if (!logged_in) return fail(logged_in.error());
  return send_in_session(std::move(request));
}

Result<void> Service::log_in() {
  if (login_failure_ && monotonic_now() < next_login_) return fail(*login_failure_);
  if (auto found = find_login(); !found) return found;
  auto done = post_login();
  if (done || login_error_) return done;
  login_failure_ = done.error();
  next_login_ = monotonic_now() + kBetweenFailedLogins;
  if (++failed_logins_ < kMostFailedLogins || !basic_refused_) return done;
  login_error_ = {Errc::kDenied, done.error().message + ". Also check username and password"};
  return fail(*login_error_);
}

Result<void> Service::find_login() {
  if (kept_.sessions_path.empty()) {
    const auto root = https_.send({"GET", options_.text("redfish_uri")}, time_limit());
    if (!root) return fail(root.error());
    if (root->may_pass()) return fail(Errc::kConflict, "logging in, {}. Check the BMC", refusal_text(*root));
    learn_sessions_path(parse_json(root->body));
    // Without sessions, Basic authentication is the only way to log in.
    login_refused_ = kept_.sessions_path.empty() && root->succeeded() && basic_refused_;
  }
  if (!kept_.sessions_path.empty()) return {};
  login_error_ = {Errc::kDenied, "the BMC offers no login. Check username, password and redfish_uri"};
  return fail(*login_error_);
}

Result<void> Service::post_login() {
  const std::string path = std::exchange(kept_.sessions_path, {});  // After a failure it is looked up again.
  const Json login{{"UserName", options_.text("username")}, {"Password", password_}};
  const auto response = https_.send({"POST", path, json_text(login)}, time_limit());
  if (!response) return fail(response.error());
  // Some BMCs answer a wrong password with 400 or 403. That is believed if they have refused it in both ways.
  const bool doubtful = response->status == kBadRequest || response->status == kForbidden;
  if (lacks_session(*response) || (response->may_pass() && !doubtful)) {
    return fail(Errc::kConflict, "logging in, {}. Check the BMC, and that a session is free",
                refusal_text(*response));
  }
  if (!response->succeeded() || !is_plain_word(response->token)) {
    login_refused_ = response->status == kUnauthorized || (doubtful && basic_refused_);
    login_error_ = {Errc::kDenied,
                    fmt::format("logging in, {}. Check username and password, and that a session is free",
                                refusal_text(*response))};
    return fail(*login_error_);
  }
  kept_.sessions_path = path;
  // A BMC may call itself by another name in Location, so the session's own link is the second choice.
  const std::string own_link = text_at(parse_json(response->body), {"@odata.id"});
  kept_.session = {response->token, path_of(response->location).value_or(path_of(own_link).value_or("")),
                   digest_of(response->token + password_)};
  new_session_ = true;
  state_.save();
  return {};
}

void Service::log_out() {
  if (kept_.session.token.empty()) return;
  if (!kept_.session.path.empty()) {
    if (const auto done = send_in_session({"DELETE", kept_.session.path}); !done)
      trace_.note("Logging out failed: " + done.error().message);
  }
  kept_.session = {};
  new_session_ = false;
  state_.save();
}

// The sessions are counted after the login, because many nodes may log in at once. If the BMC does not show
// them, only the monitor keeps its own, which runs on one node.
void Service::keep_or_log_out() {
  new_session_ = false;
  if (kept_.session.token.empty()) return;
  if (state_.save()) {
    const auto sessions = send_in_session({"GET", kept_.sessions_path});
    if (kept_.session.token.empty()) return;
    const std::uint64_t count =
        sessions && sessions->succeeded() ? member_count(parse_json(sessions->body)) : 0;
    if (count == 0 ? proving_ : count <= kMostOpenSessions) return;
    trace_.note("The session is not kept, so that the BMC has enough for others");
  }
  kept_.no_login_before = monotonic_now() + kLoginPause;
  log_out();
}

void Service::prove_password() { proving_ = true; }

void Service::tend_session() {
  const Time now = monotonic_now();
  // Logging in, counting and logging out must all fit.
  if (now + 3 * https_.slowest() > began_ + kTendWithin || !state_.save()) return;
  deadline_ = began_ + kTendWithin;
  if (proving_ && !kept_.sessions_path.empty()) keep_or_log_out();
  const bool paused = now < kept_.no_login_before && kept_.no_login_before <= monotonic_now() + kLoginPause;
  if (!kept_.session.token.empty() || paused) return;
  // The pause is stored first, so that it also follows a login that is killed.
  kept_.no_login_before = now + kLoginPause;
  if (!state_.save()) return;
  if (const auto logged_in = log_in(); !logged_in) {
    trace_.note("No session is kept: " + logged_in.error().message);
    return;
  }
  kept_.no_login_before = {};
  keep_or_log_out();
}

}  // namespace systole::fence::redfish
