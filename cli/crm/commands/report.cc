#include "cli/crm/commands/report.h"

#include <algorithm>
#include <filesystem>

#include "admin/edit/fit.h"
#include "admin/edit/redactor.h"
#include "admin/edit/select.h"
#include "admin/language/cursor.h"
#include "base/pattern.h"
#include "base/text.h"
#include "cib/journal/notes.h"
#include "cli/crm/commands/move.h"
#include "cli/crm/support/conf_options.h"
#include "cli/crm/support/scratch.h"
#include "cli/crm/support/tools.h"

namespace systole::crm {
namespace {

struct ReportRequest {
  std::string from, to, destination;
  Words logs, patterns;
  bool overwrite = false, directory = false;
};

// crmsh's "2pm" and "2007/9/5 12:30" as journalctl takes them; all other forms are journalctl's own.
std::string journal_time(std::string time) {
  std::ranges::replace(time, '/', '-');
  const auto digits = time.find_first_not_of("0123456789");
  const std::string suffix = digits == std::string::npos ? "" : lower_case(time.substr(digits));
  if (digits == 0 || digits > 2 || (suffix != "am" && suffix != "pm")) return time;
  return fmt::format("{:02}:00", std::stoi(time) % 12 + (suffix == "pm" ? 12 : 0));
}

Result<ReportRequest> parse_report(const Words& args) {
  ReportRequest request;
  for (std::size_t i = 0; i < args.size(); ++i) {
    const std::string& word = args[i];
    const bool takes_value = word.size() == 2 && word[0] == '-' &&
                             std::string_view("ftlEp").find(word[1]) != std::string_view::npos;
    if (takes_value && i + 1 == args.size()) return fail(Errc::kInvalidArgument, "{} needs a value", word);
    if (word == "-f" || word == "-t")
      (word == "-f" ? request.from : request.to) = journal_time(args[++i]);
    else if (takes_value)
      (word == "-p" ? request.patterns : request.logs).push_back(args[++i]);
    else if (word == "-Z" || word == "-d")
      (word == "-Z" ? request.overwrite : request.directory) = true;
    else if (word == "-n" || word == "-u" || word == "-X")
      return fail(Errc::kUnsupported,
                  "report {} is not offered: a report has one node's logs; run it on each", word);
    else if (word == "-s" || word == "-S" || word == "-D" || word == "-v")
      continue;  // Secrets removed, this node alone, no editor, progress: as it always is.
    else if (word.starts_with('-') || !request.destination.empty())
      return fail(Errc::kInvalidArgument, "report {} is not offered: `crm help report` lists the options",
                  word);
    else
      request.destination = word;
  }
  return request;
}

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
    const auto versions =
        shell_.session().and_then([](cli::Session* session) { return session->history(kVersions); });
    if (!versions) return missing("history.txt", versions.error());
    // Deleted resources may have had other agents.
    for (const auto& version : *versions)
      if (const auto patch = cib::parse_xml(version.patch))
        redactor_.declare(shell_.private_parameters(patch->document_element()));
    std::string& text = files_["history.txt"];
    for (const auto& version : *versions) {
      text += fmt::format("# {} {} {} {}\n", version.version, utc_text(WallTime(Seconds(version.when))),
                          version.author, cib::note_for_display(version.note));
      const auto patch = cib::parse_xml(version.patch);
      if (!patch) continue;
      redactor_.redact_tree(patch->document_element());
      text += cib::to_xml(patch->document_element(), true);
    }
  }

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
    if (text)
      for (const auto& key : conf_values(*text, "totem.key"))
        text = text.and_then([&](std::string conf) -> Result<std::string> {
          for (auto at = conf.find(key); !key.empty() && at != std::string::npos;
               at = conf.find(key, at + kObscured.size()))
            conf.replace(at, key.size(), kObscured);
          return conf;
        });
    add("corosync.conf", text);
    return text && conf_values(*text, "logging.to_logfile") == Words{"yes"}
               ? conf_values(*text, "logging.logfile")
               : Words{};
  }

  void add_logs(const ReportRequest& request, const Words& files) {
    Words journal = {
        "journalctl",     "--no-pager",     "--output=short-iso-precise",
        "--unit=systole", "--lines=100000", "--since=" + (request.from.empty() ? "-12h" : request.from)};
    if (!request.to.empty()) journal.push_back("--until=" + request.to);
    add("journal.log", output_of(shell_.context(), journal));
    for (const auto& file : std::set<std::string>(files.begin(), files.end())) {
      std::string name = file;
      std::ranges::replace(name, '/', '_');
      add("logs/" + name, output_of(shell_.context(), {"tail", "-c", "16M", "--", file}));
    }
  }

  Result<void> write(const ScratchDirectory& scratch, const std::string& top) {
    files_["description.txt"] = fmt::format(
        "Report of {}, made at {}.\nSecrets are replaced by {}. Of a log file it has the last 16 MiB.\n{}",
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
  std::map<std::string, std::string> files_;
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
  auto request = parse_report(call.args);
  if (!request) return shell.error(request.error());
  auto redactor = redactor_for(request->patterns);
  if (!redactor) return shell.error(redactor.error());
  std::string name = request->destination;
  if (name.empty())
    name = as_id(fmt::format("report-{}-{}", cli::host_name(), utc_text(shell.context().now())));
  if (name.ends_with(".tar.gz")) name.resize(name.size() - 7);
  const std::string top = std::filesystem::path(name).filename().string(),
                    target = request->directory ? name : name + ".tar.gz";
  if (top.empty() || top == "." || top == "..")
    return shell.error(fmt::format("Invalid report name '{}'", name));
  if (cli::file_exists(target) && !request->overwrite)
    return shell.error(fmt::format("{} exists; -Z overwrites it", target));
  shell.info("collecting configuration, status, history and logs");
  shell.context().console->flush();
  ReportCollector report(shell, std::move(*redactor));
  report.add_cib();
  report.add_history();
  report.add_command("status.txt", {"status", "full"});
  report.add_command("explain.txt", {"explain"});
  report.add_command("verify.txt", {"verify"});
  report.add_command("membership.txt", {"cluster", "status"});
  report.add_command("health.txt", {"cluster", "health"});
  report.add_command("fencing.txt", {"fencing", "history"});
  for (auto& file : report.add_conf()) request->logs.push_back(std::move(file));
  if (!shell.context().paths.log.empty()) request->logs.push_back(shell.context().paths.log);
  report.add_logs(*request, request->logs);
  const ScratchDirectory scratch(shell.context());
  const auto done = report.write(scratch, top).and_then([&] {
    return deliver_report(shell.context(), scratch, top, target, request->directory);
  });
  if (!done) return shell.error(done.error());
  shell.info(fmt::format("the report is in {}; read it before you pass it on", target));
  return true;
}

}  // namespace systole::crm
