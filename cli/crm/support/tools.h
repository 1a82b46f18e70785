// Commands whose work one of the other tools does.
#pragma once

#include "cli/crm/shell.h"

namespace systole::crm {

// In this process, on the CIB that the shell uses. False: it failed and has said why.
bool run_tool(Shell& shell, std::string_view name, Words args);
// The agent's validate-all for a primitive of `document`, on this node. True too if the agent has no such
// action.
bool validate_by_agent(Shell& shell, const cib::Document& document, pugi::xml_node primitive);

// Collects output and errors.
class CapturingConsole final : public cli::Console {
 public:
  void out(std::string_view text) override { text_ += text; }
  void err(std::string_view text) override { text_ += text; }
  void flush() override {}
  Result<void> redirect(const std::string& /*file*/) override {
    return fail(Errc::kUnsupported, "no output file");
  }
  Result<std::string> input() override { return std::string{}; }
  bool terminal() const override { return false; }
  bool colour() const override { return false; }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

}  // namespace systole::crm
