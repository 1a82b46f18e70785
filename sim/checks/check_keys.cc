// L11: each node's disk has the key by which its next start joins the others.
#include "membership/crypto/seal.h"
#include "sim/checks/checkers.h"

namespace systole::sim {
namespace {

class Keys : public Checker {
 public:
  using Checker::Checker;
  void at_rest() override {
    for (const auto& m : bench_.cluster.machines()) {
      const std::uint32_t used = m->ring->status().key.fingerprint;
      const RingFiles::Keys stored = m->ring_files->keys();
      const bool found =
          membership::key_fingerprint(stored.key) == used || membership::key_fingerprint(stored.next) == used;
      if (!found && !m->ring_files->lacks_key())
        bench_.violated("L11 stored key", m->name + " would not join again after a restart, and did not say");
    }
  }
};

}  // namespace

std::unique_ptr<Checker> check_keys(Bench& bench) { return std::make_unique<Keys>(bench); }

}  // namespace systole::sim
