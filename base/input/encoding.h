// Text from people's files, which may have come through a Windows editor or been pasted from a web page.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace systole {

inline constexpr std::string_view kUtf8ByteOrderMark = "\ufeff";

// What to do with bytes that are not valid in their encoding.
enum class BadBytes : unsigned char {
  kRefuse,
  // For files that daemons read, so that a damaged comment does not prevent their start. An invalid character
  // becomes '?', and an incomplete last one is left out.
  kTolerate,
};

// A file's bytes in UTF-8, without a byte order mark. The encoding is that of the mark (UTF-8 or UTF-16), or
// else the `declared` one. Text that needs no conversion is returned unchecked.
// kParse: invalid bytes, with their line; or an encoding for which the host's C library has no module.
Result<std::string> to_utf8(std::string bytes, BadBytes bad = BadBytes::kRefuse,
                            const std::string& declared = "");

struct UnicodeBlank {
  std::string_view text;
  bool has_width = true;
  bool rare = false;
};

// The space outside ASCII or the invisible character with which `text` begins; null if there is none.
const UnicodeBlank* unicode_blank_at(std::string_view text);

// Unicode's spaces become ASCII spaces, and invisible characters are removed. Text between double quotes on
// one line stays as it is. So do the rare blanks, because existing files may have them in names and
// passwords.
std::string with_plain_blanks(std::string_view text);

}  // namespace systole
