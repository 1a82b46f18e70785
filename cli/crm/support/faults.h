// The failures that a drill causes on this host.
#pragma once

#include "admin/session/context.h"
#include "base/local_time.h"
#include "cib/document.h"

namespace systole::crm {

// Drops all IP traffic but that of loopback and ssh. The kernel ends this after `time`, whatever happens to
// the caller, and so does a reboot. A time of zero ends it now.
Result<void> cut_network(const cli::Context& context, Seconds time);
// A systemd unit's processes are killed. Any other service is stopped by its agent, without the cluster's
// knowledge.
Result<void> end_service(const cli::Context& context, const std::string& primitive);

// The timeout with which the cluster would stop the primitive after a failure on that node. Empty: on any.
std::optional<Milliseconds> recovery_stop_timeout(const cib::Document& document, const std::string& primitive,
                                                  const std::string& node, LocalTime now);

}  // namespace systole::crm
