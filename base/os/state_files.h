// Files for a daemon that must keep small state while its disk is full.
//
// Replacing a file needs a free block. Where that fails, the content is stored without one:
//  - It is written over the old content, if both fit in one sector. A disk writes a sector whole or not at
//    all. The file's size changes in a separate step, so a power loss may leave zero bytes after the text.
//  - A copy-on-write file system needs a block for that too, but keeps room for metadata. There the content
//    goes into an extended attribute, which counts instead of the file's own content.
// Either way the file must exist already.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/ports.h"

namespace systole {

// As posix_files(). Paths that begin with one of `prefixes` are treated as above; they must hold text.
std::unique_ptr<Files> state_files(std::vector<std::string> prefixes);

}  // namespace systole
