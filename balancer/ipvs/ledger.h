// Ledger: which owner needs which value of a setting, and what the setting was before the first of them. It
// is a file that the directors and agents of one network namespace share.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/os/fd.h"
#include "base/result.h"

namespace systole::balancer {

struct Setting {
  std::string key;  // A kind, a space and a name: "sysctl net/ipv4/ip_forward".
  std::string value;

  bool operator==(const Setting&) const = default;
};

// How settings are read and changed. kNotFound and kUnsupported mean that a setting does not exist here.
class Settings {
 public:
  virtual ~Settings() = default;
  virtual Result<std::string> read(const std::string& key) = 0;
  virtual Result<void> write(const Setting& setting) = 0;
  virtual bool holds(const Setting& setting) { return read(setting.key) == setting.value; }
  // The settings that the kernel overwrites when `key` changes.
  virtual std::vector<std::string> overwritten_by(const std::string& /*key*/) { return {}; }
};

// $SYSTOLE_LVS_DIR, or /run/systole-lvs; in it, a directory for this network namespace.
std::string ledger_directory();
// `text` with all but letters, digits, '.' and '-' written as _XX: fit for the name of a file or nftables
// table.
std::string safe_name(const std::string& text);

class Ledger {
 public:
  // Other processes wait until this object is destroyed. Errors: kDenied, kIo, kCorrupt.
  static Result<Ledger> open(const std::string& directory);

  // Makes `wanted` the owner's claims: sets them in order, then releases the owner's others in reverse order.
  // Of several claims to one setting the latest holds. If a setting cannot be set, the old claims hold again.
  Result<void> claim(const std::string& owner, const std::vector<Setting>& wanted, Settings& settings,
                     const Logger& log);
  // Drops a claim and leaves the setting as it is. Saved by the next claim().
  void disown(const std::string& owner, const std::string& key);

  std::vector<std::string> owners_of(const std::string& key) const;
  // The settings that `owner` claims, oldest first, with the values that should hold.
  std::vector<Setting> in_force(const std::string& owner) const;

 private:
  struct Claim {
    std::string owner;
    std::string value;
    std::uint64_t number = 0;  // Later claims have higher ones.
  };
  struct Entry {
    std::string original;
    std::vector<Setting> overwritten;
    std::vector<Claim> claims;  // Oldest first.
  };

  Ledger(std::string path, Fd lock) : path_(std::move(path)), lock_(std::move(lock)) {}
  Result<void> load();
  Result<void> save() const;
  std::vector<Setting> claims_of(const std::string& owner) const;
  Result<void> note_original(const std::string& key, Settings& settings);
  Result<void> acquire(const std::string& owner, const std::vector<Setting>& wanted, Settings& settings,
                       const Logger& log);
  Result<void> release_others(const std::string& owner, const std::vector<Setting>& kept, Settings& settings);
  Result<void> release(const std::string& owner, const std::string& key, Settings& settings);

  std::string path_;
  Fd lock_;
  std::map<std::string, Entry> entries_;
  std::uint64_t last_number_ = 0;
};

}  // namespace systole::balancer
