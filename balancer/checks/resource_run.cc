#include "balancer/checks/resource_run.h"

#include <poll.h>
#include <sys/socket.h>

#include <thread>

#include "balancer/checks/checker.h"
#include "balancer/config/address.h"
#include "base/os/addresses.h"

namespace systole::balancer {
namespace {

using SteadyClock = std::chrono::steady_clock;

// It sends nothing. Many hosts without IPv6 still list ::1 as localhost.
bool has_route_to(const Address& address) {
  const SocketAddress server(address, 9);
  const Fd socket(::socket(server.family(), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  return socket.open() && ::connect(socket.get(), server.get(), server.size()) == 0;
}

CheckEnd end_of(const CheckResult& result, bool strict) {
  const Impairment impairment = strict ? Impairment::kNone : result.impairment;
  const CheckExit exit = result.healthy                    ? CheckExit::kPassed
                         : impairment != Impairment::kNone ? CheckExit::kImpaired
                                                           : CheckExit::kFailed;
  return {exit, result.reason, {.impairment = impairment, .certificate_expires = result.certificate_expires}};
}

CheckEnd ask_address(const ResourceCheck& wanted, const Address& address) {
  Check check = wanted.check;
  check.address = to_string(address);
  check.interval = Milliseconds(50);  // Only for a run that this host could not make, which gives no result.
  std::optional<CheckEnd> end;
  const auto checker = Checker::create(Logger(), [&](CheckId, const CheckResult& result) {
    if (!end) end = end_of(result, wanted.strict);
  });
  if (!checker) return {CheckExit::kCannotRun, checker.error().message};
  (*checker)->set({&check});
  const auto given_up = SteadyClock::now() + 2 * check.timeout + Seconds(2);
  while (!end && SteadyClock::now() < given_up) {
    pollfd ready{(*checker)->descriptor(), POLLIN, 0};
    if (::poll(&ready, 1, 1000) > 0) (*checker)->process();
  }
  return end.value_or(CheckEnd{CheckExit::kCannotRun, "This host lacks memory, descriptors or ports"});
}

CheckEnd ask_addresses(const ResourceCheck& wanted, const std::vector<Address>& addresses) {
  CheckEnd failure{CheckExit::kFailed, fmt::format("The host name {} has no address", wanted.check.address)};
  std::vector<std::string> reasons;
  bool all_alike = true;
  for (const Address& address : addresses) {
    CheckEnd end = ask_address(wanted, address);
    if (end.exit != CheckExit::kFailed) return end;
    all_alike &= reasons.empty() || end.reason == failure.reason;
    reasons.push_back(fmt::format("{} at {}", end.reason, to_string(address)));
    failure = std::move(end);
  }
  if (!all_alike) failure.reason = fmt::format("{}", fmt::join(reasons, "; "));
  return failure;
}

}  // namespace

std::string CheckEnd::output() const {
  std::string text = reason + "\n";
  if (state.impairment != Impairment::kNone)
    text += fmt::format("{}{}\n", kImpairmentLine, impairment_name(state.impairment));
  if (state.certificate_expires > 0)
    text += fmt::format("{}{}\n", kCertificateLine, state.certificate_expires);
  return text;
}

std::vector<Address> addresses_of(const std::string& host) {
  if (const auto address = parse_address(host)) return {*address};
  std::vector<Address> all, reachable;
  // A link-local address is of no use without its interface, which a check cannot name.
  for (const SocketAddress& each : resolve(host).value_or(std::vector<SocketAddress>()))
    if (each.scope() == 0 && !std::ranges::contains(all, each.address())) all.push_back(each.address());
  std::ranges::stable_sort(all, {}, &Address::v6);
  std::ranges::copy_if(all, std::back_inserter(reachable), has_route_to);
  return reachable.empty() ? all : reachable;
}

CheckEnd run_resource_check(const ResourceCheck& check, const std::vector<Address>& addresses,
                            Milliseconds patience) {
  const bool logs_in = !check.check.login.empty() || !check.check.http.login.empty();
  const auto last_try = SteadyClock::now() + patience;
  while (true) {
    const auto next_try = SteadyClock::now() + Milliseconds(logs_in ? 500 : 50);
    CheckEnd end = ask_addresses(check, addresses);
    const bool may_pass_soon = end.exit == CheckExit::kFailed || end.state.impairment == Impairment::kLoading;
    if (!may_pass_soon || SteadyClock::now() >= last_try) return end;
    std::this_thread::sleep_until(next_try);
  }
}

}  // namespace systole::balancer
