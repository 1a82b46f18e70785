// PostgreSQL, through libpq's non-blocking calls: the query must return a row.
#include <libpq-fe.h>
#include <sys/epoll.h>

#include <array>

#include "balancer/checks/socket.h"
#include "base/os/shared_library.h"

namespace systole::balancer::checks {
namespace {

struct Libpq : SharedLibrary {
  Libpq()
      : SharedLibrary({{"libpq.so.5"}, "The PostgreSQL check needs libpq", "libpq5", "libpq", "libpq5"}) {}
  SYSTOLE_FUNCTION(PQclear);
  SYSTOLE_FUNCTION(PQconnectPoll);
  SYSTOLE_FUNCTION(PQconnectStartParams);
  SYSTOLE_FUNCTION(PQconnectionNeedsPassword);
  SYSTOLE_FUNCTION(PQconsumeInput);
  SYSTOLE_FUNCTION(PQerrorMessage);
  SYSTOLE_FUNCTION(PQfinish);
  SYSTOLE_FUNCTION(PQflush);
  SYSTOLE_FUNCTION(PQgetResult);
  SYSTOLE_FUNCTION(PQisBusy);
  SYSTOLE_FUNCTION(PQntuples);
  SYSTOLE_FUNCTION(PQresultStatus);
  SYSTOLE_FUNCTION(PQsendQuery);
  SYSTOLE_FUNCTION(PQsetErrorVerbosity);
  SYSTOLE_FUNCTION(PQsetNoticeProcessor);
  SYSTOLE_FUNCTION(PQsetSingleRowMode);
  SYSTOLE_FUNCTION(PQsetnonblocking);
  SYSTOLE_FUNCTION(PQsocket);
  SYSTOLE_FUNCTION(PQstatus);
};

const Libpq& libpq() {
  static Libpq library;
  if (!library.loaded()) library = {};  // It may have been installed since.
  return library;
}

// Removes the SQLSTATE from a verbose message such as "FATAL:  53300: sorry", and returns it. libpq has no
// other way to tell that of a failed login, and the words depend on the server's language.
std::string take_sqlstate(std::string& message) {
  constexpr std::string_view kBefore = ":  ", kAfter = ": ";
  constexpr std::size_t kLength = 5;
  const std::size_t at = message.find(kBefore);
  if (at == message.npos) return {};
  const std::size_t begin = at + kBefore.size();
  const std::size_t end = message.find_first_not_of("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ", begin);
  if (end != begin + kLength || message.compare(end, kAfter.size(), kAfter) != 0) return {};
  std::string state = message.substr(begin, kLength);
  message.erase(begin, kLength + kAfter.size());
  return state;
}

// PostgreSQL's manual, appendix "PostgreSQL Error Codes".
Impairment pgsql_impairment(std::string_view state) {
  if (state == "53300") return Impairment::kBusy;  // too_many_connections
  // The class "Invalid Authorization Specification", and insufficient_privilege.
  if (state.starts_with("28") || state == "42501") return Impairment::kRefused;
  return state == "57P03" ? Impairment::kLoading : Impairment::kNone;  // cannot_connect_now
}

class PgsqlProbe final : public Probe {
 public:
  using Probe::Probe;
  ~PgsqlProbe() override {
    watch_.cancel();
    if (connection_ != nullptr) libpq().PQfinish(connection_);
  }

 private:
  void start() override {
    const std::string port = std::to_string(check_.port);
    // Kerberos would block, and the director's own password file is not the check's.
    const std::array<const char*, 9> keys = {"hostaddr", "port",       "user",     "password",
                                             "dbname",   "gssencmode", "passfile", "application_name",
                                             nullptr};
    const std::array<const char*, 9> values = {check_.address.c_str(),
                                               port.c_str(),
                                               check_.login.c_str(),
                                               check_.password.c_str(),
                                               check_.database.c_str(),
                                               "disable",
                                               "/dev/null/none",
                                               "ldirectord",
                                               nullptr};
    connection_ = libpq().PQconnectStartParams(keys.data(), values.data(), 0);
    if (connection_ == nullptr) return finish(system_failure(ENOMEM));
    if (libpq().PQstatus(connection_) == CONNECTION_BAD) return report_error();
    libpq().PQsetErrorVerbosity(connection_, PQERRORS_VERBOSE);
    libpq().PQsetNoticeProcessor(connection_, [](void*, const char*) {}, nullptr);
    wait(EPOLLOUT);
  }

  void wait(std::uint32_t events) { watch_or_finish(watch_, libpq().PQsocket(connection_), events); }

  void report_error() {
    std::string message = libpq().PQerrorMessage(connection_);
    const Impairment impairment = pgsql_impairment(take_sqlstate(message));
    const bool lacks_password = libpq().PQconnectionNeedsPassword(connection_) != 0;
    finish(library_failure(message, lacks_password ? Impairment::kRefused : impairment));
  }

  void on_ready() {
    watch_.cancel();  // libpq may close or replace its socket.
    if (received_too_much(libpq().PQsocket(connection_))) return finish(reply_too_long());
    querying_ ? read_rows() : log_in();
  }

  void log_in() {
    const PostgresPollingStatusType status = libpq().PQconnectPoll(connection_);
    if (status == PGRES_POLLING_READING) return wait(EPOLLIN);
    if (status == PGRES_POLLING_WRITING) return wait(EPOLLOUT);
    if (status != PGRES_POLLING_OK || libpq().PQsetnonblocking(connection_, 1) != 0 ||
        libpq().PQsendQuery(connection_, check_.request.c_str()) == 0)
      return report_error();
    libpq().PQsetSingleRowMode(connection_);
    querying_ = true;
    read_rows();
  }

  void read_rows() {
    const int unsent = libpq().PQflush(connection_);
    if (unsent < 0 || libpq().PQconsumeInput(connection_) == 0) return report_error();
    while (libpq().PQisBusy(connection_) == 0) {
      const std::unique_ptr<PGresult, void (*)(PGresult*)> result(libpq().PQgetResult(connection_),
                                                                  libpq().PQclear);
      if (!result)
        return finish(has_rows_ ? passed("The query returned rows") : failed("The query returned no rows"));
      if (libpq().PQresultStatus(result.get()) == PGRES_FATAL_ERROR) return report_error();
      if (libpq().PQresultStatus(result.get()) == PGRES_COPY_IN ||
          libpq().PQresultStatus(result.get()) == PGRES_COPY_OUT ||
          libpq().PQresultStatus(result.get()) == PGRES_COPY_BOTH)
        return finish(failed("The request is not a SELECT query"));
      has_rows_ |= libpq().PQntuples(result.get()) > 0;
    }
    wait(unsent > 0 ? EPOLLIN | EPOLLOUT : std::uint32_t{EPOLLIN});
  }

  PGconn* connection_ = nullptr;
  Watch watch_{context_.poller, [this](std::uint32_t) { on_ready(); }};
  bool querying_ = false, has_rows_ = false;
};

}  // namespace

Result<void> load_pgsql_library() { return libpq().loaded(); }

ProbePtr pgsql_probe(Context& context, const Check& check) {
  return std::make_unique<PgsqlProbe>(context, check);
}

}  // namespace systole::balancer::checks
