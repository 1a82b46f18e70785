#include "ipc/confined_root.h"

#include <endian.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <cerrno>
#include <cstdint>
#include <cstring>
#include <filesystem>

namespace systole::ipc {
namespace {

// The attribute's value, as the kernel wants it: little-endian, with the entries in the order of their tags.
struct AccessList {
  posix_acl_xattr_header header;
  posix_acl_xattr_entry entries[5];
};

posix_acl_xattr_entry list_entry(std::uint16_t tag, mode_t rights) {
  return {htole16(tag), htole16(static_cast<std::uint16_t>(rights & 7U)),
          0};  // Only ACL_USER has an id: root's.
}

Result<void> grant_to_root(const std::string& path, mode_t rights) {
  if (struct stat file{}; ::stat(path.c_str(), &file) == 0) {
    if (file.st_uid == 0) return {};
    const mode_t group = file.st_mode >> 3U;
    const AccessList list{{htole32(POSIX_ACL_XATTR_VERSION)},
                          {list_entry(ACL_USER_OBJ, file.st_mode >> 6U), list_entry(ACL_USER, rights),
                           list_entry(ACL_GROUP_OBJ, group), list_entry(ACL_MASK, group | rights),
                           list_entry(ACL_OTHER, file.st_mode)}};
    if (::setxattr(path.c_str(), "system.posix_acl_access", &list, sizeof list, 0) == 0) return {};
  }
  return fail(Errc::kIo,
              "cannot add root to the access control list of {}: {}; services that run as root without "
              "CAP_DAC_OVERRIDE cannot use the cluster's tools",
              path, std::strerror(errno));
}

}  // namespace

Result<void> admit_confined_root(const std::string& socket) {
  return grant_to_root(socket, ACL_READ | ACL_WRITE).and_then([&] {
    return grant_to_root(std::filesystem::path(socket).replace_filename("."), ACL_READ | ACL_EXECUTE);
  });
}

}  // namespace systole::ipc
