// Text that people read, in UTF-8.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace systole {

// What `text` begins with, `most` bytes at most, in whole characters: half a one is no UTF-8, and whoever
// gets a message with it (Protobuf) would refuse all of it.
inline std::string_view beginning(std::string_view text, std::size_t most) {
  if (text.size() <= most) return text;
  while (most > 0 && (static_cast<unsigned char>(text[most]) & 0xc0U) == 0x80) --most;
  return text.substr(0, most);
}

// The length of the character with which a text begins, and its code point. 0 if that is not valid UTF-8.
inline std::size_t utf8_length(std::string_view text, std::uint32_t& code) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char first = byte(0);
  code = first;
  if (first < 0x80) return 1;
  const std::size_t length = first >= 0xF0 && first < 0xF5 ? 4 : first >= 0xE0 ? 3 : first >= 0xC2 ? 2 : 0;
  if (length == 0 || first >= 0xF5 || text.size() < length) return 0;
  code = first & (0xFFU >> (length + 1));
  for (std::size_t i = 1; i < length; ++i) {
    if ((byte(i) & 0xC0) != 0x80) return 0;
    code = (code << 6) | (byte(i) & 0x3FU);
  }
  const bool overlong = (length == 3 && code < 0x800) || (length == 4 && code < 0x10000);
  const bool surrogate = code >= 0xD800 && code <= 0xDFFF;
  return overlong || surrogate || code > 0x10FFFF ? 0 : length;
}

constexpr char ascii_lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

// An ASCII letter or digit, '_', '-' or '.'.
constexpr bool is_id_character(char c) {
  return (ascii_lower(c) >= 'a' && ascii_lower(c) <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '-' ||
         c == '.';
}

// False for an empty text.
constexpr bool all_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == text.npos;
}

// These two know the case of ASCII letters only, whatever the locale is.
inline std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = ascii_lower(c);
  return lower;
}
inline bool equal_ignoring_case(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return ascii_lower(x) == ascii_lower(y); });
}

// Without ASCII white space at either end.
inline std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n\f\v";
  const std::size_t first = text.find_first_not_of(kBlanks);
  return first == text.npos ? std::string_view()
                            : text.substr(first, text.find_last_not_of(kBlanks) - first + 1);
}

// In double quotes, with a backslash before each double quote and backslash.
inline std::string double_quoted(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    quoted += c;
  }
  return quoted + '"';
}

// Removes what comes before `separator`, or all of `text`, and returns it. The separator is removed too.
constexpr std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view first = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(first.size() + 1, text.size()));
  return first;
}

// The parts between any of the `separators`. Empty parts are left out.
template <typename Part = std::string>
std::vector<Part> split(std::string_view text, std::string_view separators = " \t\r\n") {
  std::vector<Part> parts;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    if (end > 0) parts.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return parts;
}

constexpr bool is_one_of(std::string_view word, std::string_view space_separated) {
  while (!word.empty() && !space_separated.empty())
    if (take_until(space_separated, ' ') == word) return true;
  return false;
}

// Removes the number with which the text begins. Nothing if there is none. If it does not fit, its digits are
// removed too, and nothing is returned.
template <typename Number>
std::optional<Number> take_number(std::string_view& text, int base = 10) {
  Number number{};
  std::from_chars_result read{};
  if constexpr (std::is_integral_v<Number>)
    read = std::from_chars(text.data(), text.data() + text.size(), number, base);
  else
    read = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

// Nothing unless the whole text is a number that fits.
template <typename Number>
std::optional<Number> number_from(std::string_view text, int base = 10) {
  const auto number = take_number<Number>(text, base);
  return text.empty() ? number : std::nullopt;
}

// The number with which the text begins.
template <typename Number>
Number leading_number(std::string_view text, Number otherwise = 0, int base = 10) {
  return take_number<Number>(text, base).value_or(otherwise);
}

// The number with which the text begins, as C programs read it: blanks and a plus sign may precede it, and
// one that does not fit becomes the nearest that does.
template <typename Number>
  requires std::is_same_v<Number, std::int64_t> || std::is_same_v<Number, double>
std::optional<Number> lenient_number(const std::string& text) {
  char* end = nullptr;
  Number number{};
  if constexpr (std::is_integral_v<Number>)
    number = std::strtoll(text.c_str(), &end, 10);
  else
    number = std::strtod(text.c_str(), &end);
  return end != text.c_str() ? std::optional(number) : std::nullopt;
}

// The byte that two hexadecimal digits at the beginning of the text stand for.
inline std::optional<std::uint8_t> leading_hex_byte(std::string_view text) {
  return text.size() < 2 ? std::nullopt : number_from<std::uint8_t>(text.substr(0, 2), 16);
}

}  // namespace systole
