#include "admin/language/input_text.h"

#include <algorithm>

#include "base/input/encoding.h"
#include "base/text.h"
#include "cib/document/bzip2.h"
#include "cib/document/saved.h"
#include "cib/document/xml_scan.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

// The offset of the first byte that XML cannot hold; npos: none.
std::size_t first_bad_byte(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    const bool plain = (c >= ' ' && c < 0x7F) || c == '\t' || c == '\n' || c == '\r';
    const std::size_t length = plain ? 1 : cib::character_length(text.substr(at, 4));
    if (length == 0) return at;
    at += length;
  }
  return std::string_view::npos;
}

const char* text_fault(char byte) {
  return static_cast<unsigned char>(byte) < 0x80 ? "has a control character" : "is not UTF-8";
}

// Of <?xml … encoding="NAME"?> at the beginning; empty: none.
std::string_view declared_encoding(std::string_view xml) {
  if (!xml.starts_with("<?xml")) return {};
  const std::string_view declaration = xml.substr(0, xml.find("?>"));
  const std::size_t open = declaration.find_first_of("\"'", declaration.find("encoding"));
  if (open == std::string_view::npos) return {};
  const std::size_t close = declaration.find(declaration[open], open + 1);
  return close == std::string_view::npos ? std::string_view() : xml.substr(open + 1, close - open - 1);
}

// The quoted value, or else the line, that holds the byte at `offset`.
std::string_view value_around(std::string_view xml, std::size_t offset) {
  const std::size_t before = xml.find_last_of("\"'\n", offset);
  const std::size_t begin = std::max(before + 1, offset < 60 ? 0 : offset - 60);
  return beginning(xml.substr(begin, xml.find_first_of("\"'\n", offset) - begin), 120);
}

constexpr std::string_view kXmlBlanks = " \t\r\n";

std::string_view line_from(std::string_view xml, std::size_t offset) {
  return beginning(xml.substr(offset, xml.find_first_of("\r\n", offset) - offset), 60);
}

// The offset of text that precedes the root element, which the tree parser would skip. npos: there is none,
// or no markup follows it, which the parser reports.
std::size_t text_before_root(std::string_view xml) {
  std::size_t at = 0;
  while ((at = xml.find_first_not_of(kXmlBlanks, at)) != std::string_view::npos) {
    const std::string_view rest = xml.substr(at);
    if (!rest.starts_with('<')) return rest.find('<') == std::string_view::npos ? std::string_view::npos : at;
    if (!rest.starts_with("<?") && !rest.starts_with("<!--")) break;
    const std::string_view close = rest.starts_with("<?") ? "?>" : "-->";
    const std::size_t end = rest.find(close);
    if (end == std::string_view::npos) break;
    at += end + close.size();
  }
  return std::string_view::npos;
}

}  // namespace

Result<void> check_text(std::string_view what, std::string_view value) {
  const std::size_t bad = first_bad_byte(value);
  if (bad == std::string_view::npos) return {};
  return fail(Errc::kInvalidArgument, "{}: \"{}\" {} (byte {}); nothing was changed", what,
              printable(beginning(value, 200)), text_fault(value[bad]), bad + 1);
}

Result<std::string> decode_xml(std::string xml) {
  if (cib::is_bzip2(xml)) return cib::bunzip2(xml, cib::kMaxSavedDocument);
  const std::string declared = printable(declared_encoding(xml));
  // A file that declares UTF-16 and has no byte order mark was converted by an editor.
  auto converted =
      to_utf8(std::move(xml), BadBytes::kRefuse, lower_case(declared).starts_with("utf") ? "" : declared);
  if (!converted) return converted;
  xml = std::move(*converted);
  if (const std::string_view name = declared_encoding(xml); !name.empty())
    xml.replace(static_cast<std::size_t>(name.data() - xml.data()), name.size(), "UTF-8");
  const std::size_t bad = first_bad_byte(xml);
  if (bad != std::string_view::npos)
    return fail(Errc::kParse, "{}: \"{}\" {}; save the XML as UTF-8, or declare its encoding",
                cib::position_in(xml, bad), printable(value_around(xml, bad)), text_fault(xml[bad]));
  if (const std::size_t stray = text_before_root(xml); stray != std::string_view::npos)
    return fail(Errc::kParse, "{}: text before the first XML element: \"{}\"; remove it",
                cib::position_in(xml, stray), printable(line_from(xml, stray)));
  return xml;
}

std::string ignored_text(std::string_view xml) {
  pugi::xml_document tree;
  if (!tree.load_buffer(xml.data(), xml.size(), pugi::parse_default | pugi::parse_fragment,
                        pugi::encoding_utf8))
    return {};
  for (const pugi::xml_node node : tree.children()) {
    if (node.type() == pugi::node_element) continue;
    const std::size_t at = xml.find_first_not_of(kXmlBlanks, static_cast<std::size_t>(node.offset_debug()));
    return fmt::format("{}: text after the last XML element is ignored: \"{}\"", cib::position_in(xml, at),
                       printable(line_from(xml, at)));
  }
  return {};
}

}  // namespace systole::cli
