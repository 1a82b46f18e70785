#include "cli/crm/support/file_tree.h"

#include <fcntl.h>
#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <filesystem>

#include "base/os/fd.h"
#include "base/os/process/user.h"
#include "base/text.h"

namespace systole::crm {
namespace {

std::unexpected<Error> tree_failure(std::string_view action, const std::string& path) {
  return fail(Errc::kIo, "cannot {} {}: {}", action, path, std::strerror(errno));
}

TreeEntry::Kind tree_kind(mode_t mode) {
  using enum TreeEntry::Kind;
  return S_ISREG(mode) ? kFile : S_ISDIR(mode) ? kDirectory : S_ISLNK(mode) ? kLink : kSpecial;
}

TreeEntry entry_of(const std::string& path, TreeEntry::Role role, const struct stat& status) {
  const auto user = find_user(status.st_uid);
  const group* its_group = ::getgrgid(status.st_gid);
  return {.path = path,
          .role = role,
          .kind = tree_kind(status.st_mode),
          .owner = user ? user->name : std::to_string(status.st_uid),
          .group = its_group != nullptr ? its_group->gr_name : std::to_string(status.st_gid),
          .mode = S_ISLNK(status.st_mode) ? 0 : status.st_mode & 07777U};
}

Result<void> add_to_tree(const std::string& path, std::vector<TreeEntry>& tree) {
  const bool is_named = tree.empty();
  if (tree.size() == kMostTreeEntries)
    return fail(Errc::kInvalidArgument, "{} has more than {} entries", tree.front().path, kMostTreeEntries);
  struct stat status = {};
  if ((is_named ? ::stat(path.c_str(), &status) : ::lstat(path.c_str(), &status)) != 0)
    return errno == ENOENT ? Result<void>() : tree_failure("read", path);
  TreeEntry entry = entry_of(path, is_named ? TreeEntry::Role::kNamed : TreeEntry::Role::kInside, status);
  std::error_code error;
  std::vector<std::string> inside;
  if (S_ISLNK(status.st_mode)) entry.content = std::filesystem::read_symlink(path, error);
  if (S_ISDIR(status.st_mode))
    for (std::filesystem::directory_iterator each(path, error), end; !error && each != end;
         each.increment(error))
      inside.push_back(each->path());
  if (error) return fail(Errc::kIo, "cannot read {}: {}", path, error.message());
  tree.push_back(std::move(entry));
  std::ranges::sort(inside);
  for (const std::string& each : inside)
    if (auto added = add_to_tree(each, tree); !added) return added;
  return {};
}

// A number stands for an account without a name. It must not give the file to a stranger.
Result<UserIds> ids_for(const TreeEntry& entry) {
  auto uid = number_from<uid_t>(entry.owner);
  auto gid = number_from<gid_t>(entry.group);
  if (uid && find_user(*uid)) uid.reset();
  if (gid && ::getgrgid(*gid) != nullptr) gid.reset();
  if (const auto user = find_user(entry.owner)) uid = user->uid;
  if (const auto named = find_group(entry.group)) gid = named;
  if (uid && gid) return UserIds{*uid, *gid, std::nullopt};
  return fail(Errc::kNotFound, "{} belongs to the {} {}, which does not exist here; create it first",
              entry.path, uid ? "group" : "user", uid ? entry.group : entry.owner);
}

// A name in an open directory, so that nobody can lead root elsewhere by renaming what is above it.
struct Destination {
  Fd directory;
  std::string name;
  std::optional<TreeEntry::Kind> present = {};
};

// Follows only root's links, because another user's could lead to any of root's files.
Result<Destination> find_destination(const TreeEntry& entry) {
  constexpr int kMostLinks = 40, kAsDirectory = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  std::vector<std::string> rest = split(entry.path, "/");
  Fd directory(::open("/", kAsDirectory));
  for (int links = 0; !rest.empty() && links < kMostLinks;) {
    const std::string name = rest.front();
    rest.erase(rest.begin());
    const Fd found(::openat(directory.get(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
    if (!found.open() && errno == ENOENT && rest.empty()) return Destination{std::move(directory), name};
    struct stat status = {};
    if (!found.open() || ::fstat(found.get(), &status) != 0) return tree_failure("write", entry.path);
    if (rest.empty() && (!S_ISLNK(status.st_mode) || entry.role == TreeEntry::Role::kInside))
      return Destination{std::move(directory), name, tree_kind(status.st_mode)};
    if (!S_ISLNK(status.st_mode)) {
      directory = Fd(::openat(found.get(), ".", kAsDirectory));
      if (!directory.open()) return tree_failure("write", entry.path);
      continue;
    }
    if (status.st_uid != 0 && status.st_uid != ::geteuid())
      return fail(Errc::kDenied, "the link {} in {} does not belong to root; name the path that it leads to",
                  name, entry.path);
    std::array<char, PATH_MAX> target{};
    if (::readlinkat(found.get(), "", target.data(), target.size() - 1) < 0)
      return tree_failure("write", entry.path);
    if (target[0] == '/') directory = Fd(::open("/", kAsDirectory));
    rest.insert_range(rest.begin(), split(target.data(), "/"));
    ++links;
  }
  errno = rest.empty() ? EISDIR : ELOOP;
  return tree_failure("write", entry.path);
}

// A change of the owner clears the set-user-ID bit, so the mode comes second.
bool set_rights(const Fd& file, const TreeEntry& entry, const UserIds& ids) {
  return ::fchown(file.get(), ids.uid, ids.gid) == 0 && ::fchmod(file.get(), entry.mode) == 0 &&
         ::fsync(file.get()) == 0;
}

Result<void> place_directory(const Destination& at, const TreeEntry& entry, const UserIds& ids) {
  if (!at.present && ::mkdirat(at.directory.get(), at.name.c_str(), 0700) != 0)
    return tree_failure("create", entry.path);
  const Fd made(
      ::openat(at.directory.get(), at.name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  return made.open() && set_rights(made, entry, ids) ? Result<void>() : tree_failure("write", entry.path);
}

Result<void> replace_entry(const Destination& at, const TreeEntry& entry, const UserIds& ids) {
  const int directory = at.directory.get();
  const std::string beside = fmt::format(".systole-copy-{}", ::getpid());
  ::unlinkat(directory, beside.c_str(), 0);  // A crash may have left it.
  Fd file;
  bool written = false;
  if (entry.kind == TreeEntry::Kind::kFile) {
    file = Fd(::openat(directory, beside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    written = file.open() && write_all(file.get(), entry.content) && set_rights(file, entry, ids);
  } else {
    written = ::symlinkat(entry.content.c_str(), directory, beside.c_str()) == 0 &&
              ::fchownat(directory, beside.c_str(), ids.uid, ids.gid, AT_SYMLINK_NOFOLLOW) == 0;
  }
  if (written && ::renameat(directory, beside.c_str(), directory, at.name.c_str()) == 0) return {};
  const auto error = tree_failure("write", entry.path);
  ::unlinkat(directory, beside.c_str(), 0);
  return error;
}

}  // namespace

const char* TreeEntry::kind_name() const {
  static constexpr std::array kNames{"a file", "a directory", "a link"};
  const auto index = static_cast<std::size_t>(kind);
  return index < kNames.size() ? kNames[index] : "a socket, pipe or device";
}

Result<std::vector<TreeEntry>> list_tree(const std::string& path) {
  std::vector<TreeEntry> tree;
  return add_to_tree(path, tree).transform([&] { return std::move(tree); });
}

Result<std::vector<TreeEntry>> list_parents(const std::string& path) {
  std::vector<TreeEntry> parents;
  for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
    const std::string parent = path.substr(0, end);
    struct stat status = {};
    if (::stat(parent.c_str(), &status) != 0) return tree_failure("read", parent);
    parents.push_back(entry_of(parent, TreeEntry::Role::kParent, status));
  }
  return parents;
}

Result<TreeEntry> read_entry(const TreeEntry& listed) {
  const int follow = listed.role == TreeEntry::Role::kInside ? O_NOFOLLOW : 0;
  const Fd file(::open(listed.path.c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC | follow));
  struct stat status = {};
  if (!file.open() || ::fstat(file.get(), &status) != 0) return tree_failure("read", listed.path);
  if (!S_ISREG(status.st_mode)) return fail(Errc::kIo, "{} is no longer a file", listed.path);
  TreeEntry entry = entry_of(listed.path, listed.role, status);
  std::array<char, 16384> block{};
  for (ssize_t got = 0; (got = ::read(file.get(), block.data(), block.size())) != 0;) {
    if (got < 0) return tree_failure("read", listed.path);
    entry.content.append(block.data(), static_cast<std::size_t>(got));
    if (entry.content.size() > 1U << 20U)
      return fail(Errc::kInvalidArgument, "{} has more than 1 MiB", listed.path);
  }
  return entry;
}

Result<void> place_entry(const TreeEntry& entry) {
  const auto at = find_destination(entry);
  if (!at) return fail(at.error());
  if (at->present && *at->present != entry.kind)
    return fail(Errc::kExists, "{} is {} here, and is not replaced by {}; move it away first", entry.path,
                TreeEntry{.path = entry.path, .kind = *at->present}.kind_name(), entry.kind_name());
  if (at->present && entry.role == TreeEntry::Role::kParent) return {};
  const auto ids = ids_for(entry);
  if (!ids) return fail(ids.error());
  const bool is_directory = entry.kind == TreeEntry::Kind::kDirectory;
  auto placed = is_directory ? place_directory(*at, entry, *ids) : replace_entry(*at, entry, *ids);
  if (placed && ::fsync(at->directory.get()) != 0 && errno != EINVAL) return tree_failure("sync", entry.path);
  return placed;
}

}  // namespace systole::crm
