#include "admin/findings/ports/firewalld.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "admin/session/host.h"
#include "base/text.h"

namespace systole::cli {
namespace {

using BusValue = nlohmann::json;
using Names = std::vector<std::string>;

// Of a dictionary of variants. firewalld leaves out what is empty.
BusValue setting(const BusValue& settings, const char* name) {
  return settings.contains(name) ? settings.at(name).at("data") : BusValue::array();
}

// The value in a rich rule's `name="value"`, after `element`; empty if there is none.
std::string rule_value(const std::string& rule, const std::string& element, const std::string& name) {
  const std::size_t begin = rule.find(' ' + element + ' ');
  const std::size_t at = rule.find(' ' + name + "=\"", begin);
  if (at == std::string::npos) return {};
  const std::size_t value = at + name.size() + 3;
  return rule.substr(value, rule.find('"', value) - value);
}

// Strikes from a list of ports those that the rules open. An answer of another shape throws.
class RuleReader {
 public:
  RuleReader(std::vector<Port> ports, const Names& interfaces, const FirewalldCall& call)
      : closed_(std::move(ports)), interfaces_(interfaces), call_(call) {}

  Result<std::vector<Port>> run() {
    const auto usual = ask("getDefaultZone");
    if (!usual) return fail(usual.error());
    const auto zones = ask("zone.getActiveZones");
    if (!zones) return fail(zones.error());
    Names unassigned = interfaces_;
    for (const auto& [name, bound] : zones->items()) {
      const Names own = bound.value("interfaces", Names());
      const bool ours =
          std::erase_if(unassigned, [&](const auto& each) { return std::ranges::count(own, each) > 0; }) > 0;
      read("zone.getZoneSettings2", name, ours || !bound.value("sources", Names()).empty());
    }
    read("zone.getZoneSettings2", usual->get<std::string>(), !unassigned.empty() || interfaces_.empty());
    if (closed_.empty()) return closed_;
    const auto policies = ask("policy.getActivePolicies");
    if (!policies) return fail(policies.error());
    for (const auto& [name, ends] : policies->items())
      if (std::ranges::count(ends.value("egress_zones", Names()), "HOST") > 0)
        read("policy.getPolicySettings", name, true);
    if (problem_) return fail(*problem_);
    return closed_;
  }

 private:
  Result<BusValue> ask(const std::string& method, const std::string& argument = "") const {
    return call_(method, argument).transform([](const std::string& text) {
      return BusValue::parse(text).at("data").at(0);
    });
  }

  // A zone, a policy or a service.
  void read(const std::string& method, const std::string& name, bool target_counts) {
    if (closed_.empty() || problem_ || !seen_.insert({method + name, target_counts}).second) return;
    const auto settings = ask(method, name);
    if (!settings) {
      problem_ = settings.error();
      return;
    }
    if (target_counts && setting(*settings, "target") == "ACCEPT") closed_.clear();
    for (const BusValue& port : setting(*settings, "ports")) open(port.at(0), port.at(1));
    for (const BusValue& protocol : setting(*settings, "protocols")) open("", protocol);
    for (const BusValue& port : setting(*settings, "source_ports")) open("", port.at(1));
    for (const char* rules : {"rules_str", "rich_rules"})
      for (const BusValue& rule : setting(*settings, rules)) read_rule(rule);
    for (const char* services : {"services", "includes"})
      for (const BusValue& service : setting(*settings, services)) read_service(service);
  }

  void read_service(const std::string& name) { read("getServiceSettings2", name, false); }

  void read_rule(const std::string& rule) {
    const Names words = split(rule);
    const auto has = [&](const char* word) { return std::ranges::count(words, word) > 0; };
    if (!has("accept") || has("icmp-type")) return;
    if (has("service"))
      read_service(rule_value(rule, "service", "name"));
    else if (has("port"))
      open(rule_value(rule, "port", "port"), rule_value(rule, "port", "protocol"));
    else if (has("protocol"))
      open("", rule_value(rule, "protocol", "value"));
    else
      closed_.clear();
  }

  // `range` is "5405", "5404-5412", or empty for all ports.
  void open(const std::string& range, const std::string& protocol) {
    const Names ends = split(range, "-");
    std::erase_if(closed_, [&](const Port& port) {
      return port.protocol == protocol &&
             (ends.empty() || (number_from<unsigned>(ends.front()).value_or(~0U) <= port.number &&
                               port.number <= number_from<unsigned>(ends.back()).value_or(0)));
    });
  }

  std::vector<Port> closed_;
  const Names& interfaces_;
  const FirewalldCall& call_;
  std::set<std::pair<std::string, bool>> seen_;
  std::optional<Error> problem_;
};

}  // namespace

std::string firewalld_command(const std::vector<Port>& ports) {
  std::set<std::string> options;
  for (const Port& port : ports) {
    // As in packaging/firewalld/systole.xml.
    const bool in_service = (port.number >= 5405 && port.number <= 5412) || port == Port{7630, "tcp"};
    options.insert(in_service ? "--add-service=systole"
                              : fmt::format("--add-port={}/{}", port.number, port.protocol));
  }
  return fmt::format("firewall-cmd --permanent {} && firewall-cmd --reload", fmt::join(options, " "));
}

bool firewalld_may_run() { return file_exists("/run/firewalld"); }

// firewall-cmd would take half a second for each call.
Result<std::string> call_firewalld(const std::string& method, const std::string& argument) {
  const std::string service = "org.fedoraproject.FirewallD1", name = service + "." + method;
  const std::size_t dot = name.rfind('.');
  Names words{"/usr/bin/busctl",
              "--json=short",
              "--auto-start=no",
              "--allow-interactive-authorization=no",
              "call",
              service,
              "/org/fedoraproject/FirewallD1",
              name.substr(0, dot),
              name.substr(dot + 1)};
  if (!argument.empty()) words.insert(words.end(), {"s", argument});
  const auto ended = run_isolated(words, {}, "", Seconds(2));
  if (!ended) return fail(ended.error());
  if (ended->code != 0) return fail(Errc::kUnavailable, "firewalld does not answer: {}", ended->errors);
  return ended->output;
}

Result<std::vector<Port>> closed_by_firewalld(std::vector<Port> ports, const Names& interfaces,
                                              const FirewalldCall& call) {
  try {
    return RuleReader(std::move(ports), interfaces, call).run();
  } catch (const BusValue::exception& error) {
    return fail(Errc::kParse, "the answer of firewalld is not understood: {}", error.what());
  }
}

}  // namespace systole::cli
