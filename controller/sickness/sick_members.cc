#include "controller/sickness/sick_members.h"

#include <algorithm>

#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "lrmd/invocation.h"

namespace systole::controller {
namespace {

using DiskState = cib::Sickness::Disk;

cib::Sickness published_by(pugi::xml_node state) {
  return cib::Sickness::from(cib::transient_value(state, cib::kSickAttribute));
}

}  // namespace

SickMembers::SickMembers(Parts parts)
    : parts_(std::move(parts)),
      own_(parts_.journal, [this] { adjust_lead(); }),
      next_look_(*parts_.ports.timers) {}

void SickMembers::start() {
  next_look_.start(SelfCheck::kLook, [this] {
    start();
    look();
  });
}

void SickMembers::on_view() {
  std::erase_if(patients_, [this](const auto& each) {
    return std::ranges::count(parts_.view.members, each.first) == 0;
  });
  configure();
}

void SickMembers::configure() {
  const cib::ClusterProperties properties(parts_.replica.document().root(), parts_.local_now());
  cib::SickDisks disks{
      .dispensable = properties.flag("sick-node-remedy"),
      .ignores_quorum = !parts_.config.quorum.enabled || properties.text("no-quorum-policy") == "ignore"};
  for (const auto& [member, patient] : patients_)
    if (patient.hung >= kHangLimit) disks.hanging.insert(member.node);
  parts_.replica.set_sick_disks(std::move(disks));
}

void SickMembers::look() {
  const bool had_patients = !patients_.empty();
  follow(parts_.self, own_.look(parts_.replica.disk_error(), parts_.executor_silent()));
  if (!parts_.replica.synced() || !parts_.has_joined()) return;
  publish();
  for (const pugi::xml_node state : cib::all_node_states(parts_.replica.document())) {
    const NodeLife member{NodeId{state.attribute("id").as_uint()},
                          Incarnation{state.attribute("incarnation").as_ullong()}};
    if (member != parts_.self && std::ranges::binary_search(parts_.view.members, member))
      follow(member, published_by(state));
  }
  if (!had_patients) return;
  count_hanging();
  configure();
}

// A change of the status section needs no disk.
void SickMembers::publish() {
  const cib::Document& document = parts_.replica.document();
  const std::string text = own_.found().text();
  if (publishing_ ||
      cib::transient_value(node_state(document, parts_.self.node), cib::kSickAttribute) == text)
    return;
  auto op = attribute_op(document, parts_.config, parts_.name, cib::kSickAttribute, text, false);
  if (!op) return;
  publishing_ = true;
  parts_.replica.submit(std::move(*op), [this, alive = alive_.watch()](const Result<cib::Applied>&) {
    if (alive) publishing_ = false;  // The next look tries again if it has failed.
  });
}

void SickMembers::follow(const NodeLife& member, const cib::Sickness& sickness) {
  constexpr std::size_t kLongestCause = 500;
  if (!sickness) {
    if (patients_.erase(member) > 0) parts_.log.notice("Node {} is well again", name_of(member.node));
  } else if (std::exchange(patients_[member].sickness, sickness) != sickness) {
    parts_.log.error("Node {} is sick: {}", name_of(member.node),
                     lrmd::printable(sickness.cause(), kLongestCause));
  }
}

// When the storage of all members stalls, no time counts against any of them.
void SickMembers::count_hanging() {
  const auto has_sick_disk = [](const auto& each) { return each.second.sickness.disk != DiskState::kWorks; };
  const bool one_works = std::ranges::count_if(patients_, has_sick_disk) < std::ssize(parts_.view.members);
  for (auto& [member, patient] : patients_) {
    if (patient.sickness.disk != DiskState::kHangs)
      patient.hung = {};
    else if (one_works)
      patient.hung += SelfCheck::kLook;
  }
}

// A sick node that is lost counts too: it may be fencing this one, and must admit it afterwards.
void SickMembers::adjust_lead() {
  using enum membership::Lead;
  if (!parts_.has_joined()) return;
  membership::Lead lead = kUsual;
  for (const pugi::xml_node state : cib::all_node_states(parts_.replica.document())) {
    const NodeId node{state.attribute("id").as_uint()};
    const bool is_down = std::string_view(state.attribute("expected").value()) == "down";
    if (node == parts_.self.node || (is_down && parts_.config.find(node) == nullptr)) continue;
    if (!is_down && published_by(state).disk != DiskState::kWorks) lead = kShort;
    if (is_down && lead == kUsual) lead = kLong;
  }
  if (std::exchange(lead_, lead) != lead) parts_.membership.set_lead(lead);
}

std::string SickMembers::name_of(NodeId node) const {
  const auto* configured = parts_.config.find(node);
  return configured != nullptr ? configured->name : std::to_string(raw(node));
}

}  // namespace systole::controller
