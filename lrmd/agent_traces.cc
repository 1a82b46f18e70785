#include "lrmd/agent_traces.h"

#include <dirent.h>
#include <fnmatch.h>

#include <algorithm>
#include <memory>

#include "base/os/private_log.h"
#include "base/text.h"

namespace systole::lrmd {
namespace {

constexpr std::string_view kTraceDirectory = "OCF_RESKEY_trace_dir=";
constexpr const char* kUsualTraces = "/var/lib/heartbeat/trace_ra";
constexpr const char* kTraceName = "*.*.2*-*-*.??:??:??*";  // RESOURCE.ACTION.TIME, perhaps compressed.

std::string value_after(const std::vector<std::string>& variables, std::string_view prefix) {
  const auto found =
      std::ranges::find_if(variables, [&](const std::string& each) { return each.starts_with(prefix); });
  return found == variables.end() ? "" : found->substr(prefix.size());
}

std::vector<std::string> names_in(const std::string& directory) {
  std::vector<std::string> names;
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(::opendir(directory.c_str()), &::closedir);
  while (const dirent* entry = listing ? ::readdir(listing.get()) : nullptr)
    if (const std::string_view name = entry->d_name; name != "." && name != "..") names.emplace_back(name);
  return names;
}

void hide_matching(const std::string& directory, const char* pattern) {
  for (const std::string& name : names_in(directory))
    if (::fnmatch(pattern, name.c_str(), 0) == 0)
      hide_from_others(std::string(directory).append("/").append(name));
}

void make_parents(const std::string& path) {
  for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1))
    ::mkdir(path.substr(0, end).c_str(), 0755);
}

void shield_file(const std::string& path) {
  if (!path.starts_with('/')) return;
  hide_from_others(path);
  make_parents(path);
  // An existing file is not opened: it may be a device or a pipe.
  const Fd created(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
}

void shield_usual_directory(const std::string& path) {
  make_parents(path);
  if (::mkdir(path.c_str(), 0700) != 0) ::chmod(path.c_str(), 0700);
}

// The agent writes into DIRECTORY/TYPE, which may be a service's own, such as /var/log/mysql. That is left
// alone, except for the traces in it.
bool shield_chosen_directory(const std::string& path) {
  make_parents(path);
  if (::mkdir(path.c_str(), 0700) == 0) return true;
  const Fd directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat status{};
  if (::fstat(directory.get(), &status) != 0) return false;
  const bool is_ours = status.st_uid == ::geteuid();
  if (is_ours && (status.st_mode & S_IRWXO) == 0) return true;
  hide_matching(path, kTraceName);
  const auto is_trace = [](const std::string& name) { return ::fnmatch(kTraceName, name.c_str(), 0) == 0; };
  return is_ours && std::ranges::all_of(names_in(path), is_trace) && ::fchmod(directory.get(), 0700) == 0;
}

}  // namespace

std::string shield_traces(std::vector<std::string>& variables) {
  const std::string type = value_after(variables, "OCF_RESOURCE_TYPE=");
  for (const std::string_view log : {"HA_DEBUGLOG=", "HA_LOGFILE="}) shield_file(value_after(variables, log));
  std::string traces = value_after(variables, "OCF_TRACE_RA=");
  if (traces.empty()) traces = value_after(variables, "OCF_RESKEY_trace_ra=");
  if (type.empty() || traces.empty() || traces == "0" || traces == "false") return "";
  // Which of these an agent heeds depends on its release of ocf-shellfuncs.
  shield_file(value_after(variables, "OCF_RESKEY_trace_file="));
  if (const std::string file = value_after(variables, "OCF_TRACE_FILE="); file.starts_with('/')) {
    shield_file(file);
    return "";
  }
  const std::string chosen = value_after(variables, kTraceDirectory), place = chosen + "/" + type;
  if (!chosen.empty() && shield_chosen_directory(place)) return "";
  const std::string library = value_after(variables, "HA_VARLIB="),
                    usual = library.empty() ? kUsualTraces : library + "/trace_ra";
  shield_usual_directory(usual);
  if (chosen.empty()) return "";
  std::erase_if(variables, [](const std::string& each) { return each.starts_with(kTraceDirectory); });
  variables.push_back(std::string(kTraceDirectory) + usual);
  return "The trace goes to " + usual + ", because " + place + " cannot be closed to other users\n";
}

void shield_fence_trace(std::string_view input) {
  while (!input.empty()) {
    const std::string_view line = take_until(input, '\n');
    if (line.starts_with("debug_file=") || line.starts_with("debug="))
      shield_file(std::string(line.substr(line.find('=') + 1)));
  }
}

void shield_earlier_output() {
  constexpr const char* kOutput = "systole-*.log*";  // With the rotated ones.
  const std::string bundles = "/var/log/pacemaker/bundles/";
  ::chmod(kUsualTraces, 0700);
  hide_matching("/var/log", kOutput);
  for (const std::string& replica : names_in(bundles)) hide_matching(bundles + replica, kOutput);
}

}  // namespace systole::lrmd
