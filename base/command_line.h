// CommandLine: a daemon's or small program's options, read by CLI11, which only this module compiles: it
// takes longer than most of the programs. The cluster's tools have base/input/options.h instead.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace systole {

// For check() of CLI11, which by itself takes -1 for the greatest number there is, what is too large too, and
// 010 for 8. Answers nothing, or what to write instead.
struct WholeNumber {
  std::uint64_t least = 0, most = ~std::uint64_t{};
  std::string operator()(const std::string& text) const;
};

class CommandLine {
 public:
  explicit CommandLine(const std::string& what);  // For --help: "systoled: the cluster daemon of one node".
  ~CommandLine();

  // `names` as "-l,--listen". The targets must live until parse(); what they hold before is the default.
  void flag(const char* names, bool& given, const std::string& help);
  void text(const char* names, std::string& value, const std::string& help,
            const std::vector<std::string>& one_of = {}, const char* or_from_variable = "");
  void number(const char* names, unsigned& value, const std::string& help, unsigned least = 0,
              unsigned most = ~0U);
  void about(const std::string& text);  // A paragraph for the manual page and the end of --help.
  void version(const char* names, const std::string& text);

  // A number: the program is done with that exit code, after --help (0) or a mistake that has been told (64).
  // By itself --man prints the manual page, and --list-options what completion offers.
  std::optional<int> parse(int argc, char** argv);

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace systole
