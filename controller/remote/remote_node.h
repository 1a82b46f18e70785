// RemoteNode: everything of a remote node above the ports. It runs what the member that holds its connection
// asks for, with a member's own Runner and Executor, and keeps its history from one connection to the next.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "base/paths.h"
#include "base/timer.h"
#include "controller/local/crash_record.h"
#include "controller/local/runner.h"
#include "controller/remote.pb.h"
#include "controller/remote/link.h"
#include "lrmd/host_settings.h"

namespace systole::controller {

class RemoteNode {
 public:
  static constexpr std::size_t kMostCallers = 128;  // Links that have not said hello.
  // Lines of the log about callers without the key. One more counts the rest.
  static constexpr unsigned kStrangersPerMinute = 10;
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
    lrmd::StartState start_state = lrmd::StartState::kDefault;
    // These observe, and may be empty.
    std::function<void(const Recorded&)> finished = {};
    std::function<void(const std::string& resource)> failures_erased = {};
    lrmd::AdoptedProcesses* adopted = nullptr;  // For Executor::watch_daemons().
  };
  enum class Size : std::uint8_t { kSmall, kAny };  // Of an answer.

  explicit RemoteNode(Parts parts);
  ~RemoteNode();
  RemoteNode(const RemoteNode&) = delete;
  RemoteNode& operator=(const RemoteNode&) = delete;

  // Somebody has connected, from `peer`. `make` makes the link with these events.
  void accept(const std::string& peer, const std::function<std::unique_ptr<Link>(Link::Events)>& make);
  // Passes a serialized ipc.Request on to the cluster, as soon as there is a connection. Nothing: no answer
  // in time. One large request, and one that may have a large answer, are passed on at a time, and the
  // others pass those that wait.
  void request(std::string message, Duration timeout, std::function<void(std::optional<std::string>)> done,
               Size answer = Size::kSmall);
  bool connected() const { return member_ != 0; }
  // Asks the cluster to stop everything here and to disconnect. Then Parts::stopped is called.
  void shutdown();

 private:
  using LinkId = std::uint64_t;
  struct Caller {
    std::string peer;
    std::unique_ptr<Link> link;
    Timers::Id deadline = 0;
    bool has_key = false;
  };
  struct Request {
    std::string message;
    std::function<void(std::optional<std::string>)> done;
    Timers::Id deadline = 0;
    bool is_large = false, has_large_answer = false;
    bool sent = false;     // On the present connection; so is the next.
    std::string answer{};  // As far as it has arrived.
  };

  LinkId caller_to_drop() const;
  void log_stranger(const std::string& peer, const std::string& why);
  void receive(LinkId from, const std::string& bytes);
  void on_arriving(LinkId from);
  void drop(LinkId link, const std::string& why);
  void greet(LinkId from, const wire::ToRemote::Hello& hello);
  std::string objection(const wire::ToRemote::Hello& hello) const;
  void become(const std::string& name);
  void disconnect();
  void obey(const wire::ToRemote& message);
  void perform(const wire::ToRemote::Orders& orders);
  void send(const wire::FromRemote& message);
  void send_pong();
  void send_state();
  void send_requests();
  void on_answer(const wire::ApiMessage& part, bool is_last);
  void end_request(std::uint64_t id, bool answered);
  void go_on_leaving();

  Parts parts_;
  const std::uint64_t life_;
  CrashRecord crashes_{*parts_.ports.files, parts_.paths, parts_.log};
  // Until the first orders, which a member sends only after it has stored this.
  lrmd::StartState start_state_ = parts_.start_state;
  std::string name_;  // Empty until the first member has said it; so are the next two.
  std::unique_ptr<lrmd::Executor> executor_;
  std::unique_ptr<Runner> runner_;
  bool probing_ = false;  // What an earlier life has started.

  std::map<LinkId, Caller> callers_;
  LinkId last_link_ = 0, member_ = 0;  // `member_`: one of `callers_`, or 0.
  std::uint64_t token_ = 0, seen_ = 0;
  Time heard_{}, ponged_{};
  unsigned strangers_ = 0;  // Dropped since `minute_` was started.
  Timer minute_{*parts_.ports.timers};
  std::function<void(const Result<void>&)> recorded_;

  std::map<std::uint64_t, Request> requests_;
  std::uint64_t last_request_ = 0;
  std::size_t unanswered_ = 0;  // On the present connection, also those whose time is over.
  std::uint64_t large_request_ = 0, large_answer_ = 0;  // Among those, or 0.
  bool leaving_ = false;
  Timers::Id leave_ = 0;
};

}  // namespace systole::controller
