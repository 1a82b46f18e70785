// What `configure` does to a definition before it goes into the working copy, from a command or from a file.
#pragma once

#include "admin/edit/fit.h"
#include "admin/edit/working_copy.h"
#include "admin/language/attributes.h"
#include "admin/session/workspace.h"

namespace systole::crm {

class Definitions {
 public:
  enum class From : unsigned char { kCommand, kEditor, kFile };
  Definitions(Workspace& workspace, From from, Notes& notes)
      : workspace_(workspace), from_(from), notes_(notes) {}

  // Fits the object to this cluster (edit/fit.h) and notes its warnings, which name `where`. False: it is a
  // node that a file lists and the cluster does not have, and is left out.
  Result<bool> fit(const Object& object, const Configuration& configuration, const IdIndex& ids,
                   const std::string& where);

 private:
  void find_provider(pugi::xml_node primitive);
  const ConfiguredNodes& configured_nodes();

  Workspace& workspace_;
  From from_;
  Notes& notes_;
  std::optional<ConfiguredNodes> configured_;
  std::map<std::string, std::string> providers_;  // By type.
  std::size_t warned_ = 0;
};

// Remembers for messages where the object, and each property of a set, was defined.
void note_origin(WorkingCopy& copy, const Object& object, const std::string& where);

}  // namespace systole::crm
