#include "qdevice/disk/disk.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <sstream>
#include <thread>

#include "base/check.h"
#include "base/os/fd.h"
#include "base/stored_format.h"
#include "membership/wire.h"
#include "qdevice/disk/disk_opener.h"
#include "qdevice/votes/arbiter.h"

namespace systole::qdevice {
namespace {

constexpr std::string_view kHeader = "SYSTOLE QUORUM DISK 1\n";
constexpr StoredFormat kDiskFormat{"quorum disk", 1};

struct Free {
  void operator()(std::uint8_t* memory) const { std::free(memory); }  // NOLINT
};
using Block = std::unique_ptr<std::uint8_t[], Free>;

// Memory as O_DIRECT wants it.
Block block(std::size_t count) {
  return Block(static_cast<std::uint8_t*>(std::aligned_alloc(kSlotSize, count * kSlotSize)));
}

int open_past_caches(const std::string& path, int flags, bool* uncached) {
  flags |= O_DSYNC | O_CLOEXEC;
  int fd = ::open(path.c_str(), flags | O_DIRECT, 0600);
  *uncached = fd >= 0;
  if (fd < 0 && errno == EINVAL) fd = ::open(path.c_str(), flags, 0600);
  return fd;
}

bool read_blocks(int fd, std::uint8_t* into, std::size_t first, std::size_t count) {
  const std::size_t size = count * kSlotSize;
  const ssize_t got = ::pread(fd, into, size, static_cast<off_t>(first * kSlotSize));
  if (got >= 0 && static_cast<std::size_t>(got) != size) errno = EIO;
  return got >= 0 && static_cast<std::size_t>(got) == size;
}

bool write_blocks(int fd, const std::uint8_t* from, std::size_t first, std::size_t count) {
  const std::size_t size = count * kSlotSize;
  const ssize_t put = ::pwrite(fd, from, size, static_cast<off_t>(first * kSlotSize));
  if (put >= 0 && static_cast<std::size_t>(put) != size) errno = EIO;
  return put >= 0 && static_cast<std::size_t>(put) == size;
}

// The cluster's name in a header; nothing: it is none.
std::optional<std::string> cluster_in(const std::uint8_t* header) {
  const std::string_view text(reinterpret_cast<const char*>(header), kSlotSize);
  if (!text.starts_with(kHeader)) return {};
  const std::string_view rest = text.substr(kHeader.size(), kMaxClusterName + 1);
  const std::size_t end = rest.find('\n');
  if (end == std::string_view::npos || end == 0) return {};
  return std::string(rest.substr(0, end));
}

std::uint64_t header_version(const std::uint8_t* header) {
  return version_after("SYSTOLE QUORUM DISK ", as_text(ByteView(header, kSlotSize)));
}

// Error: kUnsupported if the header or any slot has a newer format. What cannot be read passes.
Result<void> check_disk_format(int fd, const std::string& path) {
  const Block blocks = block(membership::kMaxNodes);
  std::uint64_t version = read_blocks(fd, blocks.get(), 0, 1) ? header_version(blocks.get()) : 0;
  if (version != 0 && read_blocks(fd, blocks.get(), 1, membership::kMaxNodes)) {
    for (std::size_t i = 0; i < membership::kMaxNodes; ++i)
      version = std::max(version, slot_version(ByteView(blocks.get() + i * kSlotSize, kSlotSize)));
  }
  return kDiskFormat.check(path, version);
}

std::unexpected<Error> failed(const char* what, const std::string& path) {
  const int error = errno;
  return fail(error == ENOENT ? Errc::kNotFound : Errc::kIo, "cannot {} the quorum disk {}: {}", what, path,
              std::strerror(error));
}

Result<void> make_file(const std::string& path, std::uint64_t size) {
  const Fd fd(::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (fd.get() < 0 || ::ftruncate(fd.get(), static_cast<off_t>(size)) != 0) return failed("make", path);
  return {};
}

// What is neither a block device nor a file is not even opened: that alone may do something.
bool can_be_disk(const std::string& path, bool* device = nullptr) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return false;
  if (device != nullptr) *device = S_ISBLK(status.st_mode);
  return S_ISBLK(status.st_mode) || S_ISREG(status.st_mode);
}

Result<int> open_to_make(const std::string& path) {
  if (::access(path.c_str(), F_OK) != 0 && errno == ENOENT)
    return fail(Errc::kNotFound, "{} does not exist: correct the path, or create a file with  --size 516",
                path);
  bool device = false, uncached = false;
  if (!can_be_disk(path, &device))
    return fail(Errc::kInvalidArgument, "{} is neither a block device nor a file", path);
  const int fd = open_past_caches(path, O_RDWR | (device ? O_EXCL : 0), &uncached);  // Not if it is mounted.
  if (fd < 0 && errno == EBUSY)
    return fail(Errc::kDenied, "{} is in use: unmount it, or take it out of its volume group or RAID first",
                path);
  if (fd < 0) return failed("open", path);
  return fd;
}

// Whether there are only zeros in the area that begins at `from`, as far as the disk goes.
Result<bool> blank(int fd, const std::string& path, off_t from) {
  const Block area = block(Disk::kArea / kSlotSize);
  const ssize_t got = ::pread(fd, area.get(), Disk::kArea, from);
  if (got < 0) return failed("read", path);
  return std::all_of(area.get(), area.get() + got, [](std::uint8_t byte) { return byte == 0; });
}

// Filesystems, partition tables, LVM and RAID leave their marks at a disk's beginning or end.
Result<void> holds_nothing_else(int fd, const std::string& path) {
  if (auto supported = check_disk_format(fd, path); !supported) return supported;
  const Block header = block(1);
  if (read_blocks(fd, header.get(), 0, 1) && cluster_in(header.get())) return {};
  const off_t spare = ::lseek(fd, 0, SEEK_END) - static_cast<off_t>(Disk::kArea), slot = kSlotSize;
  for (const off_t from : {off_t{0}, std::max(off_t{0}, (spare + slot - 1) / slot * slot)}) {
    const auto empty = blank(fd, path, from);
    if (!empty) return fail(empty.error());
    if (!*empty)
      return fail(Errc::kDenied,
                  "{} holds data, so nothing was changed: check what it is (blkid -p {}). --force erases its "
                  "first {} KiB",
                  path, path, Disk::kArea / 1024);
  }
  return {};
}

std::string local_time(std::int64_t unix_seconds) {
  const std::time_t seconds = unix_seconds;
  std::tm t{};
  if (::localtime_r(&seconds, &t) == nullptr) return std::to_string(unix_seconds);
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}", t.tm_year + 1900, t.tm_mon + 1, t.tm_mday,
                     t.tm_hour, t.tm_min, t.tm_sec);
}

// A node that died leaves its slot as it was: what it says of the vote is over once another has had it since,
// or once others have gone on writing without it.
std::string slot_text(const Slot& slot, const Slot& newest) {
  constexpr const char* kFlags[] = {"-", "bids", "holds the vote", "gives the vote up"};
  constexpr std::int64_t kSilent = 2 * Disk::kLongestInterval / Seconds(1);
  const bool silent = slot.written < newest.written - kSilent;
  const bool held = slot.flag == Slot::Flag::kHolds && (silent || slot.term < newest.term);
  return fmt::format("generation {} ring {:x}.{:x} members {} {}{} {}", slot.generation,
                     raw(slot.ring.representative), slot.ring.sequence, slot.members,
                     held ? "held the vote" : kFlags[static_cast<std::size_t>(slot.flag)],
                     silent ? ", not written since" : " written", local_time(slot.written));
}

// The disk, if it was made one of this cluster.
Result<OpenDisk> open_labelled(const std::string& path, const std::string& cluster) {
  OpenDisk disk;
  disk.fd.reset(open_past_caches(path, O_RDWR, &disk.uncached));
  if (!disk.fd.open()) return failed("open", path);
  if (auto supported = check_disk_format(disk.fd.get(), path); !supported) return fail(supported.error());
  const Block header = block(1);
  if (!read_blocks(disk.fd.get(), header.get(), 0, 1)) return failed("read", path);
  const auto name = cluster_in(header.get());
  if (name && *name == cluster) return disk;
  return fail(
      Errc::kInvalidConfig,
      "{} is not the quorum disk of cluster {}{}: format it, which erases it, with  mkqdisk -c {} -l {}",
      path, cluster, name ? fmt::format(" but of {}", *name) : "", path, cluster);
}

// Shared with the thread, which outlives a disk whose input or output hangs.
struct DiskState {
  explicit DiskState(std::string name) : cluster(std::move(name)) {}
  void run(const std::shared_ptr<DiskState>& self);
  Result<void> write_and_read(const Bytes& content, std::size_t at, std::uint8_t* all);

  const std::string cluster;
  OpenDisk disk;      // The thread's, once it runs.
  DiskOpener opener;  // Likewise: where the disk comes from if it is not open, or fails.

  mutable std::mutex mutex;
  std::condition_variable wake;
  bool stop = false, asked = false, runs = false;
  Timers* timers = nullptr;
  Bytes sector;  // To be written; empty: nothing is.
  std::size_t place = 0;
  std::function<void(std::optional<std::map<NodeId, SlotRead>>)> done;
  std::string problem;
  bool uncached = false;
};

Result<void> DiskState::write_and_read(const Bytes& content, std::size_t at, std::uint8_t* all) {
  if (!disk.fd.open()) {
    auto opened = opener.take({});
    if (!opened) return fail(opened.error());
    disk = std::move(*opened);
  }
  std::copy(content.begin(), content.end(), all);
  if ((content.empty() || write_blocks(disk.fd.get(), all, 1 + at, 1)) &&
      read_blocks(disk.fd.get(), all, 1, membership::kMaxNodes))
    return {};
  const Error error{Errc::kIo, std::strerror(errno)};
  if (opener.again(error)) disk = {};  // It may be gone, and come back as another device.
  return fail(error);
}

void DiskState::run(const std::shared_ptr<DiskState>& self) {
  const Block all = block(membership::kMaxNodes);
  std::unique_lock lock(mutex);
  while (true) {
    wake.wait(lock, [this] { return stop || asked; });
    if (stop) return;
    asked = false;
    const Bytes content = sector;
    const std::size_t at = place;
    lock.unlock();
    const auto done_well = write_and_read(content, at, all.get());
    std::optional<std::map<NodeId, SlotRead>> slots;
    if (done_well) {
      slots.emplace();
      for (std::uint32_t i = 1; i <= membership::kMaxNodes; ++i) {
        const SlotRead read =
            decode(ByteView(all.get() + (i - 1) * kSlotSize, kSlotSize), cluster, NodeId{i});
        if (read.state != SlotRead::State::kEmpty) slots->emplace(NodeId{i}, read);
      }
    }
    lock.lock();
    problem = done_well ? "" : done_well.error().message;
    if (done_well) uncached = disk.uncached;
    if (stop) return;
    timers->post([self, slots = std::move(slots)]() mutable {
      std::function<void(std::optional<std::map<NodeId, SlotRead>>)> call;
      {
        const std::lock_guard held(self->mutex);
        if (self->stop) return;
        call = std::exchange(self->done, nullptr);
      }
      if (call) call(std::move(slots));
    });
  }
}

class RealDisk : public Disk {
 public:
  explicit RealDisk(std::shared_ptr<DiskState> state) : state_(std::move(state)) {}
  ~RealDisk() override {
    const std::lock_guard held(state_->mutex);
    state_->stop = true;
    state_->done = nullptr;
    state_->wake.notify_all();
  }
  RealDisk(const RealDisk&) = delete;
  RealDisk& operator=(const RealDisk&) = delete;

  void round(Timers& timers, const std::optional<Slot>& slot,
             std::function<void(std::optional<std::map<NodeId, SlotRead>>)> done) override {
    DiskState& s = *state_;
    const std::lock_guard held(s.mutex);
    s.sector.clear();
    if (slot) {
      check(raw(slot->life.node) >= 1 && raw(slot->life.node) <= membership::kMaxNodes);
      s.place = raw(slot->life.node) - 1;
      s.sector = encode(*slot, s.cluster);
    }
    s.timers = &timers;
    s.done = std::move(done);
    s.asked = true;
    if (!std::exchange(s.runs, true)) std::thread([state = state_] { state->run(state); }).detach();
    s.wake.notify_all();
  }
  std::string problem() const override {
    const std::lock_guard held(state_->mutex);
    return state_->problem;
  }
  bool uncached() const override {
    const std::lock_guard held(state_->mutex);
    return state_->uncached;
  }

 private:
  std::shared_ptr<DiskState> state_;
};

}  // namespace

Result<std::unique_ptr<Disk>> Disk::open(const std::string& path, const std::string& cluster) {
  auto disk = open_labelled(path, cluster);
  if (!disk) return fail(disk.error());
  auto state = std::make_shared<DiskState>(cluster);
  state->disk = std::move(*disk);
  return std::make_unique<RealDisk>(std::move(state));
}

Result<std::unique_ptr<Disk>> Disk::await(const std::string& path, const std::string& cluster,
                                          Milliseconds patience) {
  auto state = std::make_shared<DiskState>(cluster);
  state->opener = DiskOpener([&] { return open_labelled(path, cluster); });
  auto disk = state->opener.take(patience);
  if (disk) {
    state->disk = std::move(*disk);
  } else if (disk.error().code == Errc::kInvalidConfig || disk.error().code == Errc::kUnsupported) {
    return fail(disk.error());
  }
  return std::make_unique<RealDisk>(std::move(state));
}

Result<void> Disk::make(const std::string& path, const std::string& cluster, Making how) {
  if (cluster.empty() || cluster.size() > kMaxClusterName ||
      cluster.find_first_of("\n ") != std::string::npos)
    return fail(Errc::kInvalidArgument, "a cluster's name has 1 to {} characters and no blank",
                kMaxClusterName);
  if (how.size > 0) {
    if (auto made = make_file(path, how.size); !made) return made;
  }
  const auto opened = open_to_make(path);
  if (!opened) return fail(opened.error());
  const Fd fd(*opened);
  if (!how.force) {
    if (auto free = holds_nothing_else(fd.get(), path); !free) return free;
  }
  const std::size_t count = kArea / kSlotSize;
  const Block all = block(count);
  std::fill_n(all.get(), kArea, std::uint8_t{0});
  const std::string text = std::string(kHeader) + cluster + "\n";
  std::copy(text.begin(), text.end(), all.get());
  if (!write_blocks(fd.get(), all.get(), 0, count)) return failed("write", path);
  return {};
}

Result<std::optional<NodeId>> Disk::writer(const std::string& path, Milliseconds patience,
                                           const std::function<void()>& waits) {
  constexpr Milliseconds kLook{100};
  constexpr std::size_t kSize = membership::kMaxNodes * kSlotSize;
  if (!can_be_disk(path)) return std::nullopt;
  bool uncached = false;
  const Fd fd(open_past_caches(path, O_RDONLY, &uncached));
  if (fd.get() < 0) return failed("open", path);
  const Block before = block(membership::kMaxNodes), now = block(membership::kMaxNodes);
  if (auto supported = check_disk_format(fd.get(), path); !supported) return fail(supported.error());
  if (!read_blocks(fd.get(), before.get(), 0, 1) || !cluster_in(before.get())) return std::nullopt;
  if (!read_blocks(fd.get(), before.get(), 1, membership::kMaxNodes)) return std::nullopt;
  const ByteView slots(before.get(), kSize);
  if (std::ranges::all_of(slots, [](std::uint8_t byte) { return byte == 0; })) return std::nullopt;
  waits();
  for (; patience.count() > 0; patience -= kLook) {
    std::this_thread::sleep_for(kLook);
    if (!read_blocks(fd.get(), now.get(), 1, membership::kMaxNodes)) return failed("read", path);
    const auto changed = std::mismatch(slots.begin(), slots.end(), now.get()).first - slots.begin();
    if (changed < static_cast<std::ptrdiff_t>(kSize))
      return NodeId{static_cast<std::uint32_t>(static_cast<std::size_t>(changed) / kSlotSize + 1)};
  }
  return std::nullopt;
}

Result<std::string> Disk::describe(const std::string& path) {
  bool uncached = false;
  const Fd fd(open_past_caches(path, O_RDONLY, &uncached));
  if (fd.get() < 0) return failed("open", path);
  if (auto supported = check_disk_format(fd.get(), path); !supported) return fail(supported.error());
  const std::size_t count = 1 + membership::kMaxNodes;
  const Block all = block(count);
  const bool large_enough = ::lseek(fd.get(), 0, SEEK_END) >= static_cast<off_t>(kArea);
  if (large_enough && !read_blocks(fd.get(), all.get(), 0, count)) return failed("read", path);
  const auto cluster = large_enough ? cluster_in(all.get()) : std::nullopt;
  if (!cluster) return fail(Errc::kInvalidConfig, "{} is not a quorum disk", path);
  std::map<std::size_t, SlotRead> slots;
  Slot newest;  // What is known of the latest holder, and when any slot was written last.
  for (std::size_t i = 1; i < count; ++i) {
    const SlotRead read = decode(ByteView(all.get() + i * kSlotSize, kSlotSize), *cluster,
                                 NodeId{static_cast<std::uint32_t>(i)});
    if (read.state == SlotRead::State::kEmpty) continue;
    slots.emplace(i, read);
    if (read.state == SlotRead::State::kBroken) continue;
    newest.term = std::max(newest.term, read.slot.term);
    newest.written = std::max(newest.written, read.slot.written);
  }
  std::string text = fmt::format("{}:\n\tLabel: {}\n", path, *cluster);
  for (const auto& [node, read] : slots) {
    text += fmt::format("\tNode {}: {}\n", node,
                        read.state == SlotRead::State::kBroken ? "broken" : slot_text(read.slot, newest));
  }
  return text;
}

// Lines of proc(5)'s partitions: major minor #blocks name.
std::vector<std::string> Disk::find(const std::string& cluster, const std::string& partitions,
                                    const std::string& folder) {
  std::vector<std::string> found;
  std::ifstream in(partitions);
  const Block header = block(1);
  for (std::string line; std::getline(in, line);) {
    std::istringstream fields(line);
    unsigned major = 0, minor = 0;
    std::uint64_t blocks = 0;
    std::string name;
    if (!(fields >> major >> minor >> blocks >> name)) continue;
    const std::string path = std::filesystem::path(folder) / name;
    bool uncached = false;
    const Fd fd(open_past_caches(path, O_RDONLY, &uncached));
    if (fd.get() < 0 || !read_blocks(fd.get(), header.get(), 0, 1)) continue;
    const auto label = cluster_in(header.get());
    const bool newer = header_version(header.get()) > kDiskFormat.newest;  // describe() says so.
    if (cluster.empty() ? label || newer : label == cluster) found.push_back(path);
  }
  return found;
}

}  // namespace systole::qdevice
