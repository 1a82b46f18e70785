// DeviceRecord: the file quorum-device-NODEID, from which a node that restarts learns by which quorum device
// the cluster counts. Its corosync.conf may have been edited for a reload that has not happened.
#pragma once

#include "base/log.h"
#include "base/ports.h"
#include "membership/quorum/counted_device.h"

namespace systole::membership {

class DeviceRecord {
 public:
  // Error: kUnsupported if the file has a newer format. Only reads.
  static Result<void> check_format(Files& files, const std::string& directory, NodeId self);
  // A node without a record of this cluster goes by `config`, and stores that. Errors: kIo, if the file
  // cannot be read; as check_format().
  static Result<DeviceRecord> load(Files& files, const std::string& directory, NodeId self,
                                   const ClusterConfig& config, const Logger& log);

  const CountedDevice& found() const { return found_; }
  // Durable before it returns. May be called on any thread.
  Result<void> store(const CountedDevice& device) const;

 private:
  DeviceRecord(Files& files, std::string path, std::string cluster)
      : files_(&files), path_(std::move(path)), cluster_(std::move(cluster)) {}

  Files* files_;
  std::string path_, cluster_;
  CountedDevice found_;
};

}  // namespace systole::membership
