// keepalived's checkers. Source: keepalived.conf(5).
#include "balancer/config/keepalived_block.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

std::vector<std::string> arguments_of(const Statement* statement) {
  if (statement == nullptr) return {};
  return {statement->words.begin() + 1, statement->words.end()};
}

CheckUrl read_url(Block& url) {
  CheckUrl result;
  result.path = text_in(url.last("path"), "/");
  result.virtualhost = text_in(url.inherited("virtualhost"));
  result.digest = lower_case(text_in(url.last("digest")));
  for (const Statement* codes : url.all("status_code")) {
    for (const std::string& range : arguments_of(codes)) {
      result.status_codes.push_back(in_statement(*codes, [&] { return read_range(range, 100, 599); }));
    }
  }
  result.regex = text_in(url.last("regex"));
  result.regex_options = arguments_of(url.last("regex_options"));
  result.regex_no_match = flag_in(url.last("regex_no_match"));
  result.regex_min_offset = number_in<std::uint64_t>(url.last("regex_min_offset"), 0, 0, kLargestInt);
  result.regex_max_offset = number_in<std::uint64_t>(url.last("regex_max_offset"), 0, 0, kLargestInt);
  url.all("regex_stack");  // Tunes keepalived's own matcher.
  return result;
}

void read_http(Block& checker, const CheckContext& context, Check& check, Loaded& loaded) {
  check.kind = CheckKind::kHttp;
  check.tls = checker.statement().words[0] == "SSL_GET";
  if (check.tls) check.http = context.tls;
  loaded.differences.try_emplace(
      check.tls
          ? "unlike keepalived, SSL_GET judges a long or endless reply without a Content-Length the same way "
            "every time"
          : "unlike keepalived, HTTP_GET accepts a good reply after which the server resets the connection",
      checker.statement().place);
  check.http.sni = flag_in(checker.last("enable_sni"));
  check.http.version_1_0 = read_statement(checker.last("http_protocol"), true, [](const Statement& found) {
    return read_choice(argument(found), "1.0 1.0c 1.1") < 2;
  });
  checker.all("fast_recovery virtualhost");  // Every run asks for all URLs.
  for (const Statement* statement : checker.all("url")) {
    Block url(*statement, &checker);
    check.http.urls.push_back(read_url(url));
    url.warn_of_rest(loaded);
  }
  if (check.http.urls.empty()) refuse("{} has no url; add one", checker.statement().words[0]);
}

// The bytes of a hexadecimal string, and a mask in which each X is zero.
std::pair<std::string, std::string> read_hex(const Statement* statement) {
  std::string bytes, mask;
  for (std::string word : arguments_of(statement)) {
    if (word.size() % 2 == 1) word.insert(word.size() - 1, "0");
    for (std::size_t i = 0; i < word.size(); ++i) {
      const std::size_t digit = std::string_view("0123456789abcdefx").find(lower_case(word.substr(i, 1)));
      if (digit == std::string_view::npos) {
        in_statement(*statement, [&] { refuse("invalid data {}; use hexadecimal digits", shown(word)); });
      }
      if (i % 2 == 0) bytes += '\0', mask += '\0';
      const unsigned shift = i % 2 == 0 ? 4 : 0;
      bytes.back() = static_cast<char>(bytes.back() | static_cast<char>((digit & 15) << shift));
      mask.back() = static_cast<char>(mask.back() | static_cast<char>((digit == 16 ? 0U : 15U) << shift));
    }
  }
  return {bytes, mask};
}

UdpCheck read_udp(Block& checker) {
  UdpCheck udp;
  udp.payload = read_hex(checker.last("payload")).first;
  udp.require_reply = checker.last("require_reply") != nullptr;
  std::tie(udp.reply, udp.reply_mask) = read_hex(checker.last("require_reply"));
  udp.min_reply_length = number_in<std::uint32_t>(checker.last("min_reply_length"), 0, 0, 65535);
  udp.max_reply_length = number_in<std::uint32_t>(checker.last("max_reply_length"), 255, 0, 65535);
  return udp;
}

ExternalCheck read_misc(Block& checker, const CheckContext& context) {
  ExternalCheck external{.user = context.script_user.user, .group = context.script_user.group};
  external.arguments =
      read_statement(checker.last("misc_path"), external.arguments, [](const Statement& found) {
        return found.words.size() > 2 ? arguments_of(&found) : command_words(argument(found));
      });
  if (external.arguments.empty()) refuse("MISC_CHECK has no program; add misc_path");
  external.dynamic = flag_in(checker.last("misc_dynamic"));
  if (const Statement* user = checker.last("user")) {
    external.user = text_in(user);
    external.group = user->words.size() > 2 ? user->words[2] : "";
  }
  return external;
}

FileCheck read_file_check(Block& checker, const CheckContext& context) {
  const std::string name = text_in(checker.last("track_file"));
  if (!context.files.contains(name)) refuse("there is no track_file block named {}; add one", shown(name));
  FileCheck file = context.files.at(name);
  read_file_weight(checker.last("weight"), file);
  checker.all("dynamic");  // The manual asks for it, but keepalived always adjusts the weight.
  return file;
}

void read_connection(Block& block, Check& check) {
  const auto address = [](const Statement& found) { return to_string(read_address(argument(found))); };
  check.address = read_statement(block.last("connect_ip"), check.address, address);
  check.port = number_in(block.last("connect_port"), check.port, 1, 65535);
  check.bind_address = read_statement(block.last("bindto"), check.bind_address, address);
  check.bind_interface = text_in(block.last("bind_if"), check.bind_interface);
  check.bind_port = number_in(block.last("bind_port"), check.bind_port, 1, 65535);
  check.fwmark = number_in(block.last("fwmark"), check.fwmark, 0, 0xffffffff);
}

// A time of 0 keeps the default.
Milliseconds positive_timer_in(const Statement* statement, Milliseconds otherwise) {
  const Milliseconds time = timer_in(statement, otherwise);
  return time.count() > 0 ? time : otherwise;
}

void read_timing(Block& checker, Check& check) {
  const bool is_dns = check.kind == CheckKind::kDns;
  const bool is_http = check.kind == CheckKind::kHttp;
  const bool is_misc = check.kind == CheckKind::kExternal;
  check.interval = positive_timer_in(checker.inherited("delay_loop"), Seconds(60));
  check.timeout = positive_timer_in(checker.inherited("connect_timeout"), Seconds(5));
  if (is_misc) check.timeout = positive_timer_in(checker.last("misc_timeout"), check.interval);
  check.warmup = timer_in(checker.inherited("warmup"), check.warmup);
  check.retries = number_in<std::uint32_t>(checker.inherited("retry"),
                                           is_dns    ? 3
                                           : is_misc ? 0
                                                     : 1,
                                           0, 10'000);
  if (is_http) check.retries = number_in(checker.last("nb_get_retry"), check.retries, 0, 10'000);
  check.retry_delay =
      timer_in(checker.inherited("delay_before_retry"), is_dns ? check.interval : Seconds(is_http ? 3 : 1));
}

// One for each host block.
std::vector<Check> read_smtp(Block& checker, Check check, Loaded& loaded) {
  check.kind = CheckKind::kSmtp;
  check.request = text_in(checker.last("helo_name"));
  std::vector<Check> checks;
  for (const Statement* statement : checker.all("host")) {
    Block host(*statement);
    Check& one = checks.emplace_back(check);
    read_connection(host, one);
    one.timeout = positive_timer_in(host.last("connect_timeout"), one.timeout);
    host.warn_of_rest(loaded);
  }
  return checks.empty() ? std::vector{check} : checks;
}

}  // namespace

void read_file_weight(const Statement* weight, FileCheck& file) {
  if (weight == nullptr) return;
  file.weight = number_in(weight, 1, -kLargestInt, kLargestInt);
  file.reverse = weight->words.back() == "reverse";
}

std::vector<Check> read_checker(Block& checker, const Address& server, const CheckContext& context,
                                Loaded& loaded) {
  const std::string& type = checker.statement().words[0];
  if (type == "BFD_CHECK") refuse_file("BFD_CHECK is not supported; use PING_CHECK or TCP_CHECK");
  Check check{.dialect = Dialect::kKeepalived};
  if (type == "FILE_CHECK") {
    check.kind = CheckKind::kFile;
    check.file = read_file_check(checker, context);
    check.interval = Seconds(1);
    return {check};
  }
  if (type == "MISC_CHECK") {
    check.kind = CheckKind::kExternal;
    check.external = read_misc(checker, context);
  } else {
    check.kind = type == "PING_CHECK" ? CheckKind::kPing : CheckKind::kConnect;
    check.address = to_string(server);
    read_connection(checker, check);
  }
  if (type == "HTTP_GET" || type == "SSL_GET") read_http(checker, context, check, loaded);
  if (type == "UDP_CHECK") {
    check.kind = CheckKind::kUdp;
    check.datagram = read_udp(checker);
  } else if (type == "DNS_CHECK") {
    check.kind = CheckKind::kDns;
    check.udp = true;
    check.request = text_in(checker.last("name"), ".");
    check.dns_type = read_statement(checker.last("type"), std::string("SOA"), [](const Statement& found) {
      constexpr std::array kTypes{"A", "NS", "CNAME", "SOA", "MX", "TXT", "AAAA"};
      return kTypes.at(read_choice(argument(found), "a ns cname soa mx txt aaaa"));
    });
  }
  read_timing(checker, check);
  return type == "SMTP_CHECK" ? read_smtp(checker, check, loaded) : std::vector{check};
}

}  // namespace systole::balancer
