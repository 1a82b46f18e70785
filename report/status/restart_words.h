// What all views say of the restarts and rollouts that are under way. Pure.
#pragma once

#include <string>
#include <vector>

#include "cib/reading/restarts.h"

namespace systole::cli {

struct RestartProgress {
  std::string resource;
  std::string text;         // "the rollout of shop has renewed 1 of 3 instances: it waits for n2"
  std::string remedy = {};  // Only if it has halted.

  bool has_halted() const { return !remedy.empty(); }
};

RestartProgress progress_of(const cib::restarts::Rollout& rollout);
std::vector<RestartProgress> restart_progress(const cib::Document& document);

}  // namespace systole::cli
