// systole-man-page NAME.SECTION SUMMARY PAGE: prints a page of docs/reference/ as a manual page. The build
// runs it; it is not installed. It reads the Markdown that those pages use: headings, paragraphs, lists,
// indented code and tables.
#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "base/roff.h"
#include "base/version.h"

namespace systole {
namespace {

using Lines = std::vector<std::string>;

// A link to another page names that page's place in the installed manual.
std::string link_target(const std::string& target) {
  const std::string file = target.substr(0, target.find('#'));
  if (file.empty()) return "";
  const bool is_url = file.find(':') != std::string::npos;
  const std::string place =
      is_url ? target : (std::filesystem::path("reference") / file).lexically_normal().string();
  return fmt::format(" (\\fI{}\\fR)", roff(place));
}

// Code and strong text become bold, and emphasis becomes italic.
std::string inline_text(std::string text) {
  static const std::regex kMarkup(R"(`([^`]+)`|\*\*([^*]+)\*\*|\*(\w[^*]*)\*|\[([^\]]+)\]\(([^) ]+)\))");
  std::string out;
  for (std::smatch found; std::regex_search(text, found, kMarkup); text = found.suffix()) {
    out += roff(found.prefix().str());
    if (found[1].matched)
      out += fmt::format("\\fB{}\\fR", roff(found.str(1)));
    else if (found[4].matched)
      out += inline_text(found[4]) + link_target(found[5]);
    else
      out +=
          fmt::format("\\f{}{}\\fR", found[2].matched ? 'B' : 'I', inline_text(found.str(2) + found.str(3)));
  }
  return out + roff(text);
}

Lines cells_of(const std::string& row) {
  static const std::regex kCell(R"(\| *((?:\\\||[^|])*?) *(?=\|))"), kEscapedBar(R"(\\\|)");
  Lines cells;
  for (std::sregex_iterator cell(row.begin(), row.end(), kCell), end; cell != end; ++cell)
    cells.push_back(inline_text(std::regex_replace(cell->str(1), kEscapedBar, "|")));
  return cells;
}

// A terminal is too narrow for tables, so each row becomes an entry of a list, under its first cell.
std::string table(const Lines& rows) {
  const Lines titles = cells_of(rows.front());
  std::string out;
  for (std::size_t row = 2; row < rows.size(); ++row) {
    const Lines cells = cells_of(rows[row]);
    out += fmt::format(".TP 4\n\\&{}\n", cells.at(0));
    for (std::size_t column = 1; column < cells.size(); ++column) {
      if (cells[column].empty()) continue;
      const bool plain =
          cells.size() == 2 || titles.at(column) == "meaning" || titles.at(column) == "purpose";
      out += fmt::format("{}{}\n.br\n", plain ? "" : titles.at(column) + ": ", cells[column]);
    }
  }
  return out;
}

std::string code(const Lines& lines) {
  std::string out = ".PP\n.RS 4\n.nf\n";
  for (const std::string& line : lines) out += roff(line.substr(line.starts_with("    ") ? 4 : 0)) + "\n";
  return out + ".fi\n.RE\n";
}

// A paragraph, or the items of a list.
std::string prose(const Lines& lines) {
  static const std::regex kItem(R"(^(-|\d+\.) (.*))");
  std::string out, text;
  for (const std::string& line : lines) {
    if (std::smatch item; std::regex_match(line, item, kItem)) {
      if (!text.empty()) out += inline_text(text) + "\n";
      out += fmt::format(".IP {} 4\n", item[1] == "-" ? "\\(bu" : item.str(1));
      text = item[2];
    } else {
      if (out.empty()) out = ".PP\n";
      text += (text.empty() ? "" : " ") + line.substr(line.find_first_not_of(' '));
    }
  }
  return out + inline_text(text) + "\n";
}

// Lines between two empty ones.
std::string block(const Lines& lines) {
  if (lines.empty()) return "";
  const std::string& first = lines.front();
  if (first.starts_with("# ")) return ".SH DESCRIPTION\n";
  if (first.starts_with("#"))
    return fmt::format(".S{} {}\n", first.starts_with("## ") ? 'H' : 'S',
                       inline_text(first.substr(first.find(' ') + 1)));
  if (first.starts_with("|")) return table(lines);
  return first.starts_with("    ") ? code(lines) : prose(lines);
}

std::string body(std::istream& page) {
  std::string out;
  Lines lines;
  for (std::string line; std::getline(page, line) && line != "<!-- The manual page ends here. -->";) {
    if (line.find_first_not_of(' ') != std::string::npos && !line.starts_with("<!--")) {
      lines.push_back(line);
    } else {
      out += block(lines);
      lines.clear();
    }
  }
  return out + block(lines);
}

int run(const Lines& arguments) {
  std::ifstream page(arguments.size() == 3 ? arguments[2] : "");
  if (!page) {
    fmt::print(stderr, "Usage: systole-man-page NAME.SECTION SUMMARY PAGE\nPAGE must be a readable file.\n");
    return 64;
  }
  const std::size_t dot = arguments[0].rfind('.');
  fmt::print(".\\\" -*- coding: UTF-8 -*-\n.TH {0} {1} \"\" \"Systole " SYSTOLE_VERSION
             "\" \"Cluster administration\"\n.nh\n.ad l\n.SH NAME\n{0} \\- {2}\n{3}"
             ".SH SEE ALSO\n.BR systole (8).\nThe pages named above are in the manual, \\fI{4}\\fR.\n",
             roff(arguments[0].substr(0, dot)), arguments[0].substr(dot + 1), roff(arguments[1]), body(page),
             roff("/usr/share/doc/systole"));
  return 0;
}

}  // namespace
}  // namespace systole

int main(int argc, char** argv) try {
  return systole::run({argv + 1, argv + argc});
} catch (const std::exception& error) {
  std::fprintf(stderr, "systole-man-page: %s\n", error.what());
  return 1;
}
