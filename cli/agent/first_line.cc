#include "cli/agent/first_line.h"

#include <sstream>

#include "admin/session/host.h"
#include "base/input/encoding.h"

namespace systole::cli::agent {

std::string first_line_fault(const std::string& path) {
  const auto text = read_file(path);
  if (!text || text->starts_with("\177ELF")) return {};
  const std::string line = text->substr(0, text->find('\n'));
  if (line.starts_with(kUtf8ByteOrderMark))
    return "The script begins with a byte order mark; save it without one";
  if (!line.starts_with("#!")) return "The script does not begin with a line such as #!/bin/sh";
  if (line.find('\r') != std::string::npos)
    return fmt::format("The script has {} line ends; convert them with: sed -i 's/\\r{}/g' {}",
                       line.size() < text->size() ? "Windows (CRLF)" : "CR",
                       line.size() < text->size() ? "$/" : "/\\n", path);
  std::string interpreter;
  std::istringstream(line.substr(2)) >> interpreter;
  if (is_executable(interpreter)) return {};
  return fmt::format("The script's interpreter '{}' is not installed", interpreter);
}

}  // namespace systole::cli::agent
