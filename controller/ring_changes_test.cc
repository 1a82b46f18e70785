// What this host has ready for one change of the ring, while others are asked for and refused.
#include "controller/ring_changes.h"

#include <gtest/gtest.h>

#include "membership/crypto/seal.h"

namespace systole::controller {
namespace {

using membership::RingChange;

struct Ring : membership::Membership {
  void start(Handler) override {}
  Result<void> multicast(Bytes, membership::Delivery) override { return {}; }
  void leave() override {}
  membership::RingStatus status() const override { return {}; }
  Result<void> set_expected_votes(unsigned) override { return {}; }
  Result<void> set_device_vote(const RingId&, const membership::QuorumDeviceVote&) override { return {}; }
  Result<void> propose(RingChange::Kind, Bytes) override { return {}; }
};

struct KeyRing : Ring {
  Result<void> propose(RingChange::Kind kind, Bytes payload) override {
    proposed.emplace_back(kind, std::move(payload));
    return {};
  }
  membership::RingStatus status() const override {
    membership::RingStatus status;
    status.key.fingerprint = used;
    status.key.next = next;
    return status;
  }
  std::vector<std::pair<RingChange::Kind, Bytes>> proposed;
  std::uint32_t used = membership::key_fingerprint(Bytes(128, 1)), next = 0;
};

struct NoRandom : Random {
  std::uint64_t next() override { return 0; }
  void fill(std::span<std::uint8_t>) override {}
};

TEST(RingChanges, ARefusedOneTakesNothingFromTheOneUnderWay) {
  Ring ring;
  NoRandom random;
  const Bytes digest{1, 2, 3};
  RingHost host;
  host.load = [&](const auto& done) {
    RingHost::Loaded loaded{{}, digest};
    loaded.config.totem.token = Milliseconds(7000);
    done(loaded);
  };
  std::vector<Milliseconds> made, configured;
  host.configured = [&](const membership::ClusterConfig& config) {
    configured.push_back(config.totem.token);
  };
  RingChanges changes(ring, random, Logger(), NodeId{1}, host,
                      [&](const membership::ClusterConfig& config) { made.push_back(config.totem.token); });
  std::string answer = "none";
  changes.reload([&](const auto& done) { answer = done ? "Done" : done.error().message; });
  const RingChange theirs{RingChange::Kind::kConfiguration, 20, NodeId{2}, digest};
  const RingChange ours{RingChange::Kind::kConfiguration, 10, NodeId{1}, digest};
  changes.prepare(theirs);
  changes.changed(ours, fail(Errc::kUnavailable, "another is under way"));
  EXPECT_TRUE(answer.starts_with("another is under way. Unless a reload succeeds, put the former")) << answer;
  changes.changed(theirs, {});
  EXPECT_EQ(made, std::vector{Milliseconds(7000)});
  EXPECT_EQ(configured, made);
  changes.changed(theirs, {});  // Nothing is made twice.
  EXPECT_EQ(made.size(), 1U);
}

TEST(RingChanges, WhoAsksHearsOfTheWarnings) {
  Ring ring;
  NoRandom random;
  RingHost host;
  host.load = [](const auto& done) {
    RingHost::Loaded loaded;
    loaded.config.warnings = {"line 3: tokn"};
    done(loaded);
  };
  RingChanges changes(ring, random, Logger(), NodeId{1}, host, [](const auto&) {});
  std::vector<std::string> warnings;
  changes.reload([&](const auto& done) { warnings = done.value(); });
  changes.changed({RingChange::Kind::kConfiguration, 10, NodeId{1}, {}}, {});
  EXPECT_EQ(warnings, std::vector<std::string>{"line 3: tokn"});
}

// Who writes a new authkey on all nodes and reloads means it.
TEST(RingChanges, AReloadTakesTheNewKeyOfTheKeyFile) {
  KeyRing ring;
  NoRandom random;
  Bytes key(128, 1);
  RingHost host;
  host.load = [](const auto& done) { done(RingHost::Loaded{}); };
  host.read_key = [&](const auto& done) { done(key); };
  host.store_key = [](const Bytes&, bool, const auto& done) { done({}); };
  RingChanges changes(ring, random, Logger(), NodeId{1}, host, [](const auto&) {});
  int answers = 0;
  const auto reload = [&] {
    changes.reload([&](const auto& done) { answers += done ? 1 : 0; });
    changes.changed({RingChange::Kind::kConfiguration, 10, NodeId{1}, {}}, {});
  };
  reload();
  EXPECT_EQ(answers, 1);
  EXPECT_EQ(ring.proposed.size(), 1U) << "the key is the ring's";
  key = Bytes(128, 2);
  reload();
  EXPECT_EQ(answers, 1) << "the key comes next";
  ASSERT_EQ(ring.proposed.size(), 3U);
  EXPECT_EQ(ring.proposed.back(), std::pair(RingChange::Kind::kKey, key));
  changes.changed({RingChange::Kind::kKey, 11, NodeId{1}, key}, fail(Errc::kUnavailable, "n3 has left"));
  EXPECT_EQ(answers, 1);
  ring.next = membership::key_fingerprint(key);
  reload();
  EXPECT_EQ(ring.proposed.size(), 5U) << "the others may not have it";
  changes.changed({RingChange::Kind::kKey, 12, NodeId{1}, key}, {});
  EXPECT_EQ(answers, 2);
}

// Its disk was full when the cluster's key was replaced.
TEST(RingChanges, AReloadDoesNotBringBackAKeyThatWasReplaced) {
  KeyRing ring;
  NoRandom random;
  const Bytes old(128, 1), key(128, 2);
  RingHost host;
  host.load = [](const auto& done) { done(RingHost::Loaded{}); };
  host.read_key = [&](const auto& done) { done(old); };
  host.store_key = [](const Bytes&, bool prepare, const auto& done) {
    done(prepare ? Result<void>{} : fail(Errc::kIo, "no space left"));
  };
  RingChanges changes(ring, random, Logger(), NodeId{1}, host, [](const auto&) {});
  const RingChange theirs{RingChange::Kind::kKey, 11, NodeId{2}, key};
  changes.prepare(theirs);
  ring.used = membership::key_fingerprint(key);
  changes.changed(theirs, {});
  std::vector<std::string> warnings;
  changes.reload([&](const auto& done) { warnings = done.value(); });
  changes.changed({RingChange::Kind::kConfiguration, 12, NodeId{1}, {}}, {});
  EXPECT_EQ(ring.proposed.size(), 1U);
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_NE(warnings[0].find("copy authkey"), std::string::npos);
}

// Two programs that write at the same time end in any order. After a main loop that hung both are due at
// once.
TEST(RingChanges, AnOlderKeyIsNeverStoredAfterANewerOne) {
  Ring ring;
  NoRandom random;
  std::vector<Bytes> storing;
  std::vector<std::function<void(Result<void>)>> ends;
  RingHost host;
  host.load = [](const auto&) {};
  host.store_key = [&](const Bytes& key, bool, const auto& done) {
    storing.push_back(key);
    ends.push_back(done);
  };
  RingChanges changes(ring, random, Logger(), NodeId{1}, host, [](const auto&) {});
  const Bytes older(128, 1), newer(128, 2);
  changes.changed({RingChange::Kind::kKey, 10, NodeId{2}, older}, {});
  changes.prepare({RingChange::Kind::kKey, 11, NodeId{2}, newer});
  changes.changed({RingChange::Kind::kKey, 11, NodeId{2}, newer}, {});
  EXPECT_EQ(storing, std::vector<Bytes>{older});
  ends[0]({});
  EXPECT_EQ(storing, (std::vector{older, newer}));
  ends[1](fail(Errc::kIo, "the disk is full"));
  EXPECT_EQ(storing, (std::vector{older, newer, newer}));
}

TEST(RingChanges, WhatTheNextStartWouldFindIsHeldAgainstTheRing) {
  struct : Ring {
    membership::RingStatus status() const override {
      membership::RingStatus status;
      status.key.fingerprint = 7;
      return status;
    }
  } ring;
  NoRandom random;
  Result<RingHost::Loaded> file = RingHost::Loaded{{}, {1}};
  Result<std::uint32_t> key = 7U;
  RingHost host;
  host.digest = {1};
  host.load = [&](const auto& done) { done(file); };
  host.check_key = [&](const std::string&, const auto& done) { done(key); };
  RingChanges changes(ring, random, Logger(), NodeId{1}, host, [](const auto&) {});
  const auto found = [&] {
    FilesOnDisk files;
    changes.check_files([&](const FilesOnDisk& each) { files = each; });
    return fmt::format("{}{}{}{}", files.conf_problem, files.conf_differs ? "another file" : "",
                       files.key_problem, files.key_differs ? ", another key" : "");
  };
  EXPECT_EQ(found(), "");
  file->digest = {2};
  key = 8U;
  EXPECT_EQ(found(), "another file, another key");
  const RingChange change{RingChange::Kind::kConfiguration, 10, NodeId{2}, {2}};
  changes.prepare(change);
  changes.changed(change, {});
  EXPECT_EQ(found(), ", another key") << "the ring has taken the file";
  file = fail(Errc::kInvalidConfig, "line 4; ");
  key = fail(Errc::kNotFound, "no key");
  EXPECT_EQ(found(), "line 4; no key");
}

// A name server may answer after the change has ended.
TEST(RingChanges, AFileThatWasReadTooLateIsNotTheNextChanges) {
  struct : Ring {
    void prepared(std::uint64_t id, Result<void>, std::shared_ptr<const membership::ClusterConfig>) override {
      ready.push_back(id);
    }
    std::vector<std::uint64_t> ready;
  } ring;
  NoRandom random;
  std::vector<std::function<void(Result<RingHost::Loaded>)>> reading;
  RingHost host;
  host.load = [&](const auto& done) { reading.push_back(done); };
  RingChanges changes(ring, random, Logger(), NodeId{1}, host, [](const auto&) {});
  for (const std::uint64_t id : {10U, 20U})
    changes.prepare({RingChange::Kind::kConfiguration, id, NodeId{2}, {}});
  for (const auto& done : reading) done(RingHost::Loaded{});
  EXPECT_EQ(ring.ready, std::vector<std::uint64_t>{20});
}

}  // namespace
}  // namespace systole::controller
