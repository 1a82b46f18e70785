#include "daemon/node_device.h"

#include <utility>

#include "qdevice/disk/disk_device.h"
#include "qdevice/net/net_device.h"
#include "qdevice/net/tcp_connection.h"

namespace systole::daemon {

using membership::ClusterConfig;
using membership::DeviceOptions;

// A NetDevice whose certificates can be replaced.
class NodeDevice::Arbitrator : public qdevice::NetDevice {
 public:
  Arbitrator(const Ports& ports, const Parts& parts, const ClusterConfig& config,
             qdevice::TcpConnection* connection, qdevice::Credentials certificates)
      : NetDevice(ports, parts.log, config, parts.self, std::unique_ptr<qdevice::Connection>(connection)),
        tcp_(*connection),
        certificates_(std::move(certificates)) {}

  // False: it has these already.
  bool use(const Tls& tls, const ClusterConfig& config) {
    if (std::exchange(certificates_, tls.certificates) == tls.certificates) return false;
    tcp_.use(tls.context);
    configure(config);
    return true;
  }

 private:
  qdevice::TcpConnection& tcp_;
  qdevice::Credentials certificates_;
};

NodeDevice::NodeDevice(Parts parts, membership::Membership& ring, Setup& setup,
                       qdevice::DeviceRing::MayRemove may_remove)
    : parts_(std::move(parts)),
      ring_(ring, setup.config, first_device(setup), std::bind_front(&NodeDevice::make_arbitrator, this),
            std::move(may_remove)) {}

Ports NodeDevice::ports() const {
  return {.clock = &parts_.runtime.boot_clock(),
          .timers = &parts_.runtime.boot_timers(),
          .processes = &parts_.processes};
}

std::unique_ptr<qdevice::QuorumDevice> NodeDevice::first_device(Setup& setup) const {
  const ClusterConfig& config = setup.config;
  if (!config.quorum.device_votes) return nullptr;
  if (config.quorum.device.model == DeviceOptions::Model::kNet)
    return arbitrator(config, {std::move(setup.certificates), std::move(setup.device_tls)});
  return std::make_unique<qdevice::DiskDevice>(ports(), parts_.log, config, parts_.self,
                                               std::move(setup.disk));
}

std::unique_ptr<qdevice::QuorumDevice> NodeDevice::arbitrator(const ClusterConfig& config, Tls tls) const {
  auto connection =
      std::make_unique<qdevice::TcpConnection>(parts_.runtime, config.quorum.device, tls.context);
  return std::make_unique<Arbitrator>(ports(), parts_, config, connection.release(),
                                      std::move(tls.certificates));
}

// As at a start, `tls: on` connects in plain text if there are no certificates.
void NodeDevice::make_arbitrator(const ClusterConfig& config, const qdevice::DeviceRing::Made& made) {
  const DeviceOptions::Tls wanted = config.quorum.device.tls;
  if (wanted == DeviceOptions::Tls::kOff) return made(arbitrator(config, {}));
  read_certificates([this, config, wanted, made](Result<Tls> tls) {
    if (tls) return made(arbitrator(config, std::move(*tls)));
    if (wanted == DeviceOptions::Tls::kOn && tls.error().code == Errc::kNotFound)
      return made(arbitrator(config, {}));
    made(fail(tls.error()));
  });
}

void NodeDevice::read_certificates(std::function<void(Result<Tls>)> done) {
  const std::string& folder = parts_.certificate_folder;
  qdevice::load_credentials(
      parts_.processes, folder, [folder, done = std::move(done)](const Result<qdevice::Credentials>& read) {
        const auto context = read ? qdevice::client_context(*read) : fail(read.error());
        if (context) return done(Tls{*read, *context});
        done(fail(context.error().code, "{}: no certificates to use for the quorum device: {}", folder,
                  context.error().message));
      });
}

void NodeDevice::renew_certificates(const ClusterConfig& config) {
  const DeviceOptions& device = config.quorum.device;
  if (!config.quorum.device_votes || device.model != DeviceOptions::Model::kNet ||
      device.tls == DeviceOptions::Tls::kOff)
    return;
  read_certificates([this, device](const Result<Tls>& tls) {
    if (!tls) return parts_.log.warning("{}", tls.error().message);
    // Another reload may have replaced the device meanwhile.
    auto* const running = dynamic_cast<Arbitrator*>(ring_.device());
    if (running != nullptr && ring_.config().quorum.device == device && running->use(*tls, ring_.config()))
      parts_.log.notice("Using the certificates in {} for the quorum device", parts_.certificate_folder);
  });
}

}  // namespace systole::daemon
