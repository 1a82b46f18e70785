// Compares what a standby has for a resource with what the node has where it runs. Nothing counts that is
// missing or fails there too. Pure.
#pragma once

#include <map>
#include <string>

#include "ipc/examination.pb.h"
#include "ipc/systole.pb.h"

namespace systole::controller::standby {

using Reports = std::map<std::string, ipc::exam::Report>;  // Of one node, by resource.
using Drifts = std::vector<ipc::Memory::Drift>;

struct Comparison {
  Drifts drifts;
  std::map<std::string, unsigned> compared;  // By standby: the number of resources.
};
// The keys are the names of nodes.
Comparison compare(const std::map<std::string, const Reports*>& members);

}  // namespace systole::controller::standby
