#include "cli/crm/standby/named.h"

#include <fnmatch.h>

#include <algorithm>
#include <ranges>

#include "balancer/config/values.h"
#include "base/text.h"
#include "lrmd/secrets/secret.h"

namespace systole::crm::standby {
namespace {

std::vector<std::string> shell_words(std::string_view text) {
  try {
    return balancer::command_words(text);
  } catch (const balancer::Refusal&) {
    return split(text);
  }
}

// The absolute path in "/a", "--file=/a", "-f/a" or "/a:/b", and what precedes it.
std::pair<std::string_view, std::string_view> path_in(std::string_view word) {
  const std::size_t slash = word.find('/');
  if (slash == word.npos) return {};
  const std::string_view before = word.substr(0, slash), path = word.substr(slash);
  if (!before.empty() && !before.ends_with('=') && !(before.size() == 2 && before[0] == '-')) return {};
  return {path.substr(0, path.find_first_of(":,;")), before};
}

void add_paths(const std::string& value, const Named& model, std::vector<Named>& all) {
  std::size_t number = 0;
  const auto add = [&](std::string_view path, std::string_view label) {
    Named named = model;
    named.name = path;
    named.key += fmt::format("#{}", number++);
    if (!label.empty()) named.label = label;
    if (path.size() > 1) all.push_back(std::move(named));
  };
  std::vector<std::string> words = shell_words(value);
  if (value.starts_with('/') && words != std::vector{value} && !value.contains(" -")) add(value, "");
  // A quoted word may be a path with blanks, or the script of `sh -c`.
  for (const std::string& word : std::vector(words))
    if (word.contains(' ')) words.append_range(shell_words(word));
  std::string_view option;
  for (const std::string& word : words) {
    if (const auto [path, before] = path_in(word); !path.empty()) add(path, before.empty() ? option : before);
    const bool is_option = word.starts_with('-') && !word.contains('=');
    option = is_option ? std::string_view(word) : word.ends_with('>') ? "output" : "argument";
  }
}

void add_parameter(const std::string& name, const std::string& value, const std::string& type,
                   Named::Source source, std::vector<Named>& all) {
  using enum Named::Kind;
  Named named{kPath, value, name, name, source};
  if (is_one_of(name, "user owner runas run_as pgdba") || name == type + "_user")
    named.kind = kUser;
  else if (name == "group")
    named.kind = kGroup;
  else if (is_one_of(name, "command binary binfile bin program client_binary client_bin") &&
           value.find_first_of("/ ") == value.npos)
    named.kind = kCommand;
  if (named.kind == kPath)
    add_paths(value, named, all);
  else if (!value.empty())
    all.push_back(std::move(named));
}

// Whether a word of the text begins or ends with one of these, as "pidfile" does with "pid".
bool mentions(std::string_view text, std::string_view stems) {
  return std::ranges::any_of(split(lower_case(text), "-_.= "), [&](const std::string& word) {
    return std::ranges::any_of(split<std::string_view>(stems), [&](std::string_view stem) {
      return word.starts_with(stem) || word.ends_with(stem);
    });
  });
}

bool is_below_any(std::string_view path, std::string_view directories) {
  return std::ranges::any_of(split<std::string_view>(directories),
                             [&](std::string_view directory) { return is_below(path, directory); });
}

std::string_view last_part(std::string_view path, char separator) {
  const std::size_t at = path.rfind(separator);
  return at == path.npos ? "" : path.substr(at + 1);
}

}  // namespace

std::vector<Named> named_by_parameters(const cib::rules::AttributeMap& parameters, const Agent* agent) {
  std::vector<Named> all;
  const std::string type = agent != nullptr ? lower_case(agent->type) : "";
  for (const auto& [name, value] : parameters)
    if (value != lrmd::kSecretReference) add_parameter(name, value, type, Named::Source::kParameter, all);
  // A script is often named from the working directory.
  if (const std::string_view directory = parameters.get("directory"), arguments = parameters.get("arguments");
      directory.starts_with('/') && arguments != lrmd::kSecretReference)
    for (const std::string& word : shell_words(arguments))
      if (!word.starts_with('/') && !word.contains(' ') && nature_of("/" + word) == Nature::kSettings)
        all.push_back(
            {.name = fmt::format("{}/{}", directory, word), .key = "relative " + word, .label = "argument"});
  if (agent == nullptr) return all;
  for (const AgentParameter& parameter : agent->parameters)
    if (!parameters.contains(parameter.name))
      add_parameter(parameter.name, parameter.default_value, type, Named::Source::kDefault, all);
  return all;
}

std::vector<Named> mentioned_in(std::string_view file) {
  std::vector<Named> all;
  for (const std::string_view line : split<std::string_view>(file, "\n")) {
    if (trimmed(line).starts_with(';')) continue;
    std::string_view label;
    for (std::string_view word : split<std::string_view>(line.substr(0, line.find('#')), " \t\r\"';=()!")) {
      if (!word.starts_with('/')) {
        label = word;
        continue;
      }
      // "conf.d/*.conf" stands for the directory.
      const std::string pattern(word.contains('*') ? word : "");
      if (const std::size_t wild = word.find_first_of("*$%{"); wild != word.npos)
        word = word.substr(0, word.rfind('/', wild));
      while (word.ends_with('/')) word.remove_suffix(1);
      if (std::ranges::count(word, '/') > 1 && nature_of(word) != Nature::kVolatile)
        all.push_back({.name = std::string(word),
                       .key = fmt::format("mentioned {}", word),
                       .label = std::string(label),
                       .source = Named::Source::kMentioned,
                       .pattern = pattern});
    }
  }
  return all;
}

std::vector<Named> named_by_unit(std::string_view unit_file) {
  std::vector<Named> all;
  bool makes_user = false, makes_directories = false;
  for (std::string_view line : split<std::string_view>(unit_file, "\n")) {
    const std::string setting(trimmed(take_until(line, '='))), value(trimmed(line));
    makes_user |= setting == "DynamicUser";
    makes_directories |= is_one_of(setting, "RuntimeDirectory StateDirectory CacheDirectory LogsDirectory");
    // With a minus sign in front, systemd does without it.
    if (value.starts_with("-/") && setting == "EnvironmentFile")
      add_paths(value.substr(1), {.label = "config", .source = Named::Source::kDefault}, all);
    if (value.starts_with('-')) continue;
    if (setting == "User" || setting == "Group")
      all.push_back({setting == "User" ? Named::Kind::kUser : Named::Kind::kGroup, value});
    else if (is_one_of(setting, "ExecStart EnvironmentFile WorkingDirectory"))
      add_paths(value,
                {.label = setting == "EnvironmentFile" ? "config"
                          : setting == "ExecStart"     ? "command"
                                                       : "workdir"},
                all);
  }
  std::erase_if(all, [&](const Named& each) {
    return each.kind != Named::Kind::kPath ? makes_user : makes_directories && each.label == "workdir";
  });
  for (Named& each : all) each.key = fmt::format("unit {} {}", std::to_underlying(each.kind), each.name);
  return all;
}

FileChoice FileChoice::from(std::string_view text) {
  FileChoice choice;
  for (std::string word : shell_words(text)) {
    while (word.size() > 2 && word.ends_with('/')) word.pop_back();
    if (word.starts_with("!/"))
      choice.exempt.push_back(word.substr(1));
    else
      (word.starts_with('/') ? choice.added : choice.mistakes).push_back(std::move(word));
  }
  return choice;
}

bool FileChoice::exempts(const std::string& path) const {
  return std::ranges::any_of(exempt, [&](const std::string& pattern) {
    return is_below(path, pattern) ||
           ::fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME | FNM_LEADING_DIR) == 0;
  });
}

Nature nature_of(std::string_view path, std::string_view label) {
  const std::string_view file = last_part(path, '/'), extension = last_part(file, '.');
  if (is_below_any(path,
                   "/run /var/run /var/lock /tmp /var/tmp /var/log /var/cache /var/spool /proc /sys /dev/shm "
                   "/dev/fd /dev/stdin /dev/stdout /dev/stderr") ||
      is_one_of(extension, "log pid sock socket lock state db sqlite sqlite3 rdb aof out err leases pyc"))
    return Nature::kVolatile;
  if (is_one_of(label, "directory workdir")) return Nature::kWorkplace;
  if (is_code(path) ||
      is_one_of(extension,
                "conf cfg cnf cf config ini yaml yml toml xml properties env pem crt cer key p12 jks"))
    return Nature::kSettings;
  if (path.starts_with("/dev/")) return Nature::kUnknown;
  constexpr std::string_view kOfData =
      "log pid sock lock data state status cache spool tmp temp out db database "
      "store storage run lease backup dump upload journal queue wal";
  if (mentions(label, "conf cfg cert script include")) return Nature::kSettings;
  if (mentions(label, kOfData) || mentions(file, kOfData) || is_below(path, "/var/lib")) return Nature::kData;
  return is_below(path, "/etc") ? Nature::kSettings : Nature::kUnknown;
}

bool names_program(const Named& named) {
  return is_packaged(named.name) || named.name.contains("bin/") ||
         mentions(named.label, "command cmd bin program exec script daemon httpd");
}

bool names_given_device(const Named& named) { return mentions(named.label, "device disk"); }

bool names_shared_settings(const Named& named) {
  return mentions(named.label, "include") || names_certificate(named);
}

// Debian makes the pair "snakeoil" on each host.
bool names_certificate(const Named& named) {
  return (lower_case(named.label).contains("cert") || mentions(named.label, "crt key")) &&
         !named.name.contains("snakeoil");
}

bool is_code(std::string_view path) {
  return is_one_of(last_part(last_part(path, '/'), '.'), "sh py pl rb php js lua jar war");
}

bool may_mention_paths(std::string_view path) {
  return !is_code(path) && !is_one_of(last_part(last_part(path, '/'), '.'), "pem crt cer key p12 jks env");
}

bool is_packaged(std::string_view path) {
  return is_below_any(path, "/usr /bin /sbin /lib /lib64") && !is_below(path, "/usr/local");
}

bool is_leftover(std::string_view path) {
  const std::string_view extension = last_part(last_part(path, '/'), '.');
  return path.ends_with('~') || is_one_of(extension, "swp bak orig old rpmnew rpmsave") ||
         extension.starts_with("dpkg-") || extension.starts_with("ucf-") || path.contains("/__pycache__") ||
         path.contains("/.git/");
}

bool is_below(std::string_view path, std::string_view directory) {
  while (directory.ends_with('/')) directory.remove_suffix(1);
  return path.starts_with(directory) && (path.size() == directory.size() || path[directory.size()] == '/');
}

}  // namespace systole::crm::standby
