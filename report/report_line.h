// ReportLine: one thing that crm_simulate tells, in both of its forms.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace systole::report {

struct ReportLine {
  using Pairs = std::vector<std::pair<std::string, std::string>>;
  std::string text;     // Without bullet.
  std::string element;  // In Pacemaker's XML output; empty: the attributes are those of the list it is in.
  Pairs attributes;
  Pairs details;  // Elements in it: name and text.
};

}  // namespace systole::report
