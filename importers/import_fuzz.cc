// Any bytes, read as each format, give a translation or an error message, never a crash.
#include <cstdlib>

#include "balancer/config/memory_system.h"
#include "importers/import.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole::importers;
  systole::balancer::MemorySystem system;
  system.files = {{"/etc/main", std::string(reinterpret_cast<const char*>(data), size)},
                  {"/etc/ha.cf", "node a b\n"}};
  for (const Request& request :
       {Request{Format::kKeepalived, {"/etc/main"}, {{"a"}, {"b"}}},
        Request{Format::kHeartbeat, {"/etc/ha.cf", "/etc/main"}}, Request{Format::kCman, {"/etc/main"}}}) {
    const auto imported = import_files(request, system);
    if (!imported && imported.error().message.empty()) std::abort();
  }
  return 0;
}
