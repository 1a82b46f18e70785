// Writer and Reader: little-endian integers in and out of bytes. A Reader never reads beyond its view: after
// the first short read everything is zero and ok() is false, so that a decoder checks once, at its end.
// A text is its length (32 bits) and its bytes.
#pragma once

#include <array>
#include <string>

#include "base/bytes.h"
#include "base/ids.h"

namespace systole {

class Writer {
 public:
  Writer() : out_(own_) {}  // take() returns what was written.
  explicit Writer(Bytes& out) : out_(out) {}
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  Writer& u8(std::uint8_t v) {
    out_.push_back(v);
    return *this;
  }
  Writer& u16(std::uint16_t v) { return number(v); }
  Writer& u32(std::uint32_t v) { return number(v); }
  Writer& u64(std::uint64_t v) { return number(v); }
  Writer& i64(std::int64_t v) { return number(v); }
  Writer& node(NodeId id) { return u32(raw(id)); }
  Writer& life(const NodeLife& l) { return node(l.node).u64(raw(l.incarnation)); }
  Writer& ring(const RingId& r) { return u64(r.sequence).node(r.representative); }
  Writer& text(std::string_view v) { return u32(static_cast<std::uint32_t>(v.size())).bytes(as_bytes(v)); }
  Writer& bytes(ByteView b) {
    out_.insert(out_.end(), b.begin(), b.end());
    return *this;
  }
  template <class Integer>
  Writer& number(Integer v) {
    std::array<std::uint8_t, sizeof v> little{};
    for (std::size_t i = 0; i < sizeof v; ++i)
      little[i] = static_cast<std::uint8_t>(static_cast<std::uint64_t>(v) >> (8 * i));
    return bytes(little);
  }
  Bytes take() { return std::move(out_); }

 private:
  Bytes own_;
  Bytes& out_;
};

class Reader {
 public:
  explicit Reader(ByteView in) : in_(in) {}
  std::uint8_t u8() { return number<std::uint8_t>(); }
  std::uint16_t u16() { return number<std::uint16_t>(); }
  std::uint32_t u32() { return number<std::uint32_t>(); }
  std::uint64_t u64() { return number<std::uint64_t>(); }
  std::int64_t i64() { return number<std::int64_t>(); }
  NodeId node() { return NodeId{u32()}; }
  NodeLife life() {
    const NodeId id = node();
    return {id, Incarnation{u64()}};
  }
  RingId ring() {
    const std::uint64_t sequence = u64();
    return {sequence, node()};
  }
  bool boolean() {
    const std::uint8_t v = u8();
    if (v > 1) ok_ = false;
    return v == 1;
  }
  // A count of entries that take at least `entry_size` bytes each.
  std::size_t count(std::size_t max, std::size_t entry_size) {
    const std::size_t n = u16();
    if (n > max || n * entry_size > in_.size()) ok_ = false;
    return ok_ ? n : 0;
  }
  // The same with a count of 32 bits, of entries that take at least one byte.
  std::size_t count32(std::size_t max) {
    const std::size_t n = u32();
    if (n > max || n > in_.size()) ok_ = false;
    return ok_ ? n : 0;
  }
  std::string text(std::size_t max = SIZE_MAX) { return std::string(as_text(bytes(count32(max)))); }
  ByteView rest() {
    const ByteView all = in_;
    in_ = {};
    return all;
  }
  ByteView bytes(std::size_t size) {
    if (size > in_.size()) {
      ok_ = false;
      return {};
    }
    const ByteView part = in_.first(size);
    in_ = in_.subspan(size);
    return part;
  }
  void refuse() { ok_ = false; }  // What was read is out of range.
  bool ok() const { return ok_; }
  bool done() const { return ok_ && in_.empty(); }  // All well, and nothing left over.

  template <class Integer>
  Integer number() {
    if (!ok_ || in_.size() < sizeof(Integer)) {
      ok_ = false;
      return 0;
    }
    std::uint64_t v = 0;
    for (std::size_t i = 0; i < sizeof(Integer); ++i) v |= static_cast<std::uint64_t>(in_[i]) << (8 * i);
    in_ = in_.subspan(sizeof(Integer));
    return static_cast<Integer>(v);
  }

 private:
  ByteView in_;
  bool ok_ = true;
};

}  // namespace systole
