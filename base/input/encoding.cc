#include "base/input/encoding.h"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <memory>

namespace systole {
namespace {

Result<std::string> converted(std::string bytes, const std::string& encoding, BadBytes bad) {
  const iconv_t converter = iconv_open("UTF-8", encoding.c_str());
  if (converter == reinterpret_cast<iconv_t>(-1))
    return fail(Errc::kParse, "iconv on this host does not know the encoding \"{}\"; save the file as UTF-8",
                encoding);
  const std::unique_ptr<void, int (*)(iconv_t)> closer(converter, iconv_close);
  std::string text(bytes.size() * 4, '\0');
  char *in = bytes.data(), *out = text.data();
  std::size_t unread = bytes.size(), room = text.size();
  while (iconv(converter, &in, &unread, &out, &room) == static_cast<std::size_t>(-1)) {
    if (bad == BadBytes::kRefuse)
      return fail(Errc::kParse, "line {}: the text is not valid {} at byte {}",
                  std::count(text.data(), out, '\n') + 1, encoding, bytes.size() - unread);
    if (errno != EILSEQ || room == 0) break;
    const std::size_t unit = std::min<std::size_t>(2, unread);  // Of UTF-16.
    in += unit;
    unread -= unit;
    *out++ = '?';
    --room;
  }
  text.resize(text.size() - room);
  return text;
}

}  // namespace

Result<std::string> to_utf8(std::string bytes, BadBytes bad, const std::string& declared) {
  const bool wide = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
  const std::string encoding = wide ? "UTF-16" : bytes.starts_with(kUtf8ByteOrderMark) ? "" : declared;
  Result<std::string> text = encoding.empty() ? std::move(bytes) : converted(std::move(bytes), encoding, bad);
  if (text && text->starts_with(kUtf8ByteOrderMark)) text->erase(0, kUtf8ByteOrderMark.size());
  return text;
}

const UnicodeBlank* unicode_blank_at(std::string_view text) {
  constexpr bool kSpace = true, kInvisible = false, kRare = true;
  static constexpr UnicodeBlank kBlanks[] = {{"\u00a0", kSpace},
                                             {"\u2002", kSpace},
                                             {"\u2003", kSpace},
                                             {"\u2007", kSpace},
                                             {"\u2009", kSpace},
                                             {"\u202f", kSpace},
                                             {"\u3000", kSpace},
                                             {"\u2004", kSpace, kRare},
                                             {"\u2005", kSpace, kRare},
                                             {"\u2006", kSpace, kRare},
                                             {"\u2008", kSpace, kRare},
                                             {"\u200a", kSpace, kRare},
                                             {"\u205f", kSpace, kRare},
                                             {"\u200b", kInvisible},
                                             {"\u200c", kInvisible},
                                             {"\u200d", kInvisible},
                                             {"\u2060", kInvisible},
                                             {"\ufeff", kInvisible},
                                             {"\u00ad", kInvisible, kRare},
                                             {"\u200e", kInvisible, kRare},
                                             {"\u200f", kInvisible, kRare}};
  if (text.empty() || static_cast<unsigned char>(text.front()) < 0x80) return nullptr;
  for (const UnicodeBlank& blank : kBlanks)
    if (text.starts_with(blank.text)) return &blank;
  return nullptr;
}

std::string with_plain_blanks(std::string_view text) {
  std::string plain;
  bool quoted = false;
  while (!text.empty()) {
    if (const UnicodeBlank* blank = unicode_blank_at(text); blank != nullptr && !blank->rare && !quoted) {
      if (blank->has_width) plain += ' ';
      text.remove_prefix(blank->text.size());
      continue;
    }
    quoted = text[0] != '\n' && text[0] != '\r' && quoted != (text[0] == '"');
    plain += text[0];
    text.remove_prefix(1);
  }
  return plain;
}

}  // namespace systole
