// NodeDevice: this node's quorum device, from the daemon's start to its end. It makes the device that
// corosync.conf names, at the start and at each reload, and gives an arbitrator its certificates.
#pragma once

#include "base/os/asio_runtime.h"
#include "daemon/startup.h"
#include "qdevice/device_ring.h"

namespace systole::daemon {

class NodeDevice {
 public:
  struct Parts {
    AsioRuntime& runtime;
    Processes& processes;  // They run as root, who alone may read the certificates.
    Logger log;
    std::string certificate_folder;
    NodeLife self;
  };
  // Takes the disk and the certificates out of `setup`.
  NodeDevice(Parts parts, membership::Membership& ring, Setup& setup,
             qdevice::DeviceRing::MayRemove may_remove);

  membership::Membership& ring() { return ring_; }  // With the device beside it.
  // After a reload: certificates may have been copied here since the start, or renewed.
  void renew_certificates(const membership::ClusterConfig& config);

 private:
  struct Tls {
    qdevice::Credentials certificates;
    std::shared_ptr<boost::asio::ssl::context> context;  // Null: plain text.
  };
  class Arbitrator;
  Ports ports() const;
  std::unique_ptr<qdevice::QuorumDevice> first_device(Setup& setup) const;
  std::unique_ptr<qdevice::QuorumDevice> arbitrator(const membership::ClusterConfig& config, Tls tls) const;
  void make_arbitrator(const membership::ClusterConfig& config, const qdevice::DeviceRing::Made& made);
  void read_certificates(std::function<void(Result<Tls>)> done);

  Parts parts_;
  qdevice::DeviceRing ring_;
};

}  // namespace systole::daemon
