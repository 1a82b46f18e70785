#include "agents/postgresql/repair.h"

#include <fmt/chrono.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "agents/postgresql/archive/backlog.h"
#include "agents/postgresql/child.h"
#include "agents/postgresql/environment.h"
#include "agents/postgresql/own_settings.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr Seconds kLoginLimit{8};
constexpr const char* kFresh = ".systole-new";
constexpr std::uintmax_t kLeastFree = 32 << 20;
constexpr const char* kNewTablespace =
    "systole.new";  // A tablespace's directory may be a mount point, so it stays.

std::string connection_value(std::string_view text) {
  std::string value = "'";
  for (const char c : text) value += c == '\'' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return value + "'";
}

std::string kept_suffix(const Layout& layout, const char* ending) {
  std::time_t time = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  std::string suffix;
  do suffix = fmt::format(".kept-{:%Y%m%dT%H%M%SZ}{}", fmt::gmtime(time++), ending);
  while (is_there(beside(layout.data, suffix)));
  return suffix;
}

Result<void> make_directory(const Path& path) {
  if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST)
    return fail(Errc::kIo, "cannot make {}: {}", path.string(), std::strerror(errno));
  return sync_to_disk(path.parent_path());
}

// The node's own configuration and certificates, where those are in the data directory, and what ALTER SYSTEM
// has set there.
Result<void> copy_own_files(const Path& from, const Path& to) {
  for (const std::string& name : names_in(from)) {
    const auto endings = {".conf", ".crt", ".key", ".pem", ".crl"};
    std::error_code error;
    if (std::ranges::count(endings, Path(name).extension().string()) > 0 &&
        is_regular_file(symlink_status(from / name, error)))
      if (auto copied = copy_to(from / name, to / name); !copied) return copied;
  }
  return {};
}

// Both tools print lines with "DONE/TOTAL kB".
bool read_progress(std::string_view line, std::uint64_t& done, std::uint64_t& total) {
  const std::size_t unit = line.find(" kB (");
  const auto words = split<std::string_view>(line.substr(0, unit), " /");
  if (unit == std::string_view::npos || words.size() < 2) return false;
  done = leading_number<std::uint64_t>(words[words.size() - 2]) << 10U;
  total = leading_number<std::uint64_t>(words.back()) << 10U;
  return true;
}

Result<void> run_long(const Owner& owner, std::vector<std::string> words, const Variables& environment,
                      const Source::Progress& progress) {
  const auto child = Child::start(owner, {.words = std::move(words), .environment = environment});
  if (!child) return fail(child.error());
  std::vector<std::string> said;
  std::uint64_t done = 0, total = 0;
  while (!(*child)->has_closed()) {
    const Time until = clock_now() + Milliseconds(500);
    while (auto line = (*child)->line(until))
      if (!read_progress(*line, done, total)) said.push_back(std::move(*line));
    if (!(*child)->has_closed() && !progress(done, total))
      return fail(Errc::kCancelled, "the primary has gone");
  }
  if ((*child)->finish(kLoginLimit)) return {};
  return fail(Errc::kIo, "{}", last_words(said));
}

// The steps that put a finished copy in place. They are stored first, and each can be repeated.
class Exchange {
 public:
  static Path file(const Layout& layout) { return beside(layout.data, ".exchange"); }
  void move(const Path& from, const Path& to) {
    steps_ += fmt::format("move\t{}\t{}\n", from.string(), to.string());
  }
  void link(const Path& target, const Path& name) {
    steps_ += fmt::format("link\t{}\t{}\n", target.string(), name.string());
  }
  void remove_empty(const Path& directory) { steps_ += fmt::format("rmdir\t{}\n", directory.string()); }
  Result<void> run(const Layout& layout) const {
    return write_text(file(layout), steps_).and_then([&] { return finish_exchange(layout); });
  }

 private:
  std::string steps_;
};

Result<void> take_step(const std::vector<std::string>& step) {
  if (step.size() == 2 && step[0] == "rmdir") {
    ::rmdir(step[1].c_str());  // It may be gone already.
    return sync_to_disk(Path(step[1]).parent_path());
  }
  if (step.size() != 3) return fail(Errc::kCorrupt, "a stored step of a copy is damaged");
  if (step[0] == "move")
    return is_there(step[1]) && !is_there(step[2]) ? move_to(step[1], step[2]) : Result<void>();
  const Path name = step[2];
  if (!is_there(name.parent_path())) return {};  // Its directory has been moved since.
  std::error_code error;
  remove(name, error);
  create_symlink(Path(step[1]), name, error);
  if (error) return fail(Errc::kIo, "cannot make the link {}: {}", name.string(), error.message());
  return sync_to_disk(name.parent_path());
}

// Whether the copy may put aside what a tablespace's directory has of this major version.
Result<void> check_tablespace(const Layout& layout, const Path& place, const std::string& major) {
  std::error_code error;
  for (const std::string& oid : names_in(layout.data / "pg_tblspc"))
    if (equivalent(layout.data / "pg_tblspc" / oid, place, error)) return {};
  for (const std::string& name : names_in(place))
    if (name.starts_with("PG_" + major + "_"))
      return fail(Errc::kExists, "{} belongs to no database of this node; move it away",
                  (place / name).string());
  return {};
}

std::vector<Path> tablespaces_of(const Layout& layout) {
  std::vector<Path> places;
  for (const std::string& oid : names_in(layout.data / "pg_tblspc"))
    if (Path place = link_target(layout.data / "pg_tblspc" / oid); !place.empty())
      places.push_back(std::move(place));
  return places;
}

// What these directories of tablespaces have besides the database's files.
std::vector<Path> strangers_in(const std::vector<Path>& places, const Layout& layout) {
  const std::string own = fmt::format("PG_{}_", trimmed(read_text(layout.data / "PG_VERSION").value_or("")));
  std::vector<Path> found;
  for (const Path& place : places)
    for (const std::string& name : names_in(place))
      if (!name.starts_with(own)) found.push_back(place / name);
  return found;
}

// A rewind also brings what the primary has kept aside there. These places had nothing of the kind before it.
Result<void> erase_brought(const Layout& layout, const std::vector<Path>& places) {
  for (const Path& path : strangers_in(places, layout))
    if (path.filename().string().starts_with("systole."))
      if (auto erased = erase(path); !erased) return erased;
  return {};
}

// The node's configuration, and the WAL from `fork` to `end`.
Result<void> keep_before_rewind(const Layout& layout, const Path& kept, std::uint64_t fork, std::uint64_t end,
                                std::uint64_t segment_size, const Source::Progress& progress) {
  if (auto made = make_directory(kept).and_then([&] { return copy_own_files(layout.data, kept); }); !made)
    return made;
  const Path wal = layout.data / "pg_wal";
  for (const std::string& name : names_in(wal)) {
    const auto start = segment_start(name, segment_size);
    if (start ? start->lsn + segment_size <= fork || start->lsn > end : !name.ends_with(".history")) continue;
    if (auto copied = copy_to(wal / name, kept / name); !copied) return copied;
    progress(0, 0);
  }
  return {};
}

// pg_rewind removes the segments that its source no longer has, although the rewound copy replays from the
// last common checkpoint. So those before the fork get second names meanwhile, where a copy would clear them.
Path common_wal(const Layout& layout) {
  const Path wal = link_target(layout.data / "pg_wal");
  return beside(wal.empty() ? layout.data : wal, kFresh);
}

Result<void> hold_common_wal(const Layout& layout, std::uint64_t fork, std::uint64_t segment_size) {
  const Path wal = layout.data / "pg_wal", held = common_wal(layout);
  return erase(held).and_then([&] { return make_directory(held); }).transform([&] {
    for (const std::string& name : names_in(wal))
      if (const auto start = segment_start(name, segment_size); start && start->lsn + segment_size <= fork) {
        std::error_code ignored;  // Without it, the node may need a copy.
        create_hard_link(wal / name, held / name, ignored);
      }
  });
}

Result<void> put_back_common_wal(const Layout& layout) {
  const Path wal = layout.data / "pg_wal", held = common_wal(layout);
  std::vector<std::string> names = names_in(held);
  std::erase_if(names, [&](const std::string& name) { return is_there(wal / name); });
  for (const std::string& name : names)
    if (auto moved = move_to(held / name, wal / name); !moved) return moved;
  return leave_archiving_to_source(layout, names).and_then([&] { return erase(held); });
}

Result<void> exchange_for(const Layout& layout, const Path& fresh, const Path& wal) {
  const std::string suffix = kept_suffix(layout, "");
  const Path kept = beside(layout.data, suffix);
  std::error_code error;
  remove(layout.data, error);  // Only if it is empty.
  if (!wal.empty() && !is_there(layout.data)) remove(wal, error);
  Exchange exchange;
  if (is_there(layout.data)) exchange.move(layout.data, kept);

  for (const std::string& oid : names_in(fresh / "pg_tblspc")) {
    const Path made = link_target(fresh / "pg_tblspc" / oid), place = made.parent_path();
    for (const std::string& version : made.empty() ? std::vector<std::string>() : names_in(made)) {
      if (is_there(place / version)) {
        const Path aside = place / ("systole" + suffix);
        if (auto there = make_directory(aside); !there) return there;
        exchange.move(place / version, aside / version);
        exchange.link(aside, kept / "pg_tblspc" / oid);
      }
      exchange.move(made / version, place / version);
      exchange.link(place, fresh / "pg_tblspc" / oid);
      exchange.remove_empty(made);
    }
  }
  if (!wal.empty()) {
    if (is_there(wal)) {
      exchange.move(wal, beside(wal, suffix));
      exchange.link(beside(wal, suffix), kept / "pg_wal");
    }
    exchange.move(beside(wal, kFresh), wal);
    exchange.link(wal, fresh / "pg_wal");
  }
  exchange.move(fresh, layout.data);
  return exchange.run(layout);
}

}  // namespace

Result<Path> place_for_wal(const Layout& layout, const Path& primarys) {
  const bool is_elsewhere =
      primarys.is_absolute() && !primarys.string().starts_with(layout.data.string() + "/");
  if (is_there(layout.data / "pg_wal") || !is_elsewhere) return link_target(layout.data / "pg_wal");
  // A copy is made beside its place and then renamed, so a mount point cannot be the place itself.
  const Path wanted = is_mount_point(primarys) ? primarys / "pg_wal" : primarys;
  if (::eaccess(wanted.parent_path().c_str(), W_OK) != 0)
    return fail(Errc::kDenied,
                "the primary's pg_wal is a link to {}, but the database's owner cannot write to {} here",
                primarys.string(), wanted.parent_path().string());
  // A directory with files may belong to a data directory that a person has moved aside.
  const auto is_free = [](const Path& path) {
    std::error_code error;
    return !is_there(path) ||
           (is_directory(symlink_status(path, error)) && is_empty(path, error) && !is_mount_point(path));
  };
  Path place = wanted;
  for (unsigned number = 2; !is_free(place); ++number) place = beside(wanted, fmt::format("-{}", number));
  return place;
}

Result<void> finish_exchange(const Layout& layout) {
  const auto steps = read_text(Exchange::file(layout));
  if (!steps) return {};
  // The last step takes the copy's directory away, and nothing may be repeated after that.
  if (is_there(beside(layout.data, kFresh)))
    for (const std::string& line : split(*steps, "\n"))
      if (auto taken = take_step(split(line, "\t")); !taken) return taken;
  return unmark_rewinding(layout).and_then([&] { return erase(Exchange::file(layout)); });
}

// The primary notices within 10 s that a replica is gone, and so frees its slot. Keepalives do that for the
// tools.
Source::Source(const Layout& layout, const Report& primary, const Parameters& parameters)
    : layout_(layout),
      primary_(primary),
      connection_(fmt::format("host={} port={} user={} connect_timeout=2 keepalives_idle=5 "
                              "keepalives_interval=2 keepalives_count=5",
                              connection_value(fmt::to_string(fmt::join(primary.hosts, ","))), primary.port,
                              connection_value(parameters.replication_user))),
      // An error in the file is named by the next start.
      environment_(read_environment(layout, parameters.environment).value_or(parameters.environment)) {
  for (const auto& [name, value] : parameters.tls)
    connection_ += fmt::format(" {}={}", name, connection_value(value));
}

std::string Source::for_streaming(const std::string& name) const {
  // The term makes the value change at each promotion, so that a dead connection to the same node is given
  // up. The database is for the synchronization of failover slots.
  return fmt::format(
      "{} dbname=postgres{} fallback_application_name=term_{} options='-c wal_sender_timeout=10s'",
      connection_, name.empty() ? "" : " application_name=" + name,
      primary_.record.value_or(Record{}).version.term);
}

Result<std::vector<std::string>> Source::ask(const char* database, const char* statement) const {
  return run_tool(layout_.owner,
                  {layout_.tool("psql"), "-XAtqw", "-d", connection_ + " " + database, "-c", statement},
                  kLoginLimit, environment_);
}

Result<void> Source::test_replication() const {
  return ask("replication=true", "IDENTIFY_SYSTEM")
      .and_then([&](const std::vector<std::string>& said) -> Result<void> {
        if (!said.empty() && said.back().starts_with(primary_.system + "|")) return {};
        return fail(Errc::kConflict, "another database answers at {}", fmt::join(primary_.hosts, ", "));
      });
}

Result<void> Source::test_queries() const {
  return ask("dbname=postgres", "SELECT 1").transform([](const std::vector<std::string>&) {});
}

Result<void> Source::rewind(Position end, const Control& control, const Progress& progress) const {
  // pg_rewind removes from a tablespace's directory whatever the primary does not have there.
  const std::vector<Path> places = tablespaces_of(layout_);
  if (const auto others = strangers_in(places, layout_); !others.empty())
    return fail(Errc::kUnsupported, "it would delete {}", others.front().string());
  std::vector<std::string> words = {
      layout_.tool("pg_rewind"),        "--target-pgdata",      layout_.data, "--source-server",
      connection_ + " dbname=postgres", "--no-ensure-shutdown", "--progress", "--dry-run"};
  if (const auto tried = run_long(layout_.owner, words, environment_,
                                  [&](std::uint64_t, std::uint64_t) { return progress(0, 0); });
      !tried)
    return tried.error().code != Errc::kCancelled && test_replication()
               ? fail(Errc::kUnsupported, "{}", tried.error().message)
               : tried;

  const Path kept = beside(layout_.data, kept_suffix(layout_, "-wal"));
  const std::uint64_t fork = divergence(forks_of(layout_, end.timeline), end, primary_.forks);
  if (auto ready = keep_before_rewind(layout_, kept, fork, end.lsn, control.segment_size, progress)
                       .and_then([&] {
                         return separate_backlog(layout_, primary_.oldest_wal, [&] { progress(0, 0); });
                       })
                       .and_then([&] { return hold_common_wal(layout_, fork, control.segment_size); })
                       .and_then([&] { return mark_rewinding(layout_, kept); });
      !ready)  // Nothing has changed yet, and a part of the WAL must not fill the disk.
    return unmark_rewinding(layout_).and_then([&] { return erase(kept); }).and_then([&] { return ready; });
  // The rewind would replace the server's own logs with the primary's.
  if (is_there(layout_.data / "log") && link_target(layout_.data / "log").empty())
    if (auto moved = move_to(layout_.data / "log", kept / "log"); !moved) return moved;

  words.pop_back();
  const auto goes_on = [&](std::uint64_t done, std::uint64_t total) {
    progress(done, total);
    return true;  // To give up would damage the directory, and the primary may still answer.
  };
  return run_long(layout_.owner, words, environment_, goes_on)
      .and_then([&] { return erase_brought(layout_, places); })
      .and_then([&] { return copy_own_files(kept, layout_.data); })
      .and_then([&] { return put_back_common_wal(layout_); })
      .and_then([&] { return make_replica(layout_); })
      .and_then([&] { return unmark_rewinding(layout_); });
}

Result<void> Source::copy(const Path& wal, const Progress& progress) const {
  // If a person has just emptied it, a power loss must not bring back a part, which would count as other
  // files.
  if (auto synced = sync_to_disk(is_there(layout_.data) ? layout_.data : layout_.data.parent_path()); !synced)
    return synced;
  const Path fresh = beside(layout_.data, kFresh);
  std::vector<std::string> words = {
      layout_.tool("pg_basebackup"), "--pgdata",      fresh,           "--dbname",  connection_,
      "--checkpoint=fast",           "--no-password", "--no-manifest", "--progress"};
  std::vector<Path> made = {fresh};
  if (!wal.empty()) words.insert(words.end(), {"--waldir", made.emplace_back(beside(wal, kFresh))});
  // Without access to a database, pg_basebackup itself refuses a tablespace whose directory is in use.
  const auto tablespaces = ask("dbname=postgres",
                               "SELECT pg_catalog.current_setting('server_version_num')::int / 10000, "
                               "pg_catalog.pg_tablespace_location(oid) FROM pg_catalog.pg_tablespace");
  for (const std::string& row : tablespaces.value_or(std::vector<std::string>())) {
    const std::size_t bar = row.find("|/");
    if (bar == std::string::npos) continue;
    const Path place = row.substr(bar + 1);
    if (auto usable = check_tablespace(layout_, place, row.substr(0, bar)); !usable) return usable;
    words.push_back(fmt::format("--tablespace-mapping={}={}", place.string(),
                                made.emplace_back(place / kNewTablespace).string()));
  }
  const auto clear = [&]() -> Result<void> {
    for (const Path& each : made)
      if (auto erased = erase(each); !erased) return erased;
    return {};
  };

  std::string no_room;
  const auto has_room = [&](std::uint64_t done, std::uint64_t total) {
    std::error_code error;
    const std::uintmax_t free = space(layout_.data.parent_path(), error).available;
    if (made.size() == 1 && total - std::min(done, total) > free)
      no_room = fmt::format("a copy needs {} MiB beside {}, and only {} MiB are free", total >> 20U,
                            layout_.data.string(), (free + done) >> 20U);
    for (const Path& each : made)
      if (no_room.empty() && space(each.parent_path(), error).available < kLeastFree)
        no_room = fmt::format("the copy would fill the file system of {}", each.parent_path().string());
    return no_room.empty() && progress(done, total);
  };
  const auto is_ours = [&](const Control& control) -> Result<void> {
    if (control.system == primary_.system) return {};
    return fail(Errc::kConflict, "the copy is of another database");
  };
  const Path own_files = unfinished_rewind(layout_).value_or(layout_.data);
  auto copied = clear()
                    .and_then([&] { return run_long(layout_.owner, words, environment_, has_room); })
                    .and_then([&] { return read_control(layout_, fresh); })
                    .and_then(is_ours)
                    .and_then([&] { return copy_own_files(own_files, fresh); })
                    .and_then([&] { return write_text(fresh / "standby.signal", ""); })
                    .and_then([&] { return exchange_for(layout_, fresh, wal); });
  if (is_there(Exchange::file(layout_))) return copied;
  auto cleared = clear();
  if (!no_room.empty()) return fail(Errc::kIo, "{}", no_room);
  return copied ? cleared : copied;
}

}  // namespace systole::agents::postgresql
