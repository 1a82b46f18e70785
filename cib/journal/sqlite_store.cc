#include "cib/journal/sqlite_store.h"

#include <sqlite3.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <utility>

#include "base/sha256.h"
#include "cib/journal/sqlite_file.h"

namespace systole::cib {
namespace {

// Entries of kMajorityNote do not count among those that are shown, so they need a limit of their own.
constexpr std::int64_t kMostRows = 100'000;
constexpr std::size_t kRowsPerTrim =
    512;  // The most that one trim drops, and the least between two searches.
constexpr std::uint64_t kPlenty = 64;          // So many times the log's blocks must be free to reserve them.
// Locks within this process only, and the log's index in its memory: six system calls less for each commit.
// Other processes cannot open the file meanwhile.
constexpr const char* kLocking = "unix-excl";
constexpr const char* kColumns =
    "sequence, admin_epoch, epoch, num_updates, digest, author, written, patch, document, note, chain";

constexpr const char* kWithoutDocument =
    "sequence, admin_epoch, epoch, num_updates, digest, author, written, patch, '', note, chain";

constexpr const char* kCreate =
    "CREATE TABLE IF NOT EXISTS entry (sequence INTEGER PRIMARY KEY, admin_epoch INTEGER NOT NULL,"
    " epoch INTEGER NOT NULL, num_updates INTEGER NOT NULL, digest TEXT NOT NULL, author TEXT NOT NULL,"
    " written INTEGER NOT NULL, patch TEXT NOT NULL, document TEXT NOT NULL, note TEXT NOT NULL,"
    " chain TEXT NOT NULL);"
    "CREATE INDEX IF NOT EXISTS whole ON entry (sequence) WHERE document <> ''";

constexpr const char* kCreateRecords =
    "CREATE TABLE IF NOT EXISTS record (key TEXT PRIMARY KEY, value TEXT NOT NULL)";

class Statement {
 public:
  Statement(sqlite3* db, const std::string& sql) {
    if (sqlite3_prepare_v2(db, sql.c_str(), -1, &statement_, nullptr) != SQLITE_OK) statement_ = nullptr;
  }
  ~Statement() { sqlite3_finalize(statement_); }
  Statement(const Statement&) = delete;
  Statement& operator=(const Statement&) = delete;
  sqlite3_stmt* get() const { return statement_; }
  int step() const { return statement_ == nullptr ? SQLITE_ERROR : sqlite3_step(statement_); }

 private:
  sqlite3_stmt* statement_ = nullptr;
};

std::string text(sqlite3_stmt* row, int column) {
  const auto* data = reinterpret_cast<const char*>(sqlite3_column_text(row, column));
  const int size = sqlite3_column_bytes(row, column);
  return data == nullptr ? std::string() : std::string(data, static_cast<std::size_t>(size));
}

std::uint64_t number(sqlite3_stmt* row, int column) {
  return static_cast<std::uint64_t>(sqlite3_column_int64(row, column));
}

void put(sqlite3_stmt* to, int index, const std::string& value) {
  sqlite3_bind_text64(to, index, value.data(), value.size(), SQLITE_STATIC, SQLITE_UTF8);
}

void put(sqlite3_stmt* to, int index, std::uint64_t value) {
  sqlite3_bind_int64(to, index, static_cast<sqlite3_int64>(value));
}

// Under this name SQLite reads the file alone, and needs no write-ahead log.
std::string immutable_uri(const std::string& path) {
  std::string uri = "file:";
  for (const char letter : path) uri += fmt::format("%{:02X}", static_cast<unsigned char>(letter));
  return uri + "?immutable=1";
}

StoredEntry read_row(sqlite3_stmt* row) {
  StoredEntry out;
  out.sequence = out.entry.sequence = sqlite3_column_int64(row, 0);
  out.entry.version = {number(row, 1), number(row, 2), number(row, 3)};
  out.entry.digest = text(row, 4);
  out.entry.author = text(row, 5);
  out.entry.when = WallTime(Duration(sqlite3_column_int64(row, 6)));
  out.entry.patch = text(row, 7);
  out.entry.document = text(row, 8);
  out.entry.note = text(row, 9);
  out.chain = text(row, 10);
  return out;
}

}  // namespace

std::string chain_digest(const std::string& previous, const JournalEntry& e) {
  const std::string head = fmt::format("{}\n{}\n{}\n{}\n", previous, to_string(e.version), e.digest,
                                       e.when.time_since_epoch().count());
  Sha256 sha;
  for (const std::string* s : {&head, &e.author, &e.patch, &e.document, &e.note}) {
    sha.add(std::to_string(s->size()) + ":");
    sha.add(*s);
  }
  return hex(sha.finish());
}

SqliteStore::SqliteStore(SqliteStore&& other) noexcept { *this = std::move(other); }

SqliteStore& SqliteStore::operator=(SqliteStore&& other) noexcept {
  std::swap(path_, other.path_);
  std::swap(read_error_, other.read_error_);
  std::swap(db_, other.db_);
  std::swap(begin_, other.begin_);
  std::swap(insert_, other.insert_);
  std::swap(commit_, other.commit_);
  std::swap(log_pages_, other.log_pages_);
  std::swap(chain_, other.chain_);
  std::swap(trim_before_, other.trim_before_);
  std::swap(rows_until_trim_, other.rows_until_trim_);
  return *this;
}

SqliteStore::~SqliteStore() {
  for (sqlite3_stmt* statement : {begin_, insert_, commit_}) sqlite3_finalize(statement);
  sqlite3_close(db_);
}

std::unexpected<Error> SqliteStore::failure(const char* what) const {
  const int code = sqlite3_errcode(db_) & 0xff;
  if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB)
    return fail(Errc::kCorrupt, "{} the journal {}: {}", what, path_, sqlite3_errmsg(db_));
  const char* const remedy =
      code == SQLITE_FULL       ? "; make room on its file system"
      : code == SQLITE_CANTOPEN ? "; its directory must exist and be writable for this user"
      : code == SQLITE_ERROR ? "; its tables are not those that Systole writes. Restore it from a backup, or "
                               "move it away to get the CIB from the other nodes"
                             : "";
  return fail(Errc::kIo, "{} the journal {}: {}{}", what, path_, sqlite3_errmsg(db_), remedy);
}

Result<void> SqliteStore::run(const char* sql) {
  if (sqlite3_exec(db_, sql, nullptr, nullptr, nullptr) == SQLITE_OK) return {};
  return failure("cannot use");
}

Result<SqliteStore> SqliteStore::attach(const std::string& path, Mode mode) {
  SqliteStore store;
  store.path_ = path;
  int flags = mode == Mode::kReadOnly ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
  std::string name = path;
  if (has_no_room_for_log(path)) {
    if (mode == Mode::kWrite) return fail(Errc::kIo, "cannot write the journal {}: its disk is full", path);
    name = immutable_uri(path);
    flags |= SQLITE_OPEN_URI;
  }
  if (mode == Mode::kWrite) create_private_file(path);
  if (sqlite3_open_v2(name.c_str(), &store.db_, flags, kLocking) != SQLITE_OK)
    return store.failure("cannot open");
  sqlite3_busy_timeout(store.db_, 2000);
  if (mode == Mode::kReadOnly) return store;
  if (auto ok = store.prepare(); !ok) return fail(std::move(ok.error()));
  bool complete = false;
  const auto last = store.rows(0, 1, true, complete);
  if (!complete) return fail(store.read_error_);
  if (!last.empty()) store.chain_ = last[0].chain;
  return store;
}

Result<void> SqliteStore::prepare() {
  for (const char* sql :
       {"PRAGMA journal_mode=WAL", "PRAGMA synchronous=FULL", "PRAGMA cache_size=-256", kCreate})
    if (auto ok = run(sql); !ok) return ok;
  // Instead of SQLite's own checkpoints, which would come within a commit.
  const auto note = [](void* count, sqlite3*, const char*, int pages) {
    *static_cast<int*>(count) = pages;
    return SQLITE_OK;
  };
  sqlite3_wal_hook(db_, note, log_pages_.get());
  const std::string insert =
      fmt::format("INSERT INTO entry ({}) VALUES (NULL,?,?,?,?,?,?,?,?,?,?)", kColumns);
  const auto ready = [this](const char* sql, sqlite3_stmt*& statement) {
    return sqlite3_prepare_v3(db_, sql, -1, SQLITE_PREPARE_PERSISTENT, &statement, nullptr) == SQLITE_OK;
  };
  if (ready("BEGIN IMMEDIATE", begin_) && ready(insert.c_str(), insert_) && ready("COMMIT", commit_))
    return upgrade();
  return failure("cannot use");
}

// Version 1 adds a table that older releases ignore.
Result<void> SqliteStore::upgrade() {
  const Statement version(db_, "PRAGMA user_version");
  if (version.step() != SQLITE_ROW) return failure("cannot read");
  const std::uint64_t found = number(version.get(), 0);
  sqlite3_reset(version.get());
  if (found != 0) return kJournalFormat.check(path_, found);
  // A full disk must not keep the node from starting: the next attach() tries again.
  if (!run(fmt::format("BEGIN IMMEDIATE; {}; PRAGMA user_version = {}; COMMIT", kCreateRecords,
                       kJournalFormat.newest)
               .c_str()))
    (void)run("ROLLBACK");
  return {};
}

Result<Journal::Records> SqliteStore::records() const {
  Journal::Records records;
  const Statement table(db_, "SELECT 1 FROM sqlite_master WHERE name = 'record'");
  if (table.step() == SQLITE_DONE) return records;
  const Statement all(db_, "SELECT key, value FROM record");
  int status = all.step();
  for (; status == SQLITE_ROW; status = all.step()) records.emplace(text(all.get(), 0), text(all.get(), 1));
  if (status != SQLITE_DONE) return failure("cannot read");
  return records;
}

Result<void> SqliteStore::store(const Journal::Records& records) {
  if (auto ok = step(begin_, "cannot use"); !ok) return ok;
  Result<void> result = run(kCreateRecords);
  const Statement insert(db_, "INSERT OR REPLACE INTO record (key, value) VALUES (?,?)");
  if (result && insert.get() == nullptr) result = failure("cannot write");
  for (auto record = records.begin(); result && record != records.end(); ++record) {
    put(insert.get(), 1, record->first);
    put(insert.get(), 2, record->second);
    result = step(insert.get(), "cannot write");
  }
  if (result) result = step(commit_, "cannot write");
  if (!result) (void)run("ROLLBACK");
  return result;
}

void SqliteStore::drop_autoincrement() {
  const Statement old(db_, "SELECT 1 FROM sqlite_master WHERE name = 'entry' AND sql LIKE '%AUTOINCREMENT%'");
  if (old.step() != SQLITE_ROW) return;
  sqlite3_reset(old.get());
  const std::string copy = fmt::format("INSERT INTO entry ({0}) SELECT {0} FROM entry_before", kColumns);
  for (const char* sql :
       {"BEGIN IMMEDIATE", "DROP INDEX IF EXISTS whole", "ALTER TABLE entry RENAME TO entry_before", kCreate,
        copy.c_str(), "DROP TABLE entry_before", "COMMIT"}) {
    if (run(sql)) continue;
    (void)run("ROLLBACK");
    return;
  }
  checkpoint();
}

void SqliteStore::checkpoint() {
  int pages = 0, moved = 0;
  const int status = sqlite3_wal_checkpoint_v2(db_, nullptr, SQLITE_CHECKPOINT_PASSIVE, &pages, &moved);
  if (status == SQLITE_OK && moved == pages) *log_pages_ = 0;
}

void SqliteStore::tidy() {
  if (*log_pages_ > 0) checkpoint();
  reserve_log();
}

// Zeroes at the log's end are no part of it: no frame has their salt.
void SqliteStore::reserve_log() {
  static constexpr char kZeroes[4096] = {};
  static constexpr sqlite3_int64 kSize = (kLogPages + kLogPages / 4) * (4096 + 24);
  sqlite3_file* log = nullptr;
  sqlite3_int64 size = 0;
  struct statvfs room {};
  if (sqlite3_file_control(db_, "main", SQLITE_FCNTL_JOURNAL_POINTER, &log) != SQLITE_OK || log == nullptr ||
      log->pMethods == nullptr || log->pMethods->xFileSize(log, &size) != SQLITE_OK || size >= kSize ||
      ::statvfs(path_.c_str(), &room) != 0 || room.f_bavail * room.f_frsize < kPlenty * kSize)
    return;
  for (sqlite3_int64 at = size; at < kSize; at += sizeof kZeroes)
    if (log->pMethods->xWrite(log, kZeroes, sizeof kZeroes, at) != SQLITE_OK) return;
  (void)log->pMethods->xSync(log, SQLITE_SYNC_NORMAL);
}

Result<void> SqliteStore::check() {
  const Statement statement(db_, "PRAGMA quick_check(1)");
  if (statement.step() != SQLITE_ROW) return failure("cannot check");
  const std::string verdict = text(statement.get(), 0);
  if (verdict == "ok") return {};
  return fail(Errc::kCorrupt, "the journal {} is damaged: {}", path_, verdict);
}

std::vector<StoredEntry> SqliteStore::rows(std::int64_t after, std::size_t most, bool backwards,
                                           bool& complete) {
  return select(kColumns, fmt::format("WHERE sequence > ? ORDER BY sequence {}", backwards ? "DESC" : "ASC"),
                after, most, complete);
}

std::vector<StoredEntry> SqliteStore::changes(std::size_t most, bool& complete) {
  return select(kWithoutDocument,
                fmt::format("WHERE sequence > ? AND note <> '{}' ORDER BY sequence DESC", kMajorityNote), 0,
                most, complete);
}

std::vector<StoredEntry> SqliteStore::select(const std::string& columns, const std::string& which,
                                             std::int64_t after, std::size_t most, bool& complete) {
  std::vector<StoredEntry> out;
  const Statement statement(db_, fmt::format("SELECT {} FROM entry {} LIMIT ?", columns, which));
  complete = false;
  if (statement.get() == nullptr) {
    read_error_ = failure("cannot read").error();
    return out;
  }
  sqlite3_bind_int64(statement.get(), 1, after);
  sqlite3_bind_int64(statement.get(), 2, static_cast<sqlite3_int64>(std::min<std::size_t>(most, 1U << 30)));
  int status = statement.step();
  for (; status == SQLITE_ROW; status = statement.step()) out.push_back(read_row(statement.get()));
  complete = status == SQLITE_DONE;
  if (!complete) read_error_ = failure("cannot read").error();
  return out;
}

std::int64_t SqliteStore::newest_whole(std::int64_t before) const {
  const Statement statement(
      db_, fmt::format("SELECT max(sequence) FROM entry WHERE document <> '' AND sequence < {}", before));
  return statement.step() == SQLITE_ROW ? sqlite3_column_int64(statement.get(), 0) : 0;
}

Result<void> SqliteStore::step(sqlite3_stmt* statement, const char* what) {
  Result<void> result;
  if (sqlite3_step(statement) != SQLITE_DONE) result = failure(what);
  sqlite3_reset(statement);
  return result;
}

Result<void> SqliteStore::insert(const JournalEntry& e, const std::string& chain) {
  put(insert_, 1, e.version.admin_epoch);
  put(insert_, 2, e.version.epoch);
  put(insert_, 3, e.version.num_updates);
  put(insert_, 4, e.digest);
  put(insert_, 5, e.author);
  put(insert_, 6, static_cast<std::uint64_t>(e.when.time_since_epoch().count()));
  put(insert_, 7, e.patch);
  put(insert_, 8, e.document);
  put(insert_, 9, e.note);
  put(insert_, 10, chain);
  auto result = step(insert_, "cannot write");
  sqlite3_clear_bindings(insert_);
  return result;
}

Result<void> SqliteStore::append(const std::vector<const JournalEntry*>& entries) {
  if (auto ok = step(begin_, "cannot use"); !ok) return ok;
  std::string chain = chain_;
  Result<void> result;
  for (const JournalEntry* e : entries) {
    chain = chain_digest(chain, *e);
    if (result = insert(*e, chain); !result) break;
  }
  if (result) result = step(commit_, "cannot write");
  if (!result) {
    sqlite3_exec(db_, "ROLLBACK", nullptr, nullptr, nullptr);
    return result;
  }
  chain_ = std::move(chain);
  rows_until_trim_ -= std::min(rows_until_trim_, entries.size());
  return result;
}

// 0: all rows are needed, or they cannot be read.
std::int64_t SqliteStore::first_needed() const {
  const Statement shown(db_,
                        fmt::format("SELECT sequence FROM entry WHERE note <> '{}' ORDER BY sequence DESC "
                                    "LIMIT 1 OFFSET {}",
                                    kMajorityNote, kShownEntries - 1));
  const Statement last(db_, "SELECT max(sequence) FROM entry");
  const int status = shown.step();
  if ((status != SQLITE_ROW && status != SQLITE_DONE) || last.step() != SQLITE_ROW) return 0;
  const std::int64_t oldest_shown = status == SQLITE_ROW ? sqlite3_column_int64(shown.get(), 0) : 0;
  return newest_whole(
      std::max<std::int64_t>(oldest_shown, sqlite3_column_int64(last.get(), 0) - kMostRows + 1));
}

bool SqliteStore::trim() {
  if (rows_until_trim_ == 0) {
    rows_until_trim_ = kRowsPerTrim;
    trim_before_ = first_needed();
  }
  if (trim_before_ == 0) return false;
  const std::string drop =
      fmt::format("DELETE FROM entry WHERE sequence < min({}, (SELECT min(sequence) FROM entry) + {})",
                  trim_before_, kRowsPerTrim);
  if (!run(drop.c_str()) || std::cmp_less(sqlite3_changes(db_), kRowsPerTrim)) trim_before_ = 0;
  return trim_before_ != 0;
}

}  // namespace systole::cib
