#include "cli/agent/descendants.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <map>
#include <sstream>

#include "admin/session/host.h"
#include "base/text.h"

namespace systole::cli::agent {
namespace {

constexpr Milliseconds kCollectEvery{10}, kLookEvery{100};

// Orphans become children of the main thread, so this never takes the program that another thread waits for.
void collect_ended_orphans() {
  while (::waitpid(-1, nullptr, WNOHANG | __WNOTHREAD) > 0) {
  }
}

// The processes that have not ended, by their parents.
std::multimap<pid_t, pid_t> running_children() {
  std::multimap<pid_t, pid_t> children;
  for (const std::string& name : list_folder("/proc")) {
    if (name.find_first_not_of("0123456789") != std::string::npos) continue;
    const std::string stat = read_file("/proc/" + name + "/stat").value_or("");
    std::istringstream fields(stat.substr(stat.rfind(')') + 1));
    char state = 0;
    pid_t parent = 0;
    if (fields >> state >> parent && state != 'Z') children.emplace(parent, std::stoi(name));
  }
  return children;
}

std::set<pid_t> descendants_except(const std::set<pid_t>& excluded) {
  const auto children = running_children();
  std::set<pid_t> found;
  for (std::vector<pid_t> open{::getpid()}; !open.empty();) {
    const auto [first, last] = children.equal_range(open.back());
    open.pop_back();
    for (auto child = first; child != last; ++child)
      if (!excluded.contains(child->second) && found.insert(child->second).second)
        open.push_back(child->second);
  }
  return found;
}

std::string process_text(pid_t pid) {
  std::string command = read_file(fmt::format("/proc/{}/cmdline", pid)).value_or("");
  std::replace(command.begin(), command.end(), '\0', ' ');
  command.erase(command.find_last_not_of(' ') + 1);
  return fmt::format("{} ({})", pid, beginning(command, 80));
}

}  // namespace

Descendants::Descendants() : earlier_(descendants_except({})) { ::prctl(PR_SET_CHILD_SUBREAPER, 1); }

Descendants::~Descendants() { ::prctl(PR_SET_CHILD_SUBREAPER, 0); }

void Descendants::while_collecting(const std::function<void()>& work) {
  auto done = std::async(std::launch::async, work);
  while (done.wait_for(kCollectEvery) != std::future_status::ready) collect_ended_orphans();
  done.get();
}

std::vector<std::string> Descendants::survivors(Milliseconds patience) const {
  std::set<pid_t> left = descendants_except(earlier_);
  for (; !left.empty() && patience.count() > 0; patience -= kLookEvery) {
    sleep_for(kLookEvery);
    collect_ended_orphans();
    left = descendants_except(earlier_);
  }
  std::vector<std::string> texts;
  texts.reserve(left.size());
  for (const pid_t pid : left) texts.push_back(process_text(pid));
  return texts;
}

}  // namespace systole::cli::agent
