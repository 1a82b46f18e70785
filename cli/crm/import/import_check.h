// Checks the text of an import before there is a cluster: it is loaded into a document in memory, where each
// node is then lost in turn. Systole's own agents are asked whether they accept their parameters, and
// the others only for their metadata.
#pragma once

#include <variant>

#include "admin/session/workspace.h"
#include "importers/import.h"

namespace systole::crm {

// The resources of such an agent are not checked against it.
struct UncheckedAgent {
  std::string name;
  bool installed = false;  // If so, it gave no metadata.
  std::string reason;
  std::vector<std::string> resources;
};

struct IdleService {
  std::string id;  // Of the group, clone or single primitive.
  std::string cause;
};

struct NodeLoss {
  std::string node;
  std::vector<IdleService> not_recovered;
  bool needs_operator = false;  // Only a person can confirm that the node is off.
  bool settles = true;
};

struct Failovers {
  std::vector<IdleService> never_start;  // Although all nodes are up.
  std::vector<NodeLoss> losses;
  std::set<std::string> assumptions;
};

struct CheckedImport {
  enum class Load { kAccepted, kNeedsAgents, kRefused };
  enum class Untried { kErrors, kNoNodes };

  Notes notes;  // Of the load, without those about unchecked agents.
  std::vector<UncheckedAgent> unchecked_agents;
  std::variant<Untried, Failovers> failovers;
  Notes of_agents = {};  // After an error here the text would load, but a resource would not start.

  Load load() const;  // On this host.
  Notes all_notes() const;
};

class ImportCheck {
 public:
  explicit ImportCheck(const cli::Context& context);
  ImportCheck(const ImportCheck&) = delete;
  ImportCheck& operator=(const ImportCheck&) = delete;

  // As importers::Request asks for them.
  std::optional<std::set<std::string>> fence_parameters(const std::string& type);
  CheckedImport run(const importers::Imported& imported);

 private:
  std::vector<UncheckedAgent> unchecked_agents(const cib::Document& loaded);

  cib::Document empty_ = cib::Document::empty();
  cli::Context context_;  // Its sessions are on `empty_`, whatever cluster or file the shell uses.
  Workspace workspace_;
};

}  // namespace systole::crm
