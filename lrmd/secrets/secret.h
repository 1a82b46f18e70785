// Secrets: parameters whose value in the CIB is "lrm://" and whose real value is in a file that only root can
// read. systoled cannot, so it runs `cibsecret --local` through the process helper.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/paths.h"
#include "base/ports.h"

namespace systole::lrmd {

inline constexpr std::string_view kSecretReference = "lrm://";
inline constexpr std::size_t kLongestSecret = 16384;

// /var/lib/pacemaker/lrm/secrets, which moves with the CIB directory beside it.
inline std::string secrets_directory(const Paths& paths) {
  const std::string_view cib = std::string_view(paths.cib).substr(0, paths.cib.find_last_not_of('/') + 1);
  const std::size_t slash = cib.rfind('/');
  return std::string(slash == std::string_view::npos ? "." : cib.substr(0, slash)) + "/lrm/secrets";
}

// `action` is one of:
//   read    prints each parameter's value, followed by a zero byte
//   digest  prints the value's MD5 sum
//   write   stores standard input
//   remove
inline ProcessSpec secret_tool(const Paths& paths, const std::string& action, const std::string& resource,
                               const std::vector<std::string>& parameters) {
  ProcessSpec spec;
  spec.argv = {
      paths.tools + "/systole", "cibsecret", "--local", secrets_directory(paths), "--", action, resource};
  spec.argv.insert(spec.argv.end(), parameters.begin(), parameters.end());
  spec.output_limit = 1 << 20;
  spec.urgent = true;
  return spec;
}

// Why the tool failed; empty if it succeeded.
std::string secret_tool_failure(const ProcessResult& result);

}  // namespace systole::lrmd
