#include "cli/tool/scratch_directory.h"

#include <cstdlib>
#include <filesystem>

#include "admin/session/host.h"

namespace systole::cli {

ScratchDirectory::ScratchDirectory(const Context& context) {
  const std::string parent = context.variable("TMPDIR");
  path_ = (parent.empty() ? "/tmp" : parent) + "/crm.XXXXXX";
  if (::mkdtemp(path_.data()) == nullptr) path_.clear();
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

Result<std::string> ScratchDirectory::write(const std::string& name, std::string_view content) const {
  if (path_.empty())
    return fail(Errc::kIo, "Could not make a temporary directory; set $TMPDIR to a writable one");
  const std::filesystem::path file = std::filesystem::path(path_) / name;
  std::error_code ignored;  // Writing the file reports it.
  std::filesystem::create_directories(file.parent_path(), ignored);
  return write_file(file.string(), content).transform([&] { return file.string(); });
}

}  // namespace systole::cli
