// The check that finds what a CIB configures and the cluster would not act on. The crm shell's commit and
// verify, crm_verify and `crm cluster health` all report its result. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cib/document.h"
#include "cib/document/options.h"

namespace systole::cib {

struct ConfigProblem {
  enum class Kind : std::uint8_t {
    kUnpassable,      // A parameter that no agent can be given (agent_limits.h).
    kCannotRun,       // A resource of a class that is not implemented.
    kBadValue,        // A known option with a value that its readers do not understand.
    kOverridden,      // Another name of the same option has another value, and takes precedence.
    kNotImplemented,  // An option or feature that has no effect.
    kMistyped,        // An unknown name that resembles an option, or an option in the wrong place.
    kUnknown,         // An unknown cluster property that resembles nothing: perhaps the user's own.
  };
  Kind kind = Kind::kBadValue;
  // Begins with "ID: " where it is about a resource or node. Depends on nothing else in the CIB, so that the
  // same problem in two versions has the same message.
  std::string message;
  bool fails_verify = false;  // A bad value for which Pacemaker's crm_verify fails too.
  std::string object = {};    // The id of the resource, node or alert, or the name of the cluster property.
};

// In the order of the document, each message once.
std::vector<ConfigProblem> check_configuration(const Document& document);

// One name and value. Nothing for a name that is unknown and resembles no option.
std::optional<ConfigProblem> check_option(OptionScope scope, std::string_view name, std::string_view value);

// Empty if the value is a whole number. The scheduler ignores a unit and a fraction.
std::string utilization_fault(std::string_view name, std::string_view value);

// False for upstart and nagios, which the schema allows.
bool is_implemented_class(std::string_view agent_class);

}  // namespace systole::cib
