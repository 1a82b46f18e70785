// The limits of a connection to a remote node, and how they follow from each other.
// docs/design/remote-nodes.md says what happens at each.
#pragma once

#include <cstddef>

#include "cib/document.h"
#include "ipc/framing.h"

namespace systole::controller::limits {

// Bytes of one message.
constexpr std::size_t kFromNode = std::size_t{4} << 20, kToNode = ipc::kMaxFrame;
constexpr std::size_t kEnvelope = 64;  // Bytes that a message adds to its content, at most.

// The local API.
constexpr std::size_t kRequest = kFromNode / 2, kAnswer = kToNode - kEnvelope;  // Bytes.
constexpr std::size_t kOpenRequests = 16;
constexpr unsigned kRequestsPerSecond = 1000;
constexpr unsigned kChangesPerSecond = 200;  // Those requests that are not answered at once.
// Bytes. An answer is cut into parts of this size, and other messages wait for two parts at most.
constexpr std::size_t kPart = std::size_t{32} << 10;
constexpr std::size_t kAnswersInParts = 2;  // No request is served while so many have yet to leave.

// Results and history.
constexpr std::size_t kUpdate = 16'000;  // Bytes of one entry.
constexpr std::size_t kUpdates = 256;    // Entries in one message.
// Bytes and entries. A resource has one entry on each node, and up to about four where it runs. The number
// bounds the time for which one node can occupy the member.
constexpr std::size_t kHistory = cib::kMaxDocument, kHistoryEntries = 25'000;

// The member reads no more from a node until the next second.
constexpr unsigned kMessagesPerSecond = 5000;
constexpr std::size_t kBytesPerSecond = 4 * kFromNode;

// Bytes that the other side has not read. Orders come in the ring's messages, and a few of them at a time.
constexpr std::size_t kUnread = 2 * kToNode;

static_assert(kRequest + kEnvelope <= kFromNode);
static_assert(kUpdates * (kUpdate + kEnvelope) <= kFromNode);
static_assert(kHistory / kHistoryEntries > 2048, "usual entries reach the limit of their number first");
static_assert(kRequestsPerSecond % kChangesPerSecond == 0);
static_assert(2 * kRequestsPerSecond < kMessagesPerSecond, "requests leave room for results and pongs");
static_assert(kHistory + kFromNode + kRequest + kOpenRequests * kPart < kUnread * 3 / 4,
              "a history, results and all open requests leave room for the node's other messages");

}  // namespace systole::controller::limits
