#include "balancer/config/resource_check.h"

#include <array>

#include "balancer/config/values.h"
#include "base/text.h"
#include "cib/document/values.h"

namespace systole::balancer {
namespace {

struct Scheme {
  std::string_view names;  // The first is its usual one.
  CheckKind kind;
  std::uint16_t port;  // 0: the URL must have one.
  // Which of "path", "login" and the options that follow "health-check-" have an effect.
  std::string_view takes;
  bool tls = false;
};

// There is none that runs a program: whoever may write a resource's meta attributes would be root.
constexpr std::array kSchemes = std::to_array<Scheme>({
    {"http", CheckKind::kHttp, 80, "path login password expect status host"},
    {"https", CheckKind::kHttp, 443, "path login password expect status host", true},
    {"tcp", CheckKind::kSimpleTcp, 0, "request expect"},
    {"pgsql postgresql postgres", CheckKind::kPgsql, 5432, "path login password request"},
    {"mysql mariadb", CheckKind::kMysql, 3306, "path login password request"},
    {"redis", CheckKind::kRedis, 6379, "login password"},
    {"dns", CheckKind::kDns, 53, "path expect"},
    {"ftp", CheckKind::kFtp, 21, "path login password expect"},
    {"imap", CheckKind::kImap, 143, "login password"},
    {"imaps", CheckKind::kImap, 993, "login password", true},
    {"ldap", CheckKind::kLdap, 389, "path login password expect"},
    {"ldaps", CheckKind::kLdap, 636, "path login password expect", true},
    {"pop3", CheckKind::kPop, 110, "login password"},
    {"pop3s", CheckKind::kPop, 995, "login password", true},
    {"radius", CheckKind::kRadius, 1812, "login password secret"},
    {"sip", CheckKind::kSip, 5060, "login status"},
    {"sip+tcp", CheckKind::kSip, 5060, "login status"},
    {"smtp", CheckKind::kSmtp, 25, ""},
});

// SCHEME://[LOGIN@]HOST[:PORT][/PATH]
struct CheckAddress {
  Scheme scheme{};
  std::string login, host, path;  // The path has its leading slash.
  std::uint16_t port = 0;
};

const Scheme& scheme_named(const std::string& name) {
  std::vector<std::string_view> known;
  for (const Scheme& scheme : kSchemes) {
    if (is_one_of(name, scheme.names)) return scheme;
    known.push_back(scheme.names.substr(0, scheme.names.find(' ')));
  }
  refuse("there is no check {}; use one of {}", shown(name), fmt::join(known, ", "));
}

CheckAddress read_check_url(std::string_view url) {
  const std::size_t slashes = url.find("://");
  if (slashes == url.npos)
    refuse("it is not a URL; write it like http://127.0.0.1:8080/health or tcp://127.0.0.1:6379");
  if (std::ranges::any_of(url, [](char c) { return c <= ' ' || c > '~'; }))
    refuse("a URL cannot have blanks or characters outside ASCII; write a blank as %20");
  CheckAddress address{.scheme = scheme_named(lower_case(url.substr(0, slashes)))};
  std::string_view authority = url.substr(slashes + 3);
  const std::size_t end = std::min(authority.find_first_of("/?"), authority.size());
  address.path = authority.substr(end);
  if (address.path.starts_with('?')) address.path.insert(0, "/");
  authority = authority.substr(0, end);
  if (const std::size_t at_sign = authority.rfind('@'); at_sign != url.npos) {
    address.login = authority.substr(0, at_sign);
    authority.remove_prefix(at_sign + 1);
  }
  if (address.login.find(':') != url.npos)
    refuse("the URL must not have a password; set {} instead", kHealthCheckPassword);
  const auto [host, port] = split_port(authority);
  address.host = host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
  if (address.host.empty()) refuse("the URL has no host; write 127.0.0.1 for the resource's own node");
  address.port = port.empty() ? address.scheme.port : number_from<std::uint16_t>(port).value_or(0);
  if (address.port == 0) refuse("the URL needs a port from 1 to 65535");
  return address;
}

std::string without_escapes(std::string_view text) {
  std::string plain;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto code = text[at] == '%' ? leading_hex_byte(text.substr(at + 1)) : std::nullopt;
    plain += code ? static_cast<char>(*code) : text[at];
    if (code) at += 2;
  }
  return plain;
}

class ResourceCheckReader {
 public:
  explicit ResourceCheckReader(const HealthCheckOptions& options) : options_(options) {}

  ResourceCheck read() const {
    const auto url = options_.find(kHealthCheck);
    if (url == options_.end()) refuse("{} has no effect without {}", options_.begin()->first, kHealthCheck);
    const CheckAddress address = at(url->first, [&] { return read_check_url(url->second); });
    refuse_unused(address);
    Check check{.kind = address.scheme.kind,
                .address = address.host,
                .port = address.port,
                .tls = address.scheme.tls};
    check.login = without_escapes(address.login);
    check.password = option("password");
    read_exchange(address, check);
    if (const std::string text = option("timeout"); !text.empty()) {
      check.timeout = cib::parse_duration(text).value_or(Milliseconds(0));
      if (check.timeout <= Milliseconds(0) || check.timeout > Seconds(kLongestSeconds))
        refuse("health-check-timeout: invalid duration {}; write it like 5s", shown(text));
    }
    if (const std::string text = option("failures"); !text.empty())
      at("health-check-failures", [&] { return read_integer(text, 1, 10'000); });
    if (const std::string role = option("role"); !role.empty() && !equal_ignoring_case(role, "Promoted"))
      refuse("{}: invalid role {}; write Promoted, or remove it to check all roles", kHealthCheckRole,
             shown(role));
    const std::string strict = option("strict");
    if (!strict.empty() && !cib::is_true(strict) && !cib::is_false(strict))
      refuse("{}: invalid value {}; write true or false", kHealthCheckStrict, shown(strict));
    return {std::move(check), cib::is_true(strict)};
  }

 private:
  std::string option(std::string_view suffix) const {
    const auto found = options_.find(fmt::format("{}-{}", kHealthCheck, suffix));
    return found == options_.end() ? std::string() : found->second;
  }

  std::vector<std::pair<int, int>> status_codes(int least, int most) const {
    std::vector<std::pair<int, int>> codes;
    for (const std::string& range : split(option("status"), " ,"))
      codes.push_back(at("health-check-status", [&] { return read_range(range, least, most); }));
    return codes;
  }

  void refuse_unused(const CheckAddress& address) const {
    const std::string_view takes = address.scheme.takes;
    const std::string_view kind = address.scheme.names.substr(0, address.scheme.names.find(' '));
    if (address.path.size() > 1 && !is_one_of("path", takes))
      refuse("{}: the check {} takes no path; remove it from the URL", kHealthCheck, kind);
    if (!address.login.empty() && !is_one_of("login", takes))
      refuse("{}: the check {} does not log in; remove the user from the URL", kHealthCheck, kind);
    for (const auto& [name, value] : options_) {
      if (name == kHealthCheck) continue;
      const std::string suffix = name.substr(kHealthCheck.size() + 1);
      if (is_one_of(suffix, "after failures role strict timeout")) continue;
      if (!is_one_of(suffix, "expect host password request secret status"))
        refuse("there is no option {}{}", shown(name),
               suffix == "interval" ? "; the check runs at the interval of the monitor" : "");
      if (!is_one_of(suffix, takes)) refuse("{} has no effect on the check {}; remove it", name, kind);
    }
    if (address.login.empty() &&
        (is_one_of(kind, "mysql pgsql radius") || (kind != "redis" && !option("password").empty())))
      refuse("{}: the URL needs a user, as in {}://monitor@127.0.0.1", kHealthCheck, kind);
  }

  void read_exchange(const CheckAddress& address, Check& check) const {
    const std::string name = address.path.empty() ? "" : without_escapes(address.path.substr(1));
    if (check.kind == CheckKind::kHttp) {
      const bool by_name = option("host").empty() && !parse_address(address.host);
      const std::string port = address.port == address.scheme.port ? "" : fmt::format(":{}", address.port);
      set_exchange(check, address.path, option("expect"), by_name ? address.host + port : option("host"));
      check.http.urls[0].status_codes = status_codes(100, 599);
      check.http.follow_redirects = check.http.urls[0].status_codes.empty();
      if (!check.login.empty()) check.http.login = check.login + ":" + check.password;
    } else if (check.kind == CheckKind::kPgsql || check.kind == CheckKind::kMysql) {
      check.database = name;
      check.request = option("request").empty() ? "SELECT 1" : option("request");
    } else if (check.kind == CheckKind::kSip) {
      check.udp = address.scheme.names == "sip";
      const std::string host = address.host.contains(':') ? "[" + address.host + "]" : address.host;
      check.login = address.login.empty() ? host : address.login + "@" + host;  // The URI that it asks for.
      check.sip_codes = status_codes(200, 699);
    } else if (check.kind == CheckKind::kRadius) {
      check.secret = option("secret");
      if (check.secret.empty())
        refuse("the check radius needs the shared secret; set {}", kHealthCheckSecret);
    } else if (check.kind == CheckKind::kSimpleTcp) {
      set_exchange(check, option("request"), option("expect"), "");
      if (check.request.empty() && check.receive.empty()) check.kind = CheckKind::kConnect;
    } else {
      if (check.kind == CheckKind::kDns && name.empty())
        refuse("{}: the URL needs a name to look up, as in dns://127.0.0.1/www.example.com", kHealthCheck);
      check.udp = check.kind == CheckKind::kDns;
      set_exchange(check, name, option("expect"), "");
    }
  }

  const HealthCheckOptions& options_;
};

}  // namespace

Result<ResourceCheck> read_resource_check(const HealthCheckOptions& options) {
  if (options.empty()) return fail(Errc::kInvalidArgument, "{} is not set", kHealthCheck);
  try {
    return ResourceCheckReader(options).read();
  } catch (const Refusal& refusal) {
    return fail(Errc::kInvalidArgument, "{}", refusal.message);
  }
}

}  // namespace systole::balancer
