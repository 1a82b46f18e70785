// load, save, edit and filter: the configuration as text outside of the shell.
#pragma once

#include "admin/operations/definitions.h"
#include "cli/crm/shell.h"

namespace systole::crm {

bool run_load(Shell& shell, const Invocation& call);
bool run_save(Shell& shell, const Invocation& call);
bool run_edit(Shell& shell, const Invocation& call);
bool run_filter(Shell& shell, const Invocation& call);

// Objects of a text in the shell's language or of a CIB's XML, members before their containers. All errors,
// each with its line, or none.
struct ReadObjects {
  std::vector<Object> objects;
  std::vector<std::string> errors;
  std::vector<std::string> warnings;  // Besides those of the objects.
};
// A `monitor` line may also name a primitive of `current`, which is then among the objects.
ReadObjects read_objects(std::string_view text, bool xml, const Configuration* current = nullptr);

// Called before an object is put. False: it is left out.
using Fit = std::function<Result<bool>(const Object&, const IdIndex&)>;

// Puts all of them. With `only`, what is named there and not among them is removed; says what went besides.
Result<std::vector<std::string>> put_objects(Configuration& configuration, const std::vector<Object>& objects,
                                             Configuration::Put how, const std::vector<std::string>* only,
                                             const Fit& fit = {});
std::string replacement_key(pugi::xml_node object);  // Its name in `only`.

// The same on the working copy, with the checks and messages of `load` and `edit`. False: nothing was
// changed.
bool put_read_objects(Shell& shell, const ReadObjects& read, Configuration::Put how,
                      const std::vector<std::string>* only, Definitions::From from);

}  // namespace systole::crm
