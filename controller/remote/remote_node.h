// RemoteNode: everything of a remote node above the ports. It runs what the member that holds its connection
// asks for, with a member's own Runner and Executor, and keeps its history from one connection to the next.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "base/paths.h"
#include "controller/local/runner.h"
#include "controller/remote.pb.h"
#include "controller/remote/link.h"

namespace systole::controller {

class RemoteNode {
 public:
  static constexpr std::size_t kMostCallers = 8;  // Links that have not said hello; the oldest makes room.
  static constexpr Seconds kHelloWithin{10};
  // Of the present connection, after which a new one replaces it although its token is lower.
  static constexpr Seconds kStaleAfter{5};
  static constexpr Seconds kLeaveAfter{20};  // Without a connection, once it is asked to shut down.

  struct Parts {
    Ports ports;
    Logger log;
    Paths paths;
    std::function<lrmd::Environment()> environment;  // Of agents; may be empty.
    std::function<void()> stopped;                   // The program may exit.
    bool ends_all = false;  // It is a container's first process, so all services end with it.
  };
  explicit RemoteNode(Parts parts);
  ~RemoteNode();
  RemoteNode(const RemoteNode&) = delete;
  RemoteNode& operator=(const RemoteNode&) = delete;

  // Somebody has connected, from `peer`. `make` makes the link with these events.
  void accept(const std::string& peer, const std::function<std::unique_ptr<Link>(Link::Events)>& make);
  // Passes a serialized ipc.Request on to the cluster, as soon as there is a connection. Nothing: no answer
  // in time.
  void request(std::string message, Duration timeout, std::function<void(std::optional<std::string>)> done);
  // Asks the cluster to stop everything here and to disconnect. Then Parts::stopped is called.
  void shutdown();

 private:
  using LinkId = std::uint64_t;
  struct Caller {
    std::string peer;
    std::unique_ptr<Link> link;
    Timers::Id deadline = 0;
  };
  struct Request {
    std::string message;
    std::function<void(std::optional<std::string>)> done;
    Timers::Id deadline = 0;
    bool sent = false;  // On the present connection.
  };

  void receive(LinkId from, const std::string& bytes);
  void drop(LinkId link, const std::string& why);
  void greet(LinkId from, const wire::ToRemote::Hello& hello);
  std::string objection(const wire::ToRemote::Hello& hello) const;
  void become(const std::string& name);
  void disconnect();
  void obey(const wire::ToRemote& message);
  void perform(const wire::ToRemote::Orders& orders);
  void send(const wire::FromRemote& message);
  void send_state();
  void send_requests();
  void end_request(std::uint64_t id, std::optional<std::string> response);
  void go_on_leaving();

  Parts parts_;
  const std::uint64_t life_;
  std::string name_;  // Empty until the first member has said it; so are the next two.
  std::unique_ptr<lrmd::Executor> executor_;
  std::unique_ptr<Runner> runner_;
  bool probing_ = false;  // What an earlier life has started.

  std::map<LinkId, Caller> callers_;
  LinkId last_link_ = 0, member_ = 0;  // `member_`: one of `callers_`, or 0.
  std::uint64_t token_ = 0, seen_ = 0;
  Time heard_{};
  std::function<void(const Result<void>&)> recorded_;

  std::map<std::uint64_t, Request> requests_;
  std::uint64_t last_request_ = 0;
  std::size_t unanswered_ = 0;  // On the present connection, also those whose time is over.
  bool leaving_ = false;
  Timers::Id leave_ = 0;
};

}  // namespace systole::controller
