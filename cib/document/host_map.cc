#include "cib/document/host_map.h"

namespace systole::cib {

HostMap parse_host_map(std::string_view text) {
  HostMap map;
  std::string entry;
  std::size_t colon = std::string::npos;
  const auto end_entry = [&] {
    if (colon != std::string::npos && colon > 0 && colon + 1 < entry.size()) {
      map.ports[entry.substr(0, colon)] = entry.substr(colon + 1);
    } else if (!entry.empty()) {
      map.bad_entry = entry;
    }
    entry.clear();
    colon = std::string::npos;
  };
  constexpr std::string_view kProtected = "; \t:=\\";
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '\\' && i + 1 < text.size() && kProtected.find(text[i + 1]) != std::string_view::npos) {
      entry += text[++i];
    } else if (c == '\n' || c == ';' || c == ' ' || c == '\t') {
      end_entry();
    } else {
      if (colon == std::string::npos && (c == ':' || c == '=')) colon = entry.size();
      entry += c;
    }
  }
  end_entry();
  return map;
}

}  // namespace systole::cib
