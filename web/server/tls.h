// Tls: the server's certificate and key, ready for OpenSSL.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/result.h"

struct ssl_ctx_st;

namespace systole::web {

struct Tls {
  std::shared_ptr<ssl_ctx_st> context;
  std::vector<std::string> names;  // The DNS names in the certificate.
  bool expired = false;
};

// Both files are PEM; intermediate certificates follow the server's own. Error: kInvalidConfig.
Result<Tls> load_tls(const std::string& certificate_path, const std::string& key_path);

}  // namespace systole::web
