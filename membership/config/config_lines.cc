// The walk through corosync.conf's sections, and the forms of its values.
#include <algorithm>
#include <set>

#include "base/directories.h"
#include "base/text.h"
#include "membership/config/config_parser.h"
#include "membership/wire.h"

namespace systole::membership {
namespace {

constexpr std::size_t kMaxText = 1 << 20;

// The sections that concern only Corosync's own process or its plugins.
constexpr std::pair<std::string_view, std::string_view> kIgnoredSections[] = {
    {"service", "the resource manager is part of this daemon"},
    {"pacemaker", "the resource manager is part of this daemon"},
    {"aisexec", "the daemon's user is set by --user or SYSTOLE_USER"},
    {"uidgid", "root and the group haclient may use the cluster"},
    {"amf", "there are no OpenAIS services"},
    {"event", "there are no OpenAIS services"},
    {"system", "it tunes Corosync's process"},
    {"qb", "it tunes Corosync's process"},
    {"resources", "the watchdog is set by SBD_WATCHDOG_DEV in " SYSTOLE_ENVIRONMENT_FILE},
    {"nozzle", "Systole creates no virtual network device"}};

// Empty for any other section.
std::string_view why_ignored(std::string_view section) {
  for (const auto& [name, reason] : kIgnoredSections) {
    if (name == section) return reason;
  }
  return {};
}

}  // namespace

std::unexpected<Error> ConfigParser::bad(const Line& line, const std::string& what) {
  return fail(Errc::kInvalidConfig, "corosync.conf line {}: {}", line.number, what);
}

Result<std::uint64_t> ConfigParser::number(const Line& line, std::uint64_t least, std::uint64_t most) {
  const auto value = number_from<std::uint64_t>(line.value);
  if (!value || *value < least || *value > most) {
    return bad(line, fmt::format("{}: invalid value \"{}\": use a whole number from {} to {}",
                                 shown(line.key), shown(line.value), least, most));
  }
  return *value;
}

Result<bool> ConfigParser::flag(const Line& line) {
  const std::string value = lower_case(line.value);
  if (value == "1" || value == "yes" || value == "on" || value == "true") return true;
  if (value == "0" || value == "no" || value == "off" || value == "false") return false;
  return bad(line, fmt::format("{}: \"{}\" is neither yes nor no", shown(line.key), shown(line.value)));
}

Result<void> ConfigParser::one_of(const Line& line, std::initializer_list<std::string_view> words) {
  if (std::find(words.begin(), words.end(), line.value) != words.end()) return {};
  return bad(line, fmt::format("{} \"{}\" is not known: use {}", shown(line.key), shown(line.value),
                               fmt::join(words, ", ")));
}

Result<ClusterConfig> ConfigParser::parse(std::string_view text) {
  if (text.size() > kMaxText) {
    return fail(Errc::kInvalidConfig,
                "corosync.conf has {} bytes, at most {} are expected: is it the right file?", text.size(),
                kMaxText);
  }
  const ConfTree tree(text);
  if (!tree.syntax()) return fail(tree.syntax().error());
  last_line_ = tree.root().closing_line;
  if (auto read = read_entries(tree.root(), ""); !read) return fail(read.error());
  if (auto finished = finish(); !finished) return fail(finished.error());
  return std::move(config_);
}

Result<void> ConfigParser::read_entries(const ConfEntry& section, const std::string& path) {
  for (const ConfEntry& entry : section.entries) {
    section_ = path;
    auto read = entry.is_section() ? read_section(entry, path.empty() ? entry.name : path + "." + entry.name)
                                   : take({entry.line, entry.name, entry.value});
    if (!read) return read;
  }
  return {};
}

Result<void> ConfigParser::take(const Line& option) {
  const std::string& section = section_;
  if (section.empty() && option.key == "compatibility") {
    unused(option, "it concerns OpenAIS");
    return {};
  }
  if (section.empty()) {
    return bad(option, fmt::format("{} is not inside a section: put it in totem, nodelist, quorum or logging",
                                   shown(option.key)));
  }
  const bool has_hash =
      option.value.find(" #") != std::string_view::npos || option.value.find("\t#") != std::string_view::npos;
  if (has_hash && !option.key.starts_with("exec_")) {
    warn(option, fmt::format("the # and what follows it are part of the value of {}, and not a comment",
                             shown(option.key)));
  }
  if (section == "totem") return totem(option);
  if (section == "totem.interface") return interface(option);
  if (interface_ && section == "totem.interface.member") return member(option);
  if (section == "nodelist.node") return node(option);
  if (section == "quorum") return quorum(option);
  if (device_ && section.starts_with("quorum.device")) return device(option, section);
  if (section == "logging") return logging(option);
  if (section == "logging.logger_subsys") {
    subsystem_logging(option);
    return {};
  }
  if (section == "systole") return systole(option);
  if (section == "nodelist") {
    return bad(option, fmt::format("{} belongs in a node {{ }} section within nodelist", shown(option.key)));
  }
  unknown(option);
  return {};
}

Result<void> ConfigParser::read_section(const ConfEntry& section, const std::string& path) {
  const Line line{section.line, section.name, {}};
  static const std::set<std::string, std::less<>> kKnown = {"totem",
                                                            "totem.interface",
                                                            "totem.interface.member",
                                                            "nodelist",
                                                            "nodelist.node",
                                                            "quorum",
                                                            "quorum.device",
                                                            "quorum.device.net",
                                                            "quorum.device.disk",
                                                            "quorum.device.heuristics",
                                                            "logging",
                                                            "logging.logger_subsys",
                                                            "systole"};
  if (const std::string_view reason = why_ignored(path); !reason.empty()) {
    warn(line, fmt::format("section {} has no effect: {}", path, reason));
    return {};
  }
  if (!kKnown.contains(path))
    warn(line, fmt::format("section {} is not known and has no effect", shown(path)));
  if (path == "quorum.device") device_ = DeviceSection{};
  if (path.starts_with("quorum.device")) device_lines_[path] = line.number;
  if (path == "nodelist.node") {
    if (nodes_.size() >= kMaxNodes)
      return bad(line, fmt::format("at most {} nodes are supported", kMaxNodes));
    node_ = DraftNode{};
    node_->line = line.number;
  }
  if (path == "totem.interface") {
    interface_ = DraftInterface{};
    interface_->line = line.number;
  }
  if (auto read = read_entries(section, path); !read) return read;
  if (path == "nodelist.node") return end_node();
  if (path == "totem.interface") return end_interface();
  return {};
}

}  // namespace systole::membership
