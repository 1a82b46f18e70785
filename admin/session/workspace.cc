#include "admin/session/workspace.h"
#include "admin/language/xml.h"

namespace systole::crm {

Result<cli::Session*> Workspace::session() {
  if (given_ != nullptr) return given_;
  if (!session_) {
    auto opened = context_.session();
    if (!opened) return fail(opened.error());
    session_ = std::move(*opened);
  }
  return session_.get();
}

bool Workspace::live() {
  auto opened = session();
  return opened && (*opened)->place() == cli::Session::Place::kLive;
}

Result<cib::Document> Workspace::fresh_document() {
  auto opened = session();
  if (!opened) return fail(opened.error());
  if ((*opened)->place() == cli::Session::Place::kLive) return (*opened)->document();
  auto again = context_.session();
  auto document = again ? (*again)->document() : Result<cib::Document>(fail(again.error()));
  // A pipe can be read only once: what was read from it holds.
  if (!document) return (*opened)->document();
  session_ = std::move(*again);
  return document;
}

cli::SessionChoice Workspace::cluster_choice() const {
  auto choice = context_.choice;
  choice.shadow.clear();
  choice.file = file_;
  return choice;
}

const Result<Agent>& Workspace::agent(const std::string& agent_class, const std::string& provider,
                                      const std::string& type) {
  const std::string key = agent_class + ':' + provider + ':' + type;
  if (const auto it = agents_.find(key); it != agents_.end()) return it->second;
  const auto read = [&]() -> Result<Agent> {
    auto opened = session();
    if (!opened) return fail(opened.error());
    auto xml = (*opened)->agent_metadata(agent_class, provider, type);
    if (!xml) return fail(xml.error());
    return parse_metadata(*xml, agent_class, provider, type);
  };
  return agents_.emplace(key, read()).first->second;
}

void Workspace::switch_to_shadow(const std::string& name) {
  context_.choice.shadow = name;
  context_.choice.file = name.empty() ? file_ : std::string{};
  session_.reset();
}

void Workspace::forget_missing_agents() {
  std::erase_if(agents_, [](const auto& entry) { return !entry.second; });
}

std::optional<cli::ClusterInfo> Workspace::cluster_info() {
  if (!live()) return std::nullopt;
  auto info = (*session())->info();
  return info ? std::optional(std::move(*info)) : std::nullopt;
}

SecretNames Workspace::private_parameters(pugi::xml_node tree) {
  SecretNames names;
  walk(tree, [&](pugi::xml_node element) {
    const std::string agent_class(attr(element, "class"));
    if (agent_class != "ocf" && agent_class != "stonith") return;
    if (const auto& known =
            agent(agent_class, element.attribute("provider").value(), element.attribute("type").value()))
      names.merge(known->private_parameters());
  });
  return names;
}

SecretNames Workspace::private_parameters(const WorkingCopy& copy) {
  SecretNames names = private_parameters(copy.base.section("resources"));
  names.merge(private_parameters(copy.mine.section("resources")));
  return names;
}

}  // namespace systole::crm
