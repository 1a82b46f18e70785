#include "cli/crm/standby/inspection.h"

#include <fnmatch.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <filesystem>
#include <set>

#include "admin/session/local_agents.h"
#include "base/os/asio_runtime.h"
#include "base/sha256.h"
#include "base/text.h"
#include "cli/crm/support/file_tree.h"
#include "lrmd/systemd/unit_files.h"
#include "report/format/output.h"

namespace systole::crm::standby {
namespace {

using ipc::exam::Need;

constexpr const char* kOfParent = "parent directory";
constexpr int kMostDepth = 3;  // A parameter names a file, which includes one that names a certificate.
constexpr std::size_t kMostNeeds = 200;
constexpr std::size_t kMostCompared = 500;  // Entries of one directory.

std::int64_t written_ms(const struct stat& status) {
  return status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1'000'000;
}

// `path` has no links. It need not exist.
std::string mount_point_of(std::filesystem::path path) {
  struct stat status = {}, above = {};
  while ((::stat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) && path.has_relative_path())
    path = path.parent_path();
  while (path.has_relative_path() && ::stat(path.parent_path().c_str(), &above) == 0 &&
         above.st_dev == status.st_dev)
    path = path.parent_path();
  return path;
}

std::string command_path(const std::string& command) {
  for (const char* directory :
       {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"})
    if (std::string path = fmt::format("{}/{}", directory, command); cli::is_executable(path)) return path;
  return "";
}

class Inspection {
 public:
  Inspection(const Surroundings& around, const cli::AgentCall& resource, ipc::exam::Report& report)
      : around_(around),
        resource_(resource),
        report_(report),
        choice_(FileChoice::from(resource.meta.get("examine-files"))) {
    if (resource.name() != "ocf:systole:Process") return;
    const auto user = find_user(std::string(resource.parameters.get("user")));
    if (!user || user->uid == 0) return;
    const gid_t group = find_group(std::string(resource.parameters.get("group"))).value_or(user->gid);
    account_ = UserIds{user->uid, group, member_groups(*user, group)};
  }

  bool run(const Agent* agent) {
    std::vector<Named> all = named_by_parameters(resource_.parameters, agent);
    all.append_range(add_agent());
    for (const std::string& path : choice_.added)
      all.push_back({.name = path, .key = "added " + path, .source = Named::Source::kAdded});
    for (const std::string& word : choice_.mistakes)
      doubt(fmt::format("examine-files has {}, which is no absolute path", word));
    std::set<std::string> keys;
    for (int depth = 0; depth < kMostDepth; ++depth) {
      for (const Named& named : all) {
        if (depth > 0 && keys.size() >= kMostNeeds) {
          doubt(fmt::format("its files mention more than {} paths", kMostNeeds));
          return uses_storage_;
        }
        if (keys.insert(named.key).second) add(named);
      }
      all = std::exchange(implied_, {});
    }
    return uses_storage_;
  }

 private:
  void doubt(const std::string& text) { report_.add_doubts(cli::printable(text)); }

  Need& new_need(Need::Kind kind, const std::string& key, const std::string& name) {
    Need& need = *report_.add_needs();
    need.set_key(cli::printable(key));
    need.set_kind(kind);
    need.set_name(cli::printable(name));
    return need;
  }

  // Returns what a unit names.
  std::vector<Named> add_agent() {
    const Paths& paths = around_.paths;
    const bool is_unit = cli::local_class(paths, resource_.agent_class, resource_.type) == "systemd";
    const std::string unit = lrmd::unit_name(resource_.type);
    Need& need = new_need(is_unit ? Need::UNIT : Need::AGENT, "agent ", is_unit ? unit : resource_.name());
    const auto file =
        is_unit ? lrmd::find_unit_file(unit, *posix_files())
                : cli::local_agent_program(paths, resource_.agent_class, resource_.provider, resource_.type);
    need.set_mount("/");
    if (!file) return {};
    look_at(*file, {.source = Named::Source::kDefault}, need);
    implied_.clear();
    if (resource_.agent_class != "ocf" && !is_unit) {
      add_mentioned(*file);
      for (const char* directory : {"/etc/default/", "/etc/sysconfig/"})
        implied_.push_back({.name = directory + resource_.type,
                            .key = directory,
                            .label = "config",
                            .source = Named::Source::kDefault});
    }
    need.set_weight(Need::REQUIRED);
    if (!is_unit) {
      need.set_mount("/");
      // People install their own agents beside those of packages.
      if (need.packaged() && !report_.cloned() &&
          !is_one_of(resource_.provider, "heartbeat pacemaker systole"))
        add_entries(*file, need);
      return {};
    }
    if (is_provided(cli::resolved_path(*file))) need.set_weight(Need::LEFT_OUT);
    if (cli::resolved_path(*file) == "/dev/null") {
      need.set_found(Need::MASKED);
      need.set_mount("/");
      return {};
    }
    std::vector<Named> named = named_by_unit(cli::read_file(*file, 1 << 20).value_or(""));
    named.push_back({.name = fmt::format("/etc/systemd/system/{}.d", unit),
                     .key = "unit drop-ins",
                     .label = "config",
                     .source = Named::Source::kDefault});
    return named;
  }

  void add(const Named& named) {
    using enum Named::Kind;
    if (named.kind == kPath && choice_.exempts(named.name)) return;
    Need& need = new_need(named.kind == kUser    ? Need::USER
                          : named.kind == kGroup ? Need::GROUP
                                                 : Need::PATH,
                          named.key, named.name);
    if (named.kind == kPath) return look_at(named.name, named, need);
    const bool exists = named.kind == kUser    ? find_user(named.name).has_value()
                        : named.kind == kGroup ? find_group(named.name).has_value()
                                               : !command_path(named.name).empty();
    if (!exists) return;
    need.set_found(named.kind == kCommand ? Need::PROGRAM : Need::PRESENT);
    need.set_weight(named.source == Named::Source::kDefault ? Need::OPTIONAL : Need::REQUIRED);
  }

  bool is_provided(const std::string& path) const {
    return std::ranges::any_of(around_.provided,
                               [&](const std::string& each) { return is_below(path, each); });
  }

  bool is_itself_or_earlier(const std::string& resource) const {
    std::vector<std::string> open{report_.resource()};
    std::set<std::string> seen;
    while (!open.empty()) {
      const std::string next = std::move(open.back());
      open.pop_back();
      if (next == resource) return true;
      if (const auto found = around_.earlier.find(next);
          found != around_.earlier.end() && seen.insert(next).second)
        open.append_range(found->second);
    }
    return false;
  }

  // The clock of file times is coarse, and the daemon learns of a start's end a little later.
  bool is_generated(const struct stat& status) const {
    constexpr std::int64_t kSlackMs = 50;
    const auto holds = [time = written_ms(status)](const ipc::exam::Task::Span& span) {
      return span.begin_ms() - kSlackMs <= time && time <= span.end_ms();
    };
    return std::ranges::any_of(around_.task.starts(), [&](const auto& each) {
      return (holds(each.second.first()) || holds(each.second.last())) && is_itself_or_earlier(each.first);
    });
  }

  // After a restart of the daemon alone, the time of the start is unknown.
  bool is_written_since_start(const struct stat& status) const {
    const auto starts = around_.task.starts().find(report_.resource());
    return starts == around_.task.starts().end() || written_ms(status) >= starts->second.first().begin_ms();
  }

  // `right` is S_IROTH, S_IWOTH or S_IXOTH. Only a Process is known to act as its user alone.
  bool may(const struct stat& status, mode_t right) const {
    if (!account_) return right != S_IXOTH || (status.st_mode & 0111) != 0;
    const int shift = status.st_uid == account_->uid                            ? 6
                      : std::ranges::contains(*account_->groups, status.st_gid) ? 3
                                                                                : 0;
    return (status.st_mode & (right << shift)) != 0;
  }

  bool could_create(const std::filesystem::path& path) const {
    struct stat above = {};
    return ::stat(path.parent_path().c_str(), &above) != 0 || may(above, S_IWOTH);
  }

  // The paths are a part of its content, so they need an encrypted ring.
  void add_mentioned(const std::string& file) {
    if (around_.task.with_sums() && cli::is_regular_file(file))
      implied_.append_range(mentioned_in(cli::read_file(file, 256 << 10).value_or("")));
  }

  static bool matches(const std::string& pattern, const std::string& path) {
    return pattern.empty() || ::fnmatch(pattern.c_str(), path.c_str(), FNM_PATHNAME) == 0;
  }

  void add_included(const Named& included, bool is_directory) {
    if (!is_directory) return add_mentioned(included.name);
    for (const std::string& name : cli::list_folder(included.name))
      if (const std::string file = included.name + "/" + name;
          matches(included.pattern, file) && !is_leftover(file) && !choice_.exempts(file))
        add_mentioned(file);
  }

  void add_interpreter(const Named& program) {
    const std::string script = cli::read_file(program.name, 1 << 20).value_or("");
    if (!script.starts_with("#!")) return;
    const auto words = split(std::string_view(script).substr(2, script.find('\n') - 2));
    const auto imply = [&](Named::Kind kind, const std::string& name) {
      implied_.push_back({kind, name, "interpreter " + name, "interpreter", program.source});
    };
    if (!words.empty()) imply(Named::Kind::kPath, words[0]);
    if (words.size() > 1 && words[0].ends_with("/env"))
      imply(Named::Kind::kCommand, words[words[1] == "-S" && words.size() > 2 ? 2 : 1]);
  }

  // A program creates its log, and hardly ever the directory.
  void add_parent(const Named& file) {
    const std::filesystem::path parent = std::filesystem::path(file.name).parent_path();
    if (account_ && file.source == Named::Source::kParameter && !is_below(parent.string(), "/run") &&
        !is_below(parent.string(), "/var/run"))
      implied_.push_back({.name = parent, .key = "above " + file.key, .label = kOfParent});
  }

  void look_at(const std::string& path, const Named& named, Need& need) {
    const bool is_added = named.source == Named::Source::kAdded;
    const Nature nature = is_added                   ? Nature::kSettings
                          : named.label == kOfParent ? Nature::kData
                                                     : nature_of(path, named.label);
    if ((nature == Nature::kVolatile || nature == Nature::kData) && named.label != kOfParent)
      add_parent(named);
    std::error_code error;
    // Storage that hangs must not hold the examination up, so the path is first taken as it is written.
    const std::string resolved =
        is_provided(path) ? path : std::filesystem::weakly_canonical(path, error).string();
    if (is_provided(resolved)) {
      uses_storage_ = true;
      need.set_found(Need::UNREADABLE);
      return;
    }
    // No resource mounts /usr, so of a link that leads there, only its own place counts.
    const bool leads_to_package = is_packaged(resolved) && !is_packaged(path);
    need.set_mount(cli::printable(mount_point_of(error || leads_to_package ? path : resolved)));
    need.set_packaged(is_packaged(path));
    struct stat status = {};
    if (::stat(path.c_str(), &status) != 0) {
      if (errno != ENOENT && errno != ENOTDIR) need.set_found(Need::UNREADABLE);
      if (is_added && report_.runs())
        doubt(fmt::format("examine-files has {}, which is missing where it runs", path));
      return;
    }
    const bool is_file = S_ISREG(status.st_mode), is_directory = S_ISDIR(status.st_mode);
    const bool is_program = is_file && may(status, S_IXOTH) && names_program(named);
    need.set_found(is_directory ? Need::DIRECTORY : is_program ? Need::PROGRAM : Need::PRESENT);
    if (nature == Nature::kVolatile) return;
    if (struct statvfs disk = {};
        is_directory && nature == Nature::kData && ::statvfs(path.c_str(), &disk) == 0)
      need.set_read_only((disk.f_flag & ST_RDONLY) != 0);
    need.set_weight(weight_of(named, nature, is_program, status));
    const bool is_mentioned = named.source == Named::Source::kMentioned;
    if (need.weight() == Need::LEFT_OUT && is_file && nature == Nature::kData) return;
    if (need.packaged() && !is_added) return;
    if (is_program && !is_mentioned) add_interpreter(named);
    if (is_file && nature == Nature::kSettings && !is_mentioned && may_mention_paths(path))
      add_mentioned(path);
    if (is_mentioned && names_shared_settings(named) && !names_certificate(named))
      add_included(named, is_directory);
    if (report_.cloned()) return;
    if (is_mentioned ? names_shared_settings(named) && (is_file || !names_certificate(named))
                     : is_file || (is_directory && nature == Nature::kSettings))
      add_entries(path, need, named.pattern);
    else if (is_directory)
      add_directory(path, nature == Nature::kWorkplace && !is_mentioned && resource_.type != "exportfs",
                    need);
  }

  Need::Weight weight_of(const Named& named, Nature nature, bool is_program,
                         const struct stat& status) const {
    using enum Named::Source;
    const bool is_directory = S_ISDIR(status.st_mode);
    if (named.source == kAdded) return Need::REQUIRED;
    if (named.source == kMentioned && !is_generated(status) &&
        (is_program ? lower_case(named.label) == "daemon" : !is_directory && names_certificate(named)))
      return Need::REQUIRED;
    if (named.source != kParameter)
      return (is_program || nature == Nature::kSettings) && !is_generated(status) ? Need::OPTIONAL
             : is_directory                                                       ? Need::OWN
                                                                                  : Need::LEFT_OUT;
    if (S_ISBLK(status.st_mode) || S_ISCHR(status.st_mode))
      return names_given_device(named) ? Need::REQUIRED : Need::DOUBTFUL;
    if (nature == Nature::kWorkplace) return Need::REQUIRED;
    // A directory is written whenever something is made in it.
    const bool is_given = !could_create(named.name) && (is_directory || !is_generated(status));
    if (nature == Nature::kData && !is_program)
      return !is_directory ? Need::LEFT_OUT : is_given ? Need::REQUIRED : Need::OWN;
    if (is_given) return Need::REQUIRED;
    if (is_generated(status)) return Need::DOUBTFUL;
    if (is_program || nature == Nature::kSettings) return Need::REQUIRED;
    // The service may have made it before this daemon started.
    return is_written_since_start(status) ? Need::DOUBTFUL : Need::OPTIONAL;
  }

  // Of the directory itself only the owner counts.
  void add_directory(const std::string& path, bool with_code, Need& need) {
    const auto parents = list_parents(path + "/.");
    if (!parents || parents->empty()) return;
    Need::Entry& entry = *need.add_entries();
    entry.set_path(cli::printable(path));
    entry.set_owner(cli::printable(parents->back().owner + ":" + parents->back().group));
    for (const std::string& name : with_code ? cli::list_folder(path) : std::vector<std::string>())
      if (const std::string file = fmt::format("{}/{}", path, name);
          is_code(file) && !choice_.exempts(file) && std::cmp_less(need.entries_size(), kMostCompared))
        add_entries(file, need);
  }

  void add_entries(const std::string& path, Need& need, const std::string& pattern = {}) {
    const auto tree = list_tree(path);
    if (!tree) return doubt(tree.error().message);
    if (tree->size() > kMostCompared)
      return doubt(fmt::format("{} has more than {} entries, and was not compared", path, kMostCompared));
    for (const TreeEntry& listed : *tree) {
      const bool is_inside = listed.role == TreeEntry::Role::kInside;
      if (is_inside && (!matches(pattern, listed.path) || choice_.exempts(listed.path) ||
                        is_leftover(listed.path) || is_provided(listed.path) ||
                        nature_of(listed.path.substr(listed.path.rfind('/'))) == Nature::kVolatile ||
                        listed.kind == TreeEntry::Kind::kSpecial))
        continue;
      Need::Entry& entry = *need.add_entries();
      entry.set_path(cli::printable(listed.path));
      entry.set_owner(cli::printable(listed.owner + ":" + listed.group));
      entry.set_mode(listed.mode);
      if (listed.kind == TreeEntry::Kind::kDirectory) continue;
      struct stat status = {};
      entry.set_generated(::stat(listed.path.c_str(), &status) == 0 && is_generated(status));
      add_sum(listed, entry);
    }
  }

  void add_sum(const TreeEntry& listed, Need::Entry& entry) {
    constexpr std::size_t kSumDigits = 24;
    if (!around_.task.with_sums()) return doubt("no content is compared, because Corosync does not encrypt");
    const auto read = listed.kind == TreeEntry::Kind::kFile ? read_entry(listed) : listed;
    if (!read) return doubt(read.error().message);
    std::string content = read->content;
    // Debian enables a site by a link.
    if (const std::string target =
            listed.kind == TreeEntry::Kind::kLink ? cli::resolved_path(listed.path) : "";
        !target.empty() && !is_provided(target) && !is_packaged(target) && !choice_.exempts(target) &&
        cli::is_regular_file(target))
      content += cli::read_file(target, 1 << 20).value_or("");
    entry.set_sum(sha256_hex(content).substr(0, kSumDigits));
  }

  const Surroundings& around_;
  const cli::AgentCall& resource_;
  ipc::exam::Report& report_;
  FileChoice choice_;
  std::optional<UserIds> account_;
  std::vector<Named> implied_;  // By those that the resource names.
  bool uses_storage_ = false;
};

}  // namespace

bool inspect(const Surroundings& around, const cli::AgentCall& resource, const Agent* agent,
             ipc::exam::Report& report) {
  return Inspection(around, resource, report).run(agent);
}

}  // namespace systole::crm::standby
