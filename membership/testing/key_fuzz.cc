// Key files from anywhere: Corosync's authkey, Heartbeat's authkeys, and what is neither.
#include "base/check.h"
#include "membership/crypto/key.h"
#include "membership/testing/memory_files.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole;
  using namespace systole::membership;
  MemoryFiles files;
  files.files["/key"] = {Bytes(data, data + size), 0400};
  if (const auto key = load_key(files, "/key")) check(key->size() >= kMinSecret, "no short key is taken");
  return 0;
}
