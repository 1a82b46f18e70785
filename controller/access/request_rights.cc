#include "controller/access/request_rights.h"

#include <algorithm>
#include <functional>
#include <set>

#include "cib/acl/operations.h"
#include "cib/acl/rights.h"
#include "cib/reading/resources.h"
#include "controller/access/restart_rights.h"
#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "ipc/systole.pb.h"

namespace systole::controller {
namespace {

pugi::xml_node configured_resource(const cib::Document& document, const std::string& id) {
  return document.section("resources").find_node([&](pugi::xml_node element) {
    return !id.empty() && id == element.attribute("id").value();
  });
}

void add_readable(const cib::acl::Rights& rights, pugi::xml_node container, std::set<std::string>& ids) {
  for (const pugi::xml_node element : container.children()) {
    if (!cib::is_resource(element)) continue;
    if (rights.of(element).read) ids.insert(element.attribute("id").value());
    add_readable(rights, element, ids);
  }
}

std::set<std::string> readable_resources(const cib::acl::Rights& rights, const cib::Document& document) {
  std::set<std::string> ids;
  add_readable(rights, document.section("resources"), ids);
  return ids;
}

// The resource, the parameters that it inherits, and the templates, sets and values to which those refer.
std::vector<pugi::xml_node> definition_of(const cib::Document& document, pugi::xml_node resource) {
  std::vector<pugi::xml_node> parts{resource};
  for (pugi::xml_node outer = resource.parent(); cib::is_resource(outer); outer = outer.parent())
    for (const pugi::xml_node set : outer.children("instance_attributes")) parts.push_back(set);
  for (std::size_t i = 0; i < parts.size(); ++i)
    for (const pugi::xpath_node& reference : parts[i].select_nodes(".//@template | .//@id-ref")) {
      const std::string_view id = reference.attribute().value();
      const pugi::xml_node part =
          document.root().child("configuration").find_node([&](pugi::xml_node element) {
            return id == element.attribute("id").value();
          });
      if (!std::ranges::contains(parts, part)) parts.push_back(part);
    }
  return parts;
}

class RequestRules {
 public:
  explicit RequestRules(const AccessContext& context)
      : context_(context), document_(context.document), rights_(context.permissions, context.document) {}

  Result<void> check(const ipc::Request& request) const {
    if (!rights_.may_read_something())
      return fail(Errc::kDenied, "may not use the cluster: no ACL role grants this user any access");
    switch (request.body_case()) {
      case ipc::Request::kCib:
      case ipc::Request::kStatus:
      case ipc::Request::kSubscribe:
        return {};
      case ipc::Request::kAgent:
        return request.agent().kind() <= ipc::AgentRequest::METADATA ? Result<void>() : unclassified();
      case ipc::Request::kAttribute:
        return attribute(request.attribute());
      case ipc::Request::kFence:
        return fence(request.fence());
      case ipc::Request::kControl:
        return control(request.control());
      case ipc::Request::kCleanup:
        return cleanup(request.cleanup().resource(), request.cleanup().node());
      case ipc::Request::kHistory:
        if (request.history().entry() != 0) return reads_past("see past changes");
        return need(rights_.of(document_.root()).read, "list past changes", "read access to /cib");
      case ipc::Request::kDropped:
        if (request.dropped().close().empty()) return reads_past("see dropped changes");
        return administers("dismiss dropped changes").and_then([this] { return reads_past("see them"); });
      case ipc::Request::kInput:
        return reads_past("read saved scheduler inputs");
      case ipc::Request::kAvailability:
        return availability(request.availability());
      case ipc::Request::kDirector:
        return directors(request.director());
      case ipc::Request::kHostHealth:
      case ipc::Request::kHostReports:
        return reads_past("see the health of other hosts");
      case ipc::Request::kExamine:
        return reads_past("examine the standbys");
      case ipc::Request::kHealthCheck:
        return tries_check(request.health_check().resource());
      case ipc::Request::kResourceReload:
        return need(may_stop(document_, context_.permissions, request.resource_reload().resource()),
                    "reload " + request.resource_reload().resource(),
                    "write access to its meta attribute target-role");
      case ipc::Request::kResourceLog:
        return reads_log(request.resource_log().resource());
      default:
        return unclassified();
    }
  }

 private:
  static Result<void> unclassified() {
    return fail(Errc::kDenied, "may not make this request: only root and hacluster may");
  }

  static Result<void> need(bool allowed, std::string_view action, std::string_view requirement) {
    if (allowed) return {};
    return fail(Errc::kDenied, "may not {}: that needs {}", action, requirement);
  }

  // A denial that selects nothing today may select something in an old version.
  Result<void> reads_past(std::string_view action) const {
    return need(rights_.may_always_read(document_.root()), action,
                "read access to /cib and no deny permission");
  }

  Result<void> availability(const ipc::AvailabilityRequest& body) const {
    if (rights_.may_always_read(document_.root())) return {};
    const std::set<std::string> readable = readable_resources(rights_, document_);
    for (const std::string& id : body.resources())
      if (!readable.contains(id)) return need(false, "see the availability of " + id, "read access to it");
    return need(rights_.of(document_.section("status")).read, "see the availability record",
                "read access to the status section");
  }

  Result<void> directors(const ipc::DirectorRequest& body) const {
    for (const std::string& id : body.resources()) {
      const pugi::xml_node resource = configured_resource(document_, id);
      if (!resource || !rights_.of(resource).read)
        return need(false, "see the director of " + id, "read access to it");
    }
    return need(rights_.of(document_.section("status")).read, "see the directors",
                "read access to the status section");
  }

  Result<void> tries_check(const std::string& id) const {
    const pugi::xml_node resource = configured_resource(document_, id);
    return need(resource && rights_.may_write_all(resource), "try a health check of " + id,
                "write access to it");
  }

  // A program may print any of its parameters. Whoever may change the resource could make it print a stashed
  // one.
  Result<void> reads_log(const std::string& id) const {
    const pugi::xml_node resource = cib::find_resource(document_, id);
    const std::vector<pugi::xml_node> parts = definition_of(document_, resource);
    const auto is_readable = [this](pugi::xml_node part) { return rights_.may_read_all(part); };
    const auto has_stashed = [](pugi::xml_node part) {
      return !part.select_node("descendant-or-self::nvpair[@value='lrm://']").node().empty();
    };
    if (!std::ranges::all_of(parts, is_readable))
      return need(false, "read the log of " + id, "read access to it and to all its parameters");
    return need(std::ranges::none_of(parts, has_stashed) || rights_.may_write_all(resource),
                "read the log of " + id, "write access to it, because it has a stashed secret");
  }

  Result<void> administers(std::string_view action) const {
    return need(rights_.may_write_all(document_.root()), action, "write access to the whole CIB");
  }

  // The whole status section stands for all nodes, and for one that has no entry.
  bool controls(const std::string& node) const {
    const pugi::xml_node state = node.empty() ? pugi::xml_node() : node_state(document_, node);
    return rights_.may_write_all(state ? state : document_.section("status"));
  }

  Result<void> need_control(const std::string& node, std::string_view action) const {
    return need(controls(node), action,
                node.empty() ? "write access to the status section" : "write access to its node_state");
  }

  std::string or_local(const std::string& node) const { return node.empty() ? context_.local_node : node; }

  // Judged as a change even if the value is the present one: a dampened request overrides a waiting value.
  Result<void> writes_attribute(const ipc::AttributeRequest& body, const std::string& node) const {
    const auto present = attribute_value(document_, node, body.name(), body.permanent());
    std::string value = body.kind() == ipc::AttributeRequest::SET ? body.value() : std::string();
    if (counted(present.value_or(""), value) == present.value_or("")) value.assign(present ? 0 : 1, '0');
    const auto op = attribute_op(document_, context_.config, node, body.name(), value, body.permanent(),
                                 body.is_private());
    if (!op) return fail(op.error());
    const auto allowed = cib::acl::authorize(document_, context_.permissions, *op);
    if (allowed) return {};
    if (allowed.error().code != Errc::kDenied) return fail(allowed.error());
    return fail(Errc::kDenied, "may not change the attribute {} of node {}", body.name(), node);
  }

  // A delay belongs to the attribute on all nodes.
  Result<void> attribute(const ipc::AttributeRequest& body) const {
    using Kind = ipc::AttributeRequest;
    if (body.kind() == Kind::QUERY || body.kind() == Kind::WAITING)
      return {};  // Answered from what is readable.
    if (body.kind() != Kind::SET && body.kind() != Kind::DELETE && body.kind() != Kind::SET_DAMPENING)
      return unclassified();
    if (body.kind() == Kind::SET_DAMPENING || body.dampen_ms() > 0) {
      for (const membership::ConfiguredNode& node : context_.config.nodes)
        if (auto ok = writes_attribute(body, node.name); !ok) return ok;
    }
    return writes_attribute(body, or_local(body.node()));
  }

  Result<void> fence(const ipc::FenceRequest& body) const {
    switch (body.kind()) {
      case ipc::FenceRequest::FENCE:
      case ipc::FenceRequest::CONFIRM:
        return need_control(body.target(), "fence node " + body.target());
      case ipc::FenceRequest::CLEAN_HISTORY:
        return need_control(body.target(), "erase the fencing history");
      case ipc::FenceRequest::HISTORY:
      case ipc::FenceRequest::HOST:
        return need(rights_.of(document_.section("status")).read, "see the fencing history",
                    "read access to the status section");
      case ipc::FenceRequest::FORECAST:
        return need(rights_.of(document_.section("status")).read, "see the expected outages",
                    "read access to the status section");
      case ipc::FenceRequest::DEVICES:
        return {};
      case ipc::FenceRequest::CHECK:
        // Whoever may confirm that a node is off must be able to ask its devices first.
        if (!body.target().empty() && controls(body.target())) return {};
        [[fallthrough]];
      case ipc::FenceRequest::QUERY:
        return administers("query fencing devices");  // Their answers may quote any parameter.
      default:
        return unclassified();
    }
  }

  Result<void> control(const ipc::ControlRequest& body) const {
    switch (body.kind()) {
      case ipc::ControlRequest::WAIT_IDLE:
      case ipc::ControlRequest::CHECK_FILES:
        return {};
      case ipc::ControlRequest::RECHECK:
        return need(!cib::acl::is_read_only(context_.permissions), "run the scheduler", "a write permission");
      case ipc::ControlRequest::REPROBE:
        return cleanup("", body.node());
      case ipc::ControlRequest::FAIL_RESOURCE:
        return need(
            rights_.of(configured_resource(document_, body.resource())).write || controls(body.node()),
            "declare resource " + body.resource() + " failed",
            "write access to the resource or to the status section");
      case ipc::ControlRequest::RESTART:
        return restart(body);
      case ipc::ControlRequest::SHUTDOWN:
        return need_control(or_local(body.node()), "shut down node " + or_local(body.node()));
      case ipc::ControlRequest::SET_EXPECTED_VOTES:
      case ipc::ControlRequest::CANCEL_WAIT_FOR_ALL:
      case ipc::ControlRequest::RELOAD:
      case ipc::ControlRequest::ROTATE_KEY:
        return administers("change quorum or membership settings");
      case ipc::ControlRequest::CHECK_REMOTE_KEYS:
      case ipc::ControlRequest::RENEW_CONNECTIONS:
        return administers("check or change the keys of remote nodes");
      default:
        return unclassified();
    }
  }

  Result<void> restart(const ipc::ControlRequest& body) const {
    if (body.resources().empty()) return need(false, "restart", "the name of a resource");
    for (const std::string& id : body.resources())
      if (!may_stop(document_, context_.permissions, id) &&
          (body.node().empty() || !may_ban(document_, context_.permissions, id, body.node())))
        return need(false, "restart resource " + id, "the right to set its target-role");
    return {};
  }

  Result<void> cleanup(const std::string& resource, const std::string& node) const {
    if (resource.empty()) return need_control(node, "clean up all resources");
    return need(rights_.of(configured_resource(document_, resource)).write || controls(node),
                "clean up resource " + resource, "write access to the resource or to the status section");
  }

  const AccessContext& context_;
  const cib::Document& document_;
  cib::acl::Rights rights_;
};

// A value that waits for its dampening has no element yet, so no permission can select it.
void hide_attributes(const AccessContext& context, const ipc::AttributeRequest& body,
                     ipc::Response& response) {
  if (cib::acl::Rights(context.permissions, context.document).may_always_read(context.document.root()))
    return;
  response.Clear();
  if (body.kind() != ipc::AttributeRequest::QUERY) return;
  const std::string& on = body.node().empty() ? context.local_node : body.node();
  const cib::Document part = cib::acl::readable_part(context.permissions, context.document);
  for (const auto& [node, value] : attribute_values(part, body.name(), body.permanent())) {
    if (on == "*" || on == node) response.add_items(fmt::format("{}={}", node, value));
    if (on == node) response.set_text(value);
  }
  if (!response.items().empty()) return;
  response.set_error(static_cast<int>(Errc::kNotFound) + 1);
  response.set_message(fmt::format("No attribute {} that this user may read is set", body.name()));
}

// Details name other resources, attributes and authors, and an exit reason may quote any parameter.
void hide_resource(const std::set<std::string>& readable, ipc::FenceCause& cause) {
  if (!readable.contains(cause.resource())) cause.clear_resource();
}

void hide_fence_causes(const AccessContext& context, ipc::Response& response) {
  const cib::acl::Rights rights(context.permissions, context.document);
  if (rights.may_always_read(context.document.root())) return;
  const std::set<std::string> readable = readable_resources(rights, context.document);
  for (ipc::FenceOutcome& event : *response.mutable_fencing())
    if (event.has_cause()) hide_resource(readable, *event.mutable_cause());
}

// Only what each device reads is left. Its messages may quote any parameter.
void hide_devices(const AccessContext& context, ipc::FenceCheck& check) {
  const cib::acl::Rights rights(context.permissions, context.document);
  if (rights.may_always_read(context.document.root())) return;
  for (auto* targets : {check.mutable_targets(), check.mutable_remote_targets()}) {
    for (ipc::FenceCheck::Target& target : *targets) {
      target.clear_conflicts();
      target.clear_watchdog_problem();
      int number = 0;
      for (ipc::FenceCheck::Level& level : *target.mutable_levels()) {
        for (ipc::FenceCheck::Device& device : *level.mutable_devices()) {
          ++number;
          if (!rights.of(configured_resource(context.document, device.id())).read)
            device.set_id(fmt::format("device {}", number));
          device.clear_agent();
          device.clear_outlet();
          for (ipc::FenceCheck::Reading& reading : *device.mutable_readings()) reading.clear_message();
        }
      }
    }
  }
}

void hide_availability(const AccessContext& context, ipc::Availability& answer) {
  const cib::acl::Rights rights(context.permissions, context.document);
  if (rights.may_always_read(context.document.root())) return;
  const std::set<std::string> readable = readable_resources(rights, context.document);
  const auto keep_readable = [&readable](auto& list, auto id_of) {
    const auto hidden = [&](const auto& element) { return !readable.contains(std::invoke(id_of, element)); };
    list.erase(std::remove_if(list.begin(), list.end(), hidden), list.end());
  };
  const auto hide_cause = [&readable](auto& element) {
    if (element.has_fencing()) hide_resource(readable, *element.mutable_fencing()->mutable_cause());
  };
  const auto hide_details = [&hide_cause](auto& element) {
    hide_cause(element);
    element.clear_detail();
    element.clear_exit_reason();
  };
  keep_readable(*answer.mutable_resources(), &ipc::Availability::Resource::id);
  keep_readable(*answer.mutable_events(), &ipc::Availability::Event::resource);
  std::ranges::for_each(*answer.mutable_events(), hide_details);
  // Authors are for those who may list past changes.
  const bool reads_status = rights.of(context.document.section("status")).read,
             reads_authors = rights.of(context.document.root()).read;
  for (ipc::Availability::ClusterEvent& event : std::exchange(*answer.mutable_cluster_events(), {})) {
    hide_cause(event);
    event.clear_detail();
    const bool has_author = event.kind() == ipc::Availability::ClusterEvent::CLEANUP ||
                            event.kind() == ipc::Availability::ClusterEvent::RESTART_ASKED;
    if (has_author && !reads_authors) event.clear_by();
    if (reads_status && (event.resource().empty() || readable.contains(event.resource())))
      *answer.add_cluster_events() = std::move(event);
  }
  for (ipc::Availability::Resource& resource : *answer.mutable_resources())
    std::ranges::for_each(*resource.mutable_outages(), hide_details);
}

}  // namespace

bool only_reads(const ipc::Request& request) {
  switch (request.body_case()) {
    case ipc::Request::kCib:
      return request.cib().kind() == ipc::CibRequest::QUERY;
    case ipc::Request::kAttribute:
      return request.attribute().kind() == ipc::AttributeRequest::QUERY ||
             request.attribute().kind() == ipc::AttributeRequest::WAITING;
    case ipc::Request::kFence:
      return request.fence().kind() == ipc::FenceRequest::HISTORY ||
             request.fence().kind() == ipc::FenceRequest::FORECAST ||
             request.fence().kind() == ipc::FenceRequest::HOST ||
             request.fence().kind() == ipc::FenceRequest::DEVICES;
    case ipc::Request::kDropped:
      return request.dropped().close().empty();
    case ipc::Request::kStatus:
    case ipc::Request::kAgent:
    case ipc::Request::kSubscribe:
    case ipc::Request::kHistory:
    case ipc::Request::kInput:
    case ipc::Request::kAvailability:
    case ipc::Request::kDirector:
    case ipc::Request::kHostHealth:
    case ipc::Request::kHostReports:
    case ipc::Request::kResourceLog:
    case ipc::Request::kExamine:
      return true;
    default:
      return false;
  }
}

Result<void> check_request(const AccessContext& context, const ipc::Request& request) {
  return RequestRules(context).check(request);
}

void hide_unreadable(const AccessContext& context, const ipc::Request& request, ipc::Response& response) {
  if (request.has_attribute() && only_reads(request))
    return hide_attributes(context, request.attribute(), response);
  if (response.has_status()) {
    response.mutable_status()->set_read_only(cib::acl::is_read_only(context.permissions));
    response.mutable_status()->set_partial_view(
        cib::acl::has_partial_view(context.permissions, context.document));
  }
  if (response.has_availability()) return hide_availability(context, *response.mutable_availability());
  if (response.has_fence_check()) return hide_devices(context, *response.mutable_fence_check());
  if (!response.fencing().empty()) return hide_fence_causes(context, response);
  const bool lists_devices = request.has_fence() && request.fence().kind() == ipc::FenceRequest::DEVICES;
  if (!lists_devices && response.journal().empty() && response.status().warnings().empty() &&
      response.status().memory().ByteSizeLong() == 0)
    return;
  const cib::acl::Rights rights(context.permissions, context.document);
  if (lists_devices) {
    const auto hidden = [&](const std::string& id) {
      return !rights.of(configured_resource(context.document, id)).read;
    };
    auto& devices = *response.mutable_items();
    devices.erase(std::remove_if(devices.begin(), devices.end(), hidden), devices.end());
  }
  if (rights.may_always_read(context.document.root())) return;
  for (ipc::JournalVersion& version : *response.mutable_journal()) version.clear_patch();
  if (!response.has_status()) return;
  response.mutable_status()->clear_warnings();
  response.mutable_status()->clear_warning_objects();
  response.mutable_status()->clear_memory();
}

EventRights event_rights(const cib::Document& document, const cib::acl::Permissions& permissions) {
  const cib::acl::Rights rights(permissions, document);
  return {.changes = rights.may_read_something(),
          .patches = rights.may_always_read(document.root()),
          .fencing = rights.of(document.section("status")).read};
}

}  // namespace systole::controller
