#include "agents/fence/pdu/snmp.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

// clang-format off
#include <net-snmp/net-snmp-config.h>
#include <net-snmp/net-snmp-includes.h>
// clang-format on

#include "base/os/shared_library.h"

namespace systole::fence::pdu {
namespace {

constexpr std::size_t kMostRows = 4096;
constexpr Milliseconds kResendInterval{1000};

struct NetSnmp : SharedLibrary {
  NetSnmp()
      : SharedLibrary({{SYSTOLE_NET_SNMP_FILE},
                       "stonith:pdu needs the library of Net-SNMP",
                       "libsnmp40",
                       "net-snmp-libs",
                       "libsnmp40"}) {}
  SYSTOLE_FUNCTION(generate_Ku);
  SYSTOLE_FUNCTION(init_snmp);
  SYSTOLE_FUNCTION(netsnmp_ds_set_boolean);
  SYSTOLE_FUNCTION(netsnmp_register_loghandler);
  SYSTOLE_FUNCTION(sc_get_auth_oid);
  SYSTOLE_FUNCTION(sc_get_priv_oid);
  SYSTOLE_FUNCTION(set_configuration_directory);
  SYSTOLE_FUNCTION(set_persistent_directory);
  SYSTOLE_FUNCTION(snmp_api_errstring);
  SYSTOLE_FUNCTION(snmp_errstring);
  SYSTOLE_FUNCTION(snmp_free_pdu);
  SYSTOLE_FUNCTION(snmp_get_statistic);
  SYSTOLE_FUNCTION(snmp_pdu_add_variable);
  SYSTOLE_FUNCTION(snmp_pdu_create);
  SYSTOLE_FUNCTION(snmp_sess_close);
  SYSTOLE_FUNCTION(snmp_sess_init);
  SYSTOLE_FUNCTION(snmp_sess_open);
  SYSTOLE_FUNCTION(snmp_sess_session);
  SYSTOLE_FUNCTION(snmp_sess_synch_response);
  SYSTOLE_FUNCTION(usm_lookup_auth_type);
  SYSTOLE_FUNCTION(usm_lookup_priv_type);
};

const NetSnmp& net_snmp() {
  static const NetSnmp library;
  return library;
}

using Pdu = std::unique_ptr<netsnmp_pdu, void (*)(netsnmp_pdu*)>;

void start_library() {
  ::setenv("MIBS", "", 1);
  ::setenv("MIBDIRS", "", 1);
  for (const int setting : {NETSNMP_DS_LIB_DONT_READ_CONFIGS, NETSNMP_DS_LIB_DONT_PERSIST_STATE,
                            NETSNMP_DS_LIB_DISABLE_PERSISTENT_LOAD, NETSNMP_DS_LIB_DISABLE_PERSISTENT_SAVE,
                            NETSNMP_DS_LIB_DONT_LOAD_HOST_FILES}) {
    net_snmp().netsnmp_ds_set_boolean(NETSNMP_DS_LIBRARY_ID, setting, 1);
  }
  net_snmp().set_persistent_directory("/dev/null");  // Else it creates directories for certificates.
  net_snmp().set_configuration_directory("/dev/null");
  net_snmp().netsnmp_register_loghandler(NETSNMP_LOGHANDLER_NONE, LOG_DEBUG);
  net_snmp().init_snmp("systole-fence-pdu");
}

Result<void> derive_key(const netsnmp_session& settings, const std::string& password, const char* parameter,
                        u_char* key, std::size_t* size) {
  if (password.size() < USM_LENGTH_P_MIN)
    return fail(Errc::kDenied, "{} is shorter than the 8 characters that SNMPv3 requires", parameter);
  if (net_snmp().generate_Ku(settings.securityAuthProto, static_cast<u_int>(settings.securityAuthProtoLen),
                             reinterpret_cast<const u_char*>(password.data()), password.size(), key,
                             size) != SNMPERR_SUCCESS) {
    return fail(Errc::kDenied, "no key could be derived from {}", parameter);
  }
  return {};
}

Result<void> set_user_security(netsnmp_session& settings, Credentials& credentials) {
  settings.securityName = credentials.user.data();
  settings.securityNameLen = credentials.user.size();
  settings.securityLevel = SNMP_SEC_LEVEL_NOAUTH;
  if (credentials.auth_password.empty()) return {};
  settings.securityLevel = SNMP_SEC_LEVEL_AUTHNOPRIV;
  settings.securityAuthProto = net_snmp().sc_get_auth_oid(
      net_snmp().usm_lookup_auth_type(credentials.auth_protocol.c_str()), &settings.securityAuthProtoLen);
  if (settings.securityAuthProto == nullptr)
    return fail(Errc::kDenied, "Net-SNMP lacks {}", credentials.auth_protocol);
  settings.securityAuthKeyLen = USM_AUTH_KU_LEN;
  auto derived = derive_key(settings, credentials.auth_password, "password", settings.securityAuthKey,
                            &settings.securityAuthKeyLen);
  if (!derived || credentials.privacy_password.empty()) return derived;
  settings.securityLevel = SNMP_SEC_LEVEL_AUTHPRIV;
  settings.securityPrivProto = net_snmp().sc_get_priv_oid(
      net_snmp().usm_lookup_priv_type(credentials.privacy_protocol.c_str()), &settings.securityPrivProtoLen);
  if (settings.securityPrivProto == nullptr)
    return fail(Errc::kDenied, "Net-SNMP lacks {}", credentials.privacy_protocol);
  settings.securityPrivKeyLen = USM_PRIV_KU_LEN;
  return derive_key(settings, credentials.privacy_password, "snmp_priv_passwd", settings.securityPrivKey,
                    &settings.securityPrivKeyLen);
}

Error library_error(int status, int code, Milliseconds limit) {
  if (status == STAT_TIMEOUT || code == SNMPERR_TIMEOUT)
    return {Errc::kTimeout, "no valid answer within " + seconds_text(limit)};
  const bool denied = code == SNMPERR_AUTHENTICATION_FAILURE || code == SNMPERR_UNKNOWN_USER_NAME ||
                      code == SNMPERR_UNSUPPORTED_SEC_LEVEL || code == SNMPERR_DECRYPTION_ERR;
  return {denied ? Errc::kDenied : Errc::kUnavailable, net_snmp().snmp_api_errstring(code)};
}

Errc refusal_code(long status) {
  switch (status) {
    case SNMP_ERR_NOSUCHNAME:
      return Errc::kNotFound;
    case SNMP_ERR_AUTHORIZATIONERROR:
      return Errc::kDenied;
    // These may pass. Version 1 says badValue in place of inconsistentValue.
    case SNMP_ERR_BADVALUE:
    case SNMP_ERR_INCONSISTENTVALUE:
    case SNMP_ERR_GENERR:
    case SNMP_ERR_RESOURCEUNAVAILABLE:
    case SNMP_ERR_COMMITFAILED:
    case SNMP_ERR_UNDOFAILED:
      return Errc::kConflict;
    default:
      return Errc::kInvalidArgument;
  }
}

Result<std::vector<Variable>> variables_of(const netsnmp_pdu& answer) {
  if (answer.command != SNMP_MSG_RESPONSE) return fail(Errc::kParse, "the answer is not a response");
  if (answer.errstat != SNMP_ERR_NOERROR) {
    const Errc code = refusal_code(answer.errstat);
    return fail(code, "the PDU answered \"{}\"", net_snmp().snmp_errstring(static_cast<int>(answer.errstat)));
  }
  std::vector<Variable> variables;
  for (const netsnmp_variable_list* each = answer.variables; each != nullptr; each = each->next_variable) {
    if (each->type == SNMP_NOSUCHOBJECT || each->type == SNMP_NOSUCHINSTANCE ||
        each->type == SNMP_ENDOFMIBVIEW)
      return fail(Errc::kNotFound, "the PDU has no such object");
    Variable& variable = variables.emplace_back();
    for (const oid part : std::span(each->name, each->name_length))
      variable.name.push_back(static_cast<std::uint32_t>(part));
    if (each->type == ASN_INTEGER || each->type == ASN_GAUGE) variable.integer = *each->val.integer;
    if (each->type == ASN_OCTET_STR)
      variable.text.emplace(each->val.string, each->val.string + each->val_len);
  }
  return variables;
}

}  // namespace

Result<void> load_snmp_library() { return net_snmp().loaded(); }

Snmp::~Snmp() {
  if (session_ != nullptr) net_snmp().snmp_sess_close(session_);
}

Result<void> Snmp::open(const Endpoint& endpoint, const Credentials& credentials, Milliseconds first_limit,
                        Milliseconds limit) {
  limit_ = first_limit;
  later_limit_ = limit;
  if (session_ != nullptr) return {};  // It was opened for an earlier try.
  start_library();
  Credentials own = credentials;  // The library takes pointers to mutable text, and copies it.
  std::string peer = endpoint.ipv6 ? fmt::format("udp6:[{}]:{}", endpoint.address, endpoint.port)
                                   : fmt::format("udp:{}:{}", endpoint.address, endpoint.port);
  netsnmp_session settings;
  net_snmp().snmp_sess_init(&settings);
  settings.peername = peer.data();
  settings.version = own.version == "1"    ? SNMP_VERSION_1
                     : own.version == "2c" ? SNMP_VERSION_2c
                                           : SNMP_VERSION_3;
  if (settings.version != SNMP_VERSION_3) {
    settings.community = reinterpret_cast<u_char*>(own.community.data());
    settings.community_len = own.community.size();
  } else if (auto set = set_user_security(settings, own); !set) {
    return set;
  }
  session_ = net_snmp().snmp_sess_open(&settings);
  if (session_ == nullptr) return fail(library_error(STAT_ERROR, settings.s_snmp_errno, limit_));
  return {};
}

Result<std::vector<Variable>> Snmp::request(int command, const std::vector<Oid>& names, const long* value) {
  netsnmp_session* settings = net_snmp().snmp_sess_session(session_);
  const auto attempts = std::max<std::int64_t>(limit_ / kResendInterval, 2);
  settings->retries = static_cast<int>(attempts - 1);
  settings->timeout = std::chrono::microseconds(limit_).count() / attempts;
  netsnmp_pdu* question = net_snmp().snmp_pdu_create(command);  // The library frees it.
  for (const Oid& name : names) {
    const std::vector<oid> parts(name.begin(), name.end());
    net_snmp().snmp_pdu_add_variable(question, parts.data(), parts.size(),
                                     value != nullptr ? ASN_INTEGER : ASN_NULL, value,
                                     value != nullptr ? sizeof *value : 0);
  }
  netsnmp_pdu* received = nullptr;
  const u_int wrong_digests = net_snmp().snmp_get_statistic(STAT_USMSTATSWRONGDIGESTS);
  const int status = net_snmp().snmp_sess_synch_response(session_, question, &received);
  const Pdu answer(received, net_snmp().snmp_free_pdu);
  // Net-SNMP 5.9 returns an answer whose digest is wrong as a success. Only its counter tells.
  if (net_snmp().snmp_get_statistic(STAT_USMSTATSWRONGDIGESTS) != wrong_digests)
    return fail(Errc::kDenied, "the answer failed its integrity check");
  if (status != STAT_SUCCESS || !answer) return fail(library_error(status, settings->s_snmp_errno, limit_));
  limit_ = later_limit_;
  auto variables = variables_of(*answer);
  if (!variables) return variables;
  const bool matches = command == SNMP_MSG_GETNEXT
                           ? variables->size() == names.size()
                           : std::ranges::equal(*variables, names, {}, &Variable::name);
  if (!matches) return fail(Errc::kParse, "the PDU answered about other objects than were asked for");
  return variables;
}

Result<std::vector<long>> Snmp::get_integers(const std::vector<Oid>& names) {
  const auto variables = request(SNMP_MSG_GET, names, nullptr);
  if (!variables) return fail(variables.error());
  std::vector<long> values;
  for (const Variable& variable : *variables) {
    if (!variable.integer) return fail(Errc::kParse, ".{} is not an integer", fmt::join(variable.name, "."));
    values.push_back(*variable.integer);
  }
  return values;
}

Result<void> Snmp::set_integer(const Oid& name, long value) {
  return request(SNMP_MSG_SET, {name}, &value).transform([](const std::vector<Variable>&) {});
}

Result<std::optional<Variable>> Snmp::next(const Oid& root, const Oid& name) {
  const auto variables = request(SNMP_MSG_GETNEXT, {name}, nullptr);
  if (!variables && variables.error().code == Errc::kNotFound) return std::nullopt;
  if (!variables) return fail(variables.error());
  const Variable& found = variables->front();
  if (found.name <= name) return fail(Errc::kParse, "the PDU lists its objects out of order");
  if (std::ranges::mismatch(root, found.name).in1 != root.end()) return std::nullopt;
  return found;
}

Result<std::vector<Variable>> Snmp::walk(const Oid& root) {
  std::vector<Variable> rows;
  while (rows.size() < kMostRows) {
    auto row = next(root, rows.empty() ? root : rows.back().name);
    if (!row) return fail(row.error());
    if (!*row) return rows;
    rows.push_back(std::move(**row));
  }
  return fail(Errc::kParse, "the table has more than {} rows", kMostRows);
}

}  // namespace systole::fence::pdu
