// verify(): mistakes in a document, as crm_verify tells them: what the scheduler ignores or finds wrong, and
// rules that can never be true. Pure.
#pragma once

#include <vector>

#include "base/time.h"
#include "cib/document.h"
#include "pengine/scheduler.h"

namespace systole::pengine {

// `withheld` gets what the plan verifier keeps from running, which is no mistake of the document.
std::vector<Problem> verify(const cib::Document& document, LocalTime now,
                            std::vector<Violation>* withheld = nullptr);

}  // namespace systole::pengine
