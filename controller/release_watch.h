// ReleaseWatch: logs the release of each member, and parts this daemon from those that are too old for it.
//
// The ring cannot tell release 0.1.0 from 0.2.0, so such a daemon is recognised only once it has joined. One
// of the two sides then shuts down in order: dropping a member from the ring would get it fenced.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/log.h"
#include "cib/document.h"
#include "membership/membership.h"

namespace systole::controller {

class ReleaseWatch {
 public:
  struct Effects {
    std::function<void()> leave;                           // Shuts this daemon down.
    std::function<void(const std::string& node)> dismiss;  // Asks another member to shut down.
  };
  ReleaseWatch(Logger log, Effects effects) : log_(std::move(log)), effects_(std::move(effects)) {}

  // Call when the CIB is synchronised in a view, and when a member has joined.
  void look(const cib::Document& document, const membership::View& view, bool quorate);

 private:
  Logger log_;
  Effects effects_;
  std::map<NodeId, Incarnation> logged_, dismissed_;
  bool established_ = false;  // This daemon has had quorum together with supported releases only.
  bool leaving_ = false;
};

}  // namespace systole::controller
