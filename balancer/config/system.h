// What the parsers ask of the host. Tests and fuzz targets answer from memory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "balancer/config/address.h"
#include "base/result.h"

namespace systole::balancer {

class System {
 public:
  virtual ~System() = default;

  virtual Result<std::string> read_file(const std::string& path) const = 0;
  // The files that match a pattern with wildcards and braces, sorted.
  virtual std::vector<std::string> glob(const std::string& pattern) const = 0;
  virtual std::optional<Address> resolve_host(const std::string& name, Family family) const = 0;
  virtual std::optional<std::uint16_t> resolve_port(const std::string& name) const = 0;
  virtual bool has_user(const std::string& name) const = 0;
  virtual std::string host_name() const = 0;
};

const System& real_system();

}  // namespace systole::balancer
