// MySQL and MariaDB, through the MariaDB client's non-blocking calls: the query must return a row.
#include <mysql.h>
#include <sys/epoll.h>

#include "balancer/checks/replication.h"
#include "balancer/checks/socket.h"
#include "base/os/shared_library.h"
#include "base/text.h"

namespace systole::balancer::checks {
namespace {

struct Libmariadb : SharedLibrary {
  Libmariadb()
      : SharedLibrary({{"libmariadb.so.3"},
                       "The MySQL check needs MariaDB Connector/C",
                       "libmariadb3",
                       "mariadb-connector-c",
                       "libmariadb3"}) {}
  SYSTOLE_FUNCTION(mysql_close);
  SYSTOLE_FUNCTION(mysql_errno);
  SYSTOLE_FUNCTION(mysql_error);
  SYSTOLE_FUNCTION(mysql_fetch_field);
  SYSTOLE_FUNCTION(mysql_fetch_row);
  SYSTOLE_FUNCTION(mysql_fetch_row_cont);
  SYSTOLE_FUNCTION(mysql_fetch_row_start);
  SYSTOLE_FUNCTION(mysql_free_result);
  SYSTOLE_FUNCTION(mysql_get_socket);
  SYSTOLE_FUNCTION(mysql_init);
  SYSTOLE_FUNCTION(mysql_options);
  SYSTOLE_FUNCTION(mysql_query);
  SYSTOLE_FUNCTION(mysql_real_connect);
  SYSTOLE_FUNCTION(mysql_real_connect_cont);
  SYSTOLE_FUNCTION(mysql_real_connect_start);
  SYSTOLE_FUNCTION(mysql_real_query_cont);
  SYSTOLE_FUNCTION(mysql_real_query_start);
  SYSTOLE_FUNCTION(mysql_use_result);
};

const Libmariadb& libmariadb() {
  static Libmariadb library;
  if (!library.loaded()) library = {};  // It may have been installed since.
  return library;
}

// By the error numbers of MariaDB's and MySQL's manuals. Neither's header has those of the other.
Impairment mysql_impairment(unsigned error, std::string_view message) {
  // With TLS, the client has a number of its own for what the server says in place of its greeting.
  constexpr std::string_view kUnverified = "cannot be verified: ";
  if (const std::size_t at = message.find(kUnverified); at != message.npos)
    error = leading_number<unsigned>(message.substr(at + kUnverified.size()));
  switch (error) {
    case 1040:  // Too many connections,
    case 1203:  // or too many of this user.
    case 1135:  // No thread can be created.
    case 1226:  // The user has reached a limit.
      return Impairment::kBusy;
    case 1044:  // Access is denied to the database,
    case 1045:  // to the user,
    case 1698:
    case 1142:  // or to a table, a column, a command or a routine.
    case 1143:
    case 1227:
    case 1370:
    case 1129:  // The host is blocked,
    case 1130:  // or has no account.
    case 1820:  // The password has expired.
    case 1862:
    case 3118:  // The account is locked or blocked.
    case 3955:
    case 4150:
    case 4151:
    case 1251:  // The server and the client share no method of authentication.
    case 1524:
    case 2059:
    case 5010:
    case 3159:  // The server demands TLS.
    case 3032:  // It admits only administrators.
      return Impairment::kRefused;
    case 1047:  // A Galera node is not synchronised.
      return Impairment::kLoading;
    default:
      return Impairment::kNone;
  }
}

void restrict_client(MYSQL* connection) {
  const unsigned no = 0;
  const std::size_t max_packet = kMaxReplyBytes;
  // Otherwise the server could ask for this host's files.
  libmariadb().mysql_options(connection, MYSQL_OPT_LOCAL_INFILE, &no);
  libmariadb().mysql_options(connection, MYSQL_OPT_MAX_ALLOWED_PACKET, &max_packet);
  // Other plugins may prompt on the terminal or block. Connector/C has this option since version 3.3.
  libmariadb().mysql_options(connection, MARIADB_OPT_RESTRICTED_AUTH,
                             "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519");
}

class MysqlProbe final : public Probe {
 public:
  using Probe::Probe;
  ~MysqlProbe() override {
    watch_.cancel();
    if (connection_ == nullptr) return;
    // A call in progress must run to its end, and unread rows would be waited for. A closed socket ends both.
    if (waiting_ != 0 || !all_read_) ::shutdown(libmariadb().mysql_get_socket(connection_), SHUT_RDWR);
    for (int round = 0; waiting_ != 0 && round < 100; ++round)
      waiting_ = resume(waiting_ | MYSQL_WAIT_TIMEOUT);
    if (rows_ != nullptr) libmariadb().mysql_free_result(rows_);
    libmariadb().mysql_close(connection_);
  }

 private:
  enum class Step { kLogin, kQuery, kRow };

  void start() override {
    connection_ = libmariadb().mysql_init(nullptr);
    if (connection_ == nullptr || libmariadb().mysql_options(connection_, MYSQL_OPT_NONBLOCK, nullptr) != 0)
      return finish(system_failure(ENOMEM));
    restrict_client(connection_);
    waiting_ = libmariadb().mysql_real_connect_start(
        &connected_, connection_, check_.address.c_str(), check_.login.c_str(), check_.password.c_str(),
        check_.database.empty() ? nullptr : check_.database.c_str(), check_.port, nullptr, 0);
    proceed();
  }

  int resume(int ready) {
    if (step_ == Step::kLogin) return libmariadb().mysql_real_connect_cont(&connected_, connection_, ready);
    if (step_ == Step::kQuery) return libmariadb().mysql_real_query_cont(&query_error_, connection_, ready);
    return libmariadb().mysql_fetch_row_cont(&row_, rows_, ready);
  }

  void on_ready(std::uint32_t events) {
    watch_.cancel();
    if (received_too_much(libmariadb().mysql_get_socket(connection_))) return finish(reply_too_long());
    waiting_ = resume(((events & ~EPOLLOUT) != 0 ? MYSQL_WAIT_READ : 0) |
                      ((events & EPOLLOUT) != 0 ? MYSQL_WAIT_WRITE : 0));
    proceed();
  }

  void proceed() {
    while (waiting_ == 0 && !finished()) next_step();
    if (finished()) return;
    watch_or_finish(watch_, libmariadb().mysql_get_socket(connection_),
                    (waiting_ & MYSQL_WAIT_WRITE) != 0 ? EPOLLOUT : EPOLLIN);
  }

  void next_step() {
    if (const unsigned error = libmariadb().mysql_errno(connection_); error != 0) {
      const std::string_view message = libmariadb().mysql_error(connection_);
      return finish(library_failure(message, mysql_impairment(error, message)));
    }
    if (step_ == Step::kLogin) {
      step_ = Step::kQuery;
      waiting_ = libmariadb().mysql_real_query_start(&query_error_, connection_, check_.request.c_str(),
                                                     check_.request.size());
      return;
    }
    if (step_ == Step::kQuery) rows_ = libmariadb().mysql_use_result(connection_);
    all_read_ = step_ == Step::kQuery ? rows_ == nullptr : row_ == nullptr;
    if (all_read_)
      return finish(row_count_ > 0 ? passed("The query returned rows")
                                   : failed("The query returned no rows"));
    if (step_ == Step::kRow && ++row_count_ % 64 == 0 &&
        received_too_much(libmariadb().mysql_get_socket(connection_)))
      return finish(reply_too_long());
    step_ = Step::kRow;
    waiting_ = libmariadb().mysql_fetch_row_start(&row_, rows_);
  }

  MYSQL* connection_ = nullptr;
  MYSQL* connected_ = nullptr;
  MYSQL_RES* rows_ = nullptr;
  MYSQL_ROW row_ = nullptr;
  Step step_ = Step::kLogin;
  int waiting_ = 0, query_error_ = 0;
  std::size_t row_count_ = 0;
  bool all_read_ = false;
  Watch watch_{context_.poller, [this](std::uint32_t events) { on_ready(events); }};
};

}  // namespace

Result<void> load_mysql_library() { return libmariadb().loaded(); }

Result<std::string> mysql_replication(const LocalServer& server) {
  const Libmariadb& library = libmariadb();
  if (const auto loaded = library.loaded(); !loaded) return fail(loaded.error());
  const std::unique_ptr<MYSQL, decltype(library.mysql_close)> owner(library.mysql_init(nullptr),
                                                                    library.mysql_close);
  MYSQL* connection = owner.get();
  if (connection == nullptr) return fail(Errc::kIo, "There is no memory for a connection");
  restrict_client(connection);
  if (library.mysql_real_connect(connection, nullptr, server.login.c_str(), server.password.c_str(), nullptr,
                                 0, server.socket.c_str(), 0) != nullptr)
    library.mysql_query(connection, "SHOW SLAVE STATUS");
  MYSQL_RES* rows = library.mysql_errno(connection) == 0 ? library.mysql_use_result(connection) : nullptr;
  MYSQL_ROW row = rows != nullptr ? library.mysql_fetch_row(rows) : nullptr;
  std::string text;
  for (const MYSQL_FIELD* field = nullptr;
       row != nullptr && (field = library.mysql_fetch_field(rows)) != nullptr; ++row)
    if (*row != nullptr && is_one_of(field->name,
                                     "Slave_IO_Running Slave_SQL_Running Last_IO_Errno Last_SQL_Errno "
                                     "Seconds_Behind_Master"))
      text += fmt::format("{}:{}\n", field->name, *row);
  const std::string error = library.mysql_error(connection);
  if (rows != nullptr) library.mysql_free_result(rows);
  if (!error.empty()) return fail(Errc::kIo, "{}", error);
  return text;
}

ProbePtr mysql_probe(Context& context, const Check& check) {
  return std::make_unique<MysqlProbe>(context, check);
}

}  // namespace systole::balancer::checks
