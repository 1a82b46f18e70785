#include "lrmd/systemd/unit_files.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <set>

#include "lrmd/legacy_metadata.h"

namespace systole::lrmd {
namespace {

constexpr std::string_view kServiceSuffix = ".service";
constexpr std::size_t kLongestUnitName = 255;

// systemd-sysv-generator writes its units here.
constexpr std::string_view kLateGenerators = "/run/systemd/generator.late";
// In order of precedence.
constexpr std::array<std::string_view, 11> kUnitDirectories{
    "/run/systemd/transient", "/run/systemd/generator.early",
    "/etc/systemd/system",    "/etc/systemd/system.attached",
    "/run/systemd/system",    "/run/systemd/system.attached",
    "/run/systemd/generator", "/usr/local/lib/systemd/system",
    "/lib/systemd/system",    "/usr/lib/systemd/system",
    kLateGenerators};

constexpr std::array<std::string_view, 5> kListedSuffixes{".socket", ".timer", ".path", ".mount",
                                                          ".automount"};
constexpr std::array<std::string_view, 4> kOtherSuffixes{kServiceSuffix, ".target", ".swap", ".slice"};

bool has_one_of(std::string_view name, std::span<const std::string_view> suffixes) {
  return std::any_of(suffixes.begin(), suffixes.end(),
                     [&](std::string_view suffix) { return name.ends_with(suffix); });
}

// "getty@tty1.service" has the template "getty@.service". Empty for a unit that is not an instance.
std::string template_of(const std::string& unit) {
  const auto at = unit.find('@');
  if (at == std::string::npos) return {};
  return unit.substr(0, at + 1) + unit.substr(unit.rfind('.'));
}

std::string unit_description(std::string_view file) {
  constexpr std::string_view kKey = "\nDescription=";
  const auto at = file.find(kKey);
  if (at == std::string_view::npos) return {};
  file.remove_prefix(at + kKey.size());
  return std::string(file.substr(0, file.find('\n')));
}

}  // namespace

bool systemd_is_running(Files& files) { return files.status("/run/systemd/system").has_value(); }

std::string unit_name(std::string_view type) {
  const bool complete = has_one_of(type, kListedSuffixes) || has_one_of(type, kOtherSuffixes);
  return fmt::format("{}{}", type, complete ? "" : kServiceSuffix);
}

bool is_unit_name(std::string_view unit) {
  const std::string_view stem = unit.substr(0, unit.rfind('.'));
  if (stem.empty() || unit.size() > kLongestUnitName) return false;
  if (stem.front() == '-' || stem.front() == '@' || stem.find('@') == stem.size() - 1) return false;
  return std::all_of(unit.begin(), unit.end(), [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view(":-_.\\@").find(c) != std::string_view::npos;
  });
}

Result<std::string> find_unit_file(const std::string& unit, Files& files) {
  for (const std::string& name : {unit, template_of(unit)}) {
    if (name.empty() || name.find('/') != std::string::npos) continue;
    for (const std::string_view directory : kUnitDirectories) {
      std::string path = fmt::format("{}/{}", directory, name);
      if (const auto status = files.status(path); status && !status->directory) return path;
    }
  }
  return fail(Errc::kNotFound, "systemd unit {} is not installed; see \"crm ra list systemd\"", unit);
}

bool has_native_unit(const std::string& unit, Files& files) {
  const auto file = find_unit_file(unit, files);
  return file && !file->starts_with(kLateGenerators);
}

std::vector<std::string> installed_units(Files& files) {
  std::set<std::string> types;
  for (const std::string_view directory : kUnitDirectories) {
    const auto names = files.list(std::string(directory));
    if (!names) continue;
    for (const std::string& name : *names) {
      if (name.front() == '-' || is_own_unit(name)) continue;
      if (name.ends_with(kServiceSuffix)) types.insert(name.substr(0, name.size() - kServiceSuffix.size()));
      if (has_one_of(name, kListedSuffixes)) types.insert(name);
    }
  }
  return {types.begin(), types.end()};
}

Result<std::string> unit_metadata(const std::string& type, Files& files) {
  const std::string unit = unit_name(type);
  const auto path = find_unit_file(unit, files);
  if (!path) return fail(path.error());
  // A masked unit is empty, and a unit file may be readable by root only.
  const auto content = files.read(*path);
  std::string summary = content ? unit_description(as_text(*content)) : "";
  if (summary.empty()) summary = "systemd unit " + unit;
  std::string text = fmt::format("{}\nUnit {}, from {}.", summary, unit, *path);
  if (content && content->empty()) text += "\nThe unit is masked on this node and cannot be started.";
  return systemd_metadata(type, text, summary);
}

}  // namespace systole::lrmd
