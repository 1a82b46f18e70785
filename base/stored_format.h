// Version checks shared by all stored formats (docs/reference/stored-formats.md).
#pragma once

#include <cstdint>
#include <limits>
#include <string_view>

#include "base/result.h"
#include "base/text.h"

namespace systole {

struct StoredFormat {
  std::string_view name;  // For messages: "journal".
  std::uint64_t newest;   // This release reads versions 1 to `newest` and writes `newest`.

  // Error: kUnsupported if `found` is newer. The caller must then leave `path` unchanged.
  Result<void> check(std::string_view path, std::uint64_t found) const {
    if (found <= newest) return {};
    return fail(Errc::kUnsupported,
                "The {} {} has format version {}, but this release of Systole supports {} {}. It was left "
                "unchanged. Install the release that wrote it, or a later one",
                name, path, found, newest == 1 ? "only version" : "versions 1 to", newest);
  }
};

// The decimal number that follows `prefix` at the start of `text`; 0 if there is none.
inline std::uint64_t version_after(std::string_view prefix, std::string_view text) {
  if (!text.starts_with(prefix)) return 0;
  text.remove_prefix(prefix.size());
  const bool has_digits = !text.empty() && text.front() >= '0' && text.front() <= '9';
  return has_digits ? leading_number(text, std::numeric_limits<std::uint64_t>::max()) : 0;
}

}  // namespace systole
