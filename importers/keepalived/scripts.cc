#include "importers/keepalived/scripts.h"

#include "base/text.h"
#include "importers/keepalived/script_audit.h"

namespace systole::importers {
namespace {

using balancer::number_in;

std::string account_in(const Statement* statement, std::size_t index, const std::string& otherwise) {
  if (statement == nullptr || statement->words.size() <= index) return otherwise;
  const auto words = std::span(statement->words).subspan(index);
  return words.size() > 1 ? words[0] + ":" + words[1] : words[0];
}

Tracker new_tracker(const std::string& name, const std::string& place, const Pairs& parameters,
                    Milliseconds interval, Milliseconds timeout) {
  Primitive primitive("ocf:systole:vrrp-track", parameters);
  const auto seconds = [](Milliseconds time) {
    return std::max<std::int64_t>(1, std::chrono::ceil<Seconds>(time).count());
  };
  if (!parameters.get("script").empty()) primitive.params.set("timeout", std::to_string(seconds(timeout)));
  const std::string limit = fmt::format("{}s", seconds(timeout) + 30);
  primitive.start = {{"timeout", limit}};
  primitive.monitor = {{"interval", fmt::format("{}s", seconds(interval))}, {"timeout", limit}};
  return {{name, place, primitive}};
}

// "weight N [reverse|noreverse]" from the word at `first` on.
void read_weight(const Statement& statement, std::size_t first, Tracker& tracker) {
  for (std::size_t i = first; i < statement.words.size(); ++i) {
    const std::string& word = statement.words[i];
    if (word == "weight") {
      tracker.weight = balancer::read_integer(balancer::argument(statement, ++i), -balancer::kLargestInt,
                                              balancer::kLargestInt);
    } else if (is_one_of(word, "reverse noreverse no_reverse")) {
      tracker.reverse = word == "reverse";
    } else {
      refuse("unknown option {}; write NAME [weight NUMBER [reverse]]", shown(word));
    }
  }
}

bool needs_shell(const std::string& command) {
  if (command.find("$(") != std::string::npos || command.find('`') != std::string::npos) return true;
  return std::ranges::any_of(split(command), [](const std::string& word) {
    return word.find_first_of("|&;<>([") == 0 || word.ends_with(';') || word.starts_with("2>") ||
           word.starts_with("1>") || word == "exit";
  });
}

std::string literal_pattern(std::string_view text) {
  std::string pattern;
  for (const char letter : text) {
    if (std::string_view(".[]()*+?{}|^$\\").find(letter) != std::string_view::npos) pattern += '\\';
    pattern += letter;
  }
  return pattern;
}

}  // namespace

Scripts::Scripts(Translation& translation, const Statement* user)
    : translation_(translation),
      user_(account_in(user, 1,
                       translation.system().has_user("keepalived_script") ? "keepalived_script" : "")) {}

// keepalived 2 splits a command into words and runs it; older versions used a shell, as the agents do. So
// only what is plainly written for a shell stays unquoted.
std::string Scripts::command_of(const Statement& statement) {
  const std::string& command = balancer::argument(statement);
  if (needs_shell(command)) {
    translation_.note(statement.place, "the command has shell syntax and is run by a shell");
    return command;
  }
  // A line break must not pass for a blank. The writer of the result refuses it.
  if (command.find_first_of("\r\n") != command.npos) return command;
  std::vector<std::string> words = balancer::command_words(command);
  for (std::string& word : words) word = shell_word(word);
  return fmt::format("{}", fmt::join(words, " "));
}

Tracker Scripts::script_tracker(Block& block) {
  const Statement* script = block.last("script");
  if (script == nullptr) refuse("vrrp_script has no script; add one");
  Pairs parameters{{"script", at(script->place, [&] { return command_of(*script); })},
                   {"user", account_in(block.last("user"), 1, user_)}};
  if (script->words.size() > 2)
    translation_.warn(script->place, "the words after the command are not imported; put it in quotes");
  for (const char* name : {"rise", "fall"}) {
    if (const auto count = number_in(block.last(name), 1, 0, 1'000'000); count > 1)
      parameters.set(name, std::to_string(count));
  }
  if (block.last("init_fail") != nullptr) parameters.set("init_fail", "true");
  const Milliseconds interval = timer_in(block.last("interval"), Seconds(1));
  const Milliseconds timeout = timer_in(block.last("timeout"), interval);
  if (interval.count() % 1000 != 0 || timeout.count() % 1000 != 0)
    translation_.warn(block.statement().place,
                      "the script's interval and timeout are rounded up to whole seconds");
  return new_tracker(block.statement().words[1], block.statement().place, parameters, interval,
                     timeout.count() == 0 ? interval : timeout);
}

Tracker Scripts::process_tracker(Block& block) {
  const Statement* process = block.last("process");
  const std::string& name = block.statement().words[1];
  const std::vector<std::string> words = process == nullptr || process->words.size() < 2
                                             ? std::vector{name}
                                             : std::vector(process->words.begin() + 1, process->words.end());
  std::string pattern = literal_pattern(fmt::format("{}", fmt::join(words, " ")));
  const Statement* match = block.last("param_match");
  const bool whole_line = block.last("full_command") != nullptr || words.size() > 1 || match != nullptr;
  const std::string extent = match != nullptr && match->words.size() > 1 ? match->words[1] : "";
  if (extent == "initial") {
    pattern += ".*";
  } else if (whole_line && (match != nullptr ? extent == "partial" : words.size() == 1)) {
    pattern += "( .*)?";
  }
  const std::string options = fmt::format("{}-x {}", whole_line ? "-f " : "", shell_word(pattern));
  const auto most = number_in(block.last("quorum_max"), -1, 0, 65535);
  const auto least = number_in(block.last("quorum"), most == 0 ? 0 : 1, 0, 65535);
  std::string command = "pgrep " + options;
  if (least != 1 || most >= 0) command = fmt::format("n=$(pgrep -c {}); [ $n -ge {} ]", options, least);
  if (most >= 0) command += fmt::format(" && [ $n -le {} ]", most);
  Pairs parameters{{"script", command}};
  for (const auto& [keywords, count] :
       {std::pair("delay fork_delay", "rise"), std::pair("delay terminate_delay", "fall")}) {
    const Seconds delay = std::chrono::ceil<Seconds>(timer_in(block.last(keywords), {}));
    if (delay.count() > 0) parameters.set(count, std::to_string(delay.count() + 1));
  }
  return new_tracker(name, block.statement().place, parameters, Seconds(1), Seconds(5));
}

Tracker Scripts::file_tracker(Block& block) {
  const std::string path = text_in(block.last("file"));
  if (path.empty()) refuse("track_file names no file; add the keyword file");
  if (const Statement* init = block.last("init_file"))
    translation_.warn(init->place, "init_file is not imported for VRRP: a missing file counts as 0");
  Tracker tracker =
      new_tracker(block.statement().words[1], block.statement().place, {{"file", path}}, Seconds(1), {});
  tracker.weight = 1;
  return tracker;
}

void Scripts::define(const Statement& statement) {
  const std::string& name = balancer::argument(statement);
  const std::string& keyword = statement.words[0];
  Block block(statement);
  const bool script = keyword == "vrrp_script", process = keyword == "vrrp_track_process";
  Tracker tracker = script ? script_tracker(block) : process ? process_tracker(block) : file_tracker(block);
  if (const Statement* weight = block.last("weight"))
    at(weight->place, [&] { read_weight(*weight, 0, tracker); });
  report_unknown(translation_, block);
  defined_.insert_or_assign({script    ? "track_script"
                             : process ? "track_process"
                                       : "track_file",
                             name},
                            tracker);
}

Tracker Scripts::link_tracker(const std::string& interface, const std::string& place) {
  const std::string command = fmt::format("ip link show dev {} | grep -q LOWER_UP", shell_word(interface));
  Tracker tracker = new_tracker("link-" + interface, place, {{"script", command}}, Seconds(2), Seconds(10));
  tracker.interface = interface;
  return tracker;
}

std::vector<Tracker> Scripts::trackers_of(Block& router) {
  std::vector<Tracker> trackers;
  for (const Statement* list : router.all("track_script track_process track_file track_interface")) {
    if (list->words.size() > 1)
      translation_.warn(list->place, "{} is not imported; write it between braces", shown(list->words[1]));
    for (const Statement& entry : list->block) {
      const Key key{list->words[0], entry.words[0]};
      if (key.first == "track_interface") {
        trackers.push_back(link_tracker(key.second, entry.place));
      } else if (defined_.contains(key)) {
        used_.insert(key);
        const NamedPrimitive& resource = trackers.emplace_back(defined_.at(key)).resource;
        audit_command(translation_, resource.place, resource.primitive.params.get("script"),
                      ScriptRole::kCheck);
      } else {
        translation_.warn(entry.place, "{} is not defined and is not tracked", shown(key.second));
        continue;
      }
      at(entry.place, [&] { read_weight(entry, 1, trackers.back()); });
    }
  }
  return trackers;
}

Pairs Scripts::hooks_of(Block& router) {
  Pairs parameters;
  for (const Statement* hook : router.all("notify_master notify_backup notify_fault notify_stop notify "
                                          "notify_master_rx_lower_pri")) {
    parameters.set(hook->words[0], at(hook->place, [&] { return command_of(*hook); }));
    audit_command(translation_, hook->place, parameters.get(hook->words[0]), ScriptRole::kHook);
    parameters.set(hook->words[0] + "_user", account_in(hook, 2, user_));
    if (hook->words.size() > 2) {
      translation_.note(hook->place,
                        "{} is read as a user's name, as keepalived reads it; arguments belong in "
                        "the command's quotes",
                        shown(hook->words[2]));
    }
  }
  return parameters;
}

void Scripts::report_unused() const {
  for (const auto& [key, tracker] : defined_) {
    if (!used_.contains(key))
      translation_.note(tracker.resource.place, "no VRRP instance tracks {}, so it is left out",
                        shown(key.second));
  }
}

}  // namespace systole::importers
