// Secrets that a client presents: session ids, CSRF tokens and the metrics token.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace systole::web {

std::string random_secret();  // 256 bits in hexadecimal.

// Secrets are stored and compared as digests, so that the time of a comparison tells nothing about them.
std::string digest_of(std::string_view secret);
bool same_secret(std::string_view presented, std::string_view real);

// Error: kInvalidConfig if the file cannot be read, is open to all users, or holds no usable token.
Result<std::string> read_token_file(const std::string& path);

// Error: kInvalidConfig unless `path` is a file that can be read, but not by all users.
Result<void> check_private_file(const std::string& path, std::string_view what);

}  // namespace systole::web
