// Workspace: what operations and checks work with. It holds one session, and the metadata of the agents that
// were asked through it.
#pragma once

#include "admin/edit/agents.h"
#include "admin/edit/working_copy.h"
#include "admin/session/context.h"

namespace systole::crm {

class Workspace {
 public:
  // Without `session`, one is opened from the context at its first use.
  explicit Workspace(cli::Context& context, cli::Session* session = nullptr)
      : context_(context), given_(session), file_(context.choice.file) {}

  cli::Context& context() const { return context_; }
  Result<cli::Session*> session();
  // The whole CIB as it is now. A file is read anew, where that is possible: others write it too.
  Result<cib::Document> fresh_document();
  cli::SessionChoice cluster_choice() const;  // The cluster or file, whatever shadow is in use.
  bool live();                                // The session is a running cluster's.
  const Result<Agent>& agent(const std::string& agent_class, const std::string& provider,
                             const std::string& type);

  // What the agents that `tree` names declare secret, as far as they are installed on this node.
  SecretNames private_parameters(pugi::xml_node tree);
  SecretNames private_parameters(const WorkingCopy& copy);  // Of both its versions.
  std::optional<cli::ClusterInfo> cluster_info();           // Of a running cluster only.

 protected:
  void switch_to_shadow(const std::string& name);  // Empty: the cluster, or CIB_file.
  void forget_missing_agents();

 private:
  cli::Context& context_;
  cli::Session* given_;
  std::unique_ptr<cli::Session> session_;
  std::string file_;  // CIB_file, also while a shadow is in use.
  std::map<std::string, Result<Agent>> agents_;
};

}  // namespace systole::crm
