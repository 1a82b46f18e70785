// The meaning of ldirectord.cf's directives. Source: ldirectord(8).
#include "balancer/config/front_ends.h"
#include "balancer/config/ldirectord_sections.h"
#include "balancer/config/values.h"
#include "base/text.h"

namespace systole::balancer {
namespace {

// A section's directives, with the global ones behind them.
class Settings {
 public:
  Settings(const Section& section, const Section& global) : section_(section), global_(global) {}

  const Directive* find(std::string_view name) const {
    for (const Section* section : {&section_, &global_}) {
      if (const auto found = section->settings.find(name); found != section->settings.end())
        return &found->second;
    }
    return nullptr;
  }
  template <typename T, typename Read>
  T read(std::string_view name, T otherwise, Read reader) const {
    const Directive* directive = find(name);
    if (directive == nullptr) return otherwise;
    return at(directive->place + ": " + directive->name, [&] { return T(reader(directive->value)); });
  }
  std::string text(std::string_view name, const char* otherwise = "") const {
    const Directive* directive = find(name);
    return directive != nullptr ? directive->value : otherwise;
  }
  bool boolean(std::string_view name, bool otherwise) const { return read(name, otherwise, read_boolean); }
  int number(std::string_view name, int otherwise, int least, std::int64_t most = kLongestSeconds) const {
    return read(name, otherwise,
                [&](std::string_view value) { return read_number<int>(value, least, most); });
  }
  Command command(std::string_view name) const {
    return {read(name, std::vector<std::string>(), command_words)};
  }

 private:
  const Section& section_;
  const Section& global_;
};

constexpr auto kUsualPorts = std::to_array<std::pair<std::uint16_t, std::string_view>>({{21, "ftp"},
                                                                                        {25, "smtp"},
                                                                                        {53, "dns"},
                                                                                        {80, "http"},
                                                                                        {110, "pop"},
                                                                                        {119, "nntp"},
                                                                                        {143, "imap"},
                                                                                        {389, "ldap"},
                                                                                        {443, "https"},
                                                                                        {587, "submission"},
                                                                                        {636, "ldaps"},
                                                                                        {993, "imaps"},
                                                                                        {995, "pops"},
                                                                                        {1521, "oracle"},
                                                                                        {1812, "radius"},
                                                                                        {3128, "http_proxy"},
                                                                                        {3306, "mysql"},
                                                                                        {5060, "sip"},
                                                                                        {5432, "pgsql"}});

std::string_view service_of_port(std::uint16_t port) {
  const auto found = std::ranges::find(kUsualPorts, port, [](const auto& entry) { return entry.first; });
  return found != kUsualPorts.end() ? found->second : "none";
}

std::uint16_t port_of_service(std::string_view service) {
  const auto found = std::ranges::find(kUsualPorts, service, [](const auto& entry) { return entry.second; });
  return found != kUsualPorts.end() ? found->first : std::uint16_t{0};
}

Method read_ldirectord_method(std::string_view word) {
  return std::array{Method::kDirect, Method::kNat, Method::kTunnel}.at(read_choice(word, "gate masq ipip"));
}

unsigned read_phases(std::string_view text) {
  constexpr std::array<unsigned, 6> kBits{kAllPhases, 0, kStarting, kRunning, kStopping, kReloading};
  const std::vector<std::string> words = split(text, ", \t");
  unsigned phases = 0;
  for (const std::string& word : words) {
    const unsigned bits = kBits.at(read_choice(word, "all none starting running stopping reloading"));
    if (bits == 0 && words.size() > 1) refuse("none cannot be combined with other states; remove it");
    phases |= bits;
  }
  return phases;
}

Alerts read_ldirectord_alerts(const Settings& settings) {
  Alerts alerts;
  for (const std::string& recipient : split(settings.text("emailalert"), ",")) {
    if (!trimmed(recipient).empty()) alerts.recipients.emplace_back(trimmed(recipient));
  }
  alerts.from = settings.text("emailalertfrom");
  alerts.smtp_server = settings.text("smtp");
  alerts.repeat = Seconds(settings.number("emailalertfreq", 0, 0));
  alerts.phases = settings.read("emailalertstatus", kAllPhases, read_phases);
  return alerts;
}

// What follows the address in real=.
struct RealOptions {
  Destination destination;
  std::vector<std::string> exchange;  // Request and receive, or nothing.
};

// Takes the next word or quoted string off `rest`. Returns it and whether it was quoted.
std::pair<std::string, bool> take_real_word(std::string_view& rest) {
  const bool is_quoted = rest.starts_with('"');
  std::size_t end = is_quoted ? rest.find('"', 1) : std::min(rest.find_first_of(" \t,\""), rest.size());
  while (is_quoted && end < rest.size() - 1 &&
         std::string_view(" \t,").find(rest[end + 1]) == std::string_view::npos) {
    end = rest.find('"', end + 1);
  }
  if (end == std::string_view::npos) refuse("{} lacks its closing quote", shown(rest));
  std::string word(is_quoted ? rest.substr(1, end - 1) : rest.substr(0, end));
  rest.remove_prefix(std::min(rest.find_first_not_of(" \t,", is_quoted ? end + 1 : end), rest.size()));
  return {std::move(word), is_quoted};
}

RealOptions read_real_options(std::string_view rest) {
  if (rest.empty()) refuse("the forwarding method is missing; add gate, masq or ipip");
  RealOptions options;
  Destination& destination = options.destination;
  destination.forwarding.method = read_ldirectord_method(take_real_word(rest).first);
  bool has_weight = false;
  while (!rest.empty()) {
    const auto [word, is_quoted] = take_real_word(rest);
    if ((word.starts_with("l:") || word.starts_with("u:")) && all_digits(word.substr(2))) {
      (word[0] == 'l' ? destination.lower_threshold : destination.upper_threshold) =
          read_number<std::uint32_t>(word.substr(2), 0, 65535);
    } else if (is_quoted) {
      options.exchange.push_back(word);
    } else if (word != "-w") {
      if (std::exchange(has_weight, true)) refuse("unexpected {} after the weight; remove it", shown(word));
      destination.weight = read_number<std::int32_t>(word, 0, kLargestInt);
    }
  }
  if (!options.exchange.empty() && options.exchange.size() != 2)
    refuse(R"(write both strings: "request", "receive")");
  return options;
}

class SectionReader {
 public:
  SectionReader(const Section& section, const Section& global, const System& system, Loaded& loaded)
      : section_(section),
        settings_(section, global),
        system_(system),
        loaded_(loaded),
        family_(section.head.name == "virtual6" ? Family::kIpv6 : Family::kIpv4) {}

  VirtualService read() {
    read_id();
    read_options();
    read_check_type();
    for (const Directive& real : section_.repeated) at(real.place, [&] { read_real(real); });
    if (check_type_ != "off") read_fallback();
    if (service_.servers.empty() && !service_.fallback)
      loaded_.warnings.push_back(
          fmt::format("{}: {} has no real server and no fallback, so it refuses every client; add real=",
                      section_.head.place, to_string(service_.id)));
    service_.fallback_command = settings_.command("fallbackcommand");
    service_.panic_threshold = settings_.number("panicthreshold", 0, 0, 100);
    service_.readd_quiescent = settings_.boolean("readdquiescent", true);
    service_.clean_stop = settings_.boolean("cleanstop", true);
    service_.alerts = read_ldirectord_alerts(settings_);
    service_.monitor_file = settings_.text("monitorfile");
    service_.name = settings_.text("servicename");
    service_.comment = settings_.text("comment");
    return std::move(service_);
  }

 private:
  const std::string& place_of(std::string_view directive) const {
    const Directive* found = settings_.find(directive);
    return found != nullptr ? found->place : section_.head.place;
  }

  void warn(std::string_view directive, std::string_view message) {
    loaded_.warnings.push_back(fmt::format("{}: {}", place_of(directive), message));
  }

  void note_difference(std::string_view message) {
    loaded_.differences.try_emplace(fmt::format("unlike the original ldirectord, this one {}", message),
                                    section_.head.place);
  }

  // For what ldirectord leaves to ipvsadm, which then refuses this one service.
  template <typename T, typename Read>
  T read_or_tolerate(std::string_view name, T otherwise, Read reader) {
    try {
      return settings_.read(name, otherwise, reader);
    } catch (const Refusal& refusal) {
      loaded_.tolerate({place_of(name), refusal.message.substr(place_of(name).size() + 2)},
                       "the line is ignored");
      return otherwise;
    }
  }

  Endpoint read_endpoint(std::string_view text) const {
    const HostAndPort parts = split_port(text);
    return {read_host(parts.host, family_, system_),
            parts.port.empty() ? std::uint16_t{0} : read_port(parts.port, system_)};
  }

  void read_id() {
    ServiceId& id = service_.id;
    const bool is_mark = all_digits(section_.head.value);
    id.endpoint.address.family = family_;
    if (is_mark) {
      id.mark = read_number<std::uint32_t>(section_.head.value, 1, 0xffffffff);
    } else {
      id.endpoint = read_endpoint(section_.head.value);
    }
    if (id.family() != family_) refuse("use virtual= for an IPv4 address and virtual6= for an IPv6 address");
    const Protocol usual = is_mark                  ? Protocol::kMark
                           : id.endpoint.port == 53 ? Protocol::kUdp
                                                    : Protocol::kTcp;
    id.protocol = settings_.read("protocol", usual, [&](std::string_view value) {
      const auto protocol = static_cast<Protocol>(read_choice(value, "tcp udp sctp fwm"));
      if ((protocol == Protocol::kMark) != is_mark)
        refuse("use fwm for a firewall mark, and tcp or udp for an address");
      return protocol;
    });
  }

  void read_options() {
    ServiceOptions& options = service_.options;
    const ServiceId& id = service_.id;
    options.scheduler = read_or_tolerate("scheduler", std::string("wrr"), read_scheduler);
    options.scheduler_flags = read_or_tolerate("schedflags", 0U, [&](std::string_view value) {
      return read_scheduler_flags(value, options.scheduler);
    });
    options.persistence = static_cast<std::uint32_t>(settings_.number("persistent", 0, 0));
    options.netmask = settings_.read("netmask", std::optional<Address>(),
                                     [&](std::string_view value) { return read_netmask(value, family_); });
    if (options.netmask && options.persistence == 0) {
      warn("netmask", "netmask has no effect without persistent");
      options.netmask.reset();
    }
    options.one_packet = settings_.boolean("ops", false);
    if (options.one_packet && id.protocol != Protocol::kUdp) {
      warn("ops", "ops has no effect without protocol=udp");
      options.one_packet = false;
    }
    if (id.protocol != Protocol::kMark && id.endpoint.port == 0 && options.persistence == 0) {
      refuse("a service for all ports must be persistent; add a port, or persistent=SECONDS");
    }
  }

  void read_check_type() {
    check_type_ = settings_.read("checktype", std::string("negotiate"), [&](std::string_view value) {
      if (!all_digits(value)) {
        read_choice(value, "connect external external-perl negotiate off on ping");
        return lower_case(value);
      }
      connects_between_ = read_number<std::uint32_t>(value, 0, 1'000'000);
      return std::string("negotiate");
    });
    const std::string usual(service_of_port(service_.id.endpoint.port));
    negotiation_ = settings_.read("service", check_of_service(usual), check_of_service);
    check_service_ = lower_case(settings_.text("service", usual.c_str()));
    if (check_type_ == "negotiate" && negotiation_.kind == CheckKind::kOn &&
        settings_.find("service") == nullptr && connects_between_ == 0) {
      warn("checktype",
           "this port has no default check, so the real servers are not checked; set service= or "
           "checktype=connect");
    }
  }

  // `own` unless only `other` is set.
  Seconds timeout(std::string_view own, std::string_view other, int otherwise) const {
    return Seconds(settings_.number(own, settings_.number(other, otherwise, 1), 1));
  }

  Check negotiation(const std::vector<std::string>& exchange) const {
    Check check = negotiation_;
    if (check.kind == CheckKind::kOn)
      return connects_between_ > 0 ? Check{.kind = CheckKind::kConnect} : check;
    std::string request = exchange.empty() ? settings_.text("request") : exchange[0];
    // Only a real= line can name another place. A URL in the section is asked for as a path.
    if (exchange.empty() && check.kind == CheckKind::kHttp && !request.starts_with('/'))
      request.insert(0, "/");
    set_exchange(check, request, exchange.empty() ? settings_.text("receive") : exchange[1],
                 settings_.text("virtualhost"));
    check.http.head = settings_.read(
        "httpmethod", false, [](std::string_view value) { return read_choice(value, "get head") == 1; });
    check.login = settings_.text("login");
    check.password = settings_.text("passwd");
    check.database = settings_.text("database");
    check.secret = settings_.text("secret");
    check.connects_between = connects_between_;
    return check;
  }

  Check make_check(const Endpoint& server, std::uint16_t port,
                   const std::vector<std::string>& exchange) const {
    Check check;
    if (check_type_ == "negotiate") {
      check = negotiation(exchange);
    } else if (check_type_.starts_with("external")) {
      auto command = settings_.read("checkcommand", std::vector<std::string>{"/bin/true"}, command_words);
      if (check_type_ == "external-perl") command.insert(command.begin(), "perl");
      check = external_check(std::move(command), service_.id, server);
    } else {
      check.kind = std::array{CheckKind::kOn, CheckKind::kOff, CheckKind::kConnect, CheckKind::kPing}.at(
          read_choice(check_type_, "on off connect ping"));
    }
    check.dialect = Dialect::kLdirectord;
    check.address = to_string(server.address);
    check.port = check.kind == CheckKind::kPing ? 0 : port;
    check.udp = service_.id.protocol == Protocol::kUdp ||
                (check.kind == CheckKind::kDns && service_.id.protocol == Protocol::kMark);
    check.interval = Seconds(settings_.number("checkinterval", 10, 1));
    check.connect_timeout = timeout("checktimeout", "negotiatetimeout", 5);
    const bool negotiates = check_type_ == "negotiate" && check.kind != CheckKind::kConnect;
    check.timeout = negotiates ? timeout("negotiatetimeout", "checktimeout", 30) : check.connect_timeout;
    const int count = settings_.number("checkcount", 1, 1, 1000);
    if (check.kind == CheckKind::kPing || (check.kind == CheckKind::kConnect && check.udp)) {
      check.retries = static_cast<std::uint32_t>(count - 1);
    }
    return check;
  }

  void advise(const Check& check, bool has_port, const Directive& real) {
    const bool pings = check.kind == CheckKind::kPing || (check.kind == CheckKind::kConnect && check.udp);
    const bool uses_port = !pings && check.kind != CheckKind::kOn && check.kind != CheckKind::kOff &&
                           check.kind != CheckKind::kExternal;
    const std::uint16_t virtual_port = service_.id.endpoint.port;
    if (uses_port && check.port == 0) {
      loaded_.warnings.push_back(real.place +
                                 ": the check has no port, so it always fails; add one, or checkport");
    } else if (uses_port && !has_port && port_of_service(check_service_) == 0) {
      note_difference("checks a real server without a port on the virtual port; the original takes it out");
    } else if (uses_port && !has_port && virtual_port != 0 && check.port != virtual_port) {
      loaded_.warnings.push_back(
          fmt::format("{}: the server has no port, so it is checked on {}, the usual port of {}; add a port",
                      real.place, check.port, check_service_));
    }
    if (check.tls && check.kind != CheckKind::kLdap)
      note_difference(
          "accepts any certificate; on Debian the original takes a server out whose certificate it cannot "
          "verify");
    if (check.kind == CheckKind::kDns && check.receive.empty())
      note_difference("accepts any answer if there is no receive; the original accepts none");
  }

  void read_real(const Directive& real) {
    const std::size_t blank = std::min(real.value.find_first_of(" \t"), real.value.size());
    const std::string where = real.value.substr(0, blank);
    const RealOptions options = read_real_options(trimmed(std::string_view(real.value).substr(blank)));
    const std::size_t arrow = where.find("->");
    const Endpoint last = read_endpoint(arrow == std::string::npos ? where : where.substr(arrow + 2));
    const Address first =
        arrow == std::string::npos ? last.address : read_host(where.substr(0, arrow), family_, system_);
    const std::uint16_t given_port = settings_.read(
        "checkport", last.port, [&](std::string_view value) { return read_port(value, system_); });
    const std::uint16_t usual_port = port_of_service(check_service_);
    const std::uint16_t check_port = given_port != 0   ? given_port
                                     : usual_port != 0 ? usual_port
                                                       : service_.id.endpoint.port;
    for (const Address& address : address_range(first, last.address)) {
      RealServer server{.destination = options.destination, .origin = real.place};
      if (options.exchange.empty()) server.pattern_origin = place_of("receive");
      server.destination.endpoint = {address, last.port};
      fit_to_service(server.destination, service_.id);
      // Port 0 stays in the table, where it means the port that the client asked for.
      if (server.destination.forwarding.method == Method::kNat) server.destination.endpoint.port = last.port;
      if (arrow == std::string::npos && !parse_endpoint(split_port(where).host))
        server.name = split_port(where).host;
      Check check = make_check({address, last.port}, check_port, options.exchange);
      if (address == first) advise(check, given_port != 0, real);
      if (check.kind != CheckKind::kOn) server.checks.push_back(std::move(check));
      server.failure_count = settings_.number("failurecount", 1, 1);
      server.quiescent = settings_.boolean("quiescent", false);
      if (server.quiescent && last.port != server.destination.endpoint.port && last.port == 0)
        note_difference(
            "gives a quiescent real server without a port its weight; with gate or ipip the original never "
            "does");
      add_server(service_, std::move(server));
    }
  }

  void read_fallback() {
    const bool is_ipv6 = family_ == Family::kIpv6;
    const char* name = is_ipv6 && !section_.settings.contains("fallback") ? "fallback6" : "fallback";
    service_.fallback = settings_.read(name, std::optional<Fallback>(), [&](std::string_view value) {
      const std::vector<std::string> words = split(value);
      if (words.empty() || words.size() > 3) refuse("write ADDRESS[:PORT] [gate|masq|ipip]");
      Fallback fallback{{.endpoint = read_endpoint(words[0])}};
      if (words.size() > 1) fallback.destination.forwarding.method = read_ldirectord_method(words[1]);
      if (words.size() > 2) fallback.destination.weight = read_number<std::int32_t>(words[2], 1, kLargestInt);
      fit_to_service(fallback.destination, service_.id);
      return fallback;
    });
  }

  const Section& section_;
  Settings settings_;
  const System& system_;
  Loaded& loaded_;
  Family family_;
  VirtualService service_;
  std::string check_type_, check_service_;
  std::uint32_t connects_between_ = 0;
  Check negotiation_;
};

void read_ldirectord_globals(const Section& global, Config& config) {
  const Settings settings(global, global);
  config.log = settings.read("logfile", std::string(), read_log_target);
  config.supervised = settings.boolean("supervised", false);
  config.auto_reload = settings.boolean("autoreload", false);
  config.callback = settings.command("callback");
  config.maintenance_directory = settings.text("maintenancedir");
  for (const Directive& execute : global.repeated) config.execute.push_back(execute.value);
  settings.boolean("fork", false);  // Checks always run concurrently.
}

}  // namespace

Loaded read_ldirectord(const std::string& path, std::string_view text, const System& system) {
  const Sections sections = split_sections(path, text);
  Loaded loaded{.files = {path}};
  for (const Mistake& mistake : sections.mistakes) loaded.tolerate(mistake, "the original accepts it too");
  read_ldirectord_globals(sections.global, loaded.config);
  ServiceList services(loaded);
  for (const Section& section : sections.virtuals) {
    at(section.head.place,
       [&] { services.add(SectionReader(section, sections.global, system, loaded).read()); });
  }
  return loaded;
}

}  // namespace systole::balancer
