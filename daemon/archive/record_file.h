// RecordFile: the availability record on disk. A thread of its own appends what is new, and rewrites the file
// when that has doubled its size. The main loop never waits for it.
//
// Appends are not synced, so as not to compete with the journal. What a power loss takes is the file's end,
// with the spans that vouch for it: that time is then unknown, unless another node has it.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "base/log.h"
#include "base/ports.h"
#include "controller/availability/record.h"

namespace systole::daemon {

class RecordFile {
 public:
  using Record = controller::availability::Record;
  using Batch = controller::availability::Batch;
  static constexpr std::size_t kSlack = 1U << 20;  // Bytes that may be appended to a small file.

  // `loaded` is called once, through `timers`, with an empty record if the file is missing or unusable.
  // `set_aside` is Replica::last_set_aside(). A file from before that is renamed, once `former` has ended.
  RecordFile(Timers& timers, Files& files, Logger log, std::string path, std::function<void(Record)> loaded,
             std::string set_aside = {}, std::unique_ptr<RecordFile> former = {});
  ~RecordFile();  // Writes what is left.
  RecordFile(const RecordFile&) = delete;
  RecordFile& operator=(const RecordFile&) = delete;

  void add(const Batch& batch);
  std::string warning() const;  // Why the record is not being saved; empty if it is.

 private:
  Result<void> follow_configuration();
  Result<Record> read();
  void work();
  Result<void> save(const Record& news);
  Result<void> rewrite(const Record& news);
  void report(const Result<void>& result);

  Files& files_;
  Logger log_;
  std::string path_;
  std::string set_aside_;    // Empty once the file is known to be from after that.
  bool appendable_ = false;  // The file ends in a whole frame.
  std::size_t size_ = 0, rewritten_size_ = 0;

  mutable std::mutex mutex_;  // For the rest.
  std::condition_variable changed_;
  Record unsaved_;  // Bounded like any record, however long the disk fails.
  bool has_news_ = false, ending_ = false;
  std::string warning_;
  std::thread thread_;
};

}  // namespace systole::daemon
