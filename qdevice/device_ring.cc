#include "qdevice/device_ring.h"

#include <utility>

#include "base/check.h"
#include "membership/node/change_rules.h"

namespace systole::qdevice {

using membership::ClusterConfig;
using membership::Quorum;
using membership::View;

void DeviceRing::start(Handler handler) {
  start_device();
  Handler h = handler;
  h.ask_device = [this](const View& view, const Quorum& without) {
    view_ = view;
    without_ = without;
    if (device_) device_->view(view, without);
  };
  h.view = [this, next = std::move(handler.view)](const View& view, const Quorum& quorum) {
    if (device_) device_->counted(quorum);
    next(view, quorum);
  };
  h.quorum = [this, next = std::move(handler.quorum)](const Quorum& quorum) {
    if (device_) device_->counted(quorum);
    next(quorum);
  };
  h.changed = [this, next = std::move(handler.changed)](const membership::RingChange& change,
                                                        const Result<void>& outcome) {
    if (change.config) config_ = *change.config;
    // Another one may be refused while one is under way.
    if (prepared_ && prepared_->id == change.id) {
      Prepared prepared = *std::exchange(prepared_, std::nullopt);
      if (outcome) apply(std::move(prepared));
    }
    if (next) next(change, outcome);
  };
  ring_.start(std::move(h));
}

void DeviceRing::start_device() {
  if (!device_) return;
  device_->start([this](const RingId& view, const membership::QuorumDeviceVote& vote) {
    (void)ring_.set_device_vote(view, vote);  // A ring that has stopped needs no votes.
  });
}

void DeviceRing::prepared(std::uint64_t id, Result<void> ready, std::shared_ptr<const ClusterConfig> config) {
  if (config) prepared_ = {id, config, nullptr};
  if (ready && config && !membership::same_device_section(config_, *config)) {
    // The ring checks this too. But no arbitrator shall be disturbed for a change that is refused anyway.
    ready = membership::may_change_device(config_, *config, view_);
    if (ready && config->quorum.device_votes)
      return make_(*config, [this, id](auto made) { try_device(id, std::move(made)); });
    if (ready && may_remove_) ready = may_remove_(*config);
  }
  ring_.prepared(id, std::move(ready), std::move(config));
}

void DeviceRing::try_device(std::uint64_t id, Result<std::unique_ptr<QuorumDevice>> made) {
  if (!prepared_ || prepared_->id != id) return;
  if (!made) return ring_.prepared(id, fail(made.error()), nullptr);
  prepared_->device = std::move(*made);
  prepared_->device->try_out(config_, [this, id, config = prepared_->config](Result<void> reached) {
    ring_.prepared(id, std::move(reached), config);
  });
}

void DeviceRing::apply(Prepared prepared) {
  const bool same = membership::same_device_section(config_, *prepared.config);
  config_ = *prepared.config;
  if (same) {
    if (device_) device_->configure(config_);
    return;
  }
  check(config_.quorum.device_votes.has_value() == (prepared.device != nullptr),
        "a new quorum device was tried before the change");
  device_ = std::move(prepared.device);
  start_device();
  if (device_) device_->view(view_, without_);
}

membership::RingStatus DeviceRing::status() const {
  membership::RingStatus status = ring_.status();
  if (device_ && status.device_problem.empty()) status.device_problem = device_->problem();
  return status;
}

}  // namespace systole::qdevice
