// Machine: this host's sysctls and programs, behind an interface so that tests can replace them.
#pragma once

#include <string>
#include <vector>

#include "base/net/address.h"
#include "base/result.h"

namespace systole::balancer {

class Machine {
 public:
  virtual ~Machine() = default;

  // Names are paths below /proc/sys. Fields of a value are separated by one space. Errors: kNotFound,
  // kDenied, kInvalidArgument (the kernel refuses the value), kIo.
  virtual Result<std::string> read_sysctl(const std::string& name) = 0;
  virtual Result<void> write_sysctl(const std::string& name, const std::string& value) = 0;
  virtual std::vector<std::string> list_sysctls(const std::string& directory) = 0;
  // As in address_label.h, for all interfaces.
  virtual Result<std::optional<std::uint32_t>> read_label(const Address& address) = 0;
  virtual Result<void> write_label(const Address& address, std::optional<std::uint32_t> label) = 0;
  // Runs a system program without a shell, for at most 15 s, and returns its output. kUnsupported: it is not
  // installed. kIo: it failed.
  virtual Result<std::string> run(const std::vector<std::string>& words, const std::string& input) = 0;
};

Machine& real_machine();

// The words of `text`, separated by one space.
std::string squeeze_blanks(const std::string& text);

}  // namespace systole::balancer
