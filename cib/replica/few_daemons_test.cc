// Over Corosync any part of the daemons can have quorum. Whatever they do, a change that a majority of the
// daemons has acknowledged stays.
#include <random>

#include "cib/testing/replica_test_bus.h"

namespace systole::cib {
namespace {

class QuorateParts {
 public:
  QuorateParts(std::uint64_t seed, unsigned nodes) : random_(seed), bus_(nodes) {
    bus_.shares = bus_.over_corosync = true;
    for (unsigned id = 1; id <= nodes; ++id) {
      all_.push_back(id);
      restart(id);
    }
    meet(all_, true);
    // The first DC writes the nodes at once, and so each journal has the cluster's identity.
    bus_.submit(1, make_primitive("first"));
    bus_.run();
    acknowledged_.emplace_back("first");
  }

  // A drawn part of the nodes meets, mostly with quorum, and may make changes.
  void meet_and_change() {
    std::vector<unsigned> part = all_;
    std::ranges::shuffle(part, random_);
    part.resize(1 + std::min(random_() % all_.size(), random_() % all_.size()));
    std::ranges::sort(part);
    for (const unsigned id : all_) {
      if (random_() % 4 == 0) restart(id);
      bus_.silence(id);
    }
    const bool majority = 2 * part.size() > all_.size();
    meet(part, majority || random_() % 4 != 0);
    for (std::uint64_t left = random_() % 3; left > 0; --left) {
      const std::string id = fmt::format("r{}", ++changes_);
      const TestBus::Answer& answer = bus_.submit(part.front(), make_primitive(id));
      bus_.run();
      ASSERT_TRUE(answer && *answer);
      if (majority) acknowledged_.push_back(id);
    }
    if (majority) expect_all_there(part.front());
  }
  // Returns the number of changes that had to stay.
  std::size_t heal() {
    meet(all_, true);
    expect_all_there(1);
    return acknowledged_.size();
  }

 private:
  void restart(unsigned id) {
    bus_.crash(id);
    bus_.start(id);
  }
  void meet(const std::vector<unsigned>& part, bool quorate) {
    bus_.view(part, quorate);
    bus_.run();
    for (const unsigned id : part) {
      EXPECT_TRUE(bus_.node(id).replica->synced()) << bus_.last_words(id);
      EXPECT_EQ(bus_.digest(id), bus_.digest(part.front()));
      EXPECT_FALSE(bus_.logged(id, "have diverged"));
    }
  }
  void expect_all_there(unsigned node) {
    for (const std::string& id : acknowledged_)
      EXPECT_NE(bus_.resources(node).find(id + " "), std::string::npos) << id << bus_.last_words(node);
  }

  std::mt19937_64 random_;
  TestBus bus_;
  std::vector<unsigned> all_;
  std::vector<std::string> acknowledged_;
  unsigned changes_ = 0;
};

TEST(QuorateParts, NothingThatAMajorityOfTheDaemonsAcknowledgedIsLost) {
  std::size_t kept = 0;
  for (std::uint64_t seed = 1; seed <= 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    QuorateParts parts(seed, seed % 2 == 0 ? 3 : 5);
    for (int step = 0; step < 16; ++step) parts.meet_and_change();
    kept += parts.heal();
  }
  EXPECT_GT(kept, 260U);
}

}  // namespace
}  // namespace systole::cib
