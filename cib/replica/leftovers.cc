#include "cib/replica/leftovers.h"

#include <algorithm>

#include "cib/agents/basis.h"
#include "cib/agents/kept_state.h"
#include "cib/document/portable.h"
#include "cib/journal/dropped_change.h"
#include "cib/reading/written.h"

namespace systole::cib {

Leftovers::Leftovers(Ports ports, Logger log, std::string node_name, const Site& site, Notify notify)
    : ports_(ports),
      log_(std::move(log)),
      node_name_(std::move(node_name)),
      site_(site),
      notify_(std::move(notify)) {}

void Leftovers::examine(ExportRecord record, const Document& journaled) {
  record_ = std::move(record);
  const std::string& path = site_.export_path;
  if (path.empty()) return;
  const auto read = ports_.files->read(path);
  if (!read && read.error().code != Errc::kNotFound)
    return log_.warning("Could not check whether {} was replaced: {}", path, read.error().message);
  const auto content = read ? std::optional(std::string(as_text(*read))) : std::nullopt;
  found_ = examine_export(content, ports_.files->status(path + ".sig").has_value(), record_, journaled);
  offered_ = found_.state == ExportState::kReplaced;
  if (offered_) found_beside_ = journaled.configuration_digest();
  // The next export forgets the one that was being written, which may be the one on the disk.
  if (content && record_.knows(*content)) record_ = {ExportRecord::digest_of(*content), {}};
  switch (found_.state) {
    case ExportState::kUnchanged:
      return;
    case ExportState::kGone:
      return log_.warning("{} has been deleted, but the journal still has the configuration", path);
    case ExportState::kTorn:
      return log_.warning("{} is not a complete CIB and is not loaded; it will be kept as cib.xml.previous",
                          path);
    case ExportState::kPacemakers:
      return log_.warning(
          "{} was not written by Systole and is not loaded; to take it over, run: crm import pacemaker",
          path);
    case ExportState::kNewerThanJournal:
      return log_.warning(
          "{0} is newer than the journal and is not loaded; if no other node has the configuration, run: "
          "cibadmin --replace --force --xml-file {0}",
          path);
    case ExportState::kNoNewerThanJournal:
      return log_.warning(
          "{} differs from the journal, which has no record of it. It is not loaded, and will be kept as "
          "cib.xml.previous",
          path);
    case ExportState::kReplaced:
      return log_.notice(
          "{} has been replaced or edited. It is loaded if the whole cluster is starting, and if it has the "
          "highest version or every starting node has it",
          path);
  }
}

// The same edit on each node gives files that differ in who wrote them and when.
std::optional<Stamp> Leftovers::offer() const {
  if (!offered_) return std::nullopt;
  const Document& file = found_.document.value();
  return Stamp{file.version(), ExportRecord::digest_of(to_xml(file.section("configuration")))};
}

// The cluster would fence a removed node that a backup brings back, or whose record of a fencing it erases.
void Leftovers::keep_nodes_removed(const Document& present, Document& wanted) const {
  pugi::xml_node nodes = wanted.section("nodes");
  for (const pugi::xpath_node& found : nodes.select_nodes("node[not(@type='remote')]")) {
    const std::string name = found.node().attribute("uname").value();
    if (site_.nodes.contains(name) || site_.unnamed_ids.contains(found.node().attribute("id").value()))
      continue;
    if (const auto known = present.section("nodes").find_child_by_attribute("node", "uname", name.c_str()))
      nodes.insert_copy_before(known, found.node());
    else
      log_.warning("Loading {}: node {} is left out, because it is not in corosync.conf", site_.export_path,
                   name);
    nodes.remove_child(found.node());
  }
}

// The DC would enter such a node as a new one, on which nothing can run, and would not fence it.
void Leftovers::keep_listed_nodes(const Document& present, Document& wanted) const {
  pugi::xml_node nodes = wanted.section("nodes");
  for (const pugi::xml_node entry : present.section("nodes").children("node")) {
    const char* name = entry.attribute("uname").value();
    if (!site_.nodes.contains(name) || nodes.find_child_by_attribute("node", "uname", name) ||
        nodes.find_child_by_attribute("node", "id", entry.attribute("id").value()))
      continue;
    log_.warning("Loading {}: the entry of node {} is kept, because it is in corosync.conf",
                 site_.export_path, name);
    nodes.append_copy(entry);
  }
}

bool Leftovers::is_overtaken(const Document& present) const {
  return present.configuration_digest() != found_beside_;
}

// People raise the version of a backup by hand, so the time of its last change counts too.
void Leftovers::note_load(const Document& former) {
  const Document& file = found_.document.value();
  const auto written = last_written(file);
  if (basis_of(file.root(), former) == Basis::kOlder || (written && written < last_written(former)))
    set_aside(Notice::Kind::kOlderFileLoaded, former, {}, true);
}

Op Leftovers::loading(const Document& present) const {
  Document wanted = with_status_of(found_.document.value(), present);
  keep_listed_nodes(present, wanted);
  if (basis_of(found_.document->root(), present) != Basis::kPresent)
    for (const AgentsPart& part : keep_agents_state(present, wanted))
      log_.warning("Loading {}: {}", site_.export_path, part.sentence());
  keep_nodes_removed(present, wanted);
  Op op;
  op.kind = Op::Kind::kReplace;
  op.xml = wanted.serialize();
  op.force = op.keep_status = true;
  op.user = "root";
  op.client = "cib.xml";
  op.origin = node_name_;
  op.when = ports_.clock->wall();
  return op;
}

void Leftovers::settle(const Document& present, const ClusterIdentity& identity, bool has_started) {
  const bool is_lost =
      std::exchange(offered_, false) && !have_same_configuration(*found_.document, present) &&
      set_aside(Notice::Kind::kFileNotLoaded, *found_.document, {}, has_started).path.empty();
  // Otherwise the file would be loaded again, over later changes, if a full disk kept it from being exported.
  if (found_.state == ExportState::kReplaced && !is_lost) record_ = {found_.digest, {}};
  if (found_.state == ExportState::kGone && has_started && identity.counts)
    notify_(notice_about(Notice::Kind::kFileGone, present));
  if (found_.state == ExportState::kNewerThanJournal && !identity.counts &&
      ClusterIdentity::infer(*found_.document).counts) {
    Notice notice = notice_about(Notice::Kind::kJournalLost, *found_.document);
    notice.path = site_.export_path;
    notice.doubtful = true;
    notify_(notice);
  }
  found_.document.reset();
}

Notice Leftovers::notice_about(Notice::Kind kind, const Document& document) const {
  Notice notice;
  notice.kind = kind;
  notice.node = node_name_;
  // A lost journal is found again at each start, and must then get the same id.
  if (kind != Notice::Kind::kJournalLost) notice.when = ports_.clock->wall();
  notice.version = {document.version().admin_epoch, document.version().epoch, 0};
  notice.resources = static_cast<unsigned>(document.section("resources").select_nodes(".//primitive").size());
  notice.id = ExportRecord::digest_of(notice.to_xml()).substr(0, kChangeIdLength);
  notice.when = ports_.clock->wall();
  return notice;
}

void Leftovers::doubt_renaming(const Document& taken, const std::string& former_name) {
  Notice notice = notice_about(Notice::Kind::kTakenAsRenamed, taken);
  notice.cluster = former_name;
  notice.doubtful = true;
  notify_(notice);
}

Notice Leftovers::set_aside(Notice::Kind kind, const Document& document, const std::string& cluster,
                            bool doubtful) {
  Notice notice = notice_about(kind, document);
  notice.cluster = cluster;
  notice.doubtful = doubtful;
  if (!site_.state_directory.empty()) {
    std::string xml = with_status_of(document, Document::empty()).serialize(true);
    make_portable(xml);
    const std::string path = fmt::format("{}/set-aside-{}.xml", site_.state_directory, notice.id);
    if (const auto written = ports_.files->write_atomic(path, as_bytes(xml), 0600))
      notice.path = path;
    else
      log_.error("Could not write the configuration that is set aside: {}", written.error().message);
  }
  notify_(notice);
  return notice;
}

}  // namespace systole::cib
