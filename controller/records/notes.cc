#include "controller/records/notes.h"

#include <fmt/ranges.h>

#include "controller/records/node_states.h"

namespace systole::controller {
namespace {

cib::Op note_op(cib::Op::Kind kind, std::string xpath, std::string xml) {
  cib::Op op;
  op.kind = kind;
  op.section = "status";
  op.allow_create = xpath.empty();
  op.xpath = std::move(xpath);
  op.xml = std::move(xml);
  op.user = "hacluster";
  op.client = clients::kNotes;
  return op;
}

}  // namespace

cib::Op write_note(std::string xml) { return note_op(cib::Op::Kind::kReplace, {}, std::move(xml)); }

cib::Op amend_note(std::string xpath, std::string xml) {
  return note_op(cib::Op::Kind::kModify, std::move(xpath), std::move(xml));
}

cib::Op merge_notes(const std::vector<std::string>& elements) {
  return note_op(cib::Op::Kind::kModify, {}, fmt::format("<status>{}</status>", fmt::join(elements, "")));
}

cib::Op erase_notes(std::string xpath) { return note_op(cib::Op::Kind::kDeleteAll, std::move(xpath), {}); }

}  // namespace systole::controller
