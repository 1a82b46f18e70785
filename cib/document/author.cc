#include "cib/document/author.h"

#include <algorithm>

namespace systole::cib {
namespace {

constexpr std::string_view kLoginAs = " as ", kSudoRemark = " sudo=";

}  // namespace

std::string with_login(const std::string& user, const std::string& login) {
  return login.empty() || login == user ? user : std::string(login).append(kLoginAs).append(user);
}

std::string with_sudo_remark(const std::string& remark, std::string_view user) {
  if (user.empty() || user.contains(' ')) return remark;
  return std::string(kSudoRemark.substr(1)).append(user).append(remark.empty() ? "" : " ").append(remark);
}

std::string take_sudo_remark(std::string& client) {
  const std::size_t at = client.find(kSudoRemark);
  if (at == std::string::npos) return {};
  const std::size_t begin = at + kSudoRemark.size(), end = std::min(client.find(' ', begin), client.size());
  std::string user = client.substr(begin, end - begin);
  client.erase(at, end - at);
  return user;
}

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
  const std::size_t as = text.rfind(kLoginAs);
  author.user = as == text.npos ? text : text.substr(as + kLoginAs.size());
  if (as != text.npos) author.login = text.substr(0, as);
  return author;
}

std::string Author::text() const {
  std::string text = user.empty() ? "?" : with_login(user, login);
  if (!node.empty()) text += "@" + node;
  if (!client.empty()) text += " via " + client;
  if (!undoes.empty()) text += " " + undo_remark(undoes);
  return agent.empty() ? text : with_agent_remark(std::move(text), agent);
}

}  // namespace systole::cib
