#include "cib/document/author.h"

namespace systole::cib {

std::string undo_remark(std::string_view version) { return std::string("undo ").append(version); }

std::string with_agent_remark(std::string remark, std::string_view agent) {
  return remark.append(remark.empty() ? "agent=" : " agent=").append(agent);
}

std::string agent_text(std::string_view agent) {
  if (names_resource(agent)) return std::string("the agent of ").append(agent);
  if (agent == kAlertAgent) return "an alert agent";
  return agent == kDrbdHandler ? "a handler of DRBD" : "an agent";
}

Author Author::parse(std::string_view text) {
  constexpr std::string_view kVia = " via ", kUndo = " undo ", kAgent = " agent=";
  const auto cut_at = [&text](std::size_t at, std::size_t skip) {
    std::string tail(at == text.npos ? "" : text.substr(at + skip));
    text = text.substr(0, at);
    return tail;
  };
  Author author;
  author.agent = cut_at(text.rfind(kAgent), kAgent.size());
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
  return agent.empty() ? text : with_agent_remark(std::move(text), agent);
}

}  // namespace systole::cib
