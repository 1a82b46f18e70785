#include "cli/crm/bootstrap/commands.h"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "admin/findings/host/remote_keys.h"
#include "admin/session/host.h"
#include "cli/crm/bootstrap/arguments.h"
#include "cli/crm/bootstrap/keys/key_rotation.h"
#include "cli/crm/bootstrap/local_host.h"
#include "cli/crm/bootstrap/ssh.h"
#include "cli/crm/consent.h"
#include "cli/crm/shell.h"
#include "cli/tool/signal_trap.h"
#include "ipc/systole.pb.h"

namespace systole::crm::bootstrap {
namespace {

class ShellEnvironment final : public Environment {
 public:
  explicit ShellEnvironment(Shell& shell, HostKeys host_keys = HostKeys::kAsConfigured)
      : shell_(shell), host_keys_(host_keys) {}

  std::unique_ptr<Host> local_host() override { return make_local_host(shell_.context()); }
  std::unique_ptr<Host> remote_host(const std::string& destination) override {
    return host_over(ssh_exchange(destination, cli::SignalTrap::take, host_keys_));
  }
  Result<std::string> run_script(const std::string& destination, const std::string& script) override {
    return run_script_over_ssh(destination, script);
  }
  Time now() override { return std::chrono::steady_clock::now(); }
  void sleep(Duration time) override { cli::sleep_for(time); }
  bool interrupted() override { return cli::SignalTrap::take(); }
  Result<std::string> random_bytes(std::size_t count) override {
    std::string bytes(count, '\0');
    if (::getentropy(bytes.data(), bytes.size()) != 0)
      return fail(Errc::kIo, "Cannot generate the cluster key: {}", std::strerror(errno));
    return bytes;
  }
  void info(const std::string& message) override {
    shell_.info(message);
    shell_.context().console->flush();
  }
  void warn(const std::string& message) override { shell_.warn(message); }
  Result<void> confirm(const std::string& question) override {
    if (!shell_.context().console->terminal())
      return fail(Errc::kCancelled, "{}? There is no terminal to ask on: add -y to agree", question);
    shell_.out(question + " (y/n)? ");
    shell_.context().console->flush();
    std::array<char, 256> line{};
    const ssize_t size = ::read(STDIN_FILENO, line.data(), line.size());
    const std::string_view answer(line.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
    if (answer == "y\n" || answer == "Y\n" || answer == "yes\n") return {};
    cli::SignalTrap::take();  // Ctrl-C means no, and must not interrupt the undo as well.
    return fail(Errc::kCancelled, "Cancelled");
  }
  Result<void> approve(const std::vector<std::string>& nodes, Switch what) override {
    const Disruption disruption =
        what == Switch::kStart ? Disruption{.starting = nodes} : Disruption{.leaving = nodes};
    if (consents_on_nodes(shell_, disruption, {asks, what == Switch::kStopQuorum})) return {};
    cli::SignalTrap::take();
    return fail(Errc::kCancelled, "nothing was changed");
  }

  bool asks = true;  // About a harm.

 private:
  Shell& shell_;
  HostKeys host_keys_;
  cli::SignalTrap trap_;
};

}  // namespace

bool run_bootstrap(Shell& shell, const Invocation& call) {
  auto command = parse_command(call.command.name, call.args);
  if (!command) return shell.error(command.error());
  command->flags.force = command->flags.force || shell.options().force;
  ShellEnvironment environment(shell);
  environment.asks = !command->flags.force && !command->flags.yes;
  Operation op(environment, command->flags);
  const auto done = op.run([&] { return command->run(op); });
  return done ? true : shell.error(done.error());
}

bool run_remote_key_rotation(Shell& shell, const std::vector<std::string>& withdrawn) {
  const cli::Context& context = shell.context();
  const auto session = context.cluster();
  if (!session) return shell.error(session.error());
  const KeyedCluster cluster{[&] {
                               return (*session)->document().transform([&](const cib::Document& document) {
                                 return keyed_nodes(document, context.now());
                               });
                             },
                             [&](bool renew) { return cli::ask_for_remote_keys(**session, renew); }};
  // Whoever has a leaked key may also answer at the node's address.
  ShellEnvironment environment(shell, HostKeys::kKnownOnly);
  Operation op(environment, {});
  const auto done = rotate_remote_key(op, cluster, withdrawn);
  return done ? true : shell.error(done.error());
}

bool run_serve(Shell& shell, const Invocation& call) {
  if (!call.args.empty()) return shell.usage(call);
  if (shell.context().console->terminal())
    return shell.error("crm cluster serve is run over ssh by other nodes, not by hand");
  const auto served = serve_requests(*make_local_host(shell.context()));
  return served ? true : shell.error(served.error());
}

}  // namespace systole::crm::bootstrap
