#include "web/metrics/exposition.h"

#include <fmt/format.h>

#include <cmath>

#include "report/format/output.h"

namespace systole::web {
namespace {

void append_label_value(std::string& out, std::string_view value) {
  for (const char c : cli::xml_safe(value)) {  // Valid UTF-8 without control characters.
    if (c == '\\' || c == '"' || c == '\n') out += '\\';
    out += c == '\n' ? 'n' : c;
  }
}

}  // namespace

void Metric::add(Labels labels, double value) {
  std::string series;
  for (const auto& [label, text] : labels) {
    series.append(series.empty() ? "{" : ",").append(label).append("=\"");
    append_label_value(series, text);
    series += '"';
  }
  if (!series.empty()) series += '}';
  if (!series_.insert(series).second) return;
  const std::string number = !std::isinf(value) ? fmt::to_string(value) : value > 0 ? "+Inf" : "-Inf";
  samples_.append(name_).append(series).append(" ").append(number).append("\n");
}

Metric& Exposition::declare(std::string_view name, std::string_view type, std::string_view help) {
  Metric& metric = metrics_.emplace_back();
  metric.name_ = name;
  metric.head_ = fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help, type);
  return metric;
}

std::string Exposition::text() const {
  std::string text;
  for (const Metric& metric : metrics_)
    if (!metric.samples_.empty()) text.append(metric.head_).append(metric.samples_);
  return text;
}

}  // namespace systole::web
