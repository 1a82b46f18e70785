#include "importers/heartbeat/heartbeat.h"

#include "base/text.h"
#include "importers/heartbeat/haresources.h"

namespace systole::importers {
namespace {

constexpr std::size_t kShortestSecret = 16;  // What the daemon accepts in authkeys.

enum class HeartbeatFile { kHaCf, kHaresources, kAuthkeys };

// By the file's name, or else by its first line.
HeartbeatFile kind_of_file(const std::string& path, const std::vector<Directive>& lines) {
  const std::string name = base_name(path);
  if (name.find("authkeys") != std::string::npos) return HeartbeatFile::kAuthkeys;
  if (name.find("haresources") != std::string::npos) return HeartbeatFile::kHaresources;
  if (name.find("ha.cf") != std::string::npos || lines.empty()) return HeartbeatFile::kHaCf;
  const std::string& first = lines[0].words[0];
  if (first == "auth" || all_digits(first)) return HeartbeatFile::kAuthkeys;
  return is_ha_cf_keyword(first) ? HeartbeatFile::kHaCf : HeartbeatFile::kHaresources;
}

// The daemon reads authkeys as a key file. No message may quote it.
void translate_authkeys(Translation& translation, const std::string& path,
                        const std::vector<Directive>& lines) {
  std::string chosen;
  for (const Directive& line : lines) {
    if (line.words[0] == "auth" && line.words.size() > 1) chosen = line.words[1];
  }
  const auto key = std::ranges::find(lines, chosen, [](const Directive& line) { return line.words[0]; });
  if (key != lines.end() && key->words.size() == 3 && key->words[2].size() >= kShortestSecret) {
    translation.membership().keyfile = translation.absolute(path);
    return translation.note(key->place,
                            "corosync.conf names this file as the cluster's key; keep it on every node");
  }
  translation.warn(key == lines.end() ? path : key->place,
                   "there is no secret of at least {} characters; run corosync-keygen and copy "
                   "/etc/corosync/authkey to every node",
                   kShortestSecret);
}

}  // namespace

void translate_heartbeat(Translation& translation) {
  std::vector<Directive> settings, resources;
  for (const std::string& path : translation.request().files) {
    const std::vector<Directive> lines = directives_of(path, translation.read(path));
    const HeartbeatFile kind = kind_of_file(path, lines);
    if (lines.empty()) translation.warn(path, "the file is empty or has only comments");
    if (kind == HeartbeatFile::kAuthkeys) {
      translate_authkeys(translation, path, lines);
    } else {
      auto& all = kind == HeartbeatFile::kHaCf ? settings : resources;
      all.insert(all.end(), lines.begin(), lines.end());
    }
  }
  const std::string& first = translation.request().files[0];
  if (std::ranges::none_of(settings, [](const Directive& line) { return is_ha_cf_keyword(line.words[0]); }))
    refuse("{}: none of the files has a directive of ha.cf; name ha.cf and haresources", first);
  translation.membership().cluster_name = "heartbeat";
  translation.membership().two_node = true;
  const HaPolicy policy = translate_ha_cf(translation, settings);
  if (translation.nodes().empty()) translation.warn(first, "no node is listed; name them with --nodes");
  if (resources.empty())
    translation.warn(first, "there is no line of haresources, so no service is imported");
  translate_haresources(translation, resources, policy);
  if (policy.fences || !translation.switch_fencing_off(first)) return;
  translation.warn(
      first,
      "there is no stonith directive, so fencing is off: two nodes that lose each other both run "
      "the services. Add a fencing device before you use shared storage");
}

}  // namespace systole::importers
