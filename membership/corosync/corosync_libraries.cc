#include "membership/corosync/corosync_libraries.h"

#include <dlfcn.h>

namespace systole::membership {

std::vector<void*> CorosyncLibraries::open_all() {
  std::vector<void*> handles;
  for (const char* file :
       {"libcfg.so.7", "libcmap.so.4", "libcpg.so.4", "libquorum.so.5", "libvotequorum.so.8"}) {
    if (void* handle = ::dlopen(file, RTLD_NOW | RTLD_LOCAL))
      handles.push_back(handle);
    else if (problem_.empty())
      problem_ = ::dlerror();
  }
  return handles;
}

void* CorosyncLibraries::find(const char* name) {
  for (void* handle : handles_)
    if (void* function = ::dlsym(handle, name)) return function;
  if (problem_.empty()) problem_ = fmt::format("they have no function {}", name);
  return nullptr;
}

const CorosyncLibraries& corosync() {
  static const CorosyncLibraries libraries;
  return libraries;
}

Result<void> load_corosync_libraries() {
  if (corosync().problem().empty()) return {};
  return fail(Errc::kInvalidConfig,
              "corosync.conf has `provider: corosync`, and Corosync's libraries cannot be loaded ({}): "
              "install Corosync 3.1 or later",
              corosync().problem());
}

}  // namespace systole::membership
