#include "controller/access/remote_rights.h"

#include "cib/document/configuration_index.h"
#include "cib/document/path_cost.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "controller/records/attributes.h"
#include "controller/records/configured.h"
#include "controller/records/properties.h"
#include "ipc/systole.pb.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr std::size_t kMostRemoteAttributes = 1000, kLongestRemoteName = 256, kLongestRemoteValue = 4096;
constexpr std::uint32_t kLongestRemoteDelayMs = 60'000;  // The delay of an attribute holds for all nodes.

Result<void> confine_on_host(const cib::Document& document, const std::string& replica,
                             std::string_view name) {
  const pugi::xml_node bundle =
      document.section("resources")
          .find_child_by_attribute(
              "bundle", "id",
              replica.substr(0, replica.rfind('-', replica.find_last_of("0123456789"))).c_str());
  const pugi::xml_node primitive = bundle.child("primitive");
  cib::ConfigurationIndex index(document.section("configuration"));
  std::string_view target;
  for (const pugi::xml_node owner :
       {primitive, bundle, document.section("configuration").child("rsc_defaults")}) {
    for (const auto& pair : index.pairs(owner, "meta_attributes"))
      if (target.empty() && pair.name == "container-attribute-target") target = pair.value;
  }
  if (!primitive || target != "host")
    return fail(Errc::kDenied,
                "may change the attributes of its host only with container-attribute-target=host");
  constexpr std::string_view kNames[] = {
      "standby", "maintenance", "terminate", "shutdown", "resource-discovery-enabled", "site-name"};
  constexpr std::string_view kPrefixes[] = {"#", "fail-count-", "last-failure-", "master-"};
  const bool own_score =
      without_instance(name) == fmt::format("master-{}", primitive.attribute("id").value());
  if (!own_score &&
      (std::ranges::count(kNames, name) > 0 ||
       std::ranges::any_of(kPrefixes, [&](std::string_view prefix) { return name.starts_with(prefix); })))
    return fail(Errc::kDenied, "may not change the cluster's own attributes of its host");
  return {};
}

// A transient value overrides the permanent one, also one that is set later. So a node that ends its own
// standby or maintenance only loses the transient value.
Result<void> confine_switch(const cib::Document& document, ipc::AttributeRequest& body) {
  if (body.kind() != ipc::AttributeRequest::SET ||
      (body.name() != "standby" && body.name() != "maintenance") || body.value().empty() ||
      cib::is_true(body.value()))
    return {};
  if (cib::is_true(cib::rules::Resolver::without_rules(document.root())
                       .permanent_attributes(body.node())
                       .get(body.name())))
    return fail(Errc::kDenied, "may not end the {} that the configuration sets", body.name());
  body.set_kind(ipc::AttributeRequest::DELETE);
  body.clear_value();
  return {};
}

Result<void> confine_attribute(const cib::Document& document, const RemoteAddress& from,
                               ipc::AttributeRequest& body) {
  using Body = ipc::AttributeRequest;
  const std::string& node = from.node;
  if (body.node().empty()) body.set_node(node);
  if (body.name().starts_with("#digests")) return fail(Errc::kDenied, "may not read or change digests");
  if (body.kind() == Body::QUERY || body.kind() == Body::WAITING) return {};
  if (body.kind() != Body::SET && body.kind() != Body::DELETE)
    return fail(Errc::kDenied, "may only set and delete attributes");
  if (body.node() == from.replica_host) {
    if (auto allowed = confine_on_host(document, node, body.name()); !allowed) return allowed;
  } else if (body.node() != node) {
    return fail(Errc::kDenied, "may not change the attributes of another node");
  }
  if (body.permanent()) return fail(Errc::kDenied, "may not change the configuration: use --lifetime=reboot");
  if (auto allowed = confine_switch(document, body); !allowed) return allowed;
  if (body.name().starts_with('#') && !body.name().starts_with("#health"))
    return fail(Errc::kDenied, "may not change the cluster's own attributes");
  if (body.dampen_ms() > kLongestRemoteDelayMs)
    return fail(Errc::kDenied, "may not dampen an attribute for more than {} s",
                kLongestRemoteDelayMs / 1000);
  if (lrmd::printable(body.name(), kLongestRemoteName) != body.name() ||
      lrmd::printable(body.value(), kLongestRemoteValue) != body.value())
    return fail(Errc::kDenied, "may set only names of up to {} and values of up to {} bytes of text",
                kLongestRemoteName, kLongestRemoteValue);
  const pugi::xml_node present =
      node_state(document, std::string_view(body.node())).child("transient_attributes");
  // Only an attribute that is there may wait, so that their number is bounded too.
  if (!find_pair(present, body.name())) body.set_dampen_ms(0);
  if (body.kind() == Body::SET && !find_pair(present, body.name()) &&
      present.select_nodes("*/nvpair").size() >= kMostRemoteAttributes)
    return fail(Errc::kDenied, "may not have more than {} attributes", kMostRemoteAttributes);
  return {};
}

Result<void> confine_request(const cib::Document& document, const RemoteAddress& from,
                             ipc::Request& request) {
  if (!request.user().empty()) return fail(Errc::kDenied, "may not act as a user");
  if (request.has_status()) return {};
  if (request.has_attribute()) return confine_attribute(document, from, *request.mutable_attribute());
  if (!request.has_cib())
    return fail(Errc::kDenied, "may not make this request: run the command on a member");
  if (request.cib().kind() != ipc::CibRequest::QUERY)
    return fail(Errc::kDenied,
                "may change only its own transient attributes: use --lifetime=reboot, or run the command on "
                "a member");
  if (!request.cib().xpath().empty() && !cib::is_cheap_path(request.cib().xpath()))
    return fail(Errc::kDenied, "may not have a member evaluate this XPath");
  return {};
}

}  // namespace

Result<void> confine_to_remote(const cib::Document& document, const RemoteAddress& from,
                               ipc::Request& request) {
  const auto allowed = confine_request(document, from, request);
  if (allowed) return {};
  return fail(Errc::kDenied, "Permission denied: the remote node {} {}", from.node, allowed.error().message);
}

cib::Document remote_view(const cib::Document& document) {
  cib::Document view = document.clone();
  pugi::xml_node configuration = view.section("configuration");
  for (const char* secret :
       {"alerts", "../status/node_state/transient_attributes/*/nvpair[starts-with(@name, '#digests')]",
        "resources//instance_attributes", "resources/bundle/*[@image]/@options",
        "resources/bundle/*[@image]/@run-command"}) {
    for (const pugi::xpath_node& found : configuration.select_nodes(secret)) {
      if (found.attribute())
        found.parent().remove_attribute(found.attribute());
      else
        found.parent().remove_child(found.node());
    }
  }
  // A digest would confirm a guess.
  for (const pugi::xpath_node& found : view.section("status").select_nodes(".//lrm_rsc_op"))
    for (const char* digest : {"op-digest", "op-restart-digest", "op-started-digest"})
      found.node().remove_attribute(digest);
  return view;
}

}  // namespace systole::controller
