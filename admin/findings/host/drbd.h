// Whether this host's DRBD devices and their peers have the same data. The CIB cannot tell: a disk that has
// lost its peer keeps a promotion score.
#pragma once

#include <string_view>

#include "admin/findings/finding.h"

namespace systole::cli {

// None if DRBD is not loaded.
Findings drbd_findings();
// `events`: the output of `drbdsetup events2 --now`. Pure.
Findings drbd_findings(std::string_view events);

}  // namespace systole::cli
