// The program Process: one action, by its first argument.
#include "agents/process/actions.h"

int main(int argc, char** argv) {
  namespace process = systole::agents::process;
  const auto words = std::span(argv, static_cast<std::size_t>(argc)).subspan(1);
  if (words.size() > 1 && std::string_view(words[0]) == "watch")
    return static_cast<int>(process::watch_programs(words.subspan(1)));
  // It follows a change of reload_signal, which each reload reads anew. Other agents take it for a reload.
  if (words.size() == 1 && std::string_view(words[0]) == "reload-agent") return 0;
  return systole::agents::run_agent(process::process_agent(), words);
}
