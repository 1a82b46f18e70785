// Commands as data: each level is a table of commands with their usage, help and completion beside the
// function that does the work. Dispatch, abbreviations, help and completion all read these tables.
#pragma once

#include <span>
#include <string_view>

#include "admin/language/words.h"

namespace systole::crm {

class Shell;
struct Command;

struct Invocation {
  const Command& command;
  Words args;            // Behind the command.
  std::string_view raw;  // The logical line from the command on, quotes as typed.
};

// What the arguments of a command are, for completion. The last entry holds for all further ones.
enum class Arg : unsigned char {
  kNone,
  kObject,  // Any id of the configuration.
  kFilter,  // The same, or what selects several: type:primitive.
  kResource,
  kScore,
  kOrderKindOrResource,
  kGroup,
  kPrimitive,
  kNode,
  kAgent,  // ocf:heartbeat:IPaddr2
  kClass,
  kProvider,
  kDefinition,  // The language of primitive: params, meta, op and the agent's parameters.
  kProperty,    // Cluster properties.
  kMetaAttribute,
  kOpAttribute,
  kShadow,
  kFile,
  kCommand,    // A command of this level.
  kAction,     // set, delete, show.
  kParameter,  // Of the resource named before.
  kOnOff,
  kMethod,  // replace, update, push
  kOption,  // Of the options level.
  kCommitOption,
  kUndoOption,
  kStatusWord,  // A resource, a tag, a node, or an option of `status`.
};

struct Command {
  std::string_view name;
  std::string_view usage;  // "<id> [<class>:[<provider>:]]<type> …"; without the name.
  std::string_view brief;  // One line.
  std::string_view help;   // Teaches: what it does, an example.
  bool (*run)(Shell&, const Invocation&) = nullptr;  // False: it failed and has said why.
  Arg args[4] = {Arg::kNone, Arg::kNone, Arg::kNone, Arg::kNone};
  std::string_view other_names = {};  // Comma-separated.
  bool minor = false;                 // An abbreviation means it only if it fits no other.
};

struct Level {
  std::string_view name;  // "configure"; "" for the top.
  std::string_view brief;
  std::string_view help;
  std::span<const Command> commands;
  bool minor = false;  // As of a command.
};

const Level& root_level();
const Level& configure_level();
const Level& resource_level();
const Level& node_level();
const Level& ra_level();
const Level& cib_level();
const Level& cluster_level();
const Level& options_level();
const Level& history_level();
const Level& fencing_level();
const Level& corosync_level();
const Level& maintenance_level();
const Level& site_level();
const Level& cibstatus_level();
const Level& assist_level();
std::span<const Level* const> levels();      // All below the top.
std::span<const Command> common_commands();  // help, up, quit… known everywhere.

// By name, other name, or an unambiguous beginning of a name.
struct Found {
  const Command* command = nullptr;
  const Level* level = nullptr;  // The word names a level.
  Words candidates;              // Several fit.
};
Found find_command(const Level& level, std::string_view word);
// "; did you mean NAME?" for a word that is no command of this level; empty when it resembles none.
std::string suggest_command(const Level& level, std::string_view word);

// `help`, `help TOPIC` at a level, wrapped to `columns`. Empty when the topic is not known.
std::string help_of_level(const Level& level, std::size_t columns);
std::string help_of_command(const Level& level, const Command& command, std::size_t columns);
std::string help_topic(const Level& level, std::string_view topic, std::size_t columns);

}  // namespace systole::crm
