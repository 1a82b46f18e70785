// Text as people have it: saved on another system, or pasted from a web page or a PDF. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace systole::crm {

// A file's bytes as UTF-8 with line feeds and without a byte order mark. UTF-16 is recognised by its mark.
// kParse, with line and column: text in another encoding, or a control character.
Result<std::string> decode_text(std::string_view bytes);

// Without blanks at either end. No-break and zero-width spaces are blanks too.
std::string_view trim_blanks(std::string_view text);
// Whether Straightener may change it: it has a typographic quote or dash, or a blank that is not ASCII.
bool has_typography(std::string_view text);

// Follows the quotes of one statement, line by line, and replaces typographic quotes, dashes and blanks
// outside of them by their ASCII forms. Inside straight quotes text stays as it is, unless the statement's
// own blanks were no-break spaces: then those in its values are too.
class Straightener {
 public:
  std::string straighten(std::string_view line);
  bool in_quotes() const { return open_ != 0; }
  std::vector<std::string> take_warnings() { return std::move(warnings_); }

 private:
  std::size_t copy_ascii(std::string_view rest, std::string& out);
  void copy_typography(std::string_view sign, std::string_view rest, std::string& out);
  void warn(std::string_view message);

  char open_ = 0;
  bool typographic_quote_ = false, pasted_blanks_ = false;
  std::vector<std::string> warnings_;
};

}  // namespace systole::crm
