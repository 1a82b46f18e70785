#include "agents/fence/glue/metadata.h"

#include <pugixml.hpp>
#include <sstream>

namespace systole::fence::glue {

Result<std::string> agent_metadata(const std::string& described) {
  pugi::xml_document document;
  const bool parsed = document.load_buffer(described.data(), described.size());
  pugi::xml_node agent = document.child("resource-agent");
  if (!parsed || !agent.child("parameters")) return fail(Errc::kParse, "stonith -m printed no description");

  pugi::xml_node plug = agent.child("parameters").append_child("parameter");
  plug.append_attribute("name") = "plug";
  plug.append_attribute("required") = "0";
  plug.append_child("content").append_attribute("type") = "string";
  pugi::xml_node text = plug.append_child("shortdesc");
  text.append_attribute("lang") = "en";
  text.text() = "The plugin's name for the node; the cluster sets it, from pcmk_host_map if there is one";

  agent.remove_child("special");
  agent.remove_child("actions");
  pugi::xml_node actions = agent.append_child("actions");
  for (const char* name : {"on", "off", "reboot", "list", "monitor", "metadata"})
    actions.append_child("action").append_attribute("name") = name;
  std::ostringstream xml;
  document.save(xml, "  ");
  return xml.str();
}

}  // namespace systole::fence::glue
