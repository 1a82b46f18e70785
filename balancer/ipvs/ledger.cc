#include "balancer/ipvs/ledger.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <set>
#include <sstream>

namespace systole::balancer {
namespace {

constexpr const char* kLedgerHeader = "systole-lvs-ledger 1";

// A namespace's inode number is reused when it is deleted; its cookie (Linux 5.14) is not.
std::uint64_t namespace_number() {
  const Fd probe(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  std::uint64_t cookie = 0;
  socklen_t size = sizeof cookie;
  if (::getsockopt(probe.get(), SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &size) == 0) return cookie;
  struct stat status {};
  return ::stat("/proc/self/ns/net", &status) == 0 ? status.st_ino : 0;
}

Error ledger_error(const std::string& path, int number) {
  return {number == EACCES || number == EPERM ? Errc::kDenied : Errc::kIo,
          fmt::format("Could not record the host's settings in {}: {}", path, std::strerror(number))};
}

// A setting that no longer exists needs no restoring.
Result<void> restore_setting(const Setting& setting, Settings& settings) {
  if (settings.holds(setting)) return {};
  auto written = settings.write(setting);
  if (!written && (written.error().code == Errc::kNotFound || written.error().code == Errc::kUnsupported))
    return {};
  return written;
}

}  // namespace

std::string ledger_directory() {
  const char* chosen = std::getenv("SYSTOLE_LVS_DIR");
  return fmt::format("{}/net-{}", chosen != nullptr && *chosen != '\0' ? chosen : "/run/systole-lvs",
                     namespace_number());
}

std::string safe_name(const std::string& text) {
  std::string name;
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    if ((byte < 128 && std::isalnum(byte) != 0) || character == '.' || character == '-')
      name += character;
    else
      name += fmt::format("_{:02x}", byte);
  }
  return name;
}

Result<Ledger> Ledger::open(const std::string& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return fail(ledger_error(directory, error.value()));
  Fd lock(::open((directory + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!lock.open()) return fail(ledger_error(directory, errno));
  while (::flock(lock.get(), LOCK_EX) != 0)
    if (errno != EINTR) return fail(ledger_error(directory, errno));
  Ledger ledger(directory + "/ledger", std::move(lock));
  if (const auto loaded = ledger.load(); !loaded) return fail(loaded.error());
  return ledger;
}

Result<void> Ledger::load() {
  std::ifstream file(path_);
  if (!file) return {};
  std::string header;
  std::getline(file, header);
  bool valid = header == kLedgerHeader;
  Entry* entry = nullptr;
  for (std::string kind, name, value; valid && file >> kind;) {
    valid = static_cast<bool>(file >> std::quoted(name) >> std::quoted(value));
    std::uint64_t number = 0;
    if (kind == "original") {
      entry = &entries_[name];
      entry->original = value;
    } else if (kind == "overwritten" && entry != nullptr) {
      entry->overwritten.push_back({name, value});
    } else if (kind == "claim" && entry != nullptr && file >> number) {
      entry->claims.push_back({name, value, number});
      last_number_ = std::max(last_number_, number);
    } else {
      valid = false;
    }
  }
  if (valid) return {};
  return fail(Errc::kCorrupt, "{} is damaged or from a later version; stop the load balancers and remove it",
              path_);
}

Result<void> Ledger::save() const {
  const std::string temporary = path_ + ".new";
  std::ofstream file(temporary);
  file << kLedgerHeader << '\n';
  for (const auto& [key, entry] : entries_) {
    if (entry.claims.empty()) continue;
    file << "original " << std::quoted(key) << ' ' << std::quoted(entry.original) << '\n';
    for (const Setting& other : entry.overwritten)
      file << "overwritten " << std::quoted(other.key) << ' ' << std::quoted(other.value) << '\n';
    for (const Claim& one : entry.claims)
      file << "claim " << std::quoted(one.owner) << ' ' << std::quoted(one.value) << ' ' << one.number
           << '\n';
  }
  file.close();
  if (!file || ::rename(temporary.c_str(), path_.c_str()) != 0) return fail(ledger_error(path_, errno));
  return {};
}

std::vector<std::string> Ledger::owners_of(const std::string& key) const {
  std::vector<std::string> owners;
  if (const auto entry = entries_.find(key); entry != entries_.end())
    for (const Claim& one : entry->second.claims) owners.push_back(one.owner);
  return owners;
}

std::vector<Setting> Ledger::claims_of(const std::string& owner) const {
  std::map<std::uint64_t, Setting> by_number;
  for (const auto& [key, entry] : entries_)
    for (const Claim& one : entry.claims)
      if (one.owner == owner) by_number[one.number] = {key, one.value};
  std::vector<Setting> claims;
  claims.reserve(by_number.size());
  for (auto& numbered : by_number) claims.push_back(std::move(numbered.second));
  return claims;
}

std::vector<Setting> Ledger::in_force(const std::string& owner) const {
  std::vector<Setting> claims = claims_of(owner);
  for (Setting& setting : claims) setting.value = entries_.at(setting.key).claims.back().value;
  return claims;
}

void Ledger::disown(const std::string& owner, const std::string& key) {
  if (const auto entry = entries_.find(key); entry != entries_.end())
    std::erase_if(entry->second.claims, [&](const Claim& one) { return one.owner == owner; });
}

Result<void> Ledger::claim(const std::string& owner, const std::vector<Setting>& wanted, Settings& settings,
                           const Logger& log) {
  const std::vector<Setting> before = claims_of(owner);
  auto acquired = acquire(owner, wanted, settings, log);
  if (acquired) return release_others(owner, wanted, settings);
  const auto undone =
      acquire(owner, before, settings, log).and_then([&] { return release_others(owner, before, settings); });
  if (!undone) log.warning("{}", undone.error().message);
  return acquired;
}

Result<void> Ledger::note_original(const std::string& key, Settings& settings) {
  if (!owners_of(key).empty()) return {};
  const auto original = settings.read(key);
  if (!original) return fail(original.error());
  Entry& entry = entries_[key] = {*original, {}, {}};
  for (const std::string& other : settings.overwritten_by(key))
    if (const auto value = settings.read(other)) entry.overwritten.push_back({other, *value});
  return {};
}

Result<void> Ledger::acquire(const std::string& owner, const std::vector<Setting>& wanted, Settings& settings,
                             const Logger& log) {
  for (const Setting& setting : wanted)
    if (auto noted = note_original(setting.key, settings); !noted) return noted;
  for (const Setting& setting : wanted) {
    std::vector<Claim>& claims = entries_[setting.key].claims;
    const auto unchanged = [&](const Claim& one) { return one.owner == owner && one.value == setting.value; };
    if (std::any_of(claims.begin(), claims.end(), unchanged)) continue;
    disown(owner, setting.key);
    if (!claims.empty() && claims.back().value != setting.value)
      log.warning("{} sets the {} to \"{}\", overriding \"{}\" of {}; all services of a host share it", owner,
                  setting.key, setting.value, claims.back().value, claims.back().owner);
    claims.push_back({owner, setting.value, ++last_number_});
  }
  if (wanted.empty()) return {};
  if (auto saved = save(); !saved) return saved;
  for (const Setting& setting : wanted) {
    const Setting latest{setting.key, entries_[setting.key].claims.back().value};
    if (settings.holds(latest)) continue;
    if (auto written = settings.write(latest); !written) return written;
  }
  return {};
}

Result<void> Ledger::release_others(const std::string& owner, const std::vector<Setting>& kept,
                                    Settings& settings) {
  std::set<std::string> keys;
  for (const Setting& setting : kept) keys.insert(setting.key);
  const std::vector<Setting> claims = claims_of(owner);
  Result<void> outcome;
  bool changed = false;
  for (auto setting = claims.rbegin(); setting != claims.rend(); ++setting) {
    if (keys.contains(setting->key)) continue;
    changed = true;
    if (auto released = release(owner, setting->key, settings); !released && outcome) outcome = released;
  }
  const auto saved = changed ? save() : Result<void>();
  return outcome ? saved : outcome;
}

// The claim stays if the setting cannot be restored, so that the next attempt finds it.
Result<void> Ledger::release(const std::string& owner, const std::string& key, Settings& settings) {
  const Entry& entry = entries_.at(key);
  const auto other = std::find_if(entry.claims.rbegin(), entry.claims.rend(),
                                  [&](const Claim& one) { return one.owner != owner; });
  const bool last = other == entry.claims.rend();
  const bool changes = last && !entry.overwritten.empty() && !settings.holds({key, entry.original});
  if (auto restored = restore_setting({key, last ? entry.original : other->value}, settings); !restored)
    return restored;
  for (const Setting& setting : entry.overwritten) {
    if (!changes) break;
    const bool claimed = !owners_of(setting.key).empty();
    const std::string& value = claimed ? entries_.at(setting.key).claims.back().value : setting.value;
    if (auto restored = restore_setting({setting.key, value}, settings); !restored) return restored;
  }
  disown(owner, key);
  return {};
}

}  // namespace systole::balancer
