#include "base/os/process/user.h"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>

#include <fstream>

#include "base/os/process/child.h"

namespace systole {
namespace {

TEST(UserLookup, FindsRootByNameAndNumberAndNoUnknownName) {
  EXPECT_EQ(find_user("root").value().uid, 0U);
  EXPECT_EQ(find_user(uid_t{0}).value().name, "root");
  EXPECT_EQ(find_group("root"), 0U);
  EXPECT_FALSE(find_user("no such user"));
  EXPECT_FALSE(find_group("no such group"));
}

class UserChange : public testing::Test {
 protected:
  using Groups = std::vector<gid_t>;

  void SetUp() override {
    if (!holds_in_copy([] { return ::unshare(CLONE_NEWNS) == 0 && become_user({1, 1, Groups()}); }))
      GTEST_SKIP() << "it needs root";
  }
  static bool holds_in_copy(const std::function<bool()>& claim) {
    int status = -1;
    ::waitpid(fork_copy({}, [&] { ::_exit(claim() ? 0 : 1); }).value(), &status, 0);
    return status == 0;
  }
  static Groups own_groups() {
    Groups groups(static_cast<std::size_t>(::getgroups(0, nullptr)));
    return ::getgroups(static_cast<int>(groups.size()), groups.data()) < 0 ? Groups{0} : groups;
  }
  // Only this process sees the text as /etc/group.
  static bool use_group_file(const std::string& text) {
    const std::string path = testing::TempDir() + "systole-group-" + std::to_string(::getpid());
    std::ofstream(path) << text;
    const bool mounted = ::unshare(CLONE_NEWNS) == 0 &&
                         ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                         ::mount(path.c_str(), "/etc/group", nullptr, MS_BIND, nullptr) == 0;
    return ::unlink(path.c_str()) == 0 && mounted;
  }
};

TEST_F(UserChange, SupplementaryGroupsAreReplacedDroppedOrKept) {
  const auto ends_with = [](const UserIds& ids, const Groups& expected) {
    return holds_in_copy(
        [&] { return become_user({0, 0, Groups{7, 8}}) && become_user(ids) && own_groups() == expected; });
  };
  EXPECT_TRUE(ends_with(UserIds::with_one_group(501, 502), {502}));
  EXPECT_TRUE(ends_with({501, 502, Groups{502, 503}}, {502, 503}));
  EXPECT_TRUE(ends_with({501, 502, Groups()}, {}));
  EXPECT_TRUE(ends_with({501, 502}, {7, 8}));
}

TEST_F(UserChange, HasNoWayBackAndNamesTheRefusedStep) {
  using enum StepError::Step;
  const auto is_refused = [](const UserIds& back, StepError::Step step) {
    return holds_in_copy([&] {
      if (!become_user({501, 502})) return false;
      const auto changed = become_user(back);
      return !changed && changed.error().step == step && changed.error().number == EPERM;
    });
  };
  EXPECT_TRUE(is_refused({501, 502, Groups{0}}, kGroups));
  EXPECT_TRUE(is_refused({501, 0}, kGroup));
  EXPECT_TRUE(is_refused({0, 502}, kUser));
}

TEST_F(UserChange, AMemberOfALargeGroupGetsItAndRootCanReturnAfterActing) {
  const std::string file =
      "small:x:601:ann\nlarge:x:602:" + std::string(100'000, 'b') + ",ann\nother:x:603:bob\n";
  const User ann{.name = "ann", .uid = 501, .gid = 502};
  EXPECT_TRUE(holds_in_copy([&] {
    return use_group_file(file) && find_group("large") == 602U &&
           member_groups(ann, 9) == Groups{9, 601, 602};
  }));
  EXPECT_TRUE(holds_in_copy([&] {
    return use_group_file(file) && act_as_user(ann) && ::geteuid() == 501 && ::getegid() == 502 &&
           own_groups() == Groups{502, 601, 602} && ::seteuid(0) == 0;
  }));
}

}  // namespace
}  // namespace systole
