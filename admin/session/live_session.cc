#include "admin/session/live_session.h"

#include <fmt/ranges.h>

#include <cstdio>
#include <cstdlib>
#include <optional>
#include <set>

#include "admin/language/input_text.h"
#include "admin/session/attribute_parts.h"
#include "admin/session/document_session.h"
#include "admin/session/host.h"
#include "admin/session/local_agents.h"
#include "admin/session/plain_answers.h"
#include "admin/session/recorded_change.h"
#include "cib/document/author.h"
#include "cib/document/path_cost.h"
#include "cib/document/portable.h"
#include "cib/ops/op_target.h"
#include "cib/schema/schema.h"
#include "ipc/client.h"
#include "ipc/systole.pb.h"
#include "report/format/output.h"
#include "report/status/cluster_view.h"
#include "report/status/stopping.h"

namespace systole::cli {
namespace {

using ipc::Request;
using ipc::Response;

ipc::CibRequest::Kind wire_kind(cib::Op::Kind kind) {
  switch (kind) {
    case cib::Op::Kind::kQuery:
      return ipc::CibRequest::QUERY;
    case cib::Op::Kind::kCreate:
      return ipc::CibRequest::CREATE;
    case cib::Op::Kind::kModify:
      return ipc::CibRequest::MODIFY;
    case cib::Op::Kind::kReplace:
      return ipc::CibRequest::REPLACE;
    case cib::Op::Kind::kDelete:
      return ipc::CibRequest::DELETE;
    case cib::Op::Kind::kDeleteAll:
      return ipc::CibRequest::DELETE_ALL;
    case cib::Op::Kind::kPatch:
      return ipc::CibRequest::PATCH;
    case cib::Op::Kind::kUpgrade:
      return ipc::CibRequest::UPGRADE;
    case cib::Op::Kind::kErase:
      return ipc::CibRequest::ERASE;
    case cib::Op::Kind::kBump:
      return ipc::CibRequest::BUMP;
  }
  return ipc::CibRequest::QUERY;
}

// The fencer's own deadline depends on levels, members and delays, and it always answers.
constexpr std::chrono::hours kFencingMost{24};

class LiveSession : public Session {
 public:
  LiveSession(Paths paths, std::string client, ipc::Identity who, FindAgent find_agent = nullptr)
      : paths_(std::move(paths)),
        client_name_(std::move(client)),
        who_(std::move(who)),
        find_agent_(find_agent) {}

  Place place() const override { return Place::kLive; }
  std::string name() const override { return "live"; }
  std::optional<Duration> set_timeout(std::optional<Duration> timeout) override {
    return std::exchange(chosen_timeout_, timeout);
  }

  Result<std::string> cib(cib::Op op, bool dry_run) override {
    if (op.kind == cib::Op::Kind::kQuery || dry_run || cib::is_for_status(op))
      return send(std::move(op), dry_run);
    const auto agent = find_agent_ == nullptr ? std::nullopt : find_agent_();
    // Neither an agent nor a program that acts for others is the person who has once run sudo.
    if (const char* sudo = std::getenv("SUDO_USER"); sudo != nullptr && !agent && who_.user.empty())
      op.client = cib::with_sudo_remark(op.client, sudo);
    auto [answer, recorded] =
        send_recorded(std::move(op), agent, [this](cib::Op each) { return send(std::move(each), false); });
    if (answer && !recorded)
      std::fprintf(stderr,
                   "%s: warning: The change was made, but the record of agents' state was not updated: %s\n",
                   client_name_.c_str(), recorded.error().message.c_str());
    return std::move(answer);
  }

  Result<std::string> send(cib::Op op, bool dry_run) {
    // What the daemon does not do on its main loop is done here.
    if (op.kind == cib::Op::Kind::kQuery && !op.xpath.empty() && !cib::is_cheap_path(op.xpath)) {
      auto whole = document();
      if (!whole) return fail(whole.error());
      auto applied = cib::apply(*whole, op);
      if (!applied) return fail(applied.error());
      return std::move(applied->answer);
    }
    if (auto good = check_text("XPath", op.xpath); !good) return fail(good.error());
    if (!op.xpath.empty() && !cib::is_cheap_path(op.xpath)) return change_by_patch(std::move(op), dry_run);
    auto decoded = decode_xml(std::move(op.xml));
    if (!decoded) return decoded;
    op.xml = std::move(*decoded);
    if (op.kind == cib::Op::Kind::kReplace && op.section.empty()) keep_feature_set(op.xml);
    const bool is_change = op.kind != cib::Op::Kind::kQuery && !dry_run;
    Request request;
    if (!op.client.empty()) request.set_client(client_name_ + ' ' + op.client);  // A remark for the journal.
    ipc::CibRequest& body = *request.mutable_cib();
    body.set_kind(wire_kind(op.kind));
    body.set_section(std::move(op.section));
    body.set_xpath(std::move(op.xpath));
    body.set_xml(std::move(op.xml));
    body.set_allow_create(op.allow_create);
    body.set_force(op.force);
    body.set_no_children(op.no_children);
    body.set_node_path(op.node_path);
    body.set_dry_run(dry_run);
    auto response =
        call(std::move(request), chosen_timeout_.value_or(is_change ? kChangeTimeout : kUsualTimeout));
    if (!response) return fail(response.error());
    if (response->acceptance() == Response::WITHOUT_QUORUM) warn_without_quorum();
    if (dry_run && !response->items().empty()) return fmt::format("{}", fmt::join(response->items(), "\n"));
    for (const std::string& kept : response->items())
      std::fprintf(stderr, "%s: warning: %s\n", client_name_.c_str(), printable(kept).c_str());
    cib::make_portable(*response->mutable_text());
    return std::move(*response->mutable_text());
  }

  Result<cib::Document> document() override {
    const auto xml = cib({}, false);
    if (!xml) return fail(xml.error());
    return cib::Document::parse(*xml);
  }

  Result<ClusterInfo> info(bool ring) override {
    Request request;
    request.mutable_status()->set_ring(ring);
    request.mutable_status()->set_memory(true);
    const auto response = call(std::move(request));
    if (!response) return fail(response.error());
    return plain_info(response->status());
  }

  Result<std::string> local_node() override {
    const auto now = info(false);
    if (!now) return fail(now.error());
    return now->local_node;
  }

  Result<void> wait_idle(Duration timeout) override {
    return control(ipc::ControlRequest::WAIT_IDLE, "", 0, timeout);
  }
  Result<void> shutdown(const std::string& node) override {
    Request request;
    request.mutable_control()->set_kind(ipc::ControlRequest::SHUTDOWN);
    request.mutable_control()->set_node(node);
    // The node gives up by itself: after shutdown-escalation, or once a stop that takes longer is over.
    const Duration wait = std::chrono::hours(24);
    return done(call(std::move(request), wait, {Seconds(10), [&] { tell_of_stop(node); }}));
  }
  Result<void> recheck() override { return control(ipc::ControlRequest::RECHECK, "", 0, Seconds(30)); }
  Result<void> reprobe(const std::string& node) override {
    return control(ipc::ControlRequest::REPROBE, node, 0, Seconds(60));
  }
  Result<void> set_expected_votes(unsigned votes) override {
    return control(ipc::ControlRequest::SET_EXPECTED_VOTES, "", votes, Seconds(30));
  }

  Result<void> cancel_wait_for_all() override {
    return control(ipc::ControlRequest::CANCEL_WAIT_FOR_ALL, "", 0, Seconds(30));
  }
  Result<std::vector<std::string>> reload_ring() override {
    Request request;
    request.mutable_control()->set_kind(ipc::ControlRequest::RELOAD);
    return items(call(std::move(request), Seconds(60)));
  }
  Result<FilesOnDisk> check_files() override {
    Request request;
    request.mutable_control()->set_kind(ipc::ControlRequest::CHECK_FILES);
    const auto response = call(std::move(request), Seconds(30));
    if (!response) return fail(response.error());
    const ipc::Files& files = response->files();
    return FilesOnDisk{files.conf_problem(), files.key_problem(), files.conf_differs(), files.key_differs()};
  }
  Result<void> rotate_key() override { return control(ipc::ControlRequest::ROTATE_KEY, "", 0, Seconds(60)); }

  Result<std::vector<JournalVersion>> history(unsigned most) override {
    Request request;
    request.mutable_history()->set_most(most);
    const auto response = call(std::move(request));
    if (!response) return fail(response.error());
    std::vector<JournalVersion> versions;
    for (const auto& v : response->journal()) {
      versions.push_back(
          {v.version(), v.author(), v.note(), v.patch(), v.when(), v.entry(), v.when_ms(), v.lost()});
    }
    return versions;
  }

  Result<std::vector<DroppedChange>> dropped_changes(const std::vector<std::string>& close) override {
    Request request;
    request.mutable_dropped()->mutable_close()->Add(close.begin(), close.end());
    const auto response = call(std::move(request));
    if (!response) return fail(response.error());
    std::vector<DroppedChange> changes;
    for (const auto& c : response->dropped())
      changes.push_back({c.id(), c.version(), c.author(), c.summary(), c.before(), c.after(), c.when()});
    return changes;
  }

  // Read from the document: what is there is what every node agrees on.
  Result<std::vector<AttributeValue>> attributes(const std::string& name, const std::string& given) override {
    std::string node = given;
    if (node.empty()) {
      auto local = local_node();
      if (!local) return fail(local.error());
      node = std::move(*local);
    }
    // First, so that a value that is written meanwhile is not missed.
    Request request;
    request.mutable_attribute()->set_kind(ipc::AttributeRequest::WAITING);
    const ipc::Response waiting = call(std::move(request)).value_or(ipc::Response());
    const auto status = read_parts(*this, {.node = node});
    if (!status) return fail(status.error());
    // It is an error if ACLs hide the whole section.
    if (status->section("status").first_child().empty())
      if (const auto seen = send({.section = "status", .no_children = true}, false); !seen)
        return fail(seen.error());
    std::vector<AttributeValue> values = transient_attributes(*status, name, node);
    for (const ipc::AttributeRequest& change : waiting.waiting()) {
      const bool wanted = (name.empty() || change.name() == name) && (node == "*" || change.node() == node);
      if (!wanted || change.permanent()) continue;
      const auto old = std::ranges::find_if(values, [&](const AttributeValue& a) {
        return a.node == change.node() && a.name == change.name();
      });
      const auto place = old == values.end() ? old : values.erase(old);
      if (change.kind() == ipc::AttributeRequest::SET)
        values.insert(place, {change.node(), change.name(), change.value(), change.is_private()});
    }
    return values;
  }

  Result<void> set_dampening(const std::string& name, Milliseconds delay) override {
    Request request;
    ipc::AttributeRequest& body = *request.mutable_attribute();
    body.set_kind(ipc::AttributeRequest::SET_DAMPENING);
    body.set_name(name);
    body.set_dampen_ms(static_cast<std::uint32_t>(delay.count()));
    return done(call(std::move(request)));
  }

  Result<void> set_attribute(const std::string& node, const std::string& name, const std::string& value,
                             Milliseconds dampen, bool is_private) override {
    for (const std::string& text : {node, name, value})
      if (auto good = check_text("attribute", text); !good) return good;
    Request request;
    ipc::AttributeRequest& body = *request.mutable_attribute();
    body.set_kind(ipc::AttributeRequest::SET);
    body.set_node(node);
    body.set_name(name);
    body.set_value(increment_of(value).value_or(value));
    body.set_dampen_ms(static_cast<std::uint32_t>(dampen.count()));
    body.set_is_private(is_private);
    return done(call(std::move(request)));
  }

  Result<void> delete_attribute(const std::string& node, const std::string& name) override {
    return delete_attribute_later(node, name, Milliseconds(0));
  }

  Result<void> delete_attribute_later(const std::string& node, const std::string& name,
                                      Milliseconds delay) override {
    Request request;
    ipc::AttributeRequest& body = *request.mutable_attribute();
    body.set_kind(ipc::AttributeRequest::DELETE);
    body.set_dampen_ms(static_cast<std::uint32_t>(delay.count()));
    body.set_node(node);
    body.set_name(name);
    return done(call(std::move(request)));
  }

  Result<void> cleanup(const Cleanup& what) override {
    Request request;
    ipc::CleanupRequest& body = *request.mutable_cleanup();
    body.set_resource(what.resource);
    body.set_node(what.node);
    body.set_refresh(what.refresh);
    body.set_operation(what.operation);
    body.set_interval(what.interval);
    return done(call(std::move(request), Seconds(60)));
  }

  Result<std::vector<FenceEvent>> fence(const std::string& target, const std::string& action,
                                        Milliseconds timeout) override {
    Request request;
    ipc::FenceRequest& body = *request.mutable_fence();
    body.set_kind(ipc::FenceRequest::FENCE);
    body.set_target(target);
    body.set_action(action);
    body.set_timeout_ms(static_cast<std::uint32_t>(timeout.count()));
    body.set_by_person(!run_by_agent());
    const auto response = call(std::move(request), kFencingMost);
    if (!response) return fail(response.error());
    return plain_events(*response);
  }

  Result<Response> ask_daemon(const Request& request, Duration timeout) override {
    return call(request, timeout);
  }

  Result<void> confirm_off(const std::string& target) override {
    Request request;
    request.mutable_fence()->set_kind(ipc::FenceRequest::CONFIRM);
    request.mutable_fence()->set_target(target);
    return done(call(std::move(request)));
  }

  Result<std::vector<FenceEvent>> fence_history() override {
    Request request;
    request.mutable_fence()->set_kind(ipc::FenceRequest::HISTORY);
    request.mutable_fence()->set_with_open(true);
    const auto response = call(std::move(request));
    if (!response) return fail(response.error());
    return plain_events(*response);
  }

  Result<std::vector<std::string>> fence_devices(const std::string& target) override {
    Request request;
    request.mutable_fence()->set_target(target);
    request.mutable_fence()->set_kind(ipc::FenceRequest::DEVICES);
    return items(call(std::move(request)));
  }

  Result<std::vector<std::string>> agent_classes() override {
    auto list = agents(ipc::AgentRequest::CLASSES, "", "", "");
    return list || !down(list.error()) ? list : local_classes(paths_);
  }
  Result<std::vector<std::string>> agent_providers(const std::string& agent_class) override {
    auto list = agents(ipc::AgentRequest::PROVIDERS, agent_class, "", "");
    return list || !down(list.error()) ? list : local_providers(paths_, agent_class);
  }
  Result<std::vector<std::string>> agent_types(const std::string& agent_class,
                                               const std::string& provider) override {
    if (agent_class == "ocf" && provider.empty()) return types_of_all_providers();
    auto list = agents(ipc::AgentRequest::TYPES, agent_class, provider, "");
    return list || !down(list.error()) ? list : local_types(paths_, agent_class, provider);
  }
  Result<std::string> agent_metadata(const std::string& agent_class, const std::string& provider,
                                     const std::string& type) override {
    auto response = call(agent_request(ipc::AgentRequest::METADATA, agent_class, provider, type));
    if (response) return std::move(*response->mutable_text());
    if (!down(response.error())) return fail(response.error());
    return local_metadata(paths_, agent_class, provider, type);
  }

  Result<bool> wait_change(Duration wait) override {
    if (!events_) {
      auto connected = ipc::Client::connect(paths_.socket(), client_name_);
      if (!connected) return fail(connected.error());
      events_.emplace(std::move(*connected));
      Request request;
      request.set_user(who_.user);
      request.mutable_groups()->Assign(who_.groups.begin(), who_.groups.end());
      request.mutable_subscribe()->set_cib(true);
      request.mutable_subscribe()->set_view(true);
      request.mutable_subscribe()->set_fencing(true);
      if (auto subscribed = events_->call(std::move(request)); !subscribed) {
        events_.reset();
        return fail(subscribed.error());
      }
      return true;
    }
    const auto event = events_->next_event(wait);
    last_patch_ = event ? event->text() : "";
    if (event) return true;
    if (event.error().code == Errc::kTimeout) return false;
    events_.reset();
    return fail(event.error());
  }

  std::string last_patch() const override { return last_patch_; }

 private:
  // The daemon evaluates no expensive XPath, so it is sent the effect that the change has on a copy. That
  // holds only for the version of the copy.
  Result<std::string> change_by_patch(cib::Op op, bool dry_run) {
    auto decoded = decode_xml(std::move(op.xml));
    if (!decoded) return decoded;
    op.xml = std::move(*decoded);
    constexpr int kAttempts = 20;
    for (int attempt = 1;; ++attempt) {
      const auto before = document();
      if (!before) return fail(before.error());
      cib::Document after = before->clone();
      if (const auto applied = cib::apply(after, op); !applied) return fail(applied.error());
      for (const char* daemons : {"cib-last-written", "update-origin", "update-client", "update-user"}) {
        if (const pugi::xml_attribute old = before->root().attribute(daemons))
          after.root().attribute(daemons).set_value(old.value());
        else
          after.root().remove_attribute(daemons);
      }
      cib::Op patch;
      patch.kind = cib::Op::Kind::kPatch;
      patch.client = op.client;
      patch.xml = cib::diff(*before, after, true);
      if (patch.xml.empty()) return std::string();
      auto done = send(std::move(patch), dry_run);
      const bool overtaken =
          !done && (done.error().code == Errc::kOld || done.error().code == Errc::kConflict);
      if (!overtaken || attempt == kAttempts) return done;
    }
  }

  static bool down(const Error& error) {
    return error.code == Errc::kUnavailable || error.code == Errc::kDenied;
  }

  // Undoes make_portable() in a CIB that comes back. The DC would otherwise do so, in one more version.
  void keep_feature_set(std::string& xml) {
    const auto given = cib::parse_xml(xml);
    pugi::xml_attribute features =
        given ? given->child("cib").attribute("crm_feature_set") : pugi::xml_attribute();
    if (std::string_view(features.value()) != cib::kFeatureSet) return;
    Request request;
    request.mutable_cib()->set_kind(ipc::CibRequest::QUERY);
    request.mutable_cib()->set_no_children(true);
    const auto root = call(std::move(request)).and_then([](const Response& answer) {
      return cib::parse_xml(answer.text());
    });
    if (!root) return;
    features = root->child("cib").attribute("crm_feature_set").as_string(cib::kFeatureSet);
    xml = cib::to_xml(given->document_element());
  }

  Result<std::vector<std::string>> types_of_all_providers() {
    auto providers = agent_providers("ocf");
    if (!providers) return providers;
    std::set<std::string> all;
    for (const std::string& provider : *providers) {
      auto types = agent_types("ocf", provider);
      if (!types) return types;
      all.insert(types->begin(), types->end());
    }
    return std::vector<std::string>(all.begin(), all.end());
  }

  // Once for a command that makes several changes, and again for the next command in a shell.
  void warn_without_quorum() {
    constexpr Seconds kPause{2};
    const Time now = std::chrono::steady_clock::now();
    const auto last = std::exchange(last_without_quorum_, now);
    if (last && now - *last < kPause) return;
    std::fprintf(
        stderr,
        "%s: warning: This partition has no quorum. The change was accepted, but may be superseded when "
        "the cluster merges; check `crm cluster health` then\n",
        client_name_.c_str());
  }

  // By a connection of its own: the other one waits for the node's end.
  void tell_of_stop(std::string node) const {
    LiveSession other(paths_, client_name_, who_);
    const auto document = other.document();
    if (!document && down(document.error())) return;  // It ends just now.
    if (node.empty()) node = other.local_node().value_or("this node");
    const std::string why = document ? still_stopping(view_cluster(*document, host_now()), node)
                                     : fmt::format("{} is stopping: {}", node, document.error().message);
    std::fprintf(stderr, "%s: %s\n", client_name_.c_str(), why.c_str());
  }

  Result<Response> call(Request request) {
    return call(std::move(request), chosen_timeout_.value_or(kUsualTimeout));
  }

  Result<Response> call(Request request, Duration timeout, const ipc::Patience& patience = {}) {
    // The daemon keeps a fence agent's attribute through the fencing, and names the agent whose call it
    // refuses.
    const bool names_agent =
        request.has_cleanup() || request.has_control() ||
        (request.has_attribute() && request.attribute().kind() != ipc::AttributeRequest::WAITING);
    if (const auto agent = names_agent && find_agent_ != nullptr ? find_agent_() : std::nullopt)
      request.set_client(cib::with_agent_remark(client_name_, *agent));
    if (!client_) {
      auto connected = ipc::Client::connect(paths_.socket(), client_name_);
      if (!connected) return fail(connected.error());
      client_.emplace(std::move(*connected));
    }
    request.set_user(who_.user);
    request.mutable_groups()->Assign(who_.groups.begin(), who_.groups.end());
    request.set_timeout_ms(
        static_cast<std::uint32_t>(std::clamp<std::int64_t>(to_ms(timeout), 1, 86'400'000)));
    auto response = client_->call(std::move(request), patience);
    if (!response && down(response.error())) client_.reset();
    return response;
  }

  static Result<void> done(const Result<Response>& response) {
    if (!response) return fail(response.error());
    return {};
  }

  static Result<std::vector<std::string>> items(const Result<Response>& response) {
    if (!response) return fail(response.error());
    return std::vector<std::string>(response->items().begin(), response->items().end());
  }

  Result<void> control(ipc::ControlRequest::Kind kind, const std::string& node, unsigned value,
                       Duration timeout) {
    Request request;
    request.mutable_control()->set_kind(kind);
    request.mutable_control()->set_node(node);
    request.mutable_control()->set_value(value);
    return done(call(std::move(request), timeout));
  }

  static Request agent_request(ipc::AgentRequest::Kind kind, const std::string& agent_class,
                               const std::string& provider, const std::string& type) {
    Request request;
    ipc::AgentRequest& body = *request.mutable_agent();
    body.set_kind(kind);
    body.set_agent_class(agent_class);
    body.set_provider(provider);
    body.set_type(type);
    return request;
  }

  Result<std::vector<std::string>> agents(ipc::AgentRequest::Kind kind, const std::string& agent_class,
                                          const std::string& provider, const std::string& type) {
    return items(call(agent_request(kind, agent_class, provider, type)));
  }

  Paths paths_;
  std::string client_name_;
  ipc::Identity who_;
  FindAgent find_agent_;
  static constexpr Seconds kUsualTimeout{30};
  static constexpr Seconds kChangeTimeout{120};  // A change can wait for a hanging disk for over a minute.
  std::optional<Duration> chosen_timeout_;
  std::string last_patch_;
  std::optional<Time> last_without_quorum_;
  std::optional<ipc::Client> client_, events_;
};

}  // namespace

std::unique_ptr<Session> live_session(const Paths& paths, const std::string& client, const ipc::Identity& who,
                                      FindAgent find_agent) {
  return std::make_unique<LiveSession>(paths, client, who, find_agent);
}

}  // namespace systole::cli
