#include "cli/crm/resource/log_reader.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ranges>

#include "base/os/journal.h"
#include "base/text.h"
#include "cib/reading/resources.h"
#include "cli/crm/commands/explain_time.h"
#include "cli/crm/support/command_options.h"
#include "cli/crm/support/scratch.h"
#include "ipc/systole.pb.h"

namespace systole::crm {
namespace {

constexpr std::size_t kSearchedOfFile = 16 << 20, kLongestLogText = 4096;
constexpr std::size_t kMostLogBytes = 512 << 10;  // They go through the ring.

// A line as LogWriter puts it into a file.
struct WrittenLine {
  std::string_view time, milliseconds, program, resource, text;
};

WrittenLine parts_of_line(std::string_view line) {
  WrittenLine parts;
  parts.time = take_until(line, '.');
  parts.milliseconds = take_until(line, ' ');
  take_until(line, ' ');  // The node.
  parts.program = take_until(line, '[');
  take_until(line, ' ');
  if (line.starts_with('(')) {
    line.remove_prefix(1);
    parts.resource = take_until(line, ')');
    take_until(line, ' ');
  } else if (line.starts_with("[output] ")) {
    parts.resource = parts.program;
  }
  parts.text = line;
  return parts;
}

// journalctl gives a value that is not printable as a list of bytes.
std::string journal_field(const nlohmann::json& entry, const char* name) {
  const auto field = entry.find(name);
  if (field == entry.end()) return "";
  if (field->is_string()) return field->get<std::string>();
  std::string bytes;
  for (const nlohmann::json& byte : *field)
    if (byte.is_number()) bytes += static_cast<char>(byte.get<int>());
  return bytes;
}

class LogReader {
 public:
  LogReader(const cli::Context& context, const cli::Parsed& options)
      : context_(context),
        options_(options),
        resources_(options.values("resource")),
        most_(leading_number<std::size_t>(options.value("lines"))),
        since_(Milliseconds(leading_number<std::int64_t>(options.value("since")))),
        until_(Milliseconds(leading_number<std::int64_t>(options.value("until")))) {
    if (until_ == WallTime()) until_ = WallTime::max();
  }

  Result<void> read() {
    const bool has_journal = cli::file_exists(kJournalSocket);
    if (const auto done = has_journal ? read_journal() : Result<void>(); !done) return done;
    Words files;
    if (const std::string file = options_.value("daemon-file"); !file.empty())
      files.push_back(file);
    else if (options_.has("daemon-file"))
      gaps_.emplace_back(
          "the cluster's own lines are missing, because its daemon logs to neither the journal nor a file");
    if (options_.has("has-program") && !has_journal && context_.paths.log.empty())
      add_files_of_programs(files);
    for (const std::string& file : files)
      if (const auto done = read_file(file); !done) return done;
    return {};
  }

  ipc::Response answer() {
    std::ranges::reverse(lines_);  // Each source was read from its end.
    std::ranges::stable_sort(lines_, {}, &ipc::LogLine::time_us);
    auto first = lines_.end();
    for (std::size_t count = 0, bytes = 0; first != lines_.begin() && count < most_; ++count, --first) {
      bytes += std::prev(first)->ByteSizeLong();
      if (bytes <= kMostLogBytes) continue;
      gaps_.push_back(
          fmt::format("only its last {} lines fit into an answer; read earlier ones with --until", count));
      break;
    }
    ipc::Response response;
    response.mutable_log_lines()->Add(first, lines_.end());
    response.set_message(join(gaps_, "; "));
    return response;
  }

 private:
  bool is_wanted(std::string_view instance) const {
    return std::ranges::contains(resources_, cib::without_instance(instance));
  }

  // False: it is outside the period.
  bool add(WallTime time, std::string_view program, std::string_view text) {
    if (time < since_ || time > until_) return false;
    ipc::LogLine& line = lines_.emplace_back();
    line.set_time_us(time.time_since_epoch() / std::chrono::microseconds(1));
    line.set_program(std::string(beginning(program, kLongestLogText)));
    line.set_text(std::string(beginning(text, kLongestLogText)));
    return true;
  }

  // journalctl cannot join units and fields with an "or", so each is a call of its own.
  Result<void> read_journal() {
    const auto instances = output_of(context_, {"journalctl", "--quiet", "--field=SYSTOLE_RESOURCE"});
    if (!instances) return fail(instances.error());
    Words fields, units;
    for (const std::string& instance : split(*instances, "\n"))
      if (is_wanted(instance)) fields.push_back("SYSTOLE_RESOURCE=" + instance);
    for (const std::string& unit : options_.values("unit")) units.push_back("--unit=" + unit);
    return read_entries(fields).and_then([&] { return read_entries(units); });
  }

  Result<void> read_entries(const Words& matches) {
    if (matches.empty()) return {};
    Words words{"journalctl",
                "--quiet",
                "--all",
                "--output=json",
                "--output-fields=MESSAGE,SYSLOG_IDENTIFIER",
                "--reverse",
                fmt::format("--lines={}", most_)};
    const auto edge = [](WallTime time) {
      return fmt::format("@{}.{:03}", epoch_seconds(time), to_ms(time.time_since_epoch()) % 1000);
    };
    if (since_ != WallTime()) words.push_back("--since=" + edge(since_));
    if (until_ != WallTime::max()) words.push_back("--until=" + edge(until_));
    words.append_range(matches);
    const auto entries = output_of(context_, words);
    if (!entries) return fail(entries.error());
    for (const std::string_view text : split<std::string_view>(*entries, "\n")) {
      const nlohmann::json entry = nlohmann::json::parse(text, nullptr, false);
      const auto time = number_from<std::int64_t>(journal_field(entry, "__REALTIME_TIMESTAMP"));
      if (!time) return fail(Errc::kParse, "journalctl has printed something that is not an entry");
      add(WallTime(std::chrono::microseconds(*time)), journal_field(entry, "SYSLOG_IDENTIFIER"),
          journal_field(entry, "MESSAGE"));
    }
    return {};
  }

  // Where ocf:systole:Process sends a program's output on a host without a journal.
  void add_files_of_programs(Words& files) {
    constexpr std::string_view kPrefix = "systole-", kSuffix = ".log";
    if (cli::file_exists("/dev/log"))
      gaps_.emplace_back("the program's output is missing, because it goes to syslog");
    for (const std::string& name : cli::list_folder("/var/log"))
      if (name.starts_with(kPrefix) && name.ends_with(kSuffix) &&
          is_wanted(name.substr(kPrefix.size(), name.size() - kPrefix.size() - kSuffix.size())))
        files.push_back("/var/log/" + name);
  }

  std::optional<WallTime> time_of(const WrittenLine& line) const {
    const auto second = parse_past_time(line.time, context_.now(), local_time, TimeEdge::kBegin);
    if (!second) return std::nullopt;
    return *second + Milliseconds(leading_number<int>(line.milliseconds));
  }

  Result<void> read_file(const std::string& file) {
    const auto end = output_of(context_, {"tail", "-c", std::to_string(kSearchedOfFile), "--", file});
    if (!end) return fail(end.error());
    auto lines = split<std::string_view>(*end, "\n");
    const bool is_cut = end->size() == kSearchedOfFile && lines.size() > 1;
    if (is_cut) lines.erase(lines.begin());
    std::size_t found = 0;
    for (const std::string_view text : lines | std::views::reverse) {
      const WrittenLine line = parts_of_line(text);
      const auto time = is_wanted(line.resource) ? time_of(line) : std::nullopt;
      if (time && add(*time, line.program, line.text) && ++found == most_) return {};
    }
    if (is_cut && time_of(parts_of_line(lines.front())).value_or(since_) >= since_)
      gaps_.push_back(fmt::format("only the last {} MiB of {} were searched", kSearchedOfFile >> 20, file));
    return {};
  }

  const cli::Context& context_;
  const cli::Parsed& options_;
  Words resources_;
  std::size_t most_;
  WallTime since_, until_;
  std::vector<ipc::LogLine> lines_;
  Words gaps_;
};

}  // namespace

int run_log_reader(cli::Context& context) {
  OptionGroup known{"", {{"has-program"}}};
  for (const char* name : {"lines", "since", "until", "daemon-file", "resource", "unit"})
    known.options.push_back({name, 0, kWithValue});
  const auto done =
      read_options({known}, context.args).and_then([&](const cli::Parsed& options) -> Result<void> {
        if (!options.has("resource"))
          return fail(Errc::kInvalidArgument, "This is run by systoled. Use crm resource logs instead.");
        LogReader reader(context, options);
        return reader.read().transform([&] { context.console->out(reader.answer().SerializeAsString()); });
      });
  if (!done) context.console->err(done.error().message + "\n");
  return done ? 0 : 1;
}

}  // namespace systole::crm
