#include "balancer/config/values.h"

#include <algorithm>
#include <numeric>

#include "base/input/encoding.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

std::size_t edit_distance(std::string_view from, std::string_view to) {
  std::vector<std::size_t> row(to.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (const char letter : from) {
    std::size_t diagonal = row[0]++;
    for (std::size_t i = 1; i < row.size(); ++i) {
      const std::size_t best =
          std::min({row[i] + 1, row[i - 1] + 1, diagonal + (letter == to[i - 1] ? 0 : 1)});
      diagonal = std::exchange(row[i], best);
    }
  }
  return row.back();
}

const char* family_name(Family family) { return family == Family::kIpv4 ? "IPv4" : "IPv6"; }

}  // namespace

std::string shown(std::string_view text) {
  const std::string_view start = beginning(text, 80);
  std::string safe;
  for (const char letter : start) {
    const auto byte = static_cast<unsigned char>(letter);
    safe += byte < 0x20 || byte >= 0x7f ? fmt::format("\\x{:02x}", byte) : std::string(1, letter);
  }
  return fmt::format("\"{}{}\"", safe, start.size() < text.size() ? "..." : "");
}

std::vector<std::string> lines_of(std::string_view text) {
  const auto decoded = to_utf8(std::string(text), BadBytes::kTolerate);
  if (!decoded) refuse_file("{}", decoded.error().message);
  const std::string plain = with_plain_blanks(*decoded);
  const char line_end = plain.find('\n') == std::string::npos ? '\r' : '\n';
  std::vector<std::string> lines;
  for (std::size_t start = 0; start < plain.size();) {
    const std::size_t end = std::min(plain.find(line_end, start), plain.size());
    std::string& line = lines.emplace_back(plain, start, end - start);
    while (line.ends_with('\r')) line.pop_back();
    start = end + 1;
  }
  return lines;
}

std::vector<std::string> command_words(std::string_view text) {
  std::vector<std::string> words;
  bool in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char letter = text[i];
    if (quote == 0 && std::string_view(" \t\r\n").contains(letter)) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    if (quote != 0 ? letter == quote : letter == '"' || letter == '\'') {
      quote = quote == 0 ? letter : '\0';
    } else {
      words.back() += letter == '\\' && quote != '\'' && i + 1 < text.size() ? text[++i] : letter;
    }
  }
  if (quote != 0) refuse("the command {} lacks a closing quote", shown(text));
  return words;
}

std::string suggestion(std::string_view word, std::span<const std::string_view> known) {
  std::size_t least = 3;
  std::string advice;
  for (const std::string_view candidate : known) {
    const std::size_t distance = edit_distance(lower_case(word.substr(0, 64)), lower_case(candidate));
    if (distance >= least) continue;
    least = distance;
    advice = fmt::format("; did you mean {}?", candidate);
  }
  return advice;
}

std::int64_t read_integer(std::string_view text, std::int64_t least, std::int64_t most) {
  const auto value = number_from<std::int64_t>(text);
  if (!value || *value < least || *value > most) {
    refuse("invalid number {}; use a whole number from {} to {}", shown(text), least, most);
  }
  return *value;
}

bool read_boolean(std::string_view text) {
  return read_choice(text, "yes no on off true false 1 0") % 2 == 0;
}

std::size_t read_choice(std::string_view text, std::string_view choices) {
  const std::vector<std::string> words = split(choices);
  const auto found = std::find(words.begin(), words.end(), lower_case(text));
  if (found == words.end()) refuse("invalid value {}; use one of {}", shown(text), fmt::join(words, ", "));
  return static_cast<std::size_t>(found - words.begin());
}

std::uint16_t read_port(std::string_view text, const System& system) {
  if (all_digits(text)) return read_number<std::uint16_t>(text, 0, 65535);
  if (const auto port = system.resolve_port(std::string(text))) return *port;
  refuse("unknown port {}; use a number or a name from /etc/services", shown(text));
}

Address read_address(std::string_view text) {
  if (const auto address = parse_address(text)) return *address;
  refuse("invalid address {}; use a numeric IPv4 or IPv6 address", shown(text));
}

Address read_host(std::string_view text, Family family, const System& system) {
  if (const auto address = parse_address(text)) return *address;
  if (text.find_first_not_of("0123456789.") == std::string_view::npos ||
      text.find(':') != std::string_view::npos) {
    return read_address(text);
  }
  if (const auto address = system.resolve_host(std::string(text), family)) return *address;
  refuse("the host name {} has no {} address; correct it or use a numeric address", shown(text),
         family_name(family));
}

std::vector<Address> address_range(const Address& first, const Address& last) {
  if (first.family != last.family || last < first) {
    refuse("{} to {} is not a range; put the lower address first", to_string(first), to_string(last));
  }
  std::vector<Address> addresses{first};
  while (addresses.back() != last) {
    if (addresses.size() == kLargestRange) {
      refuse_file("the range {} to {} has more than {} addresses; make it smaller", to_string(first),
                  to_string(last), kLargestRange);
    }
    addresses.push_back(*offset_address(addresses.back(), 1));
  }
  return addresses;
}

std::string read_scheduler(std::string_view text) {
  read_choice(text, "rr wrr lc wlc lblc lblcr dh sh sed nq fo ovf mh twos");
  return lower_case(text);
}

unsigned scheduler_flag(std::string_view word) {
  if (word == "flag-1" || word == "sh-fallback" || word == "mh-fallback") return kSchedulerFlag1;
  if (word == "flag-2" || word == "sh-port" || word == "mh-port") return kSchedulerFlag2;
  return word == "flag-3" ? kSchedulerFlag3 : 0;
}

unsigned read_scheduler_flags(std::string_view text, const std::string& scheduler) {
  unsigned flags = 0;
  for (const std::string& flag : split(text, " ,\t\r\n")) {
    if (scheduler_flag(flag) == 0 || !(flag.starts_with("flag-") || flag.starts_with(scheduler + "-")))
      refuse("{} is not a flag of the scheduler {}; remove it", shown(flag), scheduler);
    flags |= scheduler_flag(flag);
  }
  return flags;
}

std::optional<Address> read_netmask(std::string_view text, Family family) {
  const unsigned host = host_prefix(family);
  const Address mask = all_digits(text) || family == Family::kIpv6
                           ? netmask_of(family, read_number<unsigned>(text, 1, host))
                           : read_address(text);
  if (mask.family != family) refuse("the netmask {} is not IPv4; write it like 255.255.255.0", shown(text));
  return mask == netmask_of(family, host) ? std::nullopt : std::optional(mask);
}

std::pair<int, int> read_range(std::string_view text, int least, int most) {
  const std::size_t dash = text.find('-');
  const int first = read_number<int>(text.substr(0, dash), least, most);
  return {first,
          dash == std::string_view::npos ? first : read_number<int>(text.substr(dash + 1), first, most)};
}

std::string read_log_target(std::string_view text) {
  if (text.starts_with('/')) return std::string(text);
  try {
    read_choice(text,
                "auth authpriv cron daemon ftp kern lpr mail news syslog user uucp local0 local1 local2 "
                "local3 local4 local5 local6 local7");
  } catch (const Refusal&) {
    refuse("invalid log {}; use an absolute path, or a syslog facility such as local0", shown(text));
  }
  return lower_case(text);
}

HostAndPort split_port(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || text.ends_with(']') || parse_address(text))
    return {std::string(text), ""};
  if (colon + 1 == text.size()) refuse("{} lacks a port after the colon", shown(text));
  return {std::string(text.substr(0, colon)), std::string(text.substr(colon + 1))};
}

void fit_to_service(Destination& destination, const ServiceId& id) {
  const Forwarding& forwarding = destination.forwarding;
  const bool maps_ports = forwarding.method == Method::kNat || forwarding.method == Method::kFullNat;
  if (id.protocol != Protocol::kMark && (!maps_ports || destination.endpoint.port == 0)) {
    destination.endpoint.port = id.endpoint.port;
  }
  if (destination.endpoint.address.family != id.family() && forwarding.method != Method::kTunnel) {
    refuse("{} is not an {} address as the service's is; only a tunnel can join the two families",
           to_string(destination.endpoint.address), family_name(id.family()));
  }
  if (destination.lower_threshold > destination.upper_threshold) {
    refuse("the lower threshold {} exceeds the upper threshold {}; raise the upper one",
           destination.lower_threshold, destination.upper_threshold);
  }
  if ((forwarding.tunnel_type == TunnelType::kGue) != (forwarding.tunnel_port != 0)) {
    refuse("a tunnel of type gue needs a port, and the other types take none");
  }
  if (forwarding.tunnel_checksum != TunnelChecksum::kNone && forwarding.tunnel_type != TunnelType::kGue &&
      (forwarding.tunnel_type != TunnelType::kGre ||
       forwarding.tunnel_checksum != TunnelChecksum::kChecksum)) {
    refuse("csum needs the tunnel type gue or gre, and remcsum needs gue");
  }
}

Check check_of_service(std::string_view service) {
  using enum CheckKind;
  constexpr std::size_t kFirstWithTls = 17;
  constexpr std::array kKinds{kOn,    kDns,  kFtp,    kHttp,  kHttpProxy, kImap,   kLdap,
                              kMysql, kNntp, kOracle, kPgsql, kPop,       kRadius, kSimpleTcp,
                              kSip,   kSmtp, kSmtp,   kHttp,  kImap,      kLdap,   kPop};
  const std::size_t index = read_choice(service,
                                        "none dns ftp http http_proxy imap ldap mysql nntp oracle pgsql "
                                        "pop radius simpletcp sip smtp submission https imaps ldaps pops");
  Check check;
  check.kind = kKinds.at(index);
  check.tls = index >= kFirstWithTls;
  return check;
}

void set_exchange(Check& check, const std::string& request, const std::string& receive,
                  const std::string& host) {
  if (check.kind == CheckKind::kHttp || check.kind == CheckKind::kHttpProxy) {
    check.http.urls = {
        CheckUrl{.path = request.empty() ? "/" : request, .virtualhost = host, .regex = receive}};
    check.http.follow_redirects = true;
  } else if (check.kind != CheckKind::kSmtp) {
    check.request = request;
    check.receive = receive;
  }
}

Check external_check(std::vector<std::string> command, const ServiceId& id, const Endpoint& server) {
  if (command.empty()) refuse("the external check has no command; name a program");
  command.push_back(id.protocol == Protocol::kMark ? std::to_string(id.mark)
                                                   : to_string(id.endpoint.address));
  command.push_back(std::to_string(id.endpoint.port));
  command.push_back(to_string(server.address));
  command.push_back(std::to_string(server.port));
  Check check;
  check.kind = CheckKind::kExternal;
  check.external.arguments = std::move(command);
  return check;
}

}  // namespace systole::balancer
