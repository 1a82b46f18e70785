#include "cib/document/saved.h"

namespace systole::cib {

Result<Document> parse_saved(std::string xml) {
  return Document::parse_in_place(std::move(xml), kMaxSavedDocument);
}

}  // namespace systole::cib
