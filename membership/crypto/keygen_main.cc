// systole-keygen, also corosync-keygen: writes a new cluster key. By the second name it behaves as Corosync's
// tool does: sizes in bytes, a key that is there is replaced, and every mistake ends with 1.
#include <cstdio>

#include "base/command_line.h"
#include "base/os/asio_runtime.h"
#include "base/paths.h"
#include "membership/crypto/key.h"
#include "membership/crypto/seal.h"

namespace systole::membership {
namespace {

struct Wanted {
  std::string path = paths_from_environment().authkey;
  unsigned bytes = kNewKey;
  bool replace = false;  // What is there.
  std::string source;    // With `replace`: of random bytes; empty: the system's.
};

// At most `most` bytes, so that sources without an end will do.
Bytes read_from(std::FILE* file, std::size_t most) {
  Bytes bytes(most);
  bytes.resize(std::fread(bytes.data(), 1, bytes.size(), file));
  return bytes;
}

Result<Bytes> read_source(const std::string& source, std::size_t size) {
  std::FILE* const file = std::fopen(source.c_str(), "rb");
  if (file == nullptr)
    return fail(Errc::kNotFound, "cannot read random bytes from {}: name a file that can be read", source);
  Bytes key = read_from(file, size);
  (void)std::fclose(file);
  if (key.size() < size)
    return fail(Errc::kInvalidArgument, "{} has only {} bytes, and {} are needed", source, key.size(), size);
  return key;
}

Result<Bytes> random_key(const Wanted& wanted) {
  if (!wanted.source.empty()) return read_source(wanted.source, wanted.bytes);
  Bytes key(wanted.bytes);
  system_random()->fill(key);
  return key;
}

Result<void> write_key(const Wanted& wanted) {
  const auto files = posix_files();
  if (!wanted.replace) return generate_key(*files, *system_random(), wanted.path, wanted.bytes);
  const auto key = random_key(wanted);
  return key ? store_key(*files, wanted.path, *key) : fail(key.error());
}

// The key itself in hexadecimal digits, or its fingerprint.
int print_key(const std::string& name, const std::string& path, bool whole) {
  const auto key = load_key(*posix_files(), path);
  if (!key) {
    std::fprintf(stderr, "%s: %s\n", name.c_str(), key.error().message.c_str());
    return exit_code(key.error().code);
  }
  if (!whole) std::printf("%08x", key_fingerprint(*key));
  for (const std::uint8_t byte : whole ? *key : Bytes{}) std::printf("%02x", byte);
  std::puts("");
  return 0;
}

int run(const std::string& name, int argc, char** argv) {
  const bool corosync = name == "corosync-keygen";
  Wanted wanted;
  wanted.replace = corosync;
  CommandLine app(
      name + ": creates the key that all nodes of a cluster share; copy it to them over a secure channel");
  app.text("-k,--key-file", wanted.path, "File to write (default: " + wanted.path + ")");
  const unsigned unit = corosync ? 1 : 8;
  unsigned size = unit * unsigned{kNewKey};
  app.number("-s,--size", size, corosync ? "Size in bytes" : "Size in bits", unit * unsigned{kMinKey},
             unit * unsigned{kMaxKey});
  if (corosync)
    app.text("-r,--random-file", wanted.source, "File to take random bytes from (default: the system's)");
  bool less_secure = false;
  app.flag("-l,--less-secure", less_secure, "Accepted for compatibility; the key is always strong");
  bool store = false;
  app.flag(
      "--store", store,
      "Store the key from standard input, replacing any existing one (used by the daemon for key rotation)");
  bool fingerprint = false;
  app.flag(
      "--fingerprint", fingerprint,
      "Only print the existing key's fingerprint, as  systole ring  shows it, or why the key is unusable");
  bool print = false;
  app.flag("--print", print,
           "Only print the existing key (used by the daemon when corosync.conf is reloaded)");
  if (const auto done = app.parse(argc, argv)) return corosync && *done != 0 ? 1 : *done;
  if (fingerprint || print) return print_key(name, wanted.path, print);
  wanted.bytes = size / unit;
  const auto written =
      store ? store_key(*posix_files(), wanted.path, read_from(stdin, kMaxKey + 1)) : write_key(wanted);
  if (!written) {
    std::fprintf(stderr, "%s: %s\n", name.c_str(), written.error().message.c_str());
    return corosync ? 1 : exit_code(written.error().code);
  }
  if (!store)
    std::printf("Wrote a key of %u bytes to %s, readable by its owner alone.\n", wanted.bytes,
                wanted.path.c_str());
  return 0;
}

}  // namespace
}  // namespace systole::membership

int main(int argc, char** argv) {
  const std::string_view called = argc > 0 ? argv[0] : "systole-keygen";
  return systole::membership::run(std::string(called.substr(called.rfind('/') + 1)), argc, argv);
}
