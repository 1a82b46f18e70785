// DirectorReader: fetches the status of this node's load balancer directors for the local API, without
// blocking.
#pragma once

#include <functional>
#include <memory>

#include "base/lifetime.h"
#include "base/paths.h"
#include "base/ports.h"

namespace systole::ipc {
class DirectorRequest;  // ipc/systole.pb.h
class Response;
}  // namespace systole::ipc

namespace systole::daemon {

class DirectorReader {
 public:
  using Done = std::function<void(const ipc::Response&)>;
  static constexpr Seconds kPatience{2};
  static constexpr std::size_t kMostBytes = 900U
                                            << 10;  // Of all statuses together: they go through the ring.

  DirectorReader(Ports ports, Paths paths) : ports_(ports), paths_(std::move(paths)) {}

  // Response.directors gets an entry for each of the resources whose director listens here.
  void read(const ipc::DirectorRequest& request, Done done);

 private:
  struct Reading;
  void collect(const std::shared_ptr<Reading>& reading);

  Ports ports_;
  Paths paths_;
  Lifetime alive_;
};

}  // namespace systole::daemon
