#include "controller/joining.h"

#include "controller/dc/cluster_properties.h"
#include "controller/records/attributes.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"
#include "pengine/analysis/watchdogs.h"

namespace systole::controller {
namespace {

constexpr Milliseconds kReportAgain{100};

// Below /run, so a boot removes it.
std::string joined_path(const Paths& paths) { return paths.run + "/joined"; }
std::string joined_record(Incarnation incarnation) {
  return fmt::format("systole-joined 1\n{}\n", raw(incarnation));
}

std::vector<pugi::xml_node> pairs_of(pugi::xml_node transient_attributes) {
  std::vector<pugi::xml_node> pairs;
  for (const pugi::xml_node set : transient_attributes.children("instance_attributes"))
    for (const pugi::xml_node pair : set.children("nvpair")) pairs.push_back(pair);
  return pairs;
}

}  // namespace

Joining::Joining(Parts parts) : parts_(std::move(parts)) {
  if (const auto record = parts_.ports.files->read(joined_path(parts_.paths)))
    predecessor_.assign(record->begin(), record->end());
  was_in_cluster_ = !predecessor_.empty();
  left_ = LeftAttributes::load(*parts_.ports.files, parts_.paths);
  // The file is outdated if a later daemon has joined, or has stopped the services.
  if (left_ && (predecessor_ != joined_record(left_->incarnation()) || !parts_.runner.has_services()))
    left_.reset();
  if (left_) inherit_attributes(left_->attributes());
}

pugi::xml_node Joining::own_state_in(const cib::Document& document) const {
  return node_state(document, parts_.self.node);
}

pugi::xml_node Joining::attributes() const {
  return own_state_in(has_reported() ? parts_.replica.document() : saved_).child("transient_attributes");
}

void Joining::on_view() {
  if (has_reported()) save_attributes();
  view_is_new_ = true;
}

void Joining::on_synced(const std::vector<NodeId>& joined, bool kept_place, LocalTime now) {
  was_in_cluster_ |= had_quorum_;
  const bool joins = std::exchange(view_is_new_, false) && std::ranges::count(joined, parts_.self.node) > 0;
  if (joins && phase_ == Phase::kReported) phase_ = Phase::kUnreported;
  if (kept_place &&
      predecessor_ == joined_record(known_life(parts_.replica.document(), parts_.name).incarnation)) {
    predecessor_.clear();
    inherit_attributes(own_state_in(parts_.replica.document()).child("transient_attributes"));
  }
  if (left_ && phase_ != Phase::kReported) review_left_attributes(now);
  if (phase_ == Phase::kReported && had_quorum_) left_.reset();
}

// A daemon that starts is alone at first, so it asks each CIB that it meets what has happened meanwhile.
void Joining::review_left_attributes(LocalTime now) {
  const bool fenced = has_outlived_fencing();
  const std::set<std::string> outdated = left_->outdated_scores(parts_.replica.document(), parts_.name, now);
  for (const pugi::xml_node pair : pairs_of(left_->attributes())) {
    const std::string name = pair.attribute("name").value();
    if (!fenced && !outdated.contains(name)) continue;
    const pugi::xml_node kept = find_pair(attributes(), name);
    if (kept && std::string_view(kept.attribute("value").value()) == pair.attribute("value").value())
      kept.parent().remove_child(kept);
  }
}

void Joining::on_leaving(LocalTime now) {
  if (!has_joined_ || !parts_.runner.has_services()) return;
  const auto stored = LeftAttributes::store(*parts_.ports.files, parts_.paths, parts_.self.incarnation,
                                            attributes(), parts_.replica.document(), now);
  if (!stored)
    parts_.log.warning("The next daemon will not have this node's transient attributes: {}",
                       stored.error().message);
}

// Fencing erases the incarnation, and a clean shutdown does not.
bool Joining::has_outlived_fencing() const {
  const pugi::xml_node state = own_state_in(parts_.replica.document());
  return was_in_cluster_ && !withheld_ && !state.attribute("incarnation") &&
         std::string_view(state.attribute("expected").value()) == "down";
}

void Joining::on_change(const cib::Change& change) {
  if (phase_ != Phase::kReported && change.status && change.op != nullptr &&
      change.op->client != clients::kJoin)
    (void)cib::apply(saved_, *change.op);  // What is about others may find nothing there.
}

void Joining::save_attributes() {
  const pugi::xml_node present = attributes();
  cib::Document document = cib::Document::empty();
  pugi::xml_node state = document.section("status").append_child("node_state");
  state.append_attribute("id") = std::to_string(raw(parts_.self.node)).c_str();
  state.append_attribute("uname") = parts_.name.c_str();
  if (present) state.append_copy(present);
  saved_ = std::move(document);
}

// The daemon has restarted and the host has not, so its services still run. Without their promotion scores,
// or the attributes that location rules ask for, they would be demoted or moved.
void Joining::inherit_attributes(pugi::xml_node from) {
  const auto op = copy_attributes(from, saved_, [this](pugi::xml_node pair) {
    const std::string name = pair.attribute("name").value();
    return name != "shutdown" && name != pengine::kWatchdogAttribute && !find_pair(attributes(), name);
  });
  if (!op) return;
  if (const auto applied = cib::apply(saved_, *op); !applied)
    parts_.log.warning("Could not keep the node attributes of the previous daemon: {}",
                       applied.error().message);
}

void Joining::add_standby() {
  pugi::xml_document standby;
  standby.load_string(R"(<instance_attributes><nvpair name="standby" value="on"/></instance_attributes>)");
  const auto op = copy_attributes(standby, saved_, [](pugi::xml_node) { return true; });
  if (const auto applied = cib::apply(saved_, *op); !applied)
    parts_.log.error("Could not put this node in standby: {}", applied.error().message);
}

void Joining::note_joined() {
  predecessor_.clear();
  if (had_quorum_) left_.reset();
  if (std::exchange(has_joined_, true)) return;
  const auto written = parts_.ports.files->write_atomic(
      joined_path(parts_.paths), as_bytes(joined_record(parts_.self.incarnation)), 0600);
  if (!written)
    parts_.log.warning("A restart of the daemon will lose this node's transient attributes: {}",
                       written.error().message);
}

void Joining::report_if_asked() {
  if (withheld_ || phase_ == Phase::kReporting || !parts_.replica.synced()) return;
  const pugi::xml_node own = own_state_in(parts_.replica.document());
  if (std::string_view(own.attribute("join").value()) != "pending" ||
      std::to_string(raw(parts_.self.incarnation)) != own.attribute("incarnation").value()) {
    return;
  }
  if (holds_report_ && holds_report_()) return;
  if (phase_ == Phase::kReported) save_attributes();
  phase_ = Phase::kReporting;
  if (parts_.start_state.on_report()) add_standby();
  const pugi::xml_node present = attributes();
  cib::Op op =
      own_state(parts_.name, parts_.self, kNodeFeatureSet, had_quorum_,
                parts_.runner.history().to_lrm(std::to_string(raw(parts_.self.node)), own.child("lrm")),
                present ? cib::to_xml(present) : std::string(), parts_.crashes.loop_ends(*parts_.ports.clock),
                parts_.action_limit);
  op.when = parts_.ports.clock->wall();
  std::vector<std::string> told;
  for (const pugi::xml_node pair : pairs_of(present)) told.emplace_back(pair.attribute("name").value());
  parts_.replica.submit(std::move(op), [this, alive = alive_.watch(),
                                        told](const Result<cib::Applied>& applied) {
    if (!alive) return;
    if (applied) {
      note_joined();
      parts_.start_state.look();
      return restore_attributes(told);
    }
    phase_ = Phase::kUnreported;
    parts_.log.warning("Could not report this node's resource state; retrying: {}", applied.error().message);
    parts_.ports.timers->after(kReportAgain, [this, alive] {
      if (alive) report_if_asked();
    });
  });
}

void Joining::report_again() {
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.xpath = fmt::format("/cib/status/node_state[@id='{}'][@incarnation='{}'][@join='member']",
                         raw(parts_.self.node), raw(parts_.self.incarnation));
  op.xml = R"(<node_state join="pending"/>)";
  op.user = "hacluster";
  op.client = clients::kController;
  // If it finds no such state, the node has to join anyway.
  parts_.replica.submit(std::move(op), [](const Result<cib::Applied>&) {});
}

// What was set while the report was on its way has been overwritten by it.
void Joining::restore_attributes(const std::vector<std::string>& told) {
  const cib::Document& document = parts_.replica.document();
  auto changed = copy_attributes(attributes(), document, [&](pugi::xml_node pair) {
    return attribute_value(document, parts_.name, pair.attribute("name").value(), false) !=
           pair.attribute("value").value();
  });
  const std::string gone = deleted_meanwhile(told);
  phase_ = Phase::kReported;
  if (changed) submit_attributes(std::move(*changed));
  if (gone.empty()) return;
  cib::Op op;
  op.kind = cib::Op::Kind::kDeleteAll;
  op.section = "status";
  op.xpath = gone;
  submit_attributes(std::move(op));
}

// The change of `to` that gives this node the wanted ones of the attributes `from`; nothing if none is.
std::optional<cib::Op> Joining::copy_attributes(pugi::xml_node from, const cib::Document& to,
                                                const std::function<bool(pugi::xml_node)>& wanted) const {
  const std::string id = std::to_string(raw(parts_.self.node));
  pugi::xml_document change;
  pugi::xml_node state = change.append_child("status").append_child("node_state");
  state.append_attribute("id") = id.c_str();
  state.append_attribute("uname") = parts_.name.c_str();
  for (const pugi::xml_node pair : pairs_of(from)) {
    if (wanted(pair))
      append_attribute(state, id, pair.attribute("name").value(), pair.attribute("value").value(),
                       is_private_pair(pair), own_state_in(to).child("transient_attributes"));
  }
  if (!state.first_child()) return std::nullopt;
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = "status";
  op.xml = cib::to_xml(change.first_child());
  op.allow_create = true;
  return op;
}

// The paths of those that were told and have been deleted since.
std::string Joining::deleted_meanwhile(const std::vector<std::string>& told) const {
  const pugi::xml_node there = own_state_in(parts_.replica.document()).child("transient_attributes");
  std::string paths;
  for (const std::string& attribute : told) {
    const pugi::xml_node stale = find_pair(there, attribute);
    if (!stale || find_pair(attributes(), attribute)) continue;
    paths += fmt::format(
        "{}/cib/status/node_state[@id='{}']/transient_attributes/instance_attributes/nvpair[@id='{}']",
        paths.empty() ? "" : " | ", raw(parts_.self.node), stale.attribute("id").value());
  }
  return paths;
}

void Joining::submit_attributes(cib::Op op) {
  op.user = "hacluster";
  op.client = clients::kAttributes;
  op.when = parts_.ports.clock->wall();
  parts_.replica.submit(std::move(op), [this, alive = alive_.watch()](const Result<cib::Applied>& applied) {
    if (alive && !applied)
      parts_.log.error("Could not record this node's attributes: {}", applied.error().message);
  });
}

Result<void> Joining::check_invariants() const {
  if (view_is_new_ && parts_.replica.synced())
    return fail(Errc::kCorrupt, "the CIB is synced, and the joining has not heard of it");
  if (phase_ == Phase::kReported && !has_joined_)
    return fail(Errc::kCorrupt, "the attributes are taken from the CIB before this incarnation has joined");
  if (has_joined_ && !predecessor_.empty())
    return fail(Errc::kCorrupt, "an incarnation that has joined could still inherit older attributes");
  return {};
}

}  // namespace systole::controller
