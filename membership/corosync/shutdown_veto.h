// ShutdownVeto: answers no when Corosync asks whether it may shut down (corosync-cfgtool -H). Without
// Corosync this node would leave the cluster with its resources running, and be fenced.
#pragma once

#include <corosync/cfg.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <optional>

#include "base/lifetime.h"
#include "base/log.h"

namespace systole::membership {

class ShutdownVeto {
 public:
  ShutdownVeto(boost::asio::io_context& context, Logger log) : socket_(context), log_(std::move(log)) {}
  ~ShutdownVeto() { close(); }
  ShutdownVeto(const ShutdownVeto&) = delete;
  ShutdownVeto& operator=(const ShutdownVeto&) = delete;

  // Does nothing if it is open. Corosync may be too busy to accept it, so call this again and again.
  void open();
  void close();

 private:
  void watch();

  boost::asio::posix::stream_descriptor socket_;
  Logger log_;
  corosync_cfg_handle_t handle_ = 0;
  std::optional<Lifetime> connection_;
};

}  // namespace systole::membership
