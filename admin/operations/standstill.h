// Why what a request is about stays as it is. One rule serves all requests: each resource that the request
// names or changes, and for which the scheduler plans no step, gets the scheduler's reason.
#pragma once

#include "admin/operations/operations.h"

namespace systole::crm {

struct Concern {
  Words resources = {};
  Words nodes = {};                  // They stand for what runs there, unless there are resources.
  Words explained = {};              // Resources of which a warning tells already.
  bool asks_for_standstill = false;  // As the beginning of a maintenance does. Nothing hinders that.
};
// `operation` may be null.
Concern concern_of(const Operation* operation, const Change& change);

struct Standstill {
  std::string text;      // "web stays on n1, because n1 is in maintenance"
  bool hinders = false;  // Something that the request does not change keeps it from having an effect.
};
// `after` is the whole CIB with the change and its orders. Pure.
std::vector<Standstill> standstills(const Concern& concern, const cib::Document& before,
                                    const cib::Document& after, WallTime now);

// Adds a warning for each one that hinders. It needs a running cluster, and the right to read all of it.
void warn_of_standstills(Workspace& workspace, const Operation& operation, Change& change);

}  // namespace systole::crm
