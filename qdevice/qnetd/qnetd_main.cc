// systole-qnetd: the arbitrator of many clusters; and by the name of its tool, what shows its state.
#include <utility>

#include <sys/resource.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdio>
#include <thread>

#include "base/command_line.h"
#include "base/directories.h"
#include "base/os/early_signals.h"
#include "base/os/log_writer.h"
#include "base/os/state_files.h"
#include "qdevice/qnetd/server.h"

namespace systole::qdevice {
namespace {

constexpr const char* kFolder = SYSTOLE_SYSCONFDIR "/corosync/qnetd/tls";
constexpr const char* kSocket = "/run/systole-qnetd/systole-qnetd.sock";
constexpr const char* kState = "/var/lib/systole-qnetd/last-votes";
constexpr Seconds kKeepEvery{5};
constexpr int kNotRunning = 3;  // As corosync-qnetd-tool says it to resource agents.

int complain(const Error& error) {
  std::fprintf(stderr, "systole-qnetd: %s\n", error.message.c_str());
  return exit_code(error.code);
}

struct Options {
  std::string folder = kFolder, socket = kSocket, state = kState, address, tls = "default",
              client_certificates = "on", log, sign, out;
  unsigned port = 5403;
  unsigned max_clients = 5000;
  bool foreground = true, debug = false, init = false;
};

int init(Files& files, const Options& options) {
  const WallTime now = std::chrono::system_clock::now();
  if (files.status(options.folder + "/ca.key")) {
    std::fprintf(stderr, "systole-qnetd: %s already holds a CA; nothing was changed\n",
                 options.folder.c_str());
    return 1;
  }
  const auto authority = make_authority(now);
  if (!authority) return complain(authority.error());
  const auto own = make_credentials(*authority, kArbitratorName, now);
  if (!own) return complain(own.error());
  if (auto stored = store(files, options.folder, *authority); !stored) return complain(stored.error());
  if (auto stored = store(files, options.folder, *own); !stored) return complain(stored.error());
  std::printf("Created the CA and the server certificate in %s\n", options.folder.c_str());
  return 0;
}

int sign(Files& files, const Options& options) {
  const auto authority = load_authority(files, options.folder);
  if (!authority) return complain(authority.error());
  const auto made = make_credentials(*authority, options.sign, std::chrono::system_clock::now());
  if (!made) return complain(made.error());
  const std::string out = options.out.empty() ? options.sign : options.out;
  if (auto stored = store(files, out, *made); !stored) return complain(stored.error());
  std::printf(
      "Created a certificate for cluster %s: copy %s/* to /etc/corosync/qdevice/net/tls/ on each of its "
      "nodes\n",
      options.sign.c_str(), out.c_str());
  return 0;
}

// A thousand clusters need more descriptors than a shell gives.
void raise_descriptors() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  (void)::setrlimit(RLIMIT_NOFILE, &limit);
}

// A crash must not forget which nodelists are the newest: who was left out of a change would get the vote.
struct NodelistKeeper {
  Files& files;
  const std::string& path;
  Timers& timers;
  const Server& server;
  const Logger& log;
  LastVotes kept = {};  // In the file.
  bool refused = false;
  std::thread writer = {};  // A disk that stands still must not hold up the votes.

  ~NodelistKeeper() {
    if (writer.joinable()) writer.join();
  }
  void run() {
    LastVotes lists = nodelists(server.last_votes());
    if (lists == kept) return again();
    if (writer.joinable()) writer.join();  // It has said that it is done.
    writer = std::thread([this, lists = std::move(lists)]() mutable {
      auto done = keep_last_votes(files, path, lists);
      timers.post([this, lists = std::move(lists), done = std::move(done)]() mutable {
        if (done) kept = std::move(lists);
        if (!done && !refused)
          log.error("Could not save the nodelists; a crash would lose them: {}", done.error().message);
        refused = !done;
        again();
      });
    });
  }
  void again() {
    timers.after(kKeepEvery, [this] { run(); });
  }
};

Result<std::unique_ptr<LogWriter>> open_log(const std::string& file) {
  char host[256] = {};
  (void)::gethostname(host, sizeof host - 1);
  try {
    return std::make_unique<LogWriter>(LogTargets{file, file.empty()}, host);
  } catch (const std::exception& e) {
    return fail(Errc::kIo, "cannot open the log file {}: {}: name another with --log", file, e.what());
  }
}

int serve(Files& files, const Options& options) {
  EarlySignals::keep({SIGTERM, SIGINT});
  if (auto supported = check_last_votes_format(files, options.state); !supported)
    return complain(supported.error());
  const auto opened = open_log(options.log);
  if (!opened) return complain(opened.error());
  LogWriter& writer = **opened;
  Logger log(writer.sink(), "qnetd", options.debug ? Level::kDebug : Level::kInfo);
  ServerOptions server_options;
  server_options.address = options.address;
  server_options.port = static_cast<std::uint16_t>(options.port);
  server_options.max_clients = options.max_clients;
  server_options.socket = options.socket;
  server_options.client_certificates = options.client_certificates == "on";
  server_options.tls_required = options.tls != "on";
  if (options.tls != "off") {
    const auto credentials = load_credentials(files, options.folder);
    if (!credentials) return complain(credentials.error());
    auto context = server_context(*credentials, server_options.client_certificates);
    if (!context) return complain(context.error());
    server_options.tls = std::move(*context);
  } else {
    log.warning("TLS is off: anyone who can reach this port can act as a node of any cluster");
  }
  if (auto made = files.make_directory(options.socket.substr(0, options.socket.rfind('/')), 0755); !made)
    return complain(made.error());
  raise_descriptors();
  std::signal(SIGPIPE, SIG_IGN);
  AsioRuntime runtime;
  Server server(runtime, log, std::move(server_options));
  if (auto listening = server.listen(); !listening) return complain(listening.error());
  // Not before: a start that fails must not cost what is known.
  server.remember(take_last_votes(files, options.state, log));
  writer.start();
  log.notice("Listening on port {}", server.port());
  boost::asio::signal_set signals(*static_cast<boost::asio::io_context*>(runtime.io_context()), SIGTERM,
                                  SIGINT);
  signals.async_wait([&](const boost::system::error_code& error, int) {
    if (!error) runtime.stop();
  });
  EarlySignals::deliver();
  {
    NodelistKeeper keeper{files, options.state, runtime.timers(), server, log};
    keeper.run();
    runtime.run();
  }
  if (auto kept = keep_last_votes(files, options.state, server.last_votes()); !kept)
    log.error("Could not save the votes; they are lost: {}", kept.error().message);
  log.notice("ended");
  return 0;
}

int run_qnetd(int argc, char** argv) {
  CommandLine app{
      "systole-qnetd: an arbitrator that gives its vote to one partition of a cluster; runs in the "
      "foreground"};
  app.about(
      "It runs on a host outside the clusters that it serves, and listens on TCP port 5403 by default. "
      "systole-quorum-devices(7) describes how it chooses a partition.");
  Options o;
  app.flag("-f,--foreground", o.foreground, "Stay in the foreground (the default)");
  app.flag("-d,--debug", o.debug, "Log more");
  app.text("-l,--listen", o.address, "Address to listen on (default: all)");
  app.number("-p,--port", o.port, "Port to listen on", 0, 65535);
  app.text("-s,--tls", o.tls, "on: also accept plain text; off; req (default)", {"on", "off", "req"});
  app.text("-c,--client-certificates", o.client_certificates,
           "on (default): nodes must present a certificate; off", {"on", "off"});
  app.number("-m,--max-clients", o.max_clients, "Nodes at once", 1);
  app.text("--folder", o.folder, std::string("Certificates and keys (default: ") + kFolder + ")");
  app.text("--socket", o.socket, std::string("For systole-qnetd-tool (default: ") + kSocket + ")");
  app.text("--state", o.state, std::string("State file for votes and nodelists (default: ") + kState + ")");
  app.text("--log", o.log, "Log file (default: standard error)");
  app.flag("--init", o.init, "Create the CA and server certificate, then exit");
  app.text("--sign", o.sign,
           "Create a certificate for the nodes of this cluster (its cluster_name), then exit");
  app.text("--out", o.out, "Output directory of --sign (default: the cluster's name)");
  if (const auto done = app.parse(argc, argv)) return *done;
  if (!o.out.empty() && o.sign.empty()) {
    std::fprintf(stderr, "systole-qnetd: --out needs --sign CLUSTER\n");
    return 64;
  }
  const auto files = state_files({o.state});
  if (o.init) return init(*files, o);
  if (!o.sign.empty()) return sign(*files, o);
  return serve(*files, o);
}

int run_tool(int argc, char** argv) {
  CommandLine app{"systole-qnetd-tool: shows the state of the arbitrator on this host"};
  std::string socket = kSocket, cluster;
  bool status = false, list = false, verbose = false;
  app.flag("-s,--status", status, "The arbitrator itself");
  app.flag("-l,--list", list, "Clusters and their nodes");
  app.text("-c,--cluster", cluster, "With -l: this cluster only");
  app.flag("-v,--verbose", verbose, "With -l: more");
  app.text("-p,--socket", socket, "The arbitrator's local socket");
  if (const auto done = app.parse(argc, argv)) return *done;
  if (status == list) {
    std::fprintf(stderr, "systole-qnetd-tool: choose one of -s and -l\n");
    return 64;
  }
  std::string request = status ? "status" : verbose ? "list-verbose" : "list";
  if (!cluster.empty()) request += " " + cluster;
  const auto answer = ask_server(socket, request);
  if (!answer) {
    const int code = complain(answer.error());
    return answer.error().code == Errc::kUnavailable ? kNotRunning : code;
  }
  std::fputs(answer->c_str(), stdout);
  return 0;
}

}  // namespace
}  // namespace systole::qdevice

int main(int argc, char** argv) {
  const std::string_view name(argv[0]);
  return name.ends_with("-tool") ? systole::qdevice::run_tool(argc, argv)
                                 : systole::qdevice::run_qnetd(argc, argv);
}
