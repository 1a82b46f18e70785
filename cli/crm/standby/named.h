// What a resource's parameters, or its unit's file, name on the host; and what a name tells about a file.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "admin/edit/agents.h"
#include "cib/rules/attribute_map.h"

namespace systole::crm::standby {

struct Named {
  enum class Kind { kPath, kCommand, kUser, kGroup };  // A command is searched in the usual directories.
  enum class Source {
    kParameter,
    kDefault,
    kAdded,     // By the meta attribute examine-files.
    kMentioned  // In a configuration file or an init script.
  };
  Kind kind = Kind::kPath;
  std::string name;
  std::string key;    // As in ipc::exam::Need.
  std::string label;  // The parameter, option or variable whose value it is.
  Source source = Source::kParameter;
  std::string pattern = {};  // Of a directory: only the files in it that match count. Empty: all.
};

// `agent` may be null. Secrets are not looked into.
std::vector<Named> named_by_parameters(const cib::rules::AttributeMap& parameters, const Agent* agent);
std::vector<Named> mentioned_in(std::string_view file);  // The absolute paths outside its comments.
std::vector<Named> named_by_unit(std::string_view unit_file);

// The meta attribute examine-files.
struct FileChoice {
  std::vector<std::string> added, exempt;  // The second may have wildcards.
  std::vector<std::string> mistakes;       // Words that are no absolute paths.

  static FileChoice from(std::string_view text);
  bool exempts(const std::string& path) const;  // Also what is below an exempt directory.
};

enum class Nature {
  kVolatile,  // It is in a directory such as /run, or is a log, a socket or the like.
  kSettings,
  kWorkplace,  // A directory that must exist, whatever is in it.
  kData,       // The service probably makes it.
  kUnknown
};
Nature nature_of(std::string_view path, std::string_view label = {});
bool names_program(const Named& named);          // It is run, and not only read, if it is executable.
bool names_given_device(const Named& named);     // The resource uses it, and does not make it as a RAID does.
bool names_shared_settings(const Named& named);  // It is an included file or a certificate.
bool names_certificate(const Named& named);      // Or its key.
bool is_code(std::string_view path);             // By its extension.
bool may_mention_paths(std::string_view path);   // It is neither code nor a key.
bool is_packaged(std::string_view path);         // The distribution installs programs there.
bool is_leftover(std::string_view path);         // An editor's or a package manager's copy.
bool is_below(std::string_view path, std::string_view directory);  // Also if they are the same.

}  // namespace systole::crm::standby
