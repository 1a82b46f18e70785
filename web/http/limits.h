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

inline constexpr std::size_t kWorkers = 4;
inline constexpr std::size_t kWaitingRequests = 64;
inline constexpr std::size_t kLoginWorkers = 4;
inline constexpr std::size_t kWaitingLogins = 16;

}  // namespace systole::web::limits
