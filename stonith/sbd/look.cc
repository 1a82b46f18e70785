#include "stonith/sbd/look.h"

#include "base/text.h"

namespace systole::stonith::sbd {
namespace {

// Nothing if it is not the node's slot.
std::optional<Sight> sight_of(const Header& header, unsigned index, const Slot& slot,
                              const std::string& node) {
  const bool retired = equal_ignoring_case(slot.name, retired_name(node));
  if (!slot.in_use || !(retired || equal_ignoring_case(slot.name, node))) return {};
  return Sight{header, index, retired, slot.mail, {}};
}

// Nodes that start together should not want the same slot, and sbd takes the lowest that is free.
unsigned preferred_slot(const Header& header, const std::string& node) {
  unsigned hash = 0;
  for (const char letter : lower_case(node)) hash = hash * 31 + static_cast<unsigned char>(letter);
  const unsigned half = header.slots / 2;
  return half + hash % (header.slots - half);
}

void search_table(Disk& disk, const Header& header, const std::string& node,
                  std::function<void(Result<Sight>)> done) {
  disk.read(header.name_at(0), header.end() - header.name_at(0),
            [header, node, done = std::move(done)](const Result<Bytes>& table) {
              done(table.transform([&](const Bytes& bytes) { return find_slot(header, bytes, node); }));
            });
}

}  // namespace

Sight find_slot(const Header& header, ByteView table, const std::string& node) {
  const auto slot_at = [&](unsigned index) {
    return decode_slot(header, table.subspan(header.name_at(index) - header.name_at(0)));
  };
  std::optional<Sight> retired;
  for (unsigned index = 0; index < header.slots; ++index) {
    const auto sight = sight_of(header, index, slot_at(index), node);
    if (sight && !sight->retired) return *sight;
    if (!retired) retired = sight;
  }
  if (retired) return *retired;
  for (unsigned step = 0; step < header.slots; ++step) {
    const unsigned index = (preferred_slot(header, node) + step) % header.slots;
    const Slot slot = slot_at(index);
    if (!slot.in_use && !is_order(slot.mail.message)) return {.header = header, .free = index};
  }
  return {.header = header};
}

void look(Disk& disk, const std::string& node, std::optional<unsigned> hint,
          std::function<void(Result<Sight>)> done) {
  disk.read(0, kLargestSector, [&disk, node, hint, done = std::move(done)](const Result<Bytes>& beginning) {
    const auto header = beginning.and_then([](const Bytes& bytes) { return decode_header(bytes); });
    if (!header) return done(fail(header.error()));
    if (!hint || *hint >= header->slots) return search_table(disk, *header, node, done);
    disk.read(header->name_at(*hint), 2 * header->sector,
              [&disk, node, hint, done, header = *header](const Result<Bytes>& sectors) {
                if (!sectors) return done(fail(sectors.error()));
                const auto sight = sight_of(header, *hint, decode_slot(header, *sectors), node);
                if (sight) return done(*sight);
                search_table(disk, header, node, done);
              });
  });
}

}  // namespace systole::stonith::sbd
