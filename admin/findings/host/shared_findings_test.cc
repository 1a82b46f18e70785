#include "admin/findings/host/shared_findings.h"

#include <gmock/gmock.h>

#include "admin/findings/finding_text.h"
#include "ipc/systole.pb.h"

namespace systole::cli {
namespace {

class SharedFindings : public testing::Test {
 protected:
  SharedFindings() {
    for (const char* name : {"n1", "n2", "n3"}) info_.nodes.push_back({.name = name, .member = true});
    info_.nodes.push_back({.name = "absent"});
  }
  ipc::HostReport& report(const char* node, unsigned age_s) {
    ipc::HostReport& added = *reports_.add_host_reports();
    added.set_node(node);
    added.set_age_ms(std::uint64_t{age_s} * 1000);
    return added;
  }
  static void add_full_disk(ipc::HostReport& to) {
    ipc::HostFinding& finding = *to.add_findings();
    finding.set_area("disk");
    finding.set_kind("disk-full");
    finding.set_object("/var");
    finding.set_text("the disk of /var is full");
    finding.set_wrong(true);
  }
  Findings joined(Findings own) const {
    join_shared_findings(own, shared_findings(reports_, info_), "n1");
    return own;
  }

  ClusterInfo info_;
  ipc::Response reports_;
};

TEST_F(SharedFindings, AFindingKeepsItsNodeAndItsAge) {
  report("n1", 0);
  add_full_disk(report("n2", 12));
  report("n3", 30);
  const Findings all = joined(
      {{Finding::Grade::kGood, "disk", "there is room", ""}, {Finding::Grade::kGood, "fencing", "fine", ""}});
  EXPECT_EQ(health_text(all),
            "ok     disk     there is room\n"
            "WRONG  disk     on n2: the disk of /var is full\n"
            "                as found 12 s ago\n"
            "ok     fencing  fine\n");
  EXPECT_EQ(all[0].node, "n1");
  EXPECT_EQ(all[1].node, "n2");
  EXPECT_EQ(all[2].node, "");
}

TEST_F(SharedFindings, WhatWasJustFoundHereIsNotRepeatedAndEqualOnesAreFolded) {
  for (const char* node : {"n1", "n2", "n3"}) add_full_disk(report(node, 3));
  const Findings all = joined(
      {{Finding::Grade::kWrong, "disk", "the disk of /var is full", "", Finding::Kind::kDiskFull, "/var"}});
  EXPECT_EQ(all.size(), 3U);
  EXPECT_EQ(health_text(all),
            "WRONG  disk     the disk of /var is full\n"
            "                and likewise on n2, n3\n");
}

TEST_F(SharedFindings, AMemberThatSharesNothingIsANoteAndItsLastFindingsStay) {
  report("n1", 0);
  add_full_disk(report("n2", 500));
  EXPECT_THAT(health_text(joined({})),
              testing::AllOf(testing::HasSubstr("note   nodes    n2 has not checked its host for 500 s"),
                             testing::HasSubstr("note   nodes    n3 has shared no findings"),
                             testing::HasSubstr("WRONG  disk     on n2"),
                             testing::Not(testing::HasSubstr("absent"))));
}

}  // namespace
}  // namespace systole::cli
