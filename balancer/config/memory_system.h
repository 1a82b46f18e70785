// A System of files in memory, for tests and fuzz targets.
#pragma once

#include <fnmatch.h>

#include <map>

#include "balancer/config/system.h"

namespace systole::balancer {

class MemorySystem final : public System {
 public:
  std::map<std::string, std::string> files;

  Result<std::string> read_file(const std::string& path) const override {
    if (!files.contains(path)) return fail(Errc::kNotFound, "cannot read {}", path);
    return files.at(path);
  }
  std::vector<std::string> glob(const std::string& pattern) const override {
    std::vector<std::string> found;
    for (const auto& file : files) {
      if (fnmatch(pattern.c_str(), file.first.c_str(), FNM_PATHNAME) == 0) found.push_back(file.first);
    }
    return found;
  }
  std::optional<Address> resolve_host(const std::string& name, Family) const override {
    return name == "web1.example.org" ? parse_address("192.0.2.101") : std::nullopt;
  }
  std::optional<std::uint16_t> resolve_port(const std::string& name) const override {
    return name == "www" ? std::optional<std::uint16_t>(80) : std::nullopt;
  }
  bool has_user(const std::string&) const override { return false; }
  std::string host_name() const override { return "lb1.example.org"; }
};

}  // namespace systole::balancer
