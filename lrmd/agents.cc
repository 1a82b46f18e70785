// Agents: their names, where their programs are, and what is installed.
#include "lrmd/agents.h"

#include <algorithm>
#include <set>

#include "base/text.h"
#include "lrmd/executor.h"
#include "lrmd/systemd/unit_files.h"

namespace systole::lrmd {
namespace {

// A name that is a single path component and nothing surprising.
bool is_plain_name(std::string_view name) {
  if (name.empty() || name.size() > 255 || name.front() == '.' || name.front() == '-') return false;
  return std::ranges::all_of(name,
                             [](char c) { return is_id_character(c) || c == '@' || c == '+' || c == '\\'; });
}

bool is_program(const std::string& path, Files& files) {
  const auto status = files.status(path);
  return status && !status->directory && (status->mode & 0111U) != 0;
}

// Ours answers for both of these names where resource-agents has none.
bool is_address_agent(const AgentId& agent) {
  return agent.provider == "heartbeat" && (agent.type == "IPaddr" || agent.type == "IPaddr2");
}

std::vector<std::string> ocf_places(const AgentId& agent, const Paths& paths) {
  // The daemon implements it, and ours only describes it. Pacemaker installs a placeholder of this name too.
  if (agent.provider == "pacemaker" && agent.type == "remote")
    return {paths.own_agents + "/pacemaker/remote"};
  std::vector<std::string> places{paths.ocf_root + "/resource.d/" + agent.provider + "/" + agent.type,
                                  paths.own_agents + "/" + agent.provider + "/" + agent.type};
  if (is_address_agent(agent)) places.push_back(paths.own_agents + "/systole/IPaddr2");
  // With RPM, this agent belongs to the package ldirectord, which systole-compat replaces.
  if (agent.provider == "heartbeat" && agent.type == "ldirectord")
    places.push_back(paths.own_agents + "/systole/ldirectord");
  return places;
}

std::vector<std::string> places_of(const AgentId& agent, const Paths& paths) {
  if (agent.agent_class == "ocf") return ocf_places(agent, paths);
  if (agent.agent_class == "lsb" || agent.agent_class == "service") return {paths.lsb + "/" + agent.type};
  if (agent.agent_class == "heartbeat") return {paths.heartbeat + "/" + agent.type};
  return {};
}

void add_programs(const std::string& directory, Files& files, std::set<std::string>& into) {
  const auto names = files.list(directory);
  if (!names) return;
  for (const auto& name : *names) {
    if (is_plain_name(name) && name != "README" && is_program(fmt::format("{}/{}", directory, name), files))
      into.insert(name);
  }
}

void add_directories(const std::string& directory, Files& files, std::set<std::string>& into) {
  const auto names = files.list(directory);
  if (!names) return;
  for (const auto& name : *names) {
    const auto status = files.status(fmt::format("{}/{}", directory, name));
    if (is_plain_name(name) && status && status->directory) into.insert(name);
  }
}

std::vector<std::string> sorted(const std::set<std::string>& names) { return {names.begin(), names.end()}; }

// Debian's and Red Hat's shell libraries hand an init script's action over to systemctl.
bool redirects_to_systemd(const std::string& script, Files& files) {
  const auto content = files.read(script);
  if (!content) return false;
  const std::string_view text = as_text(*content);
  return std::ranges::any_of(
      std::initializer_list<const char*>{"/lib/lsb/init-functions", "/lib/init/init-d-script",
                                         "/init.d/functions"},
      [&](const char* library) { return text.find(library) != std::string_view::npos; });
}

// Whether the unit exists is left to systemd: one whose file was removed may still be active.
Result<std::string> find_unit_program(const AgentId& agent, const Paths& paths, Files& files) {
  if (!systemd_is_running(files))
    return fail(Errc::kNotFound, "{} cannot be run: systemd is not running on this node", to_string(agent));
  const std::string unit = unit_name(agent.type);
  if (!is_unit_name(unit)) {
    return fail(Errc::kInvalidArgument, "{} does not name a unit (examples: nginx, getty@tty1, srv.mount)",
                to_string(agent));
  }
  if (is_own_unit(unit))
    return fail(Errc::kInvalidArgument, "{} is the cluster itself and cannot be its resource",
                to_string(agent));
  std::string program = unit_program(paths);
  if (is_program(program, files)) return program;
  return fail(Errc::kNotFound, "{} cannot be run: {} is not installed", to_string(agent), program);
}

}  // namespace

std::string unit_program(const Paths& paths) { return paths.tools + "/systole-unit"; }

AgentId resolve_class(AgentId agent, const Paths& paths, Files& files) {
  if (agent.agent_class != "service") return agent;
  const std::string script = paths.lsb + "/" + agent.type;
  const bool unit = systemd_is_running(files) && has_native_unit(unit_name(agent.type), files) &&
                    (!is_program(script, files) || redirects_to_systemd(script, files));
  agent.agent_class = unit ? "systemd" : "lsb";
  return agent;
}

Result<std::string> find_agent(const AgentId& agent, const Paths& paths, Files& files) {
  if (agent.agent_class == "systemd") return find_unit_program(agent, paths, files);
  if (!is_plain_name(agent.type) || (agent.agent_class == "ocf" && !is_plain_name(agent.provider))) {
    return fail(Errc::kInvalidArgument, "{} is not a valid agent name", to_string(agent));
  }
  const auto places = places_of(agent, paths);
  if (places.empty()) {
    return fail(
        Errc::kNotFound,
        "{} cannot be run: class \"{}\" is not supported; use ocf, systemd, service, lsb or heartbeat",
        to_string(agent), agent.agent_class);
  }
  for (const auto& place : places) {
    if (is_program(place, files)) return place;
  }
  for (const auto& place : places) {
    if (const auto status = files.status(place); status && !status->directory)
      return fail(Errc::kDenied, "agent {} is not executable: {}", to_string(agent), place);
  }
  return fail(Errc::kNotFound, "agent {} is not installed: no program {}", to_string(agent),
              fmt::join(places, ", nor "));
}

std::string to_string(const AgentId& agent) {
  if (agent.provider.empty()) return agent.agent_class + ":" + agent.type;
  return agent.agent_class + ":" + agent.provider + ":" + agent.type;
}

std::vector<std::string> installed_classes(const Paths& paths, Files& files) {
  std::vector<std::string> classes;
  const bool scripts = files.status(paths.lsb).has_value();
  if (files.status(paths.heartbeat)) classes.push_back("heartbeat");
  if (scripts) classes.push_back("lsb");
  classes.push_back("ocf");
  const bool units = systemd_is_running(files);
  if (scripts || units) classes.push_back("service");
  if (units) classes.push_back("systemd");
  return classes;
}

std::vector<std::string> installed_providers(const std::string& agent_class, const Paths& paths,
                                             Files& files) {
  std::set<std::string> names;
  if (agent_class != "ocf") return {};
  add_directories(paths.ocf_root + "/resource.d", files, names);
  add_directories(paths.own_agents, files, names);
  if (find_agent({"ocf", "heartbeat", "IPaddr2"}, paths, files)) names.insert("heartbeat");
  return sorted(names);
}

std::vector<std::string> installed_types(const std::string& agent_class, const std::string& provider,
                                         const Paths& paths, Files& files) {
  std::set<std::string> names;
  if (agent_class == "ocf") {
    if (!is_plain_name(provider)) return {};
    add_programs(paths.ocf_root + "/resource.d/" + provider, files, names);
    add_programs(paths.own_agents + "/" + provider, files, names);
    for (const char* type : {"IPaddr", "IPaddr2"}) {
      if (provider == "heartbeat" && find_agent({"ocf", provider, type}, paths, files)) names.insert(type);
    }
  } else if (agent_class == "lsb" || agent_class == "service") {
    add_programs(paths.lsb, files, names);
  } else if (agent_class == "heartbeat") {
    add_programs(paths.heartbeat, files, names);
  }
  if ((agent_class == "systemd" || agent_class == "service") && systemd_is_running(files)) {
    for (std::string& unit : installed_units(files)) names.insert(std::move(unit));
  }
  return sorted(names);
}

}  // namespace systole::lrmd
