#include "agents/vrrp/keeper.h"

#include <poll.h>
#include <sys/socket.h>
#include <syslog.h>

#include <condition_variable>
#include <fstream>
#include <mutex>
#include <set>
#include <thread>

#include "agents/ipaddr/netlink.h"
#include "agents/ocf.h"
#include "agents/vrrp/cluster_link.h"
#include "agents/vrrp/script_queue.h"
#include "base/os/addresses.h"
#include "base/os/local_socket.h"
#include "base/os/run_program.h"
#include "base/text.h"
#include "pengine/analysis/vrrp/placed.h"

namespace systole::agents::vrrp {
namespace {

constexpr Milliseconds kRetry{100};
constexpr Seconds kPublishWithin{3}, kTrackerWaits{1};
// After a stop, the other nodes get time to see that it was an orderly one.
constexpr Seconds kLinger{1};
// The winner of a split has seen it by then. A node that starts later would take it for news.
constexpr Seconds kYieldedLasts{3};

Time now() { return std::chrono::steady_clock::now(); }

std::string value_in(const Attributes& attributes, const std::string& name) {
  const auto found = attributes.find(name);
  return found == attributes.end() ? "" : found->second;
}

Tracked tracked_in(const Attributes& attributes, const Settings& settings) {
  Tracked tracked;
  for (const auto& [name, value] : attributes) {
    if (settings.weights.contains(name) || std::ranges::count(settings.fault_attributes, name) > 0)
      tracked[name] = number_from<int>(value).value_or(1);
  }
  return tracked;
}

std::set<std::string> missing_in(const Attributes& attributes, const Settings& settings) {
  std::set<std::string> names(settings.fault_attributes.begin(), settings.fault_attributes.end());
  for (const auto& [name, weight] : settings.weights) names.insert(name);
  std::erase_if(names, [&](const std::string& name) { return !value_in(attributes, name).empty(); });
  return names;
}

// The trackers that have no verdict on this node, and will give none.
std::set<std::string> idle_in(const ClusterView& view, const Settings& settings) {
  std::set<std::string> names = missing_in(view.own, settings);
  if (names.empty() || !view.has_joined) return {};
  const pengine::PlacedVrrpAgents placed(*view.document, local_time(std::chrono::system_clock::now()));
  std::erase_if(names,
                [&](const std::string& name) { return !placed.is_idle(name, settings.name, view.node); });
  return names;
}

// Any notifier of the node counts, because a sync group has one for each instance. Its state tells it from a
// tracker whose name ends in the same way.
bool runs_script(const Attributes& attributes, const Settings& settings) {
  constexpr std::string_view kEnding = "-script";
  return std::ranges::any_of(attributes, [&](const auto& attribute) {
    if (!attribute.first.ends_with(kEnding)) return false;
    const std::string name = attribute.first.substr(0, attribute.first.size() - kEnding.size());
    return name == settings.name || state_from(value_in(attributes, name + "-state")).has_value();
  });
}

std::map<std::string, Peer> peers_in(const ClusterView& view, const Settings& settings) {
  std::map<std::string, Peer> peers;
  for (const auto& [node, attributes] : view.others) {
    peers[node] = {state_from(value_in(attributes, settings.name + "-state")),
                   runs_script(attributes, settings), tracked_in(attributes, settings),
                   value_in(attributes, settings.name + "-yielded"),
                   attributes.contains(settings.name + "-reason")};
  }
  return peers;
}

// Empty if all are up.
Result<std::string> link_fault(const std::vector<std::string>& interfaces) {
  if (interfaces.empty()) return "";
  const auto links = Netlink::open().and_then([](Netlink netlink) { return netlink.links(); });
  if (!links) return fail(links.error());
  for (const std::string& name : interfaces) {
    const auto link = std::ranges::find(*links, name, &Link::name);
    if (link == links->end()) return name + " does not exist";
    if (!link->up) return name + " is down";
    if (!link->carrier) return name + " has no carrier";
  }
  return "";
}

State stored_state(const std::string& path) {
  std::string name;
  std::ifstream(path) >> name;
  return state_from(name).value_or(State::kInit);
}

// Each source of events has a thread, which blocks only while it does not hold the lock.
class Keeper {
 public:
  Keeper(std::string state_file, Settings settings, Environment environment)
      : state_file_(std::move(state_file)),
        environment_(std::move(environment)),
        router_(std::move(settings), stored_state(state_file_), now()) {}

  [[noreturn]] void run(const Fd& listener) {
    NetworkWatch links;
    if (links.open({.links = true}))
      std::thread([&] { watch_links(links); }).detach();
    else
      log("the interfaces cannot be watched, so only monitors look at them");
    std::thread([this] { watch_cluster(); }).detach();
    std::thread([this] { publish(); }).detach();
    std::thread([this] { keep_time(); }).detach();
    for (;;) {
      pollfd waiting{.fd = listener.get(), .events = POLLIN, .revents = 0};
      ::poll(&waiting, 1, -1);
      if (Fd client(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC)); client.open())
        std::thread([this, client = std::move(client)] { serve(client.get()); }).detach();
    }
  }

 private:
  using Lock = std::unique_lock<std::mutex>;
  struct Attribute {
    std::string name, value;
  };

  void log(const std::string& text) const {
    ::syslog(LOG_DAEMON | LOG_NOTICE, "%s: %s", state_file_.substr(state_file_.rfind('/') + 1).c_str(),
             text.c_str());
  }

  // Call it after every event.
  void step() {
    if (!has_begun_ || has_ended_) return changed_.notify_all();
    if (yielded_until_ && now() >= *yielded_until_) yielded_until_.reset();
    for (const Change& change : router_.advance(now())) {
      log(change.outlasted_rival ? "another MASTER has given way"
                                 : fmt::format("entering {} {}", name_of(change.state), link_fault_));
      scripts_.add(change, environment_, now(), router_.patience(change));
      store_state();
    }
    while (const auto script = scripts_.take(now(), router_.is_peer_busy()))
      std::thread([this, script, environment = environment_] { run_script(*script, environment); }).detach();
    changed_.notify_all();
  }

  // The agent takes a resource without this file for stopped.
  bool store_state() const {
    if (router_.state() == State::kStop) return ::unlink(state_file_.c_str()) == 0 || errno == ENOENT;
    return static_cast<bool>(std::ofstream(state_file_) << name_of(router_.state()) << std::endl);
  }

  void run_script(const Script& script, const Environment& environment) {
    const auto ended =
        run_program({.words = {variable_in(environment, "VRRP_AGENT"), "script", script.hook,
                               name_of(script.change.state), std::to_string(script.change.priority)},
                     .environment = environment,
                     .capture = ProgramCall::Capture::kMerged});
    const std::string said(trimmed(ended ? ended->output : ended.error().message));
    if (!said.empty()) log(said);
    const Lock lock(mutex_);
    scripts_.ended();
    step();
  }

  // In a maintenance the addresses stay where they are, so work on the network must not run scripts.
  void look_at_links() {
    if (view_ && view_->in_maintenance) return;
    const auto fault = link_fault(router_.settings().interfaces);
    if (!fault) return log(fault.error().message);
    link_fault_ = *fault;
    router_.set_links_up(link_fault_.empty());
  }

  void watch_links(const NetworkWatch& links) {
    for (;;) {
      links.wait();
      const Lock lock(mutex_);
      look_at_links();
      step();
    }
  }

  // A tracker tells its result before the CIB has it, so only a change in the CIB is news.
  void take_view() {
    if (!view_) return;
    const Settings& settings = router_.settings();
    router_.see(peers_in(*view_, settings));
    if (!view_->has_joined) return;
    const Tracked before = std::exchange(tracked_in_cib_, tracked_in(view_->own, settings));
    for (const auto& [name, value] : tracked_in_cib_)
      if (!before.contains(name) || before.at(name) != value) router_.track(name, value, now());
    std::set<std::string> missing = missing_in(view_->own, settings);
    std::erase_if(withdrawn_, [&](const std::string& name) { return !tracked_in_cib_.contains(name); });
    missing.insert(withdrawn_.begin(), withdrawn_.end());
    router_.miss(std::move(missing), idle_);
  }

  void watch_cluster() {
    for (ClusterLink cluster;;) {
      auto view = cluster.next_view();
      if (!view) {
        std::this_thread::sleep_for(kRetry);
        continue;
      }
      const Lock lock(mutex_);
      const bool was_in_maintenance = view_ && view_->in_maintenance;
      view_ = std::move(*view);
      idle_ = idle_in(*view_, router_.settings());
      view_->document.reset();
      if (was_in_maintenance) look_at_links();
      // The cluster forgets the attributes of a node that it has lost.
      for (auto& [name, value] : written_)
        if (value != value_in(view_->own, name)) value.reset();
      take_view();
      step();
    }
  }

  // In the order in which they must appear: no other node may see this one at rest before its scripts have
  // run.
  std::vector<Attribute> wanted() const {
    if (!has_begun_ || has_ended_) return {};
    const std::string& name = router_.settings().name;
    const bool stopped = router_.state() == State::kStop;
    std::vector<Attribute> all{{name, stopped              ? ""
                                      : router_.may_hold() ? "1"
                                                           : "0"},
                               {name + "-reason", stopped ? "" : link_fault_},
                               {name + "-state", name_of(router_.state())},
                               {name + "-yielded", yielded_until_ ? yielded_ : ""}};
    all.insert(scripts_.is_idle() ? all.end() : all.begin() + 1,
               {name + "-script", scripts_.is_idle() ? "" : "1"});
    return all;
  }

  std::optional<Attribute> unpublished() const {
    std::vector<Attribute> all = wanted();
    for (const auto& [name, value] : written_)
      if (std::ranges::count(all, name, &Attribute::name) == 0) all.push_back({name, ""});
    const auto next = std::ranges::find_if(all, [&](const Attribute& each) {
      return !written_.contains(each.name) || written_.at(each.name) != each.value;
    });
    return next == all.end() ? std::nullopt : std::optional(*next);
  }

  void await_publication(Lock& lock, Duration limit) {
    changed_.wait_for(lock, limit, [this] { return !is_writing_ && !unpublished(); });
  }

  void publish() {
    ClusterLink cluster;
    for (Lock lock(mutex_);; changed_.notify_all()) {
      const std::optional<Attribute> next = unpublished();
      if (!next) {
        changed_.wait(lock, [this] { return unpublished().has_value(); });
        continue;
      }
      const std::string& name = router_.settings().name;
      const bool is_private = next->name == name + "-script" || next->name == name + "-yielded";
      is_writing_ = true;
      lock.unlock();
      const auto done = cluster.set(next->name, next->value, is_private);
      if (!done) std::this_thread::sleep_for(kRetry);
      lock.lock();
      is_writing_ = false;
      written_[next->name] = done ? std::optional(next->value) : std::nullopt;
    }
  }

  [[noreturn]] void end(Lock& lock) {
    has_ended_ = true;
    step();
    await_publication(lock, kLinger);
    ::unlink(socket_beside(state_file_).c_str());
    ::_exit(0);
  }

  void keep_time() {
    for (Lock lock(mutex_);;) {
      const bool is_over = ends_at_ && scripts_.is_idle();
      if (is_over && now() >= *ends_at_) end(lock);
      Time until = now() + std::chrono::hours(1);
      for (const auto& deadline :
           {has_begun_ ? router_.next_deadline() : std::nullopt, scripts_.next_deadline(), yielded_until_,
            is_over ? ends_at_ : std::nullopt})
        until = std::min(until, deadline.value_or(until));
      if (changed_.wait_until(lock, until) == std::cv_status::timeout) step();
    }
  }

  // A stop or a failed reload may come with parameters that are not valid.
  void configure(Environment environment) {
    if (auto settings = settings_in(environment)) {
      router_.configure(std::move(*settings));
      environment_ = std::move(environment);
    }
    has_begun_ = true;
    look_at_links();
    take_view();
  }

  Ocf start(Lock& lock) {
    if (ends_at_) {
      router_ = Router(router_.settings(), State::kInit, now());
      ends_at_.reset();
      tracked_in_cib_.clear();
      configure(environment_);
    }
    if (!store_state()) return Ocf::kGeneric;
    step();
    await_publication(lock, kPublishWithin);
    return Ocf::kSuccess;
  }

  // The daemon may end right after this, so the script for STOP gets the time that the next MASTER would
  // wait.
  Ocf stop(Lock& lock) {
    router_.stop();
    ends_at_ = now() + kLinger;
    step();
    changed_.wait_for(lock, std::min<Duration>(router_.skew(), kLinger),
                      [this] { return scripts_.is_idle(); });
    await_publication(lock, kLinger);
    return store_state() ? Ocf::kSuccess : Ocf::kGeneric;
  }

  Ocf foretold(const Environment& environment) {
    foretold_.insert(variable_in(environment, kTrackedName));
    return Ocf::kSuccess;
  }

  Ocf tracked(Lock& lock, const Environment& environment) {
    const bool could_hold = router_.may_hold();
    const int value = leading_number<int>(variable_in(environment, kTrackedValue));
    foretold_.erase(variable_in(environment, kTrackedName));
    withdrawn_.erase(variable_in(environment, kTrackedName));
    idle_.erase(variable_in(environment, kTrackedName));
    router_.track(variable_in(environment, kTrackedName), value, now());
    step();
    // The scheduler must not learn of a recovery before it knows that this node listens.
    if (value != 0 && (!could_hold || !router_.may_hold())) await_publication(lock, kTrackerWaits);
    return Ocf::kSuccess;
  }

  // The scheduler must not miss a failed check before it knows that this node yields.
  Ocf withdrawn(Lock& lock, const Environment& environment) {
    withdrawn_.insert(variable_in(environment, kTrackedName));
    take_view();
    step();
    await_publication(lock, kTrackerWaits);
    return Ocf::kSuccess;
  }

  // A split ends within milliseconds, so the winner may never see this node as MASTER. It is told instead.
  void demote(const ClusterLink::Glance& glance) {
    const auto is_master = [](const auto& peer) { return peer.second.state == State::kMaster; };
    if (router_.state() == State::kMaster &&
        std::ranges::any_of(peers_in(glance.view, router_.settings()), is_master)) {
      yielded_ = std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
      yielded_until_ = now() + kYieldedLasts;
    }
    for (const std::string& name : std::exchange(foretold_, {})) router_.track(name, 0, now());
    router_.demote(glance.is_leaving, now());
  }

  // Nothing: this keeper is ending, and the action needs a new one.
  std::optional<Ocf> act(const std::string& action, Environment environment) {
    const auto glance = action == "demote" ? ClusterLink().glance() : ClusterLink::Glance();
    const bool probes = leading_number<int>(variable_in(environment, "OCF_RESKEY_CRM_meta_interval")) == 0;
    Lock lock(mutex_);
    if (has_ended_) return std::nullopt;
    if (action == "foretold") return foretold(environment);
    if (action == "tracked") return tracked(lock, environment);
    if (action == "withdrawn") return withdrawn(lock, environment);
    if (action == "release") end(lock);
    configure(std::move(environment));
    if (action == "start") return start(lock);
    if (action == "stop") return stop(lock);
    if (ends_at_) return Ocf::kNotRunning;
    if (action == "promote") router_.promote();
    if (action == "demote") demote(glance);
    // A probe may be the first after the cluster has forgotten the attributes, and the addresses depend on
    // them.
    if (action == "monitor" && probes)
      for (auto& [name, value] : written_) value.reset();
    step();
    if (action != "demote" && probes) await_publication(lock, kPublishWithin);
    return action == "monitor" && router_.is_promoted() ? Ocf::kPromoted : Ocf::kSuccess;
  }

  void serve(int client) {
    set_socket_timeout(client, kPublishWithin);
    const auto words = split(receive_all(client).value_or(""), std::string_view("\0", 1));
    if (words.empty()) return;
    if (const auto code = act(words.front(), {words.begin() + 1, words.end()}))
      send_all(client, std::to_string(static_cast<int>(*code)));
  }

  const std::string state_file_;
  std::mutex mutex_;
  std::condition_variable changed_;

  Environment environment_;
  Router router_;
  ScriptQueue scripts_;
  std::string link_fault_;
  std::optional<ClusterView> view_;
  std::string yielded_;
  std::optional<Time> yielded_until_;
  Tracked tracked_in_cib_;
  std::set<std::string> withdrawn_;  // Trackers whose attribute is about to be deleted.
  std::set<std::string> idle_;
  std::set<std::string> foretold_;                             // Trackers whose failure is on its way.
  std::map<std::string, std::optional<std::string>> written_;  // Nothing: the CIB may have another value.
  bool is_writing_ = false;
  bool has_begun_ = false, has_ended_ = false;  // It acts from the first request on.
  std::optional<Time> ends_at_;                 // After a stop.
};

}  // namespace

void run_keeper(Fd listener, const std::string& state_file, Settings settings, Environment environment) {
  ::openlog("systole-vrrp", LOG_PID, LOG_DAEMON);
  Keeper(state_file, std::move(settings), std::move(environment)).run(listener);
}

}  // namespace systole::agents::vrrp
