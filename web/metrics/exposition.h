// Exposition: collects samples, and writes them in Prometheus's text format, version 0.0.4. Pure.
#pragma once

#include <initializer_list>
#include <list>
#include <string>
#include <string_view>
#include <unordered_set>

namespace systole::web {

class Metric {
 public:
  using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  // A second sample with the same labels is left out. Label values may be any bytes.
  void add(Labels labels, double value);
  void add_flag(Labels labels, bool value) { add(labels, value ? 1 : 0); }

 private:
  friend class Exposition;
  std::string name_, head_, samples_;
  std::unordered_set<std::string> series_;
};

class Exposition {
 public:
  // The metrics live as long as the exposition. One without samples is not written.
  Metric& gauge(std::string_view name, std::string_view help) { return declare(name, "gauge", help); }
  Metric& counter(std::string_view name, std::string_view help) { return declare(name, "counter", help); }
  Metric& untyped(std::string_view name, std::string_view help) { return declare(name, "untyped", help); }

  std::string text() const;

 private:
  Metric& declare(std::string_view name, std::string_view type, std::string_view help);
  std::list<Metric> metrics_;
};

}  // namespace systole::web
