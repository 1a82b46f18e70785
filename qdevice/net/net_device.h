// NetDevice: an arbitrator as a quorum device (model net): greets it, reports views, beats, and tells the
// ring its vote. What the vote means is VoteKeeper's.
#pragma once

#include <map>
#include <memory>

#include "base/log.h"
#include "base/ports.h"
#include "membership/config/config.h"
#include "qdevice/device.h"
#include "qdevice/heuristics.h"
#include "qdevice/net/connection.h"
#include "qdevice/net/vote_keeper.h"
#include "qdevice/wire.h"

namespace systole::qdevice {

namespace wire {
class Vote;
}

class NetDevice : public QuorumDevice {
 public:
  // `ports`: clock, timers, processes.
  NetDevice(Ports ports, Logger log, const membership::ClusterConfig& config, NodeLife self,
            std::unique_ptr<Connection> connection);
  ~NetDevice() override;

  void start(Say say) override;
  void try_out(const membership::ClusterConfig& running, std::function<void(Result<void>)> done) override;
  void view(const membership::View& view, const membership::Quorum& without) override;
  void configure(const membership::ClusterConfig& config) override;
  void counted(const membership::Quorum& quorum) override;
  std::string problem() const override;

 private:
  Time now() const { return ports_.clock->now(); }
  void dial();
  void failed(const std::string& why);
  std::string unreached() const;
  void hang_up(bool dials_at_once);
  void received(const std::string& frame);
  void welcomed();
  void voted(const wire::Vote& vote);
  void beat();
  bool has_heuristics() const;
  void examine();
  void examined();
  void report();
  void flush();

  Ports ports_;
  Logger log_;
  membership::DeviceOptions options_;
  Greeting greeting_;
  std::unique_ptr<Connection> connection_;
  VoteKeeper keeper_;
  HeuristicsRunner heuristics_;
  Say say_;
  bool greeted_ = false;      // And welcomed.
  std::string last_problem_;  // Said once.
  membership::View view_;
  RingId examined_;                      // The view that heuristics have been awaited for.
  std::uint64_t after_ = 0;              // The view must be later than this for the vote; 0: it will do.
  std::uint64_t rival_ = 0;              // As QuorumDeviceVote::rival, of the vote for the view.
  std::map<std::uint64_t, Time> beats_;  // Not answered yet: when they were sent.
  std::uint64_t next_beat_ = 1;
  Time answered_, welcomed_;
  Timers::Id connect_timer_ = 0, beat_timer_ = 0, lease_timer_ = 0, examination_timer_ = 0;
};

}  // namespace systole::qdevice
