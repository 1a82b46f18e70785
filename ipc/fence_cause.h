// The cause of a fencing, to and from its message in the local API.
#pragma once

#include "base/fence_cause.h"
#include "ipc/systole.pb.h"

namespace systole::ipc {

inline FenceCause to_message(const systole::FenceCause& cause) {
  FenceCause message;
  message.set_kind(std::string(fence_cause_name(cause.kind)));
  message.set_resource(cause.resource);
  message.set_operation(cause.operation);
  return message;
}

inline systole::FenceCause from_message(const FenceCause& message) {
  return {fence_cause_kind(message.kind()), message.resource(), message.operation()};
}

}  // namespace systole::ipc
