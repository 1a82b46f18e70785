#include "admin/changes/history.h"

#include <gmock/gmock.h>

#include "admin/testing/fake_cluster.h"
#include "cib/journal/notes.h"

namespace systole::crm {
namespace {

using testing::ElementsAre;

std::string epoch_text(std::uint64_t epoch) { return cib::to_string({0, epoch, 0}); }

// Each member has the changes from one epoch to another, and sends at most two in an answer.
class MembersWithJournals : public FakeClusterSession {
 public:
  using FakeClusterSession::FakeClusterSession;

  Result<ipc::Response> ask_daemon(const ipc::Request& request, Duration) override {
    ipc::Response response;
    const ipc::HistoryRequest& body = request.history();
    for (const auto& [node, changes] : members) {
      int room = body.node().empty() || body.node() == node ? 2 : 0;
      for (const auto& [epoch, previous] : changes) {
        const auto has_it = [&](const ipc::HistoryRequest::Versions& missed) {
          return cib::parse_version(missed.first())->epoch <= epoch &&
                 epoch <= cib::parse_version(missed.last())->epoch;
        };
        if (std::ranges::none_of(body.missed(), has_it) || room-- <= 0) continue;
        ipc::JournalVersion& change = *response.add_journal();
        change.set_version(epoch_text(epoch));
        change.set_previous(epoch_text(previous));
        change.set_node(node);
      }
    }
    ++requests;
    return response;
  }

  std::map<std::string, std::map<std::uint64_t, std::uint64_t, std::greater<>>> members;
  int requests = 0;
};

class JoinedHistory : public testing::Test {
 protected:
  void own(std::uint64_t epoch, const std::string& note = "", bool lost = false) {
    cluster.journal.push_back({{.version = epoch_text(epoch),
                                .author = "",
                                .note = note,
                                .patch = "",
                                .entry = std::ssize(cluster.journal) + 1,
                                .lost = lost},
                               "",
                               ""});
  }
  void away(std::uint64_t first, std::uint64_t last, bool lost = false) {
    own(last, cib::adopted_note("n2", cib::HistoryGap{{0, first, 0}, {0, last, 0}, "n2, n3"}), lost);
  }
  std::vector<std::string> read(unsigned most = 100) {
    history = read_history(session, most).value();
    std::vector<std::string> lines;
    lines.reserve(history.entries.size());
    for (const cli::JournalVersion& entry : history.entries)
      lines.push_back(entry.version + " " + entry.node + entry.note);
    return lines;
  }

  FakeCluster cluster;
  MembersWithJournals session{cluster, "root"};
  History history;
};

TEST_F(JoinedHistory, NobodyIsAskedWithoutAGap) {
  own(1);
  EXPECT_THAT(read(), ElementsAre("0.1.0 "));
  EXPECT_EQ(session.requests, 0);
}

TEST_F(JoinedHistory, SeveralMembersFillOneGapInSeveralAnswers) {
  own(1);
  away(2, 20);
  session.members = {{"n2", {{20, 6}, {4, 3}, {3, 2}, {2, 1}}}, {"n3", {{6, 5}, {5, 4}, {4, 3}}}};
  EXPECT_THAT(read(),
              ElementsAre("0.20.0 n2", "0.6.0 n3", "0.5.0 n3", "0.4.0 n2", "0.3.0 n2", "0.2.0 n2", "0.1.0 "));
  EXPECT_TRUE(history.missing.empty());
}

TEST_F(JoinedHistory, WhatNobodyHasIsNamedOnceInItsPlace) {
  away(1, 6);
  session.members = {{"n3", {{6, 5}, {3, 2}}}};
  EXPECT_THAT(read(), ElementsAre("0.6.0 n3",
                                  "0.6.0 taken over from n2; no member that answered has the changes of "
                                  "0.4.0 to 0.5.0, 0.1.0 to 0.2.0",
                                  "0.3.0 n3"));
  EXPECT_TRUE(history.absence_of("0.2.0"));
  EXPECT_FALSE(history.absence_of("0.3.0"));
}

TEST_F(JoinedHistory, OnlyTheNewestAreFetched) {
  away(1, 4);
  session.members = {{"n2", {{4, 3}, {3, 2}, {2, 1}, {1, 0}}}};
  EXPECT_THAT(read(2), ElementsAre("0.4.0 n2", "0.3.0 n2"));
  EXPECT_EQ(session.requests, 1);
}

TEST_F(JoinedHistory, AGapOnTheSideThatLostIsNotFilledWithTheWinnersChanges) {
  away(1, 1, true);
  away(1, 2);
  session.members = {{"n2", {{2, 1}, {1, 0}}}};
  EXPECT_THAT(read(), ElementsAre("0.2.0 n2", "0.1.0 n2", testing::StartsWith("0.1.0 taken over")));
}

}  // namespace
}  // namespace systole::crm
