// What a node has of each secret, and of the key for remote nodes, without the values. `cibsecret --local`
// prints it, and the members compare it. A guess of a value can be checked against a mark, so marks must stay
// in root's files, the daemons' memory and the encrypted ring.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace systole::lrmd {

// A secret's name is RESOURCE/PARAMETER.
inline constexpr const char* kRemoteKeyName = "remote-key";

struct SecretCopy {
  enum class State : std::uint8_t {
    kMissing,
    kIntact,
    kDamaged,
    kRotating,  // The key, while `crm cluster rotate-key` changes it.
  };
  // How often each value was replaced or deleted, by its mark. A value can be set again, so this is a count.
  using History = std::map<std::string, unsigned>;

  State state = State::kMissing;
  std::string mark = {};  // Of the value, if it is intact.
  History replaced = {};
  bool confirmed = false;  // Its running daemon knows that this copy belongs to the cluster.
  bool operator==(const SecretCopy&) const = default;
};
using SecretCopies = std::map<std::string, SecretCopy>;  // By name.

// The cluster's name is part of a mark, so that the history of another cluster says nothing about our values.
std::string secret_mark(std::string_view cluster, std::string_view name, std::string_view value);

// One line for each copy. Its fields are separated by tabs: name, state, confirmed, mark, and MARK=COUNT for
// each replaced value.
std::string copies_text(const SecretCopies& copies);
Result<SecretCopies> parse_copies(std::string_view text);

}  // namespace systole::lrmd
