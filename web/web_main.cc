// systole-web: the web console of one node. Reads the options and wires the parts together.
#include <malloc.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <sstream>

#include <filesystem>
#include "admin/operations/operations.h"
#include "admin/session/cib_server.h"
#include "admin/session/host.h"
#include "admin/session/live_session.h"
#include "base/command_line.h"
#include "base/paths.h"
#include "base/text.h"
#include "base/version.h"
#include "web/access/api_tokens.h"
#include "web/access/login_helper.h"
#include "web/access/pam_account.h"
#include "web/access/privileges.h"
#include "web/access/secret.h"
#include "web/api/routes.h"
#include "web/assets.h"
#include "web/console/daemon_watch.h"
#include "web/history/report.h"
#include "web/history/routes.h"
#include "web/metrics/routes.h"
#include "web/server/server.h"

namespace systole::web {
namespace {

struct Options {
  std::string address = "127.0.0.1", certificate, key, host_names, token_file, proxies;
  std::string create_token, token_user, revoke_token;
  bool list_tokens = false;
  unsigned port = 7630;
  unsigned idle_seconds = static_cast<unsigned>(LoginLifetime().idle.count());
  unsigned session_seconds = static_cast<unsigned>(LoginLifetime().absolute.count());
};

std::optional<int> parse_options(int argc, char** argv, Options& options) {
  constexpr unsigned kMonth = 31 * 86'400;
  CommandLine line("systole-web: web console, JSON API and Prometheus metrics of a Systole cluster");
  line.about(
      "It runs on a node of the cluster, and listens on 127.0.0.1, port 7630, by default. Members of the "
      "group haclient log in with their passwords.");
  line.text(
      "-l,--listen", options.address,
      "IP address to listen on (default: 127.0.0.1). Any but a loopback address needs TLS; :: means all");
  line.number("-p,--port", options.port, "TCP port", 1, 65535);
  line.text("--certificate", options.certificate,
            "PEM file with the TLS certificate, then its intermediate ones");
  line.text("--key", options.key, "PEM file with the certificate's private key");
  line.text("--host-names", options.host_names,
            "Comma-separated names to answer to, besides addresses, localhost, the host name and the "
            "certificate's");
  line.text("--metrics-token-file", options.token_file,
            "File with a token that gives access to /metrics only");
  line.number("--idle-timeout", options.idle_seconds,
              "Seconds without a request or an open page that end a session", 2, kMonth);
  line.number("--session-timeout", options.session_seconds, "Seconds after which every session ends", 2,
              kMonth);
  line.text("--trusted-proxies", options.proxies,
            "Comma-separated addresses of reverse proxies whose X-Forwarded-For is believed");
  line.text("--create-token", options.create_token,
            "Make an API token of this name for --user, print it, and exit");
  line.text("--user", options.token_user, "The account that the new token acts as");
  line.text("--revoke-token", options.revoke_token, "Delete the API token of this name, and exit");
  line.flag("--list-tokens", options.list_tokens, "List this node's API tokens, and exit");
  line.version("-v,--version", "systole-web " SYSTOLE_VERSION);
  return line.parse(argc, argv);
}

Logger standard_error_log() {
  const auto sink = [](Level level, std::string_view, std::string_view message) {
    std::fputs(fmt::format("systole-web: {}: {}\n", level_name(level), message).c_str(), stderr);
  };
  return {sink, "web"};
}

Result<std::optional<Tls>> tls_of(const Options& options, const Logger& log) {
  if (options.certificate.empty() != options.key.empty())
    return fail(Errc::kInvalidArgument, "TLS needs both --certificate and --key");
  if (options.key.empty()) return std::optional<Tls>();
  auto tls = load_tls(options.certificate, options.key);
  if (!tls) return fail(tls.error());
  if (tls->expired) log.warning("The certificate {} has expired", options.certificate);
  return std::optional(std::move(*tls));
}

Result<std::vector<std::string>> host_names_of(const Options& options, const std::optional<Tls>& tls) {
  std::vector<std::string> names = tls ? tls->names : std::vector<std::string>();
  char own[256] = {};
  if (::gethostname(own, sizeof own - 1) == 0) names.emplace_back(own);
  std::istringstream list(options.host_names);
  for (std::string name; std::getline(list, name, ',');) {
    const auto parsed = parse_authority(name);
    if (!parsed || parsed->port != 0)
      return fail(Errc::kInvalidArgument, "--host-names takes names without scheme or port, not \"{}\"",
                  name);
    names.push_back(name);
  }
  return names;
}

ApiTokens api_tokens(const Paths& paths) {
  return ApiTokens(std::filesystem::path(paths.conf).replace_filename("web-tokens"));
}

int token_commands(const Options& options) {
  return int{options.list_tokens} + int{!options.revoke_token.empty()} +
         int{!options.create_token.empty() || !options.token_user.empty()};
}

Result<void> manage_tokens(const Options& options) {
  const ApiTokens tokens = api_tokens(paths_from_environment());
  if (token_commands(options) > 1 || options.create_token.empty() != options.token_user.empty())
    return fail(Errc::kInvalidArgument,
                "Give one of --create-token NAME --user ACCOUNT, --revoke-token NAME and --list-tokens");
  if (!options.revoke_token.empty()) return tokens.revoke(options.revoke_token);
  if (options.list_tokens) {
    return tokens.list().transform([](const ApiTokens::Listing& all) {
      for (const std::string& path : all.strays)
        fmt::print(stderr, "systole-web: warning: {} cannot be read as a token, and is left out\n", path);
      for (const ApiToken& token : all.tokens)
        fmt::print("{}\t{}\t{}\n", token.name, token.user, crm::utc_text(WallTime(Seconds(token.created))));
    });
  }
  const auto account = check_with_pam({options.token_user, std::nullopt, "localhost"});
  if (!account)
    return fail(account.error().code, "No token was made for {}: {}", options.token_user,
                account.error().message);
  return tokens.create(options.create_token, account->name, account->uid, epoch_seconds(cli::host_now()))
      .transform([](const std::string& token) { fmt::print("{}\n", token); });
}

std::vector<std::filesystem::file_time_type> account_file_times() {
  std::error_code ignored;
  const auto changed = [&](const char* file) { return std::filesystem::last_write_time(file, ignored); };
  return {changed("/etc/passwd"), changed("/etc/shadow"), changed("/etc/group")};
}

RouteTable all_routes(const Paths& paths, const Connect& connect) {
  RouteTable routes;
  add_api_routes(routes, paths, connect);
  add_history_routes(routes);
  add_report_route(routes, paths);
  add_metrics_routes(routes, connect);
  return routes;
}

Result<ConsoleParts> console_parts(const Options& options, const std::optional<Tls>& tls, const Paths& paths,
                                   const LoginHelper& helper, const Logger& log) {
  auto names = host_names_of(options, tls);
  if (!names) return fail(names.error());
  auto token = options.token_file.empty() ? std::string() : read_token_file(options.token_file);
  if (!token) return fail(token.error());
  const auto proxies = split(options.proxies, ",");
  if (!std::ranges::all_of(proxies, is_ip_address))
    return fail(Errc::kInvalidArgument, "--trusted-proxies takes IP addresses, not \"{}\"", options.proxies);
  const Connect connect = [paths](const ipc::Identity& who) {
    return cli::live_session(paths, kClientName, who);
  };
  return ConsoleParts{
      .routes = all_routes(paths, connect),
      .assets = built_in_assets(),
      .run = [connect](const Route& route,
                       const Request& request) { return route.handler(request, *connect(request.identity)); },
      .check_account = [&helper](const Credentials& credentials) { return helper.check(credentials); },
      .now = [] { return std::chrono::steady_clock::now(); },
      .log = log,
      .host_names = std::move(*names),
      .metrics_token = std::move(*token),
      .lifetime = {Seconds(options.idle_seconds), Seconds(options.session_seconds)},
      .trusted_proxies = proxies,
      .find_token = std::bind_front(&ApiTokens::find, api_tokens(paths))};
}

// Ends the process without waiting for workers, which may be blocked on a daemon that hangs.
[[noreturn]] void serve(Server& server, ConsoleParts parts, const Paths& paths, const LoginHelper& helper) {
  const Logger log = parts.log;
  Console console(std::move(parts));
  const DaemonWatch watch(paths.socket(), console.feed(), log);
  auto reviewed = account_file_times();
  const auto tick = [&]() -> Result<void> {
    if (!helper.alive())
      return fail(Errc::kIo, "The login helper has ended, so nobody could log in; exiting");
    if (const auto times = account_file_times(); std::exchange(reviewed, times) != times)
      console.review_accounts();
    console.tick();
    return {};
  };
  log.notice("Listening on {}", server.url());
  const auto ended = server.run([&console](const RequestHead& head) { return console.admit(head); }, tick);
  if (!ended) log.error("{}", ended.error().message);
  std::_Exit(ended ? 0 : 1);
}

// The helper starts before any secret is read. Root's rights end before the first request is read.
Error start(const Options& options, const Logger& log) {
  const Paths paths = paths_from_environment();
  const auto privileges = Privileges::choose(paths.run);
  if (!privileges) return privileges.error();
  const auto helper = LoginHelper::start([&] { return privileges->become_login_helper(); }, check_with_pam);
  if (!helper) return helper.error();

  const auto tls = tls_of(options, log);
  if (!tls) return tls.error();
  auto parts = console_parts(options, *tls, paths, *helper, log);
  if (!parts) return parts.error();
  auto server = Server::listen(options.address, options.port, *tls);
  if (!server) return server.error();
  if (!privileges->reads_local_passwords())
    log.warning(
        "Local accounts cannot log in: start systole-web as root, with the capability CAP_DAC_READ_SEARCH");
  if (const auto dropped = privileges->become_server(); !dropped) return dropped.error();
  serve(*server, std::move(*parts), paths, *helper);
}

}  // namespace
}  // namespace systole::web

int main(int argc, char** argv) {
  using namespace systole::web;
  Options options;
  if (const auto done = parse_options(argc, argv, options)) return *done;
  systole::cli::ignore_cib_server();
  std::signal(SIGPIPE, SIG_IGN);
  ::mallopt(M_ARENA_MAX, 1);  // Otherwise each thread keeps the memory of the largest CIB that it has parsed.
  const systole::Logger log = standard_error_log();
  const systole::Result<void> done =
      token_commands(options) > 0 ? manage_tokens(options) : systole::fail(start(options, log));
  if (done) return 0;
  log.error("{}", done.error().message);
  return systole::exit_code(done.error().code);
}
