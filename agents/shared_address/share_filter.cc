#include "agents/shared_address/share_filter.h"

#include <fcntl.h>
#include <net/if.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <tuple>

#include "agents/ocf.h"
#include "base/os/run_program.h"

namespace systole::agents {
namespace {

// Its output. kNotFound: the program is not installed; kIo: it failed.
Result<std::string> run_nft(const std::string& commands) {
  const auto end = run_program({.words = {"nft", "-n", commands}, .capture = ProgramCall::Capture::kMerged});
  if (!end && end.error().code == Errc::kNotFound)
    return fail(Errc::kNotFound, "a shared address needs the program nft: install the package nftables");
  if (!end) return fail(end.error());
  if (end->code != 0) return fail(Errc::kIo, "nft failed: {}", end->output.substr(0, end->output.find('\n')));
  return end->output;
}

// A kernel without nftables has no tables either, so only a table that is listed has to be readable.
Result<Shares> shares_in_kernel(const std::string& table) {
  const auto tables = run_nft("list tables ip");
  if (!tables || tables->find(fmt::format("table ip {}\n", table)) == std::string::npos) return Shares{};
  return run_nft("list table ip " + table).transform(read_shares);
}

Result<void> receive_multicast(const Link& link, const Mac& mac, bool wanted) {
  const Fd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request{};
  link.name.copy(request.ifr_name, IFNAMSIZ - 1);
  request.ifr_hwaddr.sa_family = AF_UNSPEC;
  std::memcpy(request.ifr_hwaddr.sa_data, mac.data(), mac.size());
  if (::ioctl(socket.get(), wanted ? SIOCADDMULTI : SIOCDELMULTI, &request) == 0 || !wanted) return {};
  return fail(Errc::kIo, "{} cannot receive frames for {}: {}", link.name, to_string(mac),
              std::strerror(errno));
}

}  // namespace

Result<ShareFilter> ShareFilter::open(const Address& address) {
  const std::string table = share_table(address), path = state_directory() + "/" + table + ".lock";
  ::mkdir(state_directory().c_str(), 0755);
  Fd lock(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!lock.open() || ::flock(lock.get(), LOCK_EX) != 0)
    return fail(Errc::kIo, "cannot lock {}: {}", path, std::strerror(errno));
  auto shares = shares_in_kernel(table);
  if (!shares) return fail(shares.error());
  return ShareFilter(std::move(lock), std::move(*shares));
}

Result<void> ShareFilter::change(const SharedAddress& shared, const Link& link, const Shares& shares) {
  if (const auto ran = run_nft(share_script(shared, link.index, shares)); !ran) return fail(ran.error());
  // A monitor and a stop know only what nft lists, so rules that it does not list are taken back.
  if (!shares.here.empty()) {
    const auto listed = run_nft("list table ip " + share_table(shared.address));
    if (!listed) return fail(listed.error());
    if (listed->empty()) {
      std::ignore = run_nft(share_script(shared, link.index, shares_));
      return fail(
          Errc::kIo,
          "nft printed nothing when it was asked for the rules just written; SELinux may discard its output");
    }
  }
  shares_ = shares;
  return receive_multicast(link, shared.mac, !shares.here.empty());
}

}  // namespace systole::agents
