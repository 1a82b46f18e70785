#include "cli/fencing/secret_store.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "admin/session/host.h"
#include "lrmd/remote_keys.h"

namespace systole::cli {
namespace {

constexpr const char *kHistoryDirectory = ".replaced", *kSetAsideDirectory = ".set-aside";
constexpr std::string_view kHistoryHeader = "systole-replaced-secrets 1\n";
constexpr std::size_t kLongestKeyFile = 1 << 19;

bool is_remote_key(const std::string& name) { return name == lrmd::kRemoteKeyName; }

}  // namespace

SecretName SecretStore::secret_named(const std::string& name) {
  const std::size_t slash = name.find('/');
  return {name.substr(0, slash), slash == std::string::npos ? "" : name.substr(slash + 1)};
}

std::string SecretStore::path_of(const std::string& name) const {
  return is_remote_key(name) ? key_.path : directory_ + "/" + name;
}

Result<std::string> SecretStore::read(const std::string& name) const {
  if (!is_remote_key(name)) return files_.read(secret_named(name));
  auto content = read_file(key_.path, kLongestKeyFile);
  if (!content) return content;
  const auto key = lrmd::KeyFile::parse(Bytes(content->begin(), content->end()));
  if (!key || !key->is_shared()) return fail(Errc::kCorrupt, "{} is not a shared key", key_.path);
  return content;
}

// A history that cannot be read counts as empty. Other members have it too.
lrmd::SecretCopy::History SecretStore::history_of(const std::string& name) const {
  const auto text = read_file(fmt::format("{}/{}/{}", directory_, kHistoryDirectory, name));
  if (!text || !text->starts_with(kHistoryHeader)) return {};
  return lrmd::parse_copies(text->substr(kHistoryHeader.size()))
      .value_or(lrmd::SecretCopies())[name]
      .replaced;
}

lrmd::SecretCopy SecretStore::copy_of(const std::string& name) const {
  using State = lrmd::SecretCopy::State;
  if (is_remote_key(name) &&
      (file_exists(key_.path + lrmd::kNextKeyEnding) || file_exists(key_.path + lrmd::kOldKeyEnding)))
    return {State::kRotating};
  if (const auto value = read(name))
    return {State::kIntact, lrmd::secret_mark(cluster_, name, *value), history_of(name)};
  return {file_exists(path_of(name)) ? State::kDamaged : State::kMissing, "", history_of(name)};
}

Result<lrmd::SecretCopies> SecretStore::list() const {
  lrmd::SecretCopies copies{{lrmd::kRemoteKeyName, copy_of(lrmd::kRemoteKeyName)}};
  for (const std::string& directory : {directory_, directory_ + "/" + kHistoryDirectory}) {
    const auto names = SecretFiles(directory).list();
    if (!names) return fail(names.error());
    for (const SecretName& each : *names) {
      const std::string name = each.resource + "/" + each.parameter;
      if (check_secret_name(each) && !copies.contains(name)) copies[name] = copy_of(name);
    }
  }
  return copies;
}

// It makes the directories on the way, for root alone.
Result<std::string> SecretStore::hidden_path(const char* directory, const std::string& name) const {
  const SecretName secret = secret_named(name);
  if (auto named = check_secret_name(secret); !named) return fail(named.error());
  std::string path = directory_;
  for (const std::string& part : {std::string(directory), secret.resource}) {
    path += "/" + part;
    if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
      return fail(Errc::kIo, "Cannot create {}: {}", path, std::strerror(errno));
  }
  return path + "/" + secret.parameter;
}

Result<void> SecretStore::store_history(const std::string& name,
                                        const lrmd::SecretCopy::History& history) const {
  if (is_remote_key(name) || history == history_of(name)) return {};
  return hidden_path(kHistoryDirectory, name).and_then([&](const std::string& path) {
    return write_file(path, std::string(kHistoryHeader) + lrmd::copies_text({{name, {.replaced = history}}}));
  });
}

// The history is written last. If it were ahead of the value, the old value would look as if it had been set
// again.
Result<bool> SecretStore::change(const SecretName& name, const std::optional<std::string>& value) const {
  if (auto named = check_secret_name(name); !named) return fail(named.error());
  const std::string whole = name.resource + "/" + name.parameter;
  lrmd::SecretCopy before = copy_of(whole);
  if (auto done = value ? files_.write(name, *value) : files_.remove(name); !done) return fail(done.error());
  if (before.mark == (value ? lrmd::secret_mark(cluster_, whole, *value) : "")) return false;
  if (!before.mark.empty()) ++before.replaced[before.mark];
  return store_history(whole, before.replaced).transform([] { return true; });
}

// No earlier file is overwritten, and a repeated attempt makes no further one.
Result<std::string> SecretStore::set_aside(const std::string& name) const {
  auto content = read_file(path_of(name));
  if (!content) return content;
  auto first = is_remote_key(name) ? Result<std::string>(key_.path + ".set-aside")
                                   : hidden_path(kSetAsideDirectory, name);
  if (!first) return first;
  std::string path = *first;
  for (int number = 2; file_exists(path); path = fmt::format("{}-{}", *first, number++))
    if (const auto there = read_file(path); there && *there == *content) return path;
  return write_file(path, *content).transform([&] { return path; });
}

Result<void> SecretStore::write_key(const std::string& content) const {
  const auto let_group_read = [this](const std::string& path, mode_t mode) -> Result<void> {
    if (::chown(path.c_str(), static_cast<uid_t>(-1), key_.group) == 0 && ::chmod(path.c_str(), mode) == 0)
      return {};
    return fail(Errc::kIo, "Cannot let the daemon read {}: {}", path, std::strerror(errno));
  };
  // A link stays, and the file behind it changes.
  const std::string path = file_exists(key_.path) ? resolved_path(key_.path) : key_.path;
  const std::string directory = std::filesystem::path(path).parent_path();
  if (::mkdir(directory.c_str(), 0700) == 0)
    if (auto opened = let_group_read(directory, 0750); !opened) return opened;
  return write_file(path, content).and_then([&] { return let_group_read(path, 0640); });
}

Result<std::string> SecretStore::take(const std::string& name, const lrmd::SecretCopy& right,
                                      const std::string& value, bool keep) const {
  if (lrmd::secret_mark(cluster_, name, value) != right.mark)
    return fail(Errc::kConflict, "The other member did not send the value that it had announced");
  auto kept = keep ? set_aside(name) : std::string();
  if (!kept) return kept;
  return (is_remote_key(name) ? write_key(value) : files_.write(secret_named(name), value))
      .and_then([&] { return store_history(name, right.replaced); })
      .transform([&] { return *kept; });
}

}  // namespace systole::cli
