// ActionRequest: the members of one request, and the configuration that they refer to.
#pragma once

#include "web/api/actions.h"
#include "web/api/equivalent_command.h"

namespace systole::web {

class ActionRequest {
 public:
  ActionRequest(const Json& request, const cib::Document& document, crm::Workspace& workspace)
      : members(request), live(document), workspace_(workspace), configuration_(document.root()) {}

  // Each is empty if the member is not given.
  std::string resource(const char* key = "resource") { return existing(members.word(key)); }
  std::string node() {
    std::string name = members.word("node");
    if (!name.empty() && !configuration_.find_node(name)) missing_ = configuration_.missing("node", name);
    return configuration_.find_node(name) ? crm::object_id(configuration_.find_node(name)) : name;
  }
  std::string required_resource(const char* key = "resource") { return members.require(key), resource(key); }
  crm::Words required_resources(const char* key) {
    crm::Words ids = members.required_words(key);
    for (const std::string& id : ids) existing(id);
    return ids;
  }
  // One in "resource", or several in "resources".
  crm::Words selection() {
    return members.has("resources") ? required_resources("resources") : crm::Words{required_resource()};
  }
  std::string required_node() { return members.require("node"), node(); }

  Result<void> finish() const {
    if (auto wellformed = members.finish(); !wellformed) return wellformed;
    if (!missing_.empty()) return fail(Errc::kInvalidConfig, "{}", missing_);
    return {};
  }

  // `words` are those of the equivalent command; empty ones are left out.
  Result<Action> action(decltype(Action::operation) operation, crm::Words words,
                        crm::Scrutiny scrutiny = {}) const {
    if (auto good = finish(); !good) return fail(good.error());
    std::erase(words, "");
    return Action{std::move(operation),
                  [words](const cib::Document&, const Json&) { return command_line(words); }, scrutiny};
  }

  // A change of definitions, whose command is made from the difference. It takes the member "force".
  Result<Action> definition(crm::Operation operation) {
    const bool force = members.flag("force");
    if (auto good = finish(); !good) return fail(good.error());
    return Action{std::move(operation),
                  [force](const cib::Document& before, const Json& difference) {
                    const bool creates = difference.size() == 1 && difference[0]["change"] == "added";
                    return (creates ? create_command : edit_command)(before, difference, force);
                  },
                  {force, true}};
  }

  SecretNames private_parameters() const { return workspace_.private_parameters(live.section("resources")); }

  Members members;
  const cib::Document& live;

 private:
  std::string existing(std::string id) {
    if (!id.empty() && missing_.empty() && !configuration_.find_resource(id))
      missing_ = configuration_.missing("resource", id);
    return id;
  }

  crm::Workspace& workspace_;
  crm::Configuration configuration_;
  std::string missing_;
};

}  // namespace systole::web
