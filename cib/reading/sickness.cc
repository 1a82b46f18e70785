#include "cib/reading/sickness.h"

#include <array>

#include "cib/reading/named_words.h"

namespace systole::cib {

static auto names_of(Sickness::Disk /*disk*/) { return std::array{"works", "fails", "hangs"}; }

static void each_field(named_words::Is<Sickness> auto& sickness, const auto& visit) {
  visit("disk", sickness.disk);
  visit("error", sickness.error);
  visit("executor-silent", sickness.executor_silent);
}

std::string Sickness::cause() const {
  std::vector<std::string> causes;
  if (disk == Disk::kFails) causes.push_back(fmt::format("its disk refuses writes ({})", error));
  if (disk == Disk::kHangs) causes.emplace_back("its disk does not answer");
  if (executor_silent) causes.emplace_back("its executor, systole-execd, does not answer");
  return fmt::to_string(fmt::join(causes, ", and "));
}

std::string Sickness::text() const { return *this ? named_words::words_of(*this) : std::string(); }

Sickness Sickness::from(std::string_view text) {
  return text.empty() ? Sickness() : named_words::from_words<Sickness>(text).value_or(Sickness());
}

}  // namespace systole::cib
