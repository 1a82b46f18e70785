// The local API's answer to what the ring, the node and its configuration are like now.
#include "base/version.h"
#include "cib/document/member_release.h"
#include "controller/api/ring_report.h"
#include "controller/api/service_state.h"
#include "controller/dc/cluster_properties.h"
#include "controller/records/properties.h"

namespace systole::controller {
namespace {

constexpr Seconds kEnginePatience{5};

// `events` are newest first. One that was called off or withdrawn tells nothing of the devices.
void add_failed_fencings(const std::vector<ipc::FenceOutcome>& events, ipc::Memory& memory) {
  std::set<std::string_view> seen;
  for (const ipc::FenceOutcome& event : events) {
    if (event.action() == "on" || !event.instead_of().empty() || !seen.insert(event.target()).second)
      continue;
    if (!event.succeeded() && !event.called_off() && !event.withdrawn())
      memory.add_failed_fencings(event.target());
  }
}

}  // namespace

void Service::State::status(const ipc::StatusRequest& body, const Reply& reply) {
  Response response;
  ipc::Status& out = *response.mutable_status();
  const membership::View& view = node.view();
  for (const membership::ConfiguredNode& configured : node.config().nodes) {
    ipc::Status::Member& m = *out.add_nodes();
    m.set_id(raw(configured.id));
    m.set_name(configured.name);
    m.set_votes(configured.votes);
    m.set_local(configured.name == node.name());
    for (const std::string& address : configured.addresses) m.add_addresses(address);
    if (const auto known = joins.find(configured.id); known != joins.end()) m.set_joins(known->second);
    if (m.local()) {
      out.set_local_id(m.id());
      out.set_local_node(m.name());
    }
    for (const NodeLife& life : view.members) {
      if (life.node != configured.id) continue;
      m.set_member(true);
      m.set_incarnation(raw(life.incarnation));
      const pugi::xml_node state = node_state(node.cib().document(), life.node);
      const auto release = cib::member_release(state);
      if (!release || state.attribute("incarnation").as_ullong() != m.incarnation()) continue;
      m.set_release(release->name);
      m.set_level(release->level);
    }
  }
  out.set_ring_sequence(view.id.sequence);
  out.set_ring_representative(raw(view.id.representative));
  const membership::Quorum& quorum = node.quorum();
  out.set_quorate(quorum.quorate);
  out.set_votes(quorum.votes);
  out.set_expected_votes(quorum.expected_votes);
  out.set_threshold(quorum.threshold);
  out.set_two_node(quorum.two_node);
  out.set_wait_for_all(quorum.wait_for_all);
  out.set_waiting_for_all(quorum.waiting_for_all);
  out.set_last_man_standing(quorum.last_man_standing);
  out.set_auto_tie_breaker(quorum.auto_tie_breaker);
  out.set_allow_downscale(quorum.allow_downscale);
  out.set_device_votes(quorum.device_votes);
  out.set_device_casts(quorum.device_casts);
  out.set_device_master_wins(node.config().quorum.device.master_wins);
  out.set_device_is_disk(node.config().quorum.device.model == membership::DeviceOptions::Model::kDisk);
  out.set_cluster_name(node.config().totem.cluster_name);
  const NodeStatus now = node.status();
  out.set_dc(now.dc);
  out.set_dc_version(kDcVersion);
  out.set_release(SYSTOLE_VERSION);
  out.set_state(now.state);
  out.set_synced(now.synced);
  out.set_shutting_down(now.shutting_down);
  out.set_has_services(now.has_services);
  const membership::RingStatus ring = node.membership().status();
  out.set_ring_state(ring_state(ring.state));
  out.set_enforces_acls(true);
  out.set_takes_groups(true);
  for (const auto& [object, text] : host.warnings ? host.warnings() : std::map<std::string, std::string>()) {
    out.add_warnings(text);
    out.add_warning_objects(object);
  }
  if (body.memory()) add_failed_fencings(fence_history.events(), *out.mutable_memory());
  if (body.memory() && host.recall) host.recall(out);
  for (const stonith::OpenRequest& open : node.fencer().open_requests())
    out.add_fencing_waits_ms(static_cast<std::uint64_t>(open.time_left.count()));
  if (!body.ring()) return reply(std::move(response));
  add_ring(out, ring);
  for (const auto& [name, ahead] : now.clocks_ahead) (*out.mutable_clock_ahead_ms())[name] = to_ms(ahead);
  if (node.config().provider == membership::Provider::kRing) {
    add_settings(out, node.config());
    return reply(std::move(response));
  }
  answer_with_engine(response, reply);
}

// A silent Corosync is reported by empty maps. It is not asked again until it has answered, so that requests
// do not pile up.
void Service::State::answer_with_engine(const Response& response, const Reply& reply) {
  const auto answer = [reply, response](const membership::EngineKeys& keys) {
    Response with = response;
    add_engine(*with.mutable_status(), keys);
    reply(std::move(with));
  };
  if (engine_is_silent) return answer({});
  reply.arm();
  const Timers::Id timer = ports.timers->after(kEnginePatience, [self = shared_from_this(), answer] {
    self->engine_is_silent = true;
    answer({});
  });
  node.membership().read_engine([self = shared_from_this(), answer, timer](const auto& keys) {
    self->ports.timers->cancel(timer);
    self->engine_is_silent = false;
    answer(keys ? *keys : membership::EngineKeys());
  });
}

}  // namespace systole::controller
