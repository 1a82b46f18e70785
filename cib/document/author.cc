#include "cib/document/author.h"

namespace systole::cib {

std::string undo_remark(std::string_view version) { return std::string("undo ").append(version); }

Author Author::parse(std::string_view text) {
  constexpr std::string_view kVia = " via ", kUndo = " undo ";
  const auto cut_at = [&text](std::size_t at, std::size_t skip) {
    std::string tail(at == text.npos ? "" : text.substr(at + skip));
    text = text.substr(0, at);
    return tail;
  };
  Author author;
  author.undoes = cut_at(text.rfind(kUndo), kUndo.size());
  author.client = cut_at(text.find(kVia), kVia.size());
  author.node = cut_at(text.rfind('@'), 1);
  author.user = text;
  return author;
}

std::string Author::text() const {
  std::string text = user.empty() ? "?" : user;
  if (!node.empty()) text += "@" + node;
  if (!client.empty()) text += " via " + client;
  if (!undoes.empty()) text += " " + undo_remark(undoes);
  return text;
}

}  // namespace systole::cib
