#include "agents/postgresql/data_directory.h"

#include <sys/stat.h>

#include <algorithm>

#include "agents/postgresql/child.h"
#include "agents/postgresql/decision/wal_reader.h"
#include "agents/postgresql/own_settings.h"
#include "base/text.h"

namespace systole::agents::postgresql {
namespace {

constexpr const char* kVoid = "void\n";

Path record_file(const Layout& layout) { return layout.data / "systole.record"; }
Path rewind_mark(const Layout& layout) { return beside(layout.data, ".rewinding"); }

std::string identity_of(const Path& directory) {
  struct stat status{};
  return ::stat(directory.c_str(), &status) == 0 ? std::to_string(status.st_ino) : "none";
}

}  // namespace

Result<Control> read_control(const Layout& layout, const Path& directory) {
  const auto lines = run_tool(layout.owner, {layout.tool("pg_controldata"), "-D", directory}, Seconds(15));
  if (!lines) return fail(lines.error());
  std::map<std::string_view, std::string_view> fields;
  for (const std::string_view line : *lines) {
    // The file's checksum is wrong if it belongs to another version, or if it was read while it was written.
    if (line.starts_with("WARNING") || line.starts_with("pg_controldata: warning"))
      return fail(Errc::kCorrupt, "pg_controldata cannot read {}: {}", directory.string(), line);
    if (const std::size_t colon = line.find(':'); colon != std::string_view::npos)
      fields[line.substr(0, colon)] = trimmed(line.substr(colon + 1));
  }
  const auto lsn = [&](const char* name) { return parse_lsn(fields[name]).value_or(0); };
  const auto timeline = [&](const char* name) { return leading_number<std::uint32_t>(fields[name]); };
  Control control{
      .system = std::string(fields["Database system identifier"]),
      .clean = fields["Database cluster state"].starts_with("shut down"),
      .unfinished = is_there(directory / "backup_label") || lsn("Backup start location") != 0,
      .was_primary = !fields["Database cluster state"].ends_with("in recovery") &&
                     fields["Database cluster state"] != "in archive recovery",
      .needed = std::max(
          Position{timeline("Latest checkpoint's TimeLineID"), lsn("Latest checkpoint location") + 1},
          Position{timeline("Min recovery ending loc's timeline"), lsn("Minimum recovery ending location")}),
      .checkpoint = lsn("Latest checkpoint location"),
      .redo = lsn("Latest checkpoint's REDO location"),
      .segment_size = leading_number<std::uint64_t>(fields["Bytes per WAL segment"]),
      .page_size = leading_number<std::uint64_t>(fields["WAL block size"])};
  for (const auto& [setting, field] : {std::pair{"max_connections", "max_connections setting"},
                                       {"max_worker_processes", "max_worker_processes setting"},
                                       {"max_wal_senders", "max_wal_senders setting"},
                                       {"max_prepared_transactions", "max_prepared_xacts setting"},
                                       {"max_locks_per_transaction", "max_locks_per_xact setting"}})
    control.least[setting] = leading_number<unsigned>(fields[field]);
  if (control.system.empty() || control.segment_size == 0 || control.page_size == 0)
    return fail(Errc::kCorrupt, "pg_controldata says nothing of {}", directory.string());
  return control;
}

Result<Inspection> inspect(const Layout& layout) {
  std::error_code error;
  // A stop ends with make_replica(), perhaps just after a person has emptied the directory.
  const auto is_from_stop = [&](const std::string& name) { return is_left_by_stop(layout, name); };
  if (const auto names = names_in(layout.data); std::ranges::all_of(names, is_from_stop))
    for (const std::string& name : names)
      if (auto erased = erase(layout.data / name); !erased) return fail(erased.error());
  if (std::filesystem::is_empty(layout.data, error) || error == std::errc::no_such_file_or_directory)
    return Inspection{};
  if (error) return fail(Errc::kIo, "cannot read {}: {}", layout.data.string(), error.message());
  if (!is_there(layout.data / "global/pg_control"))
    return Inspection{{.kind = DataFacts::Kind::kOtherFiles}, {}};
  const auto control = read_control(layout, layout.data);
  if (!control) return fail(control.error());
  const bool damaged = unfinished_rewind(layout).has_value();
  return Inspection{{.kind = damaged ? DataFacts::Kind::kDamaged : DataFacts::Kind::kDatabase,
                     .system = control->system,
                     .record = damaged ? std::nullopt : stored_record(layout),
                     .clean = control->clean,
                     .unfinished = control->unfinished,
                     .disowned = has_void_record(layout),
                     .was_primary = control->was_primary,
                     .segment_size = control->segment_size},
                    *control};
}

// A replica replays the newest timeline that continues its own, and each segment from the newest file.
DataFacts::Wal read_wal(const Layout& layout, const Control& control) {
  DataFacts::Wal wal{.newest_timeline = newest_timeline(layout)};
  std::uint32_t timeline = std::max(wal.newest_timeline, control.needed.timeline);
  while (!leads_to(control.needed, forks_of(layout, timeline), timeline)) --timeline;
  wal.forks = forks_of(layout, timeline);
  const auto file_of = [&](std::uint64_t lsn) {
    const auto named = [&](std::uint32_t each) {
      return layout.data / "pg_wal" / segment_name({each, lsn}, control.segment_size);
    };
    Path path = named(timeline);
    for (auto fork = wal.forks.rbegin(); fork != wal.forks.rend() && !is_there(path); ++fork)
      if (lsn - (lsn % control.segment_size) <= fork->lsn) path = named(fork->timeline);
    return path;
  };
  const auto end =
      end_of_wal([&](std::uint64_t lsn,
                     std::size_t size) { return read_part(file_of(lsn), lsn % control.segment_size, size); },
                 {control.segment_size, control.page_size}, control.checkpoint);
  wal.end = {timeline, std::max(end.value_or(0), control.needed.lsn)};
  // It may have fetched the history of a timeline, and none of its WAL.
  const Path last = file_of(wal.end.lsn - 1).filename();
  const std::uint32_t written = segment_start(last.string(), control.segment_size).value_or(wal.end).timeline;
  while (!wal.forks.empty() && wal.end.timeline > control.needed.timeline &&
         (wal.end.lsn <= wal.forks.back().lsn || written < wal.end.timeline)) {
    wal.end.timeline = wal.forks.back().timeline;
    wal.forks.pop_back();
  }
  return wal;
}

std::optional<Record> stored_record(const Layout& layout) {
  const std::string text = read_text(record_file(layout)).value_or("");
  return text.ends_with('\n') ? Record::from(text) : std::nullopt;  // A rewind may copy a part of it.
}

Result<void> store_record(const Layout& layout, const Record& record) {
  return write_text(record_file(layout), record.text() + "\n");
}

Result<void> void_record(const Layout& layout) { return write_text(record_file(layout), kVoid); }
bool has_void_record(const Layout& layout) { return read_text(record_file(layout)) == kVoid; }

Mark stored_mark(const Layout& layout) {
  return Mark::from(read_text(beside(layout.data, ".reached")).value_or("")).value_or(Mark{});
}

Result<void> store_mark(const Layout& layout, const Mark& mark) {
  return overwrite_text(beside(layout.data, ".reached"), mark.text());
}

unsigned kept_directories(const Layout& layout) {
  const std::string prefix = layout.data.filename().string() + ".kept-";
  return static_cast<unsigned>(
      std::ranges::count_if(names_in(layout.data.parent_path()),
                            [&](const std::string& name) { return name.starts_with(prefix); }));
}

Result<void> mark_rewinding(const Layout& layout, const Path& kept) {
  return write_text(rewind_mark(layout), identity_of(layout.data) + "\n" + kept.string());
}

Result<void> unmark_rewinding(const Layout& layout) { return erase(rewind_mark(layout)); }

std::optional<Path> unfinished_rewind(const Layout& layout) {
  const auto lines = split(read_text(rewind_mark(layout)).value_or(""), "\n");
  if (lines.size() != 2 || lines[0] != identity_of(layout.data)) return std::nullopt;
  return lines[1];
}

Forks forks_of(const Layout& layout, std::uint32_t timeline) {
  return parse_history(read_text(history_file(layout, timeline)).value_or(""));
}

std::uint32_t newest_timeline(const Layout& layout) {
  std::uint32_t newest = 1;
  for (const std::string& name : names_in(layout.data / "pg_wal"))
    if (name.ends_with(".history"))
      newest = std::max(
          newest, static_cast<std::uint32_t>(parse_lsn("0/" + name.substr(0, name.find('.'))).value_or(0)));
  return newest;
}

Result<void> skip_to_timeline(const Layout& layout, const Control& earlier, std::uint32_t timeline) {
  if (earlier.needed.timeline + 1 >= timeline) return {};
  const auto control = read_control(layout, layout.data);
  if (!control) return fail(control.error());
  for (std::uint32_t skipped = control->needed.timeline + 1; skipped < timeline; ++skipped)
    if (!is_there(history_file(layout, skipped)))
      if (auto written = write_text(history_file(layout, skipped), kPlaceholder); !written) return written;
  return {};
}

Result<void> drop_foreign_histories(const Layout& layout, const Control& control) {
  if (control.unfinished) return {};
  for (std::uint32_t timeline = newest_timeline(layout);
       timeline > control.needed.timeline && !leads_to(control.needed, forks_of(layout, timeline), timeline);
       --timeline)
    if (auto erased = erase(history_file(layout, timeline)); !erased) return erased;
  return {};
}

}  // namespace systole::agents::postgresql
