#include "importers/keepalived/script_audit.h"

#include "base/text.h"

namespace systole::importers {
namespace {

using Words = std::vector<std::string>;

constexpr int kDeepestScript = 4;
constexpr std::string_view kGiveUp = "crm node standby";
constexpr std::string_view kManagers =
    "systemctl service rc-service invoke-rc.d supervisorctl monit docker podman";
// These precede the program that a command runs.
constexpr std::string_view kPrefixes =
    "if then elif else do while until ! { . source exec sudo nohup setsid env timeout nice sh bash dash ksh "
    "zsh "
    "perl python python2 python3 ruby";

enum class Use { kNone, kMentions, kLooksFor, kStarts, kStops, kRestarts };

struct Replacement {
  Use use;
  std::string_view harm, command;
};

// The standby ends a tracker and what it has started, so the way back needs a session of its own.
constexpr Replacement kReplacements[] = {
    {Use::kStops, "stops keepalived, which would no longer give the addresses up", kGiveUp},
    {Use::kStarts, "would start keepalived beside the cluster", "crm node online"},
    {Use::kRestarts, "restarts keepalived, which would then run beside the cluster",
     "setsid -w sh -c 'crm -w node standby && crm node online' >/dev/null 2>&1"}};

const Replacement* replacement_of(Use use) {
  const auto* found = std::ranges::find(kReplacements, use, &Replacement::use);
  return found == std::end(kReplacements) ? nullptr : found;
}

// Cuts a line at ;, && and ||. A pipeline stays whole, and so does what is quoted.
std::vector<std::string> commands_in(std::string_view line) {
  std::vector<std::string> commands(1);
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char letter = line[i];
    const bool doubled = line.substr(i, 2) == "&&" || line.substr(i, 2) == "||";
    if (quote == 0 && letter == '#' && (i == 0 || line[i - 1] == ' ' || line[i - 1] == '\t')) break;
    if (quote == 0 && (letter == ';' || doubled)) {
      commands.emplace_back();
      if (doubled) ++i;
      continue;
    }
    if (letter == '"' || letter == '\'') quote = quote == 0 ? letter : quote == letter ? '\0' : quote;
    commands.back() += letter;
  }
  return commands;
}

// Brackets are dropped, because `grep [k]eepalived` is a common way to look for a process.
Words words_in(std::string command) {
  std::erase_if(command,
                [](char letter) { return std::string_view("[]{}").find(letter) != std::string_view::npos; });
  return split(command, " \t\r\"'`()|&;,<>=");
}

// The program that the command runs, or nothing.
std::string program_of(const Words& words) {
  const auto found = std::ranges::find_if(words, [](const std::string& word) {
    return !is_one_of(base_name(word), kPrefixes) && word != "$" && word[0] != '-' && !all_digits(word);
  });
  return found == words.end() ? "" : *found;
}

bool has_any(const Words& words, std::string_view wanted) {
  return std::ranges::any_of(words,
                             [&](const std::string& word) { return is_one_of(base_name(word), wanted); });
}

// The program, its unit, its init script or its pid file, but not the directory of its configuration.
bool names_keepalived(const std::string& word) {
  const std::string name = base_name(word), directory = directory_of(word);
  if (name == "keepalived")
    return directory.empty() || directory.ends_with("bin/") || directory.ends_with(".d/");
  return name == "keepalived.service" || name == "keepalived.pid";
}

// Reads the commands of one script in their order.
class UseFinder {
 public:
  Use use_in(const std::string& command) {
    const Words words = words_in(command);
    const auto named = std::ranges::find_if(
        words, [&](const std::string& word) { return names_keepalived(word) || variables_.contains(word); });
    const std::string program = base_name(program_of(words));
    if (named == words.end() || is_one_of(program, "echo printf print logger mail mailx")) return Use::kNone;
    if (named != words.begin() && *(named - 1) == "-v") return Use::kNone;  // grep leaves it out.
    if (trimmed(command).starts_with(words[0] + "=")) variables_.insert("$" + words[0]);
    const bool only_asks = has_any(words, "-0");
    if (has_any(words, "kill killall pkill killproc") && !only_asks)
      return has_any(words, "-HUP -SIGHUP HUP -1") ? Use::kMentions : Use::kStops;
    if (has_any(words, kManagers) || program == base_name(*named)) {
      if (has_any(words, "stop")) return Use::kStops;
      if (has_any(words, "restart try-restart")) return Use::kRestarts;
      if (has_any(words, "--now")) return has_any(words, "enable") ? Use::kStarts : Use::kStops;
      if (has_any(words, "start")) return Use::kStarts;
      if (has_any(words, "status is-active")) return Use::kLooksFor;
    }
    return only_asks || has_any(words, "pidof pgrep ps keepalived.pid") ? Use::kLooksFor : Use::kMentions;
  }

 private:
  std::set<std::string> variables_;  // Those that hold keepalived's name or process id, with their $.
};

class ScriptAudit {
 public:
  ScriptAudit(Translation& translation, const std::string& place, ScriptRole role)
      : translation_(translation), place_(place), role_(role) {}

  // `path` is empty for the command in keepalived.conf.
  void read(const std::string& path, const std::string& text, int depth) {
    UseFinder finder;
    std::size_t number = 0;
    for (std::string_view rest = text; !rest.empty();) {
      const std::string line(take_until(rest, '\n'));
      ++number;
      Words earlier;
      for (const std::string& command : commands_in(line)) {
        const Use use = finder.use_in(command);
        if (use != Use::kNone && !is_fallback(use, earlier))
          report(use, path.empty() ? "the command" : fmt::format("line {} of {}", number, shown(path)));
        earlier.push_back(command);
        read_program(program_of(words_in(command)), depth);
      }
    }
  }

 private:
  // In `crm node standby || systemctl stop keepalived`, the script works before and after the switch.
  static bool is_fallback(Use use, const Words& earlier) {
    const Replacement* replacement = replacement_of(use);
    return replacement != nullptr && !earlier.empty() &&
           earlier.back().find(replacement->command) != std::string::npos;
  }

  void read_program(const std::string& path, int depth) {
    const bool is_special =
        path.starts_with("/dev/") || path.starts_with("/proc/") || path.starts_with("/sys/");
    if (!path.starts_with('/') || is_special || names_keepalived(path) || depth == kDeepestScript ||
        !seen_.insert(path).second)
      return;
    const auto text = translation_.system().read_file(path);
    if (text && text->find('\0') == std::string::npos) read(path, *text, depth + 1);
    if (!text && depth == 0) {
      translation_.warn(place_, "{} cannot be read here, so it is not checked whether it stops keepalived",
                        shown(path));
    }
  }

  void report(Use use, const std::string& where) {
    if (const Replacement* replacement = replacement_of(use)) {
      translation_.error(
          place_,
          "{} {}. On every node, let a script run `{{ {} || COMMAND; }}` in its place, which "
          "works before and after the switch. At the switch, run `systemctl mask --now keepalived`",
          where, replacement->harm, replacement->command);
    } else if (use == Use::kLooksFor && role_ == ScriptRole::kCheck) {
      translation_.error(place_, "{} looks for keepalived's process, which will not run; remove that test",
                         where);
    } else {
      translation_.warn(place_,
                        "{} mentions keepalived, which will not run; to give the addresses up, use `{}`",
                        where, kGiveUp);
    }
  }

  Translation& translation_;
  const std::string& place_;
  ScriptRole role_;
  std::set<std::string> seen_;
};

}  // namespace

void audit_command(Translation& translation, const std::string& place, const std::string& command,
                   ScriptRole role) {
  ScriptAudit(translation, place, role).read("", command, 0);
}

void audit_service(Translation& translation, const Statement& service) {
  for (const Statement& inner : service.block) {
    const std::string& keyword = inner.words[0];
    if (inner.words.size() > 1 && is_one_of(keyword, "notify_up notify_down quorum_up quorum_down misc_path"))
      audit_command(translation, inner.place, inner.words[1],
                    keyword == "misc_path" ? ScriptRole::kCheck : ScriptRole::kHook);
    audit_service(translation, inner);
  }
}

}  // namespace systole::importers
