// Sets the daemon's stored state aside and brings it back; see Host::save_state(). Files are only renamed
// within the directory, which may be a mount point and is writable by the daemon's user.
#pragma once

#include <string>

#include "base/result.h"

namespace systole::crm::bootstrap {

Result<bool> save_state_files(const std::string& directory, const std::string& tag);
Result<void> restore_state_files(const std::string& directory, const std::string& tag);
Result<void> discard_state_files(const std::string& directory);

// Likewise for the cib.xml that the daemon has exported. Without its journal, the next daemon would report
// that the journal was lost, and offer to load the file. A file of Pacemaker stays where it is.
Result<void> save_export(const std::string& directory, const std::string& tag);
Result<void> restore_export(const std::string& directory, const std::string& tag);

}  // namespace systole::crm::bootstrap
