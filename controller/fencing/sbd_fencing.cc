#include "controller/fencing/sbd_fencing.h"

#include <algorithm>

#include "base/mutation.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "controller/records/attributes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "pengine/analysis/left_alone.h"
#include "stonith/sbd/delivery.h"
#include "stonith/watchdog/promise.h"

namespace systole::controller {
namespace {

using stonith::sbd::Guard, stonith::sbd::Message;

constexpr const char* kSbdPidFile = "/run/sbd.pid";
// A permanent node attribute. The report says the same, but a clean stop and a cold start erase that.
constexpr const char* kSlotsUnread = "sbd-slots-unread";

// Whether an administrator may have started a service on `node` by hand, of which there is no record.
bool is_any_service_left_alone(const cib::Document& document, LocalTime now, const std::string& node) {
  if (property_is(document, "maintenance-mode", false, now)) return true;
  std::vector<std::string> services;
  for (const pugi::xml_node top : document.section("resources").children()) {
    if (!cib::is_resource(top)) continue;
    // The names are those of histories. A name that no resource has is ignored.
    const std::string top_id = top.attribute("id").value();
    if (top.child("podman")) services.push_back(top_id + "-podman-0");
    if (top.child("docker")) services.push_back(top_id + "-docker-0");
    for (const pugi::xml_node primitive : cib::primitives_in(top)) {
      if (cib::agent_part(document, primitive, "class") == "stonith") continue;
      const std::string id = primitive.attribute("id").value();
      services.push_back(id);
      if (primitive != top) services.push_back(id + ":0");  // In a globally unique clone.
    }
  }
  return !pengine::left_alone(document, now, node, services).empty();
}

}  // namespace

bool has_recorded_services(Files& files, const Paths& paths) {
  return !ResourceRecords(files, paths.started(), Logger()).names(may_be_active_service).empty();
}

SbdFencing::SbdFencing(Parts parts)
    : parts_(std::move(parts)),
      waiter_(*parts_.ports.clock, [](const stonith::ResetWaiter::Target&) {}) {  // await_reset() orders.
  if (parts_.local.guard == nullptr) return;
  has_run_services_ = parts_.local.guard->found_services();
  parts_.local.guard->on_last_chance([this, alive = alive_.watch()] {
    if (alive) give_up();
  });
}

SbdFencing::~SbdFencing() {
  alive_.end();
  parts_.ports.timers->cancel(timer_);
}

void SbdFencing::configure(const stonith::Registry& registry) {
  has_own_device_ = has_foreign_device_ = false;
  for (const auto& [id, device] : registry.devices) {
    has_own_device_ |= device.type == cib::fencing::kSbdAgent;
    has_foreign_device_ |= cib::fencing::is_foreign_sbd_agent(device.type);
  }
  if (has_own_device_ || parts_.local.guard != nullptr) tick_later();
}

// --- The ring ---------------------------------------------------------------------------------------------

void SbdFencing::on_transitional(const membership::View& surviving) {
  if (parts_.local.guard != nullptr)
    for (const NodeLife& life : parts_.membership->status().said_goodbye) contact_.on_farewell(life);
  contact_.on_transitional(surviving.members);
}

void SbdFencing::on_view(const membership::View& view, const membership::Quorum& quorum) {
  view_ = view;
  contact_.on_view(view.members);
  waiter_.on_view(view.members);
  on_quorum(quorum);
}

void SbdFencing::on_quorum(const membership::Quorum& quorum) {
  quorum_ = quorum;
  waiter_.on_quorum(is_conclusive(*parts_.config, quorum));
}

void SbdFencing::on_message(NodeId sender, const wire::Watchdog& message) {
  if (NodeLife{NodeId{message.node()}, Incarnation{message.incarnation()}} != parts_.self) return;
  if (message.kind() == wire::Watchdog::PROBE && sender == parts_.self.node)
    on_probe(Time(Milliseconds(message.sent_ms())));
  if (message.kind() != wire::Watchdog::RESET || parts_.local.guard == nullptr) return;
  const auto* node = parts_.config->find(sender);
  parts_.local.guard->obey(
      {message.off() ? Message::kOff : Message::kReset, node != nullptr ? node->name : ""});
}

void SbdFencing::on_probe(Time sent) {
  if (contact_.is_changing()) return;  // It has reached only those who stay together.
  if (parts_.local.guard != nullptr && survival() == Report::Survival::kSurvives &&
      may_live_without_disks(*parts_.config, quorum_, absentees()))
    parts_.local.guard->on_contact(sent);
  waiter_.on_contact(sent);
  waiter_.step();
}

Absentees SbdFencing::absentees() const {
  Absentees found = Absentees::kNone;
  for (const membership::ConfiguredNode& node : parts_.config->nodes) {
    if (std::ranges::count(view_.members, node.id, &NodeLife::node) != 0) continue;
    found =
        std::max(found, contact_.has_shut_down(node.id) ? Absentees::kShutDownCleanly : Absentees::kOthers);
  }
  return found;
}

Milliseconds SbdFencing::pause() const {
  return stonith::ring_pause(*parts_.config, parts_.membership->status().patience);
}

void SbdFencing::tick_later() {
  if (timer_ != 0 || left_) return;
  timer_ = parts_.ports.timers->after(stonith::kProbeInterval, [this] {
    timer_ = 0;
    tick();
  });
}

void SbdFencing::tick() {
  const bool guarded = parts_.local.guard != nullptr;
  if (guarded || !has_own_device_) {
    observed_.reset();
  } else if (!observed_) {
    observed_.emplace(*parts_.ports.clock, parts_.log, parts_.local.disks, parts_.name);
  }
  if (observed_) observed_->poll();
  if (guarded) parts_.local.guard->set_pause(pause());
  has_run_services_ = has_run_services_ || (guarded && parts_.runner->may_run_services());
  waiter_.step();
  publish_report();
  if (!waiter_.idle() || (guarded && survival() == Report::Survival::kSurvives))
    send_watchdog_message(*parts_.bus, wire::Watchdog::PROBE, parts_.self, parts_.ports.clock->now());
  if (guarded || has_own_device_ || writing_ || !waiter_.idle()) tick_later();
}

// --- This node as a target --------------------------------------------------------------------------------

cib::fencing::SbdReport::Survival SbdFencing::survival() const {
  const auto timeouts = parts_.local.guard->timeouts();
  const auto hardware = parts_.local.guard->hardware();
  if (has_foreign_device_) return Report::Survival::kForeignDevice;
  return timeouts && hardware && stonith::sbd::outlasts_pause(timeouts->msgwait, *hardware, pause())
             ? Report::Survival::kSurvives
             : Report::Survival::kShortTimeouts;
}

// A probe that is under way may still find a service.
void SbdFencing::give_up() {
  if (has_run_services_ || parts_.runner->may_run_services() || !parts_.runner->quiet()) return;
  if (is_any_service_left_alone(parts_.replica->document(), parts_.local_now(), parts_.name)) return;
  parts_.log.error("This node has run no service, so it leaves the cluster and waits for its SBD disks");
  parts_.leave_cluster();
}

void SbdFencing::leave() {
  left_ = true;
  parts_.ports.timers->cancel(timer_);
  if (parts_.local.guard == nullptr) return;
  const cib::Document& document = parts_.replica->document();
  if (is_any_service_left_alone(document, parts_.local_now(), parts_.name))
    return parts_.local.guard->leave(Guard::Leaving::kServicesStay);
  // A fencing sets `expected` too, but erases the incarnation.
  const pugi::xml_node own = node_state(document, parts_.self.node);
  const bool released =
      own.attribute("incarnation") && std::string_view(own.attribute("expected").value()) == "down";
  parts_.local.guard->leave(!parts_.runner->may_run_services() ? Guard::Leaving::kIdle
                            : released                         ? Guard::Leaving::kServicesStay
                                                               : Guard::Leaving::kUnsafe);
}

// Where /proc hides the processes of other users, the pid file has to do.
bool SbdFencing::sbd_runs() const {
  Files& files = *parts_.ports.files;
  const auto content = files.read(kSbdPidFile);
  if (!content) return content.error().code != Errc::kNotFound;
  return files.status(fmt::format("/proc/{}", trimmed(as_text(*content)))) || !files.status("/proc/1");
}

std::optional<cib::fencing::SbdReport> SbdFencing::report() const {
  if (const Guard* guard = parts_.local.guard) {
    const Seconds watchdog = guard->timeouts().value_or(stonith::sbd::Timeouts()).watchdog;
    return Report{Report::Reader::kSystole, survival(), stonith::sbd::msgwait_for(watchdog, pause()),
                  guard->report()};
  }
  if (!observed_) return {};
  Report report{.reader =
                    observed_->size() > 0 && sbd_runs() ? Report::Reader::kSbd : Report::Reader::kNobody};
  for (std::size_t disk = 0; disk < observed_->size(); ++disk)
    report.disks.push_back(observed_->report(disk));
  return report;
}

// What fails is found missing at the next tick.
void SbdFencing::publish_report() {
  if (writing_ || !has_joined(*parts_.replica, parts_.name, parts_.self)) return;
  const std::optional<Report> now = report();
  if (now && now->reader == Report::Reader::kSystole &&
      std::exchange(logged_survival_, now->survival) != now->survival) {
    if (now->survival == Report::Survival::kShortTimeouts)
      parts_.log.warning(
          "This node is reset if it loses its SBD disks: the ring's timers need a msgwait of {} s",
          now->needed_msgwait.count());
    if (now->survival == Report::Survival::kForeignDevice)
      parts_.log.warning(
          "This node is reset if it loses its SBD disks, because fence_sbd or external/sbd is configured");
  }
  const cib::Document& document = parts_.replica->document();
  const std::string wanted = now ? cib::fencing::sbd_report_text(*now) : "";
  const std::string unread = now && now->reader == Report::Reader::kNobody ? "true" : "";
  const bool is_reported =
      attribute_value(document, parts_.name, cib::fencing::kSbdAttribute, false).value_or("") == wanted;
  if (is_reported &&
      (!quorum_.quorate || attribute_value(document, parts_.name, kSlotsUnread, true).value_or("") == unread))
    return;
  auto op = is_reported
                ? attribute_op(document, *parts_.config, parts_.name, kSlotsUnread, unread, true, false)
                : attribute_op(document, *parts_.config, parts_.name, cib::fencing::kSbdAttribute, wanted,
                               false, true);
  if (!op) return;
  writing_ = true;
  op->when = parts_.ports.clock->wall();
  op->origin = parts_.name;
  parts_.replica->submit(std::move(*op), [this, alive = alive_.watch()](const Result<cib::Applied>&) {
    if (alive) writing_ = false;
  });
}

// --- The device -------------------------------------------------------------------------------------------

NodeLife SbdFencing::life_of(const std::string& node) const {
  const auto* configured = parts_.config->find(node);
  const NodeId id = configured != nullptr ? configured->id : NodeId{};
  const auto member = std::ranges::find(view_.members, id, &NodeLife::node);
  return member != view_.members.end() ? *member : NodeLife{id, {}};
}

// No message is written for a fencing that cannot succeed, except to a member: a partition without quorum may
// end its own nodes.
Result<void> SbdFencing::check_order(const Order& order, const std::optional<Report>& of_target) const {
  if (parts_.local.disks.empty())
    return fail(Errc::kInvalidConfig,
                "this node has no SBD disks: set SYSTOLE_SBD_DEVICE, and restart its daemon");
  const bool fences = order.action == "off" || order.action == "reboot";
  if (!fences && order.action != "monitor")
    return fail(Errc::kUnsupported, "it has no action {}", order.action);
  if (parts_.local.guard != nullptr && parts_.local.guard->is_doomed())
    return fail(Errc::kCancelled, "this node has been fenced itself");
  if (order.target.size() > stonith::sbd::kLongestName)
    return fail(Errc::kInvalidArgument, "the name {} is too long for a slot", order.target);
  if (of_target ? of_target->reader == Report::Reader::kNobody
                : !order.target.empty() &&
                      attribute_value(parts_.replica->document(), order.target, kSlotsUnread, true))
    return fail(Errc::kUnavailable, "neither its daemon nor sbd reads the slots of {}", order.target);
  if (fences && raw(life_of(order.target).incarnation) == 0 && !is_conclusive(*parts_.config, quorum_))
    return fail(Errc::kNoQuorum,
                "this partition has no quorum, and {} may live on without its disks in one that has",
                order.target);
  return {};
}

void SbdFencing::run(Order order, std::function<void(Result<void>)> done) {
  const bool fences = order.action != "monitor";
  const auto of_target =
      order.target.empty()
          ? std::nullopt
          : cib::fencing::sbd_report_of(node_state(parts_.replica->document(), order.target));
  if (const auto fit = check_order(order, of_target); !fit) {
    return parts_.ports.timers->post([alive = alive_.watch(), done = std::move(done), fit] {
      if (alive) done(fit);
    });
  }
  stonith::sbd::Delivery delivery{
      .disks = parts_.local.disks,
      .target = order.target,
      .mail = {},
      .patience = order.timeout / 3,
      .longest_msgwait = fences ? order.timeout - cib::fencing::kSbdDeliveryTime : Milliseconds::max()};
  delivery.wanted = [this, alive = alive_.watch(), wanted = std::move(order.wanted)] {
    return alive && wanted() && (parts_.local.guard == nullptr || !parts_.local.guard->is_doomed());
  };
  const bool off = order.action == "off";
  if (fences) delivery.mail = {off ? Message::kOff : Message::kReset, parts_.name};
  // The target goes by the headers as it has last read them.
  Seconds known_msgwait{};
  if (of_target) {
    std::vector<std::string>& uuids = delivery.targets_disks.emplace();
    for (const cib::fencing::SbdDisk& disk : of_target->disks) {
      uuids.push_back(disk.uuid);
      known_msgwait = std::max(known_msgwait, disk.msgwait);
    }
    // Beside sbd, a daemon may report before it has read its disks. An old header has no UUID.
    const auto unknown = static_cast<std::size_t>(std::ranges::count(uuids, ""));
    if (!stonith::sbd::is_majority(uuids.size() - unknown, uuids.size())) delivery.targets_disks.reset();
  }
  stonith::sbd::deliver(*parts_.ports.timers, std::move(delivery),
                        [this, alive = alive_.watch(), fences, off, target = order.target, known_msgwait,
                         done = std::move(done)](const Result<Seconds>& msgwait) {
                          if (!alive) return;
                          if (!msgwait) return done(fail(msgwait.error()));
                          if (!fences || mutation("sbd-no-wait")) return done({});
                          await_reset(target, off, std::max(*msgwait, known_msgwait), done);
                        });
}

void SbdFencing::await_reset(const std::string& target, bool off, Seconds msgwait,
                             std::function<void(Result<void>)> done) {
  parts_.log.notice("The message for {} is on the SBD disks; waiting until it has been absent for {} s",
                    target, msgwait.count());
  const NodeLife life = life_of(target);
  const Time now = parts_.ports.clock->now();
  // A member that has lost its disks does not read the message.
  if (raw(life.incarnation) != 0) send_watchdog_message(*parts_.bus, wire::Watchdog::RESET, life, now, off);
  waiter_.await({target, life, msgwait, now}, pause(), std::move(done));
  tick_later();
}

}  // namespace systole::controller
