#include <algorithm>

#include "cli/pacemaker/crm_resource.h"
#include "cli/pacemaker/option_lists.h"
#include "cli/tool/exit_codes.h"

namespace systole::cli {
namespace {

// `list` is the XML's element for them, or null.
int print_list(const ResourceCall& call, const std::vector<std::string>& names, pugi::xml_node list,
               const char* item, const std::string& missing) {
  if (names.empty()) return call.answer.fail(exit_status::kNoSuch, missing);
  for (const std::string& name : names) {
    call.answer.text(printable(name) + "\n");
    set_text(add(list, item), name);
  }
  return call.answer.finish();
}

// "ocf:heartbeat:IPaddr2", "ocf:heartbeat", "stonith:fence_ipmilan", "ocf::heartbeat:x".
struct Name {
  std::string agent_class, provider, type;
};
Name split(std::string text) {
  for (std::size_t at; (at = text.find("::")) != std::string::npos;) text.erase(at, 1);
  Name name;
  const std::size_t first = text.find(':');
  name.agent_class = text.substr(0, first);
  if (first == std::string::npos) return name;
  std::string rest = text.substr(first + 1);
  const std::size_t second = rest.find(':');
  if (name.agent_class == "ocf" && second != std::string::npos) {
    name.provider = rest.substr(0, second);
    name.type = rest.substr(second + 1);
  } else if (name.agent_class == "ocf") {
    name.provider = rest;
  } else {
    name.type = rest;
  }
  return name;
}

int alternatives(const ResourceCall& call, const std::string& type) {
  const auto providers = call.session.agent_providers("ocf");
  if (!providers) return call.answer.fail(providers.error());
  std::vector<std::string> having;
  for (const std::string& provider : *providers) {
    const auto types = call.session.agent_types("ocf", provider);
    if (types && std::find(types->begin(), types->end(), type) != types->end()) having.push_back(provider);
  }
  const pugi::xml_node list = add(call.answer.root(), "providers");
  set(list, "for", type);
  return print_list(call, having, list, "provider", "no provider has an OCF agent " + type);
}

// pcs finds the agent of a bare type, such as IPaddr2, in the lists of all providers, and refuses if two have
// it. So the list of our own provider leaves out the types that another has. Their full names still work.
Result<std::vector<std::string>> listed_types(Session& session, const Name& name) {
  auto types = session.agent_types(name.agent_class, name.provider);
  if (!types || name.agent_class != "ocf" || name.provider != "systole") return types;
  const auto providers = session.agent_providers("ocf");
  if (!providers) return fail(providers.error());
  for (const std::string& provider : *providers) {
    if (provider == name.provider) continue;
    const auto others = session.agent_types("ocf", provider);
    if (!others) return others;
    std::erase_if(*types, [&](const std::string& type) { return std::ranges::count(*others, type) > 0; });
  }
  return types;
}

int metadata(const ResourceCall& call, const std::string& agent) {
  const Name name = split(agent);
  if (name.type.empty())
    return call.answer.usage(fmt::format("\"{}\" names no agent: use class:provider:type", printable(agent)));
  const auto xml = call.session.agent_metadata(name.agent_class, name.provider, name.type);
  if (!xml)
    return call.answer.fail(
        exit_code(xml.error().code == Errc::kUnavailable ? Errc::kUnavailable : Errc::kNotFound),
        xml.error().message);
  set_text(add(call.answer.root(), "metadata"), *xml);
  call.answer.text(printable_lines(*xml));
  if (!xml->ends_with('\n')) call.answer.text("\n");
  return call.answer.finish();
}

}  // namespace

int resource_agents(const ResourceCall& call, const std::string& command) {
  const std::string value = call.parsed.value(command);
  if (command == "show-metadata") return metadata(call, value);
  if (command == "list-ocf-alternatives") return alternatives(call, value);
  if (command == "list-options") {
    if (value != "primitive" && value != "fencing")
      return call.answer.usage("--list-options takes primitive or fencing");
    return list_options(call.answer,
                        value == "fencing" ? cib::OptionScope::kFencing : cib::OptionScope::kResource,
                        call.parsed.has("all"));
  }
  if (command == "list-standards") {
    const auto classes = call.session.agent_classes();
    if (!classes) return call.answer.fail(classes.error());
    call.answer.add_list("standards", "", *classes);
    return print_list(call, *classes, {}, "", "no standards found");
  }
  const bool providers = command == "list-ocf-providers";
  const Name name = split(providers ? "ocf" : value);
  const auto names = providers ? call.session.agent_providers("ocf") : listed_types(call.session, name);
  if (!names) return call.answer.fail(names.error());
  const pugi::xml_node list = add(call.answer.root(), providers ? "providers" : "agents");
  set(list, "standard", name.agent_class);
  if (!name.provider.empty()) set(list, "provider", name.provider);
  return print_list(call, *names, list, providers ? "provider" : "agent",
                    providers ? "no providers found" : "no agents found for " + value);
}

}  // namespace systole::cli
