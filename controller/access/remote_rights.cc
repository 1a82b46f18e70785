#include "controller/access/remote_rights.h"

#include "base/secrets.h"
#include "cib/document/path_cost.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "ipc/systole.pb.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

constexpr std::size_t kLongestRemoteName = 256, kLongestRemoteValue = 4096;

// Tells hidden names from others. It reads the resources only if a name looks secret.
class HiddenNames {
 public:
  explicit HiddenNames(const cib::Document& document) : document_(document) {}
  bool has(std::string_view name) {
    if (name.starts_with("#digests")) return true;
    if (!is_secret_name(name)) return false;
    if (!owners_) owners_.emplace(document_);
    return owners_->is_secret(name);
  }

 private:
  const cib::Document& document_;
  std::optional<pengine::NameOwners> owners_;
};

// A transient value overrides the permanent one, also one that is set later. So a node that ends its own
// standby or maintenance only loses the transient value.
Result<void> confine_switch(const cib::Document& document, RemoteWrite& write) {
  const std::string& name = write.what.name;
  if (!write.value || write.what.in_configuration() || (name != "standby" && name != "maintenance") ||
      cib::is_true(*write.value))
    return {};
  if (cib::is_true(cib::rules::Resolver::without_rules(document.root())
                       .permanent_attributes(write.what.node)
                       .get(name)))
    return fail(Errc::kDenied, "may not end the {} that the configuration sets", name);
  write.value.reset();
  return {};
}

Result<void> check_attribute_request(const cib::Document& document, const ipc::AttributeRequest& body) {
  if (!ipc::AttributeRequest::Kind_IsValid(body.kind()))
    return fail(Errc::kDenied, "may only read, set and delete attributes");
  if (body.name().empty() && body.kind() != ipc::AttributeRequest::WAITING)
    return fail(Errc::kInvalidArgument, "a node attribute needs a name");
  if (body.kind() == ipc::AttributeRequest::SET && body.value().empty())
    return fail(Errc::kInvalidArgument, "no value given for the attribute {}: delete it instead",
                body.name());
  if (body.name().size() > kLongestRemoteName)
    return fail(Errc::kDenied, "may use only names of up to {} bytes", kLongestRemoteName);
  if (body.kind() == ipc::AttributeRequest::QUERY && is_hidden_from_remotes(document, body.name()))
    return fail(Errc::kDenied, "may not read a value whose name marks it as secret");
  return {};
}

}  // namespace

Result<void> check_remote_request(const cib::Document& document, const ipc::Request& request) {
  if (!request.user().empty()) return fail(Errc::kDenied, "may not act as a user");
  if (request.has_status()) return {};
  if (request.has_attribute()) return check_attribute_request(document, request.attribute());
  if (!request.has_cib())
    return fail(Errc::kDenied, "may not make this request: run the command on a member");
  if (!request.cib().xpath().empty() && !cib::is_cheap_path(request.cib().xpath()))
    return fail(Errc::kDenied, "may not have a member evaluate this XPath");
  return {};
}

bool is_optional_request(const ipc::Request& request) {
  return request.has_subscribe() || request.has_agent() ||
         (request.has_fence() && request.fence().kind() == ipc::FenceRequest::HISTORY);
}

std::string purpose_of(const ipc::Request& request) {
  if (request.has_attribute()) return "to use the attribute " + request.attribute().name();
  if (request.has_cib())
    return request.cib().kind() == ipc::CibRequest::QUERY ? "to read the CIB" : "to change the CIB";
  if (request.has_fence())
    return request.fence().kind() == ipc::FenceRequest::FENCE ? "to fence " + request.fence().target()
                                                              : "to use the fencer";
  return request.has_cleanup() ? "to clean up" : "to administer the cluster";
}

Result<void> confine_write(const cib::Document& document, const pengine::WriteRights& rights,
                           const RemoteAddress& from, RemoteWrite& write) {
  const auto is_text = [](const std::string& text, std::size_t most) {
    return lrmd::printable(text, most) == text;
  };
  if (!is_text(write.what.name, kLongestRemoteName) || !is_text(write.set, kLongestRemoteName) ||
      !is_text(write.value.value_or(""), kLongestRemoteValue))
    return fail(Errc::kDenied, "may set only names of up to {} and values of up to {} bytes of text",
                kLongestRemoteName, kLongestRemoteValue);
  // Later values would stay private too, and the scheduler would not see an administrator's standby.
  if (pengine::is_cluster_attribute(write.what.name)) write.is_private = false;
  return rights.check(document, {from.node, from.replica_host}, write.what, !write.value).and_then([&] {
    return confine_switch(document, write);
  });
}

bool is_hidden_from_remotes(const cib::Document& document, std::string_view name) {
  return HiddenNames(document).has(name);
}

cib::Document remote_view(const cib::Document& part, const cib::Document& whole) {
  cib::Document view = part.clone();
  pugi::xml_node configuration = view.section("configuration");
  for (const char* secret :
       {"alerts", "resources//instance_attributes", "resources/bundle/*[@image]/@options",
        "resources/bundle/*[@image]/@run-command"}) {
    for (const pugi::xpath_node& found : configuration.select_nodes(secret)) {
      if (found.attribute())
        found.parent().remove_attribute(found.attribute());
      else
        found.parent().remove_child(found.node());
    }
  }
  HiddenNames hidden(whole);
  for (const pugi::xpath_node& found :
       view.root().select_nodes("configuration//nvpair | status/node_state/transient_attributes/*/nvpair"))
    if (hidden.has(found.node().attribute("name").value())) found.parent().remove_child(found.node());
  // A digest would confirm a guess.
  for (const pugi::xpath_node& found : view.section("status").select_nodes(".//lrm_rsc_op"))
    for (const char* digest : {"op-digest", "op-restart-digest", "op-started-digest"})
      found.node().remove_attribute(digest);
  return view;
}

}  // namespace systole::controller
