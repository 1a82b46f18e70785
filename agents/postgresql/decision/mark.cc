#include "agents/postgresql/decision/mark.h"

#include "cib/reading/named_words.h"

namespace systole::agents::postgresql {

// It is static, because named_words.h would not find it in an unnamed namespace.
static void each_field(cib::named_words::Is<Mark> auto& v, const auto& visit) {
  visit("system", v.system);
  visit("era", v.version.era);
  visit("record-term", v.version.term);
  visit("serial", v.version.serial);
  visit("term", v.term);
  visit("timeline", v.position.timeline);
  visit("lsn", v.position.lsn);
  visit("confirmed", v.confirmed);
  visit("archived-timeline", v.archived.timeline);
  visit("archived-lsn", v.archived.lsn);
  visit("used-timeline", v.used_timeline);
  visit("disputes", v.disputes);
  visit("author", v.author);
  visit("resource", v.resource);
}

Mark Mark::begun_anew(const std::string& of_system) const {
  return {
      .system = of_system, .used_timeline = of_system == system ? used_timeline : 0, .resource = resource};
}

std::string Mark::text() const { return cib::named_words::words_of(*this); }
std::optional<Mark> Mark::from(std::string_view text) { return cib::named_words::from_words<Mark>(text); }

}  // namespace systole::agents::postgresql
