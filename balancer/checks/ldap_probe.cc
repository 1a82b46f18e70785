// LDAP (RFC 4511): a simple bind, then a read of the entry named by `request`. OpenLDAP's liblber encodes and
// decodes the messages; its client library is not used because it blocks in the TLS handshake.
#include <lber.h>
#include <ldap.h>

#include "balancer/checks/socket.h"
#include "base/os/shared_library.h"

namespace systole::balancer::checks {
namespace {

struct Libldap : SharedLibrary {
  Libldap()
      : SharedLibrary({{"libldap.so.2", "libldap-2.5.so.0", "libldap-2.4.so.2"},
                       "The LDAP check needs OpenLDAP's client library",
                       "libldap2 or libldap-2.5-0",
                       "openldap",
                       "libldap-2_4-2"}) {}
  SYSTOLE_FUNCTION(ber_alloc_t);
  SYSTOLE_FUNCTION(ber_flatten2);
  SYSTOLE_FUNCTION(ber_free);
  SYSTOLE_FUNCTION(ber_init);
  SYSTOLE_FUNCTION(ber_printf);
  SYSTOLE_FUNCTION(ber_scanf);
  SYSTOLE_FUNCTION(ldap_err2string);
};

const Libldap& libldap() {
  static Libldap library;
  if (!library.loaded()) library = {};  // It may have been installed since.
  return library;
}

struct FreeBer {
  void operator()(BerElement* element) const { libldap().ber_free(element, 1); }
};
using Ber = std::unique_ptr<BerElement, FreeBer>;

std::string_view ber_text(const berval& value) { return {value.bv_val, value.bv_len}; }

// The size of the message that `bytes` begins with; 0 until its header is there.
std::size_t ldap_message_size(std::string_view bytes) {
  if (bytes.size() < 2) return 0;
  const std::size_t first = static_cast<unsigned char>(bytes[1]);
  if (first < 0x80) return 2 + first;
  const std::size_t digits = first - 0x80;
  if (digits > 4) return SIZE_MAX;
  if (bytes.size() < 2 + digits) return 0;
  std::size_t size = 0;
  for (const char digit : bytes.substr(2, digits)) size = size << 8 | static_cast<unsigned char>(digit);
  return 2 + digits + size;
}

Impairment ldap_impairment(ber_int_t code, bool of_bind) {
  switch (code) {
    case LDAP_BUSY:
    case LDAP_ADMINLIMIT_EXCEEDED:
      return Impairment::kBusy;
    case LDAP_UNAVAILABLE:
      return Impairment::kLoading;
    case LDAP_AUTH_METHOD_NOT_SUPPORTED:
    case LDAP_STRONG_AUTH_REQUIRED:
    case LDAP_CONFIDENTIALITY_REQUIRED:
    case LDAP_INAPPROPRIATE_AUTH:
    case LDAP_INVALID_CREDENTIALS:
    case LDAP_INSUFFICIENT_ACCESS:
      return Impairment::kRefused;
    case LDAP_CONSTRAINT_VIOLATION:  // Servers say these of a locked account.
    case LDAP_UNWILLING_TO_PERFORM:
      return of_bind ? Impairment::kRefused : Impairment::kNone;
    default:
      return Impairment::kNone;
  }
}

class LdapProbe final : public StreamProbe {
 public:
  LdapProbe(Context& context, const Check& check) : StreamProbe(context, check, check.tls) {}

 private:
  static constexpr std::size_t kMaxMessage = 1 << 20;

  template <typename... Fields>
  void send_message(const char* format, Fields... fields) {
    const Ber message(libldap().ber_alloc_t(LBER_USE_DER));
    berval bytes{};
    if (!message || libldap().ber_printf(message.get(), format, ++last_id_, fields...) < 0 ||
        libldap().ber_flatten2(message.get(), &bytes, 0) != 0)
      return finish(system_failure(ENOMEM));
    send(ber_text(bytes));
  }

  void on_connected() override {
    send_message("{it{ists}}", LDAP_REQ_BIND, LDAP_VERSION3,
                 check_.password.empty() ? "" : check_.login.c_str(), LDAP_AUTH_SIMPLE,
                 check_.login.empty() ? "" : check_.password.c_str());
  }

  void on_data(std::string_view bytes) override {
    input_ += bytes;
    while (!finished()) {
      const std::size_t size = ldap_message_size(input_);
      if (size > kMaxMessage || input_.front() != '\x30')
        return finish(failed("The reply is not LDAP, or is longer than 1 MiB"));
      if (size == 0 || size > input_.size()) return;
      berval whole{size, input_.data()};
      const Ber message(libldap().ber_init(&whole));
      if (!message || !on_message(message.get())) return finish(failed("The reply is not valid LDAP"));
      if (input_.erase(0, size).empty()) return;
    }
  }

  bool on_message(BerElement* message) {
    ber_int_t id = 0, code = 0;
    ber_tag_t type = 0;
    if (libldap().ber_scanf(message, "{it", &id, &type) == LBER_ERROR) return false;
    if (type == LDAP_RES_SEARCH_ENTRY) return on_entry(message);
    if (type == LDAP_RES_SEARCH_REFERENCE) return true;
    if (libldap().ber_scanf(message, "{e", &code) == LBER_ERROR) return false;
    if (code != LDAP_SUCCESS) {
      finish(failed(fmt::format("{} failed: {}", type == LDAP_RES_BIND ? "Bind" : "Search",
                                libldap().ldap_err2string(code)),
                    ldap_impairment(code, type == LDAP_RES_BIND)));
    } else if (type == LDAP_RES_BIND) {
      if (last_id_ != 1) return false;
      send_message("{it{seeiibts{}}}", LDAP_REQ_SEARCH, check_.request.c_str(), LDAP_SCOPE_BASE,
                   LDAP_DEREF_FINDING, 0, 0, 0, LDAP_FILTER_PRESENT, "objectClass");
    } else {
      send_message("{itn}", LDAP_REQ_UNBIND);
      finish(has_entry_ ? judge_search(search_, check_.receive, "Entry found") : failed("No such entry"));
    }
    return true;
  }

  // `receive` is searched in the entry's name.
  bool on_entry(BerElement* message) {
    berval name{};
    if (libldap().ber_scanf(message, "{m", &name) == LBER_ERROR) return false;
    if (!std::exchange(has_entry_, true)) search_.feed(ber_text(name));
    return true;
  }

  Search search_{context_.pattern(check_.receive)};
  std::string input_;
  ber_int_t last_id_ = 0;
  bool has_entry_ = false;
};

}  // namespace

Result<void> load_ldap_library() { return libldap().loaded(); }

ProbePtr ldap_probe(Context& context, const Check& check) {
  return std::make_unique<LdapProbe>(context, check);
}

}  // namespace systole::balancer::checks
