// The host as an import sees it. It has the files, and looks up no host name: an import sends nothing.
#pragma once

#include "balancer/config/system.h"

namespace systole::importers {

class OfflineSystem final : public balancer::System {
 public:
  // With `host`, files are read as on that node, which matters for keepalived's @HOST and ${_INSTANCE}.
  explicit OfflineSystem(const balancer::System& real, std::string host = "")
      : real_(real), host_(std::move(host)) {}

  Result<std::string> read_file(const std::string& path) const override { return real_.read_file(path); }
  std::vector<std::string> glob(const std::string& pattern) const override { return real_.glob(pattern); }
  std::optional<Address> resolve_host(const std::string&, Family) const override {
    asked_for_host_ = true;
    return {};
  }
  std::optional<std::uint16_t> resolve_port(const std::string& name) const override {
    return real_.resolve_port(name);
  }
  bool has_user(const std::string& name) const override { return real_.has_user(name); }
  std::string host_name() const override { return host_.empty() ? real_.host_name() : host_; }

  bool was_asked_for_host() const { return asked_for_host_; }

 private:
  const balancer::System& real_;
  std::string host_;
  mutable bool asked_for_host_ = false;
};

}  // namespace systole::importers
