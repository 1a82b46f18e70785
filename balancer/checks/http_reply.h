// Reads an HTTP reply as it arrives. Status pages are often shell scripts, so these readers take what they
// can understand of a reply that libcurl and Beast refuse. Pure.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "balancer/config/check.h"

namespace systole::balancer::checks {

// Gets the parts of a reply.
class ReplySink {
 public:
  virtual ~ReplySink() = default;
  virtual void add_text(std::string_view bytes) = 0;      // What a regular expression is searched in.
  virtual void add_digested(std::string_view bytes) = 0;  // What the digest is made of.

  int status = 0;  // 0: none has arrived.
  std::string location;
  bool has_header = false;  // All of it.
};

class ReplyReader {
 public:
  enum class State { kIncomplete, kComplete, kInvalid, kHeaderTooLong };
  static constexpr std::size_t kMaxHeaderBytes = 64 << 10;

  // With `head`, the request was HEAD. The sink outlives the reader.
  static std::unique_ptr<ReplyReader> create(Dialect dialect, bool head, ReplySink& sink);
  virtual ~ReplyReader() = default;

  // Neither is called again once the state is another than kIncomplete.
  virtual State feed(std::string_view bytes) = 0;
  virtual State
  end() = 0;  // The server has closed or reset the connection. kIncomplete: it has sent nothing.
};

}  // namespace systole::balancer::checks
