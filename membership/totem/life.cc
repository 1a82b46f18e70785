#include "membership/totem/life.h"

#include <optional>

#include "base/mutation.h"
#include "base/stored_format.h"
#include "base/text.h"

namespace systole::membership {
namespace {

struct Content {
  std::uint64_t incarnation = 0, sequence = 0;
  unsigned level = 0;
};

// "systole-ring 1 INCARNATION SEQUENCE LEVEL\n". Later versions may add fields.
std::optional<Content> parse(std::string_view text) {
  constexpr std::string_view kHead = "systole-ring 1 ";
  if (!text.starts_with(kHead) || !text.ends_with('\n')) return {};
  text.remove_prefix(kHead.size());
  text.remove_suffix(1);
  const auto field = [&text] { return take_until(text, ' '); };
  const bool has_level = std::ranges::count(text, ' ') > 1;  // Not in a version without levels.
  const auto incarnation = number_from<std::uint64_t>(field());
  const auto sequence = number_from<std::uint64_t>(field());
  const auto level = has_level ? number_from<unsigned>(field()) : 0U;
  if (!incarnation || !sequence || !level) return {};
  return Content{*incarnation, *sequence, *level};
}

// Damaged: the file is kept aside, and a new one begins.
void set_aside(Files& files, const std::string& path, ByteView content, const char* what, const Logger& log) {
  log.warning("{} {} is damaged; moved it to {}.damaged and starting with a new one", what, path, path);
  if (auto kept = files.write_atomic(path + ".damaged", content, 0640); !kept)
    log.warning("{}", kept.error().message);
}

Result<void> check_header(Files& files, const std::string& path, std::string_view prefix,
                          const StoredFormat& format) {
  const auto content = files.read(path);
  return format.check(path, content ? version_after(prefix, as_text(*content)) : 0);
}

}  // namespace

Result<void> RingState::check_format(Files& files, const std::string& directory, NodeId self) {
  auto ring = check_header(files, fmt::format("{}/ring-{}", directory, raw(self)), "systole-ring ",
                           {"ring state file", 1});
  if (!ring) return ring;
  return check_header(files, fmt::format("{}/quorum-{}", directory, raw(self)), "systole-quorum ",
                      {"quorum state file", 1});
}

Result<RingState> RingState::begin_life(Files& files, const Clock& clock, const std::string& directory,
                                        NodeId self, const Logger& log, Levels levels) {
  if (auto supported = check_format(files, directory, self); !supported) return fail(supported.error());
  if (auto made = files.make_directory(directory, 0750); !made) return fail(made.error());
  const std::string path = fmt::format("{}/ring-{}", directory, raw(self));
  Content stored;
  if (const auto content = files.read(path)) {
    if (const auto parsed = parse(as_text(*content))) {
      stored = *parsed;
    } else {
      set_aside(files, path, *content, "the ring's state", log);
    }
  } else if (content.error().code != Errc::kNotFound) {
    return fail(content.error());
  }
  if (stored.level > levels.newest) {
    return fail(Errc::kUnsupported,
                "this node was in a cluster with protocol level {}, but this version of Systole supports at "
                "most {}: install the version that the other nodes have",
                stored.level, levels.newest);
  }
  // An administrator who has skipped the previous release must install it on this node. So store a level that
  // still lets that release join the older members.
  const unsigned needed = std::max(stored.level, levels.oldest - 1U);
  levels.oldest = std::max(levels.oldest, static_cast<std::uint8_t>(stored.level));
  const auto wall = std::chrono::duration_cast<Milliseconds>(clock.wall().time_since_epoch()).count();
  const std::uint64_t now = wall > 0 ? static_cast<std::uint64_t>(wall) : 1;
  const NodeLife life{self,
                      Incarnation{mutation("life-reused") ? now : std::max(stored.incarnation + 1, now)}};
  RingState state(files, path, fmt::format("{}/quorum-{}", directory, raw(self)), life,
                  mutation("ring-sequence-not-stored") ? 0 : stored.sequence, levels);
  state.needed_level_ = needed;
  if (auto recalled = state.recall(log); !recalled) return fail(recalled.error());
  if (auto kept = state.store(stored.sequence + kReserve); !kept) return fail(kept.error());
  return state;
}

Result<void> RingState::recall(const Logger& log) {
  const auto content = files_->read(quorum_path_);
  if (!content) {
    if (content.error().code != Errc::kNotFound) return fail(content.error());
    // A full disk takes new content for a file that exists, but no new file.
    (void)files_->write_atomic(quorum_path_, as_bytes(to_text(quorum_)), 0640);
    return {};
  }
  if (const auto parsed = parse_quorum_memory(as_text(*content))) {
    quorum_ = *parsed;
  } else {
    set_aside(*files_, quorum_path_, *content, "the quorum state", log);
  }
  return {};
}

Result<void> RingState::remember(const QuorumMemory& quorum) {
  if (quorum == quorum_) return {};
  if (auto written = files_->write_atomic(quorum_path_, as_bytes(to_text(quorum)), 0640); !written) {
    return fail(written.error().code, "Could not store the quorum state: {}. Free space or repair the disk",
                written.error().message);
  }
  quorum_ = quorum;
  return {};
}

Result<void> RingState::keep(std::uint64_t sequence, std::uint64_t more) {
  return store(std::max(reserved_, sequence + more));
}

Result<void> RingState::surpass(Incarnation other) {
  RingState raised = *this;
  raised.self_.incarnation = std::max(self_.incarnation, other);
  return raised.store(reserved_);
}

Result<void> RingState::store(std::uint64_t sequence) {
  const std::string text =
      fmt::format("systole-ring 1 {} {} {}\n", raw(self_.incarnation), sequence, needed_level_);
  auto written = files_->write_atomic(path_, as_bytes(text), 0640);
  if (!written) {
    return fail(written.error().code,
                "Could not store the ring state: {}. Free space or repair the disk; until then this node "
                "cannot join a new membership",
                written.error().message);
  }
  reserved_ = sequence;
  return {};
}

}  // namespace systole::membership
