// IndexedDocument: a document that is changed again and again. It keeps the index of its long lists from one
// operation to the next, so that applying a result does not search the histories of all resources.
#pragma once

#include <string_view>
#include <utility>

#include "cib/document/siblings.h"
#include "cib/ops/ops.h"

namespace systole::cib {

class IndexedDocument {
 public:
  explicit IndexedDocument(Document document) : document_(std::move(document)) {}

  // Only for reading: the index would not follow a change through root().
  const Document& operator*() const { return document_; }
  const Document* operator->() const { return &document_; }

  // These give the same results as the functions of ops.h.
  Result<Applied> apply(const Op& op);
  Result<void> replay(std::string_view patch);
  bool is_in_effect(Op op);

 private:
  Document document_;
  Siblings siblings_;
};

}  // namespace systole::cib
