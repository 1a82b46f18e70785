// The way of a change into the cluster: judged (references, agents, schema, the scheduler's own complaints),
// merged into what the cluster has by now, sent as a patch that only fits that version, and again from the
// start when somebody was faster.
#pragma once

#include <string>
#include <vector>

#include "cib/document.h"
#include "cli/crm/shell.h"

namespace systole::crm {

struct Judgement {
  std::vector<std::string> refusals;  // Would be refused by the cluster: no force helps.
  std::vector<std::string> errors;    // Refused without force.
  std::vector<std::string> warnings;
  // Tells the person, with the lines that `copy` knows; true when nothing but warnings was found.
  bool report(Shell& shell, const WorkingCopy* copy = nullptr) const;
};
// `before` is what is there already (null: nothing, the whole is judged): agents are asked only about
// resources that differ from it, and no fault that it has too is an error. Options are always checked;
// `deep` also asks the agents and the scheduler.
Judgement judge(Shell& shell, const cib::Document* before, const cib::Document& after, bool deep);

// Warns of a primitive's unknown and missing parameters, for commands that scripts expect to take any name.
void warn_of_parameters(Shell& shell, const Configuration& configuration, pugi::xml_node resource);

// True: it is in the cluster, and `copy` begins anew from there. False: said why; `copy` is as it was.
bool commit_copy(Shell& shell, WorkingCopy& copy, bool force, bool deep);
// Makes the checks of commit_copy(), prints the difference and the transition, and commits nothing. False:
// the commit would fail.
bool rehearse_commit(Shell& shell, const WorkingCopy& copy, bool force, bool deep);

}  // namespace systole::crm
