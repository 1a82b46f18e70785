// The few things that the agent does with files.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace systole::agents::postgresql {

using Path = std::filesystem::path;

inline Path beside(const Path& path, std::string_view suffix) { return path.string() + std::string(suffix); }

std::optional<std::string> read_text(const Path& path);
Result<void> write_text(const Path& path, std::string_view text);  // Whole and durable, for the owner alone.
// Into a file of a fixed size, in place. That needs no free space, and does not wait for other files.
Result<void> overwrite_text(const Path& path, std::string text);
std::string read_part(const Path& path, std::uint64_t offset, std::size_t size);  // Less if it has less.
bool is_full(const Path& path);      // Its file system has no room for one more segment of the WAL.
bool is_there(const Path& path);     // A link that leads nowhere is.
Path link_target(const Path& link);  // Empty unless it is a link that leads somewhere.
bool is_mount_point(const Path& path);
std::vector<std::string> names_in(const Path& directory);  // Empty if it cannot be read.
Result<void> sync_to_disk(const Path& path);
// These are durable when they return.
Result<void> move_to(const Path& from, const Path& to);
Result<void> copy_to(const Path& from, const Path& to);  // One file, over what is there.
Result<void> erase(const Path& path);                    // With all that is in it. It need not exist.

}  // namespace systole::agents::postgresql
