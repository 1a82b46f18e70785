#include "daemon/remote/keyed_dialer.h"

#include <algorithm>

#include "lrmd/remote_keys.h"

namespace systole::daemon {
namespace {

struct UsableKey {
  std::string path;
  std::uint64_t fingerprint = 0;
};

// The key in `path` comes first, and without it there are none.
Result<std::vector<UsableKey>> usable_keys(Files& files, const std::string& path) {
  const auto own = lrmd::KeyFile::read(files, path);
  if (!own) return fail(own.error());
  if (!own->is_shared())
    return fail(Errc::kInvalidConfig, "{} is the key of one remote node, and not the shared one", path);
  std::vector<UsableKey> keys{{path, own->fingerprint()}};
  for (const char* ending : {lrmd::kNextKeyEnding, lrmd::kOldKeyEnding}) {
    const auto spare = lrmd::KeyFile::read(files, path + ending);
    if (spare && spare->is_shared() &&
        std::ranges::count(keys, spare->fingerprint(), &UsableKey::fingerprint) == 0)
      keys.push_back({path + ending, spare->fingerprint()});
  }
  return keys;
}

}  // namespace

std::unique_ptr<controller::Link> KeyedDialer::dial(const controller::RemoteAddress& address,
                                                    controller::Link::Events events) {
  // Without a usable key, the attempt fails and says why.
  const auto keys = usable_keys(files_, key_path_).value_or(std::vector<UsableKey>());
  const auto key = std::ranges::find(keys, address.key, &UsableKey::fingerprint);
  return TlsDialer(runtime_, files_, key == keys.end() ? key_path_ : key->path)
      .dial(address, std::move(events));
}

Result<void> KeyedDialer::check_key() const {
  return usable_keys(files_, key_path_).transform([](const auto&) {});
}

Result<controller::SharedKeys> KeyedDialer::keys() const {
  return usable_keys(files_, key_path_).transform([this](const std::vector<UsableKey>& usable) {
    controller::SharedKeys keys{key_path_, {}};
    for (const UsableKey& key : usable) keys.fingerprints.push_back(key.fingerprint);
    return keys;
  });
}

}  // namespace systole::daemon
