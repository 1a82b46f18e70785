// Any bytes give a configuration or an error with a place, never a crash.
#include <cstdlib>

#include "balancer/config/front_ends.h"
#include "balancer/config/memory_system.h"
#include "balancer/config/values.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole::balancer;
  const std::string text(reinterpret_cast<const char*>(data), size);
  MemorySystem system;
  system.files = {{"/etc/main", text}, {"/etc/part.conf", "real_server 192.0.2.9 80 {\n}\n"}};
  detect_format(text);
  try {
    to_ipvsadm_rules(healthy_table(read_keepalived("/etc/main", text, system).config));
  } catch (const Refusal& refusal) {
    if (!refusal.message.starts_with("/etc/")) std::abort();
  }
  return 0;
}
