#include "balancer/checks/certificate.h"

#include <openssl/x509.h>

#include <algorithm>

namespace systole::balancer::checks {

std::int64_t near_expiry(const X509* certificate, std::time_t now) {
  constexpr std::time_t kLongestNotice = std::time_t{14} * 24 * 3600;
  std::tm first{}, last{};
  if (certificate == nullptr || ASN1_TIME_to_tm(X509_get0_notBefore(certificate), &first) != 1 ||
      ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &last) != 1)
    return 0;
  const std::time_t begin = ::timegm(&first), end = ::timegm(&last);
  return now >= end - std::min(kLongestNotice, (end - begin) / 5) ? end : 0;
}

}  // namespace systole::balancer::checks
