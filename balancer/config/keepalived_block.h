// Reads the keywords of one block of keepalived.conf. Wrong values throw Refusal.
#pragma once

#include <set>

#include "balancer/config/keepalived_tree.h"
#include "balancer/config/load.h"
#include "balancer/config/values.h"

namespace systole::balancer {

class Block {
 public:
  // inherited() looks in `outer` for what this block does not set.
  explicit Block(const Statement& statement, Block* outer = nullptr) : statement_(statement), outer_(outer) {}

  const Statement& statement() const { return statement_; }
  // `keywords` are synonyms, separated by spaces.
  std::vector<const Statement*> all(std::string_view keywords);
  const Statement* last(std::string_view keywords);
  const Statement* inherited(std::string_view keywords);
  // Warns of each keyword that nobody asked for. Returns those that resemble a known one.
  std::vector<Mistake> warn_of_rest(std::vector<std::string>& warnings) const;
  void warn_of_rest(Loaded& loaded) const;

 private:
  const Statement& statement_;
  Block* outer_;
  std::set<std::string> known_;
};

// One for each statement of the file that has more words than its keyword takes. The readers ignore those.
std::vector<std::string> surplus_warnings(const Statement& root);

const std::string& argument(const Statement& statement, std::size_t index = 1);

// As at() for its place, and a refusal remembers the statement.
template <typename Read>
decltype(auto) in_statement(const Statement& statement, Read&& read, std::string_view label = "",
                            bool everywhere = false) {
  try {
    return read();
  } catch (const Refusal& refusal) {
    if (refusal.has_place) throw;
    throw Refusal{
        fmt::format("{}: {}{}{}", statement.place, label, label.empty() ? "" : ": ", refusal.message), true,
        refusal.fatal, statement.serial, everywhere};
  }
}

// What `reader` makes of a statement, or `otherwise` if there is none. The reader goes by its words alone.
template <typename T, typename Read>
T read_statement(const Statement* statement, T otherwise, Read reader) {
  if (statement == nullptr) return otherwise;
  return in_statement(*statement, [&] { return T(reader(*statement)); }, statement->words[0], true);
}
template <typename T>
T number_in(const Statement* statement, T otherwise, std::int64_t least, std::int64_t most) {
  return read_statement(statement, otherwise,
                        [&](const Statement& found) { return read_number<T>(argument(found), least, most); });
}
std::string text_in(const Statement* statement, const std::string& otherwise = "");
bool flag_in(const Statement* statement, bool otherwise = false);  // A keyword alone means yes.
Milliseconds timer_in(const Statement* statement, Milliseconds otherwise);

// What checks take from outside their virtual_server.
struct CheckContext {
  HttpCheck tls;                           // From the SSL block.
  std::map<std::string, FileCheck> files;  // By the name of their track_file.
  Command script_user;                     // Without words.
};

inline constexpr std::string_view kCheckerKeywords =
    "TCP_CHECK HTTP_GET SSL_GET SMTP_CHECK DNS_CHECK MISC_CHECK PING_CHECK UDP_CHECK FILE_CHECK BFD_CHECK";

// Usually one. Port 0 in the result stands for the real server's.
std::vector<Check> read_checker(Block& checker, const Address& server, const CheckContext& context,
                                Loaded& loaded);
void read_file_weight(const Statement* weight, FileCheck& file);

}  // namespace systole::balancer
