#include "admin/findings/host/this_host.h"

#include <set>

#include "report/format/output.h"

namespace systole::cli {
namespace {

constexpr std::uint64_t kDiskLeast = 64ULL << 20, kDiskFull = 1ULL << 20;

Finding state_disk_finding(const HealthInput::Disk& disk) {
  const std::string text =
      fmt::format("{}: {} MiB of {} MiB are free", printable(disk.path), disk.free >> 20, disk.size >> 20);
  const std::string remedy = "free some space: a change that cannot be written is not acknowledged";
  if (disk.free < kDiskFull)
    return {Finding::Grade::kWrong,
            "disk",
            fmt::format("the disk of {} is full", printable(disk.path)),
            "free some space (df, df -i): until then, this node does not store changes of the configuration",
            Finding::Kind::kDiskFull,
            disk.path};
  if (disk.free < kDiskLeast || disk.free < disk.size / 50)
    return {Finding::Grade::kWrong, "disk", text, remedy, Finding::Kind::kDiskFull, disk.path};
  if (disk.free < disk.size / 10)
    return {Finding::Grade::kNote, "disk", text, remedy, Finding::Kind::kDiskFull, disk.path};
  return {Finding::Grade::kGood, "disk", text, ""};
}

}  // namespace

Findings disk_findings(const HealthInput& input) {
  Findings findings;
  std::set<std::uint64_t> file_systems;  // Each is reported once.
  if (input.disk) file_systems.insert(input.disk->file_system);
  for (const HealthInput::Disk& other : input.other_disks) {
    if (other.size > 0 && other.free < kDiskFull && file_systems.insert(other.file_system).second)
      findings.push_back(
          {Finding::Grade::kWrong, "disk", fmt::format("the disk of {} is full", printable(other.path)),
           "free some space (df, df -i): until then, the daemon and the agents cannot write there",
           Finding::Kind::kDiskFull, other.path});
  }
  if (!input.disk || input.disk->size == 0) {
    findings.push_back({Finding::Grade::kNote, "disk", "its free space could not be determined",
                        "check the state directory with df"});
  } else if (Finding state = state_disk_finding(*input.disk);
             findings.empty() || state.grade != Finding::Grade::kGood) {
    findings.push_back(std::move(state));
  }
  return findings;
}

// What is wrong with them shows at the next start, when nobody thinks of it any more.
Findings file_findings(const HealthInput& input) {
  Findings findings;
  const auto add = [&findings](Finding::Grade grade, std::string text, std::string remedy) {
    findings.push_back({grade, "files", std::move(text), std::move(remedy)});
  };
  const auto wrong = [&findings](const char* file, std::string text, std::string remedy) {
    findings.push_back(
        {Finding::Grade::kWrong, "files", std::move(text), std::move(remedy), Finding::Kind::kBadFile, file});
  };
  if (!input.files) {
    add(Finding::Grade::kNote, "corosync.conf and the key on this node's disk could not be checked",
        "see this node's log");
    return findings;
  }
  const FilesOnDisk& files = *input.files;
  if (!files.conf_problem.empty())
    wrong("corosync.conf", "this node would not start again: " + printable(files.conf_problem),
          "correct corosync.conf, or copy it from another node, before anything is restarted");
  if (files.conf_differs) {
    add(Finding::Grade::kNote, "corosync.conf on this node's disk differs from the running configuration",
        "copy the same file to all nodes and run: crm cluster reload; or restore the old one");
    findings.back().kind = Finding::Kind::kConfNotLoaded;
  }
  if (!files.key_problem.empty())
    wrong("authkey", "this node would not start again: " + printable(files.key_problem),
          "copy authkey from another node, before this one is restarted");
  if (files.key_differs)
    wrong(
        "authkey",
        "the key on this node's disk differs from the key in use: this node could not rejoin after a restart",
        "copy authkey from another node; to replace the key on all nodes, run: crm cluster rotate-key");
  if (input.info.engine && !input.info.engine->settings.empty()) {
    const auto& settings = input.info.engine->settings;
    const auto cipher = settings.find("totem.crypto_cipher");
    if (cipher == settings.end() || cipher->second.value == "none")
      add(Finding::Grade::kNote, "the running Corosync does not encrypt its messages",
          "set crypto_cipher: aes256 and crypto_hash: sha256 in the totem section, with knet and an authkey; "
          "then restart Corosync on all nodes together");
  }
  if (findings.empty())
    add(Finding::Grade::kGood,
        input.info.engine
            ? "corosync.conf matches what Systole runs with; Corosync's own settings and key are not compared"
            : "corosync.conf and the key match the running configuration",
        "");
  return findings;
}

}  // namespace systole::cli
