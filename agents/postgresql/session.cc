#include "agents/postgresql/session.h"

#include <algorithm>

#include "base/text.h"

namespace systole::agents::postgresql {

std::vector<std::string> psql_command(const Layout& layout, const Postmaster& postmaster,
                                      const std::string& user, bool replicates) {
  // The agent's own statements must not depend on what users have set.
  constexpr const char* kOptions =
      "options='-c search_path=pg_catalog -c statement_timeout=0 -c idle_session_timeout=0 "
      "-c default_transaction_read_only=off -c log_statement=none -c log_min_duration_statement=-1 "
      "-c client_min_messages=error'";
  const std::string connection = fmt::format("dbname=postgres application_name=systole-agent {}",
                                             replicates ? "replication=database" : kOptions);
  std::vector<std::string> words = {layout.tool("psql"), "-XAtqw", "-F",           "\t", "-v",
                                    "ON_ERROR_STOP=1",   "-v",     "user=" + user, "-d", connection};
  std::ranges::copy(postmaster.address(layout.owner), std::back_inserter(words));
  return words;
}

Result<Session::Rows> Session::query(const Owner& owner, const std::vector<std::string>& command,
                                     const std::string& statements) {
  if (!psql_) {
    auto started = Child::start(owner, {command});
    if (!started) return fail(started.error());
    psql_ = std::move(*started);
  }
  psql_->send(statements + "\nSELECT 'end';\n");
  const Time deadline = clock_now() + kLimit;
  std::vector<std::string> lines;
  Rows rows;
  while (auto line = psql_->line(deadline)) {
    if (*line == "end") return rows;
    rows.push_back(split(*line, "\t"));
    lines.push_back(std::move(*line));
  }
  const bool refused = psql_->has_closed();
  close();
  if (refused) return fail(Errc::kIo, "{}", last_words(lines));
  return fail(Errc::kTimeout, "no answer within {} s", kLimit.count());
}

void checkpoint_now(const Layout& layout, const Postmaster& postmaster, Duration limit) {
  std::vector<std::string> words = psql_command(layout, postmaster, "");
  words.insert(words.end(), {"-c", "CHECKPOINT"});
  if (const auto done = run_tool(layout.owner, words, limit); !done)
    say("The checkpoint before the shutdown failed: " + done.error().message);
}

}  // namespace systole::agents::postgresql
