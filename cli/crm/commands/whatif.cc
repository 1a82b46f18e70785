#include "cli/crm/commands/whatif.h"

#include <mutex>
#include <thread>

#include "admin/changes/forecast.h"
#include "admin/findings/standby/examination.h"
#include "admin/state/votes.h"
#include "cli/crm/commands/explain.h"
#include "cli/crm/support/side_by_side.h"
#include "report/whatif_text.h"

namespace systole::crm {
namespace {

// What the running cluster knows besides the CIB, where there is one.
pengine::Present present_of(Shell& shell, const DocumentChoice& choice) {
  if (!choice.file.empty() || !shell.live()) return {};
  cli::refresh_examination(**shell.session());
  const auto info = (*shell.session())->info(true);
  return info ? cli::present_of(*info) : pengine::Present();
}

// "node2 dies" as one word each, or plain words with "and" between events.
Words events_of(const Words& words) {
  const bool quoted = std::any_of(words.begin(), words.end(),
                                  [](const std::string& w) { return w.find(' ') != std::string::npos; });
  if (quoted) return words;
  Words events;
  std::string event;
  for (const std::string& word : words) {
    if (word == "and") {
      if (!event.empty()) events.push_back(std::move(event));
      event.clear();
    } else {
      event += event.empty() ? word : " " + word;
    }
  }
  if (!event.empty()) events.push_back(std::move(event));
  return events;
}

bool run_survey(Shell& shell, const DocumentChoice& choice, const cib::Document& document, bool doubles) {
  pengine::SurveyOptions options;
  options.doubles = doubles;
  options.present = present_of(shell, choice);
  options.parallel = std::bind_front(run_side_by_side, std::thread::hardware_concurrency());
  std::mutex mutex;
  const bool talk = shell.context().console->terminal();
  std::size_t shown = 0;
  if (talk)
    options.progress = [&](std::size_t done, std::size_t total) {
      const std::lock_guard lock(mutex);
      const std::size_t percent = done * 100 / total;
      if (percent < shown + 2) return;
      shown = percent;
      shell.context().console->err(fmt::format("\r{} of {} simulations", done, total));
    };
  const pengine::Survey survey = pengine::survey(document, moment(shell, choice, document), options);
  if (shown > 0) shell.context().console->err("\r                                        \r");
  pugi::xml_document tree;
  report::survey_tree(survey, doubles, tree);
  show(shell, choice, report::survey_text(survey, doubles), tree.first_child());
  return true;
}

}  // namespace

bool run_whatif(Shell& shell, const Invocation& call) {
  Words words = call.args;
  const auto choice = take_document_options(words);
  if (!choice) return shell.error(choice.error());
  const bool singles = std::erase(words, "--all-single") > 0, doubles = std::erase(words, "--all-double") > 0;
  const bool all = std::erase(words, "--all") > 0;
  if (words.empty() != (singles || doubles)) return shell.usage(call);
  const auto document = chosen_document(shell, *choice);
  if (!document) return shell.error(document.error());
  if (choice->file.empty() && shell.cluster_info().value_or(cli::ClusterInfo()).partial_view)
    return shell.error(kCannotPredict);
  if (singles && !run_survey(shell, *choice, *document, false)) return false;
  if (doubles) return run_survey(shell, *choice, *document, true);
  if (singles) return true;
  const auto result = pengine::what_if(*document, moment(shell, *choice, *document), events_of(words),
                                       present_of(shell, *choice));
  if (!result) return shell.error(result.error());
  pugi::xml_document tree;
  report::what_if_tree(*result, tree);
  show(shell, *choice, report::what_if_text(*result, all), tree.first_child());
  return true;
}

}  // namespace systole::crm
