// What one client can make the server hold or wait for. docs/reference/systole-web.md lists the same.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace systole::web::limits {

inline constexpr std::size_t kHeaderBytes = 16 << 10;  // With the request line.
inline constexpr std::size_t kLoginBytes = 4 << 10;    // The only body that is read without a session.
inline constexpr std::size_t kBodyBytes = 4 << 20;

inline constexpr Seconds kHeaderTime{10};  // From the connection's start, or from the previous response.
inline constexpr Seconds kBodyTime{30};
inline constexpr Seconds kWriteTime{30};  // For one response or event.

inline constexpr std::size_t kConnections = 512;
inline constexpr std::size_t kConnectionsPerAddress =
    128;  // Not for loopback, which tunnels and proxies share.
inline constexpr std::size_t kStreams = 200;
inline constexpr std::size_t kStreamsPerUser = 100;

inline constexpr std::size_t kWorkers = 8, kWorkersPerUser = 3;
// From the end of its header until it is answered.
inline constexpr std::size_t kRequests = 256, kRequestsPerUser = 68;
inline constexpr std::size_t kHeldBytes = 32 * kBodyBytes, kHeldBytesPerUser = 2 * kBodyBytes;
inline constexpr std::size_t kTasks = 32, kTasksPerUser = 8;

inline constexpr std::size_t kJsonDepth = 8, kJsonValues = 50'000;
inline constexpr std::size_t kListItems =
    200;  // Parameters, operations or resources in one member of a request.
// Of the statements of a text that differ from the present configuration.
inline constexpr std::size_t kEditedStatements = 5000, kEditedBytes = 512 << 10, kStatementWords = 1000;

inline constexpr std::size_t kLoginWorkers = 4, kLoginWorkersPerAddress = 2;
inline constexpr std::size_t kLogins = 80, kLoginsPerAddress = 20;  // Waiting, or being checked.

}  // namespace systole::web::limits
