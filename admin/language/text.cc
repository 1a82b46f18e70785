#include "admin/language/text.h"

#include <algorithm>
#include <cctype>

#include "base/input/encoding.h"
#include "cib/document/xml_scan.h"

namespace systole::crm {
namespace {

enum class Typography : unsigned char { kNone, kBlank, kInvisible, kDash, kDoubleQuote, kSingleQuote };

struct TypographicSign {
  std::string_view text;
  Typography kind = Typography::kNone;
};

// The sign that `text` begins with.
TypographicSign sign_at(std::string_view text) {
  using enum Typography;
  static constexpr TypographicSign kSigns[] = {
      {"\u2010", kDash},        {"\u2011", kDash},        {"\u2012", kDash},        {"\u2013", kDash},
      {"\u2014", kDash},        {"\u2212", kDash},        {"\u201c", kDoubleQuote}, {"\u201d", kDoubleQuote},
      {"\u201e", kDoubleQuote}, {"\u2033", kDoubleQuote}, {"\u00ab", kDoubleQuote}, {"\u00bb", kDoubleQuote},
      {"\u2018", kSingleQuote}, {"\u2019", kSingleQuote}, {"\u201a", kSingleQuote}, {"\u2032", kSingleQuote}};
  if (text.empty() || static_cast<unsigned char>(text.front()) < 0xc2) return {};
  if (const UnicodeBlank* blank = unicode_blank_at(text))
    return {blank->text, blank->has_width ? kBlank : kInvisible};
  for (const auto& sign : kSigns)
    if (text.starts_with(sign.text)) return sign;
  return {};
}

// The length of the blank that `text` begins with; 0: there is none.
std::size_t blank_length(std::string_view text) {
  if (text.empty()) return 0;
  if (std::string_view(" \t\r\n").find(text.front()) != std::string_view::npos) return 1;
  const UnicodeBlank* blank = unicode_blank_at(text);
  return blank != nullptr ? blank->text.size() : 0;
}

std::unexpected<Error> refuse_byte(const std::string& before, unsigned char byte) {
  const std::string where = cib::position_in(before, before.size());
  if (byte == 0)
    return fail(Errc::kParse, "{}: NUL byte; this is not a text file, or it is UTF-16: save it as UTF-8",
                where);
  if (byte < 0x20) return fail(Errc::kParse, "{}: control character 0x{:02x} is not allowed", where, byte);
  return fail(Errc::kParse, "{}: byte 0x{:02x} is not UTF-8; convert the text (iconv -f latin1 -t utf-8)",
              where, byte);
}

// How much of `text` is printable ASCII, and at least 1. With `until_quote`, quotes and backslashes end it
// too.
std::size_t plain_length(std::string_view text, bool until_quote) {
  const char *const begin = text.data(), *const end = begin + text.size(), *at = begin + 1;
  while (at < end && *at >= ' ' && *at <= '~' && !(until_quote && (*at == '"' || *at == '\'' || *at == '\\')))
    ++at;
  return static_cast<std::size_t>(at - begin);
}

std::string_view last_word(std::string_view text) { return text.substr(text.find_last_of(" \t") + 1); }

}  // namespace

Result<std::string> decode_text(std::string_view bytes) {
  const auto converted = to_utf8(std::string(bytes));
  if (!converted) return fail(converted.error());
  bytes = *converted;
  if (bytes.ends_with('\x1a')) bytes.remove_suffix(1);  // The end of a file under DOS.
  std::string text;
  text.reserve(bytes.size());
  while (!bytes.empty()) {
    const auto byte = static_cast<unsigned char>(bytes.front());
    std::size_t length = 1;
    if (byte == '\r' || byte == '\f') {
      while (bytes.substr(length).starts_with("\r\n") || (byte == '\r' && bytes.substr(length, 1) == "\n"))
        if (bytes[length++] == '\n') break;
      text += '\n';
    } else if ((byte >= 0x20 && byte < 0x80) || byte == '\n') {
      length = plain_length(bytes, false);
      text += bytes.substr(0, length);
    } else {
      length = cib::character_length(bytes);
      if (length == 0) return refuse_byte(text, byte);
      text += bytes.substr(0, length);
    }
    bytes.remove_prefix(length);
  }
  return text;
}

std::string_view trim_blanks(std::string_view text) {
  while (const std::size_t length = blank_length(text)) text.remove_prefix(length);
  for (std::size_t length = 1; length <= std::min<std::size_t>(3, text.size()); ++length) {
    if (blank_length(text.substr(text.size() - length)) != length) continue;
    text.remove_suffix(length);
    length = 0;
  }
  return text;
}

bool has_typography(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at)
    if (sign_at(text.substr(at)).kind != Typography::kNone) return true;
  return false;
}

std::string Straightener::straighten(std::string_view line) {
  std::string out;
  out.reserve(line.size());
  while (!line.empty()) {
    const auto sign = sign_at(line);
    if (sign.kind == Typography::kNone) {
      line.remove_prefix(copy_ascii(line, out));
    } else {
      line.remove_prefix(sign.text.size());
      copy_typography(sign.text, line, out);
    }
  }
  return out;
}

std::size_t Straightener::copy_ascii(std::string_view rest, std::string& out) {
  const char c = rest.front();
  const bool escape = c == '\\' && open_ != '\'' && rest.size() > 1 &&
                      std::string_view("\"'\\").find(rest[1]) != std::string_view::npos;
  if (c == open_) {
    open_ = 0;
  } else if (open_ == 0 && (c == '"' || c == '\'')) {
    open_ = c;
    typographic_quote_ = false;
  }
  const std::size_t length = escape ? 2 : plain_length(rest, true);
  out += rest.substr(0, length);
  return length;
}

void Straightener::copy_typography(std::string_view sign, std::string_view rest, std::string& out) {
  using enum Typography;
  const Typography kind = sign_at(sign).kind;
  const bool word_start =
      out.empty() || std::string_view(" \t=:\"'").find(out.back()) != std::string_view::npos;
  if (kind == kBlank || kind == kInvisible) {
    pasted_blanks_ |= open_ == 0;
    if (open_ == 0 || pasted_blanks_ || typographic_quote_) {
      out += kind == kBlank ? " " : "";
      return;
    }
    warn("a quoted value has a no-break or invisible space, which is kept; retype it if it was pasted");
  } else if (kind == kDash) {
    const bool as_option =
        word_start && !rest.empty() && std::isalnum(static_cast<unsigned char>(rest[0])) != 0;
    const bool prose =
        open_ == 0 &&
        last_word(std::string_view(out).substr(out.size() - std::min<std::size_t>(out.size(), 256)))
            .starts_with("description=");
    if ((open_ == 0 && !prose) || (open_ != 0 && typographic_quote_ && as_option)) {
      warn("typographic dashes were read as '-'");
      out += '-';
      return;
    }
    if (as_option) warn("a quoted value has a typographic dash, which is kept; retype it if '-' is meant");
  } else {
    const char straight = kind == kDoubleQuote ? '"' : '\'';
    // Within a word it is an apostrophe.
    const bool closes = open_ == straight && typographic_quote_ && (rest.empty() || blank_length(rest) > 0);
    if (closes || (open_ == 0 && word_start)) {
      warn("typographic quotes were read as straight ones");
      open_ = closes ? '\0' : straight;
      typographic_quote_ = !closes;
      out += straight;
      return;
    }
    if (open_ == 0 && kind == kDoubleQuote) warn("a word has a typographic quote, which is kept");
  }
  out += sign;
}

void Straightener::warn(std::string_view message) {
  if (std::ranges::find(warnings_, message) == warnings_.end()) warnings_.emplace_back(message);
}

}  // namespace systole::crm
