// What an instance says about the link layer of its addresses: virtual MACs and repeated announcements.
#pragma once

#include "importers/keepalived/vrrp.h"

namespace systole::importers {

// For the instances of one file, in their order.
class LinkLayer {
 public:
  explicit LinkLayer(Translation& translation) : translation_(translation) {}

  // Returns whether this statement of global_defs is one of its own.
  bool read_global(const Statement& setting);
  void begin_instance(Block& instance, const std::string& interface);
  // Adds parameters to the resource that was made of `entry`, an address of that instance.
  void apply(const Statement& entry, Primitive& address);
  // Whether this is a virtual_router_id of which a virtual MAC was made.
  bool uses(const Statement* setting) const {
    return std::ranges::count(links_, setting, &VirtualLink::id) > 0;
  }
  // The interface below a virtual one, which only the holder has. Any other name is returned as it is.
  std::string real_interface(const std::string& name) const;

 private:
  struct Refresh {
    std::int64_t seconds = 0, count = 1;
  };
  struct VirtualLink {
    std::string name, parent, mac;
    const Statement* id = nullptr;  // Tells which instance has it.
  };
  struct Instance {
    std::string interface;
    bool ipv6 = false, all_virtual = false;
    const Statement* id = nullptr;
    std::string mac;  // As it was written, with five or six octets.
    std::optional<VirtualLink> link;
    Refresh refresh;
  };

  void read_use_vmac(const Statement& setting);
  VirtualLink link_for(const std::string& parent, bool ipv6, const std::string& prefix,
                       std::string name = "");
  const VirtualLink* find(const std::string& name) const;
  void set_refresh(const Statement& entry, Primitive& address);

  Translation& translation_;
  Refresh refresh_;
  std::string prefix_ = "vrrp", address_prefix_;
  std::vector<VirtualLink> links_;
  Instance instance_;
};

}  // namespace systole::importers
