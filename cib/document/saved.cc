#include "cib/document/saved.h"

#include "cib/document/bzip2.h"

namespace systole::cib {

Result<Document> parse_saved(std::string xml) {
  if (is_bzip2(xml)) {
    auto expanded = bunzip2(xml, kMaxSavedDocument);
    if (!expanded) return fail(std::move(expanded.error()));
    xml = std::move(*expanded);
  }
  return Document::parse_in_place(std::move(xml), kMaxSavedDocument);
}

}  // namespace systole::cib
