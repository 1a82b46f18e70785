#include "web/server/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <cstring>

#include "web/access/secret.h"

namespace systole::web {
namespace {

std::string openssl_reason() {
  const unsigned long error = ERR_get_error();
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(error)) return std::strerror(ERR_GET_REASON(error));
  const char* reason = ERR_reason_error_string(error);
  return reason != nullptr ? reason : "unknown error";
}

std::vector<std::string> dns_names(const X509* certificate) {
  std::vector<std::string> names;
  auto* all =
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(all); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(all, i);
    if (name->type != GEN_DNS) continue;
    names.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name->d.dNSName)),
                       static_cast<std::size_t>(ASN1_STRING_length(name->d.dNSName)));
  }
  GENERAL_NAMES_free(all);
  return names;
}

}  // namespace

Result<Tls> load_tls(const std::string& certificate_path, const std::string& key_path) {
  const std::shared_ptr<SSL_CTX> owner(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  SSL_CTX* context = owner.get();
  if (context == nullptr) return fail(Errc::kIo, "Cannot set up TLS: {}", openssl_reason());
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20");
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  SSL_CTX_set_session_cache_mode(context,
                                 SSL_SESS_CACHE_OFF);  // Tickets resume sessions without memory here.
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return 0; });  // Never prompt.

  if (SSL_CTX_use_certificate_chain_file(context, certificate_path.c_str()) != 1)
    return fail(Errc::kInvalidConfig, "Cannot load a PEM certificate from {}: {}", certificate_path,
                openssl_reason());
  if (auto usable = check_private_file(key_path, "TLS key"); !usable) return fail(usable.error());
  if (SSL_CTX_use_PrivateKey_file(context, key_path.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context) != 1)
    return fail(Errc::kInvalidConfig,
                "Cannot use the TLS key {}: {}. It must be the key of {}, as PEM without a passphrase",
                key_path, openssl_reason(), certificate_path);
  const X509* certificate = SSL_CTX_get0_certificate(context);
  return Tls{owner, dns_names(certificate), X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0};
}

}  // namespace systole::web
