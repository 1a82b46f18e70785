// ShareFilter: this node's share of an address that several nodes serve, as the kernel has it. It runs `nft`.
#pragma once

#include "agents/ipaddr/address_plan.h"
#include "agents/shared_address/share_rules.h"
#include "base/os/fd.h"

namespace systole::agents {

class ShareFilter {
 public:
  // Waits until no other instance on this node works on the address, and keeps them out while it lives.
  static Result<ShareFilter> open(const Address& address);

  // None where nft is not installed.
  const Shares& shares() const { return shares_; }
  // kNotFound if nft is not installed.
  Result<void> change(const SharedAddress& shared, const Link& link, const Shares& shares);

 private:
  ShareFilter(Fd lock, Shares shares) : lock_(std::move(lock)), shares_(std::move(shares)) {}

  Fd lock_;
  Shares shares_;
};

}  // namespace systole::agents
