#include "cli/crm/bootstrap/operation.h"

#include <algorithm>

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kShortestPoll = Milliseconds(250), kLongestPoll = Seconds(2);
constexpr Duration kProgressInterval = Seconds(10);

std::int64_t whole_seconds(Duration time) { return to_ms(time) / 1000; }

}  // namespace

bool Machine::has_address(const std::string& address) const {
  return std::ranges::any_of(facts.addresses, [&](const auto& own) { return own.address == address; });
}

const ConfiguredNode* Machine::entry_in(const ConfFile& conf) const {
  std::vector<std::string> addresses;
  addresses.reserve(facts.addresses.size());
  for (const InterfaceAddress& own : facts.addresses) addresses.push_back(own.address);
  const auto id = membership::find_self(conf.config(), facts.name, addresses);
  return id ? conf.config().find(*id) : nullptr;
}

std::string Machine::key_path(const ConfFile& conf) const {
  const std::string& named = conf.config().totem.keyfile;
  return named.empty() ? facts.key_path : named;
}

Result<void> Operation::run(const std::function<Result<void>()>& command) {
  auto outcome = command();
  if (outcome || undo_.empty()) return outcome;
  warn("The command failed; undoing its changes");
  const auto left = undo_.roll_back([this](const std::string& what) { info("Undo: " + what); });
  const Error& error = outcome.error();
  if (left.empty()) return fail(error.code, "{}\nAll changes were undone.", error.message);
  return fail(error.code,
              "{}\nSome changes could not be undone. Fix the cause and run the command again, or do this by "
              "hand, in this order:\n  {}",
              error.message, fmt::join(left, "\n  "));
}

Result<Machine*> Operation::adopt(std::unique_ptr<Host> host) {
  auto facts = host->facts();
  if (!facts) return fail(facts.error());
  // A second connection to one machine would wait for the lock of the first.
  for (Machine& known : machines_) {
    const auto shared = [&](const InterfaceAddress& own) { return known.has_address(own.address); };
    if (known.name() == facts->name && std::ranges::all_of(facts->addresses, shared)) return &known;
  }
  return &machines_.emplace_back(Machine{std::move(host), std::move(*facts)});
}

Result<Machine*> Operation::local() {
  if (!machines_.empty()) return &machines_.front();
  return adopt(environment_.local_host());
}

Result<Machine*> Operation::reach(const std::string& destination) {
  if (auto here = local(); !here) return here;
  for (Machine& known : machines_)
    if (known.name() == destination || known.has_address(destination)) return &known;
  if (auto going = step(fmt::format("Connecting to {}", destination)); !going) return fail(going.error());
  return adopt(environment_.remote_host(destination));
}

Result<Machine*> Operation::reach(const ConfFile& conf, const ConfiguredNode& node) {
  auto here = local();
  if (!here) return here;
  const auto is_node = [&](const Machine& machine) {
    const ConfiguredNode* entry = machine.entry_in(conf);
    return entry != nullptr && entry->name == node.name;
  };
  for (Machine& known : machines_)
    if (is_node(known)) return &known;
  // Prefer the name: ssh's configuration and known_hosts usually go by it.
  const auto resolved = (*here)->host->resolve(node.name);
  if (!resolved) return fail(resolved.error());
  const std::string& destination = resolved->empty() ? node.addresses.at(first_link(node)) : node.name;
  auto machine = reach(destination);
  if (machine && !is_node(**machine))
    return fail(Errc::kInvalidConfig,
                "{} leads to the host {}, which is not node {}. Correct /etc/hosts or DNS", destination,
                (*machine)->name(), node.name);
  return machine;
}

Result<void> Operation::check_interrupt() {
  if (environment_.interrupted()) return fail(Errc::kCancelled, "Interrupted");
  return {};
}

Result<void> Operation::step(const std::string& message) {
  auto going = check_interrupt();
  if (going) info(message);
  return going;
}

void Operation::info(const std::string& message) {
  if (!flags_.quiet) environment_.info(message);
}

Result<void> Operation::confirm(const std::string& question) {
  if (flags_.yes || flags_.force) return {};
  return environment_.confirm(question);
}

Result<void> Operation::refuse_unless_forced(const std::string& problem) {
  if (!flags_.force) return fail(Errc::kInvalidConfig, "{}\nTo proceed anyway, use crm --force.", problem);
  warn(problem);
  return {};
}

Result<void> Operation::wait_for(const std::string& what, Duration limit,
                                 const std::function<Result<bool>()>& done) {
  const Time began = environment_.now();
  Duration next_report = kProgressInterval;
  for (;;) {
    const auto reached = done();
    if (!reached) return fail(reached.error());
    if (*reached) return {};
    if (auto going = check_interrupt(); !going) return going;
    const Duration waited = environment_.now() - began;
    if (waited >= limit)
      return fail(Errc::kTimeout, "Gave up waiting for {} after {} s", what, whole_seconds(limit));
    if (waited >= next_report) {
      info(fmt::format("Waiting for {} ({} s)", what, whole_seconds(waited)));
      next_report = waited + kProgressInterval;
    }
    // A host that is slow to answer is not helped by being asked often.
    environment_.sleep(std::clamp(waited / 4, kShortestPoll, kLongestPoll));
  }
}

}  // namespace systole::crm::bootstrap
