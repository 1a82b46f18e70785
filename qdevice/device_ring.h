// DeviceRing: a ring with a quorum device beside it. Whoever uses it sees a Membership as any other.
//
// A reload may name another device. This node is ready for that only once it has reached the new device, and
// talks to it alone from the reload on. When its vote begins to count is the ring's business
// (membership/node/device_agreement.h).
#pragma once

#include <optional>

#include "membership/config/config.h"
#include "qdevice/device.h"

namespace systole::qdevice {

class DeviceRing : public membership::Membership {
 public:
  using Made = std::function<void(Result<std::unique_ptr<QuorumDevice>>)>;
  // Makes the arbitrator of a configuration that is being reloaded, now or later.
  using Make = std::function<void(const membership::ClusterConfig& next, const Made& made)>;
  // Whether the cluster may do without its device. If empty, it always may.
  using MayRemove = std::function<Result<void>(const membership::ClusterConfig& next)>;

  // `device`: that of `config`; null: it has none.
  DeviceRing(membership::Membership& ring, membership::ClusterConfig config,
             std::unique_ptr<QuorumDevice> device, Make make, MayRemove may_remove = {})
      : ring_(ring),
        config_(std::move(config)),
        device_(std::move(device)),
        make_(std::move(make)),
        may_remove_(std::move(may_remove)) {}

  QuorumDevice* device() const { return device_.get(); }  // Null: there is none.
  const membership::ClusterConfig& config() const { return config_; }

  void start(Handler handler) override;
  Result<void> multicast(Bytes message, membership::Delivery delivery) override {
    return ring_.multicast(std::move(message), delivery);
  }
  void tell(NodeId member, Bytes message) override { ring_.tell(member, std::move(message)); }
  void drop_silent(std::uint64_t number) override { ring_.drop_silent(number); }
  void leave() override { ring_.leave(); }
  membership::RingStatus status() const override;
  Result<void> set_expected_votes(unsigned votes) override { return ring_.set_expected_votes(votes); }
  Result<void> cancel_wait_for_all() override { return ring_.cancel_wait_for_all(); }
  void set_lead(membership::Lead lead) override { ring_.set_lead(lead); }
  void set_congested(bool congested) override { ring_.set_congested(congested); }
  bool has_room(std::size_t size) override { return ring_.has_room(size); }
  Result<void> propose(membership::RingChange::Kind kind, Bytes payload) override {
    return ring_.propose(kind, std::move(payload));
  }
  void prepared(std::uint64_t id, Result<void> ready,
                std::shared_ptr<const membership::ClusterConfig> config) override;
  Result<void> set_device_vote(const RingId& view, const membership::QuorumDeviceVote& vote) override {
    return ring_.set_device_vote(view, vote);
  }

 private:
  struct Prepared {
    std::uint64_t id = 0;
    std::shared_ptr<const membership::ClusterConfig> config;
    std::unique_ptr<QuorumDevice> device;  // Not started; null unless `config` has a new one.
  };
  void start_device();
  void try_device(std::uint64_t id, Result<std::unique_ptr<QuorumDevice>> made);
  void apply(Prepared prepared);

  membership::Membership& ring_;
  membership::ClusterConfig config_;
  std::unique_ptr<QuorumDevice> device_;
  Make make_;
  MayRemove may_remove_;
  membership::View view_;             // As the ring asked about it last,
  membership::Quorum without_;        // and its judgement without the device.
  std::optional<Prepared> prepared_;  // The change under way.
};

}  // namespace systole::qdevice
