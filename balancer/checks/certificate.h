// Whether the certificate of a server is about to expire.
#pragma once

#include <cstdint>
#include <ctime>

struct x509_st;

namespace systole::balancer::checks {

// The end of its validity in Unix seconds, from 14 days before that. Otherwise, and for null, 0. A
// certificate with a short life is renewed later than that, so it is told only in the last fifth of its life.
std::int64_t near_expiry(const x509_st* certificate, std::time_t now);

}  // namespace systole::balancer::checks
