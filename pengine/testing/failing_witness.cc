// Linked into every test program: a violation in any plan fails the test that has made the plan.
#include <gtest/gtest.h>

#include "pengine/verify/witness.h"

namespace systole::pengine::engine::verifier {
namespace {

void fail_test(const Violation& violation) { ADD_FAILURE() << "The plan verifier: " << violation.text; }

[[maybe_unused]] const Witness kInstalled = witness = fail_test;

}  // namespace
}  // namespace systole::pengine::engine::verifier
