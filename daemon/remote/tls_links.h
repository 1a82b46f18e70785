// The production links between members and remote nodes: TLS 1.3 with a pre-shared key, on one Asio loop. The
// key file is read for each connection, so it can be replaced while the daemons run.
#pragma once

#include "base/os/asio_runtime.h"
#include "controller/remote/link.h"

namespace systole::daemon {

class TlsDialer : public controller::Dialer {
 public:
  TlsDialer(AsioRuntime& runtime, Files& files, std::string key_path)
      : runtime_(runtime), files_(files), key_path_(std::move(key_path)) {}
  std::unique_ptr<controller::Link> dial(const controller::RemoteAddress& address,
                                         controller::Link::Events events) override;
  Result<void> check_key() const override;

 private:
  AsioRuntime& runtime_;
  Files& files_;
  std::string key_path_;
};

class TlsListener {
 public:
  using MakeLink = std::function<std::unique_ptr<controller::Link>(controller::Link::Events)>;
  using Accepted = std::function<void(const std::string& peer, const MakeLink& make)>;
  TlsListener(AsioRuntime& runtime, Files& files, std::string key_path, Accepted accepted);
  ~TlsListener();
  TlsListener(const TlsListener&) = delete;
  TlsListener& operator=(const TlsListener&) = delete;

  // Without an address, on all. The result is the port, which the system chooses if it is 0. kIo,
  // kInvalidArgument.
  Result<std::uint16_t> listen(const std::string& address, std::uint16_t port);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace systole::daemon
