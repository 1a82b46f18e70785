#include "cli/agent/trace.h"

#include "admin/session/host.h"

namespace systole::cli::agent {

std::string Trace::text() const {
  const auto text = read_file(directory_.path() + "/" + kFile);
  return text ? *text : fmt::format("The trace cannot be read: {}\n", text.error().message);
}

}  // namespace systole::cli::agent
