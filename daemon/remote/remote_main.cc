// systole-remote: the daemon of a remote or guest node. Wires controller::RemoteNode to the real world.
#include <utility>

#include <malloc.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>

#include "base/command_line.h"
#include "base/os/early_signals.h"
#include "base/os/kernel.h"
#include "base/os/log_writer.h"
#include "base/text.h"
#include "base/version.h"
#include "cib/ops/attribute_queries.h"
#include "controller/remote/limits.h"
#include "controller/remote/remote_node.h"
#include "daemon/agent_environment.h"
#include "daemon/remote/first_process.h"
#include "daemon/remote/remote_failures.h"
#include "daemon/remote/tls_links.h"
#include "ipc/server.h"
#include "ipc/systole.pb.h"
#include "lrmd/agent_traces.h"
#include "lrmd/remote_keys.h"
#include "lrmd/remote_processes.h"
#include "lrmd/watched_processes.h"

namespace systole::daemon {
namespace {

struct RemoteOptions {
  std::string address, helper, key_of;
  unsigned port = controller::kRemotePort;
};

int refuse(const Error& error) {
  std::fprintf(stderr, "systole-remote: %s\n", error.message.c_str());
  return exit_code(error.code);
}

bool is_first_process() { return ::getpid() == 1; }

controller::RemoteNode::Size size_of_answer(const ipc::Request& request) {
  using enum controller::RemoteNode::Size;
  const ipc::CibRequest& body = request.cib();
  if (!request.has_cib() || body.kind() != ipc::CibRequest::QUERY) return kSmall;
  const cib::Op query{.section = body.section(), .xpath = body.xpath(), .no_children = body.no_children()};
  return cib::is_attribute_query(query) ? kSmall : kAny;
}

// An agent must be able to tell a remote node from a member whose daemon does not answer.
lrmd::Environment remote_environment() {
  lrmd::Environment environment = process_environment();
  environment["SYSTOLE_REMOTE_NODE"] = "1";
  return environment;
}

class RemoteDaemon {
 public:
  RemoteDaemon(const Paths& paths, Files& files, const Logger& log, lrmd::HelperHandle helper)
      : log_(log),
        environment_(paths, remote_environment(), log.named("lrmd")),
        helper_(runtime_, helper,
                [this] {
                  log_.critical(
                      "The process helper has exited, so this node cannot start or stop resources; exiting");
                  end(1);
                }),
        processes_(runtime_.timers(), log.named("lrmd"), helper_,
                   std::bind_front(&lrmd::RemoteProcesses::ping, &helper_), [this] { end(1); }),
        node_({{&runtime_.clock(), &runtime_.timers(), random_.get(), nullptr, &files, &processes_},
               log,
               paths,
               [this] { return environment_.current(); },
               [this] { end(0); },
               is_first_process(),
               lrmd::host_settings(process_environment()).start_state,
               [this](const controller::Recorded& op) { failures_.on_operation(op); },
               [this](const std::string& resource) { failures_.on_cleanup(resource); },
               &helper_}),
        failures_({&runtime_.clock(), &runtime_.timers(), nullptr, nullptr, &files, &processes_},
                  log.named("lrmd"), paths, node_),
        api_(runtime_, log.named("ipc"), {std::bind_front(&RemoteDaemon::pass_on, this), [](auto) {}}),
        listener_(runtime_, files, lrmd::remote_key_path(),
                  std::bind_front(&controller::RemoteNode::accept, &node_)),
        signals_(*static_cast<boost::asio::io_context*>(runtime_.io_context()), SIGTERM, SIGINT) {}

  int run(const std::string& socket, const RemoteOptions& options) {
    const auto port = api_.listen(socket).and_then(
        [&] { return listener_.listen(options.address, static_cast<std::uint16_t>(options.port)); });
    if (!port) return refuse(port.error());
    log_.notice("Waiting for a member on port {}", *port);
    signals_.async_wait([this](const boost::system::error_code&, int) {
      signals_.async_wait([this](const boost::system::error_code&, int) {
        log_.warning(
            "Second shutdown request: leaving at once; resources keep running, and this node will be fenced");
        end(1);
      });
      node_.shutdown();
    });
    EarlySignals::deliver();
    runtime_.run();
    return exit_;
  }

 private:
  void end(int code) {
    exit_ = code;
    runtime_.stop();
  }

  void pass_on(ipc::Server::Connection from, const ipc::Peer& peer, const ipc::Request& request) {
    const auto answer = [this, from, id = request.id()](ipc::Response response) {
      response.set_id(id);
      api_.send(from, response);
    };
    const auto failure = [](Errc code, const char* message) {
      ipc::Response response;
      response.set_error(static_cast<int>(code) + 1);
      response.set_message(message);
      return response;
    };
    if (!peer.unrestricted)
      return answer(
          failure(Errc::kDenied, "Permission denied: on a remote node only root and hacluster may ask"));
    if (request.ByteSizeLong() > controller::limits::kRequest)
      return answer(failure(Errc::kInvalidArgument, "the request is too large for a remote node"));
    node_.request(
        request.SerializeAsString(),
        request.timeout_ms() == 0 ? Seconds(30) : Milliseconds(request.timeout_ms()),
        [this, answer, failure](const std::optional<std::string>& bytes) {
          ipc::Response response;
          if (bytes && response.ParseFromString(*bytes)) return answer(std::move(response));
          answer(failure(Errc::kUnavailable,
                         node_.connected() ? "the cluster's answer has not reached this remote node in time"
                                           : "this remote node is not connected to the cluster"));
        },
        size_of_answer(request));
  }

  Logger log_;
  std::unique_ptr<Random> random_ = system_random();
  AgentEnvironment environment_;
  AsioRuntime runtime_;
  lrmd::RemoteProcesses helper_;
  lrmd::WatchedProcesses processes_;
  controller::RemoteNode node_;
  RemoteFailures failures_;
  ipc::Server api_;
  TlsListener listener_;
  boost::asio::signal_set signals_;
  int exit_ = 0;
};

// Returns an exit code if the program is done. The parser's memory is free again before the daemon starts.
std::optional<int> read_options(int argc, char** argv, RemoteOptions& options) {
  CommandLine app{"systole-remote: the daemon of a remote or guest node; runs in the foreground"};
  app.about(
      "It runs resources for a cluster of which this host is not a member. The members connect to it, by "
      "default on TCP port 3121, and must know the key in /etc/pacemaker/authkey. To set a host up, run crm "
      "cluster add-remote on a member.");
  std::string port = std::to_string(options.port);
  app.text("-a,--address", options.address, "Listen only on this address", {}, "PCMK_remote_address");
  app.text("-p,--port", port, "Listen on this TCP port", {}, "PCMK_remote_port");
  app.text("--print-key", options.key_of, "On a member: print the key of this remote node, and exit");
  app.text("--helper", options.helper,
           "The process helper's program (default: systole-execd beside this one)");
  app.version("-$,--version", "Systole " SYSTOLE_VERSION);
  if (auto done = app.parse(argc, argv)) return done;
  options.port = number_from<std::uint16_t>(port).value_or(0);
  if (options.port == 0) return refuse({Errc::kInvalidArgument, "the port must be a number from 1 to 65535"});
  return std::nullopt;
}

int start_remote(const RemoteOptions& options, const std::vector<std::string>& warnings) {
  const Paths paths = paths_from_environment();
  const auto files = posix_files();
  const auto key = lrmd::KeyFile::read(*files, lrmd::remote_key_path());
  if (!key) return refuse(key.error());
  if (!options.key_of.empty()) {
    if (!key->is_shared())
      return refuse({Errc::kInvalidArgument, "--print-key needs the shared key: run it on a member"});
    return std::fputs(key->own_file(options.key_of).c_str(), stdout) < 0 || std::fflush(stdout) != 0 ? 1 : 0;
  }
  if (key->is_shared())
    return refuse({Errc::kInvalidConfig, fmt::format("{} is the members' shared key. Replace it by what "
                                                     "`systole-remote --print-key NODE` prints on a member",
                                                     lrmd::remote_key_path())});
  if (auto fit = check_system_calls(); !fit) return refuse(fit.error());
  lrmd::shield_earlier_output();
  const auto helper = ipc::make_room(paths.socket())
                          .and_then([&] { return files->make_directory(paths.run, 0750); })
                          .and_then([&] { return files->make_directory("/run/resource-agents", 01755); })
                          .and_then([&] { return lrmd::start_process_helper(options.helper); });
  if (!helper) return refuse(helper.error());
  std::array<char, 256> host{};
  (void)::gethostname(host.data(), host.size() - 1);
  std::optional<LogWriter> writer;
  try {
    writer.emplace(LogTargets{paths.log, paths.log.empty() || std::getenv("PCMK_stderr") != nullptr},
                   host.data());
  } catch (const std::exception& e) {
    return refuse({Errc::kIo, fmt::format("cannot open the log file {}: {}", paths.log, e.what())});
  }
  writer->start();
  ::umask(0027);
  std::signal(SIGPIPE, SIG_IGN);
  if (is_first_process()) reap_orphans();
  // A fixed threshold makes the C library return the memory of each large answer.
  ::mallopt(M_MMAP_THRESHOLD, 4 * controller::limits::kPart);
  const Logger log(writer->sink(), "remote");
  for (const std::string& warning : warnings) log.warning("{}", warning);
  for (const std::string& lost : lrmd::lost_variables(process_environment(), lrmd::HostRole::kRemote))
    log.warning("{}", lost);
  return RemoteDaemon(paths, *files, log, *helper).run(paths.socket(), options);
}

}  // namespace
}  // namespace systole::daemon

int main(int argc, char** argv) {
  systole::EarlySignals::keep({SIGTERM, SIGINT});
  // Before the options, because the variables may stand for them.
  const auto warnings = systole::daemon::is_first_process() ? systole::daemon::load_container_variables()
                                                            : std::vector<std::string>();
  systole::daemon::RemoteOptions options;
  if (const auto done = systole::daemon::read_options(argc, argv, options)) return *done;
  return systole::daemon::start_remote(options, warnings);
}
