// The kinds of messages that the parts beside a Node send to all members.
#pragma once

#include "controller/node.h"

namespace systole::controller {

// The first byte of what Node::share() carries. Unknown kinds are ignored.
enum class Shared : std::uint8_t {
  kQuestion = 1,
  kAnswer = 3,  // The kind 2 is no longer used.
  kHistoryDigest,
  kHistoryPage,
  kAvailability,
  kFenceTest,
  kHealthAlerts,
  kSecrets,
  kHostReport,
  kExamination
};

// `body` after the byte of its kind.
template <typename Kind>
std::string tagged(Kind kind, std::string_view body = {}) {
  return std::string(1, static_cast<char>(kind)).append(body);
}

inline Result<void> share(Node& node, Shared kind, std::string_view body) {
  return node.share(tagged(kind, body));
}

}  // namespace systole::controller
