#include "admin/findings/config/options.h"

#include <fmt/format.h>

#include <algorithm>

#include "cib/document/check.h"

namespace systole::cli {

std::vector<Finding> option_findings(const cib::Document& document) {
  using Kind = cib::ConfigProblem::Kind;
  constexpr std::size_t kMostListed = 20;
  auto problems = cib::check_configuration(document);
  std::erase_if(problems, [](const auto& problem) { return problem.kind == Kind::kUnknown; });
  // The gravest first.
  std::stable_sort(problems.begin(), problems.end(),
                   [](const auto& a, const auto& b) { return a.kind < b.kind; });
  std::vector<Finding> findings;
  for (auto& problem : problems) {
    if (findings.size() == kMostListed) {
      findings.push_back({Finding::Grade::kNote, "config",
                          fmt::format("and {} more", problems.size() - kMostListed),
                          "crm_verify --live-check lists them all"});
      break;
    }
    const bool harmful = problem.kind != Kind::kNotImplemented && problem.kind != Kind::kMistyped;
    findings.push_back(
        {harmful ? Finding::Grade::kWrong : Finding::Grade::kNote, "config", std::move(problem.message),
         problem.kind == Kind::kNotImplemented ? "do not rely on it; remove it with crm configure edit"
                                               : "correct it with crm configure edit",
         Finding::Kind::kBadOption, problem.object});
  }
  return findings;
}

}  // namespace systole::cli
