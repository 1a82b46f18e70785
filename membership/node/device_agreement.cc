#include "membership/node/device_agreement.h"

#include "base/codec.h"
#include "membership/node/change_rules.h"

namespace systole::membership {
namespace {

// [ type u8 | ring | name text | votes u32 | ready u8 | agreed u8 ]. It counts only in the view that it
// names.
constexpr std::uint8_t kDeviceStatement = 20;
constexpr std::size_t kLongestDeviceName = 512;
constexpr Duration kRetryDeviceRecord = Seconds(1);

}  // namespace

DeviceAgreement::DeviceAgreement(const RingContext& context, std::optional<DeviceRecord> record,
                                 Reserve::Aside aside)
    : context_(context),
      record_(std::move(record)),
      aside_(std::move(aside)),
      on_disk_(record_ ? record_->found() : context.judge.counted_device()),
      retry_timer_(*context.ports.timers) {}

void DeviceAgreement::view_judged() {
  statements_.clear();
  sent_.reset();
  changing_ = false;
  const QuorumJudge& judge = context_.judge;
  if (!judge.device_agreed() && first_absent(context_.config, judge.view()) != nullptr)
    context_.log.warning("{}", problem());
  advance();
}

void DeviceAgreement::advance() {
  store();
  speak();
}

bool DeviceAgreement::take_message(NodeId sender, ByteView message) {
  Reader r(message);
  if (r.u8() != kDeviceStatement) return false;
  const RingId ring = r.ring();
  Statement statement;
  statement.wanted.name = r.text(kLongestDeviceName);
  statement.wanted.votes = r.u32();
  statement.ready = r.boolean();
  statement.agreed = r.boolean();
  if (!r.done() || ring != context_.judge.view().id) return true;
  const CountedDevice counted = context_.judge.counted_device();
  if (statement.agreed && !counted.allows(statement.wanted)) {
    context_.log.warning(
        "{} counts its votes with {}, and this node does not: it counts no vote of a device until all nodes "
        "agree",
        context_.name_of(sender), describe(statement.wanted));
    count_by(counted.towards(statement.wanted));
  }
  changing_ |= !statement.agreed;
  statements_[sender] = std::move(statement);
  if (changing_) decide();
  advance();
  return true;
}

void DeviceAgreement::decide() {
  const CountedDevice wanted = device_of(context_.config), counted = context_.judge.counted_device();
  const View& view = context_.judge.view();
  if (first_absent(context_.config, view) != nullptr) return;
  if (!std::ranges::all_of(view.members,
                           [this](NodeLife member) { return statements_.contains(member.node); }))
    return;
  // All nodes are here, so wait_for_all must not wait for the vote of a device that cannot count yet.
  context_.judge.cancel_wait_for_all();
  context_.host.judge_again();
  bool ready = true;
  for (const auto& [member, said] : statements_) {
    if (said.wanted != wanted) return;
    ready &= said.ready;
  }
  if (!counted.allows(wanted)) {
    // A ring that is breaking up cannot complete the change, and has more use for the old rule.
    if (context_.settled()) count_by(counted.towards(wanted));
  } else if (ready) {
    if (counted != wanted) context_.log.notice("All nodes now count their votes with {}", describe(wanted));
    // Also where nothing changes: this node may have learned to expect more votes from one that was between.
    count_by(wanted);
  }
}

void DeviceAgreement::count_by(const CountedDevice& device) {
  context_.judge.count_by(device);
  context_.host.judge_again();
  context_.host.counting_changed();
}

void DeviceAgreement::speak() {
  const QuorumJudge& judge = context_.judge;
  const CountedDevice wanted = device_of(context_.config);
  if (wanted.name == CountedDevice::kNone && judge.device_agreed() && statements_.empty() && !sent_) return;
  if (first_absent(context_.config, judge.view()) != nullptr) return;
  const bool ready = judge.counted_device().allows(wanted) && on_disk_.allows(wanted) &&
                     (!writing_ || writing_->allows(wanted));
  const Statement statement{wanted, ready, judge.device_agreed()};
  if (std::exchange(sent_, statement) == statement) return;
  Bytes message;
  Writer w(message);
  w.u8(kDeviceStatement);
  w.ring(judge.view().id);
  w.text(wanted.name);
  w.u32(wanted.votes);
  w.u8(statement.ready ? 1 : 0);
  w.u8(statement.agreed ? 1 : 0);
  (void)context_.send(std::move(message));
}

void DeviceAgreement::store() {
  const CountedDevice& counted = context_.judge.counted_device();
  if (!record_) on_disk_ = counted;
  if (writing_ || on_disk_ == counted) return;
  writing_ = counted;
  write();
}

void DeviceAgreement::write() {
  check(record_ && writing_, "a write of the device's record is under way");
  const auto outcome = std::make_shared<Result<void>>();
  const auto work = [record = *record_, device = *writing_, outcome] { *outcome = record.store(device); };
  const auto then = [this, alive = alive_.watch(), outcome] {
    if (alive && context_.host.running()) written(*outcome);
  };
  if (aside_) return aside_(work, then);
  work();
  then();
}

void DeviceAgreement::written(const Result<void>& outcome) {
  if (!outcome) {
    if (std::exchange(disk_problem_, outcome.error().message).empty())
      context_.log.error("{}", disk_problem_);
    return retry_timer_.start(kRetryDeviceRecord, [this] { write(); });
  }
  disk_problem_.clear();
  on_disk_ = *std::exchange(writing_, std::nullopt);
  advance();
}

std::string DeviceAgreement::problem() const {
  const QuorumJudge& judge = context_.judge;
  if (judge.device_agreed()) return {};
  const CountedDevice wanted = device_of(context_.config);
  const CountedDevice& counted = judge.counted_device();
  return fmt::format(
      "This node's corosync.conf has {}, but {}, so this node counts no vote of a device: {}",
      describe(wanted),
      counted.between() ? "the change to that is not complete" : "the cluster still has " + describe(counted),
      remedy(wanted));
}

std::string DeviceAgreement::remedy(const CountedDevice& wanted) const {
  if (const ConfiguredNode* absent = first_absent(context_.config, context_.judge.view()))
    return fmt::format("the change needs all nodes: start {} with the same corosync.conf", absent->name);
  for (const auto& [node, said] : statements_) {
    if (said.wanted != wanted)
      return fmt::format(
          "{} runs with {}: copy one corosync.conf to all nodes, then run  crm cluster reload. If that is "
          "refused, put the former file back on all nodes, and restart this one",
          context_.name_of(node), describe(said.wanted));
  }
  if (!disk_problem_.empty()) return disk_problem_;
  for (const auto& [node, said] : statements_)
    if (!said.ready) return fmt::format("{} has not stored the change yet", context_.name_of(node));
  return "the members are agreeing on it";
}

}  // namespace systole::membership
