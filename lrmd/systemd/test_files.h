// For tests: the host's files, with systemd's directories moved below the test's own directory.
#pragma once

#include "lrmd/testing/test_world.h"

namespace systole::lrmd {

class PrivateSystemdFiles : public Files {
 public:
  explicit PrivateSystemdFiles(TestWorld& world) : world_(world) {}
  Result<Bytes> read(const std::string& path) override { return world_.files->read(moved(path)); }
  Result<void> write_atomic(const std::string& path, ByteView content, unsigned mode) override {
    return world_.files->write_atomic(moved(path), content, mode);
  }
  Result<Status> status(const std::string& path) override { return world_.files->status(moved(path)); }
  Result<std::vector<std::string>> list(const std::string& path) override {
    return world_.files->list(moved(path));
  }
  Result<void> remove(const std::string& path) override { return world_.files->remove(moved(path)); }
  Result<void> make_directory(const std::string& path, unsigned mode) override {
    return world_.files->make_directory(moved(path), mode);
  }

 private:
  std::string moved(const std::string& path) const {
    return path.find("/systemd/") == std::string::npos ? path : world_.dir + path;
  }

  TestWorld& world_;
};

}  // namespace systole::lrmd
