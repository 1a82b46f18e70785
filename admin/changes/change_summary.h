// What a patch of the journal did, in a few words. Pure.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <vector>

namespace systole::crm {

struct PatchedObject {
  std::string name;       // "primitive:web", "location:not-n2", "node:2"
  std::string_view verb;  // "created", "changed" or "deleted"
};

// Of a patch of the journal. A node that the section `nodes` has is given by its name, and not by its id.
std::vector<PatchedObject> patched_objects(const std::string& patch, pugi::xml_node nodes = {});
std::string object_name(std::string_view element, std::string_view id);

// "created primitive:web; changed group:g". Of each kind of change it names only the first objects.
std::string objects_text(const std::vector<PatchedObject>& objects);

// " (target-role=Stopped)": the settings that switch something on or off. Empty if the patch sets none.
std::string switches_text(const std::string& patch);

}  // namespace systole::crm
