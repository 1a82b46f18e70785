// InputArchive: the scheduler inputs of this node's time as DC, as DIRECTORY/pe-input-N.bz2 and the like.
//
// DIRECTORY/index/NAME.xml says when each was made and what was decided. Files without such an entry, which
// Pacemaker may have left, are neither replaced nor deleted. Calls block on the disk; one thread at a time.
#pragma once

#include <deque>
#include <optional>

#include "base/ports.h"
#include "controller/inputs/input_note.h"

namespace systole::ipc {
class InputRequest;  // ipc/systole.pb.h
class Response;
class SavedInput;
}  // namespace systole::ipc

namespace systole::controller {

class InputArchive {
 public:
  static constexpr std::uint64_t kDefaultMostBytes = 256U << 20;
  static std::string index_directory(const std::string& directory) { return directory + "/index"; }

  InputArchive(Files& files, std::string directory, std::string node,
               std::uint64_t most_bytes = kDefaultMostBytes);

  // Returns the file's path; empty if its series keeps none. Then deletes the oldest inputs that exceed a
  // series' limit or the total size. The new one always stays.
  Result<std::string> save(const PreparedInput& input);
  // This node's part of the request. Errors: kNotFound (FETCH), those of Files.
  Result<ipc::Response> answer(const ipc::InputRequest& request);

 private:
  struct Entry {
    std::string stem;  // "pe-input-12"
    std::size_t series = 0;
    std::int64_t at_ms = 0;
    std::uint64_t bytes = 0;  // Of both files.
  };

  Result<void> load();
  void reserve_number(std::string_view file_name);
  Result<std::string> write(const PreparedInput& input);
  void prune(const std::array<std::int64_t, 3>& limits);
  void remove(const Entry& entry);
  std::optional<ipc::SavedInput> describe(const Entry& entry, const std::string& resource) const;
  ipc::Response find(std::int64_t at_ms, const std::string& resource) const;
  Result<ipc::Response> fetch(const std::string& name) const;
  std::string input_path(const Entry& entry) const { return directory_ + "/" + entry.stem + ".bz2"; }
  std::string index_path(const Entry& entry) const {
    return index_directory(directory_) + "/" + entry.stem + ".xml";
  }

  Files& files_;
  std::string directory_, node_;
  std::uint64_t most_bytes_;
  bool loaded_ = false;
  std::deque<Entry> entries_;  // Oldest first.
  std::array<std::int64_t, 3> next_number_{};
};

}  // namespace systole::controller
