// What a fence plugin says about itself. Option reading, metadata and --help all come from this one table.
#pragma once

#include <string>
#include <vector>

namespace systole::fence {

// OCF's schemas cannot mark a secret, and pcs refuses metadata that tries. So a kSecret needs a name that
// is_secret_name() knows.
enum class ValueType { kString, kSecret, kBoolean, kInteger, kSeconds, kSelect };

struct Parameter {
  std::string name;      // On standard input. As a flag it has hyphens for underscores.
  std::string old_name;  // A deprecated alias, or empty.
  char letter = 0;       // The short flag, or 0.
  ValueType type = ValueType::kString;
  std::string standard;  // The default, or empty.
  std::string text;
  std::vector<std::string> choices;  // Of kSelect.
  bool required = false;
};

// A parameter of a similar agent that this plugin cannot honour. It is left out of the metadata.
struct Unsupported {
  std::string name, reason;
};

struct Description {
  std::string type;  // "ipmi" for stonith:ipmi, the program systole-fence-ipmi.
  std::string summary, text;
  std::vector<Parameter> parameters;
  std::vector<Unsupported> unsupported;
  std::vector<std::string> actions;
};

// The answer to the action "metadata".
std::string metadata_xml(const Description& description);
// The answer to --help.
std::string help_text(const Description& description);

}  // namespace systole::fence
