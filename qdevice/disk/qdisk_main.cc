// mkqdisk: makes quorum disks, and shows what lies on them.
#include <cstdio>

#include "base/command_line.h"
#include "qdevice/disk/disk.h"

namespace {

using systole::qdevice::Disk;

int complain(const systole::Error& error) {
  std::fprintf(stderr, "mkqdisk: %s\n", error.message.c_str());
  return systole::exit_code(error.code);
}

// Whether a cluster goes by this disk now; said so if it does.
bool in_use(const std::string& path) {
  const auto writer = Disk::writer(path, Disk::kLongestInterval + systole::Milliseconds(1000), [] {
    std::fputs(
        "mkqdisk: this is already a quorum disk; watching for 31 s whether a node writes to it (--force "
        "erases it at once)\n",
        stderr);
  });
  if (!writer || !*writer) return false;
  std::fprintf(stderr,
               "mkqdisk: node %u is writing to this quorum disk: stop its cluster on all nodes first. "
               "Nothing was changed\n",
               systole::raw(**writer));
  return true;
}

int show(const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    const auto text = Disk::describe(path);
    if (!text) return complain(text.error());
    std::fputs(text->c_str(), stdout);
  }
  return 0;
}

int show_found(const std::string& label) {
  const auto found = Disk::find(label);
  if (!found.empty()) return show(found);
  std::fprintf(stderr, "mkqdisk: found no quorum disk among the readable block devices%s%s\n",
               label.empty() ? "" : " of cluster ", label.c_str());
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  systole::CommandLine app{"mkqdisk: formats a quorum disk, or shows its contents"};
  std::string make, label, wanted, device;
  bool list = false;
  Disk::Making how;
  unsigned size = 0;
  constexpr unsigned kKib = 1024;
  app.text("-c,--create", make,
           "Format this block device or file as a quorum disk; erases its first 516 KiB");
  app.text("-l,--label", label, "With -c: the cluster's name (cluster_name)");
  app.flag("-L,--list", list,
           "Show all quorum disks among this host's block devices, or this DEVICE: its cluster, and each "
           "node's slot");
  app.text("-f,--find", wanted, "Show the quorum disk with this label");
  app.text("device", device, "With -L: a block device or file");
  app.number("-s,--size", size, "With -c: create a file of this many KiB if none exists", Disk::kArea / kKib);
  app.flag("--force", how.force, "With -c: even if a cluster uses it or it holds other data");
  if (const auto done = app.parse(argc, argv)) return *done;
  if (!make.empty() + list + !wanted.empty() != 1 || make.empty() != label.empty() ||
      (!list && !device.empty())) {
    std::fprintf(stderr, "mkqdisk: choose  -c DEVICE -l CLUSTER,  -L [DEVICE]  or  -f CLUSTER\n");
    return 64;
  }
  if (!device.empty()) return show({device});
  if (make.empty()) return show_found(wanted);
  if (!how.force && in_use(make)) return 1;
  how.size = std::uint64_t{size} * kKib;
  if (const auto made = Disk::make(make, label, how); !made) return complain(made.error());
  std::printf("%s is the quorum disk of cluster %s now; its first %zu KiB were erased\n", make.c_str(),
              label.c_str(), Disk::kArea / kKib);
  return 0;
}
