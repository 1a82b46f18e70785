#include "membership/corosync/corosync_libraries.h"

namespace systole::membership {

CorosyncLibraries::CorosyncLibraries()
    : SharedLibrary(
          {{"libcfg.so.7", "libcmap.so.4", "libcpg.so.4", "libquorum.so.5", "libvotequorum.so.8"},
           "`provider: corosync` in corosync.conf needs the client library of Corosync 3.1 or later",
           "corosync",
           "corosynclib",
           "corosync"}) {}

const CorosyncLibraries& corosync() {
  static const CorosyncLibraries libraries;
  return libraries;
}

Result<void> load_corosync_libraries() {
  return corosync().loaded().transform_error(
      [](const Error& error) { return Error{Errc::kInvalidConfig, error.message}; });
}

}  // namespace systole::membership
