#include "cli/crm/commands/report.h"

#include <algorithm>
#include <filesystem>

#include "admin/changes/history.h"
#include "admin/edit/fit.h"
#include "admin/edit/redactor.h"
#include "admin/edit/replay.h"
#include "admin/edit/select.h"
#include "admin/language/cursor.h"
#include "base/pattern.h"
#include "base/text.h"
#include "cib/document/bzip2.h"
#include "cib/document/saved.h"
#include "cli/crm/commands/explain_time.h"
#include "cli/crm/commands/move.h"
#include "cli/crm/commands/report_nodes.h"
#include "cli/crm/commands/report_versions.h"
#include "cli/crm/support/command_options.h"
#include "cli/crm/support/scratch.h"
#include "cli/crm/support/tools.h"
#include "membership/config/conf_tree.h"

namespace systole::crm {
namespace {

Result<ReportRequest> parse_report(const Invocation& call) {
  // -s, -D and -v ask for what is always so: secrets removed, no editor, progress.
  const auto parsed = command_options(call, {{"-f", 'f', kWithValue, "TIME"},
                                             {"-t", 't', kWithValue, "TIME"},
                                             {"-n", 'n', kWithValue, "NODES"},
                                             {"-u", 'u', kWithValue, "USER"},
                                             {"-X", 'X', kWithValue, "OPTION"},
                                             {"-l", 'l', kWithValue, "FILE"},
                                             {"-l", 'E', kWithValue, "FILE"},
                                             {"-p", 'p', kWithValue, "PATTERN"},
                                             {"-S", 'S'},
                                             {"-Z", 'Z'},
                                             {"-d", 'd'},
                                             {"-s", 's'},
                                             {"-D", 'D'},
                                             {"-v", 'v'}});
  if (!parsed) return fail(parsed.error());
  if (parsed->operands.size() > 1) return fail(Errc::kInvalidArgument, "report takes one name");
  if (std::ranges::count(parsed->operands, "-") > 0)
    return fail(Errc::kInvalidArgument, "report cannot write to standard output; give it a name");
  ReportRequest request{.from = parsed->value("-f"),
                        .to = parsed->value("-t"),
                        .destination = parsed->operands.empty() ? "" : parsed->operands.front(),
                        .logs = parsed->values("-l"),
                        .patterns = parsed->values("-p"),
                        .nodes = split(join(parsed->values("-n"), ","), " ,"),
                        .single_node = parsed->has("-S"),
                        .overwrite = parsed->has("-Z"),
                        .directory = parsed->has("-d")};
  request.user = parsed->value("-u", request.user);
  for (const std::string& option : parsed->values("-X"))
    request.remote_shell.insert(request.remote_shell.begin() + 1, {"-o", option});  // The first wins.
  return request;
}

struct Period {
  WallTime from, to;
};

Result<Period> period_of(const ReportRequest& request, WallTime now) {
  const auto from = parse_past_time(usual_time(request.from.empty() ? "-12h" : request.from), now, local_time,
                                    TimeEdge::kBegin);
  const auto to = request.to.empty() ? now + Seconds(1) : parse_past_time(usual_time(request.to), now);
  if (!from || !to) return fail(from ? to.error() : from.error());
  if (*to < *from) return fail(Errc::kInvalidArgument, "the period ends before it begins");
  return Period{*from, *to};
}

std::string epoch_text(WallTime time) { return fmt::format("@{}", epoch_seconds(time)); }

Result<Redactor> redactor_for(const Words& patterns) {
  if (patterns.empty()) return Redactor();
  const std::string any = fmt::format("^(({}))$", join(patterns, ")|("));
  const auto pattern = std::make_shared<Pattern>(any, true);
  if (!pattern->valid())
    return fail(Errc::kInvalidArgument, "-p needs a regular expression: {}", join(patterns, ", "));
  return Redactor([pattern](const std::string& name) { return pattern->matches(name); });
}

// Collects what can be had; the rest is named in the description.
class ReportCollector {
 public:
  ReportCollector(Shell& shell, Redactor redactor) : shell_(shell), redactor_(std::move(redactor)) {}

  void add_cib() {
    auto document = shell_.fresh_document();
    // Without the daemon, the copy that it exports.
    if (!document) {
      missing("the running cluster's CIB", document.error());
      document = cli::read_file(shell_.context().paths.cib + "/cib.xml").and_then([](const std::string& xml) {
        return cib::Document::parse(xml);
      });
    }
    if (!document) return missing("cib.xml", document.error());
    redactor_.declare(shell_.private_parameters(document->section("resources")));
    redactor_.redact_tree(document->root());
    files_["cib.xml"] = document->serialize(true);
    add("cib.txt", show_selection({document->clone(), document->clone()}, {}, true));
  }

  void add_history() {
    constexpr unsigned kVersions = 200;
    const auto history =
        shell_.session().and_then([](cli::Session* session) { return read_history(*session, kVersions); });
    if (!history) return missing("history.txt", history.error());
    if (!history->warning.empty()) missing("a part of history.txt", {Errc::kUnavailable, history->warning});
    // Deleted resources may have had other agents.
    for (const auto& version : history->entries)
      if (const auto patch = cib::parse_xml(version.patch))
        redactor_.declare(shell_.private_parameters(patch->document_element()));
    std::string& text = files_["history.txt"];
    for (const auto& version : history->entries) {
      text += fmt::format("# {} {} {} {}\n", version.version, utc_text(WallTime(Seconds(version.when))),
                          version.author, entry_note(version));
      const auto patch = cib::parse_xml(version.patch);
      if (!patch) continue;
      redactor_.redact_tree(patch->document_element());
      text += cib::to_xml(patch->document_element(), true);
    }
  }

  void add_versions() { files_["versions.txt"] = versions_text(shell_); }

  void add_command(const std::string& name, const Words& command) {
    CapturingConsole console;
    auto context = shell_.context();
    context.console = &console;
    Shell(context).run_once(command);
    files_[name] = console.text();
  }

  // The result is the log file that it names.
  Words add_conf() {
    auto text = cli::read_file(shell_.context().paths.conf);
    const membership::ConfTree tree(text.value_or(""));
    for (const auto& key : tree.values("totem.key")) {
      for (auto at = text->find(key); !key.empty() && at != std::string::npos;
           at = text->find(key, at + kObscured.size()))
        text->replace(at, key.size(), kObscured);
    }
    add("corosync.conf", text);
    return tree.values("logging.to_logfile") == Words{"yes"} ? tree.values("logging.logfile") : Words{};
  }

  // The newest ones, if they are very many.
  void add_inputs(const Period& period) {
    constexpr std::size_t kMostInputs = 500;
    namespace fs = std::filesystem;
    std::vector<std::pair<fs::file_time_type, fs::path>> found;
    std::error_code error;
    for (fs::directory_iterator at(shell_.context().paths.pengine, error), end; !error && at != end;
         at.increment(error)) {
      std::error_code gone;
      const auto written = at->last_write_time(gone);
      const auto seconds =
          std::chrono::floor<Seconds>(std::chrono::file_clock::to_sys(written)).time_since_epoch().count();
      if (!gone && at->path().extension() == ".bz2" && seconds >= epoch_seconds(period.from) &&
          seconds <= epoch_seconds(period.to))
        found.emplace_back(written, at->path());
    }
    if (error && error != std::errc::no_such_file_or_directory)
      missing("the saved scheduler inputs", {Errc::kIo, error.message()});
    std::ranges::sort(found, std::greater());
    if (found.size() > kMostInputs) {
      missing(fmt::format("the oldest {} scheduler inputs", found.size() - kMostInputs),
              {Errc::kIo, "name a shorter period"});
      found.resize(kMostInputs);
    }
    const auto read = [](const fs::path& path) { return cli::read_file(path).and_then(cib::parse_saved); };
    // A value that is known as a secret only from one input is hidden in the others too.
    for (const auto& [written, path] : found) {
      const auto document = read(path);
      if (!document) continue;
      redactor_.declare(shell_.private_parameters(document->section("resources")));
      redactor_.redact_tree(document->root());
    }
    for (const auto& [written, path] : found) {
      const std::string name = "pengine/" + path.filename().string();
      auto input = read(path).and_then([&](cib::Document document) {
        redact_for_replay(redactor_, document, local_time(shell_.context().now()));
        return cib::bzip2(document.serialize(true));
      });
      if (input)
        compressed_[name] = std::move(*input);
      else
        missing(name, input.error());
    }
  }

  void add_logs(const Period& period, const Words& files) {
    const auto journal = [&](Words words) {
      words.insert(words.begin(),
                   {"journalctl", "--no-pager", "--output=short-iso-precise", "--lines=100000",
                    "--since=" + epoch_text(period.from), "--until=" + epoch_text(period.to + Seconds(1))});
      return output_of(shell_.context(), words);
    };
    add("journal.log", journal({"--unit=systole", "--unit=systole-roll", "--unit=corosync"}));
    // Unlike --dmesg, this includes the boot before a fencing.
    const auto kernel = journal({"--quiet", "_TRANSPORT=kernel"});
    add("kernel.log",
        kernel && !kernel->empty() ? kernel : output_of(shell_.context(), {"dmesg", "--ctime"}));
    std::set<std::string> logs(files.begin(), files.end());
    // These are of a roll's command, and of the programs of Process on a host without syslog.
    for (const std::string& name : cli::list_folder("/var/log"))
      if (name.starts_with("systole-") && name.ends_with(".log")) logs.insert("/var/log/" + name);
    for (const auto& file : logs) {
      std::string name = file;
      std::ranges::replace(name, '/', '_');
      add("logs/" + name, output_of(shell_.context(), {"tail", "-c", "16M", "--", file}));
    }
  }

  // Each makes its own report, and removes the secrets from it.
  void add_nodes(const ReportRequest& request, const Period& period, const std::string& directory) {
    Words options{"-f", epoch_text(period.from), "-t", epoch_text(period.to)};
    for (const std::string& file : request.logs) options.insert(options.end(), {"-l", file});
    for (const std::string& pattern : request.patterns) options.insert(options.end(), {"-p", pattern});
    const auto nodes = other_nodes(shell_, request);
    if (!nodes) return missing("the other nodes", nodes.error());
    for (const ReportNode& node : *nodes) {
      shell_.info(fmt::format("collecting from {}", node.name));
      shell_.context().console->flush();
      if (const auto done =
              fetch_report(shell_.context(), request, node, options, directory + "/nodes/" + node.name);
          !done)
        missing("the part of " + node.name, done.error());
    }
  }

  Result<void> write(const ScratchDirectory& scratch, const std::string& top) {
    for (const auto& [name, bytes] : compressed_)
      if (const auto file = scratch.write(fmt::format("{}/{}", top, name), bytes); !file)
        return fail(file.error());
    files_["description.txt"] = fmt::format(
        "Report of {}, made at {}.\nSecrets are replaced by {}. No program can know every way to write a "
        "password, so look through these files before you pass them on.\nOf a log file it has the last 16 "
        "MiB.\n{}",
        cli::host_name(), utc_text(shell_.context().now()), kObscured, missing_);
    for (auto& [name, text] : files_)
      if (const auto file =
              scratch.write(fmt::format("{}/{}", top, name), redactor_.redact_text(std::move(text)));
          !file)
        return fail(file.error());
    return {};
  }

 private:
  void add(const std::string& name, Result<std::string> text) {
    if (!text) return missing(name, text.error());
    files_[name] = std::move(*text);
  }

  void missing(std::string_view what, const Error& error) {
    const std::string message = fmt::format("The report lacks {}: {}", what, error.message);
    shell_.warn(message);
    missing_ += message + '\n';
  }

  Shell& shell_;
  Redactor redactor_;
  std::map<std::string, std::string> files_, compressed_;
  std::string missing_;
};

Result<void> deliver_report(const cli::Context& context, const ScratchDirectory& scratch,
                            const std::string& top, const std::string& target, bool directory) {
  if (!directory)
    return output_of(context, {"tar", "-czf", "-", "-C", scratch.path(), "--", top})
        .and_then([&](const std::string& archive) { return cli::write_file(target, archive); });
  std::error_code error;
  if (std::filesystem::create_directory(target, error))
    std::filesystem::permissions(target, std::filesystem::perms::owner_all, error);
  using enum std::filesystem::copy_options;
  if (!error)
    std::filesystem::copy(scratch.path() + '/' + top, target, recursive | overwrite_existing, error);
  if (error) return fail(Errc::kIo, "Could not write {}: {}", target, error.message());
  return {};
}

}  // namespace

bool run_report(Shell& shell, const Invocation& call) {
  const auto request = parse_report(call);
  return request ? make_report(shell, *request) : shell.error(request.error());
}

bool make_report(Shell& shell, const ReportRequest& request) {
  const auto period = period_of(request, shell.context().now());
  if (!period) return shell.error(period.error());
  auto redactor = redactor_for(request.patterns);
  if (!redactor) return shell.error(redactor.error());
  std::string name = request.destination;
  if (name.empty())
    name = as_id(fmt::format("report-{}-{}", cli::host_name(), utc_text(shell.context().now())));
  if (name.ends_with(".tar.gz")) name.resize(name.size() - 7);
  const std::string top = std::filesystem::path(name).filename().string(),
                    target = request.directory ? name : name + ".tar.gz";
  if (top.empty() || top == "." || top == "..")
    return shell.error(fmt::format("Invalid report name '{}'", name));
  if (cli::file_exists(target) && !request.overwrite)
    return shell.error(fmt::format("{} exists; -Z overwrites it", target));
  shell.info("collecting configuration, status, history and logs");
  shell.context().console->flush();
  ReportCollector report(shell, std::move(*redactor));
  report.add_cib();
  report.add_history();
  report.add_versions();
  report.add_command("status.txt", {"status", "full"});
  report.add_command("explain.txt", {"explain"});
  report.add_command("verify.txt", {"verify"});
  report.add_command("membership.txt", {"cluster", "status"});
  report.add_command("health.txt", {"cluster", "health"});
  report.add_command("fencing.txt", {"fencing", "history"});
  Words logs = report.add_conf();
  logs.insert(logs.end(), request.logs.begin(), request.logs.end());
  if (!shell.context().paths.log.empty()) logs.push_back(shell.context().paths.log);
  report.add_inputs(*period);
  report.add_logs(*period, logs);
  const ScratchDirectory scratch(shell.context());
  if (!request.single_node && !scratch.path().empty())
    report.add_nodes(request, *period, scratch.path() + '/' + top);
  const auto done = report.write(scratch, top).and_then([&] {
    return deliver_report(shell.context(), scratch, top, target, request.directory);
  });
  if (!done) return shell.error(done.error());
  shell.info(fmt::format("the report is in {}; read it before you pass it on", target));
  return true;
}

}  // namespace systole::crm
