#include "agents/vrrp/cluster_link.h"

#include <thread>

#include "base/paths.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/rules/resolver.h"
#include "ipc/systole.pb.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/vrrp/placed.h"

namespace systole::agents::vrrp {
namespace {

constexpr Seconds kCallLimit{3};
constexpr Milliseconds kShortestRest{10}, kLongestRest{500};
constexpr std::chrono::microseconds kRestPerKilobyte{300};

Attributes attributes_of(const cib::Document& document, const std::string& node) {
  Attributes attributes;
  for (const pugi::xml_node set : cib::node_state(document, node).child("transient_attributes").children())
    for (const pugi::xml_node pair : set.children("nvpair"))
      attributes.emplace(pair.attribute("name").value(), pair.attribute("value").value());
  return attributes;
}

bool has_joined(const cib::Document& document, const ipc::Status::Member& node) {
  const pugi::xml_node state = cib::node_state(document, node.name());
  return state.attribute("incarnation").as_ullong() == node.incarnation() &&
         std::string_view(state.attribute("join").value()) == "member";
}

bool is_in_maintenance(const cib::Document& document, const std::string& node) {
  cib::rules::Resolver resolver(document.root(), local_time(std::chrono::system_clock::now()));
  return resolver.properties().flag("maintenance-mode") ||
         cib::is_true(resolver.permanent_attributes(node).get("maintenance"));
}

}  // namespace

struct ClusterLink::Reading {
  ipc::Status status;
  std::shared_ptr<const cib::Document> whole;

  ClusterView view() const {
    const cib::Document& document = *whole;
    ClusterView view;
    view.node = status.local_node();
    view.document = whole;
    view.in_maintenance = is_in_maintenance(document, status.local_node());
    for (const ipc::Status::Member& node : status.nodes()) {
      if (node.name() == status.local_node()) {
        view.own = attributes_of(document, node.name());
        view.has_joined = has_joined(document, node);
      } else if (node.member()) {
        view.others[node.name()] = attributes_of(document, node.name());
      }
    }
    return view;
  }
};

Result<ipc::Response> ClusterLink::call(ipc::Request request) {
  if (!client_) {
    auto connected = ipc::Client::connect(paths_from_environment().socket(), "vrrp-notify");
    if (!connected) return fail(connected.error());
    client_ = std::move(*connected);
  }
  request.set_timeout_ms(static_cast<std::uint32_t>(to_ms(kCallLimit)));
  auto answer = client_->call(std::move(request));
  if (!answer) client_.reset();
  return answer;
}

Result<ClusterLink::Reading> ClusterLink::read() {
  ipc::Request status, query;
  status.mutable_status();
  query.mutable_cib()->set_kind(ipc::CibRequest::QUERY);
  const auto answer = call(status);
  if (!answer) return fail(answer.error());
  if (!answer->status().synced()) return fail(Errc::kUnavailable, "the members do not agree on the CIB yet");
  const auto whole = call(query);
  if (!whole) return fail(whole.error());
  auto document = cib::Document::parse(whole->text());
  if (!document) return fail(document.error());
  rest_ = std::clamp<Duration>(kRestPerKilobyte * (whole->text().size() >> 10), kShortestRest, kLongestRest);
  return Reading{answer->status(), std::make_shared<const cib::Document>(std::move(*document))};
}

Result<ClusterView> ClusterLink::next_view() {
  if (std::exchange(subscribed_, false) && client_) {
    std::this_thread::sleep_for(rest_);
    auto event = client_->next_event(std::chrono::hours(1));
    while (event) event = client_->next_event(Milliseconds(1));
    if (event.error().code != Errc::kTimeout) return fail(event.error());
  } else {
    client_.reset();
    ipc::Request subscription;
    subscription.mutable_subscribe()->set_cib(true);
    subscription.mutable_subscribe()->set_view(true);
    if (const auto answer = call(subscription); !answer) return fail(answer.error());
  }
  const auto reading = read();
  if (!reading) return fail(reading.error());
  subscribed_ = true;
  return reading->view();
}

ClusterLink::Glance ClusterLink::glance() {
  const auto reading = read();
  if (!reading) return {};
  const auto nodes =
      pengine::cluster_status(*reading->whole, local_time(std::chrono::system_clock::now())).nodes;
  const auto own = std::ranges::find(nodes, reading->status.local_node(), &pengine::NodeStatus::name);
  return {reading->view(), own != nodes.end() && (own->standby || own->shutdown)};
}

bool ClusterLink::is_placed_here(const std::string& attribute) {
  const auto reading = read();
  if (!reading) return false;
  const pengine::PlacedVrrpAgents placed(*reading->whole, local_time(std::chrono::system_clock::now()));
  return placed.nodes_of(attribute).contains(reading->status.local_node());
}

Result<void> ClusterLink::set(const std::string& name, const std::string& value, bool is_private) {
  ipc::Request request;
  ipc::AttributeRequest& attribute = *request.mutable_attribute();
  attribute.set_kind(value.empty() ? ipc::AttributeRequest::DELETE : ipc::AttributeRequest::SET);
  attribute.set_name(name);
  attribute.set_value(value);
  attribute.set_is_private(is_private);
  const auto answer = call(request);
  return answer || answer.error().code == Errc::kNotFound ? Result<void>() : fail(answer.error());
}

}  // namespace systole::agents::vrrp
