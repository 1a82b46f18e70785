#include "cib/reading/replication.h"

#include <array>

#include "cib/reading/named_words.h"
#include "cib/reading/nodes.h"

namespace systole::cib::replication {
namespace {

constexpr std::array kStates{"stopped",   "recovering", "waiting",   "connecting", "streaming",
                             "rewinding", "copying",    "promoting", "primary"};
constexpr std::array kObstacles{
    "none",           "no-database", "stale",      "unheard",       "diverged",      "different-databases",
    "other-database", "no-answer",   "unrecorded", "no-connection", "repair-failed", "no-rewind",
    "writes-wait",    "no-replica",  "disk-hangs", "disk-fails",    "outdated"};
constexpr std::array kDisks{"unproven", "writes", "hangs", "fails"};
constexpr std::array kModes{"sync", "strict", "async"};

}  // namespace

using named_words::Is, named_words::from_words, named_words::words_of;

// These are static, because named_words.h would not find them in an unnamed namespace.
static const auto& names_of(State /*tag*/) { return kStates; }
static const auto& names_of(Obstacle /*tag*/) { return kObstacles; }
static const auto& names_of(Mode /*tag*/) { return kModes; }
static const auto& names_of(Disk /*tag*/) { return kDisks; }

static auto parts_of(Is<Position> auto& v) { return std::tie(v.timeline, v.lsn); }
static auto parts_of(Is<Life> auto& v) { return std::tie(v.incarnation, v.number); }
static auto parts_of(Is<Record::Version> auto& v) { return std::tie(v.era, v.term, v.serial); }
static auto parts_of(Is<Report::Replica> auto& v) { return std::tie(v.lag, v.kept_from, v.connected); }
static auto parts_of(Is<Record::Debt> auto& v) { return std::tie(v.from.timeline, v.from.lsn, v.timeline); }

static void each_field(Is<Record> auto& v, const auto& visit) {
  visit("version", v.version);
  visit("system", v.system);
  visit("primary", v.primary);
  visit("first-timeline", v.first_timeline);
  visit("timeline", v.timeline);
  visit("floor", v.floor);
  visit("holders", v.holders);
  visit("debts", v.debts);
  visit("histories", v.histories);
  visit("gaps", v.gaps);
}

static void each_field(Is<Report> auto& v, const auto& visit) {
  visit("state", v.state);
  visit("life", v.life);
  visit("mode", v.mode);
  visit("system", v.system);
  visit("record", v.record);
  visit("position", v.position);
  visit("promotable", v.promotable);
  visit("obstacle", v.obstacle);
  visit("nodes", v.nodes);
  visit("detail", v.detail);
  visit("done", v.done);
  visit("total", v.total);
  visit("directory", v.directory);
  visit("kept", v.kept);
  visit("replicas", v.replicas);
  visit("dismissed", v.dismissed);
  visit("hosts", v.hosts);
  visit("port", v.port);
  visit("forks", v.forks);
  visit("oldest-wal", v.oldest_wal);
  visit("rewindable", v.rewindable);
  visit("level", v.level);
  visit("old-name", v.old_name);
  visit("by-hand", v.by_hand);
  visit("dormant", v.dormant);
  visit("gone-back", v.gone_back);
  visit("disputes", v.disputes);
  visit("disk-full", v.disk_full);
  visit("bad-parameter", v.bad_parameter);
  visit("taken-back", v.taken_back);
  visit("checked", v.checks.done);
  visit("login-error", v.checks.login_error);
  visit("refused-reload", v.checks.refused_reload);
  visit("refused-start", v.checks.refused_start);
  visit("unloaded-file", v.checks.unloaded_file);
  visit("pending-restart", v.checks.pending_restart);
  visit("settings", v.checks.settings);
  visit("left-slots", v.checks.left_slots);
  visit("feeds-back", v.checks.feeds_back);
  visit("failover-slots", v.checks.failover_slots);
  visit("archive-error", v.checks.archive_error);
  visit("backlog", v.backlog.files);
  visit("backlog-first", v.backlog.first);
  visit("backlog-directory", v.backlog.directory);
  visit("backlog-error", v.backlog.error);
  visit("collected", v.backlog.collected);
  visit("unreplayed", v.unreplayed);
  visit("impostors", v.impostors);
  visit("archived", v.archived);
  visit("owed", v.owed);
  visit("holes", v.holes);
  visit("gaps", v.gaps);
}

static void each_field(Is<Pulse> auto& v, const auto& visit) {
  visit("incarnation", v.incarnation);
  visit("disk", v.disk);
  visit("detail", v.detail);
  visit("outdated", v.outdated);
  visit("given-up", v.given_up);
  visit("flushes", v.flushes);
  visit("question", v.question);
  visit("answer", v.answer);
}

const char* name_of(State state) { return kStates.at(static_cast<std::size_t>(state)); }
const char* name_of(Obstacle obstacle) { return kObstacles.at(static_cast<std::size_t>(obstacle)); }
const char* name_of(Mode mode) { return kModes.at(static_cast<std::size_t>(mode)); }

std::string Record::text() const { return words_of(*this); }
std::string Pulse::text() const { return words_of(*this); }
std::string Report::text() const { return words_of(*this); }

std::optional<Record> Record::from(std::string_view text) {
  auto record = from_words<Record>(text);
  return record && !record->system.empty() && record->holders.contains(record->primary) ? record
                                                                                        : std::nullopt;
}
std::optional<Report> Report::from(std::string_view text) { return from_words<Report>(text); }
std::optional<Pulse> Pulse::from(std::string_view text) { return from_words<Pulse>(text); }

Replication read(const Document& document, const std::string& resource) {
  Replication found;
  found.record = Record::from(
      pair_in_sets(document.section("crm_config"), record_property(resource)).attribute("value").value());
  for (const pugi::xml_node state : all_node_states(document)) {
    if (auto report = Report::from(transient_value(state, report_attribute(resource))))
      found.reports.emplace(state.attribute("uname").value(), std::move(*report));
    if (auto pulse = Pulse::from(transient_value(state, pulse_attribute(resource))))
      found.pulses.emplace(state.attribute("uname").value(), std::move(*pulse));
  }
  return found;
}

}  // namespace systole::cib::replication
