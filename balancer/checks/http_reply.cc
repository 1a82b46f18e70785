#include "balancer/checks/http_reply.h"

#include <algorithm>
#include <optional>

#include "base/text.h"

namespace systole::balancer::checks {
namespace {

using State = ReplyReader::State;

std::optional<std::uint64_t> length_in(std::string_view text, int base) {
  text = trimmed(text);
  return take_number<std::uint64_t>(text, base);
}

// The three digits after the first word; 0 if there are none.
int status_code(std::string_view line) {
  const std::string_view rest = trimmed(line.substr(std::min(line.find(' '), line.size())));
  const std::string_view code = rest.substr(0, rest.find_first_of(" \t\r"));
  return code.size() == 3 ? std::max(number_from<int>(code).value_or(0), 0) : 0;
}

// Follows RFC 9112 as long as the server does. It skips a header line that it does not understand, and a body
// ends where it breaks off.
class DecodingReader final : public ReplyReader {
 public:
  DecodingReader(ReplySink& sink, bool head, bool needs_status)
      : sink_(sink), head_(head), needs_status_(needs_status) {}

  State feed(std::string_view bytes) override {
    while (!bytes.empty()) {
      const State state = part_ == Part::kBody ? take_body(bytes) : take_line(bytes);
      if (state != State::kIncomplete) return state;
    }
    return State::kIncomplete;
  }

  State end() override {
    if (part_ == Part::kStatus && line_.empty())
      return sink_.status == 0 ? State::kIncomplete : State::kInvalid;
    if (part_ == Part::kStatus && on_status(line_) == State::kInvalid) return State::kInvalid;
    return State::kComplete;
  }

 private:
  enum class Part { kStatus, kHeader, kChunkSize, kBody };

  State take_line(std::string_view& bytes) {
    const std::size_t end = bytes.find('\n');
    const std::string_view piece = bytes.substr(0, end == std::string_view::npos ? end : end + 1);
    bytes.remove_prefix(piece.size());
    if ((line_bytes_ += piece.size()) > kMaxHeaderBytes) return State::kHeaderTooLong;
    line_ += piece;
    if (end == std::string_view::npos) return State::kIncomplete;
    const State state = part_ == Part::kStatus   ? on_status(line_)
                        : part_ == Part::kHeader ? on_header(trimmed(line_))
                                                 : on_chunk_size(trimmed(line_));
    line_.clear();
    return state;
  }

  State on_status(std::string_view line) {
    const bool is_http =
        line.starts_with("HTTP/") || (needs_status_ && equal_ignoring_case(line.substr(0, 5), "HTTP/"));
    sink_.status = is_http ? status_code(trimmed(line)) : 0;
    part_ = Part::kHeader;
    if (sink_.status != 0) return State::kIncomplete;
    if (needs_status_) return State::kInvalid;
    sink_.status = 200;  // HTTP/0.9: all is body.
    sink_.has_header = true;
    part_ = Part::kBody;
    add_body(line);
    return State::kIncomplete;
  }

  State on_header(std::string_view line) {
    if (line.empty()) return on_end_of_header();
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos) return State::kIncomplete;
    const std::string_view name = trimmed(line.substr(0, colon)), value = trimmed(line.substr(colon + 1));
    if (equal_ignoring_case(name, "Content-Length")) left_ = length_in(value, 10);
    if (equal_ignoring_case(name, "Transfer-Encoding")) chunked_ = lower_case(value).ends_with("chunked");
    if (equal_ignoring_case(name, "Location")) sink_.location = value;
    return State::kIncomplete;
  }

  State on_end_of_header() {
    if (sink_.status / 100 == 1) {
      part_ = Part::kStatus;
      left_.reset();
      chunked_ = false;
      return State::kIncomplete;
    }
    sink_.has_header = true;
    part_ = chunked_ ? Part::kChunkSize : Part::kBody;
    const bool is_empty = head_ || sink_.status == 204 || sink_.status == 304 || (!chunked_ && left_ == 0U);
    return is_empty ? State::kComplete : State::kIncomplete;
  }

  State on_chunk_size(std::string_view line) {
    if (line.empty()) return State::kIncomplete;  // The line end after a chunk.
    left_ = length_in(line, 16);
    part_ = Part::kBody;
    return left_.value_or(0) == 0 ? State::kComplete : State::kIncomplete;
  }

  State take_body(std::string_view& bytes) {
    const std::string_view piece = bytes.substr(0, left_.value_or(bytes.size()));
    add_body(piece);
    bytes.remove_prefix(piece.size());
    if (!left_ || (*left_ -= piece.size()) > 0) return State::kIncomplete;
    part_ = Part::kChunkSize;
    line_bytes_ = 0;
    return chunked_ ? State::kIncomplete : State::kComplete;
  }

  void add_body(std::string_view bytes) {
    sink_.add_text(bytes);
    sink_.add_digested(bytes);
  }

  ReplySink& sink_;
  const bool head_, needs_status_;
  Part part_ = Part::kStatus;
  std::string line_;
  std::size_t line_bytes_ = 0;         // Since the last byte of a body.
  std::optional<std::uint64_t> left_;  // Of the body or the chunk. Unset: it ends with the connection.
  bool chunked_ = false;
};

// As keepalived was seen to read: up to the end of the connection, and without decoding. Users' digests and
// offsets depend on that. The text includes the header, and the digest is of what follows it.
class RawReader final : public ReplyReader {
 public:
  explicit RawReader(ReplySink& sink) : sink_(sink) {}

  State feed(std::string_view bytes) override {
    sink_.add_text(bytes);
    if (sink_.has_header) return digest(bytes);
    constexpr std::string_view kEnd = "\r\n\r\n", kLength = "Content-Length:";
    const std::size_t searched = header_.size() - std::min(header_.size(), kEnd.size());
    const std::size_t end = (header_ += bytes).find(kEnd, searched);
    if (end == std::string::npos)
      return header_.size() > kMaxHeaderBytes ? State::kHeaderTooLong : State::kIncomplete;
    const std::string_view all = header_, header = all.substr(0, end),
                           line = header.substr(0, header.find('\r'));
    sink_.status = std::ranges::count(line, ' ') >= 2 ? status_code(line) : 0;
    if (sink_.status == 0) return State::kInvalid;
    sink_.has_header = true;
    if (const std::size_t length = header.find(kLength); length != std::string_view::npos)
      left_ = length_in(header.substr(length + kLength.size()), 10).value_or(left_);
    return digest(all.substr(end + kEnd.size()));
  }

  State end() override {
    return sink_.has_header ? State::kComplete : header_.empty() ? State::kIncomplete : State::kInvalid;
  }

 private:
  State digest(std::string_view bytes) {
    bytes = bytes.substr(0, left_);
    left_ -= bytes.size();
    sink_.add_digested(bytes);
    return State::kIncomplete;
  }

  ReplySink& sink_;
  std::string header_;
  std::uint64_t left_ = UINT64_MAX;
};

}  // namespace

std::unique_ptr<ReplyReader> ReplyReader::create(Dialect dialect, bool head, ReplySink& sink) {
  if (dialect == Dialect::kKeepalived) return std::make_unique<RawReader>(sink);
  return std::make_unique<DecodingReader>(sink, head, dialect != Dialect::kLdirectord);
}

}  // namespace systole::balancer::checks
