// TcpConnection: a node's connection to its arbitrator over TCP, with TLS or without. An I/O part, on one
// Asio loop.
#pragma once

#include <memory>

#include "base/os/asio_runtime.h"
#include "membership/config/config.h"
#include "qdevice/certificates.h"
#include "qdevice/net/connection.h"

namespace systole::qdevice {

class TcpConnection : public Connection {
 public:
  // Of `options` counts where the arbitrator is. `tls`: null for plain text.
  TcpConnection(AsioRuntime& runtime, const membership::DeviceOptions& options,
                std::shared_ptr<boost::asio::ssl::context> tls);
  ~TcpConnection() override;

  // For what is opened from now on; what is open is closed, without a callback.
  void use(std::shared_ptr<boost::asio::ssl::context> tls);

  void open(Handler handler) override;
  void send(const google::protobuf::MessageLite& message) override;
  void close() override;
  bool encrypted() const override;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace systole::qdevice
