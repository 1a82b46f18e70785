#include "agents/process/record.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>

#include <cstring>
#include <fstream>
#include <span>

#include "base/os/fd.h"
#include "base/text.h"

namespace systole::agents::process {

std::string Record::last_lines() const {
  constexpr std::size_t kMostLines = 3, kLongestLine = 200;
  auto lines = split<std::string_view>(last_output, "\r\n");
  for (std::string_view& line : lines) line = beginning(trimmed(line), kLongestLine);
  std::erase(lines, "");
  return fmt::format("{}", fmt::join(std::span(lines).last(std::min(lines.size(), kMostLines)), " | "));
}

std::string Record::describe_end() const {
  const std::string text =
      !status ? "has ended"
      : WIFSIGNALED(*status)
          ? fmt::format("died of signal {} ({})", WTERMSIG(*status), ::strsignal(WTERMSIG(*status)))
          : fmt::format("exited with status {}", WEXITSTATUS(*status));
  const std::string lines = last_lines();
  return lines.empty() ? text : fmt::format("{}. Its last output: {}", text, lines);
}

// It is not synced, because it must not wait for a disk, and no boot needs it.
Result<void> store(const Record& record, const std::string& path) {
  const std::string text =
      fmt::format("process 1 {} {} {}\n{}", record.is_final() ? "-" : std::to_string(record.keeper),
                  record.program, record.status ? std::to_string(*record.status) : "-", record.last_output);
  const std::string draft = path + "~";
  const Fd file(::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  errno = file.open() ? ENOSPC : errno;  // A short write sets none.
  if (file.open() && ::write(file.get(), text.data(), text.size()) == std::ssize(text) &&
      ::rename(draft.c_str(), path.c_str()) == 0)
    return {};
  const int error = errno;
  ::unlink(draft.c_str());
  return fail(Errc::kIo, "cannot write {}: {}", path, std::strerror(error));
}

Record load_record(const std::string& path) {
  std::ifstream file(path);
  std::string first;
  std::getline(file, first);
  const std::vector<std::string> words = split(first);
  if (words.size() != 5 || words[0] != "process" || words[1] != "1") return {};
  return {leading_number<pid_t>(words[2]), leading_number<pid_t>(words[3]), number_from<int>(words[4]),
          std::string(std::istreambuf_iterator<char>(file), {})};
}

}  // namespace systole::agents::process
