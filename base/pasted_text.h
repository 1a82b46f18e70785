// Configuration files that came through a Windows editor or were pasted from a web page.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace systole {

// Without a byte order mark. UTF-16 is converted, with '?' for what is not ASCII.
inline std::string without_byte_order_mark(std::string_view text) {
  if (text.starts_with("\xef\xbb\xbf")) return std::string(text.substr(3));
  const bool little_endian = text.starts_with("\xff\xfe");
  if (!little_endian && !text.starts_with("\xfe\xff")) return std::string(text);
  std::string ascii;
  for (std::size_t i = 2; i + 1 < text.size(); i += 2) {
    const char low = text[little_endian ? i : i + 1];
    const char high = text[little_endian ? i + 1 : i];
    ascii += high == 0 && static_cast<unsigned char>(low) < 0x80 ? low : '?';
  }
  return ascii;
}

// Unicode's spaces become ASCII spaces, and zero-width characters are removed. Text between double quotes
// on one line stays as it is.
inline std::string with_plain_blanks(std::string_view text) {
  constexpr std::string_view kSpaces[] = {"\u00a0", "\u2002", "\u2003", "\u2007",
                                          "\u2009", "\u202f", "\u3000"};
  constexpr std::string_view kInvisible[] = {"\u200b", "\u200c", "\u200d", "\u2060", "\ufeff"};
  std::string plain;
  bool quoted = false;
  while (!text.empty()) {
    const auto begins = [&](std::string_view sign) { return text.starts_with(sign); };
    if (!quoted && static_cast<unsigned char>(text[0]) >= 0x80) {
      if (const auto* space = std::ranges::find_if(kSpaces, begins); space != std::end(kSpaces)) {
        plain += ' ';
        text.remove_prefix(space->size());
        continue;
      }
      if (std::ranges::any_of(kInvisible, begins)) {
        text.remove_prefix(3);
        continue;
      }
    }
    quoted = text[0] != '\n' && text[0] != '\r' && quoted != (text[0] == '"');
    plain += text[0];
    text.remove_prefix(1);
  }
  return plain;
}

}  // namespace systole
