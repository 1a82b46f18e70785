// Whether secrets may be sent to the other members.
#pragma once

#include "admin/session/session.h"

namespace systole::cli {

// Systole's own ring is always encrypted. kDenied: Corosync does not encrypt.
inline Result<void> check_secret_transport(Session& session) {
  const auto info = session.info(true);
  if (!info) return fail(info.error());
  if (!info->engine) return {};
  if (info->engine->settings.empty())
    return fail(Errc::kUnavailable, "Corosync is not running on this host or does not answer");
  const auto cipher = info->engine->settings.find("totem.crypto_cipher");
  if (cipher != info->engine->settings.end() && cipher->second.value != "none") return {};
  return fail(Errc::kDenied,
              "Corosync would send the secret unencrypted: set totem.crypto_cipher in corosync.conf");
}

}  // namespace systole::cli
