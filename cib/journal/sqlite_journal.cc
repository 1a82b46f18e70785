#include "cib/journal/sqlite_journal.h"

#include <fcntl.h>
#include <pthread.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <cstdio>
#include <cstring>
#include <deque>
#include <future>
#include <mutex>
#include <sstream>
#include <system_error>
#include <thread>

#include "base/os/fd.h"
#include "base/os/state_files.h"
#include "cib/journal/journal_restore.h"
#include "cib/journal/sqlite_file.h"
#include "cib/journal/sqlite_store.h"

namespace systole::cib {
namespace {

constexpr std::size_t kMaxBatch = 256;
constexpr Milliseconds kQuiet{200};  // Without an entry, until the file is tidied.
constexpr Milliseconds kReserve{2};  // Likewise, until a word in reserve is said.
constexpr Seconds kRecordsRetry{2};  // Likewise, until refused records are tried again.
constexpr std::size_t kReaders = 4;
constexpr std::size_t kAll = static_cast<std::size_t>(-1);
constexpr const char* kSuffixes[] = {"", "-wal", "-shm"};  // Of SQLite's files.

// The file `majority` has one line: this prefix, the format's version, and a view's sequence and
// representative.
constexpr std::string_view kMajorityPrefix = "systole-majority ";
constexpr StoredFormat kMajorityFormat{"majority file", 1};
constexpr const char* kMajorityKey = "";  // Of the record that is written to that file instead of the table.

std::string majority_text(RingId view) {
  return fmt::format("{}{} {} {}\n", kMajorityPrefix, kMajorityFormat.newest, view.sequence,
                     raw(view.representative));
}

bool exists(const std::string& path, std::uint64_t* size = nullptr) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return false;
  if (size != nullptr) *size = static_cast<std::uint64_t>(status.st_size);
  return true;
}

// Names in the folder of `path` are as they are now, also after a power loss.
Result<void> sync_folder(const std::string& path) {
  const std::string folder = path.substr(0, path.rfind('/') + 1);
  const Fd fd(::open(folder.empty() ? "." : folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd.open() && ::fsync(fd.get()) == 0) return {};
  return fail(Errc::kIo, "cannot sync the directory of {}: {}", path, strerror(errno));
}

// A full disk may still take the journal's entries, for which room is set aside. A lack of
// descriptors says nothing about the disk either.
Result<void> write_probe(const std::string& path) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.open() && ::pwrite(file.get(), "\n", 1, 0) == 1 && ::fdatasync(file.get()) == 0) return {};
  const int error = errno;
  if (error == ENOSPC || error == EDQUOT || error == EMFILE || error == ENFILE) return {};
  return fail(Errc::kIo, "cannot write {}: {}", path, strerror(error));
}

}  // namespace

namespace {

// Entries whose fate is known, until the loop takes them. Outlives the journal: tasks of the loop hold it.
class Outcomes {
 public:
  using Done = std::function<void(Result<void>)>;

  void put(std::vector<Done> done, const Result<void>& result) {
    const std::lock_guard lock(mutex_);
    for (Done& d : done) ended_.emplace_back(std::move(d), result);
  }
  // On the loop.
  void take() {
    decltype(ended_) ended;
    {
      const std::lock_guard lock(mutex_);
      ended.swap(ended_);
    }
    for (auto& [done, result] : ended)
      if (done) done(std::move(result));
  }

 private:
  std::mutex mutex_;
  std::vector<std::pair<Done, Result<void>>> ended_;
};

}  // namespace

struct SqliteJournal::State {
  State(std::string p, Timers& t, Logger l) : path(std::move(p)), timers(t), log(std::move(l)) {}

  struct Waiting {
    JournalEntry entry;
    Word word;
    Outcomes::Done done;
    bool quiet = false;    // `done` may wait for collect().
    Records records = {};  // Not empty: instead of `entry`.
  };

  Result<Loaded> load();
  Result<RingId> read_majority() const;
  Result<Restored> read_good(Records& records, std::vector<std::string>& damage);
  Restored salvage(Records& records);
  Result<void> write_repaired(const Restored& restored, const Records& records, const std::string& aside);
  std::string aside() const;
  Result<void> exchange(const std::string& aside);
  void work();
  void write(std::vector<Waiting> batch);
  Result<void> attach();
  void write_records(std::vector<Waiting> batch);
  Result<void> store_records(Records records);
  void tidy();
  void append(Waiting waiting);
  void start_worker();  // With `mutex` held.
  void speak(const std::vector<Waiting>& batch);
  void speak_reserve();
  void answer(std::vector<Waiting> batch, const Result<void>& result);

  const std::string path;
  const std::string repaired = path + ".repaired";  // A new file, until the damaged one is out of its place.
  const std::string majority_path = path.substr(0, path.rfind('/') + 1) + "majority";
  const std::string probe_path = path.substr(0, path.rfind('/') + 1) + "probe";
  const std::unique_ptr<Files> files = state_files({majority_path});
  Timers& timers;
  Logger log;
  std::optional<SqliteStore> store;  // Of the worker once it runs.
  bool gap = true;                   // The worker's: only a whole document may follow.
  bool untidy = false;               // The worker's.
  Records unsaved;                   // The worker's: refused, and to be tried again.
  bool has_majority_file = false;    // Likewise.
  Word reserve;                      // Likewise: kept back.

  std::mutex mutex;
  std::condition_variable wake;
  std::deque<Waiting> queue;
  std::function<void(const Result<void>&)> probed;  // Set while a probe waits for the worker.
  bool ending = false;
  std::uint64_t appended = 0, answered = 0;
  std::uint64_t hurried = 0;  // So many entries' outcomes are told at once.
  const std::shared_ptr<Outcomes> outcomes = std::make_shared<Outcomes>();

  std::mutex speaking;
  bool silent = false;
  std::thread worker;
  std::vector<std::future<void>> readers;  // Of the history. Their end is waited for.
};

SqliteJournal::SqliteJournal(std::string path, Timers& timers, Logger log)
    : state_(std::make_unique<State>(std::move(path), timers, std::move(log))) {}

SqliteJournal::~SqliteJournal() {
  {
    const std::lock_guard lock(state_->mutex);
    state_->ending = true;
  }
  state_->wake.notify_one();
  if (state_->worker.joinable()) state_->worker.join();
}

Result<Journal::Loaded> SqliteJournal::load() { return state_->load(); }

// Good as it stands: opened, checked, restored up to its last row.
Result<Restored> SqliteJournal::State::read_good(Records& records, std::vector<std::string>& damage) {
  std::uint64_t size = 0;
  if (exists(path, &size) && size == 0)
    return fail(Errc::kCorrupt, "the journal {} is empty (0 bytes): it was truncated", path);
  const bool writable = !has_no_room_for_log(path);  // Otherwise each write tries to open it again.
  auto opened =
      SqliteStore::attach(path, writable ? SqliteStore::Mode::kWrite : SqliteStore::Mode::kReadOnly);
  if (!opened) return fail(std::move(opened.error()));
  if (auto ok = opened->check(); !ok) return fail(std::move(ok.error()));
  const std::int64_t whole = opened->newest_whole();
  bool complete = false;
  // One row more than is needed: its chain digest vouches for the first.
  auto rows = opened->rows(std::max<std::int64_t>(0, whole - 2), kAll, false, complete);
  if (!complete && opened->read_error().code != Errc::kCorrupt) return fail(opened->read_error());
  std::optional<std::string> before = std::string();
  if (!rows.empty() && rows[0].sequence < whole) {
    before = rows[0].chain;
    rows.erase(rows.begin());
  } else if (!rows.empty() && rows[0].sequence > 1) {
    before.reset();
  }
  Restored restored = restore(rows, before);
  const bool good =
      complete && restored.findings.empty() && (rows.empty() || restored.up_to == rows.back().sequence);
  if (!good) {
    damage = restored.findings;
    return fail(Errc::kCorrupt, "the journal {} has corrupt entries", path);
  }
  auto stored = opened->records();
  if (!stored) return fail(std::move(stored.error()));
  records = std::move(*stored);
  if (!writable) return restored;
  opened->drop_autoincrement();
  store.emplace(std::move(*opened));
  return restored;
}

// What can still be read of a damaged file, from both ends.
Restored SqliteJournal::State::salvage(Records& records) {
  auto opened = SqliteStore::attach(path, SqliteStore::Mode::kReadOnly);
  if (!opened) return {};
  records = opened->records().value_or(Records{});
  bool complete = false;
  std::vector<StoredEntry> rows = opened->rows(0, kAll, false, complete);
  if (!complete) {
    bool unused = false;
    for (StoredEntry& row : opened->rows(rows.empty() ? 0 : rows.back().sequence, kAll, true, unused))
      rows.push_back(std::move(row));
    std::sort(rows.begin(), rows.end(), [](const auto& a, const auto& b) { return a.sequence < b.sequence; });
  }
  return restore(rows, std::nullopt);
}

// Complete and on the disk when this returns: nothing of the damaged file is touched before.
Result<void> SqliteJournal::State::write_repaired(const Restored& restored, const Records& records,
                                                  const std::string& aside) {
  for (const char* suffix : kSuffixes) std::remove((repaired + suffix).c_str());
  {
    auto opened = SqliteStore::attach(repaired, SqliteStore::Mode::kWrite);
    if (!opened) return fail(std::move(opened.error()));
    if (auto ok = opened->store(records); !ok) return ok;
    if (restored.document) {
      JournalEntry entry;
      entry.version = restored.version;
      entry.digest = restored.digest;
      entry.when = std::chrono::time_point_cast<Duration>(std::chrono::system_clock::now());
      entry.document = restored.document->serialize();
      entry.note = fmt::format("restored from {}", aside);
      if (auto ok = opened->append({&entry}); !ok) return ok;
    }
  }
  // Closing moves the log's content to the file and removes the log, if the disk lets it.
  if (exists(repaired + "-wal")) return fail(Errc::kIo, "cannot write the journal {}", repaired);
  return sync_folder(repaired);
}

// Where the damaged file goes. If it is there already, and only the rest is missing: the same name.
std::string SqliteJournal::State::aside() const {
  const auto name = [this](int n) { return fmt::format("{}.damaged-{}", path, n); };
  int n = 1;
  while (exists(name(n))) ++n;
  return name(exists(path) || n == 1 ? n : n - 1);
}

// The file itself goes first: as long as it is there, the next start repairs it again, and once it is gone
// the next start finishes this.
Result<void> SqliteJournal::State::exchange(const std::string& aside) {
  for (const char* suffix : kSuffixes) {
    const std::string from = path + suffix, to = aside + suffix;
    if (exists(from) && std::rename(from.c_str(), to.c_str()) != 0)
      return fail(Errc::kIo, "the damaged journal {} cannot be moved to {}: {}", from, to, strerror(errno));
  }
  if (auto synced = sync_folder(path); !synced) return synced;
  if (std::rename(repaired.c_str(), path.c_str()) != 0)
    return fail(Errc::kIo, "the repaired journal {} cannot be moved to {}: {}", repaired, path,
                strerror(errno));
  return sync_folder(path);
}

Result<RingId> SqliteJournal::State::read_majority() const {
  const auto content = files->read(majority_path);
  if (!content && content.error().code == Errc::kNotFound) return RingId{};
  if (!content) return fail(content.error());
  const std::string_view text = as_text(*content);
  if (auto known = kMajorityFormat.check(majority_path, version_after(kMajorityPrefix, text)); !known)
    return fail(std::move(known.error()));
  std::istringstream fields{std::string(text)};
  std::string word;
  std::uint64_t sequence = 0;
  std::uint32_t representative = 0;
  fields >> word >> word >> sequence >> representative;
  const RingId view{sequence, NodeId{representative}};
  if (majority_text(view) == text) return view;
  log.warning("Ignoring the damaged file {}", majority_path);
  return RingId{};
}

Result<Journal::Loaded> SqliteJournal::State::load() {
  if (auto supported = check_journal_format(path); !supported) return fail(std::move(supported.error()));
  const auto majority = read_majority();
  if (!majority) return fail(majority.error());
  if (auto restricted = restrict_journal_files(path); !restricted)
    log.warning("{}", restricted.error().message);
  Loaded loaded;
  loaded.unsaved_majority = *majority;
  if (!exists(path) && exists(repaired)) {
    const std::string kept = aside();
    if (auto ok = exchange(kept); !ok) return fail(std::move(ok.error()));
    loaded.damage.push_back(
        fmt::format("the journal {} was damaged and its repair was interrupted; the repair is now complete, "
                    "and the damaged file is kept as {}",
                    path, kept));
  }
  std::vector<std::string> details;
  auto good = read_good(loaded.records, details);
  if (good) {
    loaded.document = std::move(good->document);
    return loaded;
  }
  if (good.error().code != Errc::kCorrupt) return fail(std::move(good.error()));
  Restored restored = salvage(loaded.records);
  const std::string kept = aside();
  if (auto ok = write_repaired(restored, loaded.records, kept); !ok) return fail(std::move(ok.error()));
  if (auto ok = exchange(kept); !ok) return fail(std::move(ok.error()));
  auto opened = SqliteStore::attach(path, SqliteStore::Mode::kWrite);
  if (!opened) return fail(std::move(opened.error()));
  store.emplace(std::move(*opened));
  loaded.damage.push_back(good.error().message);
  for (std::string& detail : details) loaded.damage.push_back(std::move(detail));
  const std::string outcome =
      restored.document ? fmt::format("configuration {} was restored from it", to_string(restored.version))
                        : std::string("nothing in it could be used");
  loaded.damage.push_back(fmt::format(
      "{}; the damaged file is kept as {}. Any newer versions will come from the other nodes when this one "
      "joins them; if it is the only node, check the configuration with `cibadmin -Q`",
      outcome, kept));
  loaded.document = std::move(restored.document);
  return loaded;
}

void SqliteJournal::append(JournalEntry entry, std::function<void(Result<void>)> done) {
  state_->append({std::move(entry), {}, std::move(done), false});
}

void SqliteJournal::append_quietly(JournalEntry entry, Word word, std::function<void(Result<void>)> done) {
  state_->append({std::move(entry), std::move(word), std::move(done), true});
}

void SqliteJournal::store(Records records, std::function<void(Result<void>)> done) {
  if (records.empty()) return done({});
  state_->append({{}, {}, std::move(done), false, std::move(records)});
}

void SqliteJournal::note_unsaved_majority(RingId view) { store({{kMajorityKey, majority_text(view)}}, {}); }

void SqliteJournal::State::append(Waiting waiting) {
  {
    const std::lock_guard lock(mutex);
    queue.push_back(std::move(waiting));
    ++appended;
    start_worker();
  }
  wake.notify_one();
}

void SqliteJournal::probe(const std::function<void(const Result<void>&)>& done) {
  {
    const std::lock_guard lock(state_->mutex);
    state_->probed = done;
    state_->start_worker();
  }
  state_->wake.notify_one();
}

void SqliteJournal::State::start_worker() {
  if (worker.joinable()) return;
  worker = std::thread([this] {
    pthread_setname_np(pthread_self(), "journal");
    work();
  });
}

void SqliteJournal::collect() {
  {
    const std::lock_guard lock(state_->mutex);
    state_->hurried = state_->appended;
  }
  state_->outcomes->take();
}

void SqliteJournal::silence() {
  const std::lock_guard lock(state_->speaking);
  state_->silent = true;
}

void SqliteJournal::State::work() {
  while (true) {
    std::vector<Waiting> batch;
    {
      std::unique_lock lock(mutex);
      const auto called = [this] { return ending || !queue.empty() || probed; };
      if (reserve.say && !wake.wait_for(lock, kReserve, called)) {
        lock.unlock();
        speak_reserve();
        continue;
      }
      if (untidy && !wake.wait_for(lock, kQuiet, called)) {
        lock.unlock();
        tidy();
        continue;
      }
      if (!unsaved.empty() && !wake.wait_for(lock, kRecordsRetry, called)) {
        lock.unlock();
        (void)store_records({});
        continue;
      }
      wake.wait(lock, called);
      if (auto done = std::exchange(probed, nullptr)) {
        lock.unlock();
        timers.post([done = std::move(done), result = write_probe(probe_path)] { done(result); });
        continue;
      }
      if (queue.empty()) return;
      const bool entries = queue.front().records.empty();  // A batch is of one kind.
      while (!queue.empty() && batch.size() < kMaxBatch && queue.front().records.empty() == entries) {
        batch.push_back(std::move(queue.front()));
        queue.pop_front();
      }
    }
    if (batch.front().records.empty())
      write(std::move(batch));
    else
      write_records(std::move(batch));
    if (store) store->trim();  // Also here, for a journal that is never quiet.
    if (store && store->log_is_long()) store->checkpoint();
  }
}

void SqliteJournal::State::tidy() {
  untidy = store && store->trim();
  if (store) store->tidy();
}

Result<void> SqliteJournal::State::attach() {
  if (store) return {};
  auto opened = SqliteStore::attach(path, SqliteStore::Mode::kWrite);
  if (!opened) return fail(std::move(opened.error()));
  store.emplace(std::move(*opened));
  return {};
}

void SqliteJournal::State::write_records(std::vector<Waiting> batch) {
  Records records;
  for (auto w = batch.rbegin(); w != batch.rend(); ++w) records.merge(w->records);  // The newest wins.
  const Result<void> result = store_records(std::move(records));
  answer(std::move(batch), result);
}

// Together with those that were refused before.
Result<void> SqliteJournal::State::store_records(Records records) {
  records.merge(std::exchange(unsaved, {}));
  if (auto majority = records.extract(kMajorityKey)) {
    if (!files->write_atomic(majority_path, as_bytes(majority.mapped()), 0600))
      unsaved.insert(std::move(majority));
  }
  if (records.empty()) return {};
  Result<void> result = attach();
  if (result) result = store->store(records);
  untidy = true;
  if (!result) unsaved.merge(records);
  return result;
}

void SqliteJournal::State::write(std::vector<Waiting> batch) {
  if (gap) {  // Up to the first whole document there is nothing to add to.
    const auto whole =
        std::find_if(batch.begin(), batch.end(), [](const Waiting& w) { return !w.entry.document.empty(); });
    std::vector<Waiting> refused(std::make_move_iterator(batch.begin()), std::make_move_iterator(whole));
    batch.erase(batch.begin(), whole);
    answer(std::move(refused),
           fail(Errc::kIo,
                "the journal {} has a gap after a failed write: it is waiting for a full copy of the CIB",
                path));
    if (batch.empty()) return;
  }
  if (auto attached = attach(); !attached) return answer(std::move(batch), attached);
  std::vector<const JournalEntry*> entries;
  entries.reserve(batch.size());
  for (const Waiting& w : batch) entries.push_back(&w.entry);
  const Result<void> result = store->append(entries);
  untidy = true;
  gap = !result;
  if (result) speak(batch);
  if (!result) store.reset();  // Opened anew for the next attempt: nothing half done stays.
  answer(std::move(batch), result);
  // A full disk takes new content for a file that exists, but no new file.
  if (result && !has_majority_file)
    has_majority_file = exists(majority_path) ||
                        files->write_atomic(majority_path, as_bytes(majority_text({})), 0600).has_value();
}

// Only the newest word may be kept back: so it waits for no more than the end of its author's changes.
void SqliteJournal::State::speak(const std::vector<Waiting>& batch) {
  if (reserve.say && reserve.whom != batch.front().word.whom) speak_reserve();
  reserve = {};
  const std::lock_guard lock(speaking);
  std::vector<std::uint64_t> spoken_to;
  for (auto w = batch.rbegin(); w != batch.rend() && !silent; ++w) {
    if (!w->word.say || std::find(spoken_to.begin(), spoken_to.end(), w->word.whom) != spoken_to.end())
      continue;
    spoken_to.push_back(w->word.whom);
    if (w == batch.rbegin() && w->word.in_reserve)
      reserve = w->word;
    else
      w->word.say();
  }
}

void SqliteJournal::State::speak_reserve() {
  const Word word = std::exchange(reserve, {});
  const std::lock_guard lock(speaking);
  if (word.say && !silent) word.say();
}

void SqliteJournal::State::answer(std::vector<Waiting> batch, const Result<void>& result) {
  if (batch.empty()) return;
  bool at_once = !result;
  std::vector<Outcomes::Done> done;
  for (Waiting& w : batch) {
    at_once = at_once || !w.quiet;
    done.push_back(std::move(w.done));
  }
  outcomes->put(std::move(done), result);
  {
    // After they were put: who hurries from now on finds them.
    const std::lock_guard lock(mutex);
    at_once = at_once || hurried > answered;
    answered += batch.size();
  }
  if (at_once) timers.post([o = outcomes] { o->take(); });
}

namespace {

std::unexpected<Error> unreadable(const SqliteStore& store, const std::string& path) {
  if (store.read_error().code != Errc::kCorrupt) return fail(store.read_error());
  return fail(Errc::kCorrupt, "the journal {} cannot be read: restart the daemon, which repairs it", path);
}

Result<std::vector<JournalEntry>> read_changes(const std::string& path, std::size_t most) {
  if (!exists(path)) return std::vector<JournalEntry>{};
  auto opened = SqliteStore::attach(path, SqliteStore::Mode::kReadOnly);
  if (!opened) return fail(std::move(opened.error()));
  bool complete = false;
  std::vector<JournalEntry> out;
  for (StoredEntry& row : opened->changes(most, complete)) out.push_back(std::move(row.entry));
  if (!complete && out.size() < most) return unreadable(*opened, path);
  return out;
}

class FileReader : public JournalReader {
 public:
  explicit FileReader(std::string path) : path_(std::move(path)) {}

  Result<std::vector<JournalEntry>> history(std::size_t most) override { return read_changes(path_, most); }

  Result<std::vector<JournalEntry>> range(std::int64_t first, std::int64_t last) override {
    auto opened = SqliteStore::attach(path_, SqliteStore::Mode::kReadOnly);
    if (!opened) return fail(std::move(opened.error()));
    const std::int64_t after = std::max<std::int64_t>(opened->newest_whole(first) - 1, 0);
    const auto count = static_cast<std::size_t>(std::max<std::int64_t>(last - after, 0));
    bool complete = false;
    std::vector<JournalEntry> out;
    for (StoredEntry& row : opened->rows(after, count, false, complete))
      if (row.sequence <= last) out.push_back(std::move(row.entry));
    if (!complete) return unreadable(*opened, path_);
    return out;
  }

 private:
  std::string path_;
};

}  // namespace

Result<std::vector<JournalEntry>> SqliteJournal::history(std::size_t most) {
  return read_changes(state_->path, most);
}

void SqliteJournal::read_history(std::size_t most, History done) {
  const auto entries = std::make_shared<std::vector<JournalEntry>>();
  inspect(
      [entries, most](JournalReader& reader) {
        return reader.history(most).transform(
            [&](std::vector<JournalEntry> read) { *entries = std::move(read); });
      },
      [entries, done = std::move(done)](const Result<void>& read) {
        if (!read) return done(fail(read.error()));
        done(std::move(*entries));
      });
}

void SqliteJournal::inspect(Inspection work, std::function<void(Result<void>)> done) {
  std::erase_if(state_->readers, [](const std::future<void>& reader) {
    return reader.wait_for(Seconds(0)) == std::future_status::ready;
  });
  if (state_->readers.size() >= kReaders)
    return done(fail(Errc::kUnavailable, "the journal is being read by {} others: try again", kReaders));
  const auto read = [path = state_->path, &timers = state_->timers, work = std::move(work), done] {
    pthread_setname_np(pthread_self(), "history");
    FileReader reader(path);
    timers.post([done, result = work(reader)] { done(result); });
  };
  try {
    state_->readers.push_back(std::async(std::launch::async, read));
  } catch (const std::system_error& e) {
    done(fail(Errc::kUnavailable, "no thread can be started to read the journal: {}", e.what()));
  }
}

}  // namespace systole::cib
