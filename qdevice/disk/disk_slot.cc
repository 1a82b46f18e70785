#include "qdevice/disk/disk_slot.h"

#include <algorithm>

#include "base/sha256.h"
#include "base/stored_format.h"
#include "membership/codec.h"
#include "membership/wire.h"

namespace systole::qdevice {
namespace {

using membership::Reader;
using membership::Writer;

constexpr std::uint64_t kMagic = 0x53597374514b3031;  // "SYstQK01"

void write(Writer& w, const Nodelist& list) {
  w.u64(list.changes);
  w.u64(list.config_version);
  w.u16(static_cast<std::uint16_t>(list.nodes.size()));
  for (const NodeId node : list.nodes) w.node(node);
}

Nodelist read_nodelist(Reader& r) {
  Nodelist list{r.u64(), r.u64(), {}};
  list.nodes.resize(r.count(membership::kMaxNodes, sizeof(NodeId)));
  for (NodeId& node : list.nodes) node = r.node();
  return list;
}

Sha256Sum digest(ByteView content, std::string_view cluster) {
  Sha256 sha;
  sha.add(content);
  sha.add(cluster);
  return sha.finish();
}

}  // namespace

std::uint64_t slot_version(ByteView sector) {
  std::uint64_t magic = Reader(sector).u64();
  std::string text(sizeof magic, '\0');
  for (auto c = text.rbegin(); c != text.rend(); ++c, magic >>= 8U) *c = static_cast<char>(magic & 0xffU);
  return version_after("SYstQK", text);
}

Bytes encode(const Slot& slot, std::string_view cluster) {
  Bytes sector;
  Writer w(sector);
  w.u64(kMagic);
  w.life(slot.life);
  w.u64(slot.generation);
  w.ring(slot.ring);
  w.u8(static_cast<std::uint8_t>(slot.flag));
  w.u16(slot.members);
  w.u64(static_cast<std::uint64_t>(slot.written));
  w.ring(slot.held);
  w.u64(slot.term);
  write(w, slot.newest);
  w.u8(slot.listed ? 1 : 0);
  sector.resize(kSlotSize);
  const auto seal = digest(ByteView(sector).first(kSlotSize - sizeof(Sha256Sum)), cluster);
  std::copy(seal.begin(), seal.end(), sector.end() - sizeof(Sha256Sum));
  return sector;
}

SlotRead decode(ByteView sector, std::string_view cluster, NodeId node) {
  SlotRead out;
  if (sector.size() != kSlotSize) return out;
  if (std::all_of(sector.begin(), sector.end(), [](std::uint8_t byte) { return byte == 0; })) {
    out.state = SlotRead::State::kEmpty;
    return out;
  }
  const auto seal = digest(sector.first(kSlotSize - sizeof(Sha256Sum)), cluster);
  out.print = std::hash<std::string_view>()({reinterpret_cast<const char*>(sector.data()), sector.size()});
  if (!std::equal(seal.begin(), seal.end(), sector.end() - sizeof(Sha256Sum))) return out;
  Reader r(sector);
  if (r.u64() != kMagic) return out;
  Slot& slot = out.slot;
  slot.life = r.life();
  slot.generation = r.u64();
  slot.ring = r.ring();
  const std::uint8_t flag = r.u8();
  slot.members = r.u16();
  slot.written = static_cast<std::int64_t>(r.u64());
  slot.held = r.ring();
  slot.term = r.u64();
  slot.newest = read_nodelist(r);
  slot.listed = r.boolean();
  if (!r.ok() || flag > 3 || slot.life.node != node) return out;
  slot.flag = static_cast<Slot::Flag>(flag);
  out.state = SlotRead::State::kUsable;
  return out;
}

}  // namespace systole::qdevice
