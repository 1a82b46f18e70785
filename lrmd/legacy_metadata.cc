#include "lrmd/legacy_metadata.h"

#include <pugixml.hpp>

#include "base/text.h"
#include "lrmd/invocation.h"

namespace systole::lrmd {
namespace {

std::map<std::string, std::string> init_info(std::string_view script) {
  std::map<std::string, std::string> info;
  bool inside = false;
  std::string last;
  while (!script.empty() && info.size() < 64) {
    const std::string_view line = take_until(script, '\n');
    if (line.starts_with("### BEGIN INIT INFO")) {
      inside = true;
    } else if (line.starts_with("### END INIT INFO")) {
      break;
    } else if (inside && line.starts_with("#")) {
      // "#  more words" or "#<tab>more words" goes on with the description above.
      const bool continues = last == "Description" && (line.starts_with("#  ") || line.starts_with("#\t"));
      const auto colon = line.find(':');
      if (continues) {
        info[last] += " " + std::string(trimmed(line.substr(1)));
      } else if (colon != line.npos) {
        last = trimmed(line.substr(1, colon - 1));
        info[last] = trimmed(line.substr(colon + 1));
      }
    }
  }
  return info;
}

// The header of chkconfig(8): "# description: words", which go on in the next line after a backslash.
std::string chkconfig_description(std::string_view script) {
  constexpr std::string_view kKey = "description:";
  std::string text;
  bool goes_on = false;
  for (std::string_view line : split<std::string_view>(script, "\n")) {
    if (!line.starts_with('#')) {
      if (goes_on) break;
      continue;
    }
    line = trimmed(line.substr(1));
    if (!goes_on && !line.starts_with(kKey)) continue;
    if (!goes_on) line.remove_prefix(kKey.size());
    goes_on = line.ends_with('\\');
    if (goes_on) line.remove_suffix(1);
    text += fmt::format(" {}", trimmed(line));
    if (!goes_on) break;
  }
  return std::string(trimmed(text));
}

void add_descriptions(pugi::xml_node parent, std::string_view long_text, std::string_view short_text) {
  for (const auto& [name, text] : {std::pair("longdesc", long_text), std::pair("shortdesc", short_text)}) {
    pugi::xml_node element = parent.append_child(name);
    element.append_attribute("lang") = "en";
    element.text() = printable(text, 8192).c_str();
  }
}

struct Offer {
  int arguments = 0;  // Parameters named 1, 2, …
  std::vector<const char*> more_actions;
  const char* timeout = "15s";
  const char* interval = "15s";
};

std::string document(std::string_view type, std::string_view long_text, std::string_view short_text,
                     const Offer& offer) {
  pugi::xml_document xml;
  xml.append_child(pugi::node_doctype).set_value(R"(resource-agent SYSTEM "ra-api-1.dtd")");
  pugi::xml_node agent = xml.append_child("resource-agent");
  agent.append_attribute("name") = printable(type, 8192).c_str();
  agent.append_attribute("version") = "1.0";
  agent.append_child("version").text() = "1.1";
  add_descriptions(agent, long_text, short_text);
  pugi::xml_node parameters = agent.append_child("parameters");
  for (int i = 1; i <= offer.arguments; ++i) {
    pugi::xml_node parameter = parameters.append_child("parameter");
    parameter.append_attribute("name") = i;
    for (const char* flag : {"unique", "required"}) parameter.append_attribute(flag) = 0;
    add_descriptions(parameter,
                     fmt::format("Argument {}, before the action, on the script's command line.", i),
                     fmt::format("argument {}", i));
    parameter.append_child("content").append_attribute("type") = "string";
  }
  std::vector<const char*> names{"start", "stop", "status", "monitor", "meta-data"};
  names.insert(names.end(), offer.more_actions.begin(), offer.more_actions.end());
  pugi::xml_node actions = agent.append_child("actions");
  for (const std::string_view name : names) {
    pugi::xml_node action = actions.append_child("action");
    action.append_attribute("name") = name.data();
    action.append_attribute("timeout") = name == "meta-data" ? "5s" : offer.timeout;
    if (name == "monitor") action.append_attribute("interval") = offer.interval;
  }
  struct Text : pugi::xml_writer {
    void write(const void* data, std::size_t size) override {
      all.append(static_cast<const char*>(data), size);
    }
    std::string all;
  } text;
  xml.save(text, "  ");
  return text.all;
}

}  // namespace

std::string lsb_metadata(std::string_view type, std::string_view script) {
  auto info = init_info(script);
  std::string text = info["Description"].empty() ? chkconfig_description(script) : info["Description"];
  if (text.empty()) text = info["Short-Description"];
  if (text.empty()) text = fmt::format("The init script {}, which has no description.", type);
  for (const char* key : {"Provides", "Required-Start", "Required-Stop", "Should-Start", "Should-Stop",
                          "Default-Start", "Default-Stop"}) {
    if (!info[key].empty()) text += fmt::format("\n{}: {}", key, info[key]);
  }
  const std::string& summary = info["Short-Description"];
  return document(type, text, summary.empty() ? std::string(type) : summary,
                  {.more_actions = {"restart", "force-reload"}});
}

// The timeouts leave room for systemd's own, which are 90 s by default.
std::string systemd_metadata(std::string_view type, std::string_view long_text, std::string_view short_text) {
  return document(type, long_text, short_text, {.timeout = "100s", .interval = "60s"});
}

std::string heartbeat_metadata(std::string_view type) {
  return document(type, fmt::format("The Heartbeat resource script {}.", type), type, {.arguments = 5});
}

}  // namespace systole::lrmd
