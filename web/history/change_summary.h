// What a patch of the journal did, in a few words. Pure.
#pragma once

#include <string>
#include <vector>

namespace systole::web {

struct PatchedObject {
  std::string name;       // "primitive:web", "location:not-n2", "node:2"
  std::string_view verb;  // "created", "changed" or "deleted"
};

std::vector<PatchedObject> patched_objects(const std::string& patch);  // Of a patch of the journal.
std::string object_name(std::string_view element, std::string_view id);

std::string change_text(const std::string& user, const std::string& note,
                        const std::vector<PatchedObject>& objects);

// " (target-role=Stopped)": the settings that switch something on or off. Empty if the patch sets none.
std::string switches_text(const std::string& patch);

}  // namespace systole::web
