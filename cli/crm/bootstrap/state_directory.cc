#include "cli/crm/bootstrap/state_directory.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <vector>

#include "admin/session/host.h"
#include "cib/identity/export_state.h"

namespace systole::crm::bootstrap {
namespace {

std::string saved_prefix(const std::string& tag) { return "saved-" + tag + "."; }

std::vector<std::string> files_in_use(const std::string& directory) {
  std::vector<std::string> names = cli::list_folder(directory);
  std::erase_if(names,
                [](const std::string& name) { return name.starts_with("saved-") || name == "lost+found"; });
  return names;
}

Result<void> rename_within(const std::string& directory, const std::string& from, const std::string& to) {
  const std::string source = directory + "/" + from, target = directory + "/" + to;
  if (cli::file_exists(target)) return fail(Errc::kExists, "Cannot rename {}: {} exists", source, target);
  if (std::rename(source.c_str(), target.c_str()) != 0)
    return fail(Errc::kIo, "Cannot rename {}: {}", source, std::strerror(errno));
  return {};
}

}  // namespace

Result<bool> save_state_files(const std::string& directory, const std::string& tag) {
  const std::vector<std::string> names = files_in_use(directory);
  for (const std::string& name : names)
    if (auto moved = rename_within(directory, name, saved_prefix(tag) + name); !moved)
      return fail(moved.error());
  return !names.empty();
}

Result<void> restore_state_files(const std::string& directory, const std::string& tag) {
  const std::string prefix = saved_prefix(tag);
  for (const std::string& name : cli::list_folder(directory)) {
    if (!name.starts_with(prefix)) continue;
    if (auto moved = rename_within(directory, name, name.substr(prefix.size())); !moved) return moved;
  }
  return {};
}

Result<void> save_export(const std::string& directory, const std::string& tag) {
  if (!cli::read_file(directory + "/cib.xml").value_or("").starts_with(cib::kExportMark)) return {};
  return rename_within(directory, "cib.xml", "cib.xml.saved-" + tag);
}

// A daemon that ran meanwhile has exported the state that is discarded.
Result<void> restore_export(const std::string& directory, const std::string& tag) {
  const std::string saved = "cib.xml.saved-" + tag;
  if (!cli::file_exists(directory + "/" + saved)) return {};
  return cli::remove_file(directory + "/cib.xml").and_then([&] {
    return rename_within(directory, saved, "cib.xml");
  });
}

Result<void> discard_state_files(const std::string& directory) {
  for (const std::string& name : files_in_use(directory)) {
    const std::string path = fmt::format("{}/{}", directory, name);
    if (std::remove(path.c_str()) != 0)
      return fail(Errc::kIo, "Cannot remove {}: {}", path, std::strerror(errno));
  }
  return {};
}

}  // namespace systole::crm::bootstrap
