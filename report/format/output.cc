#include "report/format/output.h"

#include <ctime>

#include "base/text.h"
#include "cib/document.h"

namespace systole::cli {
namespace {

// C0, DEL, C1 (which includes the 8-bit CSI), and the characters that reorder a line.
bool controls(std::uint32_t code) {
  return code < 0x20 || (code >= 0x7F && code < 0xA0) || (code >= 0x202A && code <= 0x202E) ||
         (code >= 0x2066 && code <= 0x2069) || code == 0x2028 || code == 0x2029;
}

std::string safe(std::string_view text, bool lines) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    std::uint32_t code = 0;
    const std::size_t length = utf8_length(text, code);
    const bool kept = length != 0 && (!controls(code) || (lines && (code == '\n' || code == '\t')));
    const std::size_t step = std::max<std::size_t>(length, 1);
    for (std::size_t i = 0; i < step; ++i) {
      if (kept)
        result += text[i];
      else
        result += fmt::format("\\x{:02x}", static_cast<unsigned char>(text[i]));
    }
    text.remove_prefix(step);
  }
  return result;
}

}  // namespace

std::string printable(std::string_view text) { return safe(text, false); }
std::string printable_lines(std::string_view text) { return safe(text, true); }

std::vector<std::string> wrapped(std::string_view line, int columns) {
  std::vector<std::string> rows;
  for (int indent = 0;; indent = columns > 20 ? 6 : 0) {
    std::size_t end = 0;
    for (int used = indent; end < line.size(); ++end) {
      if ((static_cast<unsigned char>(line[end]) & 0xC0) == 0x80) continue;  // Inside a character.
      used += line[end] == '\t' ? 8 - used % 8 : 1;
      if (used > columns && end > 0) break;
    }
    const std::size_t blank = line.find_last_of(" \t", end);
    if (end < line.size() && blank != std::string_view::npos && blank > end / 2) end = blank;
    rows.push_back(std::string(static_cast<std::size_t>(indent), ' ').append(line.substr(0, end)));
    const std::size_t next = line.find_first_not_of(" \t", end);
    if (next == std::string_view::npos) return rows;
    line.remove_prefix(next);
  }
}

std::string xml_safe(std::string_view text) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    std::uint32_t code = 0;
    const std::size_t length = utf8_length(text, code);
    const bool kept = length != 0 && (code >= 0x20 || code == '\n' || code == '\t' || code == '\r') &&
                      code != 0xFFFE && code != 0xFFFF && code != 0x7F;
    if (kept)
      result += text.substr(0, length);
    else
      result += "\xEF\xBF\xBD";
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return result;
}

pugi::xml_node add(pugi::xml_node parent, const char* name) { return parent.append_child(name); }
void set(pugi::xml_node node, const char* name, std::string_view value) {
  node.append_attribute(name) = xml_safe(value).c_str();
}
void set(pugi::xml_node node, const char* name, std::int64_t value) {
  set(node, name, std::string_view(std::to_string(value)));
}
void set_text(pugi::xml_node node, std::string_view value) { node.text().set(xml_safe(value).c_str()); }

std::string xml_text(pugi::xml_node node) {
  struct Writer : pugi::xml_writer {
    void write(const void* data, std::size_t size) override {
      text.append(static_cast<const char*>(data), size);
    }
    std::string text;
  } writer;
  node.print(writer, "  ", pugi::format_default | pugi::format_no_declaration, pugi::encoding_utf8);
  // Scripts search for Pacemaker's form of an empty element, which has no blank before its end.
  std::string text;
  std::string_view rest = writer.text;
  for (std::size_t at = 0; (at = rest.find(" />\n")) != std::string_view::npos; rest.remove_prefix(at + 1))
    text.append(rest.substr(0, at));
  return text.append(rest);
}

std::string ctime_text(std::int64_t unix_seconds) {
  static constexpr const char* kDays[] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  static constexpr const char* kMonths[] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                            "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const std::time_t seconds = unix_seconds;
  std::tm t{};
  if (localtime_r(&seconds, &t) == nullptr) return std::to_string(unix_seconds);
  return fmt::format("{} {} {:2} {:02}:{:02}:{:02} {}", kDays[t.tm_wday], kMonths[t.tm_mon], t.tm_mday,
                     t.tm_hour, t.tm_min, t.tm_sec, t.tm_year + 1900);
}

std::string iso_text(std::int64_t unix_seconds) {
  const std::time_t seconds = unix_seconds;
  std::tm t{};
  if (gmtime_r(&seconds, &t) == nullptr) return std::to_string(unix_seconds);
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}Z", t.tm_year + 1900, t.tm_mon + 1, t.tm_mday,
                     t.tm_hour, t.tm_min, t.tm_sec);
}

}  // namespace systole::cli
