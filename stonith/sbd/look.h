// look(): finds a node's slot on one disk, and reads it.
#pragma once

#include <optional>

#include "stonith/sbd/ports.h"

namespace systole::stonith::sbd {

struct Sight {
  Header header;
  std::optional<unsigned> slot;  // The node's.
  bool retired = false;          // That slot has its retired_name().
  Mail mail;                     // In that slot.
  std::optional<unsigned> free;  // Without a slot: the one that the node should take, if there is any.
  bool can_be_fenced() const { return slot && !retired; }
};

// `table` has all slots. One with the node's name goes before a retired one, and the first before a later
// one. Pure.
Sight find_slot(const Header& header, ByteView table, const std::string& node);

// Reads the header, and then the slot `hint`. If that is not the node's, it reads all slots. The disk must
// outlive the reads.
void look(Disk& disk, const std::string& node, std::optional<unsigned> hint,
          std::function<void(Result<Sight>)> done);

}  // namespace systole::stonith::sbd
