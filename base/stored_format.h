// Version checks shared by all stored formats (docs/reference/stored-formats.md).
#pragma once

#include <charconv>
#include <cstdint>
#include <limits>
#include <string_view>

#include "base/result.h"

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
  std::uint64_t version = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), version);
  return parsed.ec == std::errc::result_out_of_range ? std::numeric_limits<std::uint64_t>::max() : version;
}

}  // namespace systole
