#include "agents/postgresql/archive/backlog.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "agents/postgresql/decision/wal_reader.h"

namespace systole::agents::postgresql {
namespace {

constexpr std::string_view kReady = ".ready";

Path statuses_in(const Path& wal) { return wal / "archive_status"; }
Path origin_file(const Layout& layout) { return backlog_directory(layout) / "origin"; }

std::vector<std::string> ready_files(const Layout& layout) {
  std::vector<std::string> names;
  for (const std::string& status : names_in(statuses_in(layout.data / "pg_wal")))
    if (status.ends_with(kReady)) names.push_back(status.substr(0, status.size() - kReady.size()));
  return names;
}

Result<void> make_empty_file(const Path& path) {
  if (::mknod(path.c_str(), S_IFREG | 0600, 0) == 0 || errno == EEXIST) return {};
  return fail(Errc::kIo, "cannot make {}: {}", path.string(), std::strerror(errno));
}

Result<void> copy_whole(const Path& from, const Path& to) {
  const Path partial = to.parent_path() / "copying";
  auto copied = copy_to(from, partial).and_then([&] { return move_to(partial, to); });
  if (!copied) (void)erase(partial);
  return copied;
}

Result<void> add_to_backlog(const Layout& layout, const std::string& name) {
  const Path file = layout.data / "pg_wal" / name, second = backlog_directory(layout) / name;
  if (::link(file.c_str(), second.c_str()) != 0 && errno != EEXIST) return copy_whole(file, second);
  return {};
}

}  // namespace

Result<void> make_backlog_directory(const Layout& layout) {
  const Path directory = backlog_directory(layout);
  if (is_there(statuses_in(directory))) return {};
  std::error_code error;
  const Path wal = layout.data / "pg_wal";
  const Path real = is_symlink(wal, error) ? beside(canonical(wal, error), ".unarchived") : directory;
  if (!error) create_directories(statuses_in(real), error);
  if (!error) permissions(real, std::filesystem::perms::owner_all, error);
  if (!error && real != directory && !is_there(directory)) create_symlink(real, directory, error);
  if (!error) create_directories(statuses_in(directory), error);
  if (error) return fail(Errc::kIo, "cannot make {}: {}", directory.string(), error.message());
  return sync_to_disk(real.parent_path()).and_then([&] { return sync_to_disk(directory.parent_path()); });
}

Result<void> mark_done(const Layout& layout, const std::vector<std::string>& names) {
  const Path statuses = statuses_in(layout.data / "pg_wal");
  for (const std::string& name : names) {
    if (auto made = make_empty_file(statuses / (name + ".done")); !made) return made;
    ::unlink(beside(statuses / name, kReady).c_str());
  }
  return names.empty() ? Result<void>() : sync_to_disk(statuses);
}

std::vector<std::string> backlog_files(const Layout& layout) {
  std::vector<std::string> names = names_in(backlog_directory(layout));
  std::erase_if(names, [](const std::string& name) { return !wal_file(name, 1); });
  return names;
}

Origin backlog_origin(const Layout& layout) {
  return Origin::from(read_text(origin_file(layout)).value_or("")).value_or(Origin{});
}

Backlog read_backlog(const Layout& layout) {
  // In this order, because the files are there before the origin says so.
  Backlog backlog{.collected = backlog_origin(layout).collected};
  const std::vector<std::string> names = backlog_files(layout);
  if (names.empty()) return backlog;
  backlog.files = static_cast<unsigned>(names.size());
  const auto segment =
      std::ranges::find_if(names, [](const std::string& name) { return segment_start(name, 1).has_value(); });
  backlog.first = segment != names.end() ? *segment : names.front();
  backlog.directory = backlog_directory(layout);
  return backlog;
}

bool has_ready_files(const Layout& layout) { return !ready_files(layout).empty(); }

Result<void> collect_backlog(const Layout& layout, const Inspection& data, const Mark& mark) {
  const DataFacts& facts = data.facts;
  if (facts.kind != DataFacts::Kind::kDatabase) return {};
  const std::vector<std::string> ready = ready_files(layout);
  const bool is_own = has_own_wal(facts, mark);
  if (ready.empty() && !(is_own && mark.archived.timeline != 0)) return {};
  if (auto made = make_backlog_directory(layout); !made) return made;

  const Origin before = backlog_origin(layout);
  // Files of another database, as from before a major upgrade, are never archived as this one's.
  if (before.system != facts.system && !before.system.empty() && !backlog_files(layout).empty())
    return fail(Errc::kExists, "{} has unarchived WAL of another database; archive or remove its files",
                backlog_directory(layout).string());
  Origin origin{facts.system, facts.record ? facts.record->version.era : 0, facts.segment_size,
                before.system == facts.system ? before.collected : 0};
  const auto store = [&] {
    return origin == backlog_origin(layout) ? Result<void>()
                                            : overwrite_text(origin_file(layout), origin.text());
  };
  const Path wal = layout.data / "pg_wal";
  const std::vector<std::string> statuses = names_in(statuses_in(wal));
  const std::vector<std::string> names =
      unarchived_files(names_in(wal), {statuses.begin(), statuses.end()}, facts, mark);
  if (!names.empty())
    if (auto stored = store(); !stored) return stored;
  for (const std::string& name : names)
    if (auto added = add_to_backlog(layout, name); !added) return added;
  if (is_own) origin.collected = facts.wal.end.timeline;
  origin.clean = is_own && facts.clean;
  return sync_to_disk(backlog_directory(layout) / ".")
      .and_then(store)
      .and_then([&] { return mark_done(layout, ready); })
      .and_then([&] { return mark_done(layout, names); });
}

Result<void> reopen_timeline(const Layout& layout, std::uint32_t timeline) {
  Origin origin = backlog_origin(layout);
  if (origin.collected < timeline) return {};
  origin.collected = timeline - 1;
  origin.clean = false;
  return overwrite_text(origin_file(layout), origin.text());
}

bool is_overwritten(const Path& file, std::uint64_t segment_size) {
  const auto start = segment_start(file.filename().string(), segment_size);
  return start && address_of_page(read_part(file, 0, 64)) != start->lsn;
}

Result<void> mark_ready(const Path& file) {
  return make_empty_file(beside(statuses_in(file.parent_path()) / file.filename(), kReady));
}

Result<void> drop_from_backlog(const Layout& layout, const std::string& name) {
  ::unlink(beside(statuses_in(backlog_directory(layout)) / name, kReady).c_str());
  return erase(backlog_directory(layout) / name);
}

Result<Path> stage_file(const Layout& layout, const std::string& name, std::string_view text) {
  const Path directory = backlog_directory(layout) / "staged";
  if (auto made = make_backlog_directory(layout).and_then([&] { return erase(directory); }); !made)
    return fail(made.error());
  std::error_code error;
  create_directories(statuses_in(directory), error);
  if (error) return fail(Errc::kIo, "cannot make {}: {}", directory.string(), error.message());
  return write_text(directory / name, text).transform([&] { return directory / name; });
}

Result<void> separate_backlog(const Layout& layout, std::uint64_t oldest, const std::function<void()>& tick) {
  const std::uint64_t segment_size = backlog_origin(layout).segment_size;
  for (const std::string& name : backlog_files(layout)) {
    const Path file = layout.data / "pg_wal" / name, second = backlog_directory(layout) / name;
    const auto start = segment_start(name, segment_size);
    if (std::error_code error; (start && start->lsn < oldest) || !equivalent(file, second, error)) continue;
    if (auto copied = copy_whole(file, file); !copied) return copied;
    tick();
  }
  return {};
}

Result<void> leave_archiving_to_source(const Layout& layout, const std::vector<std::string>& others) {
  return mark_done(layout, ready_files(layout)).and_then([&] { return mark_done(layout, others); });
}

}  // namespace systole::agents::postgresql
