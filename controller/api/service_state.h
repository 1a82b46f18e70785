// What is behind Service: requests by subject, each in a file of its own (service_*.cc), and those who
// subscribed.
#pragma once

#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "controller/access/remote_budgets.h"
#include "controller/access/request_rights.h"
#include "controller/api/service.h"
#include "controller/api/startup_gate.h"
#include "controller/attributes/known_attributes.h"
#include "controller/fencing/device_retries.h"
#include "controller/fencing/down_hosts.h"
#include "controller/fencing/member_poll.h"
#include "controller/fencing/wiring_watch.h"
#include "ipc/systole.pb.h"
#include "pengine/observed/refusals.h"
#include "pengine/rights/write_rights.h"

namespace systole::controller {

using ipc::Request;
using ipc::Response;

void set_error(Response& response, const Error& error);
void add_outcome(Response& response, const stonith::Outcome& outcome);

struct Service::State : std::enable_shared_from_this<Service::State> {
  static constexpr std::uint32_t kDefaultTimeoutMs = 30'000, kTimeoutMostMs = 86'400'000;

  State(Ports p, Logger l, Node& n, std::function<void(Connection, const Response&)> s);

  // One request: answered once, by whoever is first. Copies share it.
  class Reply {
   public:
    Reply(std::shared_ptr<State> service, Connection to, const Request& request)
        : shared_(std::make_shared<Shared>(Shared{std::move(service), to, request.id(), 0, false, {}})) {
      const std::uint32_t asked = request.timeout_ms() == 0 ? kDefaultTimeoutMs : request.timeout_ms();
      timeout_ = Milliseconds(std::min(asked, kTimeoutMostMs));
    }
    // For what is not answered at once.
    void arm() const {
      shared_->timer = shared_->service->ports.timers->after(timeout_, [reply = *this] {
        reply.shared_->timer = 0;
        reply(fail(Errc::kTimeout, "no result within {} s; the operation may still complete",
                   std::chrono::duration_cast<Seconds>(reply.timeout_).count()));
      });
    }
    // Instead of arm(), for a request that is queued and fails only if this node leaves the cluster.
    void succeed_after(Milliseconds most) const {
      shared_->timer = shared_->service->ports.timers->after(std::min(most, timeout_), [reply = *this] {
        reply.shared_->timer = 0;
        reply(reply.shared_->service->accepted(false, ""));
      });
    }
    Milliseconds timeout() const { return timeout_; }
    bool answered() const { return shared_->answered; }
    // `filter` edits the answer before it is sent.
    void filter_with(std::function<void(Response&)> filter) const { shared_->filter = std::move(filter); }
    void operator()(Response response) const {
      Shared& s = *shared_;
      if (std::exchange(s.answered, true)) return;
      s.service->ports.timers->cancel(s.timer);
      if (s.service->over) return;
      if (s.filter) s.filter(response);
      response.set_id(s.id);
      s.service->send(s.to, response);
    }
    void operator()(std::unexpected<Error> error) const {
      Response response;
      set_error(response, error.error());
      (*this)(std::move(response));
    }
    void operator()(const Result<void>& result) const {
      Response response;
      if (!result) set_error(response, result.error());
      (*this)(std::move(response));
    }
    void operator()(const Result<std::vector<std::string>>& items) const {
      if (!items) return (*this)(fail(items.error()));
      Response response;
      for (const std::string& item : *items) response.add_items(item);
      (*this)(std::move(response));
    }

   private:
    struct Shared {
      std::shared_ptr<State> service;
      Connection to;
      std::uint64_t id;
      Timers::Id timer;
      bool answered;
      std::function<void(Response&)> filter;
    };
    std::shared_ptr<Shared> shared_;
    Milliseconds timeout_{};
  };

  // A request of a program on a remote node.
  struct RemoteCall {
    RemoteAddress from;
    std::string program, agent;  // As the program says; `agent` as in cib::Author.
    std::string purpose;         // "to clean up". Empty: a refusal is not worth recording.
    Reply reply;
  };

  struct Subscriber {
    std::uint64_t id = 0;  // Of the request.
    bool cib = false, view = false, fencing = false;
    Caller caller;
    EventRights rights;  // They count while ACLs restrict the caller.
  };

  bool restricts(const Caller& caller) const;
  cib::acl::Permissions permissions(const Caller& caller) const;
  std::unexpected<Error> refusal(const Caller& caller,
                                 const Error& error) const;  // Words and logs a kDenied.
  void admit(Connection from, const Caller& caller, const Request& request, const Reply& reply);
  void when_synced(Time latest, const Reply& reply, std::function<void()> then);
  void judge(Connection from, const Caller& caller, const Request& request, const Reply& reply);
  void submit_checked(const Caller& caller, cib::Op op, const cib::Replica::Done& done, int attempt = 1);
  // A change that must keep agents' state or nodes (service_agent_state.cc). `done` gets a sentence for each
  // kept part.
  struct Guarded;
  using GuardedDone = std::function<void(const Result<cib::Applied>&, const std::vector<std::string>&)>;
  void submit_guarded(const Caller& caller, cib::Op op, bool dry_run, GuardedDone done);
  void update_event_rights(Subscriber& subscriber) const;

  void dispatch(Connection from, const Caller& caller, const Request& request, const Reply& reply);
  void cib(const ipc::CibRequest& body, const Caller& caller, const std::string& client, const Reply& reply);
  Result<std::string> query(const Caller& caller, const cib::Op& op);
  Result<void> try_change(const Caller& caller, cib::Op op) const;
  // The answer to a successful change; `configuration`: it was one of the configuration.
  Response accepted(bool configuration, const std::string& author) const;
  void status(const ipc::StatusRequest& body, const Reply& reply);
  void answer_with_engine(const Response& response, const Reply& reply);
  bool is_from_fence_agent(const ipc::AttributeRequest& body, const std::string& agent) const;
  void attribute(const ipc::AttributeRequest& body, const Reply& reply, bool outlasts_fencing = false);
  // `own_delay`: the request's delay is that of this value, and not of the attribute.
  void dampen(const ipc::AttributeRequest& body, const std::string& on, const Reply& reply,
              bool own_delay = false);
  void waiting_attributes(const std::string& name, const Reply& reply);
  void query_attribute(const ipc::AttributeRequest& body, const std::string& on, const Reply& reply);
  void agent(const ipc::AgentRequest& body, const Reply& reply);
  bool is_member(const std::string& name) const;
  void fence(const ipc::FenceRequest& body, const std::string& user, const std::string& client,
             const Reply& reply);
  void ask_fencer(stonith::Request request, bool test, const Reply& reply);
  NodeId target_id(const stonith::Request& request) const;
  void note_fenced(const stonith::Outcome& outcome);
  void host_state(const std::string& id, const Reply& reply);
  void query_device(const ipc::FenceRequest& body, const Reply& reply);
  void secret(const ipc::SecretRequest& body, const Caller& caller, const Reply& reply);
  void ask_members(const Request& request, const Reply& reply);
  void do_members_part(const Request& request, const MemberPoll::Respond& respond);
  void control(const ipc::ControlRequest& body, const std::string& user, const Reply& reply);
  void remote_keys(const ipc::ControlRequest& body, const Reply& reply);
  void share_remote_keys(const ipc::ControlRequest& body, const MemberPoll::Respond& respond);
  void fail_resource(const ipc::ControlRequest& body, const std::string& user, const Reply& reply);
  void restart(const ipc::ControlRequest& body, const std::string& user, const Reply& reply);
  Result<void> set_expected_votes(unsigned votes);
  void shutdown(const std::string& target, const Reply& reply);
  void note_cleanup(const std::string& resource, const std::string& on, const std::string& user) const;
  void cleanup(const ipc::CleanupRequest& body, const std::string& user, const Reply& reply);
  void history(const ipc::HistoryRequest& body, const Reply& reply);
  void history_entry(const ipc::HistoryRequest& body, const Reply& reply);
  void members_history(const ipc::HistoryRequest& body, const Reply& reply);
  void share_history(const ipc::HistoryRequest& body, const MemberPoll::Respond& respond);
  void dropped(const ipc::DroppedRequest& body, const Reply& reply);
  void inputs(const ipc::InputRequest& body, const Reply& reply);
  void share_inputs(const ipc::InputRequest& body, const MemberPoll::Respond& respond);
  void availability(const ipc::AvailabilityRequest& body, const Reply& reply);
  void directors(const ipc::DirectorRequest& body, const Reply& reply);
  void test_alert(const Request& request, const Reply& reply);
  void host_health(const Request& request, const Reply& reply);
  void examine(Request request, const Reply& reply);
  void try_health_check(const Request& request, const Reply& reply);
  void run_health_check(const ipc::HealthCheckRequest& body, const MemberPoll::Respond& respond);
  void reload_resource(const Request& request, const std::string& user, const Reply& reply);
  void resource_log(const Request& request, const Reply& reply);
  void remote_request(const RemoteAddress& from, const std::string& bytes, const RemoteAnswer& answer);
  void remote_query(const ipc::CibRequest& body, const Reply& reply);
  void remote_attribute(const RemoteCall& call, ipc::AttributeRequest body);
  void remote_change(const RemoteCall& call, const ipc::CibRequest& body);
  // `in_turn`: it has already waited for its turn to change the configuration.
  void remote_write(const RemoteCall& call, RemoteWrite write, bool in_turn = false);
  void write_through_dampener(const RemoteCall& call, const RemoteWrite& write);
  void write_to_cib(const RemoteCall& call, const RemoteWrite& write, cib::Op op);
  const pengine::WriteRights& rights_of_remotes();
  Result<void> confine_remote(const RemoteAddress& from, RemoteWrite& write);  // As confine_write().
  // Answers with the error, and records it for health if it is kDenied.
  void refuse_remote(const RemoteCall& call, const Error& error, const RemoteWrite* write = nullptr);
  std::string agent_behind(const RemoteCall& call, const RemoteWrite* write);
  void forget_refusal(const pengine::Refusal& refusal);
  void forget_refusals_of(const RemoteCall& call, const RemoteWrite& write);  // It has been allowed.
  void forget_refusals(const std::string& resource, const std::string& on);   // Empty: of all.
  void observe();
  void count_joins(const membership::View& view);
  template <typename Wanted, typename Fill>
  void tell(Wanted wanted, Fill fill);

  Ports ports;
  Logger log;
  Node& node;
  std::function<void(Connection, const Response&)> send;
  Host host;
  StartupGate gate;
  MemberPoll poll;
  HistoryKeeper fence_history;
  WiringWatch wiring;
  DeviceRetries device_retries{ports, log, node};
  DownHosts down_hosts;
  KnownAttributes known_attributes{node.cib().document()};
  std::map<Connection, std::vector<Subscriber>> subscribers;
  std::optional<cib::Document> for_remotes;           // remote_view(), until the next change.
  std::optional<pengine::WriteRights> remote_rights;  // Until the next change of the configuration.
  Time next_rights_review{};                          // Before that, a refusal does not renew them.
  RemoteBudgets remote_budgets;
  unsigned remote_changes = 0;                 // Of the configuration, on their way to the CIB.
  std::map<std::string, Time> refusal_logged;  // By remote node: when last.
  std::vector<Reply> stopping;
  std::map<NodeId, unsigned> joins;  // Into the view, since this node's start.
  membership::View last_view;
  bool engine_is_silent = false;  // Corosync has left a read of its maps unanswered.
  bool over = false;
};

}  // namespace systole::controller
